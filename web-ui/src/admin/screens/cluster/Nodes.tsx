// The nodes of a cluster as a table.
import "./cluster.css";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ago, bytes } from "../../format";
import { Card } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import type { ClusterNode, ClusterStatus } from "./calls";
import { byZone, hasReported, lagOf, roleOf } from "./status";

const TONES = {
  in_sync: "good",
  unreachable: "bad",
  behind: "work",
  filling: "work",
  disk_hangs: "bad",
  disk_full: "warn",
  log_damaged: "bad",
  rolled_back: "bad",
  files_missing: "work",
} as const satisfies Record<NonNullable<ClusterNode["trouble"]> | "in_sync", Tone>;

const isCurrent = (node: ClusterNode) => hasReported(node) && node.trouble !== "unreachable";

export type NodeMenuOf = (node: ClusterNode) => ReactNode;

export function Nodes({ status, menu }: { status: ClusterStatus; menu: NodeMenuOf | undefined }) {
  const { t } = useTranslation();
  const lag = (node: ClusterNode) => {
    const count = lagOf(node, status);
    if (count === null) return t("console.unknown");
    return count === 0 ? t("console.none") : t("cluster.records", { count, number: number(count) });
  };
  const files = (node: ClusterNode) => {
    if (!isCurrent(node)) return t("console.unknown");
    if (node.replica) return t("cluster.files_cached");
    return (
      <span className="cl-lines">
        {t("cluster.files", { count: node.files, number: number(node.files), size: bytes(node.file_bytes) })}
        {node.files_missing > 0 ? (
          <small className="hf-dim">{t("cluster.files_missing", { number: number(node.files_missing) })}</small>
        ) : null}
      </span>
    );
  };
  const columns: Column<ClusterNode>[] = [
    { name: t("cluster.column.node"), cell: (node) => <Name node={node} /> },
    {
      name: t("cluster.column.role"),
      cell: (node) => (
        <span className="cl-lines">
          {t(`cluster.role.${roleOf(node, status)}`)}
          {node.replica && isCurrent(node) ? (
            <small className="hf-dim">
              {node.upstream === null ? t("cluster.no_upstream") : t("cluster.follows", { number: node.upstream })}
            </small>
          ) : null}
          {node.drained ? <small className="hf-dim">{t("cluster.drained")}</small> : null}
          {node.drained && isCurrent(node) ? (
            <span>
              <State tone={node.may_stop ? "good" : "warn"}>
                {t(node.may_stop ? "cluster.may_stop" : "cluster.keep_running")}
              </State>
            </span>
          ) : null}
          {node.leaving ? <small className="hf-dim">{t("cluster.leaving")}</small> : null}
        </span>
      ),
    },
    { name: t("cluster.column.state"), cell: (node) => <NodeState node={node} /> },
    { name: t("cluster.column.lag"), cell: lag },
    {
      name: t("cluster.column.connections"),
      cell: (node) => (isCurrent(node) ? number(node.connections) : t("console.unknown")),
    },
    { name: t("cluster.column.files"), cell: files },
    { name: t("cluster.column.version"), cell: (node) => node.version || t("console.unknown") },
    { name: t("cluster.column.backups"), cell: (node) => t(node.makes_backups ? "console.yes" : "console.no") },
  ];
  const zone = ({ zone }: ClusterNode) => (
    <span className="cl-lines">
      <span className="cl-zone">{zone ?? t("console.none")}</span>
      {zone && zone === status.preferred_zone ? <small className="hf-dim">{t("cluster.preferred")}</small> : null}
    </span>
  );
  if (status.nodes.some((node) => node.zone)) columns.splice(1, 0, { name: t("cluster.column.zone"), cell: zone });
  if (menu) columns.push({ name: t("cluster.column.actions"), cell: menu, end: true });
  return (
    <Card title={t("cluster.nodes")} wide>
      <div className="cl-nodes">
        <Table
          label={t("cluster.nodes")}
          columns={columns}
          rows={byZone(status.nodes)}
          keyOf={(node) => node.number}
          empty={t("console.no_data")}
        />
      </div>
    </Card>
  );
}

function Name({ node }: { node: ClusterNode }) {
  const { t } = useTranslation();
  return (
    <span className="cl-lines">
      <strong>{t(node.this ? "cluster.this_node" : "cluster.node", { number: node.number })}</strong>
      <small className="hf-dim">{[node.name, node.client_url].filter(Boolean).join(" · ")}</small>
    </span>
  );
}

function NodeState({ node }: { node: ClusterNode }) {
  const { t } = useTranslation();
  const state = node.trouble ?? "in_sync";
  return (
    <span className="cl-lines">
      <span>
        <State tone={TONES[state]}>{t(`cluster.state.${state}`)}</State>
      </span>
      {state === "unreachable" && node.heard_ms_ago !== null ? (
        <small className="hf-dim">{t("cluster.last_contact", { time: ago(-node.heard_ms_ago, 0) })}</small>
      ) : null}
    </span>
  );
}
