// The way to the threads that one follows, with how many of them have new answers. Whoever follows none does not see it.
import { UnstyledButton, VisuallyHidden } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../i18n/format";
import { useLive } from "../store/live";
import { unreadThreads } from "../store/state";
import { Drawing } from "../ui/icons";
import { useGo } from "./router";

export const THREAD = "M4 5h16v10h-9l-5 4v-4H4zM8 8.8h8M8 11.6h5";

export function ThreadsRow() {
  const { t } = useTranslation();
  const go = useGo();
  const follows = useLive((state) =>
    Object.values(state.threads).some((thread) => thread.read_seq !== null && thread.last_seq > 0),
  );
  const unread = useLive(unreadThreads);
  if (!follows) return null;
  return (
    <UnstyledButton
      className="ch-row ch-threads"
      data-unread={unread > 0 || undefined}
      onClick={() => go.dialog("threads")}
    >
      <span className="ch-row-icon">
        <Drawing path={THREAD} size={16} />
      </span>
      <span className="ch-row-name">{t("nav.threads")}</span>
      {unread > 0 ? (
        <>
          <span className="ch-badge" aria-hidden="true">
            {number(unread)}
          </span>
          <VisuallyHidden>{t("nav.unread_threads", { count: unread })}</VisuallyHidden>
        </>
      ) : null}
    </UnstyledButton>
  );
}
