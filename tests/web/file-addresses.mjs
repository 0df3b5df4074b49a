// No address that the client puts into a page or the history is a key: with the cookie, with cookies blocked, and at an older node.
// The variables are those of `plain-server.mjs`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after } from "node:test";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { stopAll, until } from "./machines.mjs";
import { ask, call, gather, http, signedIn } from "./people.mjs";
import { passDays, pdf, png, sendFiles, startPlainServer, upload, wav } from "./plain-server.mjs";

const WAIT_MS = 45_000;
const en = texts("en", "chat", "files", "writing");
const base = await startPlainServer();
const browser = await launch({ whole: true });
let page;
const step = steps(async (t) => t.diagnostic(await page.locator("body").innerText()));
after(async () => {
  await Promise.all([browser.close(), http.dispose()]);
  stopAll();
});

const { olivia, marc, lei } = await gather("en", [["olivia", "Olivia"], ["marc", "Marc"], ["lei", "Lei"]]);
const create = async (name) => (await ask(olivia.token, "POST", "/channels", { kind: "private", name, member_ids: [marc.user.id] })).channel.id;
const [mixed, album, unopened] = [await create("mixed"), await create("album"), await create("unopened")];
await call(olivia.token, "PUT", `/users/${olivia.user.id}/picture`, { upload: await upload(olivia.token, "face.png", png(200)) });
// The recording is longer than what a browser buffers.
const [, menu] = await sendFiles(olivia.token, mixed, { "lunch.png": png(201), "menu.pdf": pdf("noodles"), "talk.wav": wav(400) });
const [secret] = await sendFiles(olivia.token, unopened, { "pay.pdf": pdf("salaries") });
for (let first = 0; first < 50; first += 10)
  await sendFiles(olivia.token, album, Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`${first + at}.png`, png(first + at)])));

const isFile = (url) => /\/api\/v1\/(pictures\/|exports\/.*\/file|.*\/messages\/\d+\/files\/)/.test(url);
const blockCookies = () => Object.defineProperty(document, "cookie", { get: () => "", set: () => undefined });
const openChannel = (name) => page.getByRole("navigation").getByText(name, { exact: true }).click();
const loadedPictures = () => page.locator(".fi-picture img").evaluateAll((all) => all.filter((one) => one.naturalWidth > 0).length);
const media = (act, value) => page.locator("audio").evaluate(act, value);

/** Every address of a file that the browser has asked for or shown since `newBrowser`. */
let addresses;

async function newBrowser(mode) {
  await page?.context().close();
  const context = await signedIn(browser, marc.token, { patienceMs: WAIT_MS });
  if (mode === "token") await context.addInitScript(blockCookies);
  addresses = new Set();
  context.on("request", (request) => addresses.add(request.url()));
  page = await context.newPage();
}

async function noteShown() {
  const shown = await page.locator("a[href], [src]").evaluateAll((all) => all.map((one) => one.href ?? one.src));
  for (const address of shown) addresses.add(address);
}

async function save(control) {
  const [download] = await Promise.all([page.waitForEvent("download"), control.click()]);
  addresses.add(download.url());
  return readFileSync(await download.path(), "latin1");
}

/** Returns the addresses of files. */
async function useEveryKind() {
  await page.goto(`${base}/c/${mixed}`);
  await until("the picture", async () => (await loadedPictures()) === 1);
  await page.locator("img.hf-face[data-here]").first().waitFor();
  await until("the recording's address", () => media((audio) => audio.src));
  await media((audio) => void audio.play().catch(() => undefined));
  await until("sound", () => media((audio) => audio.currentTime > 0));
  const [tab] = await Promise.all([page.context().waitForEvent("page"), page.getByRole("link", { name: "menu.pdf" }).click()]);
  await until("the PDF's tab", () => tab.url().includes(menu) || tab.url().startsWith("blob:"));
  addresses.add(tab.url());
  await tab.close();
  assert.match(await save(page.getByRole("button", { name: fill(en.files.download, { name: "menu.pdf" }) })), /noodles/);
  await page.locator(".fi-picture").click();
  await until("the viewer", () => page.locator(".fi-whole img").evaluate((image) => image.naturalWidth > 0));
  await noteShown();
  await page.keyboard.press("Escape");
  await call(marc.token, "POST", "/exports", { scope: "own" });
  await until("the export", async () => (await ask(marc.token, "GET", "/exports/current")).job.result);
  await page.locator(".ch-me").click();
  await page.getByRole("menuitem", { name: en.nav.preferences }).click();
  await page.getByRole("dialog").getByRole("tab", { name: en.writing.tab }).click();
  assert.match(await save(page.locator(".ex-own a[download]")), /^PK/);
  await noteShown();
  await page.keyboard.press("Escape");
  assert.ok(![...addresses].some((address) => address.includes("/files/ticket") || address.includes(marc.token)));
  return [...addresses].filter(isFile).map((address) => new URL(address));
}

const statusOf = async (address) => (await fetch(address)).status;

for (const mode of ["cookie", "token"]) {
  step(`${mode} mode: an address opens nothing else, and nothing later`, async () => {
    await newBrowser(mode);
    const found = await useEveryKind();
    for (const kind of ["/pictures/", "/exports/", "preview=", menu]) assert.ok(found.some(({ href }) => href.includes(kind)), kind);
    const ticketed = found.filter(({ searchParams }) => searchParams.has("ticket"));
    assert.equal(new Set(ticketed.map(({ pathname }) => pathname)).size, mode === "cookie" ? 0 : 3, "the PDF, the recording and the export");
    const paths = new Set([secret, ...found.map(({ pathname }) => pathname)]);
    for (const address of found) {
      for (const path of paths) {
        const opens = path === address.pathname && ticketed.includes(address);
        assert.equal(await statusOf(base + path + address.search), opens ? 200 : 401, `${address} for ${path}`);
      }
    }
    const { expires_ms } = await ask(marc.token, "GET", `/files/object-ticket?path=${menu}`);
    assert.ok(expires_ms <= Date.now() + 600_000);
    if (mode === "token") passDays(1);
    for (const address of found) assert.equal(await statusOf(address), 401, address.href);
  });

  step(`${mode} mode: a recording plays on at a position that it has not loaded`, async () => {
    const before = await media((audio) => audio.src);
    await media((audio) => {
      audio.currentTime = 380;
    });
    await until("sound", () => media((audio) => audio.currentTime > 380.2 && !audio.paused));
    assert.equal((await media((audio) => audio.src)) === before, mode === "cookie", "only an expired ticket is replaced");
  });

  step(`${mode} mode: 50 pictures are not requested a second time`, async () => {
    const session = await page.context().newCDPSession(page);
    await session.send("Network.enable");
    const [urls, sent] = [new Map(), []];
    session.on("Network.requestWillBeSent", ({ requestId, request }) => urls.set(requestId, request.url));
    // Only a request that goes to the network has this event.
    session.on("Network.responseReceivedExtraInfo", ({ requestId }) => sent.push(requestId));
    const showAlbum = async () => {
      sent.length = 0;
      await openChannel("album");
      await until("50 pictures", async () => {
        await page.locator(".fi-picture img").evaluateAll((all) => all.find((one) => one.naturalWidth === 0)?.scrollIntoView());
        return (await loadedPictures()) === 50;
      });
      const count = sent.filter((id) => /\/files\//.test(urls.get(id))).length;
      await openChannel("mixed");
      await page.locator("audio").waitFor();
      return count;
    };
    assert.ok((await showAlbum()) >= 50);
    // The other conversation's recording may get a ticket.
    assert.ok((await showAlbum()) <= 1);
    await page.reload();
    assert.ok((await showAlbum()) <= 3, "nor after a reload");
  });
}

step("at a node without the cookie and tickets, files come as blobs", async () => {
  await newBrowser("cookie");
  await page.route(/\/files\/(cookie|object-ticket)/, (route) => route.fulfill({ status: 404, json: { code: "not_found" } }));
  assert.deepEqual((await useEveryKind()).filter(({ searchParams }) => searchParams.has("ticket")), []);
});

async function openCopied(address, username) {
  await page.context().close();
  page = await (await browser.newContext({ locale: "en-US" })).newPage();
  await page.goto(address);
  await page.getByLabel(en.login.username).fill(username);
  await page.getByLabel(en.login.password, { exact: true }).fill("harbour lantern violet 42");
  await page.keyboard.press("Enter");
}

step("a copied address asks for a sign-in, and opens only for a reader", async () => {
  await openCopied(base + menu, "marc");
  await page.waitForURL(base + menu, { waitUntil: "commit" });
  await openCopied(base + menu, lei.user.username);
  await page.getByText(en.file_page.refused).waitFor();
  await screen(page, "file-refused.en");
  for (const target of ["/api/v1/me", "//example.invalid/api/v1/phones/app"]) {
    await page.goto("about:blank");
    await page.goto(`${base}/file#${target}`);
    await page.getByText(en.file_page.refused).waitFor();
  }
});
