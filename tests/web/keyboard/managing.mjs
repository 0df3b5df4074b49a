// The tour by keyboard: moderation, programs, and what the organisation decides.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { fill } from "../browser.mjs";
import { menuLink } from "../console-menu.mjs";
import { http } from "../people.mjs";
import {
  as, audited, button, choose, closed, counted, details, dialog, enter, escape, field, focused, gone, list, main,
  message, more, named, opened, page, panel, people, picture, piece, pieceInPlaces, press, reach, room, say, shows, t, type, until,
  use, visit, write,
} from "./tour.mjs";

pieceInPlaces("reports: a report and its decision", async (place) => {
  await say("tom", place.id, "Cheap watches!");
  await place.enter();
  await more(message("watches", place.pane), t.moderation.report_message);
  const report = await opened(t.moderation.report_title);
  await use(report.locator(":checked"), "ArrowDown");
  await use(button(t.moderation.report, report));
  await shows(report, t.moderation.reported);
  await focused(report);
  await escape(report, message("watches", place.pane));
  await use(list.getByRole("button", { name: t.moderation.waiting }));
  const reports = await opened(t.moderation.title);
  await shows(reports, t.moderation.reasons.spam);
  await use(named("checkbox", t.moderation.delete), "Space");
  await picture("reports");
  await use(button(t.moderation.do_it, reports));
  await shows(reports, t.moderation.none_waiting);
  await focused(reports);
  await escape(reports, page.locator(".ch-shell"));
  await shows(place.pane, t.chat.deleted);
});

piece("moderation: somebody kept out, and slow mode", async () => {
  const channel = await room("market");
  await visit("market");
  const tom = { name: "Tom Becker", channel: "market" };
  await details();
  await use(named("combobox", t.moderation.slow), "ArrowDown");
  await until("slow mode", async () => (await as("wei", "GET", `/channels/${channel}`)).channel.slow_seconds > 0);
  const actions = button(fill(t.details.member_actions, tom), panel);
  await use(actions);
  await choose(fill(t.moderation.suspend, tom));
  const suspend = await opened(fill(t.moderation.suspend_title, tom));
  await audited("suspend", "desk");
  await use(button(t.moderation.suspend_confirm, suspend));
  await gone(actions);
  await closed(suspend, panel);
  const readmit = button(fill(t.moderation.readmit_name, tom), panel);
  await use(readmit);
  await closed(readmit, panel);
  assert.deepEqual((await as("tom", "GET", "/moderation")).suspensions, []);
});

/** What a dialog shows only once. The keyboard goes on at `next`. */
async function shownOnce(title, label, next) {
  const shown = await opened(title);
  const text = await named("figure", label, shown).locator("pre").textContent();
  await use(button(t.webhooks.done, shown));
  await closed(shown, next);
  return text;
}

piece("webhooks: a program gets an address, and writes", async () => {
  await room("alarms");
  await visit("alarms");
  await details();
  const add = button(t.webhooks.add, panel);
  await use(add);
  await opened(t.webhooks.new);
  await enter("Zabbix");
  await opened("Zabbix");
  await picture("webhook", "desk");
  const address = await shownOnce("Zabbix", t.webhooks.address, add);
  await http.post(address, { data: { text: "磁盘快满了" } });
  await shows(message("磁盘快满了"), "Zabbix");
});

async function toConsole(name) {
  await use(page.locator(".ch-me"));
  await Promise.all([page.waitForEvent("load"), choose(t.nav.console)]);
  await use(await menuLink(page, name, use));
  await shows(main.locator("h1"), name);
}

async function toChat() {
  await use(page.getByRole("link", { name: t.console.to_chat }));
  await list.waitFor();
}

async function pickChannel(name, within) {
  await reach(named("combobox", t.staff.find_channel, within));
  await type(name);
  await shows(within.getByRole("option", { selected: true }), name);
  await press("Enter");
  await within.getByLabel(fill(t.staff.unpick, { name })).waitFor();
}

piece("programs: a bot, a webhook that hears, and a command", async () => {
  const heard = [];
  const program = createServer(async (request, response) => {
    heard.push(JSON.parse(Buffer.concat(await request.toArray())));
    response.writeHead(200, { "content-type": "application/json", connection: "close" });
    response.end(request.url === "/ship" ? JSON.stringify({ text: "已上线" }) : "");
  }).unref();
  await new Promise((resolve) => program.listen(0, "127.0.0.1", resolve));
  const address = `127.0.0.1:${program.address().port}`;
  const channel = await room("releases");
  await toConsole(t.console.page.integrations);

  await use(button(t.webhooks.bots.new, main));
  const bot = await opened(t.webhooks.bots.new);
  await type("Robo");
  await pickChannel("releases", bot);
  await picture("bot");
  await use(button(t.webhooks.bots.create, bot));
  people.robo = { token: await shownOnce("Robo", t.webhooks.bots.token, button(t.webhooks.bots.new, main)) };
  await say("robo", channel, "Built");

  await use(button(t.programs.new_outgoing, main));
  const outgoing = await opened(t.programs.new_outgoing);
  await focused(named("textbox", t.webhooks.name, outgoing));
  await type("Ear");
  await write(t.programs.url, `http://${address}`, outgoing);
  await pickChannel("releases", outgoing);
  await use(button(t.programs.create, outgoing));
  await shownOnce("Ear", t.programs.secret, button(t.programs.new_outgoing, main));

  await use(button(t.programs.new_command, main));
  const command = await opened(t.programs.new_command);
  await type("ship");
  await write(t.programs.description, "部署", command);
  await write(t.programs.url, `http://${address}/ship`, command);
  await press("Enter");
  await shownOnce("/ship", t.programs.secret, button(t.programs.new_command, main));

  const addresses = named("region", t.programs.addresses);
  await write(t.programs.allowed, address, addresses);
  await use(button(t.common.save, addresses));
  await addresses.locator("button:disabled:not([data-loading])").waitFor();
  await focused(addresses);
  await say("wei", channel, "Ready");
  const arrived = (times) => until("the event", () => heard.filter(({ data }) => data.message?.body === "Ready").length >= times);
  await arrived(1);
  const actions = button(fill(t.webhooks.actions, { name: "Ear" }), main);
  await use(actions);
  await choose(t.programs.replay);
  const replay = await opened(fill(t.programs.replay_of, { name: "Ear" }));
  await picture("replay");
  await use(button(t.programs.replay, replay));
  await closed(replay, actions);
  await arrived(2);

  await toChat();
  await visit("releases");
  await shows(message("Built"), "Robo");
  await button(t.emoji.add, main).waitFor();
  await type("/sh");
  await shows(main.getByRole("option"), "ship");
  await press("Tab");
  await enter("web");
  await shows(named("log", t.slash.answers), "已上线");
  const close = button(fill(t.slash.close, { command: "/ship web" }), main);
  await use(close);
  await closed(close, field());
  program.close();
});

piece("rules: no reading marks, calls by managers only, a limit for each person, and a field on cards", async () => {
  await toConsole(t.console.page.chat);
  const fields = named("region", t.staff.contact_fields);
  await use(button(t.card.add_field, fields));
  await write(t.card.field_name, "工位", fields);
  await press("Enter");
  await until("the field", async () => (await as("wei", "GET", "/settings/cards")).more[0]?.name === "工位");
  await focused(fields);
  for (const name of [t.staff.read_marks_hidden, t.staff.everybody_by_managers]) {
    await use(named("switch", name), "Space");
    await focused(main.getByRole("switch", { name, checked: true }));
  }
  await write(t.staff.messages_per_minute, "90", main);
  await picture("rules");
  await press("Enter");
  await until("the rules", async () => {
    const rules = await as("olivia", "GET", "/settings/chat");
    return rules.read_marks_hidden && rules.everybody_by_managers && rules.messages_per_minute === 90;
  });
  await toChat();
});

// The last one: each of its members is one more stop for Tab in the console.
piece("crowd: calling everybody is asked about, and a member is found by initials", async () => {
  const channel = await room("works");
  // Members who have no password to hash.
  for (let bot = 0; bot < 19; bot += 1) await as("olivia", "POST", "/bots", { name: `Press ${bot}`, channel_ids: [channel] });
  await visit("works");
  await button(counted(t.chat, "people_count", 22), main).waitFor();
  await enter("@all 开会");
  const asked = await opened(t.composer.call_title);
  await audited("everybody");
  await use(button(t.composer.send, asked));
  await closed(asked, field());
  await message("开会").locator("mark").waitFor();
  await details();
  await reach(named("searchbox", t.details.find_member));
  await type("zw");
  await until("only him", async () => /^[^|]*张伟[^|]*$/.test((await panel.locator(".ch-members li").allInnerTexts()).join("|")));
});
