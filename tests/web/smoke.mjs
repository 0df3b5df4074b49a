// The main flows in a browser other than current Chromium: sign-in, send, upload, thread, search, message link, console and failover.
// Everything is done by scripts in the page, which is all that the old browsers have in common.
//
// HOLDFAST_BROWSER    qt6, qt5, firefox or webkit: see engines.mjs
// HOLDFAST_LANGUAGE   en (default) or zh-CN
// HOLDFAST_WIDTH      of the page (default 1280)
// HOLDFAST_SCREENS    a directory for screenshots
// HOLDFAST_URL, HOLDFAST_OTHER_URL, HOLDFAST_SETUP_LINK, HOLDFAST_PAIR_FILE   a pair, as for failover.mjs
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before } from "node:test";
import { patience, request, steps, texts, WEB } from "./browser.mjs";
import { startBrowser } from "./engines.mjs";

const { HOLDFAST_BROWSER: BROWSER, HOLDFAST_URL: ORIGIN, HOLDFAST_SETUP_LINK: SETUP_LINK, HOLDFAST_PAIR_FILE: PAIR_FILE } = process.env;
const LANGUAGE = process.env.HOLDFAST_LANGUAGE ?? "en";
const WIDTH = Number(process.env.HOLDFAST_WIDTH ?? 1280);
const PERSON = { username: "olivia", password: "harbour lantern violet 42" };
const MESSAGE = "article[data-seq]";
const t = texts(LANGUAGE, "setup", "chat", "threads");
const until = patience(30_000);

let page;
let api;
let token;
let channel;

const test = steps(async (context) => {
  await screen("failed");
  context.diagnostic(await inPage(() => `${location.href} ${window.problems}\n${document.body.innerText}`));
});

/** In the page: the last element that matches, contains the text, and is not covered by another one. */
function find(selector, text = "") {
  return [...document.querySelectorAll(selector)].reverse().find((element) => {
    if (!element.textContent.includes(text)) return false;
    const { left, top, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
  });
}

/** Runs a function in the page, where it may call `find`. In Firefox it has globals of its own: those of the page are in `window`. */
async function inPage(action, ...args) {
  const call = `(async () => { ${find}; return (${action})(...${JSON.stringify(args)}); })()`;
  const reply = await page.evaluate(`${call}.then((value) => ({ value }), (error) => ({ error: String(error) })).then(JSON.stringify)`);
  const { value, error } = JSON.parse(reply);
  assert.equal(error, undefined);
  return value;
}

const seen = (selector, text = "") => until(`${selector} ${text}`, () => inPage((...what) => Boolean(find(...what)), selector, text));
const gone = (selector) => until(`no ${selector}`, () => inPage((what) => !document.querySelector(what), selector));

const click = (selector, text = "") =>
  until(`a click on ${selector} ${text}`, () =>
    inPage((...what) => {
      const element = find(...what);
      element?.click();
      return Boolean(element);
    }, selector, text),
  );

async function type(selector, text) {
  await seen(selector);
  await inPage((where, what) => {
    const field = find(where);
    field.focus();
    // React ignores a value that is set on the element itself.
    Object.getOwnPropertyDescriptor(Object.getPrototypeOf(field), "value").set.call(field, what);
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }, selector, text);
}

/** Writes in the topmost message field: a thread's, if one is open. */
async function send(text) {
  await type(".ch-composer textarea", text);
  await click(`.ch-composer button[aria-label="${t.composer.send}"]:enabled`);
}

async function screen(name) {
  if (!process.env.HOLDFAST_SCREENS) return;
  await until("animations end", () => inPage(() => document.getAnimations().every(({ playState }) => playState !== "running"))).catch(() => undefined);
  const file = `${BROWSER}-${LANGUAGE}-${WIDTH}-${name}.png`;
  writeFileSync(join(process.env.HOLDFAST_SCREENS, file), await page.screenshot(), "base64");
}

/** Nothing was thrown or shown as an error since the page loaded, and the page is as wide as the window. */
async function healthy(name) {
  await screen(name);
  assert.deepEqual(await inPage(() => window.problems), [], name);
  assert.ok(await inPage(() => document.documentElement.scrollWidth <= innerWidth), `${name} is wider than the window`);
}

async function open(url) {
  await inPage(() => void (window.left = true));
  await page.navigate(new URL(url, ORIGIN).href);
  // While the document is being replaced, a script may get no answer.
  await until(url, () => inPage(() => !window.left && document.readyState === "complete").catch(() => false));
  await inPage(() => {
    const problems = (window.problems = []);
    // Browsers report a resize that was postponed to the next frame as an error.
    addEventListener("error", ({ message }) => message.startsWith("ResizeObserver") || problems.push(message));
    addEventListener("unhandledrejection", ({ reason }) => problems.push(String(reason)));
    const look = () => {
      for (const note of document.querySelectorAll('.hf-note[role="alert"], [data-unsent="failed"]')) problems.push(note.textContent);
    };
    look();
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true, attributes: true });
  });
}

async function post(path, data) {
  const response = await api.post(`${ORIGIN}/api/v1${path}`, { data, headers: token ? { authorization: `Bearer ${token}` } : {} });
  assert.ok(response.ok(), `${path}: ${await response.text()}`);
  return response.json();
}

before(async () => {
  api = await request.newContext({ ignoreHTTPSErrors: true });
  page = await startBrowser(BROWSER, WIDTH);
});

after(async () => {
  await page?.close();
  await api?.dispose();
});

test("the setup page opens and lists time zones", async (context) => {
  context.diagnostic(await inPage(() => navigator.userAgent));
  await open(SETUP_LINK);
  await click(`.lg-lang[lang="${LANGUAGE}"]`);
  // In a low window the button is below the list of roles.
  await until("the next button", () =>
    inPage((text) => {
      document.querySelector('button[type="submit"]')?.scrollIntoView({ block: "center" });
      return Boolean(find('button[type="submit"]', text));
    }, t.common.next),
  );
  await healthy("setup");
  await click('button[type="submit"]');
  await until("time zones", () => inPage(() => document.querySelector('option[value="Asia/Shanghai"]') !== null));
  await healthy("setup-organisation");
  const organisation = { organisation: "Northwind 北风", locale: LANGUAGE, time_zone: "UTC" };
  ({ token } = await post("/setup", { token: new URL(SETUP_LINK).hash.slice(1), ...organisation, ...PERSON, display_name: "Olivia Stone" }));
  channel = (await post("/channels", { kind: "public", name: "north-project", topic: "" })).channel.id;
});

test("a user signs in", async () => {
  await open(`/c/${channel}`);
  await type('input[autocomplete="username"]', PERSON.username);
  await type('input[autocomplete="current-password"]', PERSON.password);
  await healthy("sign-in");
  await click('button[type="submit"]');
  await seen(".ch-composer textarea");
  const unfilled = await inPage(() => innerHeight - document.querySelector(".ch-composer").getBoundingClientRect().bottom);
  assert.ok(unfilled < 40, `the chat ends ${unfilled} px above the bottom of the window`);
});

test("a message is sent and formatted", async () => {
  await send("The **harbour** plan 港口计划 is in C:\\plans\\*.txt");
  await seen(`${MESSAGE} strong`, "harbour");
  await seen(MESSAGE, "C:\\plans\\*.txt");
});

test("a picture is uploaded and shown", async () => {
  await until("the file field", () => inPage(() => document.querySelector('.ch-attach input[type="file"]') !== null));
  await inPage((bytes) => {
    const files = new DataTransfer();
    files.items.add(new File([new Uint8Array(bytes)], "图标.png", { type: "image/png" }));
    const field = document.querySelector('.ch-attach input[type="file"]');
    field.files = files.files;
    field.dispatchEvent(new Event("change", { bubbles: true }));
  }, [...readFileSync(new URL("public/icon-192.png", WEB))]);
  await seen(".fi-tray li");
  await send("the logo");
  await until("the picture", () => inPage((row) => document.querySelector(`${row} .fi-picture img`)?.naturalWidth > 0, MESSAGE));
});

test("a link to a message shows a preview, which leads to the message", async () => {
  const { seq } = await post(`/channels/${channel}/messages`, { client_id: randomUUID(), body: "Who drives?" });
  await send(`See ${ORIGIN}/c/${channel}?m=${seq}`);
  await click(".ln-message", "Who drives?");
  await seen(`${MESSAGE}[data-marked]`, "Who drives?");
  await healthy("chat");
});

test("a reply is sent in a thread", async () => {
  const { seq } = await post(`/channels/${channel}/messages`, { client_id: randomUUID(), body: "Tea or coffee?" });
  await open(`/c/${channel}?panel=thread-${seq}`);
  await seen(".th-page .ch-composer textarea");
  await send("我带绿茶");
  await seen(`.th-page ${MESSAGE}`, "我带绿茶");
  const unfilled = await inPage(() => innerHeight - document.querySelector(".th-page").getBoundingClientRect().bottom);
  assert.ok(Math.abs(unfilled) < 40, `the thread ends ${unfilled} px above the bottom of the window`);
  await healthy("thread");
});

test("search finds a message and leads to it", async () => {
  await open(`/c/${channel}?dialog=search`);
  await type('[role="dialog"] [role="combobox"]', "港口");
  await seen('.se-row[data-kind="hit"] mark', "港口");
  await healthy("search");
  await click('.se-row[data-kind="hit"]');
  await seen(`${MESSAGE}[data-marked]`, "港口计划");
});

test("every page of the console opens", async () => {
  await open("/admin");
  const showMenu = async () => {
    await seen(".ad-main h1");
    if (await inPage(() => document.querySelector(".ad-top") !== null)) await click(".ad-top button:first-child");
    await seen(".ad-nav a");
  };
  await showMenu();
  const paths = await inPage(() => [...document.querySelectorAll(".ad-nav a")].map((link) => link.pathname));
  assert.ok(paths.length > 10, `${paths}`);
  for (const path of paths) {
    if (path !== paths[0]) await showMenu();
    await inPage((to) => document.querySelector(`.ad-nav a[href="${to}"]`).click(), path);
    await until(path, () => inPage((to) => location.pathname === to, path));
    await gone('[role="dialog"], .ad-main .hf-center[role="status"]');
    await seen(".ad-main h1");
    await healthy(path.slice(1).replaceAll("/", "-"));
  }
  // The menu leaves these out while they are unused.
  for (const name of ["sites", "feed"]) {
    await open(`/admin/${name}`);
    await seen(".ad-main h1");
    await gone('.ad-main .hf-center[role="status"]');
    await healthy(`admin-${name}`);
  }
});

test("after a failover the page reconnects, and sends what was written meanwhile", async () => {
  await open(`/c/${channel}`);
  await send("before the failover");
  await seen(MESSAGE, "before the failover");
  writeFileSync(`${PAIR_FILE}.new`, "kill\n");
  renameSync(`${PAIR_FILE}.new`, PAIR_FILE);
  await until("the active node is killed", () => !existsSync(PAIR_FILE));
  await send("during the failover");
  await seen(MESSAGE, "during the failover");
  // Only the new WebSocket can bring this one.
  const data = { client_id: randomUUID(), body: "from another device" };
  await api.post(`${process.env.HOLDFAST_OTHER_URL}/api/v1/channels/${channel}/messages`, { data, headers: { authorization: `Bearer ${token}` } });
  await seen(MESSAGE, "from another device");
  await healthy("failover");
});

test("without a feature of the oldest supported versions, the browser check shows its notice", async () => {
  // Any page of the client will do, and the first node is gone.
  await open(process.env.HOLDFAST_OTHER_URL);
  await seen('input[autocomplete="username"]');
  await inPage(() => {
    delete window.Intl.DateTimeFormat.prototype.formatRange;
    document.head.append(Object.assign(document.createElement("script"), { src: "/browser-check.js" }));
  });
  await seen('[role="alert"] [lang="en"]', "too old");
  await seen('[role="alert"] [lang="zh-CN"]', "版本过低");
  await gone("#root");
  await healthy("notice");
});
