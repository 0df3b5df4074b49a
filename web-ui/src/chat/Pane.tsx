// The inbox or the search results: beside the conversation, or on a phone in its place.
import "./pane.css";
import { ActionIcon } from "@mantine/core";
import { useWindowEvent } from "@mantine/hooks";
import { type KeyboardEvent, useRef } from "react";
import { useTranslation } from "react-i18next";
import { useInbox } from "../inbox/load";
import { Search } from "../search/load";
import { Icon } from "../ui/icons";
import { isTyping, keyIn } from "./keys";
import { useNav } from "./nav";
import type { PaneName } from "./panes";
import { useGo } from "./router";

export function Pane({ name }: { name: PaneName }) {
  const { t } = useTranslation();
  const go = useGo();
  const { narrow } = useNav();
  const [inbox, until] = useInbox();
  const frame = useRef<HTMLElement>(null);
  const lastFocused = useRef<HTMLElement | null>(null);
  useWindowEvent("keydown", (event) => {
    const pane = frame.current;
    if (!pane || keyIn("panel", event) !== "pane" || document.querySelector('[role="dialog"]')) return;
    event.preventDefault();
    if (pane.contains(document.activeElement)) document.querySelector<HTMLElement>('[role="log"]')?.focus();
    else if (pane.contains(lastFocused.current)) lastFocused.current?.focus();
    else pane.querySelector<HTMLElement>("[data-autofocus]")?.focus();
  });
  const onKeyDown = (event: KeyboardEvent) => {
    // React also delivers the keys of a dialog that was opened from here.
    if (!event.currentTarget.contains(event.target as Node) || isTyping(event.nativeEvent, true)) return;
    if (keyIn("panel", event) === "close") go.closePane();
  };
  const title = t(name === "search" ? "nav.search" : "nav.inbox");
  const [Frame, Heading] = narrow ? (["section", "h1"] as const) : (["aside", "h2"] as const);
  return (
    <Frame
      ref={frame}
      className="ch-pane"
      data-pane={name}
      aria-label={title}
      tabIndex={-1}
      onKeyDown={onKeyDown}
      onFocus={({ target }) => {
        lastFocused.current = target;
      }}
    >
      <div className="ch-details-top">
        <Heading>{title}</Heading>
        <ActionIcon
          variant="subtle"
          color="gray"
          className="ch-icon"
          aria-label={t("common.close")}
          onClick={go.closePane}
        >
          <Icon name="close" />
        </ActionIcon>
      </div>
      {name === "search" ? <Search inPane /> : inbox ? <inbox.Inbox tab={name} /> : until}
    </Frame>
  );
}
