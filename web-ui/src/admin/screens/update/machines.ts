// The machines with data, and how updates stand on each. What was known last stays while one restarts.
import { useQueries, useQueryClient } from "@tanstack/react-query";
import { useCallback } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { here } from "../../../api/nodes";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { pair } from "../pair/calls";
import { look, lookAnywhere } from "./calls";
import type { Machine } from "./plan";
import type { Update } from "./types";

/** While something is under way, and else. */
const QUICK_MS = 1_000;
const CALM_MS = 5_000;

/** A server whose version does not know about updates. */
const OLDER = new Set(["peer_older", "not_found"]);

const keyOf = (number: number) => ["update", "machine", number];

export function useUpdates() {
  const { server } = useAccess();
  const reading = useRead(["update", "pair"], () => pair(server.addresses), { everyMs: QUICK_MS });
  const { view, node = "" } = reading.data ?? {};
  const status = view?.status;
  const data = status?.members.filter(({ kind }) => kind === "data") ?? [];
  const isPair = data.length > 1;
  const members = isPair
    ? data.map((member) => ({ ...member, url: member.this ? node : member.client_url }))
    : status
      ? [{ number: status.member, name: "", url: node }]
      : [];
  const each = useQueries({
    queries: members.map(({ number }) => ({
      queryKey: keyOf(number),
      queryFn: () => look(node, isPair ? number : undefined),
      refetchInterval: (query: { state: { data?: Update | undefined } }) =>
        query.state.data?.run?.state === "running" ? QUICK_MS : CALM_MS,
      retry: false,
    })),
  });
  const machines = members.map(({ number, name, url }, index): Machine => {
    const { data: update = null, error } = each[index] ?? {};
    return {
      number,
      name,
      url,
      isActive: !isPair || status?.active === number,
      update,
      trouble: error ? (OLDER.has(toApiError(error).code) ? "older" : "silent") : null,
    };
  });
  return {
    machines,
    witness: status?.members.find(({ kind }) => kind === "witness")?.name,
    isProtected: status?.protected ?? false,
    isPending: reading.isPending || each.some((one) => one.isPending),
    /** Nobody can be asked, and nothing is known from before. */
    error: reading.data ? null : reading.error,
    refetch: reading.refetch,
  };
}

/** In a cluster, the node in use stands for all nodes. The page moves to another one while it restarts. */
export function useClusterUpdate() {
  const number = 0;
  const { data: update, error, refetch } = useRead(keyOf(number), lookAnywhere, { everyMs: QUICK_MS });
  const machine: Machine = { number, name: "", url: here(), isActive: true, update: update ?? null, trouble: null };
  return { machine, error, refetch };
}

/** Takes over what a machine has answered to an act, before it is asked again. */
export function useAnswer(): (machine: Machine, update: Update) => void {
  const queries = useQueryClient();
  return useCallback((machine, update) => void queries.setQueryData(keyOf(machine.number), update), [queries]);
}

export function useNameOf(): (machine: Machine) => string {
  const { t } = useTranslation();
  return ({ name }) => name || t("update.server");
}
