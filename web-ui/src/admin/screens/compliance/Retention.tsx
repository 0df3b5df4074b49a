// The retention policies, and the state of the job that expires messages.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { day, exactly } from "../../format";
import { LIVE_MS, useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { ConfirmButton } from "../transfer/parts";
import { Approvals } from "./Approvals";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW, Unloaded } from "./forms";
import { PolicyForm } from "./PolicyForm";
import { periodsText, policyName } from "./policy";

type Status = calls.Schemas["RetentionStatus"];

/** A wrong clock affects every conversation, so they are listed this many at a time. */
const EARLY_PAGE = 10;

export function Retention() {
  const query = useRead([calls.KEY, "retention"], calls.getRetention, { everyMs: LIVE_MS });
  if (!query.data) return <Unloaded query={query} />;
  return (
    <>
      <EarlyExpiry items={query.data.expired_early} />
      <Warnings status={query.data} />
      <Approvals subject="retention" onlyOpen />
      <Policies status={query.data} />
      <Expiry status={query.data} />
    </>
  );
}

function EarlyExpiry({ items }: { items: Status["expired_early"] }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const [shown, setShown] = useState(EARLY_PAGE);
  if (items.length === 0) return null;
  const acknowledge = t("compliance.retention.early.acknowledge");
  return (
    <div className="hf-note co-lines" data-tone="danger">
      <strong role="status">{t("compliance.retention.early.title")}</strong>
      <span>{t("compliance.retention.early.text")}</span>
      <ul className="co-list">
        {items.slice(0, shown).map(({ channel_id, name, records }) => (
          <li key={channel_id}>
            {t("compliance.retention.early.records", {
              name: name ? `#${name}` : t("compliance.retention.early.private", { id: channel_id }),
              count: records,
              number: number(records),
            })}
          </li>
        ))}
      </ul>
      {items.length > shown ? (
        <Button {...IN_ROW} onClick={() => setShown(shown + EARLY_PAGE)}>
          {t("common.more")}
        </Button>
      ) : null}
      {canChange ? (
        <DialogButton {...IN_ROW} label={acknowledge}>
          <Form submit={acknowledge} onSubmit={calls.acknowledgeEarlyExpiry}>
            <span>{t("compliance.retention.early.acknowledge_hint")}</span>
          </Form>
        </DialogButton>
      ) : null}
    </div>
  );
}

function Warnings({ status }: { status: Status }) {
  const { paused, now_ms, verified_ms, outdated_sites, unconfirmed_sites } = status;
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const resume = t("compliance.retention.resume");
  return (
    <>
      {paused ? (
        <div className="hf-note co-lines" data-tone="warn">
          <span role="status">{t(`compliance.retention.paused.${paused}`)}</span>
          {canChange && (paused === "clock" || paused === "restore") ? (
            <DialogButton {...IN_ROW} label={resume}>
              <Form danger submit={resume} onSubmit={() => calls.runRetention(true)}>
                <Facts
                  items={[
                    [t("compliance.retention.now"), exactly(now_ms)],
                    [t("compliance.retention.verified"), verified_ms ? exactly(verified_ms) : t("console.never")],
                  ]}
                />
                <span>{t("compliance.retention.resume_hint")}</span>
              </Form>
            </DialogButton>
          ) : null}
        </div>
      ) : null}
      {outdated_sites.length > 0 ? (
        <div className="hf-note" data-tone="warn">
          {t("compliance.retention.outdated", { names: outdated_sites.join(t("common.list_separator")) })}
        </div>
      ) : null}
      {unconfirmed_sites.length > 0 ? (
        <div className="hf-note" data-tone="warn">
          {t("compliance.retention.unconfirmed", { names: unconfirmed_sites.join(t("common.list_separator")) })}
        </div>
      ) : null}
    </>
  );
}

function Policies({ status }: { status: Status }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const title = t("compliance.retention.title");
  const actions = (policy: calls.Policy) => (
    <div className="co-actions">
      {policy.next ? (
        <ConfirmButton
          {...IN_ROW}
          calm
          label={t("compliance.retention.cancel")}
          consequence={t("compliance.retention.cancel_hint")}
          onConfirm={() => cancel.mutateAsync(policy)}
        />
      ) : null}
      <DialogButton {...IN_ROW} label={t("console.edit")} title={policyName(t, policy)}>
        <PolicyForm policy={policy} isSoleAdmin={status.sole_admin} />
      </DialogButton>
    </div>
  );
  const cancel = useAct(({ target, periods }: calls.Policy) => calls.setRetention(target, periods), calls.CHANGES);
  const columns: Column<calls.Policy>[] = [
    { name: t("compliance.retention.target"), cell: (policy) => <strong>{policyName(t, policy)}</strong> },
    { name: t("compliance.retention.rule"), cell: ({ periods }) => periodsText(t, periods) },
    {
      name: t("compliance.retention.next"),
      cell: ({ next }) =>
        next
          ? t("compliance.retention.from", { date: day(next.from_ms), rule: periodsText(t, next.periods) })
          : t("console.none"),
    },
  ];
  if (canChange) columns.push({ name: t("console.actions"), end: true, cell: actions });
  const add = (
    <DialogButton variant="default" label={t("compliance.retention.add")}>
      <PolicyForm isSoleAdmin={status.sole_admin} />
    </DialogButton>
  );
  return (
    <Card title={title} note={t("compliance.retention.note")} actions={canChange && add}>
      <Table label={title} columns={columns} rows={status.policies} keyOf={({ target }) => target} empty={null} />
    </Card>
  );
}

function Expiry({ status }: { status: Status }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const run = useAct(calls.runRetention, calls.CHANGES);
  if (!status.last_run_ms && !status.policies.some(({ periods }) => periods.delete_after_days)) return null;
  const lastRun = status.last_run_ms ? exactly(status.last_run_ms) : t("console.never");
  const start = (
    <Button variant="default" loading={run.isPending} onClick={() => run.mutate(false)}>
      {t("compliance.retention.run")}
    </Button>
  );
  return (
    <Card
      title={t("compliance.retention.expiry")}
      note={t("compliance.retention.expiry_note")}
      actions={canChange && (!status.paused || status.paused === "backup_target") && start}
    >
      <ErrorNote error={run.error} />
      <Facts
        items={[
          [t("compliance.retention.last_run"), status.running ? t("console.state.work") : lastRun],
          [t("compliance.retention.purged"), number(status.purged_messages)],
          ...status.outside_zone.map(
            ({ site, count }) =>
              [
                t("compliance.retention.outside", { site }),
                count == null ? t("compliance.not_confirmed") : number(count),
              ] as const,
          ),
        ]}
      />
    </Card>
  );
}
