// Takes a phone's page through seeded random outages, resyncs and other people's actions. Afterwards it shows what a new page shows, its
// messages are in the order typed, and nothing that it never showed is read. HOLDFAST_SEEDS=4,5 chooses other histories.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { launch, patience, texts } from "./browser.mjs";
import { faultyNetwork } from "./faulty-network.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { say } from "./places.mjs";

const SEEDS = (process.env.HOLDFAST_SEEDS ?? "1,2,3").split(",");
const STEPS = 120;
const WAIT_MS = 40_000;
const until = patience(WAIT_MS);
const en = texts("en", "chat");
const browser = await launch();
const people = await gather("en", [["olivia", "Olivia"], ["ben", "Ben"], ...SEEDS.map((seed) => [`user${seed}`, `User ${seed}`])]);
const { olivia, ben } = people;
after(() => Promise.all([browser.close(), http.dispose()]));

function picker(seed) {
  let count = 0;
  return (list) => list[createHash("sha256").update(`${seed} ${count++}`).digest().readUInt32BE() % list.length];
}

const history = async (id) => (await ask(olivia.token, "GET", `/channels/${id}/messages?limit=200`)).items;
const pathOf = ({ channel_id, seq }) => `/channels/${channel_id}/messages/${seq}`;
const ifMatch = ({ version }) => ({ "if-match": `"${version}"` });

async function newPage({ token }) {
  const context = await signedIn(browser, token, { patienceMs: WAIT_MS, viewport: { width: 390, height: 4_000 } });
  await context.addInitScript(() => {
    window.shown = new Set();
    new MutationObserver(() => {
      for (const row of document.querySelectorAll("article[data-seq]")) window.shown.add(`${location.pathname} ${row.dataset.seq}`);
    }).observe(document, { childList: true, subtree: true });
  });
  return context.newPage();
}

/** Opens a conversation, or the list. */
async function visit(page, id) {
  if (page.url().includes("/c/")) await page.getByRole("button", { name: en.nav.back, exact: true }).dispatchEvent("click");
  await page.locator("a[data-row]").first().waitFor();
  if (!id) return;
  await page.locator(`[data-row="${id}"]`).dispatchEvent("click");
  await page.locator(`textarea[data-draft="${id}"]`).waitFor();
}

/** What other people do in the channels and their threads. */
function othersActions(pick, channels) {
  const written = [];
  const joined = new Set();
  let count = 0;
  const post = async (id, more) => written.push(await say(olivia.token, id, `text ${count++}`, more));
  const onMessage = (act) => async () => {
    const message = pick(written.filter((one) => !one.deleted_ms).slice(-6));
    if (message) await act(message);
  };
  const change = (method, body) =>
    onMessage(async (one) => Object.assign(one, await ask(olivia.token, method, pathOf(one), body?.(), ifMatch(one))));
  return [
    ...channels.map((id) => () => post(id)),
    change("PATCH", () => ({ body: `edited ${count++}` })),
    change("DELETE"),
    onMessage((one) => post(one.channel_id, { quote_seq: one.seq })),
    onMessage((one) => call(olivia.token, pick(["PUT", "PUT", "DELETE"]), `${pathOf(one)}/reactions/${encodeURIComponent("👍")}`)),
    async () => {
      const root = pick((await history(pick(channels))).filter((one) => !one.deleted_ms));
      if (root) await post((await ask(olivia.token, "POST", `${pathOf(root)}/thread`)).root.thread.id);
    },
    async () => {
      const { user } = await ask(olivia.token, "GET", "/me");
      await call(olivia.token, "PATCH", "/me", { display_name: `Olivia ${count++}` }, ifMatch(user));
    },
    async () => {
      const path = `/channels/${pick(channels)}/members/${ben.user.id}`;
      if (joined.delete(path)) return call(olivia.token, "DELETE", path);
      joined.add(path);
      return call(olivia.token, "PUT", path, {});
    },
  ];
}

const PARTS = 'a[data-row], .ch-threads, .ch-count, article :is(.ch-name, .ch-body, .ch-gone, .mk-quote, .mk-chip, .th-told)';

async function assertSame(page, fresh, id) {
  let seen;
  const read = (one) => one.locator(PARTS).allTextContents();
  for (const one of [page, fresh]) await visit(one, id);
  if (id) await fresh.locator("article[data-seq]").first().waitFor();
  await until("both pages agree", async () => {
    // The list is sorted by what was unread when it was opened, and the line above new messages repeats a name.
    seen = (await Promise.all([page, fresh].map(read))).map((all) => (id ? [...new Set(all)] : all.sort()));
    return isDeepStrictEqual(...seen);
  }).catch(() => assert.deepEqual(...seen));
}

for (const seed of SEEDS) {
  test(`seed ${seed}`, async () => {
    const [pick, pickDelay, me] = [picker(seed), picker(`delay ${seed}`), people[`user${seed}`]];
    const typed = new Map();
    for (const name of ["north", "south"]) {
      const { channel } = await ask(olivia.token, "POST", "/channels", { kind: "private", name, member_ids: [me.user.id] });
      await say(olivia.token, channel.id, "welcome");
      typed.set(channel.id, []);
    }
    const channels = [...typed.keys()];
    const page = await newPage(me);
    const errors = [];
    page.on("pageerror", (error) => errors.push(error.message));
    const network = await faultyNetwork(page);
    await page.goto(URL_BASE);
    await visit(page, channels[0]);
    await page.waitForLoadState("networkidle");
    network.delayMs = () => pickDelay([0, 0, 50, 300]);

    const write = (id) => async () => {
      if (!page.url().includes(id)) await visit(page, id);
      typed.get(id).push(`own ${typed.get(id).length}`);
      await page.locator("textarea").fill(typed.get(id).at(-1));
      await page.locator("textarea").press("Enter");
    };
    const actions = [
      ...othersActions(pick, channels),
      ...channels.map(write),
      () => visit(page, pick([undefined, ...channels])),
      () => network.cut(),
      () => network.mend({ resync: pick([true, false]) }),
      () => setTimeout(300),
    ];
    for (let step = 0; step < STEPS; step += 1) await pick(actions)();
    // Every history ends with messages that wait behind unseen ones.
    await network.cut();
    await write(pick(channels))();
    await visit(page);
    for (const id of channels) await say(olivia.token, id, "unseen");
    await network.mend({ resync: pick([true, false]) });

    for (const [id, bodies] of typed) {
      const own = async () => (await history(id)).filter((one) => one.sender_id === me.user.id).map((one) => one.body);
      await until("everything is sent", async () => (await own()).length >= bodies.length);
      assert.deepEqual(await own(), bodies);
    }
    const fresh = await newPage(me);
    await fresh.goto(URL_BASE);
    await assertSame(page, fresh);
    const shown = await page.evaluate(() => [...window.shown]);
    for (const id of channels) {
      const { read_seq } = (await ask(me.token, "GET", `/channels/${id}`)).member;
      const read = (await history(id)).filter((one) => one.seq <= read_seq && one.sender_id !== me.user.id && !one.deleted_ms);
      assert.deepEqual(read.filter(({ seq }) => !shown.includes(`/c/${id} ${seq}`)), []);
      await assertSame(page, fresh, id);
    }
    assert.deepEqual(errors, []);
    for (const one of [page, fresh]) await one.context().close();
  });
}
