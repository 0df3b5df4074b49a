// Brings more people into a call: rings a member, copies its link, or continues a call among people in a larger group.
import { Button, Modal } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import type { ChannelEntry, User } from "../api/types";
import { PickList } from "../chat/dialogs/PickList";
import { PersonLine, usePeople } from "../chat/dialogs/people";
import { useSearchText } from "../chat/dialogs/search";
import { usePersonName } from "../chat/names";
import { isEmbedded } from "../embed/mode";
import { useSubmit } from "../login/fields";
import { useStore } from "../store/live";
import { putEntry, putUsers } from "../store/reduce";
import { directPeer, isAmongPeople } from "../store/state";
import { CopyButton, ErrorNote } from "../ui/feedback";
import { Icon } from "./icons";
import { callLink } from "./JoinDialog";
import { findCall } from "./list";
import { ringMember, startCall } from "./requests";
import type { CallSession } from "./session";

/** How long a member rings. */
const RING_MS = 45_000;

interface Props {
  session: CallSession;
  entry: ChannelEntry;
}

export function InviteButton({ session, entry, leads }: Props & { leads: boolean }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button
        size="compact-sm"
        variant="default"
        leftSection={<Icon name="plus" size={15} />}
        onClick={() => setOpen(true)}
      >
        {t("calls.invite.button")}
      </Button>
      <Modal
        opened={isOpen}
        onClose={() => setOpen(false)}
        title={t("calls.invite.title")}
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        <Invite session={session} entry={entry} leads={leads} />
      </Modal>
    </>
  );
}

function Invite({ session, entry, leads }: Props & { leads: boolean }) {
  const { t } = useTranslation();
  const isDirect = entry.channel.kind === "direct";
  const [isAdding, setAdding] = useState(isDirect);
  const hasCompany = session.state.usePart(({ participants }) => participants.length > 1);
  if (isAdding) return <AddPerson session={session} entry={entry} />;
  return (
    <div className="hf-stack">
      <RingMembers session={session} entry={entry} />
      <small className="hf-dim">{t("calls.invite.ring_hint")}</small>
      {isEmbedded ? null : (
        <div className="hf-row vc-invite-row">
          <CopyButton text={callLink(entry.channel.id)} label={t("calls.link.copy")} />
          {isAmongPeople(entry) && leads && hasCompany ? (
            <Button variant="default" size="sm" onClick={() => setAdding(true)}>
              {t("calls.invite.someone_else")}
            </Button>
          ) : null}
        </div>
      )}
    </div>
  );
}

function RingMembers({ session, entry }: Props) {
  const { t } = useTranslation();
  const search = useSearchText();
  const participants = session.state.usePart((state) => state.participants);
  const [rung, setRung] = useState<{ id: string; untilMs: number }[]>([]);
  useEffect(() => {
    const timer = rung[0] && setTimeout(() => setRung(rung.slice(1)), rung[0].untilMs - Date.now());
    return () => clearTimeout(timer);
  }, [rung]);
  const found = useQuery({
    queryKey: ["call-members", entry.channel.id, search.query],
    queryFn: async () => {
      const ids = (await calls.members(entry.channel.id, undefined, search.query)).items.map(({ user_id }) => user_id);
      const users = ids.length > 0 ? (await calls.usersById(ids)).items : [];
      return ids.flatMap((id) => users.filter((user) => user.id === id && !user.disabled && user.role !== "bot"));
    },
    placeholderData: keepPreviousData,
    staleTime: 0,
  });
  const ring = async (id: string) => {
    await session.request((call, site) => ringMember(call, site, id));
    setRung((before) => [...before, { id, untilMs: Date.now() + RING_MS }]);
  };
  const item = (user: User) => ({
    id: user.id,
    content: (
      <>
        <PersonLine user={user} />
        <span className="ch-tag">
          {t(rung.some(({ id }) => id === user.id) ? "calls.invite.rung" : "calls.invite.ring")}
        </span>
      </>
    ),
  });
  return (
    <PickList
      label={t("calls.invite.search")}
      empty={t("calls.invite.empty")}
      text={search.text}
      onText={search.setText}
      items={(found.data ?? []).filter(({ id }) => !participants.some(({ user_id }) => user_id === id)).map(item)}
      current={search.settled && found.isSuccess && !found.isPlaceholderData}
      onHurry={search.hurry}
      onPick={ring}
      error={found.error}
    />
  );
}

/** A new group has none of this conversation's messages, so the new person reads nothing that was not said to them. */
function AddPerson({ session, entry }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const { people, ...search } = usePeople(entry.channel.id);
  const [chosen, setChosen] = useState<User>();
  const name = usePersonName(chosen);
  const { busy, error, submit } = useSubmit(async () => {
    if (!chosen) return;
    const { id: meId } = store.get().me;
    // Of a group only those in the call come along, or one who was removed from it would be back.
    const { participants, call } = session.state.get();
    // The list also has those who are reconnecting.
    const inCall = [
      ...new Set([...participants.map(({ user_id }) => user_id), ...(findCall(call?.id ?? "")?.present ?? [])]),
    ];
    const others = entry.channel.kind === "direct" ? [directPeer(entry, meId)] : inCall.filter((id) => id !== meId);
    const group = await calls.openGroup([...others, chosen.id]);
    store.apply((state) => putEntry(putUsers(state, [chosen]), group));
    await session.transfer(await startCall(group.channel.id));
  });
  return chosen ? (
    <div className="hf-stack">
      <div>{t("calls.invite.add_hint", { name })}</div>
      {entry.channel.kind === "direct" ? null : <div>{t("calls.invite.add_group_hint")}</div>}
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        <Button variant="default" onClick={() => setChosen(undefined)}>
          {t("common.cancel")}
        </Button>
        <Button loading={busy} onClick={() => submit()} autoFocus>
          {t("calls.invite.add")}
        </Button>
      </div>
    </div>
  ) : (
    <PickList
      autoFocus
      label={t("people.search")}
      empty={t("people.empty")}
      text={search.text}
      onText={search.setText}
      items={people
        .filter(({ role }) => role !== "bot")
        .map((user) => ({ id: user.id, content: <PersonLine user={user} /> }))}
      current={search.current}
      onHurry={search.hurry}
      onPick={(id) => setChosen(people.find((user) => user.id === id))}
      error={search.error}
    />
  );
}
