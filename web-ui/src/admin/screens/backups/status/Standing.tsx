// How the backups stand: one sentence, what is wrong and what to do, what each target has, and what works at the moment.
import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../../ui/feedback";
import { useAccess } from "../../../access";
import { useAddress } from "../../../address";
import { Card, Cards, Facts } from "../../../ui/Page";
import { State, type Tone } from "../../../ui/State";
import type { Settings, Status } from "../calls";
import { usePair, useSettings, useStatus } from "../data";
import { inZone, useZone, When } from "../words";
import { Advice } from "./Advice";
import { Alarms } from "./Alarms";
import { Jobs } from "./Jobs";
import { Pause } from "./Pause";
import { RestoreTimes } from "./RestoreTimes";
import { TargetLines } from "./TargetLines";

/** Which sentence says it all, and how good it is. */
function verdict(status: Status, settings: Settings): { tone: Tone; sentence: keyof typeof TONES } {
  const used = status.targets.filter(({ enabled }) => enabled);
  const plans = settings.continuous || settings.schedules.some(({ enabled }) => enabled);
  const sentence = (() => {
    if (used.length === 0) return "no_target";
    if (status.paused) return "paused";
    if (status.alarms.length > 0) return "alarms";
    if (used.some(({ newest }) => !newest)) return status.running > 0 ? "first_runs" : "first_missing";
    if (status.summary.includes("only on the data disk")) return "data_disk";
    return plans ? "good" : "by_hand";
  })();
  return { tone: TONES[sentence], sentence };
}

const TONES = {
  no_target: "bad",
  paused: "warn",
  alarms: "bad",
  first_runs: "work",
  first_missing: "warn",
  data_disk: "warn",
  by_hand: "warn",
  good: "good",
} as const satisfies Record<string, Tone>;

export function Standing() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { change } = useAddress();
  const status = useStatus();
  const settings = useSettings();
  if (!status.data || !settings.data)
    return status.error ? <ErrorNote error={status.error} onRetry={() => status.refetch()} /> : <Loading />;
  const { tone, sentence } = verdict(status.data, settings.data);
  return (
    <>
      <Card wide>
        <div className="bk-verdict" role="status">
          <State tone={tone}>{t(`console.state.${tone}`)}</State>
          <strong>{t(`backups.standing.${sentence}`)}</strong>
        </div>
        <Alarms alarms={status.data.alarms} />
        <StandingFacts status={status.data} settings={settings.data} />
        {canChange ? (
          <div className="bk-buttons">
            <Pause settings={settings.data} paused={status.data.paused} />
            {settings.data.targets.length === 0 ? (
              <Button onClick={() => change({ guide: "1" })}>{t("backups.guide.begin")}</Button>
            ) : null}
          </div>
        ) : null}
      </Card>
      <Advice status={status.data} settings={settings.data} />
      <Cards>
        <TargetLines targets={status.data.targets} />
        <Jobs />
      </Cards>
    </>
  );
}

function StandingFacts({ status, settings }: { status: Status; settings: Settings }) {
  const { t } = useTranslation();
  const zone = useZone();
  const pair = usePair().data?.status;
  const newest = Math.max(0, ...status.targets.map((target) => target.newest?.until_ms ?? 0));
  const [next] = status.next;
  const drill = Math.max(0, ...status.targets.map((target) => target.good_drill_ms ?? 0));
  const facts: (readonly [string, ReactNode])[] = [
    [t("backups.facts.newest"), newest > 0 ? <When key="newest" ms={newest} /> : t("console.never")],
    [
      t("backups.facts.next"),
      settings.continuous
        ? t("backups.facts.every_minute")
        : next
          ? inZone(next.at_ms, zone)
          : t("backups.facts.no_schedule"),
    ],
    [t("backups.facts.encrypted"), t(settings.recipients.length > 0 ? "console.yes" : "console.no")],
    [t("backups.facts.drill"), drill > 0 ? <When key="drill" ms={drill} /> : t("console.never")],
  ];
  const used = status.targets.filter(({ enabled }) => enabled);
  if (used.some((target) => target.restore_estimate)) {
    facts.push([t("backups.restore_time.name"), <RestoreTimes key="restore" targets={used} />]);
  }
  if (pair?.paired) {
    const other = t("backups.facts.other_server");
    facts.push([t("backups.facts.made_by"), status.works_here ? t("backups.facts.this_server") : other]);
  }
  return (
    <div className="bk-glance">
      <Facts items={facts} />
    </div>
  );
}
