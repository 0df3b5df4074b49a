// The webhooks of a channel, in its details.
import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { shortDate } from "../i18n/format";
import { ErrorNote } from "../ui/feedback";
import { ofChannel } from "./calls";
import { NewWebhook } from "./NewWebhook";
import { Row } from "./Row";

export function OfChannel({ channelId, archived }: { channelId: string; archived: boolean }) {
  const { t } = useTranslation();
  const [adding, setAdding] = useState(false);
  const { data, error, refetch } = useQuery({
    queryKey: ["webhooks", channelId],
    queryFn: () => ofChannel(channelId),
    staleTime: 0,
  });
  const read = () => void refetch();
  return (
    <section>
      <div className="ch-section-row">
        <h3 className="ch-section">{t("webhooks.title")}</h3>
        {archived ? null : (
          <Button size="compact-sm" variant="subtle" onClick={() => setAdding(true)}>
            {t("webhooks.add")}
          </Button>
        )}
      </div>
      <ErrorNote error={error} onRetry={read} />
      {data?.items.length === 0 ? <p className="hf-dim">{t("webhooks.none")}</p> : null}
      <ul className="wh-list">
        {data?.items.map((webhook) => (
          <li key={webhook.id}>
            <div>
              <div className="wh-name">{webhook.name}</div>
              <small className="hf-dim">
                {webhook.ended
                  ? t("webhooks.ended")
                  : webhook.paused
                    ? `${t("webhooks.paused")} · ${t("webhooks.paused_hint")}`
                    : webhook.last_used_ms
                      ? t("webhooks.last_used", { time: shortDate(webhook.last_used_ms) })
                      : t("webhooks.never_used")}
              </small>
            </div>
            <Row webhook={webhook} onChanged={read} />
          </li>
        ))}
      </ul>
      {adding ? <NewWebhook channelId={channelId} onMade={read} onClose={() => setAdding(false)} /> : null}
    </section>
  );
}
