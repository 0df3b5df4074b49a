// The settings of mail as the fields of a form, and back.
import type { MailBody, Settings } from "./calls";

/** What the server takes for 0. */
export const USUAL_MINUTES = 10;

type Encryption = Pick<Settings, "tls_at_once" | "unencrypted">;
const PORTS = { starttls: 587, at_once: 465, unencrypted: 25 } as const;
export const encryptionOf = ({ tls_at_once, unencrypted }: Encryption): keyof typeof PORTS =>
  unencrypted ? "unencrypted" : tls_at_once ? "at_once" : "starttls";
export const usualPort = (settings: Encryption) => PORTS[encryptionOf(settings)];

export const fieldsOf = ({ after_seconds, ...settings }: Settings) => ({
  ...settings,
  // The usual port follows the encryption.
  port: settings.port === usualPort(settings) ? "" : String(settings.port || ""),
  domains: settings.domains.join(" "),
  minutes: String(after_seconds / 60 || ""),
  secret: "",
});
export type Fields = ReturnType<typeof fieldsOf>;

export const bodyOf = ({ secret, minutes, ...fields }: Fields): MailBody => ({
  settings: {
    ...fields,
    host: fields.host.trim(),
    port: Number(fields.port),
    account: fields.unencrypted ? "" : fields.account.trim(),
    from: fields.from.trim(),
    bounces_to: fields.bounces_to.trim(),
    domains: fields.domains
      .split(/[\s,，;；、]+/)
      .filter(Boolean)
      .map((domain) => domain.replace(/^@/, "")),
    after_seconds: Math.round(Number(minutes) * 60),
  },
  // Left out, the saved one stays.
  ...(secret ? { secret } : {}),
});
