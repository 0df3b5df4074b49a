import { expect, test } from "vitest";
import { guessMake } from "./makes";

test.each([
  ["(Windows NT 10.0; Win64; x64) Chrome/140.0 HuaweiBrowser/12.1", null],
  ["(Linux; Android 10; K) Chrome/140.0 Mobile", "android"],
  ["(Linux; Android 14; SM-S911B) Chrome/140.0 Mobile", "samsung"],
  ["(Linux; Android 12; HarmonyOS; NOH-AN00) HuaweiBrowser/15.0 Mobile", "huawei"],
  ["(Phone; OpenHarmony 5.0; Android 10) ArkWeb/4.1 Mobile HuaweiBrowser/5.0", "harmony"],
  ["(iPhone; CPU iPhone OS 18_0 like Mac OS X) Mobile", "iphone"],
])("the make of %s is %s", (agent, make) => expect(guessMake(agent)).toBe(make));
