// What the overview asks the server.
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";

type Schemas = components["schemas"];
export type Overview = Whole<Schemas["Overview"]>;
export type Finding = Whole<Schemas["Finding"]>;
export type FirstStep = Schemas["FirstStep"];
export type Figures = Whole<Schemas["Figures"]>;
export type FigurePoint = Whole<Schemas["FigurePoint"]>;
export type RestoreTask = Schemas["OpenRestoreTask"]["task"];

const V1 = "/api/v1";

export const overview = async () => (await unwrap(http.GET(`${V1}/admin/overview`))) as Overview;
/** The figures of the time up to now. */
export const figures = async (spanMs: number) => {
  const query = { from_ms: Date.now() - spanMs };
  return (await unwrap(http.GET(`${V1}/admin/figures`, { params: { query } }))) as Figures;
};
export const restoreChecklist = () => unwrap(http.GET(`${V1}/admin/restore/checklist`));
export const dismissRestoreTask = (task: RestoreTask) =>
  unwrap(http.DELETE(`${V1}/admin/restore/checklist/{task}`, { params: { path: { task } } }));
