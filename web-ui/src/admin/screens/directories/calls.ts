// What Directories asks of the server.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";

type Schemas = components["schemas"];
export type Directory = Whole<Schemas["Directory"]>;
export type Settings = Directory["settings"];
export type Rule = Settings["groups"][number];
export type Trouble = Schemas["DirectoryTrouble"];
export type Warning = Schemas["DirectoryWarning"];
export type Candidate = Schemas["Candidate"];
export type Tested = Whole<Schemas["DirectoryTest"]>;
export type Pair = Pick<Candidate, "person" | "account">;
export type LinkRequest = Schemas["DirectoryLinks"];
export type LinkResult = Schemas["DirectoryLinksResult"];
export type AccountSource = NonNullable<Schemas["DirectorySettings"]["accounts"]>;
export interface Body {
  settings: Settings;
  secret?: string;
}

const ALL = "/api/v1/admin/directories";
const ONE = `${ALL}/{directory_id}` as const;
const at = ({ id }: Directory) => ({ path: { directory_id: id } });

/** What any act on a directory may change. */
export const CHANGES = [["directories"], ["users"], ["user"], ["sign-in"]];

export const list = async () => (await unwrap(http.GET(ALL))) as Whole<Schemas["Directories"]>;
export const test = async (body: Body, held: Directory | undefined) =>
  (await unwrap(http.POST(`${ALL}/test`, { body: { ...body, ...(held ? { directory_id: held.id } : {}) } }))) as Tested;
export const save = (body: Body, held: Directory | undefined) =>
  held
    ? unwrap(http.PUT(ONE, { params: { ...at(held), header: ifMatch(held.version) }, body }))
    : unwrap(http.POST(ALL, { body }));
export const remove = (held: Directory, force: boolean) =>
  unwrap(http.DELETE(ONE, { params: { ...at(held), query: { force } } }));
export const accounts = (held: Directory) => unwrap(http.GET(`${ONE}/accounts`, { params: at(held) }));
export const sync = (held: Directory, body: { confirm?: number }) =>
  unwrap(http.POST(`${ONE}/sync`, { params: at(held), body }));
export const link = (held: Directory, body: LinkRequest) =>
  unwrap(http.POST(`${ONE}/links`, { params: at(held), body }));
