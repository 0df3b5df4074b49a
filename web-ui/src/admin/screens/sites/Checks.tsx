// The results of a link test, a broker test or a disaster drill.
import { useTranslation } from "react-i18next";
import { Said } from "../../../ui/Refused";
import { Icon } from "../../ui/icons";
import { useWords } from "../../words";
import type { Check } from "./calls";
import { describeCheck } from "./check-texts";

const ICONS = { pass: "check", warn: "alert", fail: "close" } as const;

export function Checks({ checks }: { checks: readonly Check[] }) {
  return (
    <ul className="si-list" aria-live="polite">
      {checks.map((check) => (
        <Result key={`${check.code} ${check.detail}`} check={check} />
      ))}
    </ul>
  );
}

function Result({ check }: { check: Check }) {
  const { t } = useTranslation();
  const words = useWords();
  const { result, items, detail } = check;
  const { text, list } = describeCheck(check, words, t("common.list_separator"));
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
