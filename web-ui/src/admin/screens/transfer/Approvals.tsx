// The requests to export everything, and the decisions on them.
import { useTranslation } from "react-i18next";
import { shortDate } from "../../../i18n/format";
import { useAccess } from "../../access";
import { LIVE_MS, useAct, useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { When } from "../../ui/When";
import { useWords } from "../../words";
import * as calls from "./calls";
import { ConfirmButton } from "./parts";

const TONES: Partial<Record<calls.Approval["state"], Tone>> = {
  pending: "work",
  approved: "good",
  used: "good",
  rejected: "bad",
};
type Action = "approve" | "reject" | "withdraw";

const isOpen = ({ state }: calls.Approval) => state === "pending" || state === "approved";
const exportApprovals = async () => (await calls.approvals()).items.filter(({ subject }) => subject === "export");

export const useApprovals = () => useRead(calls.APPROVALS_KEY, exportApprovals, { everyMs: LIVE_MS });

export function Approvals() {
  const { t } = useTranslation();
  const words = useWords();
  const { canChange } = useAccess();
  const approvals = useApprovals();
  const columns: Column<calls.Approval>[] = [
    { name: t("transfer.approval.requester"), cell: (approval) => <strong>{approval.requester_name}</strong> },
    { name: t("transfer.approval.created"), cell: (approval) => <When ms={approval.created_ms} /> },
    { name: t("transfer.approval.reason"), cell: (approval) => approval.reason },
    {
      name: t("transfer.approval.status"),
      cell: ({ state }) => (
        <State tone={TONES[state] ?? "off"}>{words(`transfer.approval.state.${state}`) ?? state}</State>
      ),
    },
    { name: t("transfer.approval.decider"), cell: (approval) => approval.decider_name },
    { name: t("transfer.approval.expires"), cell: (approval) => isOpen(approval) && shortDate(approval.expires_ms) },
  ];
  if (canChange)
    columns.push({ name: t("transfer.actions"), end: true, cell: (approval) => <Actions approval={approval} /> });
  return (
    <Card title={t("transfer.approval.title")}>
      <Table
        label={t("transfer.approval.title")}
        columns={columns}
        rows={approvals.data ?? []}
        keyOf={(approval) => approval.id}
        empty={t("transfer.approval.none")}
        reading={approvals}
      />
    </Card>
  );
}

function Actions({ approval }: { approval: calls.Approval }) {
  const { t } = useTranslation();
  const { me } = useAccess();
  const act = useAct<Action, unknown>(
    (action) =>
      action === "withdraw"
        ? calls.withdrawApproval(approval.id)
        : calls.decideApproval(approval.id, action === "approve"),
    [calls.APPROVALS_KEY],
  );
  const isInvolved = [approval.requester_id, approval.decider_id].includes(me.user.id);
  if (isInvolved ? !isOpen(approval) : approval.state !== "pending") return null;
  const actions: Action[] = isInvolved ? ["withdraw"] : ["approve", "reject"];
  return (
    <div className="tr-row">
      {actions.map((action) => (
        <ConfirmButton
          key={action}
          variant="default"
          size="compact-sm"
          label={t(`transfer.approval.${action}`)}
          consequence={t(`transfer.approval.${action}_hint`, { name: approval.requester_name })}
          onConfirm={() => act.mutateAsync(action)}
        />
      ))}
    </div>
  );
}
