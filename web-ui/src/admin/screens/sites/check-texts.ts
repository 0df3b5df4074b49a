// The result of a check in the reader's language.
import { number } from "../../../i18n/format";
import type { useWords } from "../../words";
import type { Check } from "./calls";

/** The items of these checks are causes. Those of the others are names. */
const WITH_CAUSES = new Set(["sync", "certificates", "email", "evidence"]);

/** `text` is missing for a check that this client does not know. `list` has its items. */
export function describeCheck(
  { code, result, count, items }: Check,
  words: ReturnType<typeof useWords>,
  separator: string,
) {
  const isUnanswered = items[0] === "too_old" && code !== "evidence";
  const outcome = isUnanswered ? "unanswered" : result === "pass" ? "passed" : "failed";
  const subject = words(`sites.drill.subject.${code}`);
  // Files that a site has lost from its disks are not counted.
  const key = code === "files" && outcome === "failed" && count === 0 ? "files_damaged" : code;
  const text =
    words(`sites.check.${code}`) ??
    words(`sites.drill.${result}.${code}`, { number: number(count) }) ??
    words(`sites.drill.${outcome}.${key}`, { number: number(count) }) ??
    (subject && words(`sites.drill.function.${outcome}`, { name: subject }));
  const nameOf = (item: string) =>
    words(code === "alarms" ? `overview.finding.${item}.title` : `sites.drill.part.${code}_${item}`) ?? item;
  const list =
    WITH_CAUSES.has(code) || isUnanswered
      ? items
          .map((item) => words(`sites.drill.cause.${code}_${item}`) ?? words(`sites.drill.cause.${item}`) ?? item)
          .join(" ")
      : items.map(nameOf).join(separator) + (count > items.length ? "…" : "");
  return { text, list };
}
