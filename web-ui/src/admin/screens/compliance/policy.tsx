// A retention policy in words, and what a change of it would delete.
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { bytes, day } from "../../format";
import * as calls from "./calls";
import { Unloaded } from "./forms";

export function policyName(
  t: TFunction,
  { kind, name, target }: Pick<calls.Policy, "kind" | "name" | "target">,
): string {
  const label = t(`compliance.retention.kind.${kind}`);
  return kind === target ? label : t("compliance.named", { label, name: name || `#${target}` });
}

export function periodsText(t: TFunction, periods: calls.Periods | null | undefined): string {
  if (!periods) return t("compliance.retention.inherit");
  const { delete_after_days: count, preserve_days } = periods;
  const deletion = count ? t("compliance.retention.deletes", { count }) : t("compliance.retention.keeps");
  return preserve_days ? `${deletion} · ${t("compliance.retention.preserves", { count: preserve_days })}` : deletion;
}

/** Never has the figures of another change. Counting is costly, so it is not repeated in the background. */
export const usePreview = (target: string | undefined, periods: calls.Periods | null) =>
  useQuery({
    queryKey: ["retention-preview", target, periods],
    queryFn: async () => {
      const [preview, policy] = await Promise.all([
        calls.previewRetention(target ?? "", periods),
        calls.getPolicy(target ?? ""),
      ]);
      return { ...preview, current: policy.periods };
    },
    enabled: target !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });

export function Preview({ query, target }: { query: ReturnType<typeof usePreview>; target: string }) {
  const { t } = useTranslation();
  if (!query.data) return <Unloaded query={query} />;
  const { shorter, from_ms, messages, files, conversations, current } = query.data;
  const figures = {
    date: day(from_ms),
    messages: number(messages),
    files: number(files),
    conversations: number(conversations),
    size: bytes(query.data.bytes),
  };
  const outcome = !shorter ? "immediate" : target === "zones" ? "preview_zones" : "preview";
  return (
    <div className="hf-note" data-tone={shorter ? "warn" : undefined} role="status">
      <div>{t("compliance.retention.current", { rule: periodsText(t, current) })}</div>
      {t(`compliance.retention.${outcome}`, figures)}
    </div>
  );
}
