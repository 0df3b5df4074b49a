// Forced recovery on the node in use: first what may be lost, then a typed word.
import { Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { here } from "../../../api/nodes";
import { fullDate, number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useRead } from "../../reading";
import { TypedConfirm } from "../../ui/TypedConfirm";
import { type ClusterStatus, recover, recoveryReport } from "./calls";

export function Recovery({ status, onClose }: { status: ClusterStatus; onClose: () => void }) {
  const { t } = useTranslation();
  const [{ node, member }] = useState({ node: here(), member: status.member });
  const { data: report, error, refetch } = useRead(["recovery", node], () => recoveryReport(node));
  const title = t("cluster.ask.recover.title", { number: member });
  if (!report) {
    return (
      <Modal opened onClose={onClose} title={title} closeButtonProps={{ "aria-label": t("common.close") }}>
        {error ? <ErrorNote error={error} onRetry={() => void refetch()} /> : <Loading />}
      </Modal>
    );
  }
  return (
    <TypedConfirm
      opened
      title={title}
      word={t("cluster.ask.recover.word")}
      confirm={t("cluster.action.recover")}
      onConfirm={() => recover(node)}
      onClose={onClose}
    >
      <div className="pr-summary">
        <p className="pr-text">
          {t("cluster.ask.recover.text", { nodes: report.removed.join(t("common.list_separator")) })}
        </p>
        <p className="pr-text">
          <strong>
            {t("cluster.ask.recover.loss", {
              term: number(report.last_term),
              index: number(report.last_index),
              time: fullDate(report.last_record_ms),
              records: number(report.records_known_lost),
              files: number(report.files_missing ?? 0),
            })}
          </strong>
        </p>
        {report.newer_node ? (
          <div className="hf-note" data-tone="warn">
            {t("cluster.ask.recover.newer", { number: report.newer_node })}
          </div>
        ) : (
          <p className="pr-text">{t("cluster.ask.recover.choice")}</p>
        )}
      </div>
    </TypedConfirm>
  );
}
