// Messages and calls with the browser closed, and the desktop's own bad days.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, beforeEach, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Single } from "../sdk/installation.mjs";
import { addMember, allowCalls, Companion, PROGRAM } from "./companion.mjs";
import { Session, until } from "./session.mjs";

let site, session, companion, marc;

before(async () => {
  [site, session] = await Promise.all([new Single().start({ direct: true }), new Session().start({ panel: false })]);
  await allowCalls(site);
  marc = await addMember(site);
  companion = await new Companion(session).start();
  await companion.pair(marc);
});

beforeEach(async () => {
  await session.closePopups();
  session.popups.length = 0;
});

after(() => {
  session.stop();
  site.stop();
});

const noPopup = () => until("no pop-up", async () => (await session.displayed()) === 0);
const opened = (pattern) => until(`the browser at ${pattern}`, () => pattern.test(session.lines("opened").at(-1)));
const endCall = ({ id }) => site.admin("DELETE", `/admin/calls/ongoing/${id}`);
const ringing = (rings) => until(`ringing: ${rings}`, () => session.isRinging() === rings);

test("notifications work without a panel; the icon comes with a late panel, and returns with a restarted one", async () => {
  await marc.tell("no panel yet");
  await session.popup("no panel yet");
  await marc.read();
  await session.startPanel();
  await session.icon("connected");
  await session.stopPanel();
  await session.icon("none");
  await session.startPanel();
  await session.icon("connected");
});

test("20 mentions give 20 notifications, which go when they are read elsewhere", async () => {
  const channel = await marc.addChannel("orders");
  await marc.tell("not for Marc", channel);
  await session.icon("unread");
  const bodies = Array.from({ length: 20 }, (_, number) => `order ${number}`);
  for (const body of bodies) await marc.mention(body, channel);
  await session.popup("order 19");
  assert.deepEqual(
    session.popups.map(({ title, text }) => [title, text]),
    bodies.map((body) => ["orders", `Olivia: @${marc.username} ${body}`]),
  );
  for (const phase of ["attention", "connected", "attention"]) await session.icon(phase);
  assert.deepEqual((await companion.labels()).slice(0, 2), ["1 unread conversation", "orders (20)"]);
  assert(session.lines("played").some((line) => line.endsWith("message.wav")));
  await session.clickPopup();
  await opened(new RegExp(`^${site.nodes[0].url}/c/${channel}\\?m=\\d+#companion=\\d+$`));
  await marc.tell("and one more");
  await session.popup("one more");
  await Promise.all([marc.read(channel), marc.read()]);
  await noPopup();
  await companion.status(/^Connected$/);
});

test("each step of an approval pops up, also on a message that has notified before", async () => {
  const bot = await site.addBot(marc);
  await marc.api("DELETE", `/channels/${bot.channel}/added-notification`);
  const path = `/channels/${bot.channel}/messages`;
  let sent = await site.api(bot.token, "POST", path, { client_id: randomUUID(), body: `@${marc.username} checking` });
  await session.popup("checking");
  await marc.read(bot.channel);
  for (const [body, user] of [
    ["first step", marc.id],
    ["second step", marc.id],
    ["not mine", (await site.admin("GET", "/me")).user.id],
    ["third step", marc.id],
  ]) {
    const actions = { user_ids: [user], buttons: [{ id: body === "second step" ? "sign" : "yes", label: "Approve" }] };
    sent = await site.api(
      bot.token,
      "PATCH",
      `${path}/${sent.seq}/actions`,
      { actions, body },
      { "if-match": `"${sent.version}"` },
    );
    await (user === marc.id ? session.popup(body) : companion.status(/^Connected$/));
  }
  await site.admin("DELETE", `/channels/${bot.channel}/members/${marc.id}`);
  await companion.status(/^Connected$/);
});

test("a text that was deleted or edited meanwhile is not shown: of a reminder, and of a former mention", async () => {
  const channel = await marc.addChannel("salaries");
  const [reminded, edited] = [await marc.tell("SECRET list", channel), `/channels/${channel}/messages/2`];
  await marc.read(channel);
  await companion.choose("Do not disturb");
  const plan = await marc.api("POST", `/channels/${channel}/planned`, { at_ms: Date.now() + 2_000, seq: reminded.seq });
  await marc.mention("SECRET too", channel);
  const lists = (label) => companion.labels().then((labels) => labels.includes(label));
  await until("both", async () => (await lists("Reminder (1)")) && lists("salaries (1)"));
  await site.admin("DELETE", `/channels/${channel}/messages/${reminded.seq}`, undefined, { "if-match": '"1"' });
  await site.admin("PATCH", edited, { body: "never mind" }, { "if-match": '"1"' });
  await until("the mention to go", async () => !(await lists("salaries (1)")));
  await companion.choose("Do not disturb");
  await session.popup("Reminder");
  assert(!session.popups.some(({ text }) => text.includes("SECRET")));
  await marc.api("DELETE", `/planned/${plan.id}`);
  await marc.read(channel);
  await companion.status(/^Connected$/);
});

test("users' text stays text", async () => {
  const channel = await marc.addChannel("R&D_<b>x");
  await marc.mention(`<a href="https://b.test">A&amp;B</a> <img src=x> %s`, channel);
  const { title, text } = await session.popup("img");
  assert.deepEqual(
    [title, text],
    ["R&D_<b>x", `Olivia: @${marc.username} &lt;a href="https://b.test"&gt;A&amp;amp;B&lt;/a&gt; &lt;img src=x&gt; %s`],
  );
  assert((await companion.labels()).includes("R&D__<b>x (1)"));
  await session.click(18, 18, 3);
  await session.screen("menu-en");
  await session.run("xdotool", ["key", "Escape"]);
  await marc.read(channel);
});

test("a call rings until it is declined here, declined elsewhere, or cancelled", async () => {
  const endings = [
    async () => {
      await session.screen("ring-en");
      await session.press("Decline");
      await until("the decline", async () =>
        (await site.admin("GET", "/calls")).items.every(({ declined }) => declined.includes(marc.id)),
      );
    },
    (call) => marc.api("POST", `/channels/${marc.direct}/calls/${call.id}/decline`),
    endCall,
  ];
  for (const end of endings) {
    session.popups.length = 0;
    const call = await marc.ring();
    assert.deepEqual((await session.popup("Incoming call")).actions, ["default", "", "0", "Answer", "1", "Decline"]);
    await ringing(true);
    await end(call);
    await ringing(false);
    await until("the ring to leave the menu", async () => !(await companion.labels()).includes("Answer"));
    await endCall(call).catch(() => undefined);
    if (end === endCall) await session.popup("Missed call");
    await marc.read();
    await noPopup();
  }
});

test("a notification daemon that hangs stops no ring, and the next one shows it", async () => {
  process.kill(session.dunst.pid, "SIGSTOP");
  await marc.tell("while it hangs");
  const call = await marc.ring();
  await ringing(true);
  assert((await companion.labels()).includes("Answer"));
  session.kill(session.dunst);
  session.dunst = session.spawn("dunst");
  await session.popup("Incoming call");
  await endCall(call);
  await session.popup("Missed call");
  await marc.read();
});

test("what comes while the daemon hangs is shown afterwards, unless it was read meanwhile", async () => {
  const bus = ["org.freedesktop.DBus", "/", "org.freedesktop.DBus"];
  const [pid] = await session.call(...bus, "GetConnectionUnixProcessID", "s", "org.freedesktop.Notifications");
  process.kill(pid, "SIGSTOP");
  await marc.tell("read meanwhile");
  const isListed = async () => (await companion.labels()).some((label) => label.startsWith("Olivia ("));
  await until("the message", isListed);
  await marc.read();
  await until("the read", async () => !(await isListed()));
  await marc.tell("stalled");
  await sleep(7_000);
  process.kill(pid, "SIGCONT");
  await session.popup("stalled");
  assert.equal(session.popups.length, 1);
  await marc.read();
});

test("in quiet hours nothing rings or pops up, and afterwards what waits is summed up", async () => {
  const minute = new Date().getUTCHours() * 60 + new Date().getUTCMinutes();
  const setHours = (quiet_from, quiet_to) =>
    marc.api("PUT", "/me/notices", { quiet_from, quiet_to, mail_off: false, time_zone: "UTC", mail_address: "" });
  const toggle = () => companion.choose("Do not disturb");
  for (const [begin, end] of [
    [() => setHours((minute + 1_430) % 1_440, (minute + 60) % 1_440), () => setHours(0, 0)],
    [toggle, toggle],
  ]) {
    await begin();
    await session.icon("quiet");
    const played = session.lines("played").length;
    session.popups.length = 0;
    const call = await marc.ring();
    await until("the call in the menu", async () => (await companion.labels()).includes("Olivia (1)"));
    await endCall(call);
    await marc.tell("at night");
    await until("both in the menu", async () => (await companion.labels()).includes("Olivia (2)"));
    assert.deepEqual([session.popups, session.lines("played").length], [[], played]);
    await end();
    await session.popup("2 messages are waiting");
    await marc.read();
  }
});

test("a locked screen shows no text", async () => {
  const locker = session.spawn("mate-screensaver");
  await until("the screen locker", () => session.has("org.mate.ScreenSaver"));
  await marc.tell("salary before");
  await session.popup("salary before");
  await session.run("mate-screensaver-command", ["--activate"]);
  await noPopup();
  await marc.tell("salary after");
  assert.equal((await session.popup("New message")).title, "Acme");
  assert.doesNotMatch(JSON.stringify([session.popups.slice(1), await companion.labels()]), /salary|Olivia/);
  session.kill(locker);
  await until("the locker's end", async () => !(await session.has("org.mate.ScreenSaver")));
  await marc.read();
});

test("a second start opens the chat and leaves one instance", async () => {
  await companion.run();
  await opened(/:\d+\/#/);
  assert.equal((await session.names()).filter((name) => name.startsWith("org.kde.StatusNotifierItem")).length, 1);
});

test("the hotkey copies the screen; a second companion on the display is told that the key is taken", async () => {
  await session.run("xdotool", ["key", "ctrl+alt+s"]);
  await session.popup("Screenshot copied");
  const png = await session.run("xclip", ["-selection", "clipboard", "-t", "image/png", "-o"], { encoding: "buffer" });
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [1_280, 800]);
  const other = await new Session().start({ panel: false });
  other.spawn(PROGRAM, [], "ignore", { DISPLAY: session.env.DISPLAY });
  await other.popup("Another program uses Ctrl+Alt+S");
  other.stop();
});

test("it reconnects after sleep, and shows once what came meanwhile", async () => {
  const port = async () =>
    (await session.run("ss", ["-Hntp"])).match(new RegExp(`:(\\d+) .*pid=${companion.child.pid},`))?.[1];
  const before = await port();
  process.kill(companion.child.pid, "SIGSTOP");
  await marc.tell("while asleep");
  await session.busctl(
    "emit",
    "/org/freedesktop/login1",
    "org.freedesktop.login1.Manager",
    "PrepareForSleep",
    "b",
    "false",
  );
  process.kill(companion.child.pid, "SIGCONT");
  await until("a new connection", async () => ![before, undefined].includes(await port()));
  await marc.tell("awake");
  await session.popup("awake");
  assert.deepEqual(
    session.popups.map(({ text }) => text),
    ["Olivia: while asleep", "Olivia: awake"],
  );
  await marc.read();
});

test("autostart follows the menu", async () => {
  assert(
    session
      .lines(".config/autostart/holdfast-desktop.desktop")
      .some((line) => /^Exec=.*holdfast-desktop"? --autostart$/.test(line)),
  );
  await companion.choose("Start at login");
  await companion.quit();
  await companion.run("--autostart");
  assert(!(await session.has("org.holdfast.Desktop")));
  await companion.start();
});

test("what comes while no daemon runs is shown by the next one", async () => {
  const name = "org.freedesktop.Notifications";
  const bus = (...call) => session.call("org.freedesktop.DBus", "/", "org.freedesktop.DBus", ...call);
  session.write(`run/dbus-1/services/${name}.service`, `[D-BUS Service]\nName=${name}\nExec=/bin/false\n`);
  await bus("ReloadConfig");
  process.kill((await bus("GetConnectionUnixProcessID", "s", name))[0], "SIGKILL");
  await until("no daemon", async () => !(await session.has(name)));
  await marc.tell("while none runs");
  await until("the message", async () => (await companion.labels()).some((label) => label.startsWith("Olivia (")));
  session.dunst = session.spawn("dunst");
  await until("the daemon", () => session.has(name));
  await until("the pop-up", async () => (await session.displayed()) === 1);
  await marc.read();
});

test("it speaks the account's language", async () => {
  const li = await addMember(site, { name: "李娜", locale: "zh-CN" });
  await companion.pair(li);
  await li.mention("请在下午三点前确认订单 📦", await li.addChannel("采购部"));
  await session.popup("请在下午三点前确认订单 📦");
  await li.ring();
  assert.deepEqual((await session.popup("来电")).actions.slice(2), ["0", "接听", "1", "拒绝"]);
  assert((await companion.labels()).includes("采购部 (1)"));
  await session.click(18, 18, 3);
  await session.screen("menu-zh");
});
