import { expect, test } from "vitest";
import { agree, NONE } from "./agree";

const at = (body: string, saved_ms: number) => ({ body, saved_ms });

test.each([
  ["nothing anywhere", { text: "" }, NONE, "same"],
  ["written here", { text: "午饭" }, NONE, "save"],
  ["written on another device", { text: "" }, at("午饭", 5), "take"],
  ["gone on with here", { text: "午饭吃什么", seen: at("午饭", 5) }, at("午饭", 5), "save"],
  ["gone on with there", { text: "午饭", seen: at("午饭", 5) }, at("晚饭", 6), "take"],
  ["sent there", { text: "午饭", seen: at("午饭", 5) }, NONE, "take"],
  ["sent here", { text: "", seen: at("午饭", 5) }, at("午饭", 5), "save"],
  ["taken away there again", { text: "午饭" }, at("", 7), "save"],
  ["sent there, written on here", { text: "午饭呢", seen: at("午饭", 5) }, NONE, "save"],
  ["written on both", { text: "午饭" }, at("晚饭", 6), "ask"],
  ["changed on both", { text: "午饭呢", seen: at("午饭", 5) }, at("晚饭", 6), "ask"],
  ["the one begins with the other", { text: "午饭吃什么" }, at("午饭", 6), "save"],
  ["the other begins with the one", { text: "午饭" }, at("午饭吃什么", 6), "take"],
  ["an answer that was lost", { text: "", seen: at("午", 5), sent: "午饭" }, at("午饭", 6), "save"],
])("%s", (_, here, there, step) => {
  expect(agree(here, there)).toBe(step);
});
