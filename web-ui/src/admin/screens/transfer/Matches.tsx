// Suggested matches with existing accounts and channels, which an admin confirms or rejects.
import { Button, NativeSelect, Radio } from "@mantine/core";
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { Card } from "../../ui/Page";
import { SearchField } from "../../ui/SearchField";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import { useSome } from "../people/some";
import type { AccountMatch, ChannelMatch, Decision } from "./calls";
import { type DraftProps, decideAccounts, decisionOf } from "./draft";
import { ConfirmButton } from "./parts";

const FILTERS = [
  "all",
  "undecided",
  "username",
  "email",
  "different_email",
  "messages",
  "deactivated",
  "shared_email",
  "manual",
  "guest",
] as const;

const namesThere = (match: AccountMatch) => [match.display_name, match.username, match.email];
const namesHere = (match: AccountMatch) => [match.account_display_name, match.account_username, match.account_email];
const isDoubtful = (match: AccountMatch) => match.reason !== "username" || match.was_guest;

export function AccountMatches({ matches, draft, onChange }: DraftProps & { matches: AccountMatch[] }) {
  const { t } = useTranslation();
  const [query, setQuery] = useState("");
  const [filter, setFilter] = useState("all");
  if (matches.length === 0) return null;
  const found = matches
    .filter((match) => ["all", match.reason, decisionOf(draft, match), match.was_guest && "guest"].includes(filter))
    .filter((match) =>
      [...namesThere(match), ...namesHere(match)].join(" ").toLowerCase().includes(query.toLowerCase()),
    )
    .sort((a, b) => Number(isDoubtful(b)) - Number(isDoubtful(a)));
  const undecided = found.filter((match) => decisionOf(draft, match) === "undecided");
  // Single decisions are kept. Once all are made, the buttons can reverse them.
  const targets = undecided.length > 0 ? undecided : found;
  const scope = undecided.length > 0 ? "undecided" : "all";
  const counts = { number: number(targets.length), doubtful: number(targets.filter(isDoubtful).length) };
  return (
    <Card title={t("transfer.matches.title")}>
      <div className="hf-note" data-tone="warn">
        {t("transfer.matches.warning")}
      </div>
      <div className="tr-row">
        <SearchField label={t("transfer.matches.search")} value={query} onSearch={setQuery} />
        <NativeSelect
          label={t("transfer.matches.show")}
          data={FILTERS.map((value) => ({ value, label: t(`transfer.filter.${value}`) }))}
          value={filter}
          onChange={(event) => setFilter(event.currentTarget.value)}
        />
        <ConfirmButton
          variant="default"
          disabled={targets.length === 0}
          label={t(`transfer.matches.confirm_${scope}`, counts)}
          consequence={t("transfer.matches.confirm_hint", counts)}
          onConfirm={() => onChange(decideAccounts(draft, targets, true))}
        />
        <Button
          variant="default"
          disabled={targets.length === 0}
          onClick={() => onChange(decideAccounts(draft, targets, false))}
        >
          {t(`transfer.matches.reject_${scope}`, counts)}
        </Button>
      </div>
      <AccountTable key={`${filter} ${query}`} matches={found} draft={draft} onChange={onChange} />
    </Card>
  );
}

function AccountTable({ matches, draft, onChange }: DraftProps & { matches: AccountMatch[] }) {
  const { t } = useTranslation();
  const words = useWords();
  const { rows, more } = useSome(matches);
  const columns: Column<AccountMatch>[] = [
    { name: t("transfer.matches.there"), cell: (match) => <Person names={namesThere(match)} /> },
    { name: t("transfer.matches.here"), cell: (match) => <Person names={namesHere(match)} /> },
    {
      name: t("transfer.matches.reason"),
      cell: (match) => (
        <div className="tr-lines">
          <State tone={isDoubtful(match) ? "warn" : "good"}>
            {words(`transfer.filter.${match.reason}`) ?? match.reason}
          </State>
          {match.was_guest ? <small>{t("transfer.matches.was_guest")}</small> : null}
        </div>
      ),
    },
    {
      name: t("transfer.matches.decision"),
      cell: (match) => (
        <Choice
          kind="matches"
          name={match.username}
          decision={decisionOf(draft, match)}
          onDecide={(isConfirmed) => onChange(decideAccounts(draft, [match], isConfirmed))}
        />
      ),
    },
  ];
  return (
    <div className="tr-scroll">
      <Table
        label={t("transfer.matches.title")}
        columns={columns}
        rows={rows}
        keyOf={(match) => match.person}
        empty={t("console.nothing")}
        more={more}
      />
    </div>
  );
}

export function ChannelMatches({ matches, draft, onChange }: DraftProps & { matches: ChannelMatch[] }) {
  const { t } = useTranslation();
  const { rows, more } = useSome(matches);
  if (matches.length === 0) return null;
  const columns: Column<ChannelMatch>[] = [
    { name: t("transfer.matches.there"), cell: (match) => match.name },
    { name: t("transfer.renamed.here"), cell: (match) => match.existing_name },
    {
      name: t("transfer.matches.decision"),
      cell: (match) => (
        <Choice
          kind="renamed"
          name={match.name}
          decision={decisionOf(draft, match)}
          onDecide={(isConfirmed) =>
            onChange({ ...draft, channels: new Map(draft.channels).set(match.channel, isConfirmed) })
          }
        />
      ),
    },
  ];
  return (
    <Card title={t("transfer.renamed.title")} note={t("transfer.renamed.note")}>
      <Table
        label={t("transfer.renamed.title")}
        columns={columns}
        rows={rows}
        keyOf={(match) => match.channel}
        empty={null}
        more={more}
      />
    </Card>
  );
}

function Person({ names: [name, ...others] }: { names: string[] }) {
  return (
    <div className="tr-lines">
      <strong>{name}</strong>
      <span className="hf-dim">{others.filter(Boolean).join(" · ")}</span>
    </div>
  );
}

interface ChoiceProps {
  kind: "matches" | "renamed";
  name: string;
  decision: Decision;
  onDecide: (isConfirmed: boolean) => void;
}

function Choice({ kind, name, decision, onDecide }: ChoiceProps) {
  const { t } = useTranslation();
  const group = useId();
  return (
    <div role="radiogroup" aria-label={name}>
      {(["confirmed", "rejected"] as const).map((value) => (
        <Radio
          key={value}
          py={4}
          name={group}
          label={t(`transfer.${kind}.${value}`)}
          checked={decision === value}
          onChange={() => onDecide(value === "confirmed")}
        />
      ))}
    </div>
  );
}
