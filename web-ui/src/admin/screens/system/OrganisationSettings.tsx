// The settings that belong to the organisation: changed here, the same on all servers.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { mayRead } from "../../duties";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { When } from "../../ui/When";
import { user } from "./calls";
import { EditSetting } from "./EditSetting";
import { FIELDS, type Field, history, lastChange, RECORDS, type RecordName, type Values } from "./fields";
import { Value } from "./Value";

export function useOrganisationSettings(matches: (...texts: string[]) => boolean): Field[] {
  const { t } = useTranslation();
  return FIELDS.filter(({ name }) =>
    matches(name, t(`system.setting.${name}.name`), t(`system.setting.${name}.help`), t("system.settings.own")),
  );
}

export function OrganisationSettings({ fields, title }: { fields: readonly Field[]; title?: string }) {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const { canChange } = useAccess();
  const records = {
    settings: useRecord("settings"),
    welcome: useRecord("welcome"),
    files: useRecord("files"),
  };
  const edited = canChange ? FIELDS.find((field) => field.name === params.edit) : undefined;
  const record = edited && records[edited.record].values.data;
  const failed = Object.values(records).find(({ values }) => values.error)?.values;
  return (
    <Card title={title ?? t("system.settings.own")} note={t("system.settings.own_note")}>
      {failed ? <ErrorNote error={failed.error} onRetry={failed.refetch} /> : null}
      <ul className="sy-settings">
        {fields.map((field) => {
          const { values, changes, enabled } = records[field.record];
          if (!enabled) return null;
          return (
            <li key={field.name} className="sy-setting">
              <div className="sy-setting-name">
                <strong>{t(`system.setting.${field.name}.name`)}</strong>
                <span className="hf-dim">{t(`system.setting.${field.name}.help`)}</span>
              </div>
              <div className="sy-setting-value">
                {values.data ? (
                  <>
                    <strong>
                      <Value field={field.name} value={values.data[field.name]} />
                    </strong>
                    {changes.data ? <Past field={field} {...changes.data} /> : null}
                  </>
                ) : values.isPending ? (
                  <Loading />
                ) : null}
              </div>
              {canChange && values.data ? (
                <Button
                  variant="default"
                  size="compact-sm"
                  aria-label={t("system.settings.edit", { name: t(`system.setting.${field.name}.name`) })}
                  onClick={() => change({ edit: field.name }, { back: true })}
                >
                  {t("console.edit")}
                </Button>
              ) : null}
            </li>
          );
        })}
      </ul>
      {edited && record ? (
        <EditSetting key={edited.name} field={edited} record={record} onClose={() => change({ edit: "" })} />
      ) : null}
    </Card>
  );
}

function useRecord(name: RecordName) {
  const { me } = useAccess();
  const enabled = mayRead(me, name === "welcome" ? "security" : "system");
  return {
    values: useRead<Values>(["system", name, "now"], RECORDS[name].read, { enabled }),
    changes: useRead(["system", name, "history"], () => history(name), { enabled: mayRead(me, "audit") }),
    enabled,
  };
}

/** What it was at the beginning, and who changed it last. */
function Past({ field, acts, begun }: { field: Field } & Awaited<ReturnType<typeof history>>) {
  const { t } = useTranslation();
  const last = lastChange(acts, field.name);
  if (!last) return <span className="hf-dim">{t("system.settings.never_changed")}</span>;
  return (
    <span className="hf-dim">
      {begun ? (
        <>
          {t("system.settings.begun")} <Value field={field.name} value={begun[field.name]} />
          <br />
        </>
      ) : null}
      <When ms={last.at_ms} say={(time) => t("system.settings.changed", { time })} />{" "}
      {last.actor_id ? <Person id={last.actor_id} /> : t("system.settings.at_machine")}
    </span>
  );
}

function Person({ id }: { id: string }) {
  const { t } = useTranslation();
  const person = useRead(["system", "person", id], () => user(id));
  return person.isPending ? null : t("system.settings.by", { name: person.data?.display_name ?? id });
}
