// A retention policy in words, and what a change of it or the release of a hold would destroy.
import { useIsFetching, useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import * as calls from "./calls";
import { Unloaded } from "./forms";
import { discardText, previewTexts } from "./periods";

const PREVIEW_KEY = "retention-preview";
/** Read when a dialog opens, and forgotten when it closes. */
const ONCE = { staleTime: Number.POSITIVE_INFINITY, gcTime: 0 };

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

/** The policy that applies to a target now, which may be inherited. Never that of another target. */
export const usePolicy = (target: string | undefined) =>
  useQuery({
    queryKey: ["retention-policy", target],
    queryFn: () => calls.getPolicy(target ?? ""),
    enabled: target !== undefined,
    ...ONCE,
  });

/** Never has the figures of another change. Counting is costly, so it is not repeated in the background. */
export const usePreview = (target: string | undefined, periods: calls.Periods | null) =>
  useQuery({
    queryKey: [PREVIEW_KEY, target, periods],
    queryFn: async () => {
      const [preview, policy] = await Promise.all([
        calls.previewRetention(target ?? "", periods),
        calls.getPolicy(target ?? ""),
      ]);
      return { ...preview, current: policy.periods };
    },
    enabled: target !== undefined,
    ...ONCE,
  });

export function Preview({ query, target }: { query: ReturnType<typeof usePreview>; target: string }) {
  const { t } = useTranslation();
  if (!query.data) return <Unloaded query={query} />;
  return (
    <div className="hf-note co-lines" data-tone={query.data.shorter ? "warn" : undefined} role="status">
      <span>{t("compliance.retention.current", { rule: periodsText(t, query.data.current) })}</span>
      {previewTexts(t, query.data, target).map((text) => (
        <span key={text}>{text}</span>
      ))}
    </div>
  );
}

/** What the release of a hold would discard. */
export function ReleasePreview({ holdId }: { holdId: string }) {
  const { t } = useTranslation();
  const query = useQuery({
    queryKey: [PREVIEW_KEY, "release", holdId],
    queryFn: () => calls.previewRelease(holdId),
    ...ONCE,
  });
  if (!query.data) return <Unloaded query={query} />;
  return (
    <div className="hf-note" data-tone={query.data.records > 0 ? "warn" : undefined} role="status">
      {discardText(t, query.data)}
    </div>
  );
}

/** Whether a preview is still being counted. */
export const useIsCounting = () => useIsFetching({ queryKey: [PREVIEW_KEY] }) > 0;
