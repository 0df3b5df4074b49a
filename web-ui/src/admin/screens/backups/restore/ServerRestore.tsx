// The whole server back to a backup or a moment: which one, what would come back and what would be gone, then the name of the
// organisation, typed.
import { Button, NativeSelect, Radio } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../../api/errors";
import { Loading } from "../../../../ui/feedback";
import { BackupOptions } from "../../../../ui/histories";
import { KeyField } from "../../../../ui/KeyField";
import { Refused } from "../../../../ui/Refused";
import { useAccess } from "../../../access";
import { useAddress, useGoTo } from "../../../address";
import { useRead } from "../../../reading";
import { Card } from "../../../ui/Page";
import * as calls from "../calls";
import { useBackupAct, useBackups, useChosenTarget, usePair } from "../data";
import { resolveMoment } from "../histories/coverage";
import { MomentChoice, useMoment } from "../histories/MomentChoice";
import { TargetPick } from "../TargetPick";
import { ServerRestoreReview } from "./ServerRestoreReview";
import { ServerRestoreRunning } from "./ServerRestoreRunning";

type Until = "newest" | "backup" | "time";
const UNTIL = ["newest", "backup", "time"] as const;

export function ServerRestore() {
  const { t } = useTranslation();
  const { isOwner, isCluster } = useAccess();
  const pair = usePair();
  const running = useRead(["server-restore"], calls.restoreServerJob, { enabled: isOwner });
  const [begun, setBegun] = useState<calls.RestoreJob | null>(null);
  if (!isOwner) return <Card>{t("backups.restore.owners")}</Card>;
  const job = begun ?? (running.data?.state === "failed" ? null : running.data);
  if (job) return <ServerRestoreRunning job={job} onBack={() => setBegun(null)} />;
  if (running.isPending || pair.isPending) return <Loading />;
  const members = pair.data?.settings?.members.filter(({ kind }) => kind === "data") ?? [];
  return isCluster || members.length > 1 ? <InPair /> : <Asking onBegun={setBegun} />;
}

/** The other server would keep what is to be undone: the pair has to end first. */
export function InPair() {
  const { t } = useTranslation();
  const goTo = useGoTo();
  return (
    <Card title={t("backups.in_pair.title")}>
      <span>{t("backups.in_pair.why")}</span>
      <ol className="bk-steps">
        <li>{t("backups.in_pair.remove")}</li>
        <li>{t("backups.in_pair.restore")}</li>
        <li>{t("backups.in_pair.join")}</li>
      </ol>
      <div>
        <Button onClick={() => goTo("pair")}>{t("backups.in_pair.go")}</Button>
      </div>
    </Card>
  );
}

function Asking({ onBegun }: { onBegun: (job: calls.RestoreJob) => void }) {
  const { t } = useTranslation();
  const { params } = useAddress();
  const { target } = useChosenTarget();
  const list = useBackups(target?.name);
  const backups = (list.data?.backups ?? []).filter(({ damaged }) => !damaged).reverse();
  const [until, setUntil] = useState<Until>(params.from ? "backup" : params.at ? "time" : "newest");
  const [chosen, setChosen] = useState(params.from ?? "");
  const histories = list.data?.histories ?? [];
  const [moment, setMoment] = useMoment();
  const time = resolveMoment(histories, moment);
  const [key, setKey] = useState("");
  const preferred = histories.find((history) => history.preferred);
  const newest = backups.find(({ name }) => name === preferred?.newest) ?? backups[0];
  const backup = backups.find(({ name }) => name === chosen) ?? newest;
  const asked: calls.RestoreAsked = {
    target: target?.name ?? "",
    ...(until === "backup" && backup ? { backup: backup.name } : {}),
    ...(until === "time" && time ? { to_time_ms: time.ms, history: time.history ?? null } : {}),
    ...(key.trim() ? { key } : {}),
  };
  const look = useBackupAct(() => calls.lookAtServer(asked));
  const error = look.error ? toApiError(look.error) : null;
  if (error?.code === "restore_in_pair") return <InPair />;
  if (look.data)
    return <ServerRestoreReview asked={asked} found={look.data} onBack={() => look.reset()} onBegun={onBegun} />;
  const isEncrypted = (until === "backup" ? backup : newest)?.encrypted ?? false;
  const isIncomplete = (until === "time" && (!time || list.isPending)) || (isEncrypted && key.trim() === "");
  return (
    <Card title={t("backups.restore.server")} actions={<TargetPick />}>
      <form
        className="hf-stack bk-form"
        onSubmit={(event) => {
          event.preventDefault();
          // Two installations have no common latest backup; the picker lists both.
          look.mutate(undefined, {
            onError: (cause) =>
              until === "newest" && toApiError(cause).code === "history_ambiguous" && setUntil("backup"),
          });
        }}
      >
        <Radio.Group label={t("backups.restore.until")} value={until} onChange={(value) => setUntil(value as Until)}>
          <div className="bk-choices">
            {UNTIL.map((value) => (
              <Radio key={value} value={value} label={t(`backups.restore.until_${value}`)} />
            ))}
          </div>
        </Radio.Group>
        {until === "backup" ? (
          <NativeSelect
            label={t("restore.as_of")}
            value={backup?.name ?? ""}
            onChange={(event) => setChosen(event.currentTarget.value)}
          >
            <BackupOptions backups={backups} histories={histories} drilled={t("backups.mark.drilled")} />
          </NativeSelect>
        ) : null}
        {until === "time" ? (
          <MomentChoice
            label={t("restore.as_of")}
            description={t("backups.restore.device_clock")}
            histories={histories}
            value={moment}
            onChange={setMoment}
          />
        ) : null}
        {isEncrypted ? <KeyField value={key} onChange={setKey} /> : null}
        <Refused error={error ?? (list.error ? toApiError(list.error) : null)} />
        <span className="hf-dim ad-note">{t("backups.restore.look_hint")}</span>
        <div>
          <Button type="submit" loading={look.isPending} disabled={isIncomplete || !target}>
            {t("backups.restore.look")}
          </Button>
        </div>
      </form>
    </Card>
  );
}
