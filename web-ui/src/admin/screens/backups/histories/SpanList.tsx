// The times that can be restored as text, the latest first. With `onChoose`, each is a button.
import "./histories.css";
import { useTranslation } from "react-i18next";
import { useHistoryName } from "../../../../ui/histories";
import type { History, Span } from "../calls";
import { useSpanText } from "./labels";

export function SpanList({
  histories,
  only = histories,
  open,
  onChoose,
}: {
  histories: readonly History[];
  /** Those to list, if not all. */
  only?: readonly History[];
  open?: boolean;
  onChoose?: ((history: History, span: Span) => void) | undefined;
}) {
  const { t } = useTranslation();
  const nameOf = useHistoryName(histories);
  const spanText = useSpanText();
  const listed = only.filter(({ spans }) => spans.length > 0).reverse();
  if (listed.length === 0) return null;
  return (
    <details className="hf-said bk-spans" open={open}>
      <summary>{t("backups.histories.list")}</summary>
      {listed.map((history) => (
        <div key={history.id}>
          {histories.length > 1 ? <strong>{nameOf(history.id)}</strong> : null}
          <ul>
            {[...history.spans].reverse().map((span) => (
              <li key={`${span.from_ms} ${span.to_ms}`}>
                {onChoose ? (
                  <button type="button" className="bk-time" onClick={() => onChoose(history, span)}>
                    {spanText(span)}
                  </button>
                ) : (
                  spanText(span)
                )}
              </li>
            ))}
          </ul>
        </div>
      ))}
    </details>
  );
}
