// The actions of a message on a touch screen: a sheet at the bottom, with quick reactions above labelled actions.
import { Drawer } from "@mantine/core";
import { useBlocker } from "@tanstack/react-router";
import { type KeyboardEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { lineOf } from "../chat/excerpt";
import { keyIn } from "../chat/keys";
import { useNames } from "../chat/names";
import type { Action } from "./action-list";
import { favourites, isSame } from "./emoji";
import { Icon } from "./icons";
import { ReactionChoice } from "./ReactionChoice";

/** With the button for all others, they fit a screen of 320 px. */
const QUICK_REACTIONS = 5;

interface Props {
  message: Message;
  actions: readonly Action[];
  /** Null where nobody can react. */
  onReact: ((emoji: string) => void) | null;
  onClose: () => void;
}

export function ActionSheet({ message, actions, onReact, onClose }: Props) {
  const { t } = useTranslation();
  const name = useNames()(message.sender_id);
  const [choosing, setChoosing] = useState(false);
  // A phone's back gesture closes the sheet, not the conversation.
  useBlocker({
    enableBeforeUnload: false,
    shouldBlockFn: ({ action }) => {
      if (action === "BACK") onClose();
      return action === "BACK";
    },
  });
  const choose = (run: () => void) => {
    onClose();
    run();
  };
  const react = (emoji: string) => choose(() => onReact?.(emoji));
  return (
    <Drawer
      opened
      onClose={onClose}
      returnFocus={false}
      position="bottom"
      classNames={{ content: "mk-sheet" }}
      title={t("chat.actions")}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <p className="mk-quote">
        <strong dir="auto">{name}</strong>
        <span dir="auto">{lineOf(message, t)}</span>
      </p>
      {choosing ? (
        <ReactionChoice onChoose={react} />
      ) : (
        <>
          {onReact ? (
            <div className="mk-quick">
              {favourites(QUICK_REACTIONS).map((emoji) => (
                <button
                  key={emoji}
                  type="button"
                  aria-label={t("marks.react_with", { emoji })}
                  aria-pressed={message.reactions?.some((one) => one.mine && isSame(one.emoji, emoji)) ?? false}
                  onClick={() => react(emoji)}
                >
                  {emoji}
                </button>
              ))}
              <button type="button" aria-label={t("marks.react")} onClick={() => setChoosing(true)}>
                <Icon name="react" size={22} />
              </button>
            </div>
          ) : null}
          <div className="mk-sheet-actions" role="menu" aria-label={t("chat.actions")} onKeyDown={moveFocus}>
            {actions.map(({ label, icon, destructive, run }) => (
              <button
                key={label}
                type="button"
                role="menuitem"
                data-destructive={destructive}
                onClick={() => choose(run)}
              >
                {icon}
                {label}
              </button>
            ))}
          </div>
        </>
      )}
    </Drawer>
  );
}

/** A tablet may have a keyboard. */
function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const act = keyIn("rows", event);
  if (!act) return;
  const items = [...event.currentTarget.querySelectorAll<HTMLElement>("button")];
  const at = items.indexOf(event.target as HTMLElement);
  event.preventDefault();
  items.at({ up: at - 1, down: (at + 1) % items.length, first: 0, last: -1 }[act])?.focus();
}
