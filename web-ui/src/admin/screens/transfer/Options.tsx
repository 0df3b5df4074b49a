// The zone, the source name and manual account matches.
import { Button, Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { useFeaturesInUse } from "../../in-use";
import { useRead } from "../../reading";
import { type Column, Table } from "../../ui/Table";
import { useSome } from "../people/some";
import { zones } from "../sites/calls";
import type { ImportJob } from "./calls";
import type { Draft, DraftProps } from "./draft";

const SOURCE_CHARS_MAX = 255;
const MISSING = ["missing_in_export", "file_not_in_export", "channel_missing"];

type Props = DraftProps & { job: ImportJob | null };

export function Options({ job, draft, onChange, onPreview }: Props & { onPreview: (draft: Draft) => void }) {
  const { t } = useTranslation();
  const { sites } = useFeaturesInUse();
  return (
    <div className="hf-stack tr-form">
      {sites ? <Zone job={job} draft={draft} onChange={onChange} /> : null}
      {draft.latest || job?.report?.ledger.losses.older_archive ? (
        <Checkbox
          label={t("transfer.options.latest")}
          checked={draft.latest}
          onChange={(event) => onPreview({ ...draft, latest: event.currentTarget.checked })}
        />
      ) : null}
      {draft.complete || MISSING.some((rule) => job?.report?.ledger.losses[rule]) ? (
        <Checkbox
          label={t("transfer.options.complete")}
          description={t("transfer.options.complete_hint")}
          checked={draft.complete}
          onChange={(event) => onPreview({ ...draft, complete: event.currentTarget.checked })}
        />
      ) : null}
      <Teams job={job} draft={draft} onChange={onChange} />
      <details className="tr-details" open={job?.code === "import_invalid_match"}>
        <summary>{t("transfer.manual.title")}</summary>
        <div className="hf-stack">
          <ManualMatch job={job} draft={draft} onChange={onPreview} />
          <UnlistedChoices job={job} draft={draft} onChange={onPreview} />
        </div>
      </details>
      <details className="tr-details" open={Boolean(job?.options.source)}>
        <summary>{t("transfer.options.advanced")}</summary>
        <TextInput
          label={t("transfer.options.source")}
          description={t("transfer.options.source_hint")}
          maxLength={SOURCE_CHARS_MAX}
          value={draft.source}
          onChange={(event) => onChange({ ...draft, source: event.currentTarget.value })}
        />
      </details>
    </div>
  );
}

function Teams({ job, draft, onChange }: Props) {
  const { t } = useTranslation();
  const teams = job?.report?.closed_teams ?? [];
  if (teams.length === 0) return null;
  return (
    <Checkbox.Group
      label={t("transfer.options.teams")}
      description={t("transfer.options.teams_hint")}
      value={draft.public_teams ?? teams.filter((team) => team.is_public).map((team) => team.id)}
      onChange={(public_teams) => onChange({ ...draft, public_teams })}
    >
      {teams.map(({ id, name, channels }) => (
        <Checkbox key={id} mt="xs" value={id} label={t("transfer.options.team", { name, number: channels })} />
      ))}
    </Checkbox.Group>
  );
}

function Zone({ job, draft, onChange }: Props) {
  const { t } = useTranslation();
  const { data, error, refetch } = useRead(["import-zones"], zones);
  if (!data) return <ErrorNote error={error} onRetry={() => void refetch()} />;
  return (
    <NativeSelect
      label={t("transfer.options.zone")}
      description={t("transfer.options.zone_hint")}
      data={[{ value: "", label: t("transfer.options.zone_default") }, ...data.items.map((zone) => zone.name)]}
      value={draft.zone ?? job?.report?.zone ?? ""}
      onChange={(event) => onChange({ ...draft, zone: event.currentTarget.value })}
    />
  );
}

function ManualMatch({ job, draft, onChange }: Props) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState({ person: "", account: "" });
  const [person, account] = [typed.person, typed.account].map((name) => name.trim().replace(/^[@＠]/, ""));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!person || !account) return;
    // The server prefers a choice by ID, so an earlier decision must be replaced under that key.
    const [listed, namesake] = job?.report?.account_matches.filter((match) => match.username === person) ?? [];
    onChange({
      ...draft,
      accounts: new Map(draft.accounts).set(listed && !namesake ? listed.person : person, account),
    });
  };
  return (
    <form className="tr-row" onSubmit={submit}>
      <span className="hf-dim">{t("transfer.matches.warning")}</span>
      {(["person", "account"] as const).map((field) => (
        <TextInput
          key={field}
          label={t(`transfer.manual.${field}`)}
          autoCapitalize="none"
          value={typed[field]}
          onChange={(event) => setTyped({ ...typed, [field]: event.currentTarget.value })}
        />
      ))}
      <Button type="submit" variant="default" disabled={!person || !account}>
        {t("transfer.manual.add")}
      </Button>
    </form>
  );
}

/** A run that refused a match has no report, so its choices are listed here, the refused one first. */
function UnlistedChoices({ job, draft, onChange }: Props) {
  const { t } = useTranslation();
  const isRefused = (names: string[]) => Number(names.some((name) => job?.detail?.includes(`"${name}"`)));
  const choices = job?.report ? [] : [...draft.accounts].sort((a, b) => isRefused(b) - isRefused(a));
  const { rows, more } = useSome(choices);
  if (choices.length === 0) return null;
  const remove = (person: string) =>
    onChange({ ...draft, accounts: new Map(choices.filter(([key]) => key !== person)) });
  const columns: Column<[string, string]>[] = [
    { name: t("transfer.matches.there"), cell: ([person]) => person },
    { name: t("transfer.matches.here"), cell: ([, account]) => account || t("transfer.matches.rejected") },
    {
      name: t("transfer.actions"),
      end: true,
      cell: ([person]) => (
        <Button variant="default" size="compact-sm" onClick={() => remove(person)}>
          {t("transfer.manual.remove")}
        </Button>
      ),
    },
  ];
  return (
    <div className="tr-scroll">
      <Table
        label={t("transfer.matches.title")}
        columns={columns}
        rows={rows}
        keyOf={([person]) => person}
        empty={null}
        more={more}
      />
    </div>
  );
}
