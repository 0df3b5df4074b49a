// The first day of an organisation, in a browser: set-up, the first colleagues, the first messages, two hundred channels.
//
// HOLDFAST_URL           origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK    its one-time set-up link (the server must not be set up yet)
// HOLDFAST_RESTART_FILE  a file that this test creates to ask for a restart; whoever started the server does it and removes
//                        the file before
// HOLDFAST_OWNER         who sets it up: "en-GB 1440" or "zh-CN 390", language and width; the newcomer has the other
// HOLDFAST_CHROMIUM      the browser (default /usr/bin/chromium)
//
// run: node --test tests/web/first-day.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit as auditOf, fits } from "./audit.mjs";
import { fill, launch, patience, steps, texts } from "./browser.mjs";

const URL_BASE = (process.env.HOLDFAST_URL ?? "").replace(/\/$/, "");
const SETUP_LINK = process.env.HOLDFAST_SETUP_LINK ?? "";
const WAIT_MS = 20_000;
const until = patience(WAIT_MS);
const test = steps();
/** From the set-up link to the first message. */
const CLICKS_MAX = 6;
/** How often Tab is pressed at most to leave the list of conversations. */
const TABS_MAX = 8;
const CHANNELS = 200;

const TEXTS = { "en-GB": texts("en", "setup", "chat"), "zh-CN": texts("zh-CN", "setup", "chat") };

const WIDE = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true };
const [OWNER_LANGUAGE, OWNER_WIDTH] = (process.env.HOLDFAST_OWNER ?? "en-GB 1440").split(" ");
const PASSWORD = "harbour lantern violet 42";
const side = (language, phone, name, username) => ({ language, phone, name, username, t: TEXTS[language] });
const owner = side(OWNER_LANGUAGE, OWNER_WIDTH === "390", "Olivia Stone", "olivia");
const newcomer = side(owner.language === "en-GB" ? "zh-CN" : "en-GB", !owner.phone, "林晓雨", "xiaoyu");
const ORGANISATION = "北风公司";

let browser;
const problems = [];
let tolerated = null;

/** A page of its own browser for somebody, watched: no request leaves the server, nothing fails in the console. */
async function openPage(person) {
  person.context = await browser.newContext({
    ignoreHTTPSErrors: true,
    locale: person.language,
    permissions: ["notifications"],
    ...(person.phone ? PHONE : WIDE),
  });
  // Keeps what the page shows by the system's windows, which nobody sees here.
  await person.context.addInitScript(() => {
    globalThis.shownNotices = [];
    const Real = globalThis.Notification;
    if (!Real) return;
    globalThis.Notification = class extends Real {
      constructor(title, options) {
        super(title, options);
        globalThis.shownNotices.push({ title, body: options.body, notice: this });
      }
    };
  });
  person.page = await newPage(person);
}

async function newPage(person) {
  const page = await person.context.newPage();
  page.setDefaultTimeout(WAIT_MS);
  const { origin } = new URL(URL_BASE);
  const check = (url) => {
    if (!/^(data|blob):/.test(url) && ![origin, origin.replace(/^http/, "ws")].includes(new URL(url).origin)) {
      problems.push(`${person.username}: request to ${url}`);
    }
  };
  page.on("request", (request) => check(request.url()));
  page.on("websocket", (socket) => check(socket.url()));
  page.on("pageerror", (error) => problems.push(`${person.username}: ${error}`));
  page.on("console", (message) => {
    if (message.type() === "error" && !tolerated?.test(message.text())) problems.push(`${person.username}: ${message.text()}`);
  });
  return page;
}

const seen = (locator) => locator.waitFor({ state: "visible" });
const gone = (locator) => locator.waitFor({ state: "hidden" });
const list = ({ page, t }) => page.getByRole("navigation", { name: t.nav.label });
const row = (person, name) => list(person).getByRole("link", { name: new RegExp(`^${name}`) });
const composer = ({ page }) => page.locator("main").getByRole("textbox").last();
const message = ({ page }, text) => page.getByRole("log").getByRole("article").filter({ hasText: text }).last();
const button = ({ page }, name) => page.getByRole("button", { name, exact: true });
const dialog = ({ page }) => page.getByRole("dialog").last();

/** A request as the signed-in person of a page. */
const call = ({ page }, method, path, body) =>
  page.evaluate(
    async ([method, path, body]) => {
      const headers = {
        authorization: `Bearer ${localStorage.getItem("holdfast.token")}`,
        "content-type": "application/json",
      };
      for (;;) {
        const answer = await fetch(`/api/v1${path}`, { method, headers, body: body && JSON.stringify(body) });
        const text = await answer.text();
        if (answer.ok) return text ? JSON.parse(text) : null;
        if (answer.status !== 429) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
        await new Promise((resolve) => setTimeout(resolve, 1_000 * Number(answer.headers.get("retry-after") ?? 1)));
      }
    },
    [method, path, body],
  );

const say = (person, channelId, body) =>
  call(person, "POST", `/channels/${channelId}/messages`, { client_id: crypto.randomUUID(), body });

async function inSight(locator) {
  const box = await locator.boundingBox();
  const { height } = locator.page().viewportSize();
  return box !== null && box.height > 1 && box.y >= 0 && box.y + box.height <= height;
}

async function audit({ page, username }, where) {
  await auditOf(page, `${where} for ${username}`, until);
  await fits(page, where, until);
}

async function fillAccount({ page, t, name, username }) {
  await page.getByLabel(t.account.display_name, { exact: true }).fill(name);
  await page.getByLabel(t.account.username, { exact: true }).fill(username);
  await page.getByLabel(t.login.password, { exact: true }).fill(PASSWORD);
  await page.getByLabel(t.password.repeat, { exact: true }).fill(PASSWORD);
}

before(async () => {
  assert.ok(URL_BASE && SETUP_LINK, "HOLDFAST_URL and HOLDFAST_SETUP_LINK must be set");
  browser = await launch({ whole: true });
});

after(async () => {
  await browser?.close();
});

test("from the printed link to the first message it takes six clicks", async () => {
  await openPage(owner);
  const { page, t } = owner;
  let clicks = 0;
  const click = async (locator) => {
    clicks += 1;
    await locator.click();
  };
  await page.goto(SETUP_LINK);
  await click(button(owner, t.common.next));
  assert.equal(await page.getByLabel(t.setup.first_channel, { exact: true }).inputValue(), t.setup.first_channel_name);
  assert.equal(await page.getByLabel(t.setup.public_url, { exact: true }).inputValue(), new URL(SETUP_LINK).origin);
  // This machine's own address is of no use to anybody else, and the page says so.
  await seen(page.getByText(t.setup.address_problems.loopback_only));
  await page.getByLabel(t.setup.org_name, { exact: true }).fill(ORGANISATION);
  await audit(owner, "the organisation");
  await click(button(owner, t.common.next));
  await fillAccount(owner);
  await click(button(owner, t.setup.create));
  await seen(page.getByText(t.cert.fingerprint, { exact: true }));
  await click(button(owner, t.setup.enter));
  await click(row(owner, t.setup.first_channel_name));
  await composer(owner).fill("大家好，**welcome**");
  clicks += 1;
  await button(owner, t.composer.send).click();
  await seen(message(owner, "welcome"));
  assert.ok(clicks <= CLICKS_MAX, `${clicks} clicks`);
});

test("a newcomer sees every mistake of a form at once, and is in the first channel", async () => {
  const { t } = owner;
  const { link } = await call(owner, "POST", "/invites", { role: "member", uses_max: 20, expires_in_seconds: 3_600 });
  await openPage(newcomer);
  const { page, t: words } = newcomer;
  await page.goto(`${URL_BASE}/invite${new URL(link).hash}`);
  await button(newcomer, words.invite.accept).click();
  await until("the mistakes", async () => (await page.locator('[aria-invalid="true"]').count()) >= 3);
  await fillAccount(newcomer);
  await button(newcomer, words.invite.accept).click();
  await seen(row(newcomer, t.setup.first_channel_name));
  await audit(newcomer, "the first page");
  await row(newcomer, t.setup.first_channel_name).click();
  await seen(message(newcomer, "welcome"));
  await composer(newcomer).fill("你好！");
  await button(newcomer, words.composer.send).click();
  await seen(message(owner, "你好！"));
  // The owner's page follows who came.
  await seen(owner.page.getByRole("button", { name: fill(t.chat.people_count_other, { count: 2 }) }));
  newcomer.invite = new URL(link).hash.slice(1);
});

test("Enter takes who is typed, not who stood in the list before", async () => {
  const { page, t } = owner;
  for (const [username, display_name] of [
    ["anton", "Anton Berg"],
    ["zoe", "Zoe Ashford"],
  ]) {
    const account = { username, display_name, password: PASSWORD, locale: "", device: "" };
    await call(owner, "POST", "/invites/accept", { token: newcomer.invite, ...account });
  }
  const { channel } = await call(owner, "POST", "/channels", { kind: "private", name: "薪资" });
  await page.goto(`${URL_BASE}/c/${channel.id}?panel=details`);
  const details = owner.phone ? dialog(owner) : page.getByRole("complementary", { name: t.chat.details });
  await details.getByRole("button", { name: t.details.add }).click();
  const field = page.getByRole("combobox", { name: t.people.search });
  await until("everybody", async () => (await page.getByRole("listbox").getByRole("option").count()) === 3);
  // The answer to what is typed comes only after Enter was pressed.
  let answer;
  await page.route("**/api/v1/users?*zoe*", async (route) => {
    await new Promise((resolve) => {
      answer = resolve;
    });
    await route.continue();
  });
  await field.pressSequentially("zoe");
  await field.press("Enter");
  await until("the question to the server", () => answer);
  assert.equal(await page.getByRole("dialog", { name: /Anton/ }).count(), 0);
  answer();
  await seen(page.getByRole("heading", { name: fill(t.details.add_title, { name: "Zoe Ashford", channel: "薪资" }) }));
  await seen(page.getByText(t.details.add_hint));
  await button(owner, t.details.add_confirm).click();
  await seen(page.getByRole("listitem").filter({ hasText: "Zoe Ashford" }));
  const members = await call(owner, "GET", `/channels/${channel.id}/members`);
  assert.equal(members.items.length, 2);
  await page.unroute("**/api/v1/users?*zoe*");
  await audit(owner, "the details");
});

test("who is in a channel is not offered again, however many there are", async () => {
  const { page, t } = owner;
  const { items } = await call(owner, "GET", "/channels");
  const { channel } = items.find((entry) => entry.channel.name === t.setup.first_channel_name);
  // Two members a page: the list goes on behind the first one.
  await page.route("**/members?limit=100*", (route) =>
    route.continue({ url: route.request().url().replace("limit=100", "limit=2") }),
  );
  await page.goto(`${URL_BASE}/c/${channel.id}?panel=details`);
  const details = owner.phone ? dialog(owner) : page.getByRole("complementary", { name: t.chat.details });
  await details.getByRole("button", { name: t.common.more }).click();
  await until("all four", async () => (await details.getByRole("listitem").count()) === 4);
  await details.getByRole("button", { name: t.details.add }).click();
  await seen(details.getByText(t.details.all_inside));
  assert.equal(await page.getByRole("listbox").getByRole("option").count(), 0);
  // The members come first.
  const leave = await details.getByRole("button", { name: t.details.leave }).boundingBox();
  const first = await details.getByRole("listitem").first().boundingBox();
  assert.ok(first.y < leave.y);
  await page.unroute("**/members?limit=100*");
});

test("after choosing somebody the cursor is in the message field", async () => {
  const { page, t } = owner;
  await page.goto(URL_BASE);
  if (owner.phone) {
    await button(owner, t.nav.add).click();
    await page.getByRole("menuitem", { name: t.nav.new_direct }).click();
  } else await button(owner, t.nav.new_direct).click();
  await page.getByRole("combobox", { name: t.people.search }).fill("anton");
  await page.keyboard.press("Enter");
  await seen(page.getByRole("heading", { name: "Anton Berg", level: 1 }));
  await gone(page.getByRole("dialog"));
  if (!owner.phone) await page.keyboard.type("Hello Anton");
  else await composer(owner).fill("Hello Anton");
  assert.equal(await composer(owner).inputValue(), "Hello Anton");
  await button(owner, t.composer.send).click();
  await seen(message(owner, "Hello Anton"));
});

test("with two hundred channels a direct message is in sight at once", async () => {
  const { page, t } = owner;
  for (let index = 0; index < CHANNELS; index += 1) {
    await call(owner, "POST", "/channels", { kind: "public", name: `project-${String(index).padStart(3, "0")}` });
  }
  await page.goto(URL_BASE);
  await row(owner, t.setup.first_channel_name).click();
  await until("everything read", async () => {
    const { items } = await call(owner, "GET", "/channels");
    return items.every((entry) => entry.channel.last_seq === entry.member.read_seq);
  });
  await page.goto(URL_BASE);
  await seen(list(owner).getByRole("link").first());
  const me = await call(owner, "GET", "/me");
  const { channel } = await call(newcomer, "POST", "/channels/direct", { user_id: me.user.id });
  await say(newcomer, channel.id, "在吗？");
  const unread = row(owner, newcomer.name);
  await seen(unread);
  assert.ok(await inSight(unread), "the unread conversation is in sight");
  await until("the count in the title", async () => (await page.title()) === `(1) ${ORGANISATION}`);
  await until("the count on the icon", () =>
    page.locator('link[rel="icon"]').evaluate((link) => link.href.startsWith("data:image/png")),
  );
  if (!owner.phone) {
    await seen(list(owner).getByRole("heading", { name: t.nav.unread }));
    // Tab passes the list in a few steps; within it the arrow keys go.
    await unread.focus();
    await page.keyboard.press("ArrowDown");
    assert.notEqual(await page.evaluate(() => document.activeElement.dataset.row), channel.id);
    await page.keyboard.press("End");
    await until("the last row", () =>
      page.evaluate(() => {
        const rows = document.activeElement.closest(".ch-rows");
        const last = [...(rows?.querySelectorAll("[data-row]") ?? [])].at(-1);
        return last === document.activeElement && rows.scrollTop + rows.clientHeight > rows.scrollHeight - 5;
      }),
    );
    let tabs = 0;
    while (await page.evaluate(() => document.activeElement.closest(".ch-rows") !== null)) {
      await page.keyboard.press("Tab");
      tabs += 1;
      assert.ok(tabs <= TABS_MAX, "Tab leaves the list");
    }
  }
  await audit(owner, "many conversations");
});

test("one tab tells of a message, and its window leads there", async () => {
  const teller = owner.phone ? newcomer : owner;
  const other = owner.phone ? owner : newcomer;
  const { page, t } = teller;
  await page.goto(URL_BASE);
  await page.getByRole("button", { name: t.nav.menu }).click();
  await page.getByRole("menuitem", { name: t.nav.preferences }).click();
  await page.getByRole("tab", { name: t.prefs.notices }).click();
  await page.getByRole("checkbox", { name: t.notices.popups, exact: true }).check();
  await audit(teller, "the notifications");
  await page.keyboard.press("Escape");
  await gone(page.getByRole("dialog"));
  const second = await newPage(teller);
  await second.goto(URL_BASE);
  await seen(second.getByRole("navigation", { name: t.nav.label }));

  const { items } = await call(other, "GET", "/channels");
  const general = items.find(({ channel }) => channel.name === owner.t.setup.first_channel_name).channel;
  const shown = async () => {
    const all = await Promise.all([page, second].map((tab) => tab.evaluate(() => globalThis.shownNotices)));
    return all.flat().map(({ title, body }) => `${title}: ${body}`);
  };
  await say(other, general.id, "nobody is meant");
  await say(other, general.id, `@${teller.username} 请看 **这里**`);
  const title = fill(t.notices.title, { name: other.name, channel: general.name });
  await until("the window", async () => (await shown()).length > 0);
  assert.deepEqual(await shown(), [`${title}: @${teller.username} 请看 这里`]);
  for (const tab of [page, second]) {
    await tab.evaluate(() => globalThis.shownNotices[0]?.notice.dispatchEvent(new Event("click")));
  }
  await until("the conversation", () =>
    [page, second].some((tab) => new URL(tab.url()).pathname === `/c/${general.id}`),
  );
  await second.close();
});

test("who is at a desk finds channels and people on the first page", async () => {
  const person = owner.phone ? newcomer : owner;
  const { page, t } = person;
  await page.goto(URL_BASE);
  await button(person, t.chat.all_channels).click();
  const field = page.getByRole("combobox", { name: t.browse.search });
  await field.fill("project-19");
  await until("ten channels", async () => (await page.getByRole("option").count()) === 10);
  await field.press("ArrowDown");
  await field.press("Enter");
  await seen(page.getByRole("heading", { name: /^project-19\d$/, level: 1 }));
  await page.goBack();
  await seen(page.getByRole("region", { name: t.chat.colleagues }).getByText("Anton Berg"));
});

test("a link into an open channel offers to join it", async () => {
  const { page, t } = newcomer;
  const { items } = await call(owner, "GET", "/channels");
  const { channel } = items.find((entry) => entry.channel.name === "project-007");
  await say(owner, channel.id, "the plan is here");
  await page.goto(`${URL_BASE}/c/${channel.id}?m=1`);
  await seen(page.getByText(t.chat.join_message_hint));
  await button(newcomer, fill(t.browse.join_name, { name: "project-007" })).click();
  await seen(message(newcomer, "the plan is here"));
});

test("on a phone the way back leads to the list", async () => {
  const person = owner.phone ? owner : newcomer;
  const { page, t } = person;
  await page.goto(URL_BASE);
  const first = list(person).getByRole("link").first();
  await first.click();
  await seen(composer(person));
  await button(person, t.chat.details).click();
  await seen(page.getByRole("dialog"));
  await page.goBack();
  await gone(page.getByRole("dialog"));
  await seen(composer(person));
  await page.goBack();
  await seen(first);
  await first.click();
  await button(person, t.nav.back).click();
  await seen(first);
  assert.equal(await page.getByText("Ctrl K").count(), 0);
});

test("a restart ends no session and loses nothing", async () => {
  const { page, t } = newcomer;
  await page.goto(URL_BASE);
  await row(newcomer, owner.t.setup.first_channel_name).click();
  await seen(message(newcomer, "你好！"));
  tolerated = /WebSocket connection|Failed to load resource|ERR_/;
  writeFileSync(process.env.HOLDFAST_RESTART_FILE, "restart\n");
  await seen(page.getByText(t.link.reconnected));
  await seen(message(newcomer, "你好！"));
  await composer(newcomer).fill("还在");
  await button(newcomer, t.composer.send).click();
  await until("both pages to be back", () => owner.page.evaluate(() => navigator.onLine));
  await owner.page.goto(URL_BASE);
  await row(owner, owner.t.setup.first_channel_name).click();
  await seen(message(owner, "还在"));
  tolerated = null;
});

test("who forgot the password is told whom to ask", async () => {
  const person = { ...newcomer };
  await openPage(person);
  const { page, t } = person;
  await page.goto(URL_BASE);
  await page.getByText(t.login.forgot).click();
  await seen(page.getByText(fill(t.login.forgot_contact, { contact: owner.name })));
  await audit(person, "signing in");
  await person.context.close();
});

test("no request left the server and nothing failed in the console", () => {
  assert.deepEqual(problems, []);
});
