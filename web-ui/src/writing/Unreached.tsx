// Tells the writer which mentions reach nobody, while the text is written and after it was sent, and offers the remedy: to add a person to
// the channel, or to choose one of several with the same name.
import { Button } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, type RefObject, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { putMember } from "../api/calls";
import type { ChannelEntry, User } from "../api/types";
import { PersonName, usePersonName, useTitles } from "../chat/names";
import { checkMentions, type UnreachedMention } from "../staff/calls";
import { useLive, useStore } from "../store/live";
import { behindSigns } from "../store/mention";
import { may, type OutboxItem } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { choose } from "./chosen";

const CHECK_PAUSE_MS = 400;
/** Typing further from an `@` than this asks the server nothing: it is the length of the longest display name. */
const NAME_CHARS_MAX = 80;

interface Props {
  channelId: string;
  text: string;
  area: RefObject<HTMLTextAreaElement | null>;
  /** For a message that is edited: its key in `beside`. */
  place?: string;
}

/** The message that was last sent from this field, until it is dismissed. */
function useLastSent(place: string) {
  const store = useStore();
  const [sent, setSent] = useState<OutboxItem | null>(null);
  useEffect(() => {
    let seen: string | undefined;
    return store.subscribe(() => {
      const item = store.get().outbox.findLast((one) => one.channel_id === place);
      if (!item || item.client_id === seen) return;
      seen = item.client_id;
      setSent(item);
    });
  }, [store, place]);
  return [sent, () => setSent(null)] as const;
}

/** Only the mentions of a text, one on each line. */
const mentionsOnly = (text: string) =>
  behindSigns(text)
    .map((rest) => `@${[...(rest.split(/[\n@＠]/, 1)[0] ?? "")].slice(0, NAME_CHARS_MAX).join("")}`)
    .join("\n");

export function Unreached({ channelId, text, area, place = channelId }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const entry = useLive((state) => state.channels[state.threads[channelId]?.root.channel_id ?? channelId]);
  const chosen = useLive((state) => state.beside[place]?.mentions);
  const [sent, dismiss] = useLastSent(place);
  const [added, setAdded] = useState<User[]>([]);
  const typed = mentionsOnly(text);
  const [settled] = useDebouncedValue(typed, CHECK_PAUSE_MS);
  const isDraft = typed !== "";
  const body = isDraft ? settled : mentionsOnly(sent?.body ?? "");
  const mentions = (isDraft ? chosen : sent?.beside?.mentions) ?? [];
  const enabled = body !== "" && entry !== undefined && entry.channel.kind !== "direct";
  const report = useQuery({
    queryKey: ["unreached", channelId, body, mentions, added.length],
    queryFn: () => checkMentions(channelId, { body, mentions }),
    enabled,
    placeholderData: keepPreviousData,
    staleTime: 0,
    gcTime: 0,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: the confirmations belong to one text
  useEffect(() => setAdded([]), [isDraft, sent]);
  const current = enabled ? (report.data?.unreached ?? []) : [];
  // The report may be that of an earlier text.
  const unreached = current.filter(({ name }) => `\n${isDraft ? typed : body}`.includes(`\n@${name}`));
  const done = isDraft || !sent ? [] : added;
  if (!entry || unreached.length + done.length === 0) return null;
  const onAdded = (user: User) => {
    setAdded((before) => [...before, user]);
    area.current?.focus();
  };
  const onChoose = (name: string, user: User) => {
    choose(store, place, { user_id: user.id, name });
    area.current?.focus();
  };
  return (
    <div className="wr-unreached">
      <div role="status">
        {unreached.map((one) =>
          one.reason === "not_in_channel" ? (
            one.users.map((user) => <Outsider key={user.id} user={user} entry={entry} onAdded={onAdded} />)
          ) : (
            <Unresolved key={one.name} mention={one} onChoose={isDraft ? onChoose : undefined} />
          ),
        )}
        {done.map((user) => (
          <Added key={user.id} user={user} />
        ))}
      </div>
      {isDraft ? null : (
        <button type="button" className="wr-dismiss" aria-label={t("unreached.dismiss")} onClick={dismiss}>
          <Icon name="close" size={16} />
        </button>
      )}
    </div>
  );
}

function Line({ text, children }: { text: string; children?: ReactNode }) {
  return (
    <div className="wr-unreached-line">
      <span>{text}</span>
      {children}
    </div>
  );
}

function Added({ user }: { user: User }) {
  const { t } = useTranslation();
  return <Line text={t("unreached.added", { name: usePersonName(user) })} />;
}

function Outsider({ user, entry, onAdded }: { user: User; entry: ChannelEntry; onAdded: (user: User) => void }) {
  const { t } = useTranslation();
  const name = usePersonName(user);
  const channel = useTitles()(entry);
  const [asking, setAsking] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const add = () => putMember(entry.channel.id, user.id).then(() => onAdded(user));
  // Whoever is added to a private channel reads its history, so that is confirmed first.
  const onClick = () => (entry.channel.kind === "private" ? setAsking(true) : void add().catch(setError));
  return (
    <Line text={t("unreached.not_in_channel", { name })}>
      {may(entry, "add") && !entry.channel.group ? (
        <Button size="compact-sm" variant="default" onClick={onClick}>
          {t("unreached.add", { name })}
        </Button>
      ) : null}
      <ErrorNote error={error} />
      <Confirm
        calm
        opened={asking}
        title={t("details.add_title", { name, channel })}
        text={t("details.add_hint")}
        confirm={t("details.add_confirm")}
        onClose={() => setAsking(false)}
        onConfirm={add}
      />
    </Line>
  );
}

interface UnresolvedProps {
  mention: UnreachedMention;
  /** Absent once the message is sent. */
  onChoose: ((name: string, user: User) => void) | undefined;
}

function Unresolved({ mention: { name, reason, users }, onChoose }: UnresolvedProps) {
  const { t } = useTranslation();
  if (reason !== "ambiguous_person" || !onChoose) return <Line text={t(`unreached.${reason}`, { name })} />;
  return (
    <Line text={t("unreached.choose", { name })}>
      {users.map((user) => (
        <Button key={user.id} size="compact-sm" variant="default" onClick={() => onChoose(name, user)}>
          <PersonName user={user} />
        </Button>
      ))}
    </Line>
  );
}
