// Codes of the server as sentences in the language of the page.
import { useTranslation } from "react-i18next";
import type { ApiError } from "../api/errors";

/** The groups of texts that hold them. What only signed-in people can meet is loaded with the chat. */
const groups = new Set(["errors", "refusals"]);

/** Screens whose part of the server has codes of its own add their group. */
export function offerErrorTexts(group: string): void {
  groups.add(group);
}

export function useErrorText(): (error: Pick<ApiError, "code" | "limit">) => string {
  const { t, i18n } = useTranslation();
  return ({ code, limit }) => {
    const key = [...groups].map((group) => `${group}.${code}`).find((held) => i18n.exists(held));
    // The server may know codes that this build does not: show the code itself rather than nothing.
    const text = key ? t(key as "errors.internal") : t("errors.unknown", { code });
    return limit === undefined ? text : t("common.with_limit", { text, limit: limit.toLocaleString(i18n.language) });
  };
}
