// The dialogs that the address can open. They load when they are first needed, and what is typed meanwhile is kept for them.

import { Modal } from "@mantine/core";
import { type ComponentType, useLayoutEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { AssistantsDialog, QueueDialog } from "../../assistants/pages";
import { DesktopDialog } from "../../desktop/dialog";
import { OwnFiles } from "../../files/lists/load";
import { Moderation } from "../../moderation/dialog";
import { useModeration } from "../../moderation/load";
import { OwnStatus } from "../../people/dialog";
import { usePeople } from "../../people/load";
import { Search } from "../../search/load";
import { Followed } from "../../threads/lists";
import { useEarlyClick } from "../../ui/later";
import { lazyPart } from "../../ui/part";
import { useGuard } from "../../unsaved/load";
import { Shortcuts } from "../../writing/dialog";
import { useNav } from "../nav";
import { arrival, type DialogName, useGo, useView } from "../router";
import { focusedElement, keepKeysForDialog } from "../type-ahead";

const CONTENT: Record<DialogName, ComponentType<{ onClose: () => void }>> = {
  create: lazyPart(() => import("./CreateChannel")),
  browse: lazyPart(() => import("./BrowseChannels")),
  direct: lazyPart(() => import("./NewDirect")),
  invite: lazyPart(() => import("./Invite")),
  preferences: lazyPart(() => import("./Preferences")),
  files: OwnFiles,
  threads: Followed,
  moderation: Moderation,
  search: () => <Search />,
  find: () => <Search />,
  keys: Shortcuts,
  status: OwnStatus,
  assistants: AssistantsDialog,
  queue: QueueDialog,
  desktop: DesktopDialog,
};

export function Dialogs() {
  const { t } = useTranslation();
  const go = useGo();
  const { dialog, q } = useView();
  const { name, count } = useLastOpened(dialog);
  useLayoutEffect(() => (dialog ? keepKeysForDialog(dialog) : undefined), [dialog]);
  // A message that was found takes the focus itself.
  useFocusAfter(dialog, q === undefined);
  const { narrow } = useNav();
  const titles: Record<DialogName, string> = {
    create: t("create.title"),
    browse: t("browse.title"),
    direct: t("people.title"),
    invite: t("invites.title"),
    preferences: t("prefs.title"),
    files: t("nav.files"),
    threads: t("nav.threads"),
    // Its texts come with it.
    moderation: useModeration() ? t("moderation.title") : "",
    search: t("nav.search"),
    find: t("nav.search"),
    keys: t("nav.keys"),
    status: t("nav.status"),
    assistants: t("nav.assistants"),
    queue: t("nav.queue"),
    desktop: t("prefs.desktop"),
  };
  const Content = name ? CONTENT[name] : null;
  const wide =
    name === "search" ||
    name === "find" ||
    name === "files" ||
    name === "threads" ||
    name === "queue" ||
    name === "moderation";
  const close = () => go.dialog(undefined);
  const guard = useGuard();
  const people = usePeople();
  useEarlyClick("[data-person]", people !== null);
  return (
    <>
      {people ? <people.Cards /> : null}
      <Modal
        opened={dialog !== undefined}
        onClose={() => (guard ? guard.confirmClose(document.querySelector("[data-dialog]"), close) : close())}
        data-closed={dialog ? undefined : ""}
        returnFocus={false}
        attributes={{ content: { "data-dialog": dialog } }}
        fullScreen={narrow && (wide || name === "preferences" || name === "keys")}
        size={wide ? 720 : name === "preferences" || name === "keys" ? 640 : 480}
        title={name ? titles[name] : ""}
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        {Content ? <Content key={count} onClose={close} /> : null}
      </Modal>
    </>
  );
}

/** Where the keyboard goes on when a dialog closes: in the message field after a choice, else where it was before. */
function useFocusAfter(dialog: DialogName | undefined, moves: boolean): void {
  const before = useRef<HTMLElement | null>(null);
  useLayoutEffect(() => {
    if (dialog) {
      arrival.pending = false;
      before.current ??= focusedElement();
      return;
    }
    const chosen = arrival.pending || before.current?.isConnected === false;
    arrival.pending = false;
    const field = chosen ? document.querySelector<HTMLElement>(".ch-composer textarea") : null;
    if (moves) (field ?? before.current)?.focus({ preventScroll: true });
    before.current = null;
  }, [dialog, moves]);
}

/** The last dialog keeps its content while it fades out. `count` tells one opening from the next, which starts afresh. */
function useLastOpened(dialog: DialogName | undefined): { name: DialogName | undefined; count: number } {
  const [last, setLast] = useState({ dialog, name: dialog, count: 0 });
  if (last.dialog !== dialog) setLast({ dialog, name: dialog ?? last.name, count: last.count + (dialog ? 1 : 0) });
  return last;
}
