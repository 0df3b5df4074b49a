// Groups of a directory: the one that may sign in, and those that give a role or channels.
import { Autocomplete, type AutocompleteProps, Button, NativeSelect } from "@mantine/core";
import { useQueries } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import * as server from "../../../api/calls";
import { useAccess } from "../../access";
import { Card } from "../../ui/Page";
import { Dialog } from "../integrations/Dialog";
import { ChannelPick } from "../people/ChannelPick";
import type { Rule, Tested } from "./calls";
import { type Kind, useFieldWords } from "./fields";

const ROLES = ["guest", "member", "auditor", "admin"] as const;
const CHANNELS_MAX = 200;
const GROUPS_OFFERED = 50;
const NO_RULE: Rule = { group: "", role: null, channel_ids: [] };

type Found = Tested["groups"];

interface Props {
  kind: Kind;
  /** By the last test. */
  found: Found;
  allowed: string;
  onAllowed: (group: string) => void;
  rules: Rule[];
  onRules: (rules: Rule[]) => void;
}

export function Groups({ kind, found, allowed, onAllowed, rules, onRules }: Props) {
  const { t } = useTranslation();
  const { label, hint } = useFieldWords(kind);
  const [open, setOpen] = useState<Rule | null>(null);
  const take = (rule: Rule) => {
    onRules(open === NO_RULE ? [...rules, rule] : rules.map((held) => (held === open ? rule : held)));
    setOpen(null);
  };
  return (
    <Card title={t("directories.groups.title")}>
      <GroupField
        found={found}
        label={label("sign_in_group")}
        description={hint("sign_in_group")}
        placeholder={t("directories.everybody")}
        value={allowed}
        onChange={onAllowed}
      />
      <Rules
        rules={rules}
        buttons={(rule) => (
          <div className="hf-row">
            <Button variant="default" size="compact-sm" onClick={() => setOpen(rule)}>
              {t("console.edit")}
            </Button>
            <Button variant="default" size="compact-sm" onClick={() => onRules(rules.filter((held) => held !== rule))}>
              {t("console.remove")}
            </Button>
          </div>
        )}
      />
      <div>
        <Button variant="default" onClick={() => setOpen(NO_RULE)}>
          {t("directories.groups.add")}
        </Button>
      </div>
      {open ? <RuleDialog held={open} found={found} onDone={take} onClose={() => setOpen(null)} /> : null}
    </Card>
  );
}

/** Offers the groups that were found, and takes any other: a provider lists none, a large directory not all. */
function GroupField({ found, ...props }: { found: Found } & AutocompleteProps) {
  const { t } = useTranslation();
  const groups = new Map(found.map((group) => [group.dn, group]));
  return (
    <Autocomplete
      {...props}
      data={[...groups.keys()]}
      limit={GROUPS_OFFERED}
      autoCapitalize="none"
      spellCheck={false}
      filter={({ search, limit }) =>
        [...groups.values()]
          .filter(({ name, dn }) => `${name} ${dn}`.toLowerCase().includes(search.trim().toLowerCase()))
          .slice(0, limit)
          .map(({ dn }) => ({ value: dn, label: dn }))
      }
      renderOption={({ option: { value } }) => (
        <span className="di-group">
          {t("directories.groups.option", { name: groups.get(value)?.name, count: groups.get(value)?.people ?? 0 })}
          <small>{value}</small>
        </span>
      )}
    />
  );
}

/** A private channel that is not for the reader has no name. */
function useChannels(ids: readonly string[]) {
  const { t } = useTranslation();
  const found = useQueries({
    queries: ids.map((id) => ({ queryKey: ["rule-channel", id], queryFn: () => server.channel(id) })),
  });
  return ids.map((id, index) => ({
    id,
    name: found[index]?.data?.channel.name ?? (found[index]?.isError ? t("directories.groups.hidden") : "…"),
  }));
}

export function Rules({ rules, buttons }: { rules: readonly Rule[]; buttons?: (rule: Rule) => ReactNode }) {
  const { t } = useTranslation();
  const channels = useChannels([...new Set(rules.flatMap((rule) => rule.channel_ids))]);
  if (rules.length === 0) return null;
  const given = ({ role, channel_ids }: Rule) => [
    ...(role ? [t(`role.${role}`)] : []),
    ...channels.filter(({ id }) => channel_ids.includes(id)).map(({ name }) => `#${name}`),
  ];
  return (
    <ul className="di-rules">
      {rules.map((rule, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a group may have several rules, and a row holds no state
        <li key={index}>
          <span className="di-group">
            {rule.group}
            <strong>→ {given(rule).join(t("common.list_separator"))}</strong>
          </span>
          {buttons?.(rule)}
        </li>
      ))}
    </ul>
  );
}

function RuleDialog(props: { held: Rule; found: Found; onDone: (rule: Rule) => void; onClose: () => void }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  const [rule, setRule] = useState(props.held);
  const channels = useChannels(rule.channel_ids);
  const group = rule.group.trim();
  return (
    <Dialog firm title={t("directories.groups.add")} onClose={props.onClose}>
      <GroupField
        found={props.found}
        label={t("directories.groups.group")}
        data-autofocus
        openOnFocus={false}
        value={rule.group}
        onChange={(group) => setRule({ ...rule, group })}
      />
      <NativeSelect
        label={t("staff.role")}
        description={t("directories.groups.role_hint")}
        data={[
          { value: "", label: t("directories.groups.no_role") },
          ...ROLES.map((role) => ({ value: role, label: t(`role.${role}`), disabled: role === "admin" && !isOwner })),
        ]}
        value={rule.role ?? ""}
        onChange={(event) =>
          setRule({ ...rule, role: ROLES.find((role) => role === event.currentTarget.value) ?? null })
        }
      />
      <ChannelPick
        most={CHANNELS_MAX}
        legend={t("directories.groups.channels")}
        picked={channels}
        onChange={(picked) => setRule({ ...rule, channel_ids: picked.map(({ id }) => id) })}
      />
      <div className="hf-row" data-end>
        <Button variant="default" onClick={props.onClose}>
          {t("common.cancel")}
        </Button>
        <Button
          disabled={!group || (!rule.role && channels.length === 0)}
          onClick={() => props.onDone({ ...rule, group })}
        >
          {t("console.done")}
        </Button>
      </div>
    </Dialog>
  );
}
