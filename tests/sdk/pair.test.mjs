import assert from "node:assert/strict";
import { callCases } from "./cases/calls.mjs";
import { eventCases, outboxCases } from "./cases/delivery.mjs";
import { failoverCases, uploadCase } from "./cases/failover.mjs";
import { leaveBotCase } from "./cases/presses.mjs";
import { Pair } from "./installation.mjs";
import { problem } from "./proxy.mjs";
import { suite } from "./suite.mjs";

const each = suite(new Pair());
for (const define of [callCases, outboxCases, eventCases, failoverCases, leaveBotCase]) define(each);

each("a standby's 401 is ignored", async ({ installation, user, open, fault, together }) => {
  const client = await open({ token: undefined, tokens: [user.token] });
  await client.call("me");
  const standby = await together(() => installation.leader());
  await together(() => installation.switchOver());
  let refusals = 0;
  fault(({ node }, forward) => (node === standby && ++refusals ? problem(401, "unauthenticated") : forward()));
  await client.call("me");
  assert(refusals > 0);
  assert.deepEqual(client.tokens, [user.token]);
});

uploadCase(each, { resumes: true });
