// The requests of a merge of lost messages.
import { http, unwrap } from "../../../../api/client";
import { ApiError } from "../../../../api/errors";
import type { components } from "../../../../api/schema";

type Schemas = components["schemas"];
export type MergeRequest = Schemas["MergeRequest"];
export type MergeJob = Schemas["RestoreJob_MergeReport"];
export type MergeReport = NonNullable<MergeJob["report"]>;

const MERGE = "/api/v1/admin/restore/merge";

export const mergeSources = () => unwrap(http.GET(`${MERGE}/sources`));
export const previewMerge = (body: MergeRequest) => unwrap(http.POST(`${MERGE}/preview`, { body }));
export const startMerge = (body: MergeRequest) => unwrap(http.POST(MERGE, { body }));
export const cancelMerge = () => unwrap(http.DELETE(MERGE));

/** Null when there was none since the server started. */
export const mergeJob = () =>
  unwrap(http.GET(MERGE)).catch((error) => {
    if (error instanceof ApiError && error.code === "merge_job_not_found") return null;
    throw error;
  });
