// The user's export job. The server keeps one per person and sends no events for it.
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

export type ExportJob = components["schemas"]["ExportJob"];

export const PATH = "/api/v1/exports";
const KEY = ["export"];
const PROGRESS_MS = 1_000;
/** A result can expire, or be lost in a restart. */
const IDLE_MS = 15_000;

export const isActive = (job: ExportJob | null | undefined) => job?.state === "waiting" || job?.state === "running";

export const useExportStatus = () =>
  useQuery({
    queryKey: KEY,
    queryFn: () => unwrap(http.GET(`${PATH}/current`)),
    staleTime: 0,
    refetchInterval: ({ state }) => (isActive(state.data?.job) ? PROGRESS_MS : IDLE_MS),
  });

function useExportChange<Input = void>(mutationFn: (input: Input) => Promise<unknown>) {
  const queries = useQueryClient();
  return useMutation({ mutationFn, onSettled: () => queries.invalidateQueries({ queryKey: KEY }) });
}

export const useStartExport = () =>
  useExportChange((body: components["schemas"]["ExportCreate"]) => unwrap(http.POST(PATH, { body })));

export const useDeleteExport = () => useExportChange(() => unwrap(http.DELETE(`${PATH}/current`)));
