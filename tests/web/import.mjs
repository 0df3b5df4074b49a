// An admin imports 10,000 people, closes the tab, returns, cancels the job and still gets the initial passwords.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder
// HOLDFAST_PORTS     two free ports of 127.0.0.1, with a space between them
//
// run: node --test tests/web/import.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { Machine, stopAll, until } from "./machines.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: folder, HOLDFAST_PORTS = "" } = process.env;
const [port, pairPort] = HOLDFAST_PORTS.split(" ");
const words = texts("en", "staff").staff.import;
const machine = new Machine({ folder, program, port, pairPort }).configure();
const browser = await launch();
const context = await browser.newContext({ ignoreHTTPSErrors: true, locale: "en" });
let page;
const test = steps(async (t) => t.diagnostic(await page?.locator("body").innerText()));
after(async () => {
  await browser.close();
  stopAll();
});

const post = (path, data) => context.request.post(`${machine.url}/api/v1${path}`, { data });
const button = (name, where = page) => where.getByRole("button", { name, exact: true });
async function openImport() {
  await page?.close();
  page = await context.newPage();
  await page.goto(`${machine.url}/admin/people?do=import`);
}

test("the preview names what is left out", async () => {
  await machine.serve();
  const owner = { username: "olivia", display_name: "Olivia", password: "harbour lantern violet 42" };
  const token = new URL(machine.setupLink()).hash.slice(1);
  const answer = await post("/setup", { token, organisation: "Northwind", time_zone: "UTC", locale: "en", ...owner });
  await context.addInitScript((value) => localStorage.setItem("holdfast.token", value), (await answer.json()).token);
  await openImport();
  const rows = Array.from({ length: 10_000 }, (_, at) => `u${at},User ${at},Sales,yes,1\n`).join("");
  const buffer = Buffer.from(`Username,Name,Department,Enabled,Salary\nleft,Has Left,Sales,no,1\n${rows}`);
  await page.locator("input[type=file]").setInputFiles({ name: "staff.csv", mimeType: "text/csv", buffer });
  await page.getByText(words.note.not_enabled).waitFor();
  await page.getByText("Salary", { exact: true }).waitFor();
  await screen(page, "import-preview");
});

test("the job outlives its tab, and a cancelled one still has its passwords", async () => {
  await page.getByRole("button", { name: /^Create 10,?000 accounts$/ }).click();
  await page.getByText(/^[1-9][\d,]* of 10,000 people$/).waitFor();
  await openImport();
  await page.getByText(fill(words.running, { file: "staff.csv" })).waitFor();
  await screen(page, "import-running");
  await button(words.cancel).click();
  await button(words.save).waitFor();
  await openImport();
  const password = await page.getByRole("main").locator("code").first().innerText();
  assert.equal((await post("/login", { username: "u0", password })).status(), 200);
  await audit(page, "the result of an import", until);
  await screen(page, "import-result");
  await page.evaluate(() => window.dispatchEvent(new Event("beforeprint")));
  assert.equal(await page.locator(".st-slip .st-password").first().textContent(), password);
});

test("finishing deletes the passwords", async () => {
  await button(words.finish).click();
  await button(words.finish, page.getByRole("dialog")).click();
  await button(words.choose).waitFor();
  await openImport();
  await button(words.choose).waitFor();
});
