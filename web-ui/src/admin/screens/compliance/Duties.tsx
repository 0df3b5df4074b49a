// Who holds which duty, and whether duties are separated.
import { NativeSelect } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { reloadMe } from "../../../api/session";
import { useAccess } from "../../access";
import { maySetRules } from "../../duties";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { ConfirmButton } from "../transfer/parts";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW, Unloaded } from "./forms";
import { Picker } from "./Picker";

type Holder = calls.Schemas["DutyHolder"];

const DUTIES = ["system", "security", "audit", "compliance"] as const;

export function Duties() {
  const { t } = useTranslation();
  const { me } = useAccess();
  const query = useRead([calls.KEY, "duties"], calls.getDuties);
  if (!query.data) return <Unloaded query={query} />;
  const { separation, holders, vacant } = query.data;
  const action = separation ? "turn_off" : "turn_on";
  const label = t(`compliance.duties.${action}`);
  const names = vacant.map((duty) => t(`compliance.duties.name.${duty}`)).join(t("common.list_separator"));
  const toggle = (
    <DialogButton variant="default" label={label} disabled={!separation && vacant.length > 0}>
      <Form submit={label} onSubmit={() => calls.setSeparation(!separation).then(reloadMe)}>
        <span>{t(`compliance.duties.${action}_hint`)}</span>
      </Form>
    </DialogButton>
  );
  return (
    <>
      <Card title={t("compliance.duties.title")} note={t("compliance.duties.note")} actions={maySetRules(me) && toggle}>
        <State tone={separation ? "good" : "off"}>{t(separation ? "compliance.active" : "console.state.off")}</State>
        {names ? (
          <div className="hf-note" data-tone={separation ? "warn" : undefined}>
            {t("compliance.duties.vacant", { names })}
          </div>
        ) : null}
        <Facts
          items={DUTIES.map((duty) => [t(`compliance.duties.name.${duty}`), t(`compliance.duties.about.${duty}`)])}
        />
      </Card>
      <Holders holders={holders} />
    </>
  );
}

function Holders({ holders }: { holders: Holder[] }) {
  const { t } = useTranslation();
  const mayChange = maySetRules(useAccess().me);
  const remove = useAct((userId: string) => calls.assignDuty(userId, null), calls.CHANGES, reloadMe);
  const title = t("compliance.duties.holders");
  const columns: Column<Holder>[] = [
    { name: t("compliance.account"), cell: (row) => <strong>{`${row.display_name} (${row.username})`}</strong> },
    { name: t("compliance.duties.duty"), cell: ({ duty }) => t(`compliance.duties.name.${duty}`) },
    {
      name: t("compliance.status"),
      cell: ({ active }) => (
        <State tone={active ? "good" : "warn"}>{t(active ? "compliance.active" : "compliance.duties.inactive")}</State>
      ),
    },
  ];
  const actions = ({ user_id, display_name: name }: Holder) => (
    <ConfirmButton
      {...IN_ROW}
      label={t("console.remove")}
      consequence={t("compliance.duties.remove_hint", { name })}
      onConfirm={() => remove.mutateAsync(user_id)}
    />
  );
  if (mayChange) columns.push({ name: t("console.actions"), end: true, cell: actions });
  return (
    <Card
      title={title}
      actions={
        mayChange && (
          <DialogButton label={t("compliance.duties.assign")}>
            <AssignForm />
          </DialogButton>
        )
      }
    >
      <Table
        label={title}
        columns={columns}
        rows={holders}
        keyOf={({ user_id }) => user_id}
        empty={t("compliance.duties.none")}
      />
    </Card>
  );
}

function AssignForm() {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState<calls.Subject[]>([]);
  const [duty, setDuty] = useState<Holder["duty"]>("system");
  const userId = chosen[0]?.id ?? "";
  return (
    <Form submit={t("common.save")} invalid={!userId} onSubmit={() => calls.assignDuty(userId, duty).then(reloadMe)}>
      <span>{t("compliance.errors.duty_unsuitable")}</span>
      <Picker single kind="person" label={t("compliance.account")} value={chosen} onChange={setChosen} />
      <NativeSelect
        label={t("compliance.duties.duty")}
        data={DUTIES.map((value) => ({ value, label: t(`compliance.duties.name.${value}`) }))}
        value={duty}
        onChange={(event) => setDuty(event.currentTarget.value as typeof duty)}
      />
    </Form>
  );
}
