// The pinned messages of a conversation, in its details.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry, Message } from "../api/types";
import { useNames } from "../chat/names";
import { ErrorNote, Loading } from "../ui/feedback";
import * as calls from "./calls";
import { Line } from "./Line";
import { useNews } from "./news";
import { mayPin, usePins } from "./pinned";

export function Pins({ entry }: { entry: ChannelEntry }) {
  const { t } = useTranslation();
  const names = useNames();
  const { data, error, isPending, refetch } = usePins(entry.channel.id);
  useNews(refetch);
  const [failure, setFailure] = useState<unknown>(null);
  const unpin = (message: Message) => {
    setFailure(null);
    calls.pin(message, false).then(() => refetch(), setFailure);
  };
  return (
    <>
      <ErrorNote error={failure} />
      <ul className="mk-list" aria-label={t("marks.pins")}>
        {data?.items.map(({ message, user_id }) => (
          <Line
            key={message.id}
            message={message}
            about={t("marks.pinned_by", { name: names(user_id) })}
            remove={mayPin(entry) ? { label: t("marks.unpin"), act: () => unpin(message) } : null}
          />
        ))}
      </ul>
      {isPending ? <Loading /> : null}
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {data?.items.length === 0 ? (
        <p className="hf-empty" role="status">
          {t("marks.no_pins")}
        </p>
      ) : null}
    </>
  );
}
