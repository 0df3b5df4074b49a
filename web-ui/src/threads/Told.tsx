// Under a message: how many answers there are, who wrote last, and when. It leads to them.
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useNames } from "../chat/names";
import { useGo } from "../chat/router";
import { lately } from "../i18n/format";
import { useLive } from "../store/live";
import { isThreadUnread, replyCount } from "../store/state";
import { Avatar } from "../ui/Avatar";

const FACES = 3;

export function Told({ message }: { message: Message }) {
  const { t } = useTranslation();
  const go = useGo();
  const names = useNames();
  const { thread } = message;
  const unread = useLive((state) => {
    const held = thread ? state.threads[thread.id] : undefined;
    return held !== undefined && isThreadUnread(held);
  });
  if (!thread || replyCount(thread) === 0) return null;
  return (
    <button type="button" className="th-told" data-unread={unread || undefined} onClick={() => go.thread(message)}>
      <span className="th-faces" aria-hidden="true">
        {thread.people.slice(0, FACES).map((id) => (
          <Avatar key={id} id={id} name={names(id)} size={20} />
        ))}
      </span>
      <strong>{t("threads.answers", { count: replyCount(thread) })}</strong>
      <span className="th-when">{t("threads.latest", { when: lately(thread.last_ms, Date.now()) })}</span>
      {unread ? <span className="th-new">{t("threads.new")}</span> : null}
    </button>
  );
}
