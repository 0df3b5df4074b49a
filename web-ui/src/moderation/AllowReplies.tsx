// A manager's setting of an announcement channel: whether all members may reply in threads.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel } from "../api/types";
import { allowReplies, useRepliesAllowed } from "../marks/announcements";
import { ErrorNote } from "../ui/feedback";

export function AllowReplies({ channel }: { channel: Channel }) {
  const { t } = useTranslation();
  const { data: allowed, error } = useRepliesAllowed(channel.id);
  const [failure, setFailure] = useState<unknown>(null);
  return (
    <>
      <label className="hf-check">
        <input
          type="checkbox"
          checked={allowed ?? false}
          disabled={allowed === undefined || channel.archived}
          onChange={(event) => {
            setFailure(null);
            allowReplies(channel.id, event.currentTarget.checked).catch(setFailure);
          }}
        />
        {t("moderation.allow_replies")}
      </label>
      <ErrorNote error={failure ?? error} />
    </>
  );
}
