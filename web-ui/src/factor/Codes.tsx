// Recovery codes, shown this once: to print, to copy, to save.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { shortDate } from "../i18n/format";
import { CopyButton } from "../ui/feedback";
import { saveFile } from "../ui/files";
import { Paper } from "../ui/Paper";
import type { Made } from "./calls";

/** Less than this may come from typing slowly. */
const TOLD_FROM_SECONDS = 60;

/** What the sheet says the codes are for. */
export interface Whose {
  username: string;
  organisation: string;
}

const focus = (element: HTMLElement | null) => element?.focus();

export function Codes({ made, whose, onDone }: { made: Made; whose: Whose; onDone: () => void }) {
  const { t } = useTranslation();
  const title = t("factor.sheet", { ...whose });
  const origin = `${window.location.origin} · ${shortDate(Date.now())}`;
  const file = [title, origin, t("factor.codes_use"), "", ...made.recovery_codes, ""].join("\r\n");
  const save = () => saveFile(`holdfast-recovery-${whose.username}.txt`, new Blob([file], { type: "text/plain" }));
  const list = (
    <ul className="fa-codes" aria-label={t("factor.codes")}>
      {made.recovery_codes.map((code) => (
        <li key={code}>{code}</li>
      ))}
    </ul>
  );
  return (
    <div className="hf-stack">
      <p ref={focus} tabIndex={-1}>
        <strong>{t("factor.codes_once")}</strong> {t("factor.codes_use")}
      </p>
      {list}
      <div className="hf-row">
        <Button variant="default" onClick={() => window.print()}>
          {t("factor.print")}
        </Button>
        <Button variant="default" onClick={save}>
          {t("factor.save")}
        </Button>
        <CopyButton text={made.recovery_codes.join("\n")} />
      </div>
      <Clock seconds={made.clock_offset_seconds} />
      <div className="hf-row" data-end>
        <Button onClick={onDone}>{t("factor.kept")}</Button>
      </div>
      <Paper>
        <div className="fa-sheet">
          <h1>{title}</h1>
          <p>{origin}</p>
          <p>{t("factor.codes_use")}</p>
          {list}
        </div>
      </Paper>
    </div>
  );
}

/** How far the phone is ahead of the server, if that is worth telling. */
export function Clock({ seconds }: { seconds: number }) {
  const { t } = useTranslation();
  if (Math.abs(seconds) < TOLD_FROM_SECONDS) return null;
  return (
    <div className="hf-note" data-tone="warn">
      {t(seconds > 0 ? "factor.ahead" : "factor.behind", { count: Math.round(Math.abs(seconds) / 60) })}
      <small>{t("factor.clock")}</small>
    </div>
  );
}
