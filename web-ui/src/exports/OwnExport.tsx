// "Export my messages" in the preferences.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../ui/feedback";
import { ExportJobView } from "./ExportJobView";
import { isActive, useExportStatus, useStartExport } from "./queries";

export function OwnExport() {
  const { t } = useTranslation();
  const status = useExportStatus();
  const start = useStartExport();
  const job = status.data?.job;
  return (
    <div className="hf-stack ex-job ex-own">
      <span className="hf-dim">{t("exports.own_hint")}</span>
      <div>
        <Button
          variant="default"
          disabled={isActive(job)}
          loading={start.isPending || status.isPending}
          onClick={() => start.mutate({ scope: "own" })}
        >
          {t("exports.start.own")}
        </Button>
      </div>
      <ErrorNote error={start.error ?? status.error} />
      {job ? <ExportJobView key={job.id} job={job} /> : null}
    </div>
  );
}
