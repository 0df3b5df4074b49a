// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test, vi } from "vitest";

const fetch = vi.fn(async (_url: string, _init?: RequestInit) => new Response(null, { status: 204 }));
let listening: ReturnType<typeof vi.spyOn>;

function removeListeners(): void {
  for (const [name, listener] of listening.mock.calls) window.removeEventListener(name, listener);
}

/** Loads the next page of this tab. */
async function page() {
  removeListeners();
  vi.resetModules();
  const parts = await Promise.all([
    import("../api/session"),
    import("./forget"),
    import("./sign-out"),
    import("../store/keep"),
  ]);
  return { ...parts[0], ...parts[1], ...parts[2], ...parts[3] };
}

async function writing(isShared = false) {
  const tab = await page();
  tab.beginSession("hf_first", isShared);
  await tab.resumeAs("1");
  tab.saveDraft("1", "7", "secret");
  tab.saveDraft("1", "8", "secret too", { seen: { body: "secret too", saved_ms: 1 } });
  return tab;
}

const stored = () => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]);
const logouts = () => fetch.mock.calls.filter(([url]) => url.endsWith("/logout")).map(([, init]) => init?.headers);

beforeEach(() => {
  localStorage.clear();
  sessionStorage.clear();
  fetch.mockReset();
  listening = vi.spyOn(window, "addEventListener");
  vi.stubGlobal("fetch", fetch);
  vi.useFakeTimers({ toFake: ["setTimeout", "Date"] });
  vi.spyOn(performance, "now").mockReturnValue(0);
});

afterEach(() => {
  removeListeners();
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

test("only the device's preferences outlast a session, whatever is written late", async () => {
  const tab = await writing();
  localStorage.setItem("holdfast.locale", "en");
  localStorage.setItem("holdfast.new-feature", "secret");
  tab.setToken(null, "expired");
  tab.saveDraft("1", "7", "secret, late");
  tab.beginSession("hf_second", false);
  tab.saveDraft("1", "7", "secret, later");
  expect(stored()).not.toContain("secret");
  expect(localStorage.getItem("holdfast.locale")).toBe("en");
});

test("what the server lacks returns for the same user", async () => {
  const tab = await writing();
  tab.setToken(null, "expired");
  expect(tab.heldUnsent.get()).toEqual({ messages: 0, drafts: 1, files: 0 });
  tab.beginSession("hf_second", false);
  await tab.resumeAs("1");
  expect([tab.loadDraft("1", "7"), tab.heldUnsent.get().drafts]).toEqual(["secret", 0]);
});

test("an end that is found at the next page load holds nothing for another user", async () => {
  await writing();
  const tab = await page();
  tab.setToken(null, "expired");
  expect(tab.heldUnsent.get().drafts).toBe(1);
  tab.beginSession("hf_second", false);
  await tab.resumeAs("2");
  expect([tab.loadDraft("1", "7"), stored().includes("secret")]).toEqual(["", false]);
});

test("a tab holds its own draft although another tab has emptied the storage", async () => {
  const tab = await writing();
  localStorage.clear();
  window.dispatchEvent(new StorageEvent("storage", { key: "holdfast.token" }));
  expect([tab.getToken(), tab.heldUnsent.get().drafts]).toEqual([null, 1]);
});

test("a tab that learns late of the end leaves the next session alone", async () => {
  const tab = await writing();
  localStorage.setItem("holdfast.token", "hf_second");
  localStorage.setItem("holdfast.draft.2.7@tab", "{}");
  tab.setToken(null, "expired");
  expect([tab.getToken(), Object.keys(localStorage).sort()]).toEqual([
    "hf_second",
    ["holdfast.draft.2.7@tab", "holdfast.token"],
  ]);
});

test("a sign-out without a connection is finished by the next page, which is not signed in", async () => {
  const first = await writing();
  fetch.mockRejectedValue(new TypeError("offline"));
  first.signOut();
  await first.finishSignOuts();
  expect([first.unfinishedSignOut.get(), first.heldUnsent.get().drafts]).toEqual(["browser", 0]);
  fetch.mockReset();
  const next = await page();
  await next.finishSignOuts();
  expect([next.getToken(), logouts()]).toEqual([null, [{ authorization: "Bearer hf_first" }]]);
  expect(stored()).not.toContain("hf_first");
});

test("a shared computer stores nothing, and keeps the session over a reload", async () => {
  await writing(true);
  window.dispatchEvent(new Event("pagehide"));
  expect(stored()).not.toMatch(/hf_first|secret/);
  const next = await page();
  expect([next.getToken(), next.loadDraft("1", "7")]).toEqual(["hf_first", "secret"]);
  expect([Object.keys(localStorage), Object.keys(sessionStorage)]).toEqual([[], ["holdfast.shared.used"]]);
});

test("what a closed tab of a shared computer has stored cannot be read", async () => {
  await writing(true);
  window.dispatchEvent(new Event("pagehide"));
  window.name = "";
  const next = await page();
  expect([next.getToken(), next.loadDraft("1", "7")]).toEqual([null, ""]);
});

test("a tab of a shared computer that returns from another site ends its session", async () => {
  await writing(true);
  window.dispatchEvent(new Event("pagehide"));
  vi.setSystemTime(Date.now() + 3_000);
  const next = await page();
  await next.finishSignOuts();
  expect([next.getToken(), logouts().length, window.name]).toEqual([null, 1, ""]);
});
