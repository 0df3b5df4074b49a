import assert from "node:assert/strict";
import { callCases } from "./cases/calls.mjs";
import { eventCases, outboxCases } from "./cases/delivery.mjs";
import { failoverCases, uploadCase } from "./cases/failover.mjs";
import { pressFailoverCase } from "./cases/presses.mjs";
import { Cluster } from "./installation.mjs";
import { suite } from "./suite.mjs";

const each = suite(new Cluster());
for (const define of [callCases, outboxCases, eventCases, failoverCases, pressFailoverCase]) define(each);

each.everywhere("a read carries the position of the last write", async ({ user, open, fault }) => {
  let written;
  let after;
  fault(async ({ method, headers }, forward) => {
    const response = await forward();
    if (method === "POST") written = response.headers["holdfast-pos"];
    else after = headers["holdfast-after"];
    return response;
  });
  const client = await open();
  await client.call("send", user.channel, "one");
  await client.call("history", user.channel, {});
  assert(BigInt(after) >= BigInt(written));
});

uploadCase(each, { resumes: false });
