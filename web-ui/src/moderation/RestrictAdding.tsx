// A manager's setting of a channel: whether only managers may add people.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel } from "../api/types";
import { restrictAdding } from "../readers/changes";
import { ErrorNote } from "../ui/feedback";

export function RestrictAdding({ channel }: { channel: Channel }) {
  const { t } = useTranslation();
  const [failure, setFailure] = useState<unknown>(null);
  return (
    <>
      <label className="hf-check">
        <input
          type="checkbox"
          checked={channel.only_managers_add ?? false}
          disabled={channel.archived}
          onChange={(event) => {
            setFailure(null);
            restrictAdding(channel.id, event.currentTarget.checked).catch(setFailure);
          }}
        />
        {t("moderation.only_managers_add")}
      </label>
      <ErrorNote error={failure} />
    </>
  );
}
