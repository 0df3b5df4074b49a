// A searchable list in which several recipients are ticked, and the chips of those that are.
import type { ComponentProps } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { PickList } from "../chat/dialogs/PickList";
import { PersonLine } from "../chat/dialogs/people";
import { channelIcon } from "../chat/names";
import { useLive } from "../store/live";
import { Icon } from "../ui/icons";
import type { Recipient } from "./recipients";
import "../chat/dialogs/chosen.css";
import { useMemberCount } from "../store/hooks";

interface Choice {
  chosen: readonly Recipient[];
  onChange: (chosen: readonly Recipient[]) => void;
}

interface Props extends Choice, Omit<ComponentProps<typeof PickList>, "items" | "onPick"> {
  found: readonly Recipient[];
  /** How many can be chosen. */
  max: number;
}

export function Picker({ found, chosen, onChange, max, ...list }: Props) {
  const { t } = useTranslation();
  const isChosen = (id: string) => chosen.some((one) => one.id === id);
  const pick = (id: string) => {
    const picked = found.find((one) => one.id === id);
    if (isChosen(id)) onChange(chosen.filter((one) => one.id !== id));
    else if (picked && chosen.length < max) onChange([...chosen, picked]);
    list.onText("");
  };
  const items = found.map((one) => ({
    id: one.id,
    content: (
      <>
        <span
          className="fw-check"
          {...(isChosen(one.id) ? { "data-checked": true, role: "img", "aria-label": t("forward.chosen") } : {})}
        >
          <Icon name="check" size={14} />
        </span>
        {"user" in one ? <PersonLine user={one.user} /> : <ConversationLine name={one.name} entry={one.entry} />}
        {"user" in one && one.user.role === "guest" ? <span className="ch-tag">{t("role.guest")}</span> : null}
      </>
    ),
  }));
  return (
    <div className="fw-picker">
      <PickList {...list} items={items} onPick={pick} />
    </div>
  );
}

/** Private channels can share a name, and groups the names of their people: the second line tells them apart. */
function ConversationLine({ name, entry }: { name: string; entry: ChannelEntry }) {
  const { t } = useTranslation();
  const { id, group, topic } = entry.channel;
  const count = useMemberCount(id);
  const usernames = useLive((state) => group?.user_ids.flatMap((id) => state.users[id]?.username ?? []).join(", "));
  const about = [t("chat.people_count", { count }), usernames ?? topic].filter(Boolean).join(" · ");
  return (
    <>
      <span className="fw-icon">
        <Icon name={channelIcon(entry)} size={16} />
      </span>
      <span className="hf-pick-text">
        <span dir="auto">{name}</span>
        <small dir="auto">{about}</small>
      </span>
    </>
  );
}

export function RecipientName({ recipient }: { recipient: Recipient }) {
  return (
    <span className="fw-name" dir="auto">
      {"entry" in recipient ? <Icon name={channelIcon(recipient.entry)} size={14} /> : null}
      {recipient.name} {"user" in recipient ? <small>{recipient.user.username}</small> : null}
    </span>
  );
}

export function Chips({ chosen, onChange, label }: Choice & { label: string }) {
  const { t } = useTranslation();
  return (
    <ul className="ch-chosen fw-chips" aria-label={label}>
      {chosen.map((one) => (
        <li key={one.id}>
          <button
            type="button"
            aria-label={t("people.drop", { name: "user" in one ? `${one.name} ${one.user.username}` : one.name })}
            onClick={() => onChange(chosen.filter((held) => held !== one))}
          >
            <RecipientName recipient={one} />
            <Icon name="close" size={13} />
          </button>
        </li>
      ))}
    </ul>
  );
}
