// Erasing a person, and what remains of each erased account until when.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "../../address";
import { day, exactly } from "../../format";
import { LIVE_MS, useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import { Approvals } from "./Approvals";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW } from "./forms";
import { Picker } from "./Picker";

type Erased = calls.Schemas["Erasure"];

export function Erasure() {
  const { t } = useTranslation();
  const query = useRead([calls.KEY, "erasures"], calls.listErasures, { everyMs: LIVE_MS });
  const title = t("compliance.erasure.title");
  const columns: Column<Erased>[] = [
    {
      name: t("compliance.account"),
      cell: ({ username, former_name }) => (
        <div className="co-lines">
          <strong>{username}</strong>
          {former_name ? <span>{t("compliance.erasure.former", { name: former_name })}</span> : null}
        </div>
      ),
    },
    { name: t("console.time"), cell: ({ erased_ms }) => exactly(erased_ms) },
    {
      name: t("compliance.status"),
      cell: ({ state }) => <State tone={state === "done" ? "good" : "work"}>{t(`compliance.erasure.${state}`)}</State>,
    },
    {
      name: t("console.actions"),
      end: true,
      cell: (erased) => (
        <DialogButton {...IN_ROW} label={t("compliance.erasure.remains")}>
          <Remains erased={erased} />
        </DialogButton>
      ),
    },
  ];
  return (
    <>
      <Approvals subject="erasure" onlyOpen />
      <Card
        title={title}
        note={t("compliance.erasure.note")}
        actions={
          <DialogButton label={t("compliance.erasure.request")}>
            <RequestForm />
          </DialogButton>
        }
      >
        <Table
          label={title}
          columns={columns}
          rows={query.data?.items ?? []}
          keyOf={({ user_id }) => user_id}
          empty={t("compliance.erasure.none")}
          reading={query}
        />
      </Card>
    </>
  );
}

function Remains({ erased }: { erased: Erased }) {
  const { t } = useTranslation();
  const words = useWords();
  const label = t("compliance.erasure.remains");
  const columns: Column<Erased["remains"][number]>[] = [
    { name: label, cell: ({ kind }) => words(`compliance.erasure.kind.${kind}`) ?? kind },
    {
      name: t("compliance.until"),
      end: true,
      cell: ({ kind, until_ms }) =>
        until_ms ? (
          day(until_ms)
        ) : kind === "disks_and_backups" ? (
          <PageLink className="ad-open" to="compliance" params={{ tab: "scrub" }}>
            {t("compliance.tab.scrub")}
          </PageLink>
        ) : (
          t("compliance.no_date")
        ),
    },
  ];
  return (
    <>
      {erased.former_name ? <span>{t("compliance.erasure.former_hint", { name: erased.former_name })}</span> : null}
      <Table
        label={label}
        columns={columns}
        rows={erased.remains}
        keyOf={({ kind }) => kind}
        empty={t("console.none")}
      />
    </>
  );
}

function RequestForm() {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState<calls.Subject[]>([]);
  const [delete_messages, setDeletes] = useState(false);
  const user_id = chosen[0]?.id ?? "";
  return (
    <Form
      submit={t("compliance.request")}
      reason="required"
      invalid={!user_id}
      onSubmit={(reason) => calls.requestErasure({ user_id, delete_messages, reason })}
    >
      <span>{t("compliance.approval.effect.erasure")}</span>
      <Picker single kind="person" label={t("compliance.account")} value={chosen} onChange={setChosen} />
      <Checkbox
        label={t("compliance.erasure.delete_messages")}
        checked={delete_messages}
        onChange={(event) => setDeletes(event.currentTarget.checked)}
      />
    </Form>
  );
}
