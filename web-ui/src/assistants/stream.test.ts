// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from "vitest";
import { streamLines } from "./stream";

vi.mock("../api/calls", () => ({ me: async () => undefined }));
vi.mock("../../../sdk/typescript/src/backoff", () => ({ backoffMs: () => 0 }));
afterEach(() => void vi.unstubAllGlobals());

const line = (state: string, offset: number, text: string) => `${JSON.stringify({ state, offset, text })}\n`;

/** One byte at a time, which splits lines and characters. */
function streamed(text: string) {
  const bytes = [...new TextEncoder().encode(text)];
  const read = async () => ({ done: bytes.length === 0, value: Uint8Array.from(bytes.splice(0, 1)) });
  return { ok: true, body: { getReader: () => ({ read }) } };
}

async function collect(responses: object[], signal = new AbortController().signal): Promise<string[]> {
  vi.stubGlobal(
    "fetch",
    vi.fn(async () => responses.shift() ?? streamed("")),
  );
  const texts: string[] = [];
  await streamLines({ path: "/api/v1/cases/1/suggestion" }, signal, ({ text }) => texts.push(text));
  return texts;
}

test("lines are assembled, and the last one replaces the text", async () => {
  const text = `${line("writing", 0, "明天")}\n${line("writing", 2, "见")}${line("ended", 0, "再见")}`;
  expect(await collect([streamed(text)])).toEqual(["明天", "明天见", "再见"]);
});

test("a broken stream and a node that is not active are asked again, but not for ever", async () => {
  const standby = Response.json({ code: "not_active" }, { status: 503 });
  const responses = [streamed(line("writing", 0, "half")), standby, streamed(line("ended", 0, "whole"))];
  expect(await collect(responses)).toEqual(["half", "whole"]);
  await expect(collect([])).rejects.toMatchObject({ code: "network" });
  expect(fetch).toHaveBeenCalledTimes(4);
});

test("a refusal and a stop are final", async () => {
  await expect(collect([Response.json({ code: "ai_quota" }, { status: 429 })])).rejects.toMatchObject({
    code: "ai_quota",
  });
  expect(fetch).toHaveBeenCalledOnce();
  await expect(collect([], AbortSignal.abort())).rejects.toThrow();
  expect(fetch).toHaveBeenCalledOnce();
});
