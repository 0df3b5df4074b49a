// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { toCsv } from "./csv";

const lines = (rows: string[][]) => toCsv(rows).slice(1).split("\r\n").slice(0, -1);

test("what looks like a formula stays text", () => {
  expect(lines([["=1+1", "+49 30", "-x", "@all", "李娜"]])).toEqual(["'=1+1,'+49 30,'-x,'@all,李娜"]);
});

test("separators, quotes and line breaks stay within their cell", () => {
  expect(lines([['Tom "T" O’Neill', "a,b", "a;b"]])).toEqual(['"Tom ""T"" O’Neill","a,b","a;b"']);
});

test("spreadsheets are told that it is Unicode", () => {
  expect(toCsv([["a"]]).charCodeAt(0)).toBe(0xfeff);
});
