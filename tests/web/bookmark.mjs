// A computer with the console's browser policy opens its bookmark while that node of a pair is dead, hanging or behind a failing proxy.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the machines
// HOLDFAST_PORTS     six free ports of 127.0.0.1, with spaces between them
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { after, before } from "node:test";
import { attach, launch, screen, steps, texts } from "./browser.mjs";
import { checkPage } from "./cluster-page.mjs";
import { Device, write } from "./device.mjs";
import { stopAll, until } from "./machines.mjs";
import { ask, gather, http, signedIn, useServer } from "./people.mjs";
import { SiteMachine } from "./site-machines.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: scratch, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
const [first, second] = [0, 1].map((at) => new SiteMachine({ program, folder: `${scratch}/${at}`, ports: ports.slice(3 * at) }));
const device = new Device(`${scratch}/home`);
const step = steps((t) => device.describe(t));
const tls = `${first.folder}/data/tls`;

let browser;
let olivia;
let anna;
let bookmark;
let files;

/** Runs `act` with an HTTPS server. `respond` gives the status, type and body for a path. */
async function withServer({ host = "127.0.0.1", port = first.port, pem = readFileSync(`${tls}/node.pem`) }, respond, act) {
  const server = createServer({ key: pem, cert: pem }, ({ url }, response) => {
    const [status, type = "text/plain", body = "text"] = respond(url);
    response.writeHead(status, { "content-type": type }).end(body);
  });
  await once(server.listen(port, host), "listening");
  try {
    await act(`https://${host}:${server.address().port}`);
  } finally {
    server.close().closeAllConnections();
  }
}

/** The responses of a server with another version of the client. */
const version = (name, more = {}) => ({
  "/": [200, "text/html", `<html><body><script src="/assets/${name}.js"></script>`],
  [`/assets/${name}.js`]: [200, "text/javascript", `document.body.append("version ${name}")`],
  "/api/v1/server": [200, "application/json", '{"set_up":true}'],
  ...more,
});

async function setLocale({ token }, locale) {
  const { user } = await ask(token, "GET", "/me");
  await ask(token, "PATCH", "/me", { locale }, { "if-match": `"${user.version}"` });
}

before(async () => {
  [browser] = await Promise.all([launch(), first.serve()]);
  useServer(first.url, first.setupLink());
  const people = await gather("en", [
    ["olivia", "Olivia Park"],
    ["anna", "Anna Li"],
  ]);
  ({ olivia, anna } = people);
  const { channel } = await ask(olivia.token, "POST", "/channels", { kind: "public", name: "team", member_ids: [anna.user.id] });
  bookmark = `${first.url}/c/${channel.id}`;
  ({ files } = await (await http.get(`${first.url}/app-files.json`)).json());
  await first.addStandby(second);
});
after(async () => {
  await Promise.all([browser.close(), device.close(), http.dispose()]);
  stopAll();
});

step("the console creates a policy", async () => {
  const page = await (await signedIn(browser, olivia.token, { patienceMs: 60_000 })).newPage();
  for (const locale of ["zh-CN", "en"]) {
    await setLocale(olivia, locale);
    const words = texts(locale, "security").security.policy;
    await page.goto(`${first.url}/admin/security`);
    await page.getByRole("button", { name: words.create }).click();
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: words.linux }).click()]);
    assert.equal(await page.getByRole("alert").count(), 0);
    await checkPage(page, `browser-policy.${locale}`, until);
    await device.manage(download);
  }
  await browser.close();
});

step("a fresh profile with that policy has the app, and trusts the CA for no other name", async () => {
  await device.restart();
  await device.signIn(bookmark, "anna");
  assert.equal(await device.page.evaluate(() => Notification.permission), "granted");
  const session = await device.context.newCDPSession(device.page);
  await until("the installed app", () => session.send("PWA.getOsAppState", { manifestId: `${first.url}/` }).catch(() => false));
  const page = await device.context.newPage();
  for (const [name, isTrusted] of Object.entries({ localhost: true, "other.test": false })) {
    const issue = `req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=test -CA ca.pem -CAkey ca-key.pem -addext basicConstraints=CA:FALSE`;
    const pem = execFileSync("openssl", [...issue.split(" "), "-addext", `subjectAltName=IP:127.0.0.1,DNS:${name}`], { cwd: tls, stdio: "pipe" });
    const open = (url) => (isTrusted ? page.goto(url) : assert.rejects(page.goto(url), /ERR_CERT_/));
    await withServer({ port: 0, pem }, () => [200], open);
  }
  await page.close();
});

step("the cache has the whole client, and no message or file", async () => {
  const { page } = device;
  await device.cachesPageFor([first, second]);
  const buffer = readFileSync(new URL("../fixtures/media/held.png", import.meta.url));
  await attach(page, { name: "photo.png", mimeType: "image/png", buffer });
  await page.locator(".fi-tray li").waitFor();
  await write(page, "confidential");
  await until("the picture", () => page.getByAltText("photo.png").evaluate((image) => image.naturalWidth > 0));
  assert.deepEqual((await device.cachedPaths()).sort(), ["/", ...files]);
});

step("an open page follows another version, and keeps its draft", async () => {
  const { page } = device;
  const field = page.locator("#messages .ch-composer textarea");
  await page.goto(bookmark);
  await field.fill("half a thought");
  await page.evaluate(() => {
    const real = window.fetch;
    window.fetch = (url, options) => real(typeof url === "string" ? url.replace("/assets/", "/assets/gone-") : url, options);
  });
  const reloaded = page.waitForEvent("load");
  await first.json(["switchover"]);
  await reloaded;
  await until("the draft", async () => (await field.inputValue()) === "half a thought");
  await field.fill("");
  await until("the switchover back", () => second.json(["switchover"]).catch(() => false));
});

step("the preferences say that the app is cached", async () => {
  for (const [locale, width] of Object.entries({ en: 390, "zh-CN": 1440 })) {
    await device.page.setViewportSize({ width, height: 900 });
    await setLocale(anna, locale);
    const { prefs } = texts(locale, "chat");
    await device.page.goto(`${first.url}/?dialog=preferences`);
    await device.page.getByRole("tab", { name: prefs.sessions }).click();
    await device.page.getByText(prefs.app_cached).waitFor();
    await screen(device.page, `app-cached.${locale}`);
  }
});

step("the bookmark opens at the other node", async (t) => {
  await device.close();
  first.signal("SIGSTOP");
  await until("the failover", async () => (await second.json(["status"])).role === "active");
  await device.sendFromBookmark(t, bookmark, "pair, hanging node");
  first.kill();
  await device.sendFromBookmark(t, bookmark, "pair, dead node");
  await withServer({}, () => [502], () => device.sendFromBookmark(t, bookmark, "pair, proxy error"));
  await device.page.goto(`${first.url}/admin/security`);
  await device.page.getByRole("heading").first().waitFor();
  for (const path of ["/setup", "/login/oidc", "/embed/c/1", "/manual/en/", "/api/v1/me"]) {
    const page = await device.context.newPage();
    await assert.rejects(page.goto(first.url + path), /ERR_CONNECTION_REFUSED/);
    await page.close();
  }
});

step("a user who has signed out signs in at the other node", async () => {
  await device.page.evaluate(() => localStorage.removeItem("holdfast.token"));
  await device.signIn(bookmark, "anna");
});

step("without any node the page says so, and its link removes the worker", async () => {
  const { page } = device;
  await page.evaluate(() => localStorage.setItem("holdfast.locale", "zh-CN"));
  second.signal("SIGSTOP");
  await page.goto(bookmark);
  const link = page.getByRole("link", { name: texts("zh-CN").boot.no_cache });
  await link.waitFor();
  await checkPage(page, "bookmark-no-server", until);
  second.signal("SIGCONT");
  await first.serve();
  await Promise.all([page.waitForURL(/no-cache/), link.click()]);
  await until("an empty cache", async () => (await device.cachedPaths()).length === 0);
  await page.goto(bookmark);
  await device.cachesPageFor([first, second]);
});

step("after an update or a rollback, the next load runs the server's version", async () => {
  first.kill();
  await device.restart();
  const shows = async (name) => {
    await device.page.goto(first.url);
    await device.page.getByText(`version ${name}`).waitFor();
  };
  const load = async (name, paths) => {
    await shows(name);
    await until(`the cache of ${name}`, async () => String((await device.cachedPaths()).sort()) === String(paths));
  };
  const list = JSON.stringify({ version: "newer", files: ["/assets/newer.js"] });
  const newer = version("newer", { "/app-files.json": [200, "application/json", list] });
  await withServer({}, (path) => newer[path] ?? [404], () => load("newer", ["/", "/assets/newer.js"]));
  await shows("newer");
  await withServer({}, (path) => version("older")[path] ?? [404], () => load("older", []));
  await until("no worker", () => device.page.evaluate(async () => !(await navigator.serviceWorker.getRegistration())));
});
