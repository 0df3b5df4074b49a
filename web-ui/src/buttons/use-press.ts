// The presses on a message, and the user's press on its way to the server.
import { useMutation, useMutationState, useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect } from "react";
import { newClientId } from "../../../sdk/typescript/src/client-id";
import { http, unwrap } from "../api/client";
import { toApiError } from "../api/errors";
import { idQuery } from "../api/message-id";
import type { Message } from "../api/types";
import { shared } from "../ui/shared";
import type { Values } from "./definition";
import { useDrafts } from "./use-drafts";

const PRESSES = "/api/v1/channels/{channel_id}/messages/{seq}/presses";
/** Together they outlast a failover. */
const RETRY_MS = 2_000;
const RETRIES = 10;
/** A bot is disabled or added again without an event for the message. */
const RECHECK_MS = 30_000;

/** The message of the last `press.updated`. */
export const changedPress = shared<Pick<Message, "channel_id" | "seq"> | null>(null);

interface Input {
  button_id: string;
  values: Values;
  version: number;
}

type PressBody = Input & { client_id: string };

const contentOf = ({ button_id, values }: Input) => JSON.stringify([button_id, values]);

export function usePress({ id, channel_id, seq }: Message, isVisible: boolean) {
  const queries = useQueryClient();
  const path = { channel_id, seq };
  const status = useQuery({
    queryKey: ["presses", id],
    queryFn: () => unwrap(http.GET(PRESSES, { params: { path } })),
    enabled: isVisible,
    gcTime: 0,
    refetchInterval: ({ state: { data, error } }) =>
      error || data?.pending || data?.bot_unavailable ? RECHECK_MS : false,
  });
  const refresh = async () => {
    // A request that is under way may have been answered before the change.
    await queries.cancelQueries({ queryKey: ["presses", id] });
    await queries.invalidateQueries({ queryKey: ["presses", id] });
  };
  useEffect(() =>
    changedPress.listen(() => {
      if (changedPress.get()?.channel_id === channel_id && changedPress.get()?.seq === seq) void refresh();
    }),
  );
  const drafts = useDrafts(id);
  const mutationKey = ["press", id];
  const request = useMutation({
    mutationKey,
    gcTime: Number.POSITIVE_INFINITY,
    mutationFn: (body: PressBody) => unwrap(http.POST(PRESSES, { params: { path, query: idQuery(id) }, body })),
    networkMode: "always",
    retry: (failures, error) => failures < RETRIES && toApiError(error).retryable,
    retryDelay: RETRY_MS,
    onSuccess: (now, { button_id }) => {
      drafts.remove(button_id);
      queries.setQueryData(["presses", id], now);
    },
    onSettled: () => void refresh(),
  });
  // The cache also has a press from before the user left the conversation.
  const [last] = useMutationState({ filters: { mutationKey } }).slice(-1);
  const error = last?.error ? toApiError(last.error) : null;
  /** Repeating a press that got no response uses its client ID again. */
  const press = (input: Input, onSuccess = () => {}) => {
    const lost = error?.retryable ? (last?.variables as PressBody) : null;
    const client_id = lost && contentOf(lost) === contentOf(input) ? lost.client_id : newClientId();
    request.mutate({ ...input, client_id }, { onSuccess });
  };
  const clearRefusal = () => {
    const cache = queries.getMutationCache();
    if (error && !error.retryable) for (const old of cache.findAll({ mutationKey })) cache.remove(old);
  };
  return { status: status.data, press, error, clearRefusal, isSending: last?.status === "pending" };
}
