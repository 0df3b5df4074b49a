// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { validAt, withSite } from "../chat/site-search";
import { agree, NONE } from "../drafts/agree";
import { placeOf } from "../links/places";
import { draftIn, saveDraft } from "../store/keep";
import * as calls from "./calls";
import { noteAnswer, position } from "./position";
import { getToken, setToken } from "./session";
import { enterSite, leaveSite } from "./site";

beforeEach(() => {
  enterSite(0);
  setToken("token");
});
afterEach(() => vi.unstubAllGlobals());

test("requests in flight and in a queue fail when the page leaves its site", async () => {
  const fetch = vi.fn((_: string, __: RequestInit) => new Promise(() => {}));
  vi.stubGlobal("fetch", fetch);
  noteAnswer(new Response(null, { headers: { "holdfast-pos": "9" } }), undefined);
  const queue = calls.markRead("1", 5).catch(() => calls.markRead("1", 6));
  leaveSite();
  await expect(queue).rejects.toMatchObject({ code: "network" });
  enterSite(1);
  expect(fetch.mock.calls.map(([, { headers }]) => new Headers(headers).get("holdfast-site"))).toEqual(["0"]);
  expect(position()).toBeNull();
});

test.each([
  [0, "unauthenticated", null],
  [1, "wrong_site", "token"],
  [undefined, "wrong_site", "token"],
])("a 401 from site %s is %s", async (site, code, token) => {
  vi.stubGlobal("fetch", async (url: string) =>
    url.endsWith("/server")
      ? Response.json({ site, node: { role: "active" } })
      : Response.json({ code: "unauthenticated" }, { status: 401 }),
  );
  await expect(calls.me()).rejects.toMatchObject({ code });
  expect(getToken()).toBe(token);
});

test("message numbers in an address count only at their site", () => {
  const view = { m: 4, panel: "thread-4", picture: "4-9", q: "tea" };
  expect(validAt(withSite(view, 0), 0)).toEqual(view);
  expect(validAt(withSite(view, 0), 1)).toEqual({ q: "tea" });
  expect(withSite(view, null)).toEqual(view);
  const places = ["site=0", "site=1", "id=7-8"].map((more) => placeOf(`https://a/c/7?m=4&${more}`, ["https://a"]));
  expect(places).toEqual(["7-4", null, "id:7-8"]);
});

test("a draft survives a site that lacks it, and does not come back once it has been sent", () => {
  const seen = { body: "half", saved_ms: 1 };
  saveDraft("me", "7", "half", { seen });
  enterSite(1);
  expect(agree(draftIn("me", "7"), NONE)).toBe("save");
  saveDraft("me", "7", "", { seen: NONE });
  enterSite(0);
  expect(agree(draftIn("me", "7"), seen)).toBe("save");
  expect(agree(draftIn("me", "7"), { body: "from the phone", saved_ms: 2 })).toBe("take");
});
