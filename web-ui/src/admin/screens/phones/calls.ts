// What Phones and mail asks of the server.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";

type Schemas = components["schemas"];
export type Phones = Whole<Schemas["Phones"]>;
export type Phone = Phones["items"][number];
export type Shows = Phones["shows"];
export type Mail = Whole<Schemas["Mail"]>;
export type Settings = Mail["settings"];
export type Trouble = Schemas["MailTrouble"];
export interface MailBody {
  settings: Settings;
  secret?: string;
}

const PHONES = "/api/v1/admin/phones";
const MAIL = "/api/v1/admin/mail";

export const phones = async () => (await unwrap(http.GET(PHONES))) as Phones;
export const setPhones = ({ version, on, shows }: Phones, change: { on?: boolean; shows?: Shows; app?: string }) =>
  unwrap(http.PUT(PHONES, { params: { header: ifMatch(version) }, body: { on, shows, ...change } }));
export const mail = async () => (await unwrap(http.GET(MAIL))) as Mail;
export const setMail = (version: number, body: MailBody) =>
  unwrap(http.PUT(MAIL, { params: { header: ifMatch(version) }, body }));
export const testMail = (body: MailBody, to: string) => unwrap(http.POST(`${MAIL}/test`, { body: { ...body, to } }));
