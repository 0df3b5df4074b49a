// The settings of a directory as fields of a form. An empty one means the preset of its kind.
import { useWords } from "../../words";
import type { Settings } from "./calls";

export type Kind = Settings["kind"];
export type Field = Exclude<keyof Settings, "kind" | "groups" | "accounts"> | "secret";
/** What somebody typed, as they typed it. */
export type Typed = Partial<Record<Field, string>>;

const FOLDED_LDAP = [
  "people_filter",
  "disabled_filter",
  "groups_base",
  "groups_filter",
  "id_attribute",
  "username_attribute",
  "display_name_attribute",
  "mail_attribute",
  "member_attribute",
  "group_name_attribute",
  "domains",
  "sync_seconds",
  "tries",
  "tries_minutes",
] as const;
const FOLDED_OIDC = [
  "scopes",
  "username_attribute",
  "display_name_attribute",
  "mail_attribute",
  "member_attribute",
] as const;

/** Those that most companies leave as they are. */
export const foldedFields = (kind: Kind) => (kind === "oidc" ? FOLDED_OIDC : FOLDED_LDAP);

export const asText = (value: unknown): string => (Array.isArray(value) ? value.join(" ") : String(value || ""));

/** Settings with what was typed laid over those that are held. The preset tells which are lists and which are numbers. */
export function settingsOf(
  preset: Settings,
  held: Settings | undefined,
  typed: Typed,
  groups: Settings["groups"],
): Settings {
  const { kind } = preset;
  const shown = [
    "name",
    "urls",
    "ca_pem",
    "account",
    "sign_in_group",
    ...(kind === "oidc" ? ["domains" as const] : ["base" as const]),
    ...foldedFields(kind),
  ] as const;
  const changed = shown.flatMap((field): [Field, unknown][] => {
    const text = typed[field]?.trim();
    if (text === undefined) return [];
    if (Array.isArray(preset[field])) return [[field, text.split(/[\s,，;；、]+/).filter(Boolean)]];
    return [[field, typeof preset[field] === "number" ? Number(text) : text]];
  });
  return { ...held, ...Object.fromEntries(changed), kind, groups } as Settings;
}

/** OpenID Connect has other names for some of the fields. */
export function useFieldWords(kind: Kind) {
  const words = useWords();
  const find = (key: string) =>
    (kind === "oidc" && words(`directories.oidc.${key}`)) || words(`directories.field.${key}`);
  return { label: (field: Field) => find(field) ?? field, hint: (field: Field) => find(`${field}_hint`) };
}

export const EXAMPLES: Record<Kind, Typed> = {
  active_directory: { urls: "ldaps://dc1.example.lan", account: "chat@example.lan", base: "DC=example,DC=lan" },
  openldap: {
    urls: "ldaps://ldap.example.lan",
    account: "cn=chat,dc=example,dc=lan",
    base: "ou=people,dc=example,dc=lan",
  },
  freeipa: {
    urls: "ldaps://ipa.example.lan",
    account: "uid=chat,cn=sysaccounts,cn=etc,dc=example,dc=lan",
    base: "cn=users,cn=accounts,dc=example,dc=lan",
  },
  oidc: { urls: "https://cloud.example.lan/realms/staff" },
};
