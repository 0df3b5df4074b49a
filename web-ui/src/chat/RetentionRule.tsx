// How long a conversation's messages are kept. Shows nothing without a policy.
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";
import { shortDate } from "../i18n/format";

export function RetentionRule({ channelId }: { channelId: string }) {
  const { t } = useTranslation();
  const params = { path: { channel_id: channelId } };
  const { data } = useQuery({
    queryKey: ["retention", channelId],
    queryFn: () => unwrap(http.GET("/api/v1/channels/{channel_id}/retention", { params })),
    staleTime: 0,
  });
  if (!data || !(data.next || data.periods.delete_after_days || data.periods.preserve_days)) return null;
  const rule = ({ delete_after_days: count, preserve_days }: components["schemas"]["RetentionPeriods"]) => (
    <>
      <div>{count ? t("retention.deletes", { count }) : t("retention.keeps")}</div>
      {preserve_days ? <div>{t("retention.preserves", { count: preserve_days })}</div> : null}
    </>
  );
  return (
    <section>
      <h3 className="ch-section">{t("retention.title")}</h3>
      {rule(data.periods)}
      {data.next ? (
        <div className="hf-note" data-tone="warn">
          <strong>{t("retention.from", { date: shortDate(data.next.from_ms) })}</strong>
          {rule(data.next.periods)}
        </div>
      ) : null}
    </section>
  );
}
