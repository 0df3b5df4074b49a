// One lane per history on a time axis. A lane is one control: the pointer or the arrow keys select a span, a click or Enter chooses it.
import { useElementSize } from "@mantine/hooks";
import { type CSSProperties, type KeyboardEvent, type MouseEvent, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { dateOnly, timeOfDay } from "../../../../i18n/format";
import { useHistoryName } from "../../../../ui/histories";
import type { History, Span } from "../calls";
import { type Axis, type Lane, labelled, labelStart, nearestMark } from "./axis";
import { Relation, toneOf, useSpanText } from "./labels";

const LABEL_PX = 92;
const percent = (fraction: number) => `${fraction * 100}%`;
const between = (from: number, to: number): CSSProperties => ({ left: percent(from), width: percent(to - from) });

/** `onChoose` is absent for users who cannot restore. */
export function TimeAxis({
  axis,
  onChoose,
}: {
  axis: Axis;
  onChoose?: ((history: History, span: Span) => void) | undefined;
}) {
  const { t } = useTranslation();
  const nameOf = useHistoryName(axis.lanes.map(({ history }) => history));
  const spanText = useSpanText();
  const hintId = useId();
  const [selected, setSelected] = useState<{ lane: number; mark: number } | null>(null);
  const isSeveral = axis.lanes.length > 1;
  const describe = ({ history, marks }: Lane, mark: number) => {
    const span = marks[mark]?.span;
    return [isSeveral ? nameOf(history.id) : "", span ? spanText(span) : ""].filter(Boolean).join(" · ");
  };
  const selectedLane = selected ? axis.lanes[selected.lane] : undefined;
  return (
    <div className="bk-axis" data-several={isSeveral || undefined}>
      {isSeveral ? (
        <div aria-hidden>
          {axis.lanes.map(({ history }, index) => (
            <div key={history.id} className="bk-lane-name">
              <span className="bk-number">{index + 1}</span>
              <Relation history={history} />
            </div>
          ))}
        </div>
      ) : null}
      <div className="bk-plot">
        {axis.lanes.map((lane, index) => (
          <LaneTrack
            key={lane.history.id}
            lane={lane}
            index={index}
            label={describe(lane, lane.marks.length - 1)}
            hintId={hintId}
            selected={selected?.lane === index ? selected.mark : null}
            onSelect={(mark) => setSelected(mark === null ? null : { lane: index, mark })}
            onChoose={(span) => onChoose?.(lane.history, span)}
          />
        ))}
        <Ticks axis={axis} />
      </div>
      <div className="bk-readout">
        <span id={hintId} className="hf-dim" data-covered={selectedLane ? true : undefined}>
          {t(onChoose ? "backups.histories.axis_hint" : "backups.histories.axis_hint_reading")}
        </span>
        <span aria-live="polite">{selected && selectedLane ? describe(selectedLane, selected.mark) : null}</span>
      </div>
    </div>
  );
}

function LaneTrack(props: {
  lane: Lane;
  index: number;
  label: string;
  hintId: string;
  selected: number | null;
  onSelect: (mark: number | null) => void;
  onChoose: (span: Span) => void;
}) {
  const { history, marks, branch } = props.lane;
  const [first, last] = [marks[0], marks.at(-1)];
  if (!first || !last) return <div className="bk-lane" />;
  const end = marks.length - 1;
  const current = props.selected ?? end;
  const pointedAt = ({ currentTarget, clientX }: MouseEvent) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return nearestMark(marks, (clientX - left) / width);
  };
  const move = (event: KeyboardEvent) => {
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: end }[event.key];
    if (next === undefined || event.altKey) return;
    event.preventDefault();
    props.onSelect(Math.max(0, Math.min(end, next)));
  };
  const choose = (event: MouseEvent) => {
    // A click by keyboard has no position.
    const mark = event.detail === 0 ? current : pointedAt(event);
    props.onSelect(mark);
    props.onChoose((marks[mark] ?? last).span);
  };
  return (
    <button
      type="button"
      className="bk-lane"
      data-tone={toneOf(history)}
      aria-label={props.label}
      aria-describedby={props.hintId}
      onFocus={() => props.onSelect(current)}
      onBlur={() => props.onSelect(null)}
      onMouseMove={(event) => props.onSelect(pointedAt(event))}
      onMouseLeave={({ currentTarget }) => currentTarget !== document.activeElement && props.onSelect(null)}
      onKeyDown={move}
      onClick={choose}
    >
      {branch ? (
        <span
          className="bk-branch"
          style={{
            ...between(branch.at, Math.max(branch.at, first.from)),
            height: `${(props.index - branch.parent) * 100}%`,
          }}
        />
      ) : null}
      <span className="bk-gaps" style={between(first.from, last.to)} />
      {marks.map(({ span, from, to }, mark) => (
        <span
          key={`${span.from_ms} ${span.to_ms}`}
          className={from === to ? "bk-point" : "bk-bar"}
          data-selected={mark === props.selected || undefined}
          style={from === to ? { left: percent(from) } : between(from, to)}
        />
      ))}
    </button>
  );
}

function Ticks({ axis }: { axis: Axis }) {
  const { ref, width } = useElementSize();
  const share = Math.min(1, LABEL_PX / (width || LABEL_PX));
  return (
    <div ref={ref} className="bk-ticks" aria-hidden>
      {labelled(axis, share).map(({ ms, at }) => {
        const start = labelStart(at, share);
        const textAlign = at < share / 4 ? "left" : at > 1 - share / 4 ? "right" : "center";
        return (
          <span key={ms}>
            <i style={{ left: percent(at) }} />
            <small style={{ ...between(start, start + share), textAlign }}>
              {dateOnly(ms)}
              <br />
              {timeOfDay(ms)}
            </small>
          </span>
        );
      })}
    </div>
  );
}
