// The filters that one can add with a finger or a mouse, and a calendar while a day is being asked for.
import { useTranslation } from "react-i18next";
import type { Asking } from "./asked";
import { KEYS, type Key } from "./language";
import { useScope } from "./scope";
import { chosenDay, isDay, KINDS } from "./values";

export function Filters({ asking, onDone }: { asking: Asking; onDone: () => void }) {
  const { t } = useTranslation();
  const { draft, filters, text } = asking;
  const begin = (key: Key) => {
    asking.type(`${text.trimEnd()}${text.trim() ? " " : ""}${key}:`);
    onDone();
  };
  if (draft && isDay(draft.key)) {
    return (
      <label className="se-day">
        {t("search.calendar")}
        <input
          type="date"
          className="hf-native"
          onChange={(event) => {
            const value = chosenDay(event.currentTarget.value);
            if (!value) return;
            asking.add({ key: draft.key, value });
            onDone();
          }}
        />
      </label>
    );
  }
  // Two people have not both written a message; it may have a link and a file.
  const offered = KEYS.filter((key) => key !== "is").filter(
    (key) => key !== draft?.key && (key === "has" || !filters.some((held) => held.key === key)),
  );
  const kinds = KINDS.is.filter((kind) => !filters.some(({ key, value }) => key === "is" && value === kind));
  return (
    <div className="se-filters" role="toolbar" aria-label={t("search.filters")}>
      {offered.map((key) => (
        <button key={key} type="button" onClick={() => begin(key)}>
          {t(`search.key_${key}`)}
        </button>
      ))}
      {kinds.map((value) => (
        <button
          key={value}
          type="button"
          onClick={() => {
            asking.add({ key: "is", value });
            onDone();
          }}
        >
          {t(`search.kind_${value}`)}
        </button>
      ))}
    </div>
  );
}

export function ScopeChoice() {
  const { t } = useTranslation();
  const { offered, unjoined, setUnjoined } = useScope();
  return offered ? (
    <label className="se-scope">
      <input type="checkbox" checked={unjoined} onChange={(event) => setUnjoined(event.currentTarget.checked)} />
      {t("search.unjoined")}
    </label>
  ) : null;
}
