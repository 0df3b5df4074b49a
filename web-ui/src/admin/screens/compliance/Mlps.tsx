// The checklist and the preset for MLPS 2.0 level 3.
import { useTranslation } from "react-i18next";
import { reloadMe } from "../../../api/session";
import { useAccess } from "../../access";
import { maySetRules } from "../../duties";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import * as calls from "./calls";
import { DialogButton, Form } from "./forms";

type Check = calls.Schemas["MlpsCheck"];

const TONES: Record<Check["state"], Tone> = { met: "good", unmet: "warn", manual: "off" };

export function Mlps() {
  const { t } = useTranslation();
  const words = useWords();
  const { me } = useAccess();
  const query = useRead([calls.KEY, "mlps"], calls.getMlps);
  const title = t("compliance.mlps.title");
  const requirement = ({ code, state, detail }: Check) => (
    <div className="co-lines">
      <span>{words(`compliance.mlps.check.${code}`) ?? detail}</span>
      {state === "met" ? null : (
        <details className="hf-dim">
          <summary>{t("console.details")}</summary>
          <span lang="en">{detail}</span>
        </details>
      )}
    </div>
  );
  const columns: Column<Check>[] = [
    { name: t("compliance.mlps.requirement"), cell: requirement },
    {
      name: t("compliance.status"),
      cell: ({ state }) => <State tone={TONES[state]}>{t(`compliance.mlps.${state}`)}</State>,
    },
  ];
  const apply = (
    <DialogButton label={t("compliance.mlps.apply")}>
      <Form submit={t("compliance.mlps.apply")} onSubmit={() => calls.applyMlpsPreset().then(reloadMe)}>
        <span>{t("compliance.mlps.apply_hint")}</span>
        <div className="hf-note" data-tone="warn">
          {t("compliance.mlps.apply_warning")}
        </div>
      </Form>
    </DialogButton>
  );
  return (
    <Card title={title} note={t("compliance.mlps.note")} actions={maySetRules(me) && apply}>
      <Table
        label={title}
        columns={columns}
        rows={query.data?.checks ?? []}
        keyOf={({ code }) => code}
        empty={null}
        reading={query}
      />
    </Card>
  );
}
