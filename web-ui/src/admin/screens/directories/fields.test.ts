import { expect, test } from "vitest";
import type { Settings } from "./calls";
import { settingsOf } from "./fields";

const PRESET = { kind: "openldap", urls: [], tries: 3, id_attribute: "entryUUID" } as unknown as Settings;

test("lists and numbers are read from text, and the secret is no setting", () => {
  const typed = { urls: " ldaps://a，ldaps://b ", tries: "", secret: "hidden" };
  expect(settingsOf(PRESET, undefined, typed, [])).toEqual({
    kind: "openldap",
    urls: ["ldaps://a", "ldaps://b"],
    tries: 0,
    groups: [],
  });
});

test("what was not touched stays to the letter, or the server would ask for the secret again", () => {
  expect(settingsOf(PRESET, { ...PRESET, ca_pem: "pem\n" }, { name: "Corp" }, []).ca_pem).toBe("pem\n");
});

test("what was typed for another kind is not sent", () => {
  expect(settingsOf({ ...PRESET, kind: "oidc" }, undefined, { base: "dc=a" }, [])).not.toHaveProperty("base");
});
