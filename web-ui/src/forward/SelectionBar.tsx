// Takes the place of the message field while messages of its channel or thread are selected.
import { Button } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ForwardDialog } from "./ForwardDialog";
import { FILES_MAX, ONE_BY_ONE_MAX, SELECTED_MAX } from "./limits";
import { endSelection, type Scope, type Selection, showScope, useSelection } from "./selection";

/** It belongs between a timeline and its `.ch-bottom`. */
export function SelectionBar({ streamId, root }: Scope) {
  // biome-ignore lint/correctness/useExhaustiveDependencies: a stream always has the same root
  useEffect(() => showScope({ streamId, root }), [streamId]);
  const selection = useSelection((held) => (held?.streamId === streamId ? held : null));
  return selection ? <Bar selection={selection} /> : null;
}

function Bar({ selection: { messages } }: { selection: Selection }) {
  const { t } = useTranslation();
  const [mode, setMode] = useState<"separate" | "combined" | null>(null);
  const bar = useRef<HTMLElement>(null);
  useEffect(() => (bar.current ? handleKeys(bar.current) : undefined), []);
  const count = messages.length;
  const files = new Set(messages.flatMap((message) => message.files ?? []).map((file) => `${file.id} ${file.name}`));
  const notes = [
    count === SELECTED_MAX && t("forward.selected_max", { max: SELECTED_MAX }),
    count > ONE_BY_ONE_MAX && t("forward.separate_max", { max: ONE_BY_ONE_MAX }),
    files.size > FILES_MAX && t("forward.files_max", { max: FILES_MAX }),
  ].filter(Boolean);
  return (
    <section className="fw-bar" ref={bar} aria-label={t("forward.selection")}>
      <div className="fw-count" role="status">
        <strong>{t("forward.selected", { count })}</strong>
        {notes.length > 0 ? <small>{notes.join(" ")}</small> : null}
      </div>
      <div className="fw-buttons">
        <Button variant="default" disabled={count === 0 || count > ONE_BY_ONE_MAX} onClick={() => setMode("separate")}>
          {t("forward.separate")}
        </Button>
        <Button disabled={count === 0 || files.size > FILES_MAX} onClick={() => setMode("combined")}>
          {t("forward.combined")}
        </Button>
      </div>
      <Button variant="subtle" className="fw-cancel" onClick={endSelection}>
        {t("common.cancel")}
      </Button>
      {mode ? (
        <ForwardDialog
          messages={messages}
          combined={mode === "combined"}
          onClose={() => setMode(null)}
          onSent={endSelection}
        />
      ) : null}
    </section>
  );
}

/** In the bar's pane, Space toggles the focused message, Tab goes from a message to the bar, and Escape ends the selection. */
function handleKeys(bar: HTMLElement): () => void {
  const pane = bar.parentElement;
  const onKey = (event: KeyboardEvent) => {
    const target = event.target as HTMLElement;
    const box = target.closest("[data-row]")?.querySelector(".fw-select");
    if (event.key === "Escape") endSelection();
    else if (box && event.key === "Tab" && !event.shiftKey) bar.querySelector<HTMLElement>("button:enabled")?.focus();
    else if (box && event.key === " ")
      box.dispatchEvent(new MouseEvent("click", { bubbles: true, shiftKey: event.shiftKey }));
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  pane?.addEventListener("keydown", onKey);
  return () => pane?.removeEventListener("keydown", onKey);
}
