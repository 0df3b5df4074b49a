// Says which mentions in the comment would notify nobody in one of the recipients' conversations.
import { useDebouncedValue } from "@mantine/hooks";
import { useQueries } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { checkMentions } from "../staff/calls";
import { behindSigns } from "../store/mention";
import type { Recipient } from "./recipients";

const CHECK_PAUSE_MS = 400;

export function CommentMentions({ comment, recipients }: { comment: string; recipients: readonly Recipient[] }) {
  const { t } = useTranslation();
  const [body] = useDebouncedValue(behindSigns(comment).length > 0 ? comment : "", CHECK_PAUSE_MS);
  const channels = body ? recipients.filter((one) => "entry" in one && one.entry.channel.kind !== "direct") : [];
  const reports = useQueries({
    queries: channels.map(({ id }) => ({
      queryKey: ["unreached", id, body],
      queryFn: () => checkMentions(id, { body, mentions: [] }),
      gcTime: 0,
    })),
  });
  const lines = channels.flatMap((channel, at) =>
    (reports[at]?.data?.unreached ?? []).map(({ name, reason, users }) =>
      t(reason === "ambiguous_person" ? "forward.ambiguous" : "forward.unreached", {
        name,
        channel: channel.name,
        usernames: users.map((user) => `@${user.username}`).join(t("nav.and")),
      }),
    ),
  );
  return lines.length === 0 ? null : (
    <div className="hf-note" data-tone="warn" role="status">
      {lines.join(" ")}
    </div>
  );
}
