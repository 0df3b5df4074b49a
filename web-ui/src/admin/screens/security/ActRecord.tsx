// One act with all that the log has of it: who, from where, and what was there before and after.
import { Button, Drawer } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { CopyButton, ErrorNote, Loading } from "../../../ui/feedback";
import { PageLink, useAddress } from "../../address";
import { exactly } from "../../format";
import { useRead } from "../../reading";
import { Facts } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import { isRedacted } from "./acts";
import type { Act } from "./calls";
import * as calls from "./calls";
import { type Change, changesOf } from "./changes";
import { Deed } from "./Deed";
import { useActor } from "./names";
import { Value } from "./Value";

export function ActRecord({
  index,
  known,
  onClose,
}: {
  /** From the address: its place in the log. */
  index: string | undefined;
  known: readonly Act[];
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const wanted = Number(index);
  const listed = known.find((act) => act.index === wanted);
  const { site } = useAddress().params;
  const read = useRead(["act", wanted, site ?? ""], () => calls.act(wanted, site).then((act) => act ?? null), {
    enabled: Boolean(index) && !listed && Number.isSafeInteger(wanted),
  });
  const act = listed ?? (read.data?.index === wanted ? read.data : undefined);
  return (
    <Drawer
      opened={Boolean(index)}
      onClose={onClose}
      position="right"
      size="xl"
      title={t("security.audit.record")}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {act ? (
        <Details key={act.index} act={act} />
      ) : read.error ? (
        <ErrorNote error={read.error} onRetry={() => void read.refetch()} />
      ) : read.isFetching ? (
        <Loading />
      ) : (
        <p className="hf-dim">{t("security.audit.no_such_act")}</p>
      )}
    </Drawer>
  );
}

function Details({ act }: { act: Act }) {
  const { t } = useTranslation();
  const words = useWords();
  const actor = useActor(act);
  const [all, setAll] = useState(false);
  const changes = changesOf(act, { all });
  // A field may mean something else in one group of acts: `from` is a version, or an address.
  const [group] = act.action.split(".");
  const word = (part: string) => words(`security.field_of.${group}.${part}`) ?? words(`security.field.${part}`) ?? part;
  const name = (path: readonly string[]) => path.map(word).join(" › ");
  const cell = (side: "before" | "after") => (change: Change) => (
    <Value name={change.path.at(-1) ?? ""} value={change[side]} />
  );
  const columns: Column<Change>[] = [
    { name: t("security.audit.field"), cell: ({ path }) => name(path) },
    ...(act.before ? [{ name: t("security.audit.before"), cell: cell("before") }] : []),
    ...(act.after ? [{ name: t("security.audit.after"), cell: cell("after") }] : []),
  ];
  return (
    <div className="hf-stack">
      <p className="se-deed">
        <Deed act={act} />
      </p>
      <Facts
        items={[
          [t("console.time"), exactly(act.at_ms)],
          [t("security.audit.actor"), actor],
          [t("security.audit.address"), act.address],
          ...(act.late_ms ? ([[t("security.audit.late"), exactly(act.late_ms)]] as const) : []),
          [t("security.audit.action"), <code key="action">{act.action}</code>],
          [t("security.audit.place"), String(act.index)],
        ]}
      />
      {isRedacted(act) ? <div className="hf-note">{t("security.audit.redacted")}</div> : null}
      {changes.length > 0 ? (
        <Table
          label={t("security.audit.changes")}
          columns={columns}
          rows={changes}
          keyOf={({ path }) => JSON.stringify(path)}
          empty={null}
        />
      ) : (
        <p className="hf-dim">{t("security.audit.no_fields")}</p>
      )}
      <div className="hf-row se-wrap">
        <Button variant="default" size="sm" onClick={() => setAll(!all)}>
          {t(all ? "security.audit.only_changes" : "security.audit.all_fields")}
        </Button>
        <CopyButton text={JSON.stringify(act, null, 2)} label={t("security.audit.copy")} />
      </div>
      <div className="se-links">
        {act.actor_id ? (
          <PageLink className="se-link" to="audit" params={{ actor: act.actor_id }}>
            {t("security.audit.same_actor", { name: actor })}
          </PageLink>
        ) : null}
        {Number(act.target_id) > 0 ? (
          <PageLink className="se-link" to="audit" params={{ target: act.target_id }}>
            {t("security.audit.same_target")}
          </PageLink>
        ) : null}
      </div>
    </div>
  );
}
