// In the list of conversations: that messages are reported, that one's own report was looked at, that one is kept out of a channel,
// or that requests wait for one's approval.
import { UnstyledButton } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useGo } from "../chat/router";
import { number } from "../i18n/format";
import { Icon } from "../ui/icons";
import { joinedChannel } from "../voice-calls/load";
import { useModerationNews } from "./held";

export function NewsRow() {
  const { t } = useTranslation();
  const go = useGo();
  const { waiting, reports, suspensions } = useModerationNews();
  const answers = reports.filter((report) => report.looked_at).length;
  const count = waiting + answers + suspensions.length;
  if (count === 0) return null;
  const label = waiting > 0 ? "waiting" : answers > 0 ? "answered" : "kept_out";
  return (
    <UnstyledButton className="ch-row ch-threads" data-unread onClick={() => go.dialog("moderation")}>
      <span className="ch-row-icon">
        <Icon name="shield" size={16} />
      </span>
      <span className="ch-row-name">{t(`moderation.${label}`)}</span>
      <span className="ch-badge">{number(count)}</span>
    </UnstyledButton>
  );
}

export function ApprovalsRow() {
  const { t } = useTranslation();
  const { approvals } = useModerationNews();
  // Leaving the page would end the call.
  const isInCall = joinedChannel.use() !== null;
  if (approvals.length === 0) return null;
  return (
    <a
      className="ch-row ch-threads"
      data-unread
      href="/admin/compliance?tab=approvals"
      target={isInCall ? "_blank" : undefined}
    >
      <span className="ch-row-icon">
        <Icon name="check" size={16} />
      </span>
      <span className="ch-row-name">{t("moderation.approvals")}</span>
      <span className="ch-badge">{number(approvals.length)}</span>
    </a>
  );
}
