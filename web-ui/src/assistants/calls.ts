// Requests for assistants, keyword replies and help desks. The streamed ones are in `stream.ts`.
import { ifMatch } from "../api/calls";
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";
import type { Place } from "../store/place";
import type { KeywordRule } from "./rules";

type Schemas = components["schemas"];
export type AiLine = Schemas["AiLine"];
export type AiResult = Schemas["AiResult"];
export type AnswerPart = Schemas["AnswerPart"];
export type Case = Schemas["Case"];
export type CaseAction = Schemas["CaseAction"];
export type CaseMessage = Schemas["Page_CaseMessage"]["items"][number];
export type ClosedCase = Schemas["Page_ClosedCase"]["items"][number];
export type ChannelAi = Schemas["ChannelAi"];
export type Citation = Schemas["Citation"];
export type KeywordReplies = Schemas["KeywordReplies"];

const V1 = "/api/v1";
const channel = (channel_id: string) => ({ params: { path: { channel_id } } });
const question = (question_id: string) => ({ params: { path: { question_id } } });
const desk = (desk_id: string) => ({ params: { path: { desk_id } } });

export const listAnswers = () => unwrap(http.GET(`${V1}/answers`));
export const stopAnswer = (id: string) => unwrap(http.DELETE(`${V1}/answers/{question_id}`, question(id)));
export const listSources = ({ channel_id, seq }: Place) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/sources`, { params: { path: { channel_id, seq } } }));

export const getChannelAi = (id: string) => unwrap(http.GET(`${V1}/channels/{channel_id}/ai`, channel(id)));
export const allowAi = (id: string, allowed: boolean) =>
  unwrap(http.PUT(`${V1}/channels/{channel_id}/ai`, { ...channel(id), body: { allowed } }));
export const getKeywordReplies = (id: string) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/keyword-replies`, channel(id)));
export const saveKeywordReplies = (channel_id: string, version: number, rules: KeywordRule[]) =>
  unwrap(
    http.PUT(`${V1}/channels/{channel_id}/keyword-replies`, {
      params: { path: { channel_id }, header: ifMatch(version) },
      body: { rules },
    }),
  );

export const openCase = (deskId: string) => unwrap(http.POST(`${V1}/desks/{desk_id}/case`, desk(deskId)));
export const listCases = (deskId: string) => unwrap(http.GET(`${V1}/desks/{desk_id}/cases`, desk(deskId)));
export const getCase = (id: string) => unwrap(http.GET(`${V1}/cases/{channel_id}`, channel(id)));
export const actOnCase = (id: string, action: CaseAction) =>
  unwrap(http.POST(`${V1}/cases/{channel_id}/actions`, { ...channel(id), body: { action } }));
export const assignCase = (id: string, user_id: string) =>
  unwrap(http.PUT(`${V1}/cases/{channel_id}/assignee`, { ...channel(id), body: { user_id } }));
export const listDeskStaff = (deskId: string) => unwrap(http.GET(`${V1}/desks/{desk_id}/staff`, desk(deskId)));
export const listClosedCases = (desk_id: string, cursor: string) =>
  unwrap(
    http.GET(`${V1}/desks/{desk_id}/closed-cases`, { params: { path: { desk_id }, query: cursor ? { cursor } : {} } }),
  );
export const listCaseMessages = (channel_id: string, cursor: string) =>
  unwrap(
    http.GET(`${V1}/cases/{channel_id}/messages`, {
      params: { path: { channel_id }, query: cursor ? { cursor } : {} },
    }),
  );
export const caseFileTarget = ({ channel_id, seq }: Place, fileId: string) =>
  `${V1}/cases/${channel_id}/messages/${seq}/files/${fileId}`;
export const postMessage = (id: string, client_id: string, body: string) =>
  unwrap(http.POST(`${V1}/channels/{channel_id}/messages`, { ...channel(id), body: { client_id, body } }));
