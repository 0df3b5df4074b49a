// When removed text leaves each node, site and backup target.
import { useTranslation } from "react-i18next";
import { useAccess } from "../../access";
import { day, exactly } from "../../format";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import * as calls from "./calls";
import { DialogButton, Form, Unloaded } from "./forms";

type Place = calls.Schemas["ScrubPlace"];

const TONES: Record<Place["state"], Tone> = { clean: "good", pending: "work", late: "bad", not_confirmed: "warn" };

export function Scrub() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const query = useRead([calls.KEY, "scrub"], calls.getScrub, { everyMs: LIVE_MS });
  const status = query.data;
  if (!status) return <Unloaded query={query} />;
  const start = (
    <DialogButton label={t("compliance.scrub.start")}>
      <Form submit={t("compliance.scrub.start")} onSubmit={calls.startScrub}>
        <span>{t("compliance.scrub.start_hint")}</span>
      </Form>
    </DialogButton>
  );
  const dates = (["started_ms", "covers_ms", "next_ms"] as const).map(
    (name) => [t(`compliance.scrub.${name}`), status[name] ? exactly(status[name]) : t("console.none")] as const,
  );
  return (
    <>
      <Card title={t("compliance.tab.scrub")} note={t("compliance.scrub.note")} actions={canChange && start}>
        <Facts items={dates} />
        {status.feed_keep_days > 0 ? (
          <div className="hf-note">{t("compliance.scrub.feed", { count: status.feed_keep_days })}</div>
        ) : null}
      </Card>
      {(["nodes", "sites", "targets"] as const).map((kind) => (
        <Places key={kind} title={t(`compliance.scrub.${kind}`)} places={status[kind]} />
      ))}
    </>
  );
}

function Places({ title, places }: { title: string; places: Place[] }) {
  const { t } = useTranslation();
  const words = useWords();
  if (places.length === 0) return null;
  const status = ({ state, reason, details }: Place) => (
    <div className="co-lines">
      <State tone={TONES[state]}>{t(`compliance.scrub.state.${state}`)}</State>
      {reason ? <span>{words(`compliance.scrub.reason.${reason}`) ?? reason}</span> : null}
      {details.map((detail) => (
        <code key={detail}>{detail}</code>
      ))}
    </div>
  );
  const columns: Column<Place>[] = [
    { name: t("compliance.name"), cell: ({ name }) => <strong>{name}</strong> },
    { name: t("compliance.status"), cell: status },
    {
      name: t("compliance.scrub.clean_before"),
      cell: ({ clean_before_ms: ms }) => (ms ? exactly(ms) : t("compliance.not_confirmed")),
    },
    {
      name: t("compliance.scrub.due"),
      cell: ({ state, due_ms }) => (state === "clean" ? "–" : due_ms ? day(due_ms) : t("compliance.no_date")),
    },
  ];
  return (
    <Card title={title}>
      <Table label={title} columns={columns} rows={places} keyOf={({ name }) => name} empty={null} />
    </Card>
  );
}
