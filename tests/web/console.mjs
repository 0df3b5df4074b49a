// An administrator who knows no shell makes a protected pair with an encrypted backup every night and a restore that was tried,
// in the browser alone: at the second and third machine the line is typed that the page shows. Then the active server dies.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder: the three machines and the share for the backups are in it
// HOLDFAST_PORTS     five free ports of 127.0.0.1, with spaces between them
// HOLDFAST_CHROMIUM  the browser (default /usr/bin/chromium-headless-shell)
//
// run: node --test tests/web/console.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit as auditOf, fits } from "./audit.mjs";
import { fill, launch, steps, WEB } from "./browser.mjs";
import { openFromMenu } from "./console-menu.mjs";
import { Machine, stopAll, until } from "./machines.mjs";

const { HOLDFAST_PROGRAM: PROGRAM, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const WAIT_MS = 30_000;

const LOCALES = new URL("src/i18n/locales/", WEB);
const texts = (locale) =>
  readdirSync(LOCALES)
    .filter((name) => name.startsWith(`${locale}.`))
    .reduce((all, name) => ({ ...all, ...JSON.parse(readFileSync(new URL(name, LOCALES), "utf8")) }), {});
const en = texts("en");
const zh = texts("zh-CN");
/** What a text with placeholders looks like when they are filled in. */
const shape = (text) =>
  new RegExp(
    text
      .split(/\{\{\w+\}\}/)
      .map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"))
      .join(".+"),
  );

const PASSWORD = "harbour lantern violet 42";
const OWNER = { name: "Olivia Stone", username: "olivia" };
const AUDITOR = { name: "周敏", username: "zhoumin" };
const SECOND = { name: "林晓雨", username: "xiaoyu" };
const MEMBER = { name: "Tom Reed", username: "tom" };
const ORGANISATION = "Northwind";

const pathOf = (name) => (name === "overview" ? "/admin" : `/admin/${name}`);
/** `pair_cluster` is no page, but the title that the pair's page has in a cluster. */
const PAGE_NAMES = Object.keys(en.console.page).filter((name) => name !== "pair_cluster");
const PAGES = PAGE_NAMES.map(pathOf);
/** What the pages hold behind their tabs and buttons. */
const DEEPER = [
  ...Object.keys(en.backups.tab).map((tab) => `/admin/backups?tab=${tab}`),
  "/admin/backups?guide=1",
  "/admin/people?do=invite",
  "/admin/people?do=import",
  "/admin/pair?do=switchover",
  "/admin/security?do=certificate",
  "/admin/audit?tab=syslog",
];

const test = steps(async (t) => {
  t.diagnostic(`${page?.url()} says:\n${await page?.locator("body").innerText()}`);
});

let browser;
let first;
let second;
let witness;
/** The administrator's page; the whole test is one sitting. */
let page;
const problems = [];

/** A page of its own browser, watched: no request leaves the pair, and nothing is forbidden or thrown. */
async function openPage(name, locale, options = {}) {
  const context = await browser.newContext({
    ignoreHTTPSErrors: true,
    locale,
    viewport: { width: 1280, height: 900 },
    ...options,
  });
  const opened = await context.newPage();
  opened.setDefaultTimeout(WAIT_MS);
  const allowed = [first, second].flatMap(({ url }) => [url, url.replace(/^http/, "ws")]);
  const check = (url) => {
    if (!/^(data|blob):/.test(url) && !allowed.includes(new URL(url).origin)) problems.push(`${name}: request to ${url}`);
  };
  opened.on("request", (request) => check(request.url()));
  opened.on("websocket", (socket) => check(socket.url()));
  opened.on("pageerror", (error) => problems.push(`${name}: ${error}`));
  opened.on("console", (message) => {
    // A server that is gone is no news: the browser itself logs every request that fails.
    if (/Content.Security.Policy|CORS/i.test(message.text())) problems.push(`${name}: ${message.text()}`);
  });
  return opened;
}

const seen = (locator) => locator.waitFor({ state: "visible" });
const gone = (locator) => locator.waitFor({ state: "hidden" });
const button = (where, name) => where.getByRole("button", { name, exact: true });
const goTo = (name) => openFromMenu(page, name);
const call = (where, method, path, body) =>
  where.evaluate(
    async ([verb, at, what]) => {
      const headers = {
        authorization: `Bearer ${localStorage.getItem("holdfast.token")}`,
        "content-type": "application/json",
      };
      const answer = await fetch(`/api/v1${at}`, { method: verb, headers, body: what && JSON.stringify(what) });
      return { status: answer.status, body: await answer.json().catch(() => null) };
    },
    [method, path, body],
  );

async function openUnused(name) {
  await goTo(en.console.page.servers);
  await page.getByRole("region", { name: en.console.page[name], exact: true }).getByRole("link").click();
}

/** The page is there with all that it reads, not only its frame. */
async function settled(where) {
  await seen(where.getByRole("main").getByRole("heading", { level: 1 }));
  await until("what the page reads", () => where.evaluate(() => !document.querySelector(".mantine-Loader-root")));
}

const audit = (where, what) => auditOf(where, what, until);

async function fillAccount(where, t, person) {
  await where.getByLabel(t.account.display_name, { exact: true }).fill(person.name);
  await where.getByLabel(t.account.username, { exact: true }).fill(person.username);
  await where.getByLabel(t.login.password, { exact: true }).fill(PASSWORD);
  await where.getByLabel(t.password.repeat, { exact: true }).fill(PASSWORD);
}

/** Accepts an invitation that the administrator makes for the role. */
async function join(person, role, locale, options) {
  const t = locale === "zh-CN" ? zh : en;
  const { body } = await call(page, "POST", "/invites", { role, uses_max: 1, expires_in_seconds: 3_600 });
  const opened = await openPage(person.username, locale, options);
  await opened.goto(`${first.url}/invite${new URL(body.link).hash}`);
  await fillAccount(opened, t, person);
  await button(opened, t.invite.accept).click();
  await seen(opened.getByRole("navigation", { name: t.nav.label }));
  return opened;
}

before(async () => {
  const ports = HOLDFAST_PORTS.split(" ").filter(Boolean).map(Number);
  assert.ok(PROGRAM && SCRATCH && ports.length === 5, "the variables must be set");
  const machine = (name, port, pairPort) => new Machine({ folder: `${SCRATCH}/${name}`, program: PROGRAM, port, pairPort });
  first = machine("first", ports[0], ports[1]).configure();
  second = machine("second", ports[2], ports[3]).configure();
  witness = machine("witness", 0, ports[4]);
  browser = await launch();
  await first.serve();
});

after(async () => {
  await browser?.close();
  stopAll();
});

test("the set-up link leads to the chat, and its menu to the console", async () => {
  page = await openPage("owner", "en-US", { acceptDownloads: true });
  await page.goto(first.setupLink());
  await button(page, en.common.next).click();
  await page.getByLabel(en.setup.org_name, { exact: true }).fill(ORGANISATION);
  await button(page, en.common.next).click();
  await fillAccount(page, en, OWNER);
  await button(page, en.setup.create).click();
  await seen(button(page, en.setup.enter));
  const tab = await page.context().newPage();
  await tab.goto(new URL("/admin/", page.url()).href);
  await seen(tab.getByRole("heading", { name: en.console.page.overview, level: 1 }));
  await tab.close();
  await button(page, en.setup.enter).click();
  await page.getByRole("button", { name: en.nav.menu }).click();
  await page.getByRole("menuitem", { name: en.nav.console }).click();
  await seen(page.getByRole("heading", { name: en.console.page.overview, level: 1 }));
  await seen(page.getByText(fill(en.overview.steps.done, { done: 0, all: Object.keys(en.overview.step).length })));
});

/** Makes an invitation and types its line at the other machine, with nothing but `flags` added. */
async function invite(kind, machine, command, flags) {
  await button(page, en.pairing.add[kind]).click();
  const dialog = page.getByRole("dialog", { name: en.pairing.add[kind] });
  await button(dialog, en.pairing.invite.make).click();
  await seen(dialog.getByText(en.pairing.invite.waiting));
  await audit(page, `the invitation of a ${kind}`);
  await dialog.getByText(en.pairing.invite.by_hand, { exact: true }).click();
  const line = (await dialog.getByRole("code").first().innerText()).trim();
  assert.ok(line.includes(`./holdfast ${command} `), line);
  machine.run(line.replace(`./holdfast ${command} `, `./holdfast ${command} ${flags} `));
  await seen(dialog.getByText(en.pairing.joined[`${kind}_ready`]));
  return button(dialog, en.console.done);
}

test("a second server joins with the line that the page shows, and the page says that the pair is protected", async () => {
  await openUnused("pair");
  const done = await invite("standby", second, "pair join", "--yes");
  // The page is older than the pair: it is loaded again by itself, so that it may speak to the other server too.
  await Promise.all([page.waitForEvent("load"), done.click()]);
  await seen(page.getByText(en.pairing.does.standby, { exact: true }));
});

test("a witness joins in the same way, and the standby would take over by itself", async () => {
  const address = `--yes --listen ${witness.pairAddress} --address ${witness.pairAddress}`;
  const done = await invite("witness", witness, "witness", address);
  await done.click();
  await seen(page.getByText(en.pairing.condition.protected.name, { exact: true }));
  await seen(page.getByText(shape(en.pairing.takeover_yes)));
});

test("the guide makes a key, a place, a schedule and a first backup, and has it restored", async () => {
  const share = `${SCRATCH}/share`;
  mkdirSync(share);
  await page.goto(`${first.url}/admin/backups?guide=1`);
  await button(page, en.backups.key.make).click();
  const saving = page.waitForEvent("download");
  await button(page, en.backups.key.save).click();
  const file = readFileSync(await (await saving).path(), "utf8");
  const key = file.split("\n").find((line) => line.startsWith("AGE-SECRET-KEY-1"));
  await audit(page, "the key");
  await page.getByLabel(en.backups.key.kept).check();
  await button(page, en.common.next).click();
  const count = 6;
  await page.getByLabel(fill(en.backups.key.last_other, { count })).fill(key.trim().slice(-count));
  await button(page, en.backups.key.use).click();

  await page.getByLabel(en.restore.field_path, { exact: true }).fill(share);
  await audit(page, "the place for backups");
  await button(page, en.backups.target.save).click();
  await seen(page.getByText(shape(en.backups.test.read)));
  await button(page, en.common.next).click();

  await page.getByRole("radio", { name: en.backups.guide.nightly }).check();
  await button(page, en.backups.guide.begin_first).click();

  await page.getByLabel(en.restore.key, { exact: true }).fill(key);
  await audit(page, "the trial of the backup");
  await button(page, en.backups.try.start).click();
  await seen(page.getByText(en.backups.guide.ready, { exact: true }));
  await button(page, en.backups.guide.to_backups).click();
  // A test has no second disk, and a folder in memory is refused as a target.
  await seen(page.getByText(en.backups.standing.data_disk));
  const stored = readdirSync(share, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  assert.ok(stored.length > 0);
  for (const entry of stored) {
    const bytes = readFileSync(`${entry.parentPath}/${entry.name}`);
    assert.ok(!bytes.includes(OWNER.username) && !bytes.includes(key.trim()), `${entry.name} is encrypted`);
  }
});

test("the overview warns only of backups on the data disk, and what was done is ticked off", async () => {
  await goTo(en.console.page.overview);
  await seen(page.getByRole("status").getByText(en.overview.state.warning, { exact: true }));
  await seen(page.getByRole("heading", { name: en.overview.finding.backups_on_data_disk.title }));
  await page.locator(".ov-others").waitFor({ state: "hidden" });
  await seen(page.getByText(en.overview.protection.automatic.name, { exact: true }));
  const step = (name) => page.getByRole("listitem").filter({ hasText: en.overview.step[name].name });
  for (const name of ["backup_target", "drill"]) await seen(step(name).getByText(en.overview.steps.ready));
});

test("somebody is invited without a mouse", async () => {
  await page.locator("body").press("Control+K");
  await until("the focus in the search", () => page.evaluate(() => document.activeElement?.role === "combobox"));
  await page.keyboard.type(en.console.action.invite.slice(0, 8));
  await page.keyboard.press("Enter");
  await seen(page.getByRole("heading", { name: en.staff.invite.title, level: 1 }));
  const focused = (name) =>
    page.evaluate((wanted) => (document.activeElement?.textContent ?? "").trim() === wanted, name);
  await until("the focus on the button", async () => {
    await page.keyboard.press("Tab");
    return focused(en.invites.create);
  });
  await page.keyboard.press("Enter");
  await seen(page.getByText(en.staff.invite.ready));
  const link = await page.getByLabel(en.invites.link, { exact: true }).inputValue();
  assert.ok(link.startsWith(`${first.url}/invite#`), link);
});

/** What changes something, by its name; the administrator is offered all of it. */
const CHANGES = [
  en.console.action.backup,
  en.console.action.certificate,
  en.console.action.directory,
  en.staff.invite.open,
  en.staff.import.open,
  en.pairing.switchover.title,
  en.console.remove,
  en.backups.target.test,
  en.backups.key.make,
  en.backups.schedule.add,
  en.system.file_check.start,
  en.security.syslog.test,
];
const buttonsOf = (where) =>
  where
    .getByRole("main")
    .getByRole("button")
    .evaluateAll((all) => all.map((one) => one.textContent.trim()));

test("every page is accessible in both themes", async () => {
  const offered = new Set();
  for (const path of [...PAGES, ...DEEPER]) {
    await page.goto(`${first.url}${path}`);
    await settled(page);
    for (const name of await buttonsOf(page)) offered.add(name);
    await audit(page, path);
  }
  for (const name of CHANGES) assert.ok(offered.has(name), `an administrator is offered: ${name}`);
});

test("an auditor sees every page, and nothing there that changes something", async () => {
  const auditor = await join(AUDITOR, "auditor", "en-GB");
  for (const path of [...PAGES, ...DEEPER]) {
    await auditor.goto(`${first.url}${path}`);
    await settled(auditor);
    await seen(auditor.getByText(en.console.read_only));
    assert.equal(await auditor.getByRole("alert").count(), 0, `no error on ${path}`);
    const offered = (await buttonsOf(auditor)).filter((name) => CHANGES.includes(name));
    assert.deepEqual(offered, [], `buttons of an auditor on ${path}`);
  }
  const { status } = await call(auditor, "POST", "/admin/backups/jobs", { work: { kind: "backup", full: false } });
  assert.equal(status, 403);
  await auditor.context().close();
});

test("a member is told for whom the console is, and the server refuses", async () => {
  const member = await join(MEMBER, "member", "en-GB");
  await member.getByRole("button", { name: en.nav.menu }).click();
  await seen(member.getByRole("menuitem", { name: en.nav.preferences }));
  assert.equal(await member.getByRole("menuitem", { name: en.nav.console }).count(), 0);
  for (const path of ["/admin", "/admin/backups"]) {
    await member.goto(`${first.url}${path}`);
    await seen(member.getByRole("heading", { name: en.console.forbidden_title }));
  }
  for (const path of ["/admin/overview", "/admin/pair", "/admin/backups", "/admin/channels"]) {
    const { status, body } = await call(member, "GET", path);
    assert.deepEqual([path, status, body.code], [path, 403, "forbidden"]);
  }
  await member.context().close();
});

test("in Chinese every page fits the smallest phone and the widest screen, and none of its texts is missing", async () => {
  const phone = await join(SECOND, "admin", "zh-CN", { viewport: { width: 360, height: 780 } });
  const missing = new RegExp(`(?<![\\w./-])(${Object.keys(zh).join("|")})\\.[a-z_]+(\\.[a-z_]+)*`, "g");
  for (const path of [...PAGES, ...DEEPER]) {
    await phone.goto(`${first.url}${path}`);
    await settled(phone);
    // Settings whose names look like the keys of texts.
    const said = (await phone.locator("body").innerText()).replaceAll(/files\.cache_mib|sites\.listen|calls\.(listen|addresses)/g, "");
    assert.deepEqual(said.match(missing) ?? [], [], `texts that are missing on ${path}`);
    assert.equal(await phone.getByRole("alert").count(), 0, `no error on ${path}`);
    for (const width of [2560, 360]) {
      await phone.setViewportSize({ width, height: 780 });
      await fits(phone, path, until);
    }
  }
  await phone.context().close();
});

test("the active server dies, and the open console goes on at the other one", async () => {
  await page.goto(`${first.url}/admin`);
  await settled(page);
  // What the page needs later it has to have before the machine that it came from is gone.
  await page.waitForLoadState("networkidle");
  first.kill();
  const host = ({ url }) => new URL(url).host;
  const moved = fill(en.console.moved, { to: host(second), from: host(first), time: "\n" }).split("\n");
  await seen(page.getByRole("status").filter({ hasText: moved[0] }).filter({ hasText: moved[1] }));
  for (const name of PAGE_NAMES) {
    await (["sites", "feed"].includes(name) ? openUnused(name) : goTo(en.console.page[name]));
    await seen(page.getByRole("heading", { name: en.console.page[name], level: 1 }));
    await settled(page);
  }
  await goTo(en.console.page.pair);
  await seen(page.getByText(en.pairing.condition.exposed.name, { exact: true }));
  // Also what changes something is done there, by the same session.
  await goTo(en.console.page.backups);
  await button(page, en.console.action.backup).click();
  await button(page.getByRole("dialog"), en.backups.now.start).click();
  await gone(page.getByRole("dialog"));
  assert.equal(await page.getByText(en.login.title, { exact: true }).count(), 0);
});

test("the server that was dead returns as the standby, and its address leads to the same console", async () => {
  await first.serve();
  await goTo(en.console.page.pair);
  await seen(page.getByText(en.pairing.condition.protected.name, { exact: true }));
  await seen(page.getByText(shape(en.pairing.takeover_yes)));
  await page.goto(`${first.url}/admin/people`);
  await settled(page);
  await seen(button(page, en.staff.invite.open));
  assert.equal(await page.getByText(en.console.standby).count(), 0);
});

test("a standby that nobody may make active says that it is one, and what to do", async () => {
  witness.kill();
  second.kill();
  await page.goto(`${first.url}/admin/pair`);
  await seen(page.getByRole("status").getByText(en.console.standby));
  await seen(button(page, en.pairing.force.open));
  await goTo(en.console.page.overview);
  await seen(page.getByRole("status").getByText(en.overview.state.critical, { exact: true }));
});

test("whoever cannot sign in because no server is active makes this one active", async () => {
  const stranger = await openPage("rescue", "en-GB");
  await stranger.goto(`${first.url}/admin`);
  await stranger.getByLabel(en.login.username).fill(OWNER.username);
  await stranger.getByLabel(en.login.password, { exact: true }).fill(PASSWORD);
  await button(stranger, en.login.submit).click();
  await button(stranger, en.rescue.look).click();
  await seen(stranger.getByText(en.rescue.both));
  await button(stranger, en.rescue.make).click();
  await settled(stranger);
  await seen(stranger.getByRole("heading", { name: en.console.page.overview, level: 1 }));
  await stranger.context().close();
});

test("no request left the pair, and nothing was forbidden or thrown", () => {
  assert.deepEqual(problems, []);
});
