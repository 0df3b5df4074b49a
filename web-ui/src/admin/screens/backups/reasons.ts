// Why a backup stays or may go. The server says it in English, or by the name of the rule; both become a sentence of the page.
import { useTranslation } from "react-i18next";
import { backupName } from "./words";

/** The rules of the retention, in the order in which people set them. */
export const RULES = ["last", "hourly", "daily", "weekly", "monthly"] as const;
export type Rule = (typeof RULES)[number];

type Reason =
  | Rule
  | "newest"
  | "drilled"
  | "pinned"
  | "unreadable"
  | "needed"
  | "days"
  | "append_only"
  | "last_copy"
  | "held"
  | "other_history"
  | "other_installation"
  | "ahead"
  | "no_rule"
  | "none";

const SAID: readonly (readonly [RegExp, Reason])[] = [
  [/^(newest|it is the newest)$/, "newest"],
  [/^(drilled|it is the newest that a drill restored)$/, "drilled"],
  [/^(pinned|it is pinned)$/, "pinned"],
  [/^(unreadable|its manifest cannot be read.*)$/, "unreadable"],
  [/^(last|it is one of the last \d+.*)$/, "last"],
  [/^(hourly|it is the last of the hour .*)$/, "hourly"],
  [/^(daily|it is the last of the day .*)$/, "daily"],
  [/^(weekly|it is the last of the week .*)$/, "weekly"],
  [/^(monthly|it is the last of the month .*)$/, "monthly"],
  [/^(needed_by|\S+ (may rest|rests) on it.*)$/, "needed"],
  [/^(too_young|it has to stay for \d+ days.*)$/, "days"],
  [/^(append_only|the target is append-only)$/, "append_only"],
  [/^(last_copy|it may be the last copy .*)$/, "last_copy"],
  [/^(held|it may have evidence .*)$/, "held"],
  [/^(other_history|the original server may still need it.*)$/, "other_history"],
  [/^(other_installation|it belongs to another installation)$/, "other_installation"],
  [/^(ahead|it is ahead of this node)$/, "ahead"],
  [/^no_rule$/, "no_rule"],
  [/^no rule keeps it.*$/, "none"],
];

export const reasonOf = (text: string): Reason | null => SAID.find(([form]) => form.test(text.trim()))?.[1] ?? null;

/** Several reasons, as one text or one each, in the language of the page; each is said once. */
export function useReasons(): (reasons: string | readonly string[]) => string {
  const { t } = useTranslation();
  return (reasons) => {
    const all = typeof reasons === "string" ? reasons.split("; ") : reasons;
    const words = all.map((text) => {
      const reason = reasonOf(text);
      return reason ? t(`backups.why.${reason}`) : text;
    });
    const text = [...new Set(words)].join(t("backups.why.separator"));
    return text.charAt(0).toUpperCase() + text.slice(1);
  };
}

export interface Decision {
  keep: boolean;
  /** The backup, as one reads it. */
  backup: string;
  reasons: string;
}

/** A line of a clean-up: `keep 20261219T224044Z-…: it is the newest`. */
export function decisionOf(line: string): Decision | null {
  const [, what, name, reasons] = /^(keep|remove) (\S+): (.*)$/.exec(line) ?? [];
  return name && reasons ? { keep: what === "keep", backup: backupName(name), reasons } : null;
}
