// A call that starts on the losing side of a split pair continues without a click when the pair is reunited.
import { allHear, newRemoteServer, openOffice, setUp, step } from "./callers.mjs";
import { until } from "../machines.mjs";
import { ask, useServer } from "../people.mjs";

const [loser, winner] = [await newRemoteServer("loser"), await newRemoteServer("winner")];
const office = await openOffice();
await loser.serve();
const { olivia, marc, li, channel } = await setUp(loser);
await loser.addStandby(winner);
loser.command("calls", "enable");

step("the call moves to the winner, and a muted microphone stays muted", async () => {
  for (const one of [olivia, li]) await one.open(office, loser, channel);
  const repairs = [loser.drop(`to ${winner.host}`), winner.drop(`to ${loser.host}`), office.drop(`to ${winner.host}`)];
  for (const node of [loser, winner]) await until("both sides to serve", async () => (await node.json(["status"])).role === "active");
  await olivia.start();
  await li.join();
  await allHear([olivia, li]);
  await li.control("mute");
  useServer(winner.url, "");
  for (let count = 0; count < 12; count += 1)
    await ask(marc.token, "POST", `/channels/${channel.id}/messages`, { client_id: crypto.randomUUID(), body: "Meanwhile" });

  for (const repair of repairs) repair();
  for (const one of [olivia, li]) await until("the winner to host", async () => (await one.path())?.address === winner.host);
  await allHear([olivia, li], [olivia]);
  await li.control("unmute");
  await allHear([olivia, li]);
});
