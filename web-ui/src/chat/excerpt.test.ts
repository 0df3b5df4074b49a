import { expect, test } from "vitest";
import type { Message } from "../api/types";
import { excerpt, lineOf } from "./excerpt";

test.each([
  ["**Ready** for _today_", "Ready for today"],
  ["- one\n- two", "one two"],
  ["> 会议纪要\n\n见[链接](https://example.test/a)", "会议纪要 见链接"],
  ["```sh\nls -l\n```", "ls -l"],
  ["call f[0](x)", "call f[0](x)"],
  ["snake_case_name and 2*3*4", "snake_case_name and 2*3*4"],
  ["*a*_b c_ and * d * and *e *", "ab c and * d * and *e *"],
])("%j reads %j", (body, line) => expect(excerpt(body)).toBe(line));

test("a long message is cut between characters", () => {
  expect(excerpt("😀".repeat(300))).toBe(`${"😀".repeat(200)}…`);
});

test("a message without a word says what was sent", () => {
  const t = ((key: string, { count }: { count: number }) => `${key} ${count}`) as unknown as Parameters<
    typeof lineOf
  >[1];
  const line = (body: string, ...kinds: string[]) =>
    lineOf({ body, files: kinds.map((media_type) => ({ media_type })) } as Message, t);
  expect(line("", "image/png", "image/jpeg")).toBe("chat.sent_pictures 2");
  expect(line("", "image/png", "text/plain")).toBe("chat.sent_files 2");
  expect(line("**see**", "image/png")).toBe("see");
});
