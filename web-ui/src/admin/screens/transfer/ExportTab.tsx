// Exporting the public channels, or everything with a second admin's approval.
import { Button, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { ExportJobView } from "../../../exports/ExportJobView";
import { isActive, useExportStatus, useStartExport } from "../../../exports/queries";
import { CopyButton, ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import { Card, Cards, Facts } from "../../ui/Page";
import { Approvals, useApprovals } from "../compliance/Approvals";
import * as calls from "../compliance/calls";

const REASON_CHARS_MAX = 500;

export function ExportTab() {
  const { t } = useTranslation();
  const status = useExportStatus();
  const { job, key_fingerprint } = status.data ?? {};
  return (
    <div className="hf-stack">
      <ErrorNote error={status.error} onRetry={() => void status.refetch()} />
      <Cards>
        <Card title={t("exports.scope.public")} note={t("transfer.export.public_note")}>
          <Start disabled={isActive(job)} />
        </Card>
        <Card title={t("exports.scope.everything")} note={t("transfer.export.everything_note")}>
          <Everything disabled={isActive(job)} />
        </Card>
      </Cards>
      {job ? (
        <Card title={t("transfer.export.current")}>
          <ExportJobView key={job.id} job={job} />
          {job.detail ? <small lang="en">{job.detail}</small> : null}
          {job.result ? <Facts items={[[t("transfer.export.manifest"), job.result.manifest_hash]]} /> : null}
        </Card>
      ) : null}
      <Approvals subject="export" />
      {key_fingerprint ? (
        <Card
          title={t("transfer.export.key")}
          note={t("transfer.export.key_note")}
          actions={<CopyButton text={key_fingerprint} />}
        >
          <code className="tr-lines">{key_fingerprint}</code>
        </Card>
      ) : null}
    </div>
  );
}

function Start({ approval, disabled }: { approval?: calls.Approval; disabled: boolean }) {
  const { t } = useTranslation();
  const start = useStartExport();
  const request = approval ? { scope: "everything" as const, approval_id: approval.id } : { scope: "public" as const };
  return (
    <>
      <ErrorNote error={start.error} />
      <div>
        <Button disabled={disabled} loading={start.isPending} onClick={() => start.mutate(request)}>
          {t(`exports.start.${request.scope}`)}
        </Button>
      </div>
    </>
  );
}

function Everything({ disabled }: { disabled: boolean }) {
  const { t } = useTranslation();
  const { me } = useAccess();
  const [reason, setReason] = useState("");
  const request = useAct(calls.requestExport, calls.CHANGES, () => setReason(""));
  const own = useApprovals().data?.items.filter(
    ({ subject, requester_id }) => subject === "export" && requester_id === me.user.id,
  );
  const approved = own?.find(({ state }) => state === "approved");
  if (!own) return null;
  if (approved) return <Start approval={approved} disabled={disabled} />;
  if (own.some(({ state }) => state === "pending")) {
    return (
      <div className="hf-note" role="status">
        {t("transfer.export.pending")}
      </div>
    );
  }
  const submit = (event: FormEvent) => {
    event.preventDefault();
    request.mutate(reason.trim());
  };
  return (
    <form className="hf-stack" onSubmit={submit}>
      <TextInput
        label={t("compliance.approval.reason")}
        maxLength={REASON_CHARS_MAX}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
      />
      <ErrorNote error={request.error} />
      <div>
        <Button type="submit" disabled={!reason.trim()} loading={request.isPending}>
          {t("transfer.export.request")}
        </Button>
      </div>
    </form>
  );
}
