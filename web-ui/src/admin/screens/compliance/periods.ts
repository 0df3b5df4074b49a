// The periods that a policy form holds, and the sentences of their preview.
import type { TFunction } from "i18next";
import { number } from "../../../i18n/format";
import { bytes, day } from "../../format";
import type { Discarded, Periods, Schemas } from "./calls";

/** The text of the fields that the user has changed. */
export type TypedPeriods = Partial<Record<keyof Periods, string>>;

/** NaN unless it is a whole number. A number field would drop other characters, and take "7y" for 7 days. */
function parseDays(text: string): number {
  const digits = text.normalize("NFKC").trim();
  return /^\d{0,9}$/.test(digits) ? Number(digits) : Number.NaN;
}

/** A field that was not changed keeps the period that applies now. */
export function mergePeriods(current: Periods, typed: TypedPeriods): Periods {
  const days = (name: keyof Periods) => parseDays(typed[name] ?? String(current[name] ?? 0));
  return { delete_after_days: days("delete_after_days"), preserve_days: days("preserve_days") };
}

export function discardText(t: TFunction, discarded: Discarded): string {
  if (discarded.records === 0) return t("compliance.discard.none");
  return t("compliance.discard.some", {
    records: number(discarded.records),
    files: number(discarded.files),
    conversations: number(discarded.conversations),
    size: bytes(discarded.bytes),
  });
}

/** Never counts zero messages while preserved evidence would be discarded: that reads as if nothing were lost. */
export function previewTexts(t: TFunction, preview: Schemas["PolicyPreview"], target: string): string[] {
  const { shorter, from_ms, messages, files, conversations, preserved } = preview;
  if (!shorter) return [t("compliance.retention.immediate")];
  const date = day(from_ms);
  const discarded = preserved.records > 0 ? [discardText(t, preserved)] : [];
  if (target === "zones") return [t("compliance.retention.preview_zones", { date }), ...discarded];
  if (messages === 0 && discarded.length > 0) return [t("compliance.retention.preview_start", { date }), ...discarded];
  const figures = {
    date,
    messages: number(messages),
    files: number(files),
    conversations: number(conversations),
    size: bytes(preview.bytes),
  };
  return [t("compliance.retention.preview", figures), discardText(t, preserved)];
}
