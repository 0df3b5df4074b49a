// The open invitations of a cluster or pair, whichever node created them. Shown only while there are any.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { timeOfDay } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import { useAccess } from "../../access";
import { Card } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { type NodeInvitation, revokeInvitation, useInvitations } from "./calls";

export function Invitations() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { data: list, refetch } = useInvitations();
  const [revoking, setRevoking] = useState<string | null>(null);
  const columns: Column<NodeInvitation>[] = [
    { name: t("cluster.invitations.id"), cell: ({ id }) => <code>{id}</code> },
    {
      name: t("cluster.invitations.purpose"),
      cell: ({ role, replaces }) =>
        replaces ? t("cluster.invitations.replaces", { number: replaces }) : t(`cluster.invitations.role.${role}`),
    },
    { name: t("cluster.invitations.origin"), cell: ({ node }) => t("cluster.node", { number: node }) },
    { name: t("cluster.invitations.expires"), cell: ({ expires_ms }) => timeOfDay(expires_ms) },
  ];
  const revoke = ({ id }: NodeInvitation) => (
    <Button
      size="compact-sm"
      variant="default"
      aria-label={t("cluster.invitations.revoke_title", { id })}
      onClick={() => setRevoking(id)}
    >
      {t("cluster.invitations.revoke")}
    </Button>
  );
  if (canChange) columns.push({ name: t("cluster.column.actions"), cell: revoke, end: true });
  return (
    <>
      {list?.items.length ? (
        <Card title={t("cluster.invitations.title")} note={t("cluster.invitations.note")} wide>
          <Table
            label={t("cluster.invitations.title")}
            columns={columns}
            rows={list.items}
            keyOf={({ id }) => id}
            empty={t("console.no_data")}
          />
          {list.unanswered.length > 0 ? (
            <div className="hf-note" data-tone="warn">
              {t("cluster.invitations.unanswered", { numbers: list.unanswered.join(t("common.list_separator")) })}
            </div>
          ) : null}
        </Card>
      ) : null}
      {revoking ? (
        <Confirm
          opened
          title={t("cluster.invitations.revoke_title", { id: revoking })}
          text={t("cluster.invitations.revoke_text")}
          confirm={t("cluster.invitations.revoke")}
          onConfirm={() => revokeInvitation(revoking).finally(refetch)}
          onClose={() => setRevoking(null)}
        />
      ) : null}
    </>
  );
}
