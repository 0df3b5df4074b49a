// In the list of conversations: that messages are reported, that one's own report was looked at, or that one is kept out of a channel.
import { UnstyledButton } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useGo } from "../chat/router";
import { number } from "../i18n/format";
import { Icon } from "../ui/icons";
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
