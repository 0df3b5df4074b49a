// The bots and outgoing webhooks that read a conversation, in its details.
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../ui/feedback";
import { readers } from "./calls";

interface Props {
  channelId: string;
  /** Changes with the members: a bot may have joined or left. */
  memberEpoch: number;
  /** Without it the section appears only when there is something to list. */
  showEmpty: boolean;
}

export function Readers({ channelId, memberEpoch, showEmpty }: Props) {
  const { t } = useTranslation();
  const { data, error, refetch } = useQuery({
    queryKey: ["readers", channelId, memberEpoch],
    queryFn: () => readers(channelId),
    staleTime: 0,
  });
  if (!showEmpty && !data?.items.length) return null;
  return (
    <section aria-label={t("webhooks.readers.title")}>
      <h3 className="ch-section">{t("webhooks.readers.title")}</h3>
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {data?.items.length === 0 ? <p className="hf-dim">{t("webhooks.readers.none")}</p> : null}
      <ul className="wh-list">
        {data?.items.map(({ id, kind, name, address, sponsor, paused }) => (
          <li key={id}>
            <div className="wh-reader">
              <div className="wh-name">{name}</div>
              <small className="hf-dim">
                {[t(`webhooks.readers.${kind}`), address, sponsor && t("webhooks.readers.sponsor", { name: sponsor })]
                  .filter(Boolean)
                  .join(" · ")}
              </small>
              {paused ? <small>{t("webhooks.readers.paused")}</small> : null}
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}
