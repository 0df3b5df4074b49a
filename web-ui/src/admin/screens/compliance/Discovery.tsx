// E-discovery: the request, and the encrypted export once it is approved.
import { Textarea, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ExportJobView } from "../../../exports/ExportJobView";
import { useExportStatus } from "../../../exports/queries";
import { CopyButton, ErrorNote } from "../../../ui/feedback";
import { Card } from "../../ui/Page";
import { Approvals } from "./Approvals";
import * as calls from "./calls";
import { DialogButton, Form } from "./forms";
import { EMPTY_SCOPE, ScopeFields, scopeRequest } from "./Scope";

const KEYGEN = "holdfast hold keygen --out KEYFILE";
const PUBLIC_KEY = /^age1[a-z0-9]{58}$/;

export function Discovery() {
  const { t } = useTranslation();
  const status = useExportStatus();
  const { job, key_fingerprint } = status.data ?? {};
  const result = job?.scope === "discovery" && job.result;
  const decrypt = result && `holdfast hold decrypt ${result.file_name} --identity KEYFILE --key ${key_fingerprint}`;
  return (
    <>
      <Card
        title={t("compliance.tab.discovery")}
        note={t("compliance.discovery.note")}
        actions={
          <DialogButton label={t("compliance.discovery.request")}>
            <RequestForm />
          </DialogButton>
        }
      >
        <ErrorNote error={status.error} onRetry={status.refetch} />
        {job ? <ExportJobView key={job.id} job={job} /> : null}
        {job?.detail ? <small lang="en">{job.detail}</small> : null}
        {decrypt ? (
          <div className="co-lines">
            <span>{t("compliance.discovery.decrypt")}</span>
            <code className="hf-code">{decrypt}</code>
            <CopyButton text={decrypt} />
          </div>
        ) : null}
      </Card>
      <Approvals subject="discovery" />
    </>
  );
}

function RequestForm() {
  const { t } = useTranslation();
  const [scope, setScope] = useState(EMPTY_SCOPE);
  const [lines, setLines] = useState("");
  const [recipient, setRecipient] = useState("");
  const words = lines.split("\n").flatMap((line) => line.trim() || []);
  // A private key that is pasted by mistake must not reach the server.
  const isKey = PUBLIC_KEY.test(recipient);
  return (
    <Form
      submit={t("compliance.request")}
      reason="required"
      invalid={!isKey}
      onSubmit={(reason) => calls.requestDiscovery({ ...scopeRequest(scope), words, recipient, reason })}
    >
      <span>{t("compliance.discovery.scope_hint")}</span>
      <ScopeFields value={scope} onChange={setScope} />
      <Textarea
        label={t("compliance.discovery.words")}
        description={t("compliance.discovery.words_hint")}
        value={lines}
        onChange={(event) => setLines(event.currentTarget.value)}
      />
      <TextInput
        label={t("compliance.discovery.recipient")}
        description={t("compliance.discovery.recipient_hint", { command: KEYGEN })}
        error={recipient && !isKey ? t("compliance.discovery.not_a_key") : undefined}
        required
        autoComplete="off"
        spellCheck={false}
        value={recipient}
        onChange={(event) => setRecipient(event.currentTarget.value.trim())}
      />
    </Form>
  );
}
