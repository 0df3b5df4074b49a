// @vitest-environment happy-dom
import { expect, test } from "vitest";
import type { User } from "../api/types";
import { askedAt } from "./asked";
import { nameFor, stillIn } from "./chosen";

const first = { user_id: "1", name: "张伟" };
const ann = { user_id: "3", name: "Ann" };

test("a choice ends when its name leaves the text", () => {
  expect(stillIn("请@张伟看 @Ann", [first, ann])).toEqual([first, ann]);
  expect(stillIn("张伟 `@张伟` @Anna", [first, ann])).toEqual([]);
});

test("a second person with the same name is written by username", () => {
  const user = (id: string) => ({ id, username: `zhangwei${id}`, display_name: "张伟" }) as User;
  expect([nameFor(user("2"), []), nameFor(user("1"), [first])]).toEqual(["张伟", "张伟"]);
  expect(nameFor(user("2"), [first])).toBe("zhangwei2");
});

test("people are offered only where an @ can mention them", () => {
  const word = (text: string) => askedAt(text, text.length)?.word;
  expect(["API@刘", "> quote\n@li"].map(word)).toEqual(["刘", "li"]);
  for (const text of ["https://x.example/@li", "> @li", "joe@li"]) expect(word(text), text).toBeUndefined();
});
