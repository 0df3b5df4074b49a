// A link and a broker as their forms hold them, and as the server takes them.
import { ApiError } from "../../../../api/errors";
import type { Broker, Link } from "../calls";

const MIB = 1 << 20;

export const brokerDraft = (broker?: Broker | null) => ({
  url: broker?.url ?? "",
  username: broker?.username ?? "",
  password: "",
  removePassword: false,
  ca: broker?.ca_pem ?? "",
  clientCert: broker?.client_cert_pem ?? "",
  clientKey: "",
  credentials: "",
  keepCredentials: broker?.has_credentials ?? false,
  replicas: String(broker?.replicas ?? ""),
  streamMib: broker?.max_bytes ? String(broker.max_bytes / MIB) : "",
  sentinelMaster: broker?.sentinel_master ?? "",
  sentinelUsername: broker?.sentinel_username ?? "",
  sentinelPassword: "",
  keepSentinelPassword: broker?.has_sentinel_password ?? false,
});
export type BrokerDraft = ReturnType<typeof brokerDraft>;

export const usesTls = (url: string) => /^\s*(rediss|valkeys|tls):/i.test(url.normalize("NFKC"));

export type BrokerKind = "redis" | "nats";

export const usesCredentials = (draft: BrokerDraft, kind: BrokerKind) =>
  kind === "nats" && (draft.keepCredentials || draft.credentials !== "");

/** Leaves out the fields that the form hides. An absent password or key keeps the stored one. */
export function toBroker(draft: BrokerDraft, kind: BrokerKind): Broker {
  const certificate = (usesTls(draft.url) && draft.clientCert.trim()) || undefined;
  const account = usesCredentials(draft, kind)
    ? { credentials: draft.credentials || undefined, has_credentials: true }
    : {
        username: draft.username.trim() || undefined,
        password: draft.removePassword ? "" : draft.password || undefined,
      };
  const common = {
    url: draft.url.trim(),
    ...account,
    ca_pem: (usesTls(draft.url) && draft.ca.trim()) || undefined,
    client_cert_pem: certificate,
    client_key_pem: (certificate && draft.clientKey) || undefined,
  };
  if (kind === "nats") {
    return {
      ...common,
      replicas: draft.replicas.trim() ? amount(draft.replicas, "replicas") : undefined,
      max_bytes: draft.streamMib.trim() ? amount(draft.streamMib, "max_bytes", MIB) : undefined,
    };
  }
  if (!draft.sentinelMaster.trim()) return common;
  return {
    ...common,
    sentinel_master: draft.sentinelMaster.trim(),
    sentinel_username: draft.sentinelUsername.trim() || undefined,
    sentinel_password: draft.sentinelPassword || undefined,
    has_sentinel_password: draft.keepSentinelPassword || undefined,
  };
}

export const linkDraft = (link: Link) => ({
  carrier: (link.carrier === "none" ? "direct" : link.carrier) as Link["carrier"],
  addresses: link.addresses?.join(", ") ?? "",
  folder: link.folder ?? "",
  incomingFolder: link.incoming_folder ?? "",
  direction: (link.one_way ?? "both") as "both" | "send" | "receive",
  repeatSeconds: link.repeat_seconds?.join(", ") ?? "",
  broker: brokerDraft(link.broker),
  unencrypted: link.unencrypted ?? false,
  fileMib: typeof link.file_bytes_max === "number" ? String(link.file_bytes_max / MIB) : "",
  behindSeconds: String(link.behind_seconds ?? ""),
});
export type LinkDraft = ReturnType<typeof linkDraft>;

const entries = (text: string) =>
  text
    .normalize("NFKC")
    .split(/[\s,、]+/)
    .filter(Boolean);

function amount(text: string, field: string, unit = 1): number {
  const value = Math.round(Number(text.normalize("NFKC")) * unit);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new ApiError({ code: "site_setting_invalid", field, detail: text });
}

/** Leaves out what was typed for another carrier, which the server would refuse. */
export function toLink(draft: LinkDraft): Link {
  const { carrier, direction, unencrypted } = draft;
  if (carrier === "none") return { carrier };
  const common = {
    carrier,
    file_bytes_max: draft.fileMib.trim() ? amount(draft.fileMib, "file_bytes_max", MIB) : undefined,
    behind_seconds: draft.behindSeconds.trim() ? amount(draft.behindSeconds, "behind_seconds") : undefined,
  };
  if (carrier === "direct") return { ...common, addresses: entries(draft.addresses) };
  if (carrier === "manual") return { ...common, unencrypted };
  if (carrier !== "folder") return { ...common, broker: toBroker(draft.broker, carrier) };
  const folder = { ...common, unencrypted, folder: draft.folder.trim() };
  if (direction === "both") return { ...folder, incoming_folder: draft.incomingFolder.trim() || undefined };
  const repeats = direction === "send" ? entries(draft.repeatSeconds) : [];
  return { ...folder, one_way: direction, repeat_seconds: repeats.map((text) => amount(text, "repeat_seconds")) };
}
