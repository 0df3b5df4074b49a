// Two running servers that were never set up become the standby and the witness from their setup pages, by the console's steps: one
// in English at a desk, the other in Chinese on a phone.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the three machines
// HOLDFAST_PORTS     six free ports of 127.0.0.1, with spaces between them
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { launch, screen, steps, texts } from "./browser.mjs";
import { Machine, stopAll, until } from "./machines.mjs";

const { HOLDFAST_PROGRAM: PROGRAM, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
const [first, second, third] = ["first", "second", "third"].map((name, index) =>
  new Machine({
    folder: `${SCRATCH}/${name}`,
    program: PROGRAM,
    port: ports[2 * index],
    pairPort: ports[2 * index + 1],
  }).configure(),
);

let browser;
let session;
const test = steps(async (t) => {
  for (const page of browser.contexts().flatMap((context) => context.pages())) {
    t.diagnostic(`${page.url()} says:\n${await page.locator("body").innerText()}`);
  }
});
const seen = (locator) => locator.waitFor({ state: "visible" });
const button = (where, name) => where.getByRole("button", { name, exact: true });

async function newPage(locale, width) {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, locale, viewport: { width, height: 900 } });
  return context.newPage();
}

before(async () => {
  browser = await launch();
  await Promise.all([first, second, third].map((machine) => machine.serve()));
  const { request } = await browser.newContext({ ignoreHTTPSErrors: true });
  const owner = { username: "olivia", display_name: "Olivia Stone", password: "harbour lantern violet 42", locale: "" };
  const data = { ...owner, token: new URL(first.setupLink()).hash.slice(1), organisation: "Northwind", time_zone: "UTC" };
  const answer = await request.post(`${first.url}/api/v1/setup`, { data });
  assert.equal(answer.status(), 201, await answer.text());
  session = (await answer.json()).token;
});

after(async () => {
  await browser?.close();
  stopAll();
});

async function join({ kind, machine, locale, width }) {
  const t = texts(locale, "setup", "pairing", "console");
  const look = async (page, name) => {
    await fits(page, name, until);
    await audit(page, `${kind}-${name}`, until);
    await page.setViewportSize({ width: width === 390 ? 1280 : 390, height: 900 });
    await fits(page, name, until);
    await screen(page, `${kind}-${name}.other-width`);
    await page.setViewportSize({ width, height: 900 });
  };
  const admin = await newPage(locale, width);
  await admin.addInitScript(
    ([token, language]) => {
      localStorage.setItem("holdfast.token", token);
      localStorage.setItem("holdfast.locale", language);
    },
    [session, locale],
  );
  await admin.goto(`${first.url}/admin/pair`);
  await button(admin, t.pairing.add[kind]).first().click();
  const dialog = admin.getByRole("dialog", { name: t.pairing.add[kind] });
  await button(dialog, t.pairing.invite.make).click();
  await seen(dialog.getByText(t.pairing.invite.waiting));
  await look(admin, "invite");
  const [invitation, fingerprint] = await dialog.getByRole("code").allTextContents();
  assert.ok(t.pairing.invite[`page_${kind}`].includes(t.setup.purpose[kind]), "the console names the page's choice");

  const page = await newPage(locale, width);
  await page.goto(machine.url);
  await page.getByRole("link", { name: t.login.set_up }).click();
  const code = machine.setupCode();
  const enter = async (label, text) => {
    await page.getByLabel(label, { exact: true }).fill(text);
    await button(page, t.common.next).click();
  };
  await enter(t.setup.code, code.slice(1));
  await seen(page.getByText(t.setup.code_wrong));
  await look(page, "code");
  await enter(t.setup.code, code.toLowerCase().replaceAll("-", " "));
  await seen(page.getByRole("heading", { name: t.setup.language_title }));
  await page.reload();
  await page.getByRole("radio", { name: t.setup.purpose.join }).check();
  await button(page, t.common.next).click();
  await page.getByRole("radio", { name: t.setup.purpose[kind] }).check();
  await look(page, "purpose");
  await button(page, t.common.next).click();

  await enter(t.setup.join.invitation, invitation.slice(0, -2));
  await seen(page.getByText(t.setup.join.errors.invite_damaged));
  await look(page, "paste");
  await enter(t.setup.join.invitation, invitation);
  await seen(page.getByRole("heading", { name: t.setup.join.compare }));
  assert.equal((await page.getByRole("code").textContent()).replace(/\s/g, ""), fingerprint);
  await look(page, "compare");
  await button(page, t.setup.join.start).click();
  await seen(page.getByRole("heading", { name: t.setup.join[`${kind}_done`] }));
  await look(page, "done");
  assert.ok(await page.getByRole("link", { name: t.setup.join.open_console }).getAttribute("href"));
  await seen(dialog.getByText(t.pairing.joined[`${kind}_ready`]));
  await Promise.all([admin, page].map((opened) => opened.context().close()));
}

test("a standby joins from its setup page", () => join({ kind: "standby", machine: second, locale: "en", width: 1280 }));

test("a witness joins from its setup page", () => join({ kind: "witness", machine: third, locale: "zh-CN", width: 390 }));
