import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import en from "../../../i18n/locales/en.security.json";
import { ACTS, clusterChange, countOf, isRedacted, KINDS, variant } from "./acts";

const SERVER = readFileSync(join(import.meta.dirname, "../../../../../src/admin/routes/organisation/audit.rs"), "utf8");
const listed = (name: string) =>
  [...(SERVER.split(`const ${name}: &[&str] =`)[1]?.split("];")[0] ?? "").matchAll(/"(.*?)"/g)].map(
    (found) => found[1],
  );

test("every act that the server tells of can be chosen here, has a name and a sentence", () => {
  const here = Object.entries(ACTS).flatMap(([group, acts]) => acts.map((act) => `${group}.${act}`));
  expect(here.toSorted()).toEqual(listed("ACTIONS").toSorted());
  for (const act of here) {
    expect(en.security.act).toHaveProperty(act);
    expect(en.security.did).toHaveProperty(act);
  }
  expect(KINDS.toSorted()).toEqual(listed("KINDS").toSorted());
});

test("a sentence says more where the record does", () => {
  const act = { index: 1, at_ms: 1, address: "", target_kind: "user", target_id: "1", actor_id: "7" };
  const sides = { before: { disabled: false }, after: { disabled: true } };
  expect(variant({ ...act, action: "user.update", ...sides })).toBe("user.disable");
  expect(variant({ ...act, action: "user.update", before: { role: "a" }, after: { role: "b" } })).toBe("user.update");
  expect(variant({ ...act, action: "session.revoke", before: { user_id: "7" } })).toBe("session.sign_out");
  for (const name of ["user.disable", "user.enable", "session.sign_out", "member.leave", "certificate.own"])
    expect(en.security.did).toHaveProperty(name);
});

test("sums and removals are counted, and a hidden channel name is recognised", () => {
  const act = (action: string, after: Record<string, unknown>) => ({
    index: 1,
    at_ms: 1,
    address: "",
    target_kind: "settings",
    target_id: "0",
    action,
    after,
  });
  expect(countOf(act("session.failed", { count: 7, attempts: [] }))).toBe(7);
  expect(countOf(act("files.remove", { files: ["a", "b"], uses: 5 }))).toBe(2);
  expect(variant(act("files.remove", { files: [], uses: 0 }))).toBe("files.purge");
  expect(isRedacted(act("channel.create", { kind: "private", name: "" }))).toBe(true);
  expect(isRedacted(act("channel.create", { kind: "private", name: "board" }))).toBe(false);
});

test("a change of the cluster says what was changed", () => {
  const act = (text: string) => ({
    ...{ index: 1, at_ms: 1, address: "", target_kind: "pair", target_id: "2" },
    action: "pair.cluster_changed",
    after: { text },
  });
  const texts = ["node 2 is drained", "node 2 is in zone node 1 has no zone", "no zone is preferred", "something new"];
  const variants = texts.map((text) => variant(act(text)));
  expect(variants).toEqual(["cluster.drained", "cluster.zone", "cluster.none_preferred", "pair.cluster_changed"]);
  for (const name of variants) expect(en.security.did).toHaveProperty(name);
  const invited = { ...act("invitation 0a1b for the replacement of node 2"), action: "pair.invited" };
  expect([variant(invited), clusterChange(invited)?.value]).toEqual(["cluster.invited_replacement", "0a1b"]);
  expect(variant({ ...act("its removal was ordered"), action: "pair.left" })).toBe("cluster.removal");
  expect(clusterChange(act("zone 上海 is preferred"))?.value).toBe("上海");
});
