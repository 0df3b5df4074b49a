// People on a server that these scripts set up themselves: requests in their names, and browsers in which they are signed in.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { request } from "./browser.mjs";

export let URL_BASE = (process.env.HOLDFAST_URL ?? "").replace(/\/$/, "");
let SETUP_LINK = process.env.HOLDFAST_SETUP_LINK ?? "";

/** For a script that starts its server itself. */
export function useServer(url, setupLink) {
  [URL_BASE, SETUP_LINK] = [url, setupLink];
}

export const http = await request.newContext({ ignoreHTTPSErrors: true });

/** An upload waits for its thumbnail, which is made at a low priority and may take 120 seconds on a busy machine. */
const UPLOAD_TIMEOUT_MS = 150_000;

/** A request to the API, and whatever is answered. */
export const send = (token, method, path, data, headers = {}) =>
  http.fetch(`${URL_BASE}/api/v1${path}`, {
    method,
    data,
    timeout: path.startsWith("/files/uploads/") ? UPLOAD_TIMEOUT_MS : undefined,
    headers: { ...(token ? { authorization: `Bearer ${token}` } : {}), ...headers },
  });

/** A request that has to succeed; its answer. */
export async function call(token, method, path, ...more) {
  const answer = await send(token, method, path, ...more);
  assert.ok(answer.ok(), `${method} ${path}: ${answer.status()} ${await answer.text()}`);
  return answer;
}

/** The same; what is in the answer. */
export const ask = async (...wanted) => (await call(...wanted)).json();

/** What a script wrote has to be of "today" until it ends: none begins in the last minutes of a day in Shanghai. */
async function clearOfMidnight() {
  const [day, ahead, needed] = [24 * 60, 8 * 60, 3].map((minutes) => minutes * 60_000);
  const left = day - ((Date.now() + ahead) % day);
  if (left < needed) await setTimeout(left + 1_000);
}

/** Sets the server up, and lets the others in. Gives what each of them was answered, `token` and `user`, by sign-in name. */
export async function gather(locale, [owner, ...others]) {
  assert.ok(URL_BASE && SETUP_LINK, "HOLDFAST_URL and HOLDFAST_SETUP_LINK must be set");
  await clearOfMidnight();
  const person = ([username, display_name]) => ({ username, display_name, password: "harbour lantern violet 42", locale });
  const server = { token: new URL(SETUP_LINK).hash.slice(1), organisation: "Northwind", time_zone: "Asia/Shanghai" };
  const found = { [owner[0]]: await ask(null, "POST", "/setup", { ...server, ...person(owner) }) };
  const terms = { role: "member", channel_ids: [], expires_in_seconds: 3600, uses_max: others.length };
  const { link } = await ask(found[owner[0]].token, "POST", "/invites", terms);
  const invited = { token: new URL(link).hash.slice(1), device: "test" };
  for (const other of others) found[other[0]] = await ask(null, "POST", "/invites/accept", { ...invited, ...person(other) });
  return found;
}

/** A browser of its own in which somebody is signed in. */
export async function signedIn(browser, token, { patienceMs, ...options }) {
  const context = await browser.newContext({
    ignoreHTTPSErrors: true,
    locale: "en-US",
    timezoneId: "Asia/Shanghai",
    viewport: { width: 1440, height: 900 },
    ...options,
  });
  context.setDefaultTimeout(patienceMs);
  await context.addInitScript((token) => localStorage.setItem("holdfast.token", token), token);
  return context;
}
