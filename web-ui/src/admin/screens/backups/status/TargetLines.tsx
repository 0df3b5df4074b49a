// What each target has, in a line.
import { useTranslation } from "react-i18next";
import { useAddress } from "../../../address";
import { Card } from "../../../ui/Page";
import { State, type Tone } from "../../../ui/State";
import { type Column, Table } from "../../../ui/Table";
import type { TargetStatus } from "../calls";
import { When } from "../words";

/** How a target stands; `looked_ms` is null until the server has looked at it. */
export function useTargetState(): (target: TargetStatus) => { tone: Tone; text: string } {
  const { t } = useTranslation();
  return ({ enabled, error, looked_ms, newest }) => {
    if (!enabled) return { tone: "off", text: t("backups.target_state.off") };
    if (error?.code === "repository_foreign") return { tone: "bad", text: t("backups.histories.relation.foreign") };
    if (error) return { tone: "bad", text: t("backups.target_state.away") };
    if (!looked_ms) return { tone: "work", text: t("backups.target_state.not_seen") };
    if (newest?.damaged) return { tone: "bad", text: t("backups.target_state.damaged") };
    return newest
      ? { tone: "good", text: t("backups.target_state.good") }
      : { tone: "warn", text: t("backups.target_state.empty") };
  };
}

export function TargetLines({ targets }: { targets: readonly TargetStatus[] }) {
  const { t } = useTranslation();
  const { change } = useAddress();
  const stateOf = useTargetState();
  const columns: Column<TargetStatus>[] = [
    { name: t("backups.target.name"), cell: ({ name }) => name },
    {
      name: t("backups.target.state"),
      cell: (target) => {
        const { tone, text } = stateOf(target);
        return <State tone={tone}>{text}</State>;
      },
    },
    {
      name: t("backups.facts.newest"),
      cell: ({ newest }) => (newest && !newest.damaged ? <When ms={newest.until_ms} /> : t("console.never")),
    },
    { name: t("backups.target.count"), cell: ({ backups }) => backups, end: true },
  ];
  return (
    <Card title={t("backups.tab.targets")}>
      <Table
        label={t("backups.tab.targets")}
        columns={columns}
        rows={targets}
        keyOf={({ name }) => name}
        empty={t("backups.target.none")}
        onOpen={({ name }) => change({ tab: "stored", target: name }, { back: true })}
      />
    </Card>
  );
}
