// What stands in a conversation: texts are shown as they were meant, read is what was seen, and no word is lost.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium)
//
// run: node --test tests/web/timeline.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { launch, patience, texts } from "./browser.mjs";
import { URL_BASE, gather, http, send, signedIn as inBrowser } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const MINUTE = 60_000;

const en = texts("en", "chat");

let browser;
/** The tokens of Olivia, whose screen is looked at, and of 林晓雨, who writes to her. */
let olivia;
let xiaoyu;

async function call(token, method, path, ...more) {
  for (;;) {
    const answer = await send(token, method, path, ...more);
    if (answer.status() === 429) {
      await new Promise((resolve) => setTimeout(resolve, 1_000 * Number(answer.headers()["retry-after"] ?? 1)));
      continue;
    }
    assert.ok(answer.ok(), `${method} ${path}: ${answer.status()} ${await answer.text()}`);
    return (await answer.body()).length > 0 ? answer.json() : null;
  }
}

/** Several at once, in whatever order they arrive. */
async function sayMany(token, channel, count, body) {
  for (let done = 0; done < count; done += 20) {
    await Promise.all(Array.from({ length: Math.min(20, count - done) }, () => say(token, channel, body)));
  }
}

const say = (token, channel, body) => call(token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body });
const remove = (token, channel, { seq, version }) =>
  call(token, "DELETE", `/channels/${channel}/messages/${seq}`, undefined, { "if-match": `"${version}"` });
const readSeq = async (channel) => (await call(olivia, "GET", `/channels/${channel}`)).member.read_seq;

/** A channel of both, with so many messages that Olivia has read. */
async function room(name, messages = 0) {
  const { user } = await call(xiaoyu, "GET", "/me");
  const { channel } = await call(olivia, "POST", "/channels", { kind: "private", name, member_ids: [user.id] });
  for (let index = 1; index <= messages; index += 1) await say(olivia, channel.id, `before ${index}`);
  return channel.id;
}

/** A browser in which Olivia is signed in. */
const signedIn = (options) =>
  inBrowser(browser, olivia, { patienceMs: WAIT_MS, viewport: { width: 1280, height: 800 }, ...options });

async function openChannel(context, channel) {
  const page = await context.newPage();
  await page.goto(`${URL_BASE}/c/${channel}`);
  await page.getByRole("log").locator(".ch-start, article").first().waitFor();
  return page;
}

const log = (page) => page.getByRole("log");
const message = (page, text) => log(page).locator("article[data-seq]").filter({ hasText: text }).last();
const composer = (page) => page.locator(".ch-composer textarea");
/** The channel in the list, with so many unread messages if that is told. */
const sidebar = (page, name, unread) => {
  const words = { 1: en.nav.unread_one }[unread] ?? en.nav.unread_other;
  const told = unread === undefined ? "" : `.*\\b${words.replace("{{count}}", unread)}\\b`;
  return page.getByRole("navigation", { name: en.nav.label }).getByRole("link", { name: new RegExp(`^${name}${told}`) });
};
const newLine = (page) => log(page).getByText(en.chat.new_messages, { exact: true });
/** The numbers of the messages that stand on the screen. */
const onScreen = (page) =>
  log(page).evaluate((box) => {
    const edge = box.getBoundingClientRect();
    return [...box.querySelectorAll("article[data-seq]")]
      .filter((row) => row.getBoundingClientRect().top >= edge.top && row.getBoundingClientRect().bottom <= edge.bottom + 1)
      .map((row) => Number(row.dataset.seq));
  });
const pixelsBelow = (page) => log(page).evaluate((box) => Math.round(box.scrollHeight - box.scrollTop - box.clientHeight));

before(async () => {
  browser = await launch({ whole: true });
  const people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  [olivia, xiaoyu] = [people.olivia.token, people.xiaoyu.token];
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

/**
 * What is typed, and what of it is seen: the text (the same when it is left out), what is bold, crossed out or in a box of
 * code, the links, and the numbers of a list.
 */
const TEXTS = [
  ["**重要：**明天九点开会", { text: "重要：明天九点开会", bold: ["重要："] }],
  ["请把**“方案二”**发给我", { text: "请把“方案二”发给我", bold: ["“方案二”"] }],
  ["**周报（十二月）**已经更新", { text: "周报（十二月）已经更新", bold: ["周报（十二月）"] }],
  ["这是**粗体**和*斜体*，*重点：*明天", { text: "这是粗体和斜体，重点：明天", bold: ["粗体"], italic: ["斜体", "重点："] }],
  ["尺寸 30*40*50，3*4=12 and 5*6=30", {}],
  ["好的~~明天见~~", {}],
  ["~~三点~~ 四点", { text: "三点 四点", crossed: ["三点"] }],
  ["def __init__(self) 在 __main__.py 里", {}],
  ["\\\\nas01\\计划\\_old\\2026.xlsx", {}],
  ["C:\\temp\\_x_ 和 C:\\temp\\#new\\!read.txt", {}],
  ["请看\\\\10.0.0.5\\share$\\__alt__，谢谢", {}],
  ["del D:\\logs\\*.*", {}],
  ["NORTHWIND\\_svc ¯\\_(ツ)_/¯ ^\\d+\\.\\d+$", {}],
  ["\\*not\\* \\_bold\\_", { text: "*not* _bold_" }],
  ["docker run \\\n  -p 80:80", {}],
  ["24. December: party", { text: "December: party", numbers: [24] }],
  ["24. Dezember\n31. Dezember", { text: "Dezember\nDezember", numbers: [24, 31] }],
  ["3. drei\n4. vier", { text: "drei\nvier", numbers: [3, 4] }],
  ["1. a\n1. b", { text: "a\nb", numbers: [1, 2] }],
  ["[重要]: 明天放假", {}],
  ["[a]: b", {}],
  ["[build]: https://example.org/7", { links: ["https://example.org/7"] }],
  ["[通知](全体员工)明天", {}],
  ["f[0]()", {}],
  ["[手册](https://example.org/a_b)", { text: "手册", links: ["https://example.org/a_b"] }],
  ...["#", "#5", "-", "2.", ">_<", ">5", "***", ">>> import os", "&nbsp; AT&T <b>x</b>", "~~~好的", "```npm install"].map((text) => [text, {}]),
  ["请看https://example.org/a，谢谢", { links: ["https://example.org/a"] }],
  ["见https://example.org/a谢谢（https://example.org/b）。", { links: ["https://example.org/a", "https://example.org/b"] }],
  ["http://nas01:8080/x?y=1&z=2—好", { links: ["http://nas01:8080/x?y=1&z=2"] }],
  ["```SELECT *\n  FROM x```\n好了", { text: "SELECT *\n  FROM x\n好了", code: ["SELECT *\n  FROM x"] }],
  ["    if ready:\n        go()", { text: "if ready:\n    go()", code: ["if ready:\n    go()"] }],
  ["def f(x):\n    return x", {}],
  ["姓名\t数量\n张三\t3\n李四\t14", { cells: ["姓名", "数量", "张三", "3", "李四", "14"] }],
  ["NAME    READY  STATUS\nweb-0   1/1    Running", { code: ["NAME    READY  STATUS\nweb-0   1/1    Running"] }],
  ["+----+------+\n| id | 名称 |\n+----+------+", { code: ["+----+------+\n| id | 名称 |\n+----+------+"] }],
];

test("texts are shown as they were meant", async () => {
  const channel = await room("texts");
  for (const [body] of TEXTS) await say(olivia, channel, body);
  const context = await signedIn();
  const page = await openChannel(context, channel);
  await log(page).hover();
  await until("all texts", async () => {
    await page.mouse.wheel(0, -4_000);
    return (await log(page).locator("article[data-seq]").count()) === TEXTS.length;
  });
  const shown = await log(page).locator(".ch-body").evaluateAll((bodies) =>
    bodies.map((body) => {
      const texts = (selector) => [...body.querySelectorAll(selector)].map((found) => found.innerText.trimEnd());
      return {
        text: body.innerText.replace(/\n+/g, "\n").trimEnd(),
        bold: texts("strong"),
        italic: texts("em"),
        crossed: texts("s"),
        code: texts("pre"),
        cells: texts("td"),
        links: [...body.querySelectorAll("a")].map((link) => link.getAttribute("href")),
        apart: [...body.querySelectorAll("a")].every((link) => link.target === "_blank" && link.rel.includes("noopener")),
        numbers: [...body.querySelectorAll("ol")].flatMap((list) => {
          let next = list.start;
          return [...list.children].map((item) => {
            next = (item.value || next) + 1;
            return next - 1;
          });
        }),
      };
    }),
  );
  const nothing = { bold: [], italic: [], crossed: [], code: [], cells: [], links: [], apart: true, numbers: [] };
  TEXTS.forEach(([body, expected], index) => {
    assert.deepEqual(shown[index], { ...nothing, text: body, ...expected }, `shown of ${JSON.stringify(body)}`);
  });
  await context.close();
});

test("every line runs in its own direction, and code in its box", async () => {
  const channel = await room("lines");
  await say(olivia, channel, "שלום, הפגישה ב-10:30.\nhello again.");
  await say(olivia, channel, "👍");
  await say(olivia, channel, "👍 好");
  const code = Array.from({ length: 300 }, (_, index) => `line ${index + 1}`).join("\n");
  await say(olivia, channel, `\`\`\`\n${code}\n\`\`\``);
  const context = await signedIn();
  const page = await openChannel(context, channel);
  await message(page, "line 300").waitFor();
  const stops = await message(page, "hello again").locator("p").evaluate((paragraph) => {
    const left = (node, at) => {
      const range = document.createRange();
      range.setStart(node, at);
      range.setEnd(node, at + 1);
      return range.getBoundingClientRect().left;
    };
    return [...paragraph.childNodes]
      .filter((node) => node.nodeType === Node.TEXT_NODE)
      .map((node) => left(node, node.length - 1) > left(node, 0));
  });
  assert.deepEqual(stops, [false, true], "the full stop stands where the line ends");
  const size = (text) => log(page).getByText(text, { exact: true }).evaluate((found) => Number.parseFloat(getComputedStyle(found).fontSize));
  assert.ok((await size("👍")) >= 1.5 * (await size("👍 好")));
  const box = message(page, "line 300").locator("pre");
  assert.ok((await box.boundingBox()).height < 500);
  await box.focus();
  await page.keyboard.press("End");
  await until("the end of the code", () => box.evaluate((pre) => pre.scrollTop + pre.clientHeight >= pre.scrollHeight - 1));
  await context.close();
});

test("what was not on the screen stays unread", async () => {
  const [busy, quiet] = [await room("busy", 3), await room("quiet")];
  const context = await signedIn();
  const page = await openChannel(context, busy);
  await sidebar(page, "quiet").click();
  for (let index = 1; index <= 60; index += 1) await say(xiaoyu, busy, `unread ${index}`);
  await sidebar(page, "busy", 60).waitFor();
  await sidebar(page, "busy").click();
  await newLine(page).waitFor();
  const last = Math.max(...(await onScreen(page)));
  assert.ok(last > 3 && last < 40, `opened at the first unread message, not at ${last}`);
  await until("the read mark on the server", async () => (await readSeq(busy)) > 3);
  assert.equal(await readSeq(busy), last);
  // Reading on moves the mark, and the line stays where the new ones began.
  await log(page).hover();
  await page.mouse.wheel(0, 300);
  await until("the mark to follow", async () => (await readSeq(busy)) > last);
  assert.ok((await readSeq(busy)) < 60);
  assert.equal(await newLine(page).count(), 1);
  // Going to the newest on purpose passes over the rest.
  await page.getByRole("button", { name: en.chat.jump_newest_count_other.replace("{{count}}", "").trim() }).click();
  await until("everything read", async () => (await readSeq(busy)) === 63);
  // Whoever answers needs no line any more.
  await composer(page).fill("got it");
  await composer(page).press("Enter");
  await message(page, "got it").waitFor();
  await newLine(page).waitFor({ state: "detached" });
  await context.close();
});

test("a page that was left open has read nothing, and shows where the new ones begin", async () => {
  const channel = await room("lunch", 4);
  const context = await signedIn();
  await context.clock.install();
  const page = await openChannel(context, channel);
  await message(page, "before 4").waitFor();
  await say(xiaoyu, channel, "seen at once");
  await until("a message on the screen to be read", async () => (await readSeq(channel)) === 5);
  assert.equal(await newLine(page).count(), 0);

  await context.clock.fastForward(45 * MINUTE);
  // More than a page holds.
  await sayMany(xiaoyu, channel, 400, "at lunch");
  await until("the count", async () => (await page.title()).startsWith("("));
  await sidebar(page, "lunch", 400).waitFor();
  await newLine(page).waitFor();
  assert.equal(await readSeq(channel), 5);
  await until("the first new message on the screen", async () => (await onScreen(page)).includes(6));

  await page.mouse.move(400, 400);
  await until("what is on the screen to be read", async () => (await readSeq(channel)) > 5);
  assert.equal(await readSeq(channel), Math.max(...(await onScreen(page))));
  assert.equal(await newLine(page).count(), 1);
  await context.close();
});

test("a window without the focus has read nothing", async () => {
  const [channel, quiet] = [await room("behind", 2), await room("in-front")];
  const context = await signedIn();
  const page = await openChannel(context, channel);
  await message(page, "before 2").waitFor();
  const front = await openChannel(context, quiet);
  // The browser under test claims the focus for every page unless it is told not to.
  const cdp = await context.newCDPSession(page);
  await cdp.send("Emulation.setFocusEmulationEnabled", { enabled: false });
  await front.bringToFront();
  await until("the focus to be gone", () => page.evaluate(() => !document.hasFocus()));
  await say(xiaoyu, channel, "while it was behind");
  await newLine(page).waitFor();
  assert.equal(await readSeq(channel), 2);
  await cdp.send("Emulation.setFocusEmulationEnabled", { enabled: true });
  await page.bringToFront();
  await until("the message to be read", async () => (await readSeq(channel)) === 3);
  assert.equal(await newLine(page).count(), 1);
  await context.close();
});

test("a message that was taken back is not to be read", async () => {
  const [channel, quiet] = [await room("mistakes"), await room("elsewhere")];
  await remove(xiaoyu, channel, await say(xiaoyu, channel, "wrong channel"));
  const context = await signedIn();
  const page = await openChannel(context, quiet);
  await say(xiaoyu, channel, "right");
  await sidebar(page, "mistakes", 1).waitFor();
  const second = await say(xiaoyu, channel, "wrong again");
  await sidebar(page, "mistakes", 2).waitFor();
  await remove(xiaoyu, channel, second);
  await sidebar(page, "mistakes", 1).waitFor();
  await sidebar(page, "mistakes").click();
  await until("the line above the first that is there", () =>
    newLine(page).evaluate((line) => line.closest(".ch-new").nextElementSibling.textContent.includes("right")),
  );
  await context.close();
});

test("today becomes yesterday at midnight", async () => {
  const channel = await room("days", 1);
  const context = await signedIn();
  await context.clock.install();
  const page = await openChannel(context, channel);
  await log(page).getByText(en.chat.today, { exact: true }).waitFor();
  await context.clock.fastForward(24 * 60 * MINUTE);
  await log(page).getByText(en.chat.yesterday, { exact: true }).waitFor();
  await context.close();
});

test("while a message grows the newest stays in view, and so does one that is changed", async () => {
  const channel = await room("growing", 40);
  const context = await signedIn();
  const page = await openChannel(context, channel);
  await message(page, "before 40").waitFor();
  await until("the end of the conversation", async () => (await pixelsBelow(page)) <= 1);
  for (let line = 1; line <= 5; line += 1) {
    await composer(page).pressSequentially(`line ${line}`);
    await composer(page).press("Shift+Enter");
  }
  await until("the end of the conversation", async () => (await pixelsBelow(page)) <= 1);
  await composer(page).fill("");
  await composer(page).press("ArrowUp");
  const edit = page.getByRole("textbox", { name: en.composer.edit_label });
  await edit.fill("one\ntwo\nthree\nfour");
  const save = log(page).getByRole("button", { name: en.common.save });
  const inView = async () => {
    const [button, box] = [await save.boundingBox(), await log(page).boundingBox()];
    return button && button.y + button.height <= box.y + box.height;
  };
  await until("the whole box in view", inView);
  // What was typed into it outlives the page.
  await page.reload();
  await message(page, "before 40").waitFor();
  await composer(page).press("ArrowUp");
  assert.equal(await edit.inputValue(), "one\ntwo\nthree\nfour");
  await until("the whole box in view", inView);
  await edit.press("Escape");
  await context.close();
});

test("pasted code is sent with the indent of its first line", async () => {
  const channel = await room("code");
  const context = await signedIn();
  const page = await openChannel(context, channel);
  const code = "    if ready:\n        go()";
  await composer(page).fill(`\n${code}\n\n`);
  await composer(page).press("Enter");
  await message(page, "if ready").waitFor();
  assert.equal((await call(olivia, "GET", `/channels/${channel}/messages`)).items[0].body, code);
  // Within code Enter begins a line, behind it sends.
  await composer(page).pressSequentially("```\nlet a = 1;\n```\n");
  await message(page, "let a = 1;").locator("pre").waitFor();
  assert.equal(await composer(page).inputValue(), "");
  await context.close();
});

test("on a touch screen Enter begins a line and the button sends", async () => {
  const channel = await room("touch");
  const context = await signedIn({ hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } });
  const page = await openChannel(context, channel);
  await composer(page).pressSequentially("第一行\n第二行");
  assert.equal(await composer(page).inputValue(), "第一行\n第二行");
  await page.getByRole("button", { name: en.composer.send }).tap();
  await message(page, "第二行").waitFor();
  await context.close();
});

test("tabs keep their drafts from each other", async () => {
  const channel = await room("drafts");
  const context = await signedIn();
  const [first, second] = [await openChannel(context, channel), await openChannel(context, channel)];
  await composer(first).fill("a long draft that took ten minutes");
  await composer(second).fill("ok");
  await composer(second).press("Enter");
  await message(first, "ok").waitFor();
  await first.reload();
  await until("the draft", async () => (await composer(first).inputValue()) === "a long draft that took ten minutes");
  // The draft of a tab that was closed waits for the next one, and is gone when it was sent from there.
  await first.close({ runBeforeUnload: true });
  const third = await openChannel(context, channel);
  await until("the draft", async () => (await composer(third).inputValue()) === "a long draft that took ten minutes");
  await composer(third).press("Enter");
  await message(third, "a long draft").waitFor();
  const fourth = await openChannel(context, channel);
  await message(fourth, "a long draft").waitFor();
  assert.equal(await composer(fourth).inputValue(), "");
  await context.close();
});

/**
 * A tab that is not held awake: pages of the library that drives the browser are always shown and focused. Gives a function
 * that sends a command to it.
 */
async function plainTab(cdp, browserContextId, url) {
  const { targetId } = await cdp.send("Target.createTarget", { url: "about:blank", browserContextId });
  const { sessionId } = await cdp.send("Target.attachToTarget", { targetId, flatten: false });
  let last = 0;
  const send = (method, params = {}) =>
    new Promise((resolve, reject) => {
      last += 1;
      const id = last;
      const hear = (told) => {
        const answer = told.sessionId === sessionId ? JSON.parse(told.message) : {};
        if (answer.id !== id) return;
        cdp.off("Target.receivedMessageFromTarget", hear);
        if (answer.error) reject(new Error(`${method}: ${answer.error.message}`));
        else resolve(answer.result);
      };
      cdp.on("Target.receivedMessageFromTarget", hear);
      cdp.send("Target.sendMessageToTarget", { sessionId, message: JSON.stringify({ id, method, params }) }).catch(reject);
    });
  await send("Security.setIgnoreCertificateErrors", { ignore: true });
  await send("Page.enable");
  const source = `localStorage.setItem("holdfast.token", ${JSON.stringify(olivia)})`;
  await send("Page.addScriptToEvaluateOnNewDocument", { source });
  await send("Page.navigate", { url });
  const run = async (expression) => (await send("Runtime.evaluate", { expression, returnByValue: true })).result.value;
  /** How often a text stands in the conversation. */
  const count = (text) =>
    run(`[...document.querySelectorAll("article[data-seq] .ch-body")].filter((body) => body.textContent.trim() === "${text}").length`);
  return { send, run, shows: (text) => until(text, async () => (await count(text)) === 1) };
}

test("a tab that sleeps keeps nothing from the others", async () => {
  const channel = await room("sleep", 1);
  const cdp = await browser.newBrowserCDPSession();
  const { browserContextId } = await cdp.send("Target.createBrowserContext");
  const sleeper = await plainTab(cdp, browserContextId, `${URL_BASE}/c/${channel}`);
  await sleeper.shows("before 1");
  const awake = await plainTab(cdp, browserContextId, `${URL_BASE}/c/${channel}`);
  await awake.shows("before 1");
  await say(xiaoyu, channel, "to both");
  await Promise.all([sleeper, awake].map((tab) => tab.shows("to both")));
  await sleeper.run('document.addEventListener("freeze", () => { globalThis.slept = true; })');
  await sleeper.send("Page.setWebLifecycleState", { state: "frozen" });
  await until("the tab to sleep", () => sleeper.run("globalThis.slept"));
  await say(xiaoyu, channel, "to the one in use");
  await awake.shows("to the one in use");
  // It wakes, and has missed nothing.
  await sleeper.send("Page.setWebLifecycleState", { state: "active" });
  await sleeper.shows("to the one in use");
  await say(xiaoyu, channel, "to both again");
  await Promise.all([sleeper, awake].map((tab) => tab.shows("to both again")));
  await cdp.send("Target.disposeBrowserContext", { browserContextId });
});
