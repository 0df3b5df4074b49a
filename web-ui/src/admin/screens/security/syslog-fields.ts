// The syslog settings as the form holds them and as the server takes them, and the state of the delivery.
import type { Tone } from "../../ui/State";
import type { SyslogSettings, SyslogStatus } from "./calls";

export const defaultPort = (unencrypted: boolean): number => (unencrypted ? 514 : 6514);
/** The server counts waiting records up to here. */
export const WAITING_MAX = 1_000;

export interface Fields {
  on: boolean;
  host: string;
  port: string;
  unencrypted: boolean;
  ca_pem: string;
}

/** Whoever enters the first server wants it used. */
export const fieldsOf = ({ on, host, port, unencrypted, ca_pem }: SyslogStatus): Fields => ({
  on: on || host === "",
  host,
  port: String(port),
  unencrypted,
  ca_pem,
});

export const bodyOf = ({ on, host, port, unencrypted, ca_pem }: Fields): SyslogSettings => ({
  on,
  host: host.trim(),
  port: port.trim() === "" ? defaultPort(unencrypted) : Number(port),
  // A node of an earlier version refuses the field.
  ...(unencrypted ? { unencrypted, ca_pem: "" } : { ca_pem }),
});

/** The usual port follows the transport; another stays. */
export const withTransport = (fields: Fields, unencrypted: boolean): Partial<Fields> => ({
  unencrypted,
  port: fields.port === String(defaultPort(fields.unencrypted)) ? String(defaultPort(unencrypted)) : fields.port,
});

export const TONES: Record<Delivery, Tone> = { off: "off", failing: "bad", sending: "work", current: "good" };
type Delivery = "off" | "failing" | "sending" | "current";

export function deliveryOf({ on, error, waiting }: SyslogStatus): Delivery {
  if (!on) return "off";
  if (error) return "failing";
  return waiting > 0 ? "sending" : "current";
}
