// Signing in with a real OpenLDAP and a real OpenID provider, and with a second factor. The owner works at a desk in English, the
// others on a phone in Chinese.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/sign-in.mjs   (after `npm ci && npm run build` in web-ui; needs slapd)
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { fileURLToPath } from "node:url";
import { freePort } from "../support/ports.mjs";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { openFromMenu } from "./console-menu.mjs";
import { URL_BASE, ask, call, gather, http } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const parts = ["chat", "console", "entry", "factor", "directories", "staff", "security"];
const [en, zh] = [texts("en", ...parts), texts("zh-CN", ...parts)];
const words = en.directories;
/** High enough for the whole form: a button half under its bar would count as too small. */
const DESK = { locale: "en-GB", viewport: { width: 1440, height: 1300 } };
const PHONE = { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };
const SECRET = "Secret.123";
const ROOT = "dc=corp,dc=test";
const STEP_MS = 30_000;

const servers = [];
const thrown = [];
let browser;
let people;
let ldap;
let provider;
let channel;
let desk;
let phone;
let recovery;

const step = steps(async () => {
  await Promise.all([desk, phone].map((page, index) => page && screen(page, `sign-in-failed-${index}`)));
});

const listens = (port) =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => {
      socket.destroy();
      resolve(true);
    });
    socket.on("error", () => resolve(false));
  });

/** Starts a server of tests/directory. */
async function start(program, script, rest) {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-directory-"));
  const port = await freePort();
  const path = fileURLToPath(new URL(`../directory/${script}`, import.meta.url));
  const child = spawn(program, [path, folder, ...rest(port)], { stdio: ["ignore", "ignore", "inherit"] });
  const ended = once(child, "exit");
  const stop = () => {
    child.kill("SIGKILL");
    return ended;
  };
  servers.push({ folder, stop });
  await until(script, () => {
    assert.equal(child.exitCode, null, `${script} has ended`);
    return listens(port);
  });
  return { port, stop, ca: join(folder, "ca.pem") };
}

/** An authenticator app. A code works once, so the second one within a step is that of the next, which the server takes too. */
function authenticator(secret, aheadMs) {
  const digit = (letter) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(letter).toString(2).padStart(5, "0");
  const bytes = secret.match(/\w/g).map(digit).join("").match(/.{8}/g);
  const key = Buffer.from(bytes.map((byte) => Number.parseInt(byte, 2)));
  let last = 0;
  return () => {
    last = Math.max(last + 1, Math.floor((Date.now() + aheadMs) / STEP_MS));
    const hash = createHmac("sha1", key).update(last.toString(16).padStart(16, "0"), "hex").digest();
    return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
  };
}

const button = (where, name) => where.getByRole("button", { name, exact: true });
const field = (where, name) => where.getByLabel(name, { exact: true }).and(where.locator("input, textarea, select"));
const card = (page, name) => page.getByRole("region", { name, exact: true });
const dialog = (page) => page.getByRole("dialog");
const says = (where, text) => where.getByText(text).filter({ visible: true }).first().waitFor();
const goTo = (name) => openFromMenu(desk, name);
const tokenOf = (page) => page.evaluate(() => localStorage.getItem("holdfast.token"));
const inChat = () => phone.getByRole("button", { name: zh.nav.menu }).waitFor();

async function look(page, name) {
  // What lies under the pointer after a click depends on the fonts.
  await page.mouse.move(0, 0);
  await audit(page, `sign-in-${name}`, until);
  await fits(page, name, until);
}

async function open(options, place) {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, ...options });
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  page.on("pageerror", (error) => thrown.push(error.message));
  await page.goto(`${URL_BASE}${place}`);
  return page;
}

async function signIn(username, password = SECRET, page = phone, t = zh) {
  await field(page, t.login.username).fill(username);
  await field(page, t.login.password).fill(password);
  await button(page, t.login.submit).click();
}

/** The phone forgets its session and opens a page. */
async function anew(place = "/") {
  await phone.evaluate(() => localStorage.removeItem("holdfast.token"));
  await phone.goto(`${URL_BASE}${place}`);
}

async function setLocale(token, locale) {
  const { version } = (await ask(token, "GET", "/me")).user;
  await call(token, "PATCH", "/me", { locale }, { "if-match": `"${version}"` });
}

async function confirm(name) {
  await button(dialog(desk), name).click();
  await dialog(desk).waitFor({ state: "detached" });
}

async function enter(label, code, name = zh.login.submit) {
  await field(phone, label).fill(code);
  await button(phone, name).click();
}

async function shownCodes(page, t) {
  const list = page.getByRole("list", { name: t.factor.codes });
  await list.waitFor();
  return list.getByRole("listitem").allTextContents();
}

/** Gives the app and the recovery codes. */
async function enrol(page, t, aheadMs = 0) {
  const next = authenticator(await page.locator(".fa-secret code").textContent(), aheadMs);
  await field(page, t.entry.code).fill(next());
  await button(page, t.factor.turn_on).click();
  return [next, await shownCodes(page, t)];
}

before(async () => {
  ldap = await start("sh", "openldap.sh", (port) => [`ldaps://127.0.0.1:${port}`]);
  provider = await start(process.execPath, "provider.mjs", (port) => [String(port), `${URL_BASE}/login/oidc`]);
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["li.na", "Li Na"], ["xiaoyu", "林晓雨"]]);
  for (const name of ["li.na", "xiaoyu"]) await call(people[name].token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  channel = (await ask(people.olivia.token, "POST", "/channels", { kind: "public", name: "operations" })).channel.id;
});

after(async () => {
  for (const { folder, stop } of servers) {
    await stop();
    rmSync(folder, { recursive: true, force: true });
  }
  await browser?.close();
  await http.dispose();
});

step("the owner tests a directory, chooses its groups and saves it", async () => {
  desk = await open(DESK, "/admin/directories");
  await signIn("olivia", "harbour lantern violet 42", desk, en);
  await button(desk, en.console.action.directory).click();
  await desk.getByRole("radio", { name: words.kinds.openldap }).check();
  const typed = { name: "Corp", urls: `ldaps://127.0.0.1:${ldap.port}`, account: `cn=chat,${ROOT}`, secret: "wrong", base: `ou=people,${ROOT}` };
  for (const [name, text] of Object.entries(typed)) await field(desk, words.field[name]).fill(text);
  await desk.locator("input[type=file]").setInputFiles(ldap.ca);
  await until("the text of the file", () => field(desk, words.field.ca_pem).inputValue());
  await button(desk, words.test.run).click();
  await says(desk, words.trouble.account_refused);
  await field(desk, words.field.secret).fill(SECRET);
  await button(desk, words.test.run).click();
  await says(card(desk, words.test.title), "Otto Outsider");

  await field(desk, words.field.sign_in_group).fill("sta");
  await desk.getByRole("option", { name: /^staff/ }).click();
  await button(desk, words.groups.add).click();
  await field(desk, words.groups.group).fill("ops");
  await desk.getByRole("option", { name: /^ops/ }).click();
  await field(desk, en.staff.role).selectOption("auditor");
  await dialog(desk).getByRole("option", { name: "operations" }).click();
  await look(desk, "rule");
  await confirm(en.console.done);
  assert.ok(await button(desk, en.common.save).isDisabled(), "what was not tested is not saved");
  await button(desk, words.test.run).click();
  await says(desk.getByRole("row", { name: /张伟/ }), en.role.auditor);
  await desk.getByText(words.test.left_out.split("{")[0]).click();
  await says(desk, words.reason.not_in_group);
  await look(desk, "form");
  await button(desk, en.common.save).click();
  await button(card(desk, "Corp"), words.read).click();
  await says(card(desk, "Corp"), words.state.good);
});

step("an account of the same name is linked after a preview", async () => {
  await button(desk, words.link.open).click();
  await says(dialog(desk).getByRole("row", { name: /李娜/ }), words.link.doubt.username_only);
  await look(desk, "link-doubt");
  await field(desk, words.link.way).selectOption("name");
  await button(desk, fill(words.link.all_one, { count: 1 })).waitFor();
  await says(dialog(desk).getByRole("row", { name: /李娜/ }), "Li Na");
  await look(desk, "link");
  await button(desk, en.common.cancel).click();
});

step("a file of pairs links nothing until its bad row is corrected, on a phone in Chinese", async () => {
  const token = await tokenOf(desk);
  const page = await open(PHONE, "/admin/directories");
  await page.evaluate((value) => localStorage.setItem("holdfast.token", value), token);
  await setLocale(token, "zh-CN");
  await page.goto(`${URL_BASE}/admin/directories`);
  const { link } = zh.directories;
  await button(page, link.open).click();
  await says(page, link.doubt.username_only);
  await look(page, "link-phone");
  await field(page, link.way).selectOption("file");
  const choose = (rows) => page.locator("input[type=file]").setInputFiles({ name: "对照表.csv", mimeType: "text/csv", buffer: Buffer.from(`人员,账号\r\n${rows}`) });
  await choose("li.na,li.na\r\nzhang.wei,nobody\r\n");
  await says(page.getByRole("alert"), link.problem.user_not_found);
  await look(page, "link-problem");
  await choose("li.na,li.na\r\n");
  await button(page, fill(link.all_other, { count: 1 })).click();
  await says(page, fill(link.done_other, { count: 1 }));
  await page.context().close();
  await setLocale(token, "en");
  await desk.reload();
});

step("whoever is refused reads why", async () => {
  phone = await open(PHONE, "/admin/directories");
  for (const [name, code] of [["expired", "password_expired"], ["outsider", "directory_not_allowed"], ["locked", "directory_locked"]]) {
    await signIn(name);
    await says(phone.getByRole("alert"), zh.entry.errors[code]);
  }
});

step("a group makes an auditor, who sees the directory without its buttons", async () => {
  await signIn("zhang.wei");
  await card(phone, "Corp").getByText(zh.directories.settings).click();
  await says(phone, "#operations");
  assert.equal(await phone.getByRole("main").getByRole("button").count(), 0);
  await look(phone, "auditor");
  const own = await ask(await tokenOf(phone), "GET", "/channels");
  assert.ok(own.items.some((entry) => entry.channel.id === channel));
});

step("somebody sets up a second factor with a phone whose clock is wrong", async () => {
  await anew("/?dialog=preferences");
  await signIn("li.na");
  await phone.getByRole("tab", { name: zh.prefs.security }).click();
  await says(phone, fill(zh.factor.in_directory, { name: "Corp" }));
  assert.equal(await button(phone, zh.password.change).count(), 0);
  await button(phone, zh.factor.set_up).click();
  await enter(zh.entry.code, "12345", zh.factor.turn_on);
  await says(phone, zh.factor.test_wrong);
  await look(phone, "enrol");
  [, recovery] = await enrol(phone, zh, 300_000);
  assert.equal(recovery.length, 10);
  await says(phone, zh.factor.ahead_other.split("{")[0]);
  await look(phone, "codes");
  const [file] = await Promise.all([phone.waitForEvent("download"), button(phone, zh.factor.save).click()]);
  assert.ok(readFileSync(await file.path(), "utf8").includes(recovery.join("\r\n")));
  await button(phone, zh.factor.kept).click();
});

step("new recovery codes replace the old ones, and one of them signs in", async () => {
  await button(phone, zh.factor.renew).click();
  await enter(zh.entry.code, recovery[0], zh.factor.renew);
  const [fresh] = await shownCodes(phone, zh);
  await anew();
  await signIn("li.na");
  await button(phone, zh.entry.use_recovery).click();
  await enter(zh.entry.recovery, recovery[1]);
  await says(phone, zh.entry.errors.second_factor_wrong);
  await look(phone, "code");
  await enter(zh.entry.recovery, fresh);
  await inChat();
});

step("the owner resets the factor, and the password is enough again", async () => {
  await goTo(en.console.page.people);
  await desk.getByRole("main").getByText("li.na", { exact: true }).click();
  await says(desk, fill(en.staff.way.on_other, { count: 9 }));
  assert.equal(await button(desk, en.staff.password.open).count(), 0);
  await look(desk, "person");
  await button(desk, en.staff.way.reset).click();
  await confirm(en.staff.way.reset);
  await signIn("li.na");
  await inChat();
});

step("a role demands a factor at once, and its code signs in", async () => {
  await goTo(en.console.page.security);
  const rules = card(desk, en.security.factor.title);
  for (const name of [en.role.owner, en.role.member]) await rules.getByRole("checkbox", { name }).check();
  await look(desk, "rules");
  await button(rules, en.common.save).click();
  await says(dialog(desk), en.security.factor.you_too);
  await confirm(en.common.save);
  await desk.getByRole("img", { name: en.factor.qr }).waitFor();
  await look(desk, "demanded");
  await enrol(desk, en);
  await button(desk, en.factor.kept).click();
  await rules.waitFor();

  const [app] = await enrol(phone, zh);
  await anew();
  await signIn("li.na");
  await enter(zh.entry.code, app());
  await inChat();
});

step("an OpenID provider leads back to the page first wanted, once the account is linked", async () => {
  await goTo(en.console.page.directories);
  await button(desk, en.console.action.directory).click();
  await desk.getByRole("radio", { name: words.kinds.oidc }).check();
  await says(desk, `${URL_BASE}/login/oidc`);
  const name = "统一认证";
  const typed = { name, urls: `https://127.0.0.1:${provider.port}`, ca_pem: readFileSync(provider.ca, "utf8"), account: "chat", secret: SECRET };
  for (const [key, text] of Object.entries(typed)) await field(desk, words.oidc[key] ?? words.field[key]).fill(text);
  await button(desk, words.test.run).click();
  await says(desk, words.oidc.answers);
  await field(desk, words.source.title).selectOption({ label: "Corp" });
  await field(desk, words.source.claim).waitFor();
  await screen(desk, "sign-in-provider-form");
  await field(desk, words.source.title).selectOption("");
  await button(desk, words.test.run).click();
  await says(desk, words.oidc.answers);
  await button(desk, en.common.save).click();
  await card(desk, name).waitFor();

  await anew("/?dialog=preferences");
  const by = button(phone, fill(zh.entry.with, { name }));
  await by.waitFor();
  await look(phone, "providers");
  await by.click();
  await enter("Name", "xiaoyu", "Go");
  await says(phone, zh.entry.errors.directory_name_taken);
  await screen(phone, "sign-in-taken");
  await phone.getByRole("link", { name: zh.invite.to_login }).click();
  await button(card(desk, name), words.link.do).click();
  await confirm(words.link.do);
  // The provider still knows who it is.
  await by.click();
  await phone.getByRole("tab", { name: zh.prefs.security }).click();
  await says(phone, fill(zh.factor.by_provider, { name }));
  assert.equal((await ask(await tokenOf(phone), "GET", "/me")).user.id, people.xiaoyu.user.id);
});

step("a wrong link is undone, and signs the phone out", async () => {
  await goTo(en.console.page.people);
  await desk.getByRole("main").getByRole("link", { name: /xiaoyu/ }).click();
  await button(desk, en.staff.way.undo).click();
  await says(dialog(desk), en.staff.way.undo_hint);
  await look(desk, "undo");
  await confirm(en.staff.way.undo);
  await field(phone, zh.login.username).waitFor();
  await goTo(en.console.page.directories);
});

step("a directory that is away says so, and its removal names its accounts", async () => {
  await ldap.stop();
  await anew();
  await signIn("zhang.wei");
  await says(phone, zh.entry.errors.directory_unavailable);
  await button(card(desk, "Corp"), words.read).click();
  await says(card(desk, "Corp"), words.trouble.unreachable);
  await look(desk, "away");
  await button(card(desk, "Corp"), en.console.remove).click();
  await says(dialog(desk), "张伟");
  await dialog(desk).getByRole("textbox").fill("Corp");
  await screen(desk, "sign-in-removal");
  await confirm(en.console.remove);
  await goTo(en.console.page.audit);
  await says(desk, fill(en.security.did.directory.remove, { name: "Corp" }));
  await screen(desk, "sign-in-audit");
  assert.deepEqual(thrown, []);
});
