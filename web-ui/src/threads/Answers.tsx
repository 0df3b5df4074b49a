// The answers to a message: the message itself, what was written below it, and the field for one's own answer.

import { useQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { thread } from "../api/calls";
import type { ChannelEntry, Message } from "../api/types";
import { useAssistants } from "../assistants/load";
import { Composer } from "../chat/Composer";
import { TypingLine } from "../chat/Conversation";
import { MessageRow } from "../chat/MessageRow";
import { useEntry } from "../chat/names";
import { Timeline } from "../chat/Timeline";
import { useDrafts } from "../drafts/load";
import { useForward } from "../forward/load";
import { useMayReply } from "../marks/announcements";
import { usePlanned } from "../planned/load";
import { useLive, useStore } from "../store/live";
import { isEditable, may, messageIdAt } from "../store/state";
import { ErrorNote, Loading } from "../ui/feedback";
import { useHeld } from "../unsaved/held";
import * as calls from "./calls";
import { Follow } from "./Follow";

interface Props {
  entry: ChannelEntry;
  title: string;
  /** The number of the message. */
  seq: number;
  /** The number of the reply to show. */
  at: number | undefined;
}

export function Answers({ entry, title, seq, at }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const channelId = entry.channel.id;
  const writes = useHeld(useMayReply(channelId));
  const asked = useQuery({
    // Going to another reply mounts this again, and the old response would undo a change of following.
    queryKey: ["thread", channelId, seq, writes, at],
    queryFn: () =>
      store.fetchThread(async () => {
        const root = await calls.message(channelId, seq);
        // Looking at a thread that is there writes nothing; whoever may only read opens none.
        if (root.thread) return thread(root.thread.id);
        return writes
          ? calls.open(channelId, seq, messageIdAt(store.get(), channelId, seq) ?? root.id)
          : { root, read_seq: null, quiet: false };
      }),
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  const { data } = asked;
  useEffect(() => {
    if (data) store.needUsers([data.root.sender_id]);
  }, [store, data]);
  const current = useEntry(data?.root.thread?.id ?? "");
  const opened = useHeld(current, !current);
  // As it is in the conversation now, when it is there: it may have been changed.
  const shown = useLive(
    (state) =>
      state.timelines[channelId]?.messages.find((message) => message.seq === seq) ??
      state.roots[data?.root.thread?.id ?? ""],
  );
  const root = shown ?? data?.root;
  if (asked.error && !data) return <ErrorNote error={asked.error} onRetry={() => void asked.refetch()} />;
  if (!root || !data || (data.root.thread && !opened)) return <Loading />;
  return opened ? (
    <Opened entry={opened} title={title} root={root} at={at} writes={writes} />
  ) : (
    <div className="th-page">
      <Root message={root} />
      <p className="hf-empty">{t("threads.none")}</p>
    </div>
  );
}

function Root({ message }: { message: Message }) {
  const [editing, setEditing] = useState(false);
  return (
    <div className="th-root">
      <MessageRow
        message={message}
        grouped={false}
        marked={false}
        editing={editing}
        onEdit={(seq) => setEditing(seq !== null)}
      />
    </div>
  );
}

interface OpenedProps extends Pick<Props, "entry" | "title" | "at"> {
  root: Message;
  writes: boolean;
}

function Opened({ entry, title, root, at, writes }: OpenedProps) {
  const { t } = useTranslation();
  const store = useStore();
  const { id } = entry.channel;
  const drafts = useDrafts();
  const forward = useForward();
  const [editing, setEditing] = useState<number | null>(null);
  const meId = useLive((state) => state.me.id);
  const name = t("threads.name", { name: title });
  const also = useLive((state) => state.beside[id]?.also ?? false);
  const planned = usePlanned();
  const assistants = useAssistants();
  // A thread that was marked as unread is read again when it is next opened.
  useEffect(() => () => store.resumeReading(id), [store, id]);
  const editLast = () => {
    const held = store.get().timelines[id]?.messages ?? [];
    const own = held.findLast((message) => isEditable(message, meId));
    if (own) setEditing(own.seq);
    return own !== undefined;
  };
  return (
    <div className="th-page" data-thread={id}>
      {assistants ? <assistants.Summary entry={entry} /> : null}
      <Timeline
        entry={entry}
        title={name}
        editing={editing}
        onEdit={setEditing}
        at={at}
        start={
          <>
            <Root message={root} />
            <div className="th-follow">
              <Follow id={id} />
            </div>
          </>
        }
      />
      {forward ? <forward.SelectionBar streamId={id} root={root} /> : null}
      <div className="ch-bottom">
        <TypingLine channelId={id} />
        {planned ? <planned.Scheduled channelId={id} /> : null}
        {may(entry, "write") ? (
          <label className="th-also">
            <input
              type="checkbox"
              checked={also}
              onChange={(event) => store.accompany(id, { also: event.currentTarget.checked })}
            />
            {t("threads.also", { name: title })}
          </label>
        ) : null}
        {writes ? (
          <Composer
            channelId={id}
            title={name}
            placeholder={t("threads.placeholder")}
            onSend={(body, attached) => store.sendAndShow(id, body, attached)}
            onEditLast={editLast}
          />
        ) : drafts ? (
          <drafts.StrandedDrafts id={id} reach="edits" />
        ) : null}
      </div>
    </div>
  );
}
