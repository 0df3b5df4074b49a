// How the pair stands, in one word and one sentence, with what to do; and whether the other server would take over by itself.
import { Progress } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { fullDate, number } from "../../../i18n/format";
import { span } from "../../format";
import { FileCopy } from "../../ui/FileCopy";
import { Icon } from "../../ui/icons";
import { State } from "../../ui/State";
import { useWords } from "../../words";
import type { PairStatus } from "./calls";
import { CONDITIONS, filled, judge, NEEDS_FORCE, WORKS, wrongClock } from "./judge";
import { useNaming } from "./names";
import { obstacle, waiting } from "./reasons";

export function Summary({ status, children }: { status: PairStatus; children?: ReactNode }) {
  const { t } = useTranslation();
  const words = useWords();
  const { names, explain } = useNaming(status);
  const condition = judge(status);
  const act = words(`pairing.condition.${condition}.act`, names);
  const wait = NEEDS_FORCE.has(condition) ? waiting(status.notices) : null;
  return (
    <div className="pr-summary" role="status">
      <div className="hf-row pr-wrap">
        <State tone={CONDITIONS[condition]}>{t(`pairing.condition.${condition}.name`)}</State>
        {status.exposed_since_ms ? (
          <time className="hf-dim" title={fullDate(status.exposed_since_ms)}>
            {t("pairing.since", { time: span(Math.max(0, Date.now() - status.exposed_since_ms)) })}
          </time>
        ) : null}
      </div>
      <p className="pr-sentence">{t(`pairing.condition.${condition}.text`, names)}</p>
      {wait ? <Explained {...explain(wait)} /> : null}
      {act ? <Act>{act}</Act> : null}
      {condition === "filling" ? <Filling status={status} /> : null}
      {WORKS.has(condition) ? <FileCopy files={status.files} /> : null}
      {children}
    </div>
  );
}

function Act({ children }: { children: string }) {
  return (
    <p className="pr-act">
      <Icon name="play" size={14} />
      <span>{children}</span>
    </p>
  );
}

function Explained({ why, act }: { why: string; act?: string }) {
  return (
    <>
      <p className="pr-text">{why}</p>
      {act ? <Act>{act}</Act> : null}
    </>
  );
}

/** How far the standby is; while it fetches a complete copy the active server does not know. */
export function Filling({ status }: { status: PairStatus }) {
  const { t } = useTranslation();
  const part = filled(status);
  const text =
    part === null
      ? t("pairing.filling_copy")
      : t("pairing.filling_records", { have: number(status.standby_index), all: number(status.committed_index) });
  return (
    <div className="pr-filling">
      <Progress value={(part ?? 1) * 100} animated={part === null} striped={part === null} aria-label={text} />
      <small className="hf-dim">{text}</small>
    </div>
  );
}

/** Whether somebody would take over if the active server failed now, and if not, why. */
export function Takeover({ status }: { status: PairStatus }) {
  const { t } = useTranslation();
  const { names, explain } = useNaming(status);
  const reason = status.automatic_failover_obstacle ? obstacle(status.automatic_failover_obstacle) : null;
  return (
    <div className="pr-takeover">
      <div className="hf-row pr-wrap">
        <strong>{t("pairing.takeover")}</strong>
        <State tone={status.automatic_failover ? "good" : "warn"}>
          {t(status.automatic_failover ? "console.yes" : "console.no")}
        </State>
      </div>
      {reason ? <Explained {...explain(reason)} /> : <p className="pr-text">{t("pairing.takeover_yes", names)}</p>}
    </div>
  );
}

/** What else somebody should know: clocks, certificates, disks, records that come back. */
export function Remarks({ status }: { status: PairStatus }) {
  const { t } = useTranslation();
  const { name, names } = useNaming(status);
  const clock = wrongClock(status);
  const returning = status.quarantine.find((tail) => tail.to_propose != null);
  const ends = status.certificate_warning ? status.certificate_days_left : null;
  const remarks = [
    status.has_room ? null : t("pairing.remark.full", names),
    status.peer_takes_records || judge(status) === "alone" ? null : t("pairing.remark.takes_nothing", names),
    clock
      ? t((clock.clock_ahead_ms ?? 0) > 0 ? "pairing.remark.clock_ahead" : "pairing.remark.clock_behind", {
          name: name(clock),
          time: span(Math.abs(clock.clock_ahead_ms ?? 0)),
        })
      : null,
    ends == null
      ? null
      : status.certificate_warning?.includes("Make the pair anew")
        ? t("pairing.remark.authority", names)
        : t("pairing.remark.certificate", { ...names, count: Math.max(0, ends) }),
  ].filter((remark) => remark !== null);
  return (
    <>
      {remarks.map((remark) => (
        <div key={remark} className="hf-note" data-tone="warn">
          {remark}
        </div>
      ))}
      {returning ? (
        <div className="hf-note">
          {t("pairing.remark.returning", {
            done: number(returning.proposed ?? 0),
            all: number(returning.to_propose ?? 0),
          })}
        </div>
      ) : null}
    </>
  );
}
