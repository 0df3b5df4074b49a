// Making a server active although nobody votes for it: first what would be lost, then a typed word.
import { Modal } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { find } from "../../../api/node-search";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { ago } from "../../format";
import { useRead } from "../../reading";
import { TypedConfirm } from "../../ui/TypedConfirm";
import type { ForceReport, PairStatus } from "./calls";
import * as calls from "./calls";
import { own } from "./judge";
import { useNaming } from "./names";

/** The other parts of the page look for the active server anew for so long. */
const LOOK_MS = 5_000;

export function Force({
  opened,
  node,
  status,
  onClose,
}: {
  opened: boolean;
  /** The server that was looked at, and that becomes active. */
  node: string;
  status: PairStatus;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const { names } = useNaming(status);
  const queries = useQueryClient();
  const report = useRead(["promotion", node], () => calls.forceReport(node), { enabled: opened, everyMs: 5_000 });
  const title = t("pairing.force.title", names);
  if (!report.data) {
    return (
      <Modal opened={opened} onClose={onClose} title={title} closeButtonProps={{ "aria-label": t("common.close") }}>
        {report.error ? <ErrorNote error={report.error} onRetry={() => void report.refetch()} /> : <Loading />}
      </Modal>
    );
  }
  return (
    <TypedConfirm
      opened={opened}
      title={title}
      word={own(status)?.name ?? String(status.member)}
      confirm={t("pairing.force.confirm")}
      onConfirm={async () => {
        await calls.promoteByForce(node);
        await find({ forMs: LOOK_MS });
        await queries.invalidateQueries();
      }}
      onClose={onClose}
    >
      <Loss report={report.data} status={status} />
    </TypedConfirm>
  );
}

function Loss({ report, status }: { report: ForceReport; status: PairStatus }) {
  const { t } = useTranslation();
  const { names } = useNaming(status);
  if (report.active) return <p className="pr-text">{t("pairing.force.active", names)}</p>;
  const heard = report.peer_heard_ms_ago;
  const mayLackFiles = report.files_lost > 0 || report.files_unchecked;
  return (
    <div className="pr-summary">
      <p className="pr-text">
        <strong>
          {report.records_lost === 0
            ? t(mayLackFiles ? "pairing.force.no_records_lost" : "pairing.force.lost_none", names)
            : t("pairing.force.lost", { ...names, count: report.records_lost, records: number(report.records_lost) })}
        </strong>{" "}
        {heard == null
          ? t("pairing.force.never_heard", names)
          : t("pairing.force.heard", { ...names, time: ago(Date.now() - heard) })}
      </p>
      {report.files_lost > 0 ? (
        <p className="pr-text">
          <strong>
            {t("pairing.force.files_lost", { ...names, count: report.files_lost, files: number(report.files_lost) })}
          </strong>
        </p>
      ) : null}
      {report.files_unchecked ? <p className="pr-text">{t("pairing.force.files_unchecked", names)}</p> : null}
      <p className="pr-text">{t("pairing.force.comes_back", names)}</p>
      {report.text.includes("damaged") ? <p className="pr-text">{t("pairing.force.damaged", names)}</p> : null}
      <p className="pr-text">{t("pairing.force.both", names)}</p>
    </div>
  );
}
