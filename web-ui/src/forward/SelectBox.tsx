// The checkbox of a message while messages are selected. It covers the whole row, so a click or tap anywhere toggles it.
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { lineOf } from "../chat/excerpt";
import { useNames } from "../chat/names";
import { useStore } from "../store/live";
import { samePlace } from "../store/place";
import { Icon } from "../ui/icons";
import { changeSelection, isSelectable, isSelected, refreshed, toggled, useSelection } from "./selection";

export function SelectBox({ message }: { message: Message }) {
  const shown = useSelection((selection) => selection !== null && isSelectable(selection, message));
  useEffect(() => changeSelection((selection) => refreshed(selection, message)), [message]);
  return shown ? <Box message={message} /> : null;
}

function Box({ message }: { message: Message }) {
  const { t } = useTranslation();
  const store = useStore();
  const names = useNames();
  const checked = useSelection((selection) => selection !== null && isSelected(selection, message));
  const isAnchor = useSelection((selection) => selection !== null && samePlace(selection.anchor, message));
  const box = useRef<HTMLButtonElement>(null);
  // The keyboard continues at the message whose menu started the selection.
  useEffect(() => {
    if (isAnchor) box.current?.focus({ preventScroll: true });
  }, [isAnchor]);
  return (
    // biome-ignore lint/a11y/useSemanticElements: the arrow keys of the timeline move on from buttons, not from inputs
    <button
      ref={box}
      type="button"
      role="checkbox"
      className="fw-select"
      tabIndex={-1}
      aria-checked={checked}
      aria-label={t("forward.line", { name: names(message.sender_id), text: lineOf(message, t) })}
      onClick={({ shiftKey }) =>
        changeSelection((selection) =>
          toggled(selection, message, shiftKey ? store.get().timelines[selection.streamId]?.messages : undefined),
        )
      }
    >
      <span className="fw-check" data-checked={checked || undefined}>
        <Icon name="check" size={14} />
      </span>
    </button>
  );
}
