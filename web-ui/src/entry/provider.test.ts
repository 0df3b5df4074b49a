// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from "vitest";
import { finish, takeBegun } from "./provider";

const BEGUN = { provider_id: "7", state: "s", nonce: "n", verifier: "v", wanted: "/" };

afterEach(() => vi.unstubAllGlobals());

test.each([
  [null, "state=s&code=c", "provider_not_begun"],
  [BEGUN, "code=c", "provider_not_begun"],
  [BEGUN, "state=other&code=c", "provider_not_begun"],
  [BEGUN, "state=s&error=access_denied", "provider_denied"],
  [BEGUN, "state=s&error=invalid_scope&code=c", "provider_refused"],
  [BEGUN, "state=s", "provider_refused"],
])("an answer that is no yes to this tab never reaches the server (%#)", async (begun, answer, code) => {
  const fetch = vi.fn();
  vi.stubGlobal("fetch", fetch);
  await expect(finish(begun, new URLSearchParams(answer), "")).rejects.toMatchObject({ code });
  expect(fetch).not.toHaveBeenCalled();
});

test("what was begun serves once", () => {
  sessionStorage.setItem("holdfast.provider", JSON.stringify(BEGUN));
  expect([takeBegun(), takeBegun()]).toEqual([BEGUN, null]);
});
