// What is seldom done with a message, behind one button.
import { Menu } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { startSelection } from "../forward/selection";
import { useModeration } from "../moderation/load";
import { plan } from "../planned/calls";
import { usePlanned } from "../planned/load";
import { useSidebar } from "../sidebar/load";
import { useLive, useStore } from "../store/live";
import { pathOf } from "../store/place";
import { copyText } from "../ui/feedback";
import { Icon as Common, type IconName } from "../ui/icons";
import { Earlier } from "./Earlier";
import { Forward } from "./Forward";
import { Readers } from "./ReadBy";

interface Props {
  message: Message;
  opened: boolean;
  onOpen: (opened: boolean) => void;
}

type Shown = "forward" | "earlier" | "readers" | "remind" | "report" | null;

export function MoreActions({ message, opened, onOpen }: Props) {
  const { t } = useTranslation();
  const [shown, setShown] = useState<Shown>(null);
  const planned = usePlanned();
  const moderation = useModeration();
  const own = useLive((state) => state.me.id === message.sender_id);
  const sidebar = useSidebar();
  const store = useStore();
  const { root, channel_id, seq } = message;
  const item = (icon: IconName, label: string, act: () => void) => (
    <Menu.Item leftSection={<Common name={icon} size={16} />} onClick={act}>
      {label}
    </Menu.Item>
  );
  // While its dialog is there it counts as open: else it would go with the tools of the message when the focus leaves.
  const opener = (icon: IconName, label: string, what: Shown) => (
    <Menu.Item leftSection={<Common name={icon} size={16} />} closeMenuOnClick={false} onClick={() => setShown(what)}>
      {label}
    </Menu.Item>
  );
  const close = () => {
    setShown(null);
    onOpen(false);
  };
  return (
    <>
      <Menu
        opened={opened && shown === null}
        onChange={(next) => shown === null && onOpen(next)}
        position="bottom-end"
        preventPositionChangeWhenVisible={false}
      >
        <Menu.Target>
          <button type="button" aria-label={t("marks.more")} title={t("marks.more")}>
            <Common name="more" size={16} />
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          {opener("send", t("marks.forward"), "forward")}
          {item("check", t("marks.select"), () => startSelection(message))}
          {planned ? opener("bell", t("planned.remind"), "remind") : null}
          {message.body ? item("copy", t("chat.copy_text"), () => void copyText(message.body)) : null}
          {item("link", t("chat.copy_link"), () => void copyText(`${window.location.origin}${pathOf(message)}`))}
          {root || !sidebar
            ? null
            : item("back", t("sidebar.unread_from"), () => sidebar.markUnread(store, channel_id, seq))}
          {root ? null : opener("people", t("marks.who_read"), "readers")}
          {message.edited_ms == null ? null : opener("clock", t("marks.earlier"), "earlier")}
          {own || !moderation ? null : opener("alert", t("moderation.report_message"), "report")}
        </Menu.Dropdown>
      </Menu>
      {shown === "forward" ? <Forward message={message} onClose={close} /> : null}
      {shown === "earlier" ? <Earlier message={message} onClose={close} /> : null}
      {shown === "remind" && planned ? (
        <planned.When
          title={t("planned.remind")}
          onChoose={(at_ms) => plan(channel_id, { at_ms, seq, body: "" })}
          onClose={close}
        />
      ) : null}
      {shown === "report" && moderation ? <moderation.Report message={message} onClose={close} /> : null}
      {shown === "readers" ? <Readers message={message} onClose={close} /> : null}
    </>
  );
}
