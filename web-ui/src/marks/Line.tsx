// A message in a list that leads to its place in the conversation.
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { lineOf } from "../chat/excerpt";
import { useNames } from "../chat/names";
import { useShow } from "../files/lists/place";
import { fullDate, lately } from "../i18n/format";
import { Avatar } from "../ui/Avatar";
import { Icon } from "../ui/icons";

interface Props {
  message: Message;
  /** Where it is, or who put it here. */
  about: string;
  /** What takes it off the list, if one may. */
  remove: { label: string; act: () => void } | null;
}

export function Line({ message, about, remove }: Props) {
  const { t } = useTranslation();
  const show = useShow();
  const name = useNames()(message.sender_id);
  return (
    <li className="mk-line">
      <button type="button" className="mk-place" onClick={() => show(message)}>
        <Avatar id={message.sender_id} name={name} size={32} />
        <span className="mk-about">
          <span>
            <strong dir="auto">{name}</strong>
            <time dateTime={new Date(message.created_ms).toISOString()} title={fullDate(message.created_ms)}>
              {lately(message.created_ms, Date.now())}
            </time>
          </span>
          <span className="mk-text" dir="auto">
            {lineOf(message, t)}
          </span>
          <small dir="auto">{message.root ? `${about} · ${t("marks.in_thread")}` : about}</small>
        </span>
      </button>
      {remove ? (
        <button type="button" className="mk-quiet" aria-label={remove.label} title={remove.label} onClick={remove.act}>
          <Icon name="close" size={16} />
        </button>
      ) : null}
    </li>
  );
}
