// Importing people from a file: the choice of the file, its preview, the job and its result.
import { Button, Checkbox, NativeSelect } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel, Role } from "../../../api/types";
import { LOCALES, type Locale } from "../../../i18n";
import { saveCsv } from "../../../ui/csv";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { useAccess } from "../../access";
import { useAddress, useGoTo } from "../../address";
import { bytes } from "../../format";
import { Card, Page } from "../../ui/Page";
import { ChannelPick } from "./ChannelPick";
import { Checked } from "./Checked";
import { inBase64, useDrop } from "./files";
import { ImportedAccounts } from "./ImportedAccounts";
import { Result, Running, useLatestImport } from "./ImportJob";
import { Back } from "./parts";
import { isHigh, ROLES } from "./roles";

/** As large a file as the server takes: a list of thousands has some 100 KB. */
const FILE_BYTES_MAX = 4 << 20;
/** As many channels as the people of a file may join at once. */
const CHANNELS_MAX = 16;

/** What is the same for all people of a file, unless the file says otherwise. */
export interface ImportTerms {
  role: Role;
  locale: Locale | "";
  channels: readonly Channel[];
  /** Existing accounts that were never used get a new initial password. */
  newPasswords: boolean;
}

export interface ChosenFile {
  /** Another one for each choice: the same file may have been corrected. */
  number: number;
  name: string;
  bytes: number;
  content: string;
}

export function Import() {
  const { t } = useTranslation();
  const { params } = useAddress();
  const goTo = useGoTo();
  const isForHistory = params.accounts === "imported";
  const texts = isForHistory ? "staff.imported_accounts" : "staff.import";
  const [file, setFile] = useState<ChosenFile | null>(null);
  const [terms, setTerms] = useState<ImportTerms>({ role: "member", locale: "", channels: [], newPasswords: false });
  const latest = useLatestImport();
  const job = latest.data?.job;
  /** The job was started here. If the server no longer knows it, it has restarted or failed over. */
  const [started, setStarted] = useState(false);
  const reset = () => {
    setStarted(false);
    setFile(null);
    if (isForHistory) goTo("transfer");
  };
  return (
    <>
      <Back to="people" params={{ ...params, do: "", accounts: "" }}>
        {t("staff.all_people")}
      </Back>
      <Page title={t(`${texts}.title`)} intro={t(`${texts}.intro`)}>
        {latest.error ? <ErrorNote error={latest.error} onRetry={() => void latest.refetch()} /> : null}
        {job?.state === "running" ? (
          <Running job={job} />
        ) : job?.has_result ? (
          <Result key={job.started_ms} job={job} onClosed={reset} />
        ) : latest.data ? (
          <>
            {started && !job && !latest.isFetching ? (
              <div className="hf-note" data-tone="warn" role="alert">
                {t("staff.import.lost")}
              </div>
            ) : null}
            {isForHistory ? (
              <ImportedAccounts onStarted={() => setStarted(true)} />
            ) : (
              <Choose file={file} onFile={setFile} terms={terms} onTerms={setTerms} />
            )}
            {file ? <Checked key={file.number} file={file} terms={terms} onStarted={() => setStarted(true)} /> : null}
          </>
        ) : latest.error ? null : (
          <Loading />
        )}
      </Page>
    </>
  );
}

function Choose({
  file,
  onFile,
  terms,
  onTerms,
}: {
  file: ChosenFile | null;
  onFile: (file: ChosenFile) => void;
  terms: ImportTerms;
  onTerms: (terms: ImportTerms) => void;
}) {
  const { t } = useTranslation();
  const input = useRef<HTMLInputElement>(null);
  const number = useRef(0);
  const [refused, setRefused] = useState<"too_large" | "not_readable" | null>(null);
  const take = (chosen: File) => {
    number.current += 1;
    const own = number.current;
    setRefused(chosen.size > FILE_BYTES_MAX ? "too_large" : null);
    if (chosen.size > FILE_BYTES_MAX) return;
    inBase64(chosen).then(
      (content) => {
        // Somebody may have chosen another one while this was read.
        if (own === number.current) onFile({ number: own, name: chosen.name, bytes: chosen.size, content });
      },
      () => setRefused("not_readable"),
    );
  };
  const above = useDrop(take);
  return (
    <Card title={t("staff.import.file")} note={t("staff.import.columns_note")}>
      <div className="st-drop" data-above={above || undefined}>
        <div className="st-said">
          {file ? (
            <>
              <strong>{file.name}</strong>
              <span className="hf-dim">{bytes(file.bytes)}</span>
            </>
          ) : (
            <span>{t("staff.import.drop")}</span>
          )}
        </div>
        <div className="hf-row st-wrap">
          <Button
            {...(file ? { variant: "default" } : {})}
            leftSection={<Icon name="up" size={16} />}
            onClick={() => input.current?.click()}
          >
            {t(file ? "staff.import.choose_other" : "staff.import.choose")}
          </Button>
          <Button
            variant="subtle"
            onClick={() =>
              saveCsv(
                t("staff.import.example_name"),
                t("staff.import.example")
                  .split("\n")
                  .map((line) => line.split(",")),
              )
            }
          >
            {t("staff.import.example_get")}
          </Button>
        </div>
        <input
          ref={input}
          type="file"
          hidden
          aria-label={t("staff.import.file")}
          accept=".csv,.tsv,.txt,.xlsx,.xls,.ods"
          onChange={(event) => {
            const chosen = event.currentTarget.files?.[0];
            // So that the same file can be chosen again after it was corrected.
            event.currentTarget.value = "";
            if (chosen) take(chosen);
          }}
        />
      </div>
      {refused ? (
        <div className="hf-note" data-tone="danger" role="alert">
          {t(`staff.import.${refused}`)}
        </div>
      ) : null}
      <details className="st-more">
        <summary>{t("staff.import.terms")}</summary>
        <Terms terms={terms} onTerms={onTerms} />
      </details>
    </Card>
  );
}

function Terms({ terms, onTerms }: { terms: ImportTerms; onTerms: (terms: ImportTerms) => void }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  return (
    <div className="st-columns">
      <div className="hf-stack">
        <NativeSelect
          label={t("staff.import.role")}
          description={t(`staff.role_hint.${terms.role}`)}
          value={terms.role}
          onChange={(event) => onTerms({ ...terms, role: event.currentTarget.value as Role })}
        >
          {ROLES.filter((role) => isOwner || !isHigh(role)).map((role) => (
            <option key={role} value={role}>
              {t(`role.${role}`)}
            </option>
          ))}
        </NativeSelect>
        <NativeSelect
          label={t("language.label")}
          value={terms.locale}
          onChange={(event) => onTerms({ ...terms, locale: event.currentTarget.value as Locale | "" })}
        >
          <option value="">{t("staff.language_default")}</option>
          {LOCALES.map((locale) => (
            <option key={locale} value={locale}>
              {t(`language.${locale}`)}
            </option>
          ))}
        </NativeSelect>
        <Checkbox
          label={t("staff.import.new_passwords")}
          description={t("staff.import.new_passwords_hint")}
          checked={terms.newPasswords}
          onChange={(event) => onTerms({ ...terms, newPasswords: event.currentTarget.checked })}
        />
      </div>
      <ChannelPick
        most={CHANNELS_MAX}
        picked={terms.channels}
        onChange={(channels) => onTerms({ ...terms, channels })}
      />
    </div>
  );
}
