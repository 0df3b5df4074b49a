// Nobody can sign in while no server is active. An administrator makes this one active here: first what would be lost, then the act.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { find } from "../api/nodes";
import type { ForceReport } from "../api/types";
import { ErrorNote } from "../ui/feedback";
import { useSubmit } from "./fields";

/** The page looks for the active server anew for so long. */
const LOOK_MS = 5_000;

interface Props {
  /** What stands in the form above. */
  proof: { username: string; password: string; code?: string };
  onCodeNeeded: () => void;
  /** This server is active: whoever wanted to sign in can. */
  onActive: () => void;
}

export default function Rescue({ proof, onCodeNeeded, onActive }: Props) {
  const { t } = useTranslation();
  const [report, setReport] = useState<ForceReport | null>(null);
  const ask = (force: boolean) =>
    calls.rescue({ ...proof, force }).catch((cause) => {
      if (toApiError(cause).code === "second_factor_required") onCodeNeeded();
      throw cause;
    });
  const { busy, error, submit } = useSubmit(async () => {
    if (report === null) return setReport(await ask(false));
    await ask(true);
    await find({ forMs: LOOK_MS });
    onActive();
  });
  return (
    <section className="hf-note" data-tone="warn" aria-label={t("rescue.title")}>
      <strong>{t("rescue.title")}</strong>
      {report === null ? (
        <p>{t("rescue.what")}</p>
      ) : (
        <>
          <p>
            {report.records_lost === 0 ? t("rescue.lost_none") : t("rescue.lost", { count: report.records_lost })}{" "}
            {t("rescue.comes_back")}
          </p>
          <p>{t("rescue.both")}</p>
        </>
      )}
      {error?.code === "forbidden" ? <p>{t("rescue.not_admin")}</p> : error ? <ErrorNote error={error} /> : null}
      <Button variant="default" loading={busy} disabled={proof.password === ""} onClick={submit}>
        {t(report === null ? "rescue.look" : "rescue.make")}
      </Button>
    </section>
  );
}
