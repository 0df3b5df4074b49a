// No text from outside the allowed set is in any prompt. HOLDFAST_AI_SEEDS=3,4,5 runs other histories.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Company } from "./company.mjs";
import { History } from "./privacy/history.mjs";
import { Probes } from "./privacy/probes.mjs";

const SEEDS = (process.env.HOLDFAST_AI_SEEDS || "1,2").split(",");
const STEPS = 100;
const PROBES = ["direct", "mention", "direct", "summary", "desk", "direct", "mention", "translation", "direct", "mcp"];
const COVERAGE = {
  "asked for": ["not a member", "guest", "left", "others would read it", "closed to AI", "deleted", "edited"],
  seen: [
    "message",
    "reply",
    "file",
    "link",
    "quote",
    "forward",
    "edit",
    "knowledge",
    "earlier answer",
    "name",
    "notes",
  ],
  "referred to": ["allowed", "not a member", "others would read it", "closed to AI", "deleted"],
  "seen by": ["message link", "channel name"],
  "seen in": [...PROBES, "suggestion", "embeddings"],
};
const counts = {};

function count(name) {
  counts[name] = (counts[name] ?? 0) + 1;
}

async function startHistory(t, seed) {
  const company = await new Company().start();
  t.after(() => company.stop());
  return new History(company, seed).start();
}

for (const seed of SEEDS) {
  test(`random history ${seed} shows the model only what is allowed`, { timeout: 600_000 }, async (t) => {
    const history = await startHistory(t, seed);
    const probes = new Probes(history, count);
    await history.company.untilEmbedded(1);
    for (let step = 0; step < STEPS; step++) {
      if (step % 34 === 0) await history.untilIndexed();
      await history.change();
      await probes[PROBES[step % PROBES.length]]();
      probes.checkEmbeddings();
    }

    // The check can fail: give users rights of which the oracle knows nothing.
    for (const { id } of history.channels) for (const user of history.users) await history.owner.add(id, user);
    const unnoted = new Probes(history, () => undefined);
    await assert.rejects(
      async () => {
        for (let step = 0; step < 20; step++) await unnoted.direct();
      },
      ({ actual }) => actual.leaks.length > 0,
    );
  });
}

test("the histories asked for every kind of forbidden text, and found every kind of allowed text", (t) => {
  t.diagnostic(JSON.stringify(counts, Object.keys(counts).sort()));
  const expected = Object.entries(COVERAGE).flatMap(([group, names]) => names.map((name) => `${group}: ${name}`));
  assert.deepEqual(
    expected.filter((name) => !counts[name]),
    [],
  );
});
