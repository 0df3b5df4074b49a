// @vitest-environment happy-dom
import { act } from "react";
import { createRoot } from "react-dom/client";
import { expect, test, vi } from "vitest";
import { Paper } from "./Paper";

test("the page is kept from being printed exactly while there is a sheet", () => {
  vi.stubGlobal("IS_REACT_ACT_ENVIRONMENT", true);
  const root = createRoot(document.createElement("div"));
  const hidesPageWith = (...sheets: string[]) => {
    act(() => root.render(sheets.map((text) => <Paper key={text}>{text}</Paper>)));
    return document.documentElement.classList.contains("hf-has-paper");
  };
  expect([hidesPageWith("a"), hidesPageWith("a", "b"), hidesPageWith("b")]).toEqual([true, true, true]);
  expect(hidesPageWith()).toBe(false);
});
