// Pages on a cluster of three whose nodes are killed and paused: nothing typed or attached is lost, nothing is sent twice, reading
// goes on without a majority, and the console shows the state.
//
// HOLDFAST_URL           origin of node 1
// HOLDFAST_URLS          origins of all nodes, separated by spaces
// HOLDFAST_TOKEN         a session of the owner
// HOLDFAST_CLUSTER_FILE  a file that this test writes "VERB INDEX" into; whoever started the nodes does it, then removes the file:
//                        `kill`, `pause`, `resume`, or `start` and wait until the cluster is protected
//
// run: cargo nextest run --test system pages_continue_on_another_node_of_a_cluster
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { attach, fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { openFromMenu } from "./console-menu.mjs";
import { ask, call, http, signedIn } from "./people.mjs";

const NODES = (process.env.HOLDFAST_URLS ?? "").split(" ");
const TOKEN = process.env.HOLDFAST_TOKEN ?? "";
const CLUSTER_FILE = process.env.HOLDFAST_CLUSTER_FILE ?? "";
const WAIT_MS = 60_000;
const until = patience(WAIT_MS);
const test = steps();

const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "console", "cluster"));
const WIDE = { width: 1440, height: 900 };
const NARROW = { width: 390, height: 1500 };
const DRAFT = "half a thought，写到一半";

let browser;
/** The chat, loaded from node 1. */
let chat;
/** The console in both languages, loaded from node 2. */
const consoles = [];
const channels = {};
/** The chat's requests to the API, apart from questions for a node's role. */
const requests = [];
/** The node that each message went to, over HTTP or over the WebSocket. */
const sentTo = [];
/** What was sent to the first channel, in order. */
const sent = [];
const problems = [];

async function open(url, options) {
  const page = await (await signedIn(browser, TOKEN, { patienceMs: WAIT_MS, ...options })).newPage();
  page.on("request", (request) => {
    const { origin, protocol } = new URL(request.url());
    if (protocol.startsWith("http") && !NODES.includes(origin)) problems.push(`request to ${request.url()}`);
    if (request.method() === "POST" && request.url().endsWith("/messages")) sentTo.push(origin);
  });
  page.on("websocket", (socket) => {
    const node = new URL(socket.url().replace(/^ws/, "http")).origin;
    socket.on("framesent", ({ payload }) => JSON.parse(payload).op === "send" && sentTo.push(node));
  });
  page.on("pageerror", (error) => problems.push(String(error)));
  page.on("console", (message) => {
    if (/Content.Security.Policy|CORS/i.test(message.text())) problems.push(message.text());
  });
  await page.goto(url);
  return page;
}

async function order(verb, node) {
  writeFileSync(`${CLUSTER_FILE}.new`, `${verb} ${NODES.indexOf(node)}`);
  renameSync(`${CLUSTER_FILE}.new`, CLUSTER_FILE);
  await until(`${verb} ${node}`, () => !existsSync(CLUSTER_FILE));
}

const composer = () => chat.locator(".ch-composer textarea");
const confirmed = (text) => chat.getByRole("log").locator("article[data-seq]").filter({ hasText: text });
const goTo = (name) => chat.getByRole("navigation", { name: en.nav.label }).getByRole("link", { name }).click();
/** The node that the chat last sent a message to. */
const nodeInUse = () => sentTo.at(-1);

async function say(text) {
  await composer().fill(text);
  await composer().press("Enter");
  sent.push(text);
}

/** Waits until the page is connected and shows every message once. */
async function settled() {
  for (const text of sent) await confirmed(text).waitFor();
  await until("an empty outbox", async () => (await chat.locator("[data-unsent]").count()) === 0);
  await chat.locator('.ch-banner[data-phase="lost"]').waitFor({ state: "detached" });
}

/** Checks the console's page in both languages and widths. `sentenceOf` gives the expected sentence from a language's texts. */
async function checkConsoles(name, sentenceOf) {
  for (const { page, t, locale, sizes } of consoles) {
    await page.getByRole("status").getByText(sentenceOf(t.cluster, locale), { exact: true }).waitFor();
    for (const size of sizes) {
      await page.setViewportSize(size);
      await fits(page, name, until);
      await screen(page, `cluster.${name}.${locale}.${size.width}`);
    }
    await audit(page, `cluster.${name}.${locale}`, until);
  }
}

before(async () => {
  assert.ok(NODES.length === 3 && TOKEN && CLUSTER_FILE, "the variables must be set");
  browser = await launch();
  // Each browser shows its own language.
  const { user } = await ask(TOKEN, "GET", "/me");
  await call(TOKEN, "PATCH", "/me", { locale: "" }, { "if-match": `"${user.version}"` });
  for (const name of ["north", "south"]) {
    channels[name] = (await ask(TOKEN, "POST", "/channels", { kind: "public", name })).channel.id;
  }
  await call(TOKEN, "POST", `/channels/${channels.south}/messages`, { client_id: randomUUID(), body: "an older note" });
});

after(async () => {
  await http.dispose();
  await browser?.close();
});

test("the console shows a protected cluster, and nothing of a pair", async () => {
  for (const [locale, t, sizes] of [
    ["en", en, [NARROW, WIDE]],
    ["zh-CN", zh, [WIDE, NARROW]],
  ]) {
    consoles.push({ page: await open(`${NODES[1]}/admin/pair?do=standby`, { locale }), t, locale, sizes });
  }
  await checkConsoles("protected", ({ sentence }, locale) =>
    fill(sentence[`protected_${new Intl.PluralRules(locale).select(1)}`], { voters: 3, count: 1 }),
  );
  const { page } = consoles[0];
  const cells = (name) => page.getByRole("cell", { name, exact: true }).count();
  await until("one leader and two followers, in sync", async () => {
    const counts = await Promise.all([en.cluster.role.leader, en.cluster.role.follower, en.cluster.state.in_sync].map(cells));
    return String(counts) === "1,2,3";
  });
  assert.equal(await page.getByRole("dialog").count(), 0);
  for (const name of ["overview", "updates", "pair_cluster"]) {
    const title = en.console.page[name];
    await openFromMenu(page, title);
    await page.getByRole("heading", { name: title, level: 1 }).waitFor();
    await page.getByText(fill(en.cluster.sentence.protected_one, { voters: 3 })).waitFor();
    assert.doesNotMatch(await page.locator("body").innerText(), /standby|witness|\bpair\b|\bactive\b/i);
    await screen(page, `cluster.page.${name}`);
  }
});

test("requests carry the position of what the page has seen", async () => {
  chat = await open(`${NODES[0]}/c/${channels.south}`);
  // A file that is never sent keeps the page from moving to its best-ranked node: it moves only when its node fails.
  const uploaded = chat.waitForResponse((response) => response.request().method() === "PATCH" && response.url().includes("/uploads/"));
  await attach(chat, { name: "anchor.txt", mimeType: "text/plain", buffer: Buffer.from("anchor") });
  await uploaded;
  await goTo("north");
  chat.on("request", (request) => {
    const { origin: node, pathname: path } = new URL(request.url());
    const isCall = ["fetch", "xhr"].includes(request.resourceType()) && path.startsWith("/api/") && path !== "/api/v1/server";
    if (isCall) requests.push({ node, path, method: request.method(), after: request.headers()["holdfast-after"] });
  });
  const body = "from another device";
  const answer = await call(TOKEN, "POST", `/channels/${channels.north}/messages`, { client_id: randomUUID(), body });
  sent.push(body);
  await settled();
  // With a file it goes over HTTP. Plain text goes over the WebSocket, whose node has what the page has seen.
  await attach(chat, { name: "note.txt", mimeType: "text/plain", buffer: Buffer.from("note") });
  await say("said before");
  await settled();
  const sending = requests.find(({ path, method }) => method === "POST" && path.endsWith("/messages"));
  assert.ok(BigInt(sending.after) >= BigInt(answer.headers()["holdfast-pos"]), sending.after);
  assert.deepEqual(
    requests.filter(({ after }) => !after),
    [],
  );
});

test("a page whose node is killed continues on another, with its outbox, its upload and its draft", async () => {
  const photo = await chat.screenshot();
  const held = new Promise((resolve) => {
    chat.route(`${NODES[0]}/api/v1/files/uploads/*`, (route) => (route.request().method() === "PATCH" ? resolve() : route.continue()));
  });
  await attach(chat, { name: "photo.png", mimeType: "image/png", buffer: photo });
  await held;
  await say("with a photo");
  let killed;
  for (let index = 1; index <= 8; index += 1) {
    await say(`flow ${index}.`);
    if (index === 3) killed = order("kill", NODES[0]).then(() => chat.unrouteAll({ behavior: "ignoreErrors" }));
  }
  await composer().fill(DRAFT);
  await killed;
  await settled();
  assert.notEqual(nodeInUse(), NODES[0]);
  assert.equal(await composer().inputValue(), DRAFT);
  const image = confirmed("with a photo").locator('.fi-picture img[src]');
  await image.scrollIntoViewIfNeeded();
  await until("the photo", () => image.evaluate((shown) => shown.complete && shown.naturalWidth > 0));
});

test("the console shows an exposed cluster", async () => {
  await checkConsoles("exposed", ({ sentence, cause }) =>
    fill(sentence.exposed, { cause: fill(cause.unreachable, { number: 1 }), margin: sentence.no_margin }),
  );
  await consoles[0].page.getByRole("row", { name: /^Node 1/ }).getByText(en.cluster.state.unreachable).waitFor();
  await consoles.pop().page.context().close();
});

test("a page leaves a node that hangs, reads without a majority, and sends when that is back", async () => {
  await order("start", NODES[0]);
  const hanging = nodeInUse();
  await order("pause", hanging);
  await say("while a node hangs");
  await settled();
  const second = nodeInUse();
  assert.notEqual(second, hanging);

  await order("kill", second);
  await say("without a majority");
  await goTo("south");
  await confirmed("an older note").waitFor();
  const { page } = consoles[0];
  await page.getByText(fill(en.cluster.sentence.no_majority_one, { count: 1, voters: 3, needed: 2 })).waitFor();
  await screen(page, "cluster.read_only");
  await page.context().close();
  await goTo("north");
  assert.equal(await confirmed("without a majority").count(), 0);

  await order("resume", hanging);
  await order("start", second);
  await settled();
});

test("every message is stored once, and nothing was forbidden", async () => {
  const strong = { "holdfast-consistency": "strong" };
  const { items } = await ask(TOKEN, "GET", `/channels/${channels.north}/messages`, undefined, strong);
  const isPlain = (body) => body !== "with a photo";
  assert.deepEqual(items.map(({ body }) => body), sent);
  assert.deepEqual(
    items.filter(({ body }) => !isPlain(body)).map(({ files }) => files.map(({ name }) => name)),
    [["photo.png"]],
  );
  assert.deepEqual(problems, []);
});
