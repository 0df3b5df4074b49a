// An owner manages three sites in the console: Beijing in English, Guangzhou over a direct link in Chinese, and Lhasa by stick and gateway.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the machines
// HOLDFAST_PORTS     ten free ports of 127.0.0.1, with spaces between them
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { fill, launch, patience, steps } from "./browser.mjs";
import { checkPage } from "./cluster-page.mjs";
import { Machine, stopAll } from "./machines.mjs";
import { ask, gather, http, send, signedIn, useServer } from "./people.mjs";
import { sitesPage } from "./sites-page.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
const [beijing, guangzhou, lhasa] = [0, 1, 2].map((index) =>
  new Machine({ folder: `${SCRATCH}/${index}`, program, port: ports[index], pairPort: ports[3 + index] }).configure(
    `[sites]\nlisten = "127.0.0.1:${ports[6 + index]}"\n`,
  ),
);
const redis = new Machine({ folder: `${SCRATCH}/redis`, program, port: ports[9] });
const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const newFolder = () => mkdtempSync(`${SCRATCH}/folder-`);
const look = ({ page }, name) => checkPage(page, `sites-console-${name}`, until);

let browser;
let people;
let channel;
/** The pages at Beijing, Guangzhou and Lhasa. */
let north;
let south;
let west;
const step = steps(async (test) => {
  for (const { page } of [north, south, west].filter(Boolean))
    test.diagnostic(`${page.url()} says:\n${await page.locator("body").innerText()}`);
});

function api(machine, ...request) {
  useServer(machine.url, "");
  return ask(machine.token, ...request);
}

const say = (machine, body) => api(machine, "POST", `/channels/${channel}/messages`, { body, client_id: crypto.randomUUID() });
const arrives = (machine, body) =>
  until(body, async () => (await api(machine, "GET", `/channels/${channel}/messages`)).items.some((message) => message.body === body));

async function open(machine, locale, token) {
  const context = await (token
    ? signedIn(browser, token, { patienceMs: WAIT_MS, locale })
    : browser.newContext({ ignoreHTTPSErrors: true, locale }));
  context.setDefaultTimeout(WAIT_MS);
  return sitesPage(await context.newPage(), machine.url, locale);
}

async function invite(name) {
  const { t, press, field, dialog } = north;
  await press(t.sites.invite.title);
  await field(t.sites.name).fill(name);
  await press(t.sites.invite.create);
  const file = await north.download(t.sites.invite.download, SCRATCH);
  return { file, passphrase: await dialog.getByRole("code").textContent() };
}

async function join({ page, t, press, field, upload }, machine, { file, passphrase }) {
  await page.goto(machine.setupLink());
  await page.getByRole("radio", { name: t.setup.purpose.join }).check();
  await press(t.common.next);
  await page.getByRole("radio", { name: t.setup.purpose.site }).check();
  await press(t.common.next);
  await upload(t.restore.from_file, file);
  await until("the invitation", () => field(t.setup.join.invitation).inputValue());
  await field(t.sites.passphrase).fill(passphrase);
  await press(t.setup.join.start);
}

async function signIn({ page, card }, machine) {
  await page.locator('input[autocomplete="username"]').fill("olivia");
  await page.locator('input[type="password"]').fill("harbour lantern violet 42");
  await page.keyboard.press("Enter");
  await card("Beijing").waitFor();
  machine.token = await page.evaluate(() => localStorage.getItem("holdfast.token"));
}

before(async () => {
  redis.run(`redis-server --bind 127.0.0.1 --port ${redis.port} --requirepass secret`);
  browser = await launch();
  await Promise.all([beijing, guangzhou, lhasa].map((machine) => machine.serve()));
  useServer(beijing.url, beijing.setupLink());
  people = await gather("", [
    ["olivia", "Olivia Stone"],
    ["anna", "Anna Li"],
  ]);
  beijing.token = people.olivia.token;
  channel = (await api(beijing, "POST", "/channels", { kind: "public", name: "plans" })).channel.id;
  [north, south, west] = await Promise.all([open(beijing, "en", beijing.token), open(guangzhou, "zh-CN"), open(lhasa, "en")]);
});

after(async () => {
  await Promise.all([browser?.close(), http.dispose()]);
  stopAll();
});

step("the first site invites an empty server, which joins on its setup page", async () => {
  await north.open("/sites");
  await north.press(north.t.sites.init.start);
  await north.field(north.t.sites.name).fill("Beijing");
  await north.confirm(north.t.sites.init.confirm);
  const invitation = await invite("Guangzhou");
  await look(north, "invitation");
  await north.confirm(north.t.console.done);
  const { t, field, press, sees } = south;
  await join(south, guangzhou, { ...invitation, passphrase: "wrong" });
  await sees(t.sites.errors.site_passphrase_wrong);
  await field(t.sites.passphrase).fill(invitation.passphrase);
  await press(t.setup.join.start);
  await sees(t.sites.join.joined, { name: "Guangzhou" });
});

step("after a reload both ends are linked, and the new site fills", async () => {
  const { page, t, field, press, sees } = south;
  await page.reload();
  await field(t.sites.link.addresses).fill(beijing.url);
  await press(t.common.save);
  await sees(t.sites.invalid.addresses);
  await field(t.sites.link.addresses).fill(`127.0.0.1:${ports[6]}`);
  await press(t.sites.action.test);
  await sees(t.sites.check.link_down);
  await look(south, "join");
  await press(t.common.save);
  await sees(t.sites.join.waiting, { name: "Beijing" });
  await north.link("Guangzhou", "direct");
  await sees(t.sites.join.done);
  await page.getByRole("link", { name: t.setup.join.open_console }).click();
  await signIn(south, guangzhou);
  await north.sees(north.t.sites.sentence.in_sync, { name: "Guangzhou" });
});

step("the overview leads to conflicts, whose resolution reaches the other site", async () => {
  const { page, t, press, field, sees } = north;
  const read = async (machine, id = channel) => (await api(machine, "GET", `/channels/${id}`)).channel;
  await north.link("Guangzhou", "none");
  await until("the cut", async () => (await api(guangzhou, "GET", "/admin/sites")).alarms.length > 0);
  let newer;
  for (const [machine, topic] of [
    [beijing, "Launch in May"],
    [guangzhou, "六月发布"],
  ]) {
    await api(machine, "PATCH", `/channels/${channel}`, { topic }, { "if-match": `"${(await read(machine)).version}"` });
    newer = (await api(machine, "POST", "/channels", { kind: "public", name: "sales" })).channel.id;
  }
  await north.link("Guangzhou", "direct");
  await until("both conflicts", async () => (await api(beijing, "GET", "/admin/sites")).site.conflicts === 2);
  await north.open("");
  await press(t.overview.act.site_conflicts);
  await south.tab("conflicts");
  await south.page.getByRole("listitem").filter({ hasText: "六月发布" }).getByText(south.t.sites.conflicts.in_effect).waitFor();
  await look(south, "conflicts");
  await press(t.sites.conflicts.keep, page.getByRole("listitem").filter({ hasText: "Launch in May" }));
  await field(t.sites.conflicts.new_name).fill("sales-south");
  await press(t.sites.conflicts.rename);
  await sees(t.sites.conflicts.none);
  await until("the new name", async () => (await read(guangzhou, newer)).name === "sales-south");
  assert.equal((await read(guangzhou)).topic, "Launch in May");
});

step("a drill leaves a report that another site accepts, unless it was altered", async () => {
  await north.tab("drills");
  await north.press(north.t.sites.drill.run);
  await north.sees(north.t.sites.drill.passed.people);
  await look(north, "drill");
  const file = await north.download(north.t.sites.drill.download, SCRATCH);
  await north.confirm(north.t.common.close);
  const { t, upload, sees } = south;
  await south.tab("drills");
  await upload(t.restore.from_file, file);
  await sees(t.sites.drill.verified, { name: "Beijing" });
  await south.confirm(t.common.close);
  writeFileSync(file, readFileSync(file, "utf8").replace("Guangzhou", "Lhasa"));
  await upload(t.restore.from_file, file);
  await sees(t.sites.invalid.report);
});

step("a third site fills from a downloaded export", async () => {
  const { t } = north;
  await north.tab("status");
  await join(west, lhasa, await invite("Lhasa"));
  await north.confirm(t.console.done);
  await north.link("Lhasa", "manual");
  await west.field(t.sites.link.carrier).selectOption("manual");
  await west.press(t.common.save);
  await north.tab("stick");
  const archive = await north.download(t.sites.stick.download, SCRATCH);
  await north.upload(t.sites.stick.files, archive);
  await north.sees(t.sites.errors.packet_misaddressed);
  await west.upload(t.sites.stick.files, archive);
  await west.page.getByRole("link", { name: t.setup.join.open_console }).click();
  await signIn(west, lhasa);
});

step("the console and the command line read each other's exports", async () => {
  const { page, t, sees } = north;
  const [back, unpacked, written] = [newFolder(), newFolder(), newFolder()];
  await say(lhasa, "from the command line");
  lhasa.command("site", "export", "Beijing", back);
  await north.upload(t.sites.stick.folder, back);
  await sees(t.sites.stick.imported);
  await arrives(beijing, "from the command line");

  await say(beijing, "in an archive");
  execFileSync("tar", ["-xf", await north.download(t.sites.stick.download, SCRATCH), "-C", unpacked]);
  lhasa.command("site", "import", unpacked);
  await arrives(lhasa, "in an archive");
  await look(north, "stick");

  // The native folder picker cannot be automated, so the browser's private file system stands in for the stick.
  await say(beijing, "in a folder");
  await north.open("/sites?tab=stick");
  await page.evaluate(() => {
    globalThis.showDirectoryPicker = () => navigator.storage.getDirectory();
  });
  await north.press(t.sites.stick.to_folder);
  await sees(t.sites.stick.exported.split("{{")[0]);
  const files = await page.evaluate(async () =>
    Array.fromAsync(await navigator.storage.getDirectory(), async ([name, handle]) => [
      name,
      [...new Uint8Array(await (await handle.getFile()).arrayBuffer())],
    ]),
  );
  for (const [name, bytes] of files) writeFileSync(`${written}/${name}`, Buffer.from(bytes));
  lhasa.command("site", "import", written);
  await arrives(lhasa, "in a folder");
});

step("a zone without a path is flagged, a home site is assigned, and the data is verified", async () => {
  const { t, press, field, confirm, sees } = north;
  await north.tab("zones");
  await press(t.sites.zones.add);
  await field(t.sites.zones.name).fill("research");
  for (const site of ["Beijing", "Guangzhou", "Lhasa"]) await field(site).setChecked(site !== "Beijing");
  await confirm(t.common.save);
  await sees(t.sites.zones.disconnected, { zone: "research", names: "Lhasa" });
  await look(north, "zones");
  await press(t.console.edit, north.card("research"));
  await field("Beijing").check();
  await field(t.sites.zones.channels).fill("sales，sales-south");
  await confirm(t.common.save);
  await sees("sales, sales-south");
  assert.equal(await north.card("research").locator(".hf-note").count(), 0);

  await north.tab("homes");
  await press(t.sites.homes.assign);
  await field(t.sites.users).fill("anna");
  await field(t.sites.site).selectOption("Guangzhou");
  await confirm(t.common.save);
  await north.page.getByRole("row", { name: "Guangzhou anna" }).waitFor();

  await north.tab("status");
  await look(north, "status");
  await press(t.sites.action.verify);
  await press(t.sites.verify.start);
  await sees(t.sites.verify.good);
  await confirm(t.common.close);
});

step("a resend code brings back what a one-way gateway lost", async () => {
  const { t } = north;
  const gateway = newFolder();
  const oneWay = (at, name, direction) =>
    at.link(name, "folder", async () => {
      await at.field(t.sites.link.direction).selectOption(direction);
      await at.field(t.sites.link.folder).fill(gateway);
      if (direction === "send") await at.field(t.sites.link.repeat).fill("3600");
    });
  await say(beijing, "lost in the gateway");
  await oneWay(north, "Lhasa", "send");
  await north.sees(t.sites.sentence.sent, { name: "Lhasa" });
  for (const name of readdirSync(gateway).filter((name) => !name.startsWith("."))) rmSync(`${gateway}/${name}`);
  await oneWay(west, "Beijing", "receive");
  const code = await west.card("Beijing").locator("code").textContent();
  await north.choose("Lhasa", "resend");
  await north.field(t.sites.resend.code).fill("1234");
  await north.press(t.sites.action.resend);
  await north.sees(t.sites.invalid.code);
  await north.field(t.sites.resend.code).fill(code);
  await north.confirm(t.sites.action.resend);
  await arrives(lhasa, "lost in the gateway");
});

step("certificates, credentials and Sentinel are entered, and their secrets are kept but never shown", async () => {
  const [certificate, key, credentials] = ["client.pem", "client.key", "user.creds"].map((name) => `${SCRATCH}/${name}`);
  execFileSync("openssl", [..."req -x509 -newkey ed25519 -nodes -subj /CN=site -out".split(" "), certificate, "-keyout", key], { stdio: "ignore" });
  // The example in the documentation of NATS's client.
  const seed = "SUAIO3FHUX5PNV2LQIIP7TZ3N4L7TX3W53MQGEIVYFIGA635OZCKEYHFLM";
  const block = (title, text) => `-----BEGIN ${title}-----\r\n${text}\r\n------END ${title}------\r\n`;
  writeFileSync(credentials, block("NATS USER JWT", "a.b.c") + block("USER NKEY SEED", seed));
  await south.tab("status");
  for (const [site, name] of [
    [north, "Guangzhou"],
    [south, "Beijing"],
  ]) {
    const { t, dialog, field, link, press, sees } = site;
    const words = t.sites.broker;
    const expand = (title) => dialog.getByText(title, { exact: true }).click();
    const group = (title) => dialog.getByRole("group", { name: title, exact: true });
    const choose = async (title, file) => {
      await group(title).locator("input").setInputFiles(file);
      await group(title).getByText(words.file_chosen).waitFor();
    };
    await link(name, "nats", async () => {
      await field(words.url).fill(`tls://127.0.0.1:${redis.port}`);
      await expand(words.mutual_tls);
      await field(words.client_cert).fill(readFileSync(certificate, "utf8"));
      await press(t.common.save, dialog);
      await sees(t.sites.invalid.client_key_pem);
      await choose(words.client_key, key);
      await expand(words.nats_options);
      await choose(words.credentials, credentials);
      await field(words.replicas).fill("3");
      assert.doesNotMatch(await dialog.innerHTML(), new RegExp(`PRIVATE KEY|${seed}`));
    });
    await link(name, "nats", async () => {
      for (const title of [words.client_key, words.credentials]) await group(title).getByText(words.file_saved).waitFor();
      await look(site, `nats-to-${name}`);
    });
    await link(name, "redis", async () => {
      await field(words.url).fill(`redis://127.0.0.1:${redis.port}`);
      await expand(words.sentinel);
      await field(words.sentinel_master).fill("mymaster");
      await field(words.sentinel_password).fill("secret");
    });
    await link(name, "redis", async () => {
      await press(t.sites.action.test);
      await sees(t.sites.check.broker_sentinel);
      await look(site, `sentinel-to-${name}`);
      await field(words.sentinel_master).fill("");
    });
  }
});

step("a link through Redis is tested, and keeps its password when edited", async () => {
  for (const [{ t, field, press, sees, link }, name] of [
    [north, "Guangzhou"],
    [south, "Beijing"],
  ]) {
    await link(name, "redis", async () => {
      await field(t.sites.broker.url).fill(`redis://127.0.0.1:${redis.port}`);
      await press(t.sites.action.test);
      await sees(t.sites.check.broker_password);
      await field(t.sites.broker.password).fill("secret");
    });
  }
  await south.link("Beijing", "redis", () => look(south, "broker"));
  await north.choose("Guangzhou", "test");
  await north.sees(north.t.sites.check.broker_no_tls);
  await north.confirm(north.t.common.close);
  await say(beijing, "through the broker");
  await arrives(guangzhou, "through the broker");
});

step("the feed reaches a reader and a broker, and includes private conversations only after a confirmation", async () => {
  const { t, press, field, confirm, sees } = north;
  await north.open("/feed");
  await press(t.feed.action.on);
  await confirm(t.feed.action.on);
  await press(t.feed.token.create);
  await sees(t.feed.token.once);
  const token = await north.page.getByRole("code").last().textContent();
  await press(t.console.edit);
  await field(t.feed.broker).selectOption("redis");
  await field(t.sites.broker.url).fill(`redis://127.0.0.1:${redis.port}`);
  await field(t.sites.broker.password).fill("secret");
  await field(t.feed.stream).fill("archive");
  await press(t.feed.test);
  await sees(t.sites.check.broker_not_durable);
  await confirm(t.common.save);

  await press(t.feed.action.include);
  await sees(t.feed.confirm.include);
  assert.equal((await api(beijing, "GET", "/server")).archives_private, undefined);
  await confirm(t.feed.action.include);
  assert.equal((await api(beijing, "GET", "/server")).archives_private, true);
  await look(north, "feed");

  await say(beijing, "for the archive");
  await until("the event", async () => JSON.stringify(await ask(token, "GET", "/admin/feed?wait=1")).includes("for the archive"));
  const range = `-h 127.0.0.1 -p ${redis.port} -a secret --no-auth-warning xrange archive - +`.split(" ");
  await until("the pushed event", () => execFileSync("redis-cli", range).includes("for the archive"));
  await press(t.feed.token.revoke);
  await confirm(t.feed.token.revoke);
  assert.equal((await send(token, "GET", "/admin/feed")).status(), 401);
});

step("a site is marked as lost, returned, rebuilt and removed", async () => {
  const { t, choose, confirm, press, sees } = north;
  const name = "Lhasa";
  const typeName = () => north.field(fill(t.console.type_to_confirm, { word: name })).fill(name);
  lhasa.kill();
  await north.open("/sites");
  for (const action of ["lost", "undo_lost", "lost"]) {
    await choose(name, action);
    await confirm(t.sites.action[action]);
  }
  await south.sees(south.t.sites.sentence.lost, { name, to: "Beijing" });
  await look(south, "lost");
  await choose(name, "rebuild");
  await typeName();
  await press(t.sites.invite.create);
  await sees(t.sites.invite.ready, { name });
  await confirm(t.console.done);
  await choose(name, "remove");
  await typeName();
  await press(t.sites.action.remove);
  assert.match(await north.field(t.sites.users).inputValue(), /anna/);
  await confirm(t.console.done);
  await north.card(name).waitFor({ state: "detached" });
});

step("an auditor sees the sites, the reports and the feed, without controls", async () => {
  const { id, version } = people.anna.user;
  await api(beijing, "POST", "/admin/sites/homes", { site: null, users: ["anna"] });
  await api(beijing, "PATCH", `/users/${id}`, { role: "auditor" }, { "if-match": `"${version}"` });
  const { page, t, sees, ...auditor } = await open(beijing, "zh-CN", people.anna.token);
  for (const [path, text] of [
    ["/sites", "Guangzhou"],
    ["/sites?tab=drills", "Guangzhou"],
    ["/sites?tab=homes", t.sites.homes.none],
    ["/feed", t.feed.included],
  ]) {
    await auditor.open(path);
    await sees(text);
    assert.equal(await page.locator('main :is(.mantine-Button-root, [role="alert"])').count(), 0, path);
  }
});
