// What the setup page and the console say about the histories of a backup repository when one is restored.
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { SetupRestoreFound } from "../api/types";
import { exactDate } from "../i18n/format";
import { offerErrorTexts } from "./error-text";

type History = SetupRestoreFound["histories"][number];
type Backup = SetupRestoreFound["backups"][number];

offerErrorTexts("histories.errors");

/** The server's warning for the command line, which `RestoredHistory` replaces. */
export const HISTORY_WARNING = /^History (\S+) .*is not restored\./;

/** "History 2 (5c1e09ab)": the number of its lane on the time axis, and the ID that commands take. */
export function useHistoryName(histories: readonly History[]): (id: string) => string {
  const { t } = useTranslation();
  return (id) => t("histories.name", { number: histories.findIndex((one) => one.id === id) + 1, id });
}

/** The options of a backup picker, grouped by history when there are several. The preferred history comes first. */
export function BackupOptions(props: {
  backups: readonly Backup[];
  histories: readonly History[];
  /** What marks a backup that has passed a drill. */
  drilled: string;
}): ReactNode {
  const { t } = useTranslation();
  const { backups, histories } = props;
  const nameOf = useHistoryName(histories);
  const isMixed = new Set(histories.map(({ organisation }) => organisation)).size > 1;
  // A closed picker shows no group, so each option names its history too.
  const option = ({ name, until_ms, drilled, history, files_missing }: Backup) => (
    <option key={name} value={name}>
      {joined(
        exactDate(until_ms),
        histories.length > 1 && history && nameOf(history),
        drilled && props.drilled,
        Boolean(files_missing) && t("histories.lacks_files"),
      )}
    </option>
  );
  if (histories.length < 2) return backups.map(option);
  const ordered = [...histories].reverse().sort((a, b) => Number(b.preferred) - Number(a.preferred));
  return ordered.map(({ id, organisation, preferred }) => (
    <optgroup key={id} label={joined(nameOf(id), isMixed && organisation, preferred && t("histories.preferred"))}>
      {backups.filter(({ history }) => history === id).map(option)}
    </optgroup>
  ));
}

const joined = (...parts: (string | false | null | undefined)[]) => parts.filter(Boolean).join(" · ");

/** Which history a restore takes, and which it leaves out. `backup` is the one chosen, if not that of the preview. */
export function RestoredHistory({ found, backup }: { found: SetupRestoreFound; backup?: string }) {
  const { t } = useTranslation();
  const { histories, backups, preview } = found;
  const nameOf = useHistoryName(histories);
  if (histories.length < 2) return null;
  const chosen = backups.find(({ name }) => name === backup)?.history ?? preview.history;
  const warned = [preview.history, ...preview.warnings.map((text) => HISTORY_WARNING.exec(text)?.[1])];
  const left = histories.filter(({ id }) => id !== chosen && warned.includes(id));
  const endOf = ({ newest }: History) => exactDate(backups.find(({ name }) => name === newest)?.until_ms ?? 0);
  return (
    <div className="hf-note" data-tone={left.length > 0 ? "warn" : undefined}>
      <div>{t("histories.restored", { name: nameOf(chosen) })}</div>
      {left.map((history) => (
        <div key={history.id}>{t("histories.not_restored", { name: nameOf(history.id), time: endOf(history) })}</div>
      ))}
    </div>
  );
}

/** The histories in the detail of `history_ambiguous`, each given as `ID ("Organisation", up to TIME)`. */
export function ambiguousHistories(detail: string): { id: string; organisation: string; until: string }[] {
  const described = /[:;] (\S+) \((?:an unconfirmed restore of )?"((?:[^"\\]|\\.)*)", up to (.*?)\)(?=;|$)/g;
  return [...detail.matchAll(described)].map(([, id = "", organisation = "", until = ""]) => ({
    id,
    organisation: organisation.replace(/\\(["\\])/g, "$1"),
    until,
  }));
}
