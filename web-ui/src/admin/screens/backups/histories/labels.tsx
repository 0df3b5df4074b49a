// How the console names a history's times and its relation to this server.
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { exactDate, number } from "../../../../i18n/format";
import { State, type Tone } from "../../../ui/State";
import type { Alarm, History, Span } from "../calls";
import { firstSecond, lastSecond } from "./coverage";

const TONES: Record<NonNullable<History["relation"]>, Tone> = {
  current: "good",
  past: "off",
  lost: "bad",
  unproven: "warn",
  restored_copy: "warn",
  accepted: "off",
  held: "off",
  foreign: "off",
};

export const toneOf = ({ relation }: History): Tone => (relation && TONES[relation]) || "off";

export function Relation({ history }: { history: History }) {
  const { t } = useTranslation();
  return history.relation ? (
    <State tone={toneOf(history)}>{t(`backups.histories.relation.${history.relation}`)}</State>
  ) : null;
}

export function useSpanText(): (span: Span) => string {
  const { t } = useTranslation();
  return (span) => {
    const [from, to] = [exactDate(firstSecond(span)), exactDate(lastSecond(span))];
    return from === to ? to : t("backups.histories.span", { from, to });
  };
}

/** "1,204 records" */
export const recordsText = (t: TFunction, count: number): string =>
  t("backups.histories.records", { count, number: number(count) });

/** The history that an alarm is about. One target can have an alarm of the same code for each, and only the text names it. */
export function lossOf({ text }: Alarm): { id: string; records: number } | null {
  const [, id, records] = /--history (\S+) --records (\d+)/.exec(text) ?? [];
  return id ? { id, records: Number(records) } : null;
}
