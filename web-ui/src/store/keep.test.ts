// @vitest-environment happy-dom
import { beforeEach, expect, test, vi } from "vitest";

/** The module as another tab loads it; a reload is a page that ends and one that begins with the same session storage. */
async function page() {
  vi.resetModules();
  return import("./keep");
}
const end = () => window.dispatchEvent(new Event("pagehide"));

beforeEach(() => {
  localStorage.clear();
  sessionStorage.clear();
});

test("a tab finds its own draft after a reload, whatever other tabs wrote", async () => {
  const first = await page();
  first.saveDraft("1", "7", "a long draft");
  const second = await page();
  second.saveDraft("1", "7", "ok");
  second.saveDraft("1", "7", "");
  expect(first.loadDraft("1", "7")).toBe("a long draft");
});

test("the draft of a tab that is gone waits in the next one, once", async () => {
  (await page()).saveDraft("1", "7", "half a thought");
  const next = await page();
  expect([next.loadDraft("1", "7"), next.loadDraft("1", "71"), next.loadDraft("2", "7")]).toEqual([
    "half a thought",
    "",
    "",
  ]);
  next.saveDraft("1", "7", "half a thought, and the rest");
  next.saveDraft("1", "7", "");
  expect(next.loadDraft("1", "7")).toBe("");
  expect((await page()).loadDraft("1", "7")).toBe("");
});

test("a draft that both go on with is lost in neither", async () => {
  const first = await page();
  first.saveDraft("1", "7", "both");
  const second = await page();
  expect(second.loadDraft("1", "7")).toBe("both");
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 5);
  first.saveDraft("1", "7", "both, first");
  second.saveDraft("1", "7", "");
  expect((await page()).loadDraft("1", "7")).toBe("both, first");
  vi.restoreAllMocks();
});

test("a reload keeps the name of the tab, a copy of it gets its own", async () => {
  const first = await page();
  first.saveDraft("1", "7", "mine");
  end();
  const copy = { ...sessionStorage };
  expect(Object.keys(copy)).toHaveLength(1);
  const again = await page();
  expect(sessionStorage).toHaveLength(0);
  again.saveDraft("1", "7", "mine, changed");
  expect(Object.keys(localStorage)).toHaveLength(1);
});
