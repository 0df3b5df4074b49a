// What a page requests after a failover: only its notifications, over the WebSocket. The resume replays everything else.
// The variables are those of failover.mjs.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after } from "node:test";
import { launch, patience, steps } from "./browser.mjs";
import { wish } from "./pair-wishes.mjs";
import { ask, gather, http, send, signedIn, URL_BASE } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const test = steps();
const LISTS = ["/me/keywords", "/planned", "/moderation", "/drafts"];

const browser = await launch();
const { olivia, xiaoyu } = await gather("en", [
  ["olivia", "Olivia"],
  ["xiaoyu", "林晓雨"],
]);
const create = async (name) =>
  (await ask(olivia.token, "POST", "/channels", { kind: "public", name, member_ids: [xiaoyu.user.id] })).channel.id;
const [open, other] = [await create("plan"), await create("news")];
const page = await (await signedIn(browser, xiaoyu.token, { patienceMs: WAIT_MS })).newPage();

let [requests, operations, answers] = [[], [], []];
page.on("request", (request) => requests.push(request.url().split("/api/v1")[1]));
page.on("websocket", (socket) => {
  socket.on("framesent", ({ payload }) => operations.push(JSON.parse(payload).op));
  socket.on("framereceived", ({ payload }) => answers.push(JSON.parse(payload).ok));
});

/** A pong says how far the notifications have come. */
async function untilPong() {
  answers = [];
  await until("a pong", () => answers.some((answer) => answer?.notified_pos));
}

after(async () => {
  await browser.close();
  await http.dispose();
});

test("a list that could not be fetched is fetched again", async () => {
  await page.route("**/api/v1/moderation", (route) => route.fulfill({ status: 503 }), { times: 1 });
  await page.goto(`${URL_BASE}/c/${open}`);
  await until("the lists", () => LISTS.every((list) => requests.filter((path) => path === list).length > 1));
});

test("a page that has missed nothing is told so", async () => {
  await untilPong();
  answers = [];
  await wish("kill").done();
  await until("the answer", () => answers.some((answer) => answer?.unchanged));
  await wish("start").done();
});

test("a page learns what it has missed without an HTTP request for any list", async () => {
  await untilPong();
  await page.context().setOffline(true);
  await wish("kill").done();
  const mention = { client_id: randomUUID(), body: "@xiaoyu the plan has changed" };
  await until("the takeover", async () => (await send(olivia.token, "POST", `/channels/${other}/messages`, mention)).ok());
  await ask(xiaoyu.token, "PUT", `/channels/${open}/draft`, { body: "from her phone", seen_ms: 0 });
  [requests, operations] = [[], []];
  await page.context().setOffline(false);

  await until("the draft", async () => (await page.locator(".ch-composer textarea").inputValue()) === "from her phone");
  await until("the mention", async () => (await page.title()).includes("@1"));
  assert.ok(operations.includes("notifications"), `${operations}`);
  const refetched = requests.filter((path) => [...LISTS, "/notifications", "/ai", "/calls", "/channels"].includes(path));
  assert.deepEqual(refetched, []);
});
