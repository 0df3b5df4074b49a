// One user group with its members.
import { ActionIcon, Button } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { User } from "../api/types";
import { PickList } from "../chat/dialogs/PickList";
import { PersonLine, usePeople } from "../chat/dialogs/people";
import { usePersonName } from "../chat/names";
import { useSubmit } from "../login/fields";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import * as calls from "./calls";
import { useGroupMembers, useGroups } from "./queries";
import { Step } from "./Step";
import type { GroupView } from "./UserGroups";

type Go = (view: GroupView) => void;

export function GroupDetails({ opened, isAdmin, go }: { opened: calls.Group; isAdmin: boolean; go: Go }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const group = useGroups(opened.name).groups.find(({ id }) => id === opened.id) ?? opened;
  const { found, members } = useGroupMembers(group.id);
  const [leaving, setLeaving] = useState<User | null>(null);
  const name = usePersonName(leaving ?? undefined);
  const change = async (body: { add: string[] } | { remove: string[] }) => {
    await calls.update(group.id, body);
    await queries.invalidateQueries({ queryKey: ["user-groups"] });
    setLeaving(null);
  };
  if (leaving)
    return (
      <Question
        text={t("user_groups.remove_hint", { name })}
        confirm={t("user_groups.remove", { name })}
        onConfirm={() => change({ remove: [leaving.id] })}
        onCancel={() => setLeaving(null)}
      />
    );
  const isLinked = typeof group.synced === "boolean";
  return (
    <Step>
      {group.description ? <span dir="auto">{group.description}</span> : null}
      {isLinked ? (
        <div className="hf-note" data-tone={group.synced ? undefined : "warn"}>
          {t(group.synced ? "user_groups.synced" : "user_groups.not_synced_hint")}
          <small>{group.directory_group}</small>
        </div>
      ) : null}
      <section aria-label={t("user_groups.members")}>
        <h3 className="ch-section">{t("user_groups.count", { count: group.count })}</h3>
        {members.map((user) => (
          <MemberRow key={user.id} user={user} onRemove={isAdmin && !group.synced ? setLeaving : undefined} />
        ))}
        <More found={found} />
      </section>
      {isAdmin && !isLinked ? <AddMember members={members} onAdd={(id) => change({ add: [id] })} /> : null}
      <Actions group={group} isAdmin={isAdmin} go={go} />
    </Step>
  );
}

function Actions({ group, isAdmin, go }: { group: calls.Group; isAdmin: boolean; go: Go }) {
  const { t } = useTranslation();
  return (
    <div className="hf-row" data-end>
      {(isAdmin ? (["delete", "edit"] as const) : []).map((step) => (
        <Button key={step} variant="subtle" onClick={() => go({ step, group })}>
          {t(`user_groups.${step}`)}
        </Button>
      ))}
      <Button variant="default" onClick={() => go({ step: "list" })}>
        {t("common.back")}
      </Button>
    </div>
  );
}

function MemberRow({ user, onRemove }: { user: User; onRemove: ((user: User) => void) | undefined }) {
  const { t } = useTranslation();
  const label = t("user_groups.remove", { name: usePersonName(user) });
  return (
    <div className="hf-pick-row">
      <PersonLine user={user} />
      {onRemove ? (
        <ActionIcon variant="subtle" color="gray" aria-label={label} onClick={() => onRemove(user)}>
          <Icon name="close" size={16} />
        </ActionIcon>
      ) : null}
    </div>
  );
}

function AddMember({ members, onAdd }: { members: readonly User[]; onAdd: (id: string) => Promise<void> }) {
  const { t } = useTranslation();
  const { people, ...search } = usePeople();
  const isOffered = (user: User) => !["guest", "bot"].includes(user.role) && !members.some(({ id }) => id === user.id);
  return (
    <PickList
      label={t("user_groups.add")}
      empty={t("people.empty")}
      text={search.text}
      onText={search.setText}
      items={people.filter(isOffered).map((user) => ({ id: user.id, content: <PersonLine user={user} /> }))}
      current={search.current}
      onHurry={search.hurry}
      onPick={(id) => {
        search.setText("");
        return onAdd(id);
      }}
      error={search.error}
    />
  );
}

export function DeleteGroup({ group, go }: { group: calls.Group; go: Go }) {
  const { t } = useTranslation();
  return (
    <Question
      text={t("user_groups.delete_hint")}
      confirm={t("user_groups.delete")}
      onConfirm={() => calls.remove(group.id).then(() => go({ step: "list" }))}
      onCancel={() => go({ step: "show", group })}
    />
  );
}

function Question(props: { text: string; confirm: string; onConfirm: () => Promise<void>; onCancel: () => void }) {
  const { t } = useTranslation();
  const { busy, error, submit } = useSubmit(props.onConfirm);
  return (
    <Step>
      <span>{props.text}</span>
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        <Button variant="default" data-autofocus onClick={props.onCancel}>
          {t("common.cancel")}
        </Button>
        <Button color="red" loading={busy} onClick={() => submit()}>
          {props.confirm}
        </Button>
      </div>
    </Step>
  );
}
