// The top of the sidebar: the inbox with its count, and beside it the saved and the scheduled messages.
import "./row.css";
import { UnstyledButton, VisuallyHidden } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { badge } from "../chat/ConversationRow";
import { isInboxTab } from "../chat/panes";
import { useGo, useView } from "../chat/router";
import { useLive } from "../store/live";
import { inboxCount } from "../store/notifications";
import { Drawing, Icon } from "../ui/icons";

export const INBOX = "M4 13l2.5-8h11L20 13v6H4zM4 13h5l1 2.5h4l1-2.5h5";
const BOOKMARK = "M7 4h10v16l-5-3.5L7 20z";

export function InboxRow() {
  const { t } = useTranslation();
  const go = useGo();
  const isOpen = isInboxTab(useView().pane);
  const count = useLive(inboxCount);
  return (
    <div className="ib-top">
      <UnstyledButton
        className="ch-row"
        data-active={isOpen || undefined}
        data-unread={count > 0 || undefined}
        onClick={() => go.pane("inbox")}
      >
        <span className="ch-row-icon">
          <Drawing path={INBOX} size={16} />
        </span>
        <span className="ch-row-name">{t("nav.inbox")}</span>
        {count > 0 ? (
          <>
            <span className="ch-badge" data-calls aria-hidden="true">
              {badge(count)}
            </span>
            <VisuallyHidden>{t("inbox.count", { count })}</VisuallyHidden>
          </>
        ) : null}
      </UnstyledButton>
      <UnstyledButton
        className="ch-row ib-beside"
        aria-label={t("nav.saved")}
        title={t("nav.saved")}
        onClick={() => go.pane("saved")}
      >
        <Drawing path={BOOKMARK} size={16} />
      </UnstyledButton>
      <UnstyledButton
        className="ch-row ib-beside"
        aria-label={t("nav.planned")}
        title={t("nav.planned")}
        onClick={() => go.pane("planned")}
      >
        <Icon name="clock" size={16} />
      </UnstyledButton>
    </div>
  );
}
