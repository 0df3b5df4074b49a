// A user's computer: a browser that keeps its profile across restarts, and checks certificates.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { chromium, FLAGS } from "./browser.mjs";
import { until } from "./machines.mjs";

export const PASSWORD = "harbour lantern violet 42";
const CHROMIUM = process.env.HOLDFAST_CHROMIUM ?? "/usr/bin/chromium";
const WAIT_MS = 90_000;

export const row = (page, text) => page.locator("article[data-seq] .ch-body").getByText(text, { exact: true }).first();

/** Sends a message, and waits for its acknowledgement. */
export async function write(page, text) {
  const field = page.locator("#messages .ch-composer textarea");
  await field.fill(text);
  await field.press("Enter");
  await row(page, text).waitFor();
}

export class Device {
  executablePath = CHROMIUM;

  constructor(home) {
    this.home = home;
    mkdirSync(`${home}/.pki/nssdb`, { recursive: true });
  }

  /** Installs a machine's CA as a root. */
  trust({ folder }) {
    const certutil = (...words) => execFileSync("certutil", ["-d", `sql:${this.home}/.pki/nssdb`, ...words]);
    certutil("-N", "--empty-password");
    certutil("-A", "-t", "C,,", "-n", "Holdfast", "-i", `${folder}/data/tls/ca.pem`);
  }

  /** Applies a downloaded policy to this browser alone, through a private mount of /etc/chromium. */
  async manage(download) {
    await download.saveAs(`${this.home}/etc/policies/managed/holdfast.json`);
    this.executablePath = `${this.home}/chromium`;
    const start = `mount --bind ${this.home}/etc /etc/chromium && exec ${CHROMIUM} "$@"`;
    writeFileSync(this.executablePath, `#!/bin/sh\nexec unshare -rm sh -c '${start}' sh "$@"\n`, { mode: 0o755 });
  }

  close = () => this.context?.close();

  async restart() {
    await this.close();
    const options = { executablePath: this.executablePath, args: FLAGS, env: { PATH: process.env.PATH, HOME: this.home }, locale: "en-US" };
    this.context = await chromium.launchPersistentContext(`${this.home}/profile`, options);
    this.context.setDefaultTimeout(WAIT_MS);
    this.page = await this.context.newPage();
  }

  async signIn(url, username) {
    await this.page.goto(url);
    await this.page.locator('input[autocomplete="username"]').fill(username);
    await this.page.locator('input[type="password"]').fill(PASSWORD);
    await this.page.keyboard.press("Enter");
    await this.page.locator("#messages .ch-composer textarea").waitFor();
  }

  isFromCache = () => this.page.evaluate(() => "cached" in document.documentElement.dataset);

  /** Waits for a cached page that may connect to these machines. */
  cachesPageFor = (machines) =>
    until("the cached page", async () => {
      const policy = await this.page.evaluate(async () => (await caches.match("/"))?.headers.get("content-security-policy"));
      return machines.every(({ url }) => policy?.includes(url));
    });

  cachedPaths = () =>
    this.page.evaluate(async () => {
      const requests = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
      return requests.flat().map(({ url }) => url.replace(location.origin, ""));
    });

  /** Restarts the browser, opens a bookmark whose server does not serve, and sends a message. Prints how long that took. */
  async sendFromBookmark(t, url, text) {
    await this.restart();
    const startMs = Date.now();
    await this.page.goto(url, { waitUntil: "commit" });
    await write(this.page, text);
    t.diagnostic(`${text}: sent ${((Date.now() - startMs) / 1000).toFixed(1)} s after opening the bookmark`);
    assert.ok(await this.isFromCache());
  }

  async describe(t) {
    if (this.page && !this.page.isClosed()) t.diagnostic(`${this.page.url()} says:\n${await this.page.locator("body").innerText()}`);
  }
}
