// @vitest-environment happy-dom
import { describe, expect, test } from "vitest";
import { accountProblems, NO_ACCOUNT } from "./account";
import { webAddress } from "./address";

describe("a new account", () => {
  const good = { display_name: "林晓雨", username: "xiaoyu", password: "pebble autumn", repeat: "pebble autumn" };
  test("has all its problems named at once", () => {
    expect(accountProblems({ ...NO_ACCOUNT, repeat: "x" }, 10)).toEqual({
      display_name: "invalid_display_name",
      username: "invalid_username",
      password: "password_too_short",
      repeat: "password_mismatch",
    });
    expect(accountProblems(good, 10)).toEqual({});
  });
  test("has a user name as the server takes it, of any script", () => {
    const names = { 晓雨: true, "Ann.Lee": true, a: false, "-ann": false, "ann lee": false, "a@b.c": false };
    for (const [username, fits] of Object.entries(names)) {
      expect(accountProblems({ ...good, username }, 10).username === undefined, username).toBe(fits);
    }
    expect(
      accountProblems({ ...good, username: "pebble.autumn", password: "Pebble.Autumn", repeat: "Pebble.Autumn" }, 10),
    ).toEqual({
      password: "password_is_username",
    });
  });
});

test.each([
  ["https://chat.example.lan", "https://chat.example.lan"],
  [" Chat.Example.lan:8443/ ", "https://chat.example.lan:8443"],
  ["http://10.0.0.5:8080", "http://10.0.0.5:8080"],
  ["https://[fd00::5]:8443", "https://[fd00::5]:8443"],
  ["https://chat.example.lan/setup", null],
  ["ftp://chat.example.lan", null],
  ["我们的聊天 服务器", null],
  ["", null],
])("the address %j is %j", (typed, address) => expect(webAddress(typed)).toBe(address));
