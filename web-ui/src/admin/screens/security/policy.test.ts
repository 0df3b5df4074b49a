import { expect, test } from "vitest";
import { buildPolicy, isValidName, splitNames, toRegistryFile } from "./policy";

const options = { app: "https://chat.lan", origins: [], cas: ["QUJD"], names: [], autostart: false };

test("a CA is always limited by both names and addresses", () => {
  const limits = (names: string[]) =>
    buildPolicy({ ...options, names }).CACertificatesWithConstraints?.[0]?.constraints;
  expect(limits([])).toEqual({ permitted_dns_names: ["localhost"], permitted_cidrs: ["127.0.0.1/32", "::1/128"] });
  expect(limits(["10.1.0.0/16", "fd00::1"])?.permitted_cidrs.slice(0, 2)).toEqual(["10.1.0.0/16", "fd00::1/128"]);
});

test("only names, addresses and ranges are accepted", () => {
  expect(splitNames("chat.lan，node-1\n10.0.0.1 fd00::/8, ::1").map(isValidName)).toEqual(Array(5).fill(true));
  const wrong = ["https://chat.lan", "chat.lan:8443", "*.lan", "10.1", "10.0.0.300", "10.0.0.0/33", "聊天"];
  expect(wrong.filter(isValidName)).toEqual([]);
});

test("the registry file has escaped JSON and numbered lists", () => {
  const file = toRegistryFile(buildPolicy(options));
  expect(file).toContain(String.raw`"WebAppSettings"="[{\"manifest_id\":\"https://chat.lan/\",`);
  expect(file).toContain('\\Microsoft\\Edge\\NotificationsAllowedForUrls]\r\n"1"="https://chat.lan"\r\n');
});
