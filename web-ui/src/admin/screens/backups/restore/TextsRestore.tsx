// Texts of deleted messages back into a channel that goes on living: as it was at a moment, first only looked at.
import { Button, Checkbox, Select } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../../api/errors";
import { number, shortDate } from "../../../../i18n/format";
import { Confirm } from "../../../../ui/Confirm";
import { KeyField } from "../../../../ui/KeyField";
import { Refused } from "../../../../ui/Refused";
import { RestoreProgress } from "../../../../ui/RestoreProgress";
import { useRead } from "../../../reading";
import { Card, Facts } from "../../../ui/Page";
import { Table } from "../../../ui/Table";
import { useWords } from "../../../words";
import * as calls from "../calls";
import { useBackupAct, useBackups, useChosenTarget, useStatus, useTextsJob } from "../data";
import { resolveMoment } from "../histories/coverage";
import { MomentChoice, useMoment } from "../histories/MomentChoice";
import { TargetPick } from "../TargetPick";
import { failureOf } from "../words";

const TYPING_MS = 250;
/** The server lists no more problems than this. */
const PROBLEMS_MAX = 100;

export function TextsRestore() {
  const { t } = useTranslation();
  const { target } = useChosenTarget();
  const status = useStatus().data;
  const [channel, setChannel] = useState<{ id: string; name: string } | null>(null);
  const histories = useBackups(target?.name).data?.histories ?? [];
  const own = histories.filter(({ relation }) => relation !== "foreign");
  const [moment, setMoment] = useMoment();
  const time = resolveMoment(own, moment);
  const [key, setKey] = useState("");
  const [overwrite, setOverwrite] = useState(false);
  const [asking, setAsking] = useState(false);
  const latest = useTextsJob().data;
  const encrypted = status?.targets.find(({ name }) => name === target?.name)?.newest?.encrypted ?? false;
  const begin = useBackupAct((dry_run: boolean) =>
    calls.restoreTexts({
      target: target?.name ?? null,
      channel_id: channel?.id ?? "",
      as_of_ms: time?.ms ?? 0,
      history: time?.history ?? null,
      ...(key.trim() ? { key } : {}),
      signer: status?.signer ?? null,
      overwrite,
      dry_run,
    }),
  );
  const isReady = target && channel && time && (!encrypted || key.trim() !== "");
  // What was looked at is what will be done: any change asks for another look.
  const [looked, setLooked] = useState("");
  const asked = JSON.stringify([target?.name, channel?.id, time, key, overwrite]);
  const begun = begin.data;
  const job = begun && (!latest || latest.started_ms < begun.started_ms) ? begun : latest;
  const isRunning = job?.state === "running";
  const mayPutBack =
    looked === asked && !begin.isPending && job?.state === "done" && job.dry_run && (job.report?.restored ?? 0) > 0;
  return (
    <>
      <Card title={t("backups.restore.messages")} actions={<TargetPick />}>
        <form
          className="hf-stack bk-form"
          onSubmit={(event) => {
            event.preventDefault();
            setLooked(asked);
            begin.mutate(true);
          }}
        >
          <ChannelField value={channel} onChange={setChannel} />
          <MomentChoice
            label={t("backups.texts.moment")}
            description={t("backups.texts.moment_hint")}
            histories={histories}
            usable={own}
            value={moment}
            onChange={setMoment}
          />
          {encrypted ? <KeyField value={key} onChange={setKey} /> : null}
          <Checkbox
            label={t("backups.texts.overwrite")}
            description={t("backups.texts.overwrite_hint")}
            checked={overwrite}
            onChange={(event) => setOverwrite(event.currentTarget.checked)}
          />
          <Refused error={begin.error ? toApiError(begin.error) : null} />
          <div>
            <Button type="submit" loading={begin.isPending || isRunning} disabled={!isReady}>
              {t("backups.texts.look")}
            </Button>
          </div>
        </form>
      </Card>
      {job ? (
        <Card title={t(job.dry_run ? "backups.texts.would" : "backups.texts.did")}>
          {isRunning ? <RestoreProgress job={job} /> : null}
          <Refused error={failureOf(job.failure)} />
          {job.report ? <Result job={job} report={job.report} /> : null}
          <div className="hf-row">
            {isRunning ? (
              <Button variant="light" color="red" onClick={() => void calls.cancelTexts()}>
                {t("common.cancel")}
              </Button>
            ) : null}
            {mayPutBack ? <Button onClick={() => setAsking(true)}>{t("backups.texts.put_back")}</Button> : null}
          </div>
        </Card>
      ) : null}
      <Confirm
        calm
        opened={asking}
        title={t("backups.texts.put_back")}
        text={t("backups.texts.put_back_hint", {
          count: job?.report?.restored ?? 0,
          channel: channel?.name ?? "",
        })}
        confirm={t("backups.texts.put_back")}
        onConfirm={() => begin.mutateAsync(false)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}

function Result({ job, report }: { job: calls.TextsJob; report: NonNullable<calls.TextsJob["report"]> }) {
  const { t } = useTranslation();
  const lines = [
    [t("backups.texts.as_of"), shortDate(report.at_ms)],
    [t("backups.texts.found"), number(report.found)],
    [t(job.dry_run ? "backups.texts.would_restore" : "backups.texts.restored"), number(report.restored)],
    [t("backups.texts.unchanged"), number(report.unchanged)],
    [t("backups.texts.kept"), number(report.kept)],
  ] as [string, string][];
  if (report.missing > 0) lines.push([t("backups.texts.missing"), number(report.missing)]);
  if (report.failed > 0)
    lines.push([t(job.dry_run ? "backups.texts.would_fail" : "backups.texts.failed"), number(report.failed)]);
  return (
    <>
      <Facts items={lines} />
      {report.problems.length > 0 ? <Problems problems={report.problems} /> : null}
    </>
  );
}

/** The messages that do not come back, or only in part. */
function Problems({ problems }: Pick<NonNullable<calls.TextsJob["report"]>, "problems">) {
  const { t } = useTranslation();
  const words = useWords();
  return (
    <>
      <div className="hf-note" data-tone="warn">
        {problems.length < PROBLEMS_MAX
          ? t("backups.texts.problems", { count: problems.length })
          : t("backups.texts.problems_first", { number: PROBLEMS_MAX })}
      </div>
      <Table
        label={t("backups.texts.problem")}
        rows={problems}
        keyOf={({ message_id }) => message_id}
        empty={null}
        columns={[
          {
            name: t("backups.texts.message_id"),
            cell: ({ message_id }) => <span className="ad-mono bk-id">{message_id}</span>,
          },
          {
            name: t("backups.texts.problem"),
            cell: ({ code, detail }) => (
              <div>
                <div>{words(`backups.texts.problem_code.${code}`)}</div>
                <small className="hf-dim" lang="en">
                  {detail}
                </small>
              </div>
            ),
          },
          {
            name: t("backups.texts.outcome"),
            cell: ({ restored }) => t(restored ? "backups.texts.in_part" : "backups.texts.not_at_all"),
          },
        ]}
      />
    </>
  );
}

/** Finds a channel by its name: there may be thousands. */
function ChannelField({
  value,
  onChange,
}: {
  value: { id: string; name: string } | null;
  onChange: (channel: { id: string; name: string } | null) => void;
}) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState("");
  const [query] = useDebouncedValue(typed === value?.name ? "" : typed, TYPING_MS);
  const read = useRead(["channels", "pick", query], () => calls.channels(query));
  const found = (read.data?.items ?? []).map(({ channel }) => channel);
  const offered = value && !found.some(({ id }) => id === value.id) ? [value, ...found] : found;
  return (
    <Select
      label={t("backups.texts.channel")}
      placeholder={t("backups.texts.channel_hint")}
      searchable
      searchValue={typed}
      onSearchChange={setTyped}
      // The server has searched already.
      filter={({ options }) => options}
      data={offered.map(({ id, name }) => ({ value: id, label: name || id }))}
      value={value?.id ?? null}
      nothingFoundMessage={t("console.nothing")}
      onChange={(id) => onChange(offered.find((channel) => channel.id === id) ?? null)}
    />
  );
}
