// The last steps: opening the conversations, and passwords for the new accounts.
import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote } from "../../../ui/feedback";
import { saveFile } from "../../../ui/files";
import { useGoTo } from "../../address";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import * as calls from "./calls";
import { ConfirmButton } from "./parts";

export function Finish({ status: { finish_risk, read_only_channels } }: { status: calls.ImportStatus }) {
  const { t } = useTranslation();
  const finish = useAct(calls.finishImport, [calls.IMPORT_KEY]);
  return (
    <Card title={t("transfer.finish.title")} note={t("transfer.finish.note", { number: number(read_only_channels) })}>
      {finish_risk ? (
        <div className="hf-note" data-tone="warn">
          {t(`transfer.errors.${finish_risk}`)}
        </div>
      ) : null}
      <div>
        <ConfirmButton
          calm={!finish_risk}
          variant={finish_risk ? "default" : "filled"}
          label={t(finish_risk ? "transfer.finish.force" : "transfer.finish.action")}
          consequence={t(finish_risk ? "transfer.finish.force_hint" : "transfer.finish.hint")}
          onConfirm={() => finish.mutateAsync(finish_risk !== null)}
        />
      </div>
    </Card>
  );
}

/** `endedMs`: the end of the last job, which may have added accounts. */
export function Passwords({ endedMs }: { endedMs: number | null }) {
  const { t } = useTranslation();
  const goTo = useGoTo();
  const lines = useQuery({ queryKey: ["imported-accounts", endedMs], queryFn: calls.accountLines, gcTime: 0 });
  const save = useAct(calls.accountsCsv, [], (csv) => saveFile("accounts.csv", csv));
  const count = (lines.data?.length ?? 1) - 1;
  if (count === 0) return <ErrorNote error={lines.error} onRetry={() => void lines.refetch()} />;
  return (
    <Card title={t("transfer.passwords.title")} note={t("transfer.passwords.note", { number: number(count) })}>
      <ErrorNote error={save.error} />
      <div className="tr-row">
        <Button variant="default" onClick={() => goTo("people", { do: "import", accounts: "imported" })}>
          {t("transfer.passwords.create")}
        </Button>
        <Button variant="subtle" loading={save.isPending} onClick={() => save.mutate(undefined)}>
          {t("transfer.passwords.download")}
        </Button>
      </div>
    </Card>
  );
}
