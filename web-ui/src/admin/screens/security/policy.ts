// Policy files for Chrome and Edge: they install the app, allow its notifications and trust the built-in CAs.

export interface PolicyOptions {
  /** The origin of the app. */
  app: string;
  /** The origins of all nodes. */
  origins: readonly string[];
  /** CA certificates, as Base64 of DER. */
  cas: readonly string[];
  /** The DNS names, IP addresses and CIDR ranges for which the CAs are trusted. */
  names: readonly string[];
  autostart: boolean;
}

const BROWSER_KEYS = ["Google\\Chrome", "Microsoft\\Edge"];

export const splitNames = (text: string): string[] => text.split(/[\s,，、]+/).filter(Boolean);

const isAddress = (name: string) => /^[\d./]+$|:/.test(name);
const addressBits = (name: string) => (name.includes(":") ? 128 : 32);

export function isValidName(name: string): boolean {
  if (!isAddress(name)) return /^[a-z\d-]+(\.[a-z\d-]+)*$/i.test(name);
  const [, address = "", bits = "0"] = /^(\d+(?:\.\d+){3}|[\da-f]*:[\da-f:]+)(?:\/(\d+))?$/i.exec(name) ?? [];
  return URL.canParse(`https://${address.includes(":") ? `[${address}]` : address}`) && +bits <= addressBits(name);
}

export function buildPolicy({ app, origins, cas, names, autostart }: PolicyOptions) {
  const hosts = names.filter((name) => !isAddress(name));
  const ranges = names.filter(isAddress).map((name) => (name.includes("/") ? name : `${name}/${addressBits(name)}`));
  // Every node's certificate has these names. They also keep both lists from being empty, which would allow everything.
  const constraints = {
    permitted_dns_names: [...new Set([...hosts, "localhost"])],
    permitted_cidrs: [...new Set([...ranges, "127.0.0.1/32", "::1/128"])],
  };
  const trusted = cas.map((certificate) => ({ certificate, constraints }));
  return {
    WebAppInstallForceList: [{ url: `${app}/`, default_launch_container: "window", create_desktop_shortcut: true }],
    WebAppSettings: [{ manifest_id: `${app}/`, run_on_os_login: autostart ? "run_windowed" : "allowed" }],
    NotificationsAllowedForUrls: [...new Set([app, ...origins])],
    ...(trusted.length > 0 ? { CACertificatesWithConstraints: trusted } : {}),
  };
}

/** A list of strings is a subkey with numbered values, and any other policy a JSON string. The text is ASCII. */
export function toRegistryFile({ NotificationsAllowedForUrls, ...others }: ReturnType<typeof buildPolicy>): string {
  const value = (name: string | number, text: string) => `"${name}"="${text.replace(/["\\]/g, "\\$&")}"`;
  const sections = BROWSER_KEYS.map((key) => `HKEY_LOCAL_MACHINE\\SOFTWARE\\Policies\\${key}`).flatMap((key) => [
    `[${key}]`,
    ...Object.entries(others).map(([name, policy]) => value(name, JSON.stringify(policy))),
    "",
    `[${key}\\NotificationsAllowedForUrls]`,
    ...NotificationsAllowedForUrls.map((origin, index) => value(index + 1, origin)),
    "",
  ]);
  return ["Windows Registry Editor Version 5.00", "", ...sections, ""].join("\r\n");
}
