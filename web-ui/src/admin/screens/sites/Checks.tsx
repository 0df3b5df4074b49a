// The results of a link test, a broker test or a disaster drill.
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { Said } from "../../../ui/Refused";
import { Icon } from "../../ui/icons";
import { useWords } from "../../words";
import type { Check } from "./calls";

const ICONS = { pass: "check", warn: "alert", fail: "close" } as const;
/** The items of these checks are causes. Those of the others are names. */
const WITH_CAUSES = new Set(["sync", "certificates", "email"]);

export function Checks({ checks }: { checks: readonly Check[] }) {
  return (
    <ul className="si-list" aria-live="polite">
      {checks.map((check) => (
        <Result key={`${check.code} ${check.detail}`} check={check} />
      ))}
    </ul>
  );
}

function Result({ check: { code, result, count, items, detail } }: { check: Check }) {
  const { t } = useTranslation();
  const words = useWords();
  const isUnanswered = items[0] === "too_old";
  const outcome = isUnanswered ? "unanswered" : result === "pass" ? "passed" : "failed";
  const subject = words(`sites.drill.subject.${code}`);
  // Files that a site has lost from its disks are not counted.
  const key = code === "files" && outcome === "failed" && count === 0 ? "files_damaged" : code;
  const text =
    words(`sites.check.${code}`) ??
    words(`sites.drill.${result}.${code}`) ??
    words(`sites.drill.${outcome}.${key}`, { number: number(count) }) ??
    (subject && words(`sites.drill.function.${outcome}`, { name: subject }));
  const nameOf = (item: string) =>
    words(code === "alarms" ? `overview.finding.${item}.title` : `sites.drill.part.${code}_${item}`) ?? item;
  const list =
    WITH_CAUSES.has(code) || isUnanswered
      ? items.map((item) => words(`sites.drill.cause.${item}`) ?? item).join(" ")
      : items.map(nameOf).join(t("common.list_separator")) + (count > items.length ? "…" : "");
  return (
    <li className="si-check" data-result={result}>
      <span role="img" aria-label={t(`sites.result.${result}`)}>
        <Icon name={ICONS[result]} />
      </span>
      <div>
        {text ?? <span lang="en">{detail}</span>}
        {items.length > 0 ? <div className="hf-dim">{list}</div> : null}
        {text && result !== "pass" ? <Said text={detail} /> : null}
      </div>
    </li>
  );
}
