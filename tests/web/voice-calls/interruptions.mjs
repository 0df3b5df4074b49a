// What interrupts a call: a closed tab, another tab, another call, a lost connection and an archived channel.
import { allHear, Caller, newServer, openOffice, setUp, step } from "./callers.mjs";
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { fill, screen } from "../browser.mjs";
import { until } from "../machines.mjs";
import { ask, call } from "../people.mjs";

const MEDIA_PORT = 8447;

const server = newServer("server");
appendFileSync(`${server.folder}/data/holdfast.toml`, `[calls]\nlisten = "${server.host}:${MEDIA_PORT}"\n`);
await server.serve();
const [office, branch] = [await openOffice(), await openOffice()];
const { olivia, marc, li, channel } = await setUp(server);
const openDirect = async (one, other) => (await ask(one.token, "POST", "/channels/direct", { user_id: other.user.id })).channel;
const direct = await openDirect(olivia, li);
const [en, zh] = [olivia.t, li.t];
server.command("calls", "enable");
await Promise.all([olivia.open(office, server, direct), li.open(branch, server, direct)]);

/** After so long the server ends an empty call anyway. */
const EMPTY_MS = 30_000;
const callIn = async ({ id }) => (await ask(li.token, "GET", "/calls")).items.find(({ channel_id }) => channel_id === id);

async function endsCall(conversation, action) {
  const startedMs = Date.now();
  await action();
  await until("the end of the call", async () => !(await callIn(conversation)));
  assert.ok(Date.now() - startedMs < EMPTY_MS, "the call has only timed out");
}

async function openTab(person, { id }) {
  const tab = new Caller({ locale: person.locale, page: await person.page.context().newPage() });
  await tab.page.goto(`${server.url}/c/${id}`);
  return tab;
}

step("closing the caller's tab stops the ringing", async () => {
  const tab = await openTab(olivia, direct);
  await tab.start();
  await li.button(zh.calls.ring.answer).waitFor();
  await endsCall(direct, () => tab.page.close());
  await li.reads(zh.calls.card.missed);
});

step("a caller whose media port is blocked stops the ringing, and is still muted at the next attempt", async () => {
  const restore = branch.drop(`dport ${MEDIA_PORT}`);
  await li.press(zh.call.start);
  await li.control("mute");
  await olivia.button(en.calls.ring.answer).waitFor();
  await endsCall(direct, () => li.page.getByRole("alert").filter({ hasText: `:${MEDIA_PORT}` }).waitFor());
  restore();
  await li.start();
  await olivia.press(en.calls.ring.answer);
  await allHear([olivia, li], [olivia]);
  await li.control("unmute");
  await allHear([olivia, li]);
  await li.control("leave");
});

step("declining while the server is down reaches the caller afterwards", async () => {
  await olivia.start();
  await li.button(zh.calls.ring.decline).waitFor();
  await server.kill();
  await li.press(zh.calls.ring.decline);
  await server.serve();
  await olivia.reads(en.calls.card.declined);
  await li.reads(zh.calls.card.declined);
});

step("a key answers, and the console opens beside the call", async () => {
  await olivia.start();
  await li.button(zh.calls.ring.answer).waitFor();
  await li.page.keyboard.press("Control+Shift+Y");
  await olivia.page.locator(".ch-me").click();
  const [opened] = await Promise.all([olivia.page.context().waitForEvent("page"), olivia.page.getByRole("menuitem", { name: en.nav.console }).click()]);
  await opened.close();
  await allHear([olivia, li]);
});

step("full screen keeps the controls and incoming calls within reach", async () => {
  const stage = fill(zh.calls.stage, { number: 2 });
  await li.press(stage);
  await li.control("full_screen");
  await li.page.waitForFunction(() => document.querySelector(".vc-call").offsetHeight === innerHeight);
  await ask(marc.token, "POST", `/channels/${(await openDirect(marc, li)).id}/calls`, {});
  await li.button(zh.calls.ring.decline).waitFor();
  await screen(li.page, "calls-full-screen");
  await li.press(zh.calls.ring.decline);
  await li.press(stage);
  await li.page.waitForFunction(() => !document.fullscreenElement);
});

step("the bar keeps its title on a phone in landscape", async () => {
  await li.page.setViewportSize({ width: 780, height: 340 });
  const { width, height } = await li.page.locator(".vc-bar .vc-text").boundingBox();
  assert.ok(width > height, `${width} by ${height} pixels`);
});

step("the other person sees that media is interrupted", async () => {
  await olivia.press(fill(en.calls.stage, { number: 2 }));
  const restore = branch.drop(`dport ${MEDIA_PORT}`);
  await olivia.page.getByRole("img", { name: en.calls.disconnected }).first().waitFor();
  await olivia.reads(en.calls.status.peer_lost);
  await screen(olivia.page, "calls-peer-lost");
  restore();
  await allHear([olivia, li]);
});

step("a call in another tab leaves the first, and ends when its channel is archived", async () => {
  const tab = await openTab(olivia, channel);
  await tab.reads(en.calls.other_tab.live);
  assert.ok((await tab.page.title()).startsWith(en.calls.title.live));
  await tab.page.keyboard.press("Control+Shift+M");
  await allHear([olivia, li], [li]);
  await tab.press(en.call.start);
  await tab.confirmSwitch();
  await olivia.reads(en.calls.errors.call_in_other_tab);
  await Promise.all([olivia.hasReleasedDevices(), li.hasReleasedDevices()]);
  await endsCall(channel, () => ask(olivia.token, "PATCH", `/channels/${channel.id}`, { archived: true }, { "if-match": `"${channel.version}"` }));
  await tab.page.close();
});

step("what happens while a page is cut off holds when it returns: the host's mute, and a hang-up on another device", async () => {
  const { channel: room } = await ask(olivia.token, "POST", "/channels", { kind: "private", name: "room", member_ids: [li.user.id] });
  await Promise.all([olivia, li].map(({ page }) => page.goto(`${server.url}/c/${room.id}`)));
  await olivia.start();
  await li.join();
  await olivia.press(fill(en.calls.stage, { number: 2 }));
  await allHear([olivia, li]);
  const whileCutOff = async (action) => {
    const restore = branch.drop("to all");
    await olivia.page.locator(".vc-people li", { hasText: li.name }).waitFor({ state: "detached" });
    await action();
    restore();
  };
  await whileCutOff(() => olivia.control("mute_all"));
  await li.reads(zh.calls.errors.muted_by_moderator);
  await allHear([olivia, li], [olivia]);
  await li.control("unmute");
  await allHear([olivia, li]);
  await whileCutOff(async () => {
    const phone = new Caller({ token: li.token, locale: li.locale, name: li.name, hertz: li.hertz });
    await phone.open(office, server, room);
    await phone.join();
    await phone.hears(olivia);
    await phone.control("leave");
    await phone.page.context().close();
  });
  await li.reads(zh.calls.errors.joined_elsewhere);
  await li.hasReleasedDevices();
  await olivia.control("leave");
});

step("the host's mute and the last device outlast a restart, and an order during one is given again", async () => {
  const { channel: room } = await ask(olivia.token, "POST", "/channels", { kind: "private", name: "restart", member_ids: [li.user.id] });
  await Promise.all([olivia, li].map(({ page }) => page.goto(`${server.url}/c/${room.id}`)));
  await olivia.start();
  await li.join();
  await olivia.press(fill(en.calls.stage, { number: 2 }));
  await allHear([olivia, li]);
  const isMutedByHost = async () => {
    await li.reads(zh.calls.errors.muted_by_moderator);
    await allHear([olivia, li], [olivia]);
    await li.control("unmute");
    await allHear([olivia, li]);
  };
  await server.kill();
  await olivia.control("mute_all");
  await server.serve();
  await isMutedByHost();

  const position = async () => (await ask(olivia.token, "GET", "/channels")).pos;
  const before = await position();
  let restore = branch.drop("to all");
  await olivia.control("mute_all");
  await until("the order in the log", async () => (await position()) !== before);
  await server.kill();
  await server.serve();
  restore();
  await isMutedByHost();

  const phone = new Caller({ token: li.token, locale: li.locale, name: li.name, hertz: li.hertz });
  await phone.open(office, server, room);
  restore = branch.drop("to all");
  await phone.join();
  await phone.hears(olivia);
  const restoreOffice = office.drop("to all");
  await server.kill();
  await server.serve();
  restore();
  await li.reads(zh.calls.errors.joined_elsewhere);
  await li.hasReleasedDevices();
  restoreOffice();
  await olivia.page.locator('.vc-bar[data-status="connected"]').waitFor();
  await phone.hears(olivia);
  await Promise.all([phone, olivia].map((one) => one.control("leave")));
  await phone.page.context().close();
});

step("the caller of a group learns that everyone has declined", async () => {
  const { channel: group } = await ask(olivia.token, "POST", "/channels/group", { user_ids: [marc.user.id, li.user.id] });
  await olivia.page.goto(`${server.url}/c/${group.id}`);
  await olivia.start();
  await li.button(zh.calls.ring.decline).waitFor();
  assert.ok((await li.page.title()).startsWith(`📞 ${olivia.name}`));
  await li.page.keyboard.press("Control+Shift+D");
  await until("the ringback", olivia.rings);
  await call(marc.token, "POST", `/channels/${group.id}/calls/${(await callIn(group)).id}/decline`);
  await olivia.reads(en.calls.status.declined);
  await until("silence", async () => !(await olivia.rings()));
});
