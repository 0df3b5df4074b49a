// Requests that need a second person, and the decisions on them.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useStartExport } from "../../../exports/queries";
import { useAccess } from "../../access";
import { useGoTo } from "../../address";
import { mayDecide } from "../../duties";
import { exactly } from "../../format";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { When } from "../../ui/When";
import { useWords } from "../../words";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW } from "./forms";
import { useIsCounting } from "./policy";
import { approvalTitle, Terms } from "./Terms";

type Props = { approval: calls.Approval };

const TONES: Partial<Record<calls.Approval["state"], Tone>> = {
  pending: "work",
  approved: "good",
  used: "good",
  rejected: "bad",
};

const isOpen = ({ state }: calls.Approval) => state === "pending" || state === "approved";

export const useApprovals = () => useRead([calls.KEY, "approvals"], calls.listApprovals, { everyMs: LIVE_MS });

/** With `onlyOpen`, it shows nothing unless a request is open. */
export function Approvals({ subject, onlyOpen }: { subject?: calls.Approval["subject"]; onlyOpen?: boolean }) {
  const { t } = useTranslation();
  const words = useWords();
  const query = useApprovals();
  const rows = (query.data?.items ?? []).filter(
    (row) => (!subject || row.subject === subject) && (!onlyOpen || isOpen(row)),
  );
  if (onlyOpen && rows.length === 0) return null;
  const title = t("compliance.approval.title");
  const columns: Column<calls.Approval>[] = [
    {
      name: t("compliance.approval.request"),
      cell: (row) => (
        <div className="co-lines">
          <strong>{approvalTitle(t, row)}</strong>
          <span>{row.reason}</span>
        </div>
      ),
    },
    { name: t("compliance.approval.requester"), cell: (row) => row.requester_name || t("compliance.operator") },
    { name: t("compliance.approval.created"), cell: (row) => <When ms={row.created_ms} /> },
    {
      name: t("compliance.status"),
      cell: ({ state }) => (
        <State tone={TONES[state] ?? "off"}>{words(`compliance.approval.state.${state}`) ?? state}</State>
      ),
    },
    { name: t("console.actions"), end: true, cell: (row) => <Actions approval={row} /> },
  ];
  return (
    <Card title={title} note={t("compliance.approval.note")}>
      <Table
        label={title}
        columns={columns}
        rows={rows}
        keyOf={({ id }) => id}
        empty={t("compliance.approval.none")}
        reading={query}
      />
    </Card>
  );
}

function Actions({ approval }: Props) {
  const { t } = useTranslation();
  const { me, canChange } = useAccess();
  const { id, state, subject } = approval;
  const isOwn = approval.requester_id === me.user.id;
  const decides = state === "pending" && canChange && mayDecide(me, subject);
  const ending = (action: "reject" | "withdraw", end: () => Promise<unknown>) => (
    <DialogButton {...IN_ROW} label={t(`compliance.approval.${action}`)}>
      <Form danger submit={t(`compliance.approval.${action}`)} onSubmit={end}>
        <Details approval={approval} />
        <span>{t("compliance.approval.end_hint")}</span>
      </Form>
    </DialogButton>
  );
  return (
    <div className="co-actions">
      {isOwn && state === "approved" && subject === "discovery" ? (
        <DialogButton size="compact-sm" label={t("exports.start.discovery")}>
          <ExportForm approval={approval} />
        </DialogButton>
      ) : null}
      {decides && (!isOwn || approval.may_approve_alone) ? (
        <DialogButton size="compact-sm" label={t("compliance.approval.approve")}>
          <ApproveForm approval={approval} isAlone={isOwn} />
        </DialogButton>
      ) : null}
      {decides && !isOwn ? ending("reject", () => calls.decideApproval(id, false)) : null}
      {isOpen(approval) && (isOwn || approval.decider_id === me.user.id)
        ? ending("withdraw", () => calls.withdrawApproval(id))
        : null}
      <DialogButton {...IN_ROW} label={t("console.details")}>
        <Details approval={approval} />
      </DialogButton>
    </div>
  );
}

function Details({ approval, isDeciding = false }: Props & { isDeciding?: boolean }) {
  const { t } = useTranslation();
  const words = useWords();
  const origin = approval.decider_account;
  const creation = origin?.creator_username
    ? t("compliance.approval.created_by", { name: origin.creator_username })
    : origin && (words(`security.value_of.through.${origin.through}`) ?? origin.through);
  const facts = [
    [t("compliance.approval.requester"), approval.requester_name || t("compliance.operator")],
    [t("compliance.approval.reason"), approval.reason],
    [t("compliance.approval.decider"), approval.decider_name],
    [t("compliance.approval.decider_account"), origin && `${creation} · ${exactly(origin.created_ms)}`],
    [t("compliance.approval.expires"), isOpen(approval) && exactly(approval.expires_ms)],
  ] as const;
  return (
    <>
      <strong className="co-lines">{approvalTitle(t, approval)}</strong>
      <Facts items={facts.filter(([, value]) => value)} />
      <Terms approval={approval} isDeciding={isDeciding} />
    </>
  );
}

function ApproveForm({ approval, isAlone }: Props & { isAlone: boolean }) {
  const { t } = useTranslation();
  const [isSure, setSure] = useState(false);
  const isCounting = useIsCounting();
  return (
    <Form
      danger
      submit={t("compliance.approval.approve")}
      invalid={isCounting || (isAlone && !isSure)}
      onSubmit={() => calls.decideApproval(approval.id, true)}
    >
      <Details approval={approval} isDeciding />
      <span>{t(`compliance.approval.effect.${approval.subject}`)}</span>
      {isAlone ? (
        <Checkbox
          label={t("compliance.approval.alone")}
          description={t("compliance.approval.alone_hint")}
          checked={isSure}
          onChange={(event) => setSure(event.currentTarget.checked)}
        />
      ) : null}
    </Form>
  );
}

function ExportForm({ approval }: Props) {
  const { t } = useTranslation();
  const goTo = useGoTo();
  const start = useStartExport();
  const submit = async () => {
    await start.mutateAsync({ scope: "discovery", approval_id: approval.id });
    goTo("compliance", { tab: "discovery" });
  };
  return (
    <Form submit={t("exports.start.discovery")} onSubmit={submit}>
      <Details approval={approval} />
      <span>{t("compliance.discovery.start_hint")}</span>
    </Form>
  );
}
