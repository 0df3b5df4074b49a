// What stands under the text of a message: that it is pinned or saved, its reactions, and what can be done with it.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useEntry } from "../chat/names";
import { isAmongPeople, may } from "../store/state";
import { ErrorNote } from "../ui/feedback";
import { Icon as Common } from "../ui/icons";
import { Actions } from "./Actions";
import { Chip } from "./Chip";
import { Choose } from "./Choose";
import { Icon } from "./icons";
import { useMarking } from "./marking";
import { ReadBy, useIsNewest } from "./ReadBy";
import { Receipt } from "./Receipt";
import { Who } from "./Who";

interface Props {
  message: Message;
  own: boolean;
  /** Somebody points at the message, or the keyboard is in it. */
  active: boolean;
  onEdit: () => void;
  onDelete: () => void;
}

export function Marks({ message, own, active, onEdit, onDelete }: Props) {
  const { t } = useTranslation();
  const marking = useMarking(message);
  const entry = useEntry(message.channel_id);
  const [choosing, setChoosing] = useState<"below" | "above" | null>(null);
  const [asking, setAsking] = useState(false);
  const [more, setMore] = useState(false);
  const newest = useIsNewest(message);
  const open = entry !== undefined && !entry.channel.archived;
  const mayPin = open && (isAmongPeople(entry) || may(entry, "moderate"));
  const choose = (place: "below" | "above") => ({
    opened: choosing === place,
    onOpen: (opened: boolean) => setChoosing(opened ? place : null),
    onChoose: marking.react,
  });
  return (
    <>
      {message.pinned || message.saved ? (
        <div className="ch-mark">
          {message.pinned ? <Sign name="pin" text={t("marks.pinned")} /> : null}
          {message.saved ? <Sign name="save" text={t("marks.saved")} /> : null}
        </div>
      ) : null}
      {message.reactions?.length ? (
        // biome-ignore lint/a11y/useSemanticElements: these are buttons, not fields of a form
        <div className="mk-chips" role="group" aria-label={t("marks.reactions")} aria-live="off">
          {message.reactions.map((reaction) => (
            <Chip
              key={reaction.emoji}
              message={message}
              reaction={reaction}
              disabled={!open}
              onToggle={() => marking.react(reaction.emoji)}
            />
          ))}
          {open ? <Choose className="mk-quiet" {...choose("below")} /> : null}
          <button
            type="button"
            className="mk-quiet"
            aria-label={t("marks.who")}
            title={t("marks.who")}
            onClick={() => setAsking(true)}
          >
            <Common name="people" size={16} />
          </button>
        </div>
      ) : null}
      {message.receipt ? <Receipt message={message} /> : null}
      {newest && !message.root ? <ReadBy message={message} /> : null}
      <ErrorNote error={marking.error} />
      {active || more || choosing === "above" ? (
        <Actions
          message={message}
          own={own}
          marking={marking}
          choose={open ? choose("above") : null}
          mayPin={mayPin}
          mayWrite={open && may(entry, "write")}
          more={{ opened: more, onOpen: setMore }}
          onEdit={onEdit}
          onDelete={onDelete}
        />
      ) : null}
      {asking ? <Who message={message} onClose={() => setAsking(false)} /> : null}
    </>
  );
}

function Sign({ name, text }: { name: "pin" | "save"; text: string }) {
  return (
    <span className="mk-sign">
      <Icon name={name} size={14} />
      {text}
    </span>
  );
}
