// The time of a restore: the field, the times that can be restored, the nearest ones in a gap, and the history if several cover it.
import { Radio } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { exactDate } from "../../../../i18n/format";
import { useHistoryName } from "../../../../ui/histories";
import { useAddress } from "../../../address";
import type { History } from "../calls";
import { MomentField } from "../restore/MomentField";
import { covering, lastSecond, type Moment, nearest } from "./coverage";
import { Relation } from "./labels";
import { SpanList } from "./SpanList";

/** The list of times is open unless it would push the rest of the form out of sight. */
const OPEN_SPANS_MAX = 6;

/** Begins with the moment in the address, which the time axis puts there. */
export function useMoment() {
  const { params } = useAddress();
  const ms = /^\d{1,14}$/.test(params.at ?? "") ? Number(params.at) : null;
  return useState<Moment>({ ms, history: params.history ?? null });
}

export function MomentChoice(props: {
  label: string;
  description: string;
  histories: readonly History[];
  /** Those that this restore can use, if not all. */
  usable?: readonly History[];
  value: Moment;
  onChange: (moment: Moment) => void;
}) {
  const { t } = useTranslation();
  const { histories, usable = histories, value, onChange } = props;
  const nameOf = useHistoryName(histories);
  const spans = usable.flatMap((history) => history.spans);
  const found = value.ms === null ? [] : covering(usable, value.ms);
  const [only] = found;
  const option = (history: History) => (
    <span className="bk-buttons">
      {nameOf(history.id)}
      <Relation history={history} />
    </span>
  );
  return (
    <>
      <MomentField
        label={props.label}
        description={props.description}
        value={value.ms}
        maxMs={Math.max(Date.now(), ...spans.map(lastSecond))}
        onChange={(ms) => onChange({ ...value, ms })}
      />
      {found.length > 1 ? (
        <Radio.Group
          label={t("histories.history")}
          description={t("backups.histories.choose")}
          value={value.history}
          onChange={(history) => onChange({ ...value, history })}
        >
          <div className="bk-choices">
            {found.map((history) => (
              <Radio key={history.id} value={history.id} label={option(history)} />
            ))}
          </div>
        </Radio.Group>
      ) : null}
      {only && found.length === 1 && histories.length > 1 ? <div className="ad-note">{option(only)}</div> : null}
      {value.ms !== null && !only ? <Nearest histories={usable} ms={value.ms} onChoose={onChange} /> : null}
      <SpanList
        histories={histories}
        only={usable}
        open={spans.length <= OPEN_SPANS_MAX}
        onChoose={({ id }, span) => onChange({ ms: lastSecond(span), history: id })}
      />
    </>
  );
}

function Nearest(props: { histories: readonly History[]; ms: number; onChoose: (moment: Moment) => void }) {
  const { t } = useTranslation();
  const { before, after } = nearest(props.histories, props.ms);
  if (!before && !after) return null;
  return (
    <div className="hf-note" data-tone={after ? "warn" : undefined} role="status">
      {t(after ? "backups.histories.gap" : "backups.histories.after_end")}
      <div className="bk-buttons">
        {[before, after].map((end) =>
          end ? (
            <button key={end.ms} type="button" className="bk-time" onClick={() => props.onChoose(end)}>
              {exactDate(end.ms)}
            </button>
          ) : null,
        )}
      </div>
    </div>
  );
}
