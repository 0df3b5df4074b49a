// The staff directory, people with the same name, and mentions of people, departments and those who are not in the channel.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
// HOLDFAST_LANGUAGE    en (default) or zh-CN
//
// run: node --test tests/web/directory.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const locale = process.env.HOLDFAST_LANGUAGE ?? "en";
const words = texts(locale, "chat", "cards", "contacts", "groups", "writing");
const PROFILES = {
  zhangwei: { name: "张伟", title: "客户经理", department: "销售部/华东区", phone: "139 0000 4321" },
  zhangwei2: { name: "张伟", title: "高级工程师", department: "研发部", phone: "021-5550-1234" },
  lina: { name: "李娜", title: "销售总监", department: "销售部", phone: "" },
  ben: { name: "Ben Carter", title: "Office manager", department: "Facilities", phone: "+44 20 7946 0018" },
};
const [EAST, ENGINEER] = ["华东区", "研发部"].map((label) => fill(words.nav.namesake, { name: "张伟", label }));

let browser;
let people;
let page;

const id = (who) => people[who].user.id;
const button = (name, within = page) => within.getByRole("button", { name, exact: true });
const option = (text) => page.getByRole("option").filter({ hasText: text });
const shows = (what, names) =>
  until(what, async () => {
    const shown = await page.locator(".sd-people .hf-pick-text > span").allTextContents();
    return JSON.stringify(shown) === JSON.stringify(names);
  });
const step = steps(() => page && screen(page, "directory-failed"));

/** Runs `act` at the width of a phone. */
async function narrow(act) {
  await page.setViewportSize({ width: 390, height: 844 });
  await act();
  await page.setViewportSize({ width: 1440, height: 900 });
}

before(async () => {
  browser = await launch();
  const others = Object.entries(PROFILES).map(([username, { name }]) => [username, name]);
  people = await gather(locale, [["olivia", "Olivia Stone"], ...others]);
  for (const [who, { name: _, ...card }] of Object.entries(PROFILES))
    await call(people[who].token, "PATCH", `/users/${id(who)}/card`, card);
  page = await (await signedIn(browser, people.olivia.token, { patienceMs: WAIT_MS, locale })).newPage();
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("the directory has a tree with head counts, and the address keeps the department", async () => {
  await page.goto(URL_BASE);
  await button(words.nav.directory).click();
  await shows("everybody", ["Ben Carter", "李娜", "Olivia Stone", EAST, ENGINEER]);
  const tree = page.getByRole("navigation", { name: words.contacts.departments });
  await button("销售部 2", tree).press("Enter");
  await shows("the department with its sub-department", ["李娜", EAST]);
  await button("华东区 1", tree).waitFor();
  await audit(page, "directory", until);
  await button("华东区 1", tree).click();
  await page.reload();
  await shows("the sub-department", [EAST]);
});

step("a search finds by phone and pinyin in all departments, and leads to a conversation", async () => {
  const search = page.getByRole("searchbox", { name: words.contacts.search });
  await search.fill("79460018");
  await shows("the owner of the number", ["Ben Carter"]);
  await search.fill("gcs");
  await shows("the engineer", [ENGINEER]);
  await page.locator(".sd-people button").click();
  await button(words.chat.write, page.getByRole("dialog")).click();
  await page.locator(".ch-header").getByRole("heading", { name: ENGINEER }).waitFor();
  await page.locator(".ch-rows").getByText(ENGINEER).waitFor();
});

step("on a phone departments open level by level", () =>
  narrow(async () => {
    await page.goto(URL_BASE);
    await button(words.nav.directory).click();
    await button("销售部 2").waitFor();
    await fits(page, "the directory", until);
    await screen(page, "directory-phone");
    await button("销售部 2").click();
    await button("华东区 1").click();
    await shows("the sub-department", [EAST]);
    await button("销售部").click();
    await shows("its parent", ["李娜", EAST]);
    await screen(page, "directory-phone-department");
  }),
);

step("an administrator creates a user group and changes its members by keyboard", async () => {
  const said = words.user_groups;
  await page.goto(`${URL_BASE}/directory`);
  await button(said.title).press("Enter");
  await button(said.new).press("Enter");
  await page.getByRole("textbox", { name: said.name, exact: true }).fill("on-call");
  await audit(page, "group-new", until);
  await page.keyboard.press("Enter");
  const members = page.getByRole("region", { name: said.members });
  for (const who of ["zhangwei2", "lina"]) {
    await page.getByPlaceholder(said.add).fill(who);
    await page.keyboard.press("Enter");
    await members.getByText(who).waitFor();
  }
  await audit(page, "group-members", until);
  const remove = button(fill(said.remove, { name: "李娜" }));
  await remove.press("Enter");
  await page.getByText(fill(said.remove_hint, { name: "李娜" })).waitFor();
  await remove.press("Enter");
  await members.getByText(fill(said.count_one, { count: 1 })).waitFor();
  await button(words.common.back, page.getByRole("dialog")).press("Enter");
  await page.getByRole("button", { name: "@on-call" }).waitFor();
  await page.getByText(fill(said.count_one, { count: 1 }), { exact: true }).waitFor();
  await audit(page, "group-list", until);
  await page.keyboard.press("Escape");
  await button(said.title).and(page.locator(":focus")).waitFor();
});

for (const kind of PLACES) {
  let place;
  const note = (text) => place.pane(page).locator(".wr-unreached").getByText(text);
  const stored = (text) =>
    until(text, async () => (await place.messages(people.olivia.token)).find(({ body }) => body.includes(text)));
  const mentioned = async (text) => ((await stored(text)).mentions ?? []).map(({ user_id }) => user_id);
  const send = async (text) => {
    await place.field(page).press("End");
    await place.field(page).pressSequentially(text);
    await place.field(page).press("Enter");
  };

  step(`${kind}: the namesake who was chosen is mentioned, also after a reload and in an edit`, async () => {
    const member_ids = ["zhangwei", "zhangwei2", "lina"].map(id);
    place = await createPlace(kind, people.olivia.token, { name: "launch", member_ids });
    await place.say(people.zhangwei.token, "合同已经准备好了");
    await place.open(page);
    await button(EAST, place.row(page, "合同")).waitFor();
    await place.field(page).fill("@zw");
    await option(ENGINEER).click();
    await place.open(page);
    await place.pane(page).locator(".wr-told").waitFor({ state: "attached" });
    await send("sign");
    assert.deepEqual(await mentioned("@张伟 sign"), [id("zhangwei2")]);

    await place.row(page, "sign").locator('mark[data-label*="研发部"]').waitFor();
    await screen(page, `mention-sent-${kind}`);
    await place.field(page).press("ArrowUp");
    const edit = page.locator(".ch-edit textarea");
    await edit.pressSequentially(" @zw");
    await option(EAST).click();
    await edit.press("Enter");
    assert.deepEqual(await mentioned("sign @zhangwei"), [id("zhangwei2"), id("zhangwei")]);
    await edit.waitFor({ state: "detached" });
  });

  step(`${kind}: a typed name that two members have asks who is meant`, async () => {
    await place.field(page).fill("@张伟 ");
    const question = note(fill(words.unreached.choose, { name: "张伟" }));
    await button(EAST, place.pane(page).locator(".wr-unreached")).waitFor();
    await screen(page, `mention-namesakes-${kind}`);
    await button(EAST, place.pane(page).locator(".wr-unreached")).click();
    await question.waitFor({ state: "detached" });
    await send("typed");
    assert.deepEqual(await mentioned("typed"), [id("zhangwei")]);
  });

  step(`${kind}: a department is offered, highlighted and mentions its people`, async () => {
    await place.field(page).fill("@xsb");
    await option("销售部").waitFor();
    await screen(page, `mention-department-${kind}`);
    await option("销售部").click();
    await send(`news ${kind}`);
    await place.row(page, "news").locator("mark").getByText("@销售部").waitFor();
    assert.equal((await ask(people.zhangwei.token, "GET", "/mentions")).items[0].body, `@销售部 news ${kind}`);
  });

  step(`${kind}: so is a user group`, async () => {
    await place.field(page).fill("@on-c");
    await option("on-call").click();
    await send(`outage ${kind}`);
    await place.row(page, "outage").locator("mark").getByText("@on-call").waitFor();
    assert.equal((await ask(people.zhangwei2.token, "GET", "/mentions")).items[0].body, `@on-call outage ${kind}`);
  });

  step(`${kind}: the writer is told of a mention of somebody outside, and adds them`, async () => {
    const name = "Ben Carter";
    await place.field(page).fill("@cart");
    await page.getByRole("option").filter({ hasText: fill(words.writing.outside_hint, { username: "ben" }) }).waitFor();
    await place.field(page).fill("");
    await send("@ben printer");
    await stored("printer");
    const told = note(fill(words.unreached.not_in_channel, { name }));
    await told.waitFor();
    if (kind === "channel") {
      await audit(page, "mention-outsider", until);
      await narrow(() => told.waitFor().then(() => screen(page, "mention-outsider-phone")));
    }
    await button(fill(words.unreached.add, { name })).click();
    await button(words.details.add_confirm, page.getByRole("dialog")).click();
    await note(fill(words.unreached.added, { name })).waitFor();
    await told.waitFor({ state: "detached" });
    await place.say(people.ben.token, "On my way");
  });
}

step("a department is added to a channel after a look at its people", async () => {
  const { channel } = await createPlace("channel", people.olivia.token, { name: "sales" });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto(`${URL_BASE}/c/${channel}?panel=details`);
  await button(words.details.add, page.locator(".ch-section-row")).click();
  await button(words.contacts.add).click();
  await option("销售部").click();
  const dialog = page.getByRole("dialog", { name: "销售部" });
  await dialog.getByText(EAST).waitFor();
  await dialog.getByText(words.contacts.self_declared).waitFor();
  await audit(page, "add-department", until);
  await button(fill(words.contacts.add_confirm_other, { count: 2 })).click();
  for (const name of ["李娜", EAST]) await button(name, page.locator(".ch-members")).waitFor();
});

step("on a phone, a channel syncs with a department and a group after a preview", async () => {
  const said = words.member_rule;
  const { channel } = await createPlace("channel", people.olivia.token, { name: "deals" });
  await call(people.olivia.token, "PUT", `/channels/${channel}/members/${id("ben")}`, {});
  await page.goto(`${URL_BASE}/c/${channel}?panel=details`);
  await button(said.title).click();
  for (const name of ["销售部", "@on-call"]) await option(name).click();
  await audit(page, "rule-sources", until);
  await button(said.preview).click();
  const list = (name, number) => page.getByRole("region", { name: fill(said[name], { number }) });
  await list("joining", 1).getByText("zhangwei2").waitFor();
  await list("unverified", 2).getByRole("checkbox", { name: "李娜" }).check();
  await list("others", 1).getByRole("checkbox", { name: "Ben Carter" }).check();
  await audit(page, "rule-preview", until);
  await button(fill(said.save_and_remove_one, { count: 1 })).click();
  const member = (name) => button(name, page.locator(".ch-members"));
  for (const name of ["李娜", ENGINEER]) await member(name).waitFor();
  await member("Ben Carter").waitFor({ state: "detached" });
  await page.getByText(fill(said.waiting_one, { count: 1 })).waitFor();
  // axe-core counts a control that has scrolled under the panel's header as too small.
  await page.reload();
  await page.getByText(fill(said.waiting_one, { count: 1 })).waitFor();
  await member("李娜").waitFor();
  await audit(page, "rule-details", until);
  await call(people.olivia.token, "PATCH", `/users/${id("lina")}/card`, { department: "Facilities" });
  await member("李娜").waitFor({ state: "detached" });
});

step("a user group is deleted after a question", async () => {
  const said = words.user_groups;
  await page.goto(`${URL_BASE}/directory`);
  await button(said.title).click();
  await page.getByRole("dialog").getByRole("button", { name: "@on-call" }).click();
  await button(said.delete).click();
  await page.getByText(said.delete_hint).waitFor();
  await button(said.delete).click();
  await page.getByText(said.none).waitFor();
});
