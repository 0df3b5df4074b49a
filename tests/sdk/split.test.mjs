// Both nodes of a pair give the same seq to different messages, and a client has followed the side that loses.
import assert from "node:assert/strict";
import { until } from "../web/machines.mjs";
import { Pair } from "./installation.mjs";
import { scratchPath } from "./node.mjs";
import { numbered, suite } from "./suite.mjs";

const each = suite(new Pair());

async function forceOver(from, to) {
  await from.stop();
  await to.serve();
  await to.json(["promote", "--force", "--yes"]);
}

each.everywhere("a client of a replaced history gets each message once", async (context) => {
  const { installation, adapter, user, open, together } = context;
  const [loser, winner] = installation.nodes;
  // The page stays open, and the others start again from their storage.
  const storage = adapter.isBrowser ? undefined : scratchPath();
  const first = await open({ storage });
  await first.call("start");
  await user.say("shared");
  await together(() => winner.stop());
  const stale = await user.say("tail");
  await until("the tail", () => first.bodies(user.channel).includes("tail"));
  if (storage) await first.call("close");
  await together(() => forceOver(loser, winner));
  for (const body of numbered(5)) await user.say(body);
  await together(() => loser.serve());
  await until("the merge", async () => (await user.history()).includes("tail"));

  const second = storage ? await open({ storage }) : first;
  await second.call("start");
  await user.say("end");
  await until("the catch-up", () => second.bodies(user.channel).includes("end"));
  const bodies = [...new Set([first, second])].flatMap((client) => client.bodies(user.channel));
  assert.deepEqual(bodies, ["shared", "tail", ...numbered(5), "end"]);
  assert.equal(second.events.find(({ event }) => event === "resync")?.reason, "history_replaced");

  const calls = [["delete"], ["edit", "x"], ["react", "👍"], ["unreact", "👍"], ["markRead"], ["openThread"]];
  for (const [call, ...rest] of calls)
    await assert.rejects(second.call(call, stale, ...rest), { code: "message_mismatch" });
  const quote = { quote_seq: stale.seq, quote_id: stale.id };
  await assert.rejects(second.call("send", user.channel, "x", quote), { code: "message_mismatch" });
  assert.deepEqual(await user.history(), ["shared", ...numbered(5), "tail", "end"]);
});
