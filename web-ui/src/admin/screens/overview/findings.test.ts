import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import en from "../../../i18n/locales/en.overview.json";
import { FINDINGS, titleNames } from "./findings";

const SERVER = readFileSync(join(import.meta.dirname, "../../../../../src/admin/overview/finding.rs"), "utf8");

test("every finding of the server has texts and leads to a page", () => {
  const variants = SERVER.split("enum FindingCode {")[1]?.split("\n}")[0] ?? "";
  const codes = [...variants.matchAll(/^ {4}(\w+),$/gm)].map(([, name = ""]) =>
    name.replace(/\B[A-Z]/g, "_$&").toLowerCase(),
  );
  expect(Object.keys(FINDINGS).toSorted()).toEqual(codes.toSorted());
  expect(Object.keys(en.overview.finding).toSorted()).toEqual(codes.toSorted());
});

test("a title names a few, and no files", () => {
  const names = ["a", "b", "c", "d", "e"];
  expect(titleNames({ code: "restore_phones", names }, ", ")).toBe("a, b, c…");
  expect(titleNames({ code: "restore_phones", names: names.slice(0, 3) }, "、")).toBe("a、b、c");
  expect(titleNames({ code: "files_missing", names }, ", ")).toBe("");
});
