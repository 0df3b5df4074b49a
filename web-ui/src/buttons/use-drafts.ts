// The unsent entries of a message's forms. They outlive the message's row, and are cleared with the query cache.
import { useQueryClient } from "@tanstack/react-query";
import type { Values } from "./definition";

export function useDrafts(messageId: string) {
  const queries = useQueryClient();
  const keyOf = (buttonId: string) => ["form-draft", messageId, buttonId];
  return {
    get: (buttonId: string) => queries.getQueryData<Values>(keyOf(buttonId)),
    set(buttonId: string, values: Values) {
      queries.setQueryDefaults(["form-draft"], { gcTime: Number.POSITIVE_INFINITY, structuralSharing: false });
      queries.setQueryData(keyOf(buttonId), values);
    },
    remove: (buttonId: string) => queries.removeQueries({ queryKey: keyOf(buttonId) }),
  };
}
