// One conversation: header, timeline, typing line, composer, and the details beside it.

import { ActionIcon, Button, Drawer, Tooltip, UnstyledButton } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type KeyboardEvent, useCallback, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import type { ChannelEntry } from "../api/types";
import { useAssistants } from "../assistants/load";
import { useDrafts } from "../drafts/load";
import { isEmbedded } from "../embed/mode";
import { NoAccess } from "../embed/NoAccess";
import { useFiles } from "../files/load";
import { useForward } from "../forward/load";
import { useSubmit } from "../login/fields";
import { useMarks } from "../marks/load";
import { usePlanned } from "../planned/load";
import { useFind } from "../search/find";
import { useSearch } from "../search/load";
import { useMemberCount } from "../store/hooks";
import { useLive, useOnline, useStore } from "../store/live";
import { directPeer, isAmongPeople, isEditable, may } from "../store/state";
import { ErrorNote, Loading } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { lazyPart } from "../ui/part";
import { useHeld, useLayoutQuery } from "../unsaved/held";
import { CallButton } from "../voice-calls/entries";
import { ArchiveNotice } from "./ArchiveNotice";
import { Avatar } from "./Avatar";
import { ChannelTile } from "./ChannelTile";
import { Composer } from "./Composer";
import { useEnter } from "./join";
import { keyIn } from "./keys";
import { useEntry, useNames, useTitles } from "./names";
import { useNav } from "./nav";
import { OutboxRow } from "./OutboxRow";
import { usePanelKeys } from "./panel-keys";
import { Reached } from "./Reached";
import { BESIDE, useGo, useView } from "./router";
import { Timeline } from "./Timeline";
import { BackButton } from "./Welcome";

const Details = lazyPart(() => import("./Aspects"));

export function Conversation({ channelId }: { channelId: string }) {
  const current = useEntry(channelId);
  const entry = useHeld(current, !current);
  const last = useRef(entry);
  last.current = entry ?? last.current;
  if (entry) return <Opened entry={entry} />;
  return isEmbedded ? <NoAccess /> : <Outside channelId={channelId} former={last.current} />;
}

/**
 * A conversation that one is not in: an open channel can be joined, and of any other nothing is told, not even whether it exists.
 * `former` is what the page showed until the user lost access.
 */
function Outside({ channelId, former }: { channelId: string; former: ChannelEntry | undefined }) {
  const titles = useTitles();
  const { t } = useTranslation();
  const go = useGo();
  const enter = useEnter();
  const { m, q, dialog, call } = useView();
  const guest = useLive((state) => state.me.role === "guest");
  const outbox = useLive((state) => state.outbox);
  const found = useQuery({ queryKey: ["channel", channelId], queryFn: () => calls.channel(channelId), retry: false });
  // The address stays, with the message or reply that it points at.
  const { busy, error, submit } = useSubmit(() => enter(channelId));
  const [search] = useSearch();
  const drafts = useDrafts();
  const question = dialog || !search ? undefined : q;
  const aim = call ? "call.join_hint" : m === undefined ? "chat.join_hint" : "chat.join_message_hint";
  const hint = question ? "search.join_hint" : aim;
  const channel = found.data?.may.join ? found.data.channel : null;
  const unreachable = found.error && toApiError(found.error).status !== 404 ? found.error : null;
  return (
    <main className="ch-page" id="messages" tabIndex={-1}>
      <header className="ch-header ch-only-narrow">
        <BackButton />
      </header>
      {found.isPending ? (
        <Loading />
      ) : (
        <div className="ch-welcome">
          <h1>{former ? t("chat.removed", { name: titles(former) }) : (channel?.name ?? t("chat.not_found"))}</h1>
          <p className="hf-dim">{t(former ? "chat.removed_hint" : channel ? hint : "chat.not_found_hint")}</p>
          {channel?.topic ? <p>{channel.topic}</p> : null}
          {channel && search && question ? <search.ShownHit question={question} /> : null}
          <ErrorNote error={error ?? unreachable} />
          {channel ? (
            <Button loading={busy} onClick={() => submit()}>
              {t("browse.join_name", { name: channel.name })}
            </Button>
          ) : guest ? null : (
            <Button variant="default" onClick={() => go.dialog("browse")}>
              {t("nav.browse")}
            </Button>
          )}
          {drafts ? <drafts.StrandedDrafts id={channelId} reach="channel" /> : null}
        </div>
      )}
      {outbox.map((item) => (item.channel_id === channelId ? <OutboxRow key={item.client_id} item={item} /> : null))}
    </main>
  );
}

function Opened({ entry }: { entry: ChannelEntry }) {
  const { t } = useTranslation();
  const store = useStore();
  const title = useTitles()(entry);
  const me = useLive((state) => state.me);
  const [editing, setEditing] = useState<number | null>(null);
  const id = entry.channel.id;
  const isChannel = !isAmongPeople(entry) && !entry.channel.desk_id;
  const files = useFiles();
  const drafts = useDrafts();
  const forward = useForward();
  const planned = usePlanned();
  const assistants = useAssistants(entry.channel.desk_id != null);
  const { picture } = useView();
  const mayWrite = may(entry, "write");
  const hasComposer = useHeld(mayWrite, !mayWrite);
  const isPeerDisabled = useLive(
    (state) => entry.channel.kind === "direct" && state.users[directPeer(entry, me.id)]?.disabled,
  );

  const editLast = useCallback(() => {
    const held = store.get().timelines[id]?.messages ?? [];
    const own = held.findLast((message) => isEditable(message, me.id));
    if (own) setEditing(own.seq);
    return own !== undefined;
  }, [store, id, me.id]);

  return (
    <div className="ch-split">
      <main className="ch-page" id="messages" tabIndex={-1}>
        <Header entry={entry} title={title} />
        <ArchiveNotice entry={entry} />
        {assistants ? <assistants.KnowledgeNotice entry={entry} /> : null}
        {assistants ? <assistants.Summary entry={entry} /> : null}
        <Timeline entry={entry} title={title} editing={editing} onEdit={setEditing} />
        {forward ? <forward.SelectionBar streamId={id} /> : null}
        <div className="ch-bottom">
          <TypingLine channelId={id} />
          {assistants && entry.channel.desk_id ? <assistants.CaseBar channelId={id} /> : null}
          {planned ? <planned.Scheduled channelId={id} /> : null}
          {isPeerDisabled ? (
            <div className="ch-closed" role="note">
              <Icon name="alert" size={16} />
              {t("chat.peer_disabled")}
            </div>
          ) : null}
          {drafts && !hasComposer ? (
            <drafts.StrandedDrafts id={id} reach={entry.channel.archived ? "channel" : "draft"} />
          ) : null}
          {hasComposer ? (
            <Composer
              channelId={id}
              title={title}
              placeholder={t(isChannel ? "composer.placeholder_channel" : "composer.placeholder", { name: title })}
              onSend={(body, attached) => store.sendAndShow(id, body, attached)}
              onEditLast={editLast}
            />
          ) : (
            <div className="ch-closed" role="note">
              <Icon name={entry.channel.archived ? "archive" : "megaphone"} size={16} />
              {entry.channel.archived
                ? t(
                    entry.channel.importing
                      ? "chat.importing"
                      : isAmongPeople(entry)
                        ? "chat.archived_history"
                        : "chat.archived",
                  )
                : t("chat.read_only")}
            </div>
          )}
        </div>
      </main>
      <Panel entry={entry} title={title} />
      {picture && files ? <files.Viewer channelId={id} picture={picture} /> : null}
    </div>
  );
}

function Header({ entry, title }: { entry: ChannelEntry; title: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const { panel } = useView();
  const me = useLive((state) => state.me);
  const direct = entry.channel.kind === "direct";
  const peer = directPeer(entry, me.id);
  const online = useOnline(peer);
  const marks = useMarks();
  const find = useFind();
  const memberCount = useMemberCount(entry.channel.id);
  const shown = panel !== undefined && !panel.startsWith("thread-");
  const toggle = () => go.panel(shown ? undefined : isEmbedded ? "files" : "details");
  return (
    <header className="ch-header">
      <BackButton />
      {direct ? <Avatar id={peer} name={title} size={28} online={online} /> : <ChannelTile entry={entry} size={28} />}
      <div className="ch-header-text">
        <h1>{title}</h1>
        {direct ? (
          <Reached id={peer} online={online} />
        ) : entry.channel.topic ? (
          <span className="ch-topic" title={entry.channel.topic}>
            {entry.channel.topic}
          </span>
        ) : null}
      </div>
      <CallButton entry={entry} />
      {marks ? <marks.PinsButton channelId={entry.channel.id} /> : null}
      {direct || isEmbedded ? null : (
        <UnstyledButton
          className="ch-count"
          onClick={toggle}
          aria-label={t("chat.people_count", { count: memberCount })}
        >
          <Icon name="people" size={16} />
          {memberCount}
        </UnstyledButton>
      )}
      {isEmbedded ? null : (
        <Tooltip label={t("nav.find")}>
          <ActionIcon
            variant="subtle"
            color="gray"
            className="ch-icon"
            size="lg"
            aria-label={t("nav.find")}
            onClick={find}
          >
            <Icon name="search" />
          </ActionIcon>
        </Tooltip>
      )}
      <Tooltip label={t("chat.details")}>
        <ActionIcon
          variant={shown ? "light" : "subtle"}
          color={shown ? "tide" : "gray"}
          className="ch-icon"
          size="lg"
          aria-label={t("chat.details")}
          aria-expanded={shown}
          onClick={toggle}
        >
          <Icon name="info" />
        </ActionIcon>
      </Tooltip>
    </header>
  );
}

function Panel({ entry, title }: { entry: ChannelEntry; title: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const { panel } = useView();
  const { narrow } = useNav();
  const beside = useLayoutQuery(BESIDE);
  usePanelKeys(!beside);
  const open = panel !== undefined;
  const isThread = panel?.startsWith("thread-") ?? false;
  const name = t(isThread ? "chat.thread" : "details.title");
  const heading = isThread ? (
    <span className="ch-thread-title">
      {name}
      {/* Screen readers get it from the name of the thread's log. */}
      <small dir="auto" aria-hidden="true">
        {isAmongPeople(entry) ? title : `#${title}`}
      </small>
    </span>
  ) : (
    name
  );
  const details = <Details entry={entry} title={title} />;
  const aside = useRef<HTMLElement>(null);
  const hadDetails = useRef(open && !isThread);
  // Tab would reach it only after all of the conversation. In a thread the message field takes the focus.
  useEffect(() => {
    if (open && !hadDetails.current && !isThread) aside.current?.focus();
    hadDetails.current = open && !isThread;
  }, [open, isThread]);
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const target = event.target as Element;
    // Menus, dialogs and input methods have their own Escape, and a form would lose what is typed.
    if (!event.currentTarget.contains(target) || target.closest('form, [aria-haspopup][aria-expanded="true"]')) return;
    if (event.nativeEvent.isComposing || event.keyCode === 229) return;
    if (keyIn("panel", event) === "close") go.panel(undefined);
  };
  if (beside) {
    return open ? (
      <aside
        ref={aside}
        tabIndex={-1}
        onKeyDown={onKeyDown}
        className="ch-details"
        data-thread={isThread || undefined}
        aria-label={name}
      >
        <div className="ch-details-top">
          <h2>{heading}</h2>
          <ActionIcon
            variant="subtle"
            color="gray"
            className="ch-icon"
            aria-label={t("common.close")}
            onClick={() => go.panel(undefined)}
          >
            <Icon name="close" />
          </ActionIcon>
        </div>
        {details}
      </aside>
    ) : null;
  }
  return (
    <Drawer
      opened={open}
      onClose={() => go.panel(undefined)}
      position="right"
      attributes={{ content: { "data-panel": true } }}
      size={isThread || narrow ? "100%" : 360}
      classNames={isThread ? { body: "th-drawer" } : {}}
      title={heading}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {isThread ? <ArchiveNotice entry={entry} /> : null}
      {details}
    </Drawer>
  );
}

export function TypingLine({ channelId }: { channelId: string }) {
  const { t } = useTranslation();
  const names = useNames();
  const people = useLive((state) => state.typing[channelId]);
  const ids = Object.keys(people ?? {});
  const [first, second] = ids;
  const text =
    first === undefined
      ? ""
      : second === undefined
        ? t("chat.typing_one", { name: names(first) })
        : ids.length === 2
          ? t("chat.typing_two", { first: names(first), second: names(second) })
          : t("chat.typing_many");
  return (
    <div className="ch-typing" aria-live="polite">
      {text ? (
        <>
          <span className="ch-typing-dots" aria-hidden="true">
            <i />
            <i />
            <i />
          </span>
          {text}
        </>
      ) : null}
    </div>
  );
}
