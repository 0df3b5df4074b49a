// Nobody can sign in while no server is active. An administrator makes this one active here: first what would be lost, then the act.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { find } from "../api/node-search";
import type { ForceReport } from "../api/types";
import { ErrorNote } from "../ui/feedback";
import { useSubmit } from "./fields";

/** The page looks for the active server anew for so long. */
const LOOK_MS = 5_000;

interface Props {
  /** What stands in the form above. */
  proof: { username: string; password: string; code?: string };
  /** What would be lost. The page keeps it, because it cost a code and Enter in the form takes this part away for a moment. */
  report: ForceReport | null;
  onReport: (report: ForceReport) => void;
  /** Shows an empty field for a code: each request uses one up. */
  onCodeNeeded: () => void;
  /** This server is active: whoever wanted to sign in can. */
  onActive: () => void;
}

export default function Rescue({ proof, report, onReport, onCodeNeeded, onActive }: Props) {
  const { t } = useTranslation();
  const [isActive, setActive] = useState(false);
  const [usedCode, setUsedCode] = useState(false);
  const ask = async (force: boolean) => {
    const answer = await calls.rescue({ ...proof, force }).catch((cause) => {
      if (toApiError(cause).code === "second_factor_required") onCodeNeeded();
      throw cause;
    });
    if (proof.code) {
      setUsedCode(true);
      onCodeNeeded();
    }
    return answer;
  };
  const { busy, error, submit } = useSubmit(async () => {
    if (report === null) return onReport(await ask(false));
    await ask(true);
    await find({ forMs: LOOK_MS });
    if (proof.code) setActive(true);
    else onActive();
  });
  if (isActive)
    return (
      <div className="hf-note" role="status">
        {t("rescue.active")}
      </div>
    );
  return (
    <section className="hf-note" data-tone="warn" aria-label={t("rescue.title")}>
      <strong>{t("rescue.title")}</strong>
      {report === null ? (
        <p>{t("rescue.what")}</p>
      ) : (
        <>
          <p>
            {report.records_lost === 0
              ? t(report.files_lost > 0 || report.files_unchecked ? "rescue.no_records_lost" : "rescue.lost_none")
              : t("rescue.lost", { count: report.records_lost })}{" "}
            {report.files_lost > 0 ? `${t("rescue.files_lost", { count: report.files_lost })} ` : null}
            {report.files_unchecked ? `${t("rescue.files_unchecked")} ` : null}
            {t("rescue.comes_back")}
          </p>
          <p>{t("rescue.both")}</p>
          {usedCode ? <p role="status">{t("rescue.new_code")}</p> : null}
        </>
      )}
      {error?.code === "forbidden" ? <p>{t("rescue.not_admin")}</p> : error ? <ErrorNote error={error} /> : null}
      <Button variant="default" loading={busy} disabled={proof.password === ""} onClick={submit}>
        {t(report === null ? "rescue.look" : "rescue.make")}
      </Button>
    </section>
  );
}
