// Who is in a channel: managers first, then who is online, with a search; adding people and changing what they may do.
import { ActionIcon, Button, Menu, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { keepPreviousData, useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import type { ChannelEntry, Member, User } from "../api/types";
import { ChannelRule } from "../groups/load";
import { useModeration } from "../moderation/load";
import { useStaff } from "../staff/load";
import { useLive, useOnline, useStore } from "../store/live";
import { putUsers } from "../store/reduce";
import { may } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import { Avatar } from "./Avatar";
import { PickList } from "./dialogs/PickList";
import { PersonLine, usePeople } from "./dialogs/people";
import { useSearchText } from "./dialogs/search";
import { Name } from "./Name";
import { useNames, usePersonName, useTitles } from "./names";

/** From this many members a search is worth its place. */
const SEARCH_FROM = 12;
/** People who come one after the other are fetched together. */
const EPOCH_PAUSE_MS = 600;

interface Props {
  entry: ChannelEntry;
  manage: boolean;
  onRemove: (userId: string) => void;
  /** Removes somebody for a time. */
  onSuspend: (userId: string) => void;
}

/** Page by page, as the server orders and finds them: there may be thousands. */
function useMembers(channelId: string, query: string) {
  const store = useStore();
  const epoch = useLive((state) => state.memberEpoch[channelId] ?? 0);
  const [settled] = useDebouncedValue(epoch, EPOCH_PAUSE_MS, { leading: true });
  const found = useInfiniteQuery({
    queryKey: ["members", channelId, query, settled],
    queryFn: ({ pageParam }) => calls.members(channelId, pageParam, query),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    placeholderData: keepPreviousData,
    staleTime: 0,
  });
  // Whoever came online between two pages stands on both.
  const members = useMemo(() => {
    const all = (found.data?.pages ?? []).flatMap((page) => page.items);
    return [...new Map(all.map((member) => [member.user_id, member])).values()];
  }, [found.data]);
  useEffect(() => {
    if (members.length > 0)
      store.apply((state) =>
        putUsers(
          state,
          members.map((member) => member.person),
        ),
      );
  }, [store, members]);
  return { members, found };
}

export function Members({ entry, manage, onRemove, onSuspend }: Props) {
  const { t } = useTranslation();
  const search = useSearchText();
  const { members, found } = useMembers(entry.channel.id, search.query);
  const [adding, setAdding] = useState(false);
  return (
    <section>
      <div className="ch-section-row">
        <h3 className="ch-section">{t("details.members_count", { count: entry.channel.member_count })}</h3>
        {may(entry, "add") ? (
          <Button size="compact-sm" variant="subtle" onClick={() => setAdding(!adding)} aria-expanded={adding}>
            {t("details.add")}
          </Button>
        ) : null}
      </div>
      {adding ? <AddPeople entry={entry} onAdded={() => void found.refetch()} /> : null}
      <ChannelRule entry={entry} />
      {entry.channel.member_count >= SEARCH_FROM ? (
        <TextInput
          type="search"
          size="sm"
          aria-label={t("details.find_member")}
          placeholder={t("details.find_member")}
          leftSection={<Icon name="search" size={15} />}
          value={search.text}
          onChange={(event) => search.setText(event.currentTarget.value)}
        />
      ) : null}
      {found.isSuccess && members.length === 0 ? <div className="hf-empty">{t("people.empty")}</div> : null}
      <div className="ch-members-scroll">
        <ul className="ch-members">
          {members.map((member) => (
            <MemberLine
              key={member.user_id}
              entry={entry}
              member={member}
              manage={manage}
              onRemove={onRemove}
              onSuspend={onSuspend}
            />
          ))}
        </ul>
        <More found={found} />
      </div>
    </section>
  );
}

function MemberLine({ entry, member, manage, onRemove, onSuspend }: Props & { member: Member }) {
  const { t } = useTranslation();
  const name = useNames()(member.user_id);
  const me = useLive((state) => state.me);
  const online = useOnline(member.user_id);
  const [failure, setFailure] = useState<unknown>(null);
  const own = member.user_id === me.id;
  const moderation = useModeration();
  const turn = member.role === "manager" ? "member" : "manager";
  return (
    <li className="hf-pick-row">
      <span data-person={member.user_id}>
        <Avatar id={member.user_id} name={name} size={28} online={online} />
      </span>
      <span className="hf-pick-text">
        <span>
          <Name id={member.user_id} name={own ? t("nav.you", { name }) : name} tabbed />
        </span>
        {member.role === "manager" ? <small>{t("role.manager")}</small> : null}
        {failure ? <ErrorNote error={failure} /> : null}
      </span>
      {manage && !own ? (
        <Menu position="bottom-end">
          <Menu.Target>
            <ActionIcon
              variant="subtle"
              color="gray"
              className="ch-icon"
              aria-label={t("details.member_actions", { name })}
            >
              <Icon name="more" size={16} />
            </ActionIcon>
          </Menu.Target>
          <Menu.Dropdown>
            <Menu.Item
              onClick={() => {
                setFailure(null);
                calls.putMember(entry.channel.id, member.user_id, turn).catch(setFailure);
              }}
            >
              {turn === "manager" ? t("details.make_manager", { name }) : t("details.make_member", { name })}
            </Menu.Item>
            {moderation ? (
              <Menu.Item onClick={() => onSuspend(member.user_id)}>{t("moderation.suspend", { name })}</Menu.Item>
            ) : null}
            <Menu.Item color="red" onClick={() => onRemove(member.user_id)}>
              {t("details.remove", { name })}
            </Menu.Item>
          </Menu.Dropdown>
        </Menu>
      ) : null}
    </li>
  );
}

function AddPeople({ entry, onAdded }: { entry: ChannelEntry; onAdded: () => void }) {
  const { t } = useTranslation();
  const store = useStore();
  const { channel } = entry;
  const title = useTitles()(entry);
  const { people, current, ...search } = usePeople(channel.id);
  const [asked, setAsked] = useState<User | null>(null);
  const none = current && people.length === 0;
  const inside = useQuery({
    queryKey: ["inside", channel.id, search.query],
    queryFn: () => calls.members(channel.id, undefined, search.query),
    enabled: none,
  });
  const add = async (user: User) => {
    await calls.putMember(channel.id, user.id);
    store.apply((state) => putUsers(state, [user]));
    search.setText("");
    onAdded();
  };
  const name = usePersonName(asked ?? undefined);
  const staff = useStaff();
  return (
    <div className="ch-add">
      <PickList
        autoFocus
        label={t("people.search")}
        empty={none && inside.data?.items.length ? t("details.all_inside") : t("people.empty")}
        text={search.text}
        onText={search.setText}
        items={people.map((user) => ({ id: user.id, content: <PersonLine user={user} /> }))}
        current={current}
        onHurry={search.hurry}
        onPick={(id) => {
          const user = people.find((found) => found.id === id);
          if (!user) return;
          if (channel.kind !== "private") return add(user);
          setAsked(user);
        }}
        error={search.error}
      />
      {staff ? <staff.AddDepartment entry={entry} /> : null}
      <Confirm
        calm
        opened={asked !== null}
        title={t("details.add_title", { name, channel: title })}
        text={t("details.add_hint")}
        confirm={t("details.add_confirm")}
        onClose={() => setAsked(null)}
        onConfirm={async () => {
          if (asked) await add(asked);
        }}
      />
    </div>
  );
}
