// The rules for passwords, locks and sessions, and the accounts that are locked now.
import { Button, Textarea, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { reloadMe } from "../../../api/session";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { maySetRules } from "../../duties";
import { exactly } from "../../format";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW, Unloaded } from "./forms";

type Settings = calls.Schemas["SignInSettings"];

/** The lowest and highest value of each rule. */
const RANGES = {
  password_classes: [1, 4],
  password_days: [1, 3_650],
  password_history: [1, 5],
  idle_minutes: [1, 1_440],
  lock_failures: [3, 10],
  lock_minutes: [1, 1_440],
  unused_days: [30, 3_650],
  log_days: [1, 3_650],
} as const;
const RULES = Object.keys(RANGES) as (keyof typeof RANGES)[];

export function SignInRules() {
  const { t } = useTranslation();
  const { me } = useAccess();
  const query = useRead([calls.KEY, "sign-in"], calls.getSignIn);
  if (!query.data) return <Unloaded query={query} />;
  const { rules, locked } = query.data;
  const title = t("compliance.tab.sign_in");
  const edit = (
    <DialogButton variant="default" label={t("console.edit")} title={title}>
      <RulesForm settings={query.data} />
    </DialogButton>
  );
  return (
    <>
      <Card title={title} note={t("compliance.sign_in.note")} actions={maySetRules(me) && edit}>
        <Facts
          items={[
            ...RULES.map((name) => [t(`security.field.${name}`), rules[name] || t("console.state.off")] as const),
            [t("security.field.admin_networks"), rules.admin_networks?.join(", ") || t("console.no_limit")],
          ]}
        />
      </Card>
      <Locked accounts={locked} />
    </>
  );
}

function RulesForm({ settings }: { settings: Settings }) {
  const { t } = useTranslation();
  const [version] = useState(settings.version);
  const [rules, setRules] = useState(settings.rules);
  const locks = Boolean(rules.lock_failures || rules.lock_minutes);
  return (
    <Form submit={t("common.save")} onSubmit={() => calls.setSignIn(version, rules).then(reloadMe)}>
      <span>{t("compliance.sign_in.edit_hint")}</span>
      <div className="co-fields">
        {RULES.map((name) => (
          <TextInput
            key={name}
            type="number"
            label={t(`security.field.${name}`)}
            description={RANGES[name].join("–")}
            placeholder={t("console.state.off")}
            min={RANGES[name][0]}
            max={RANGES[name][1]}
            required={locks && name.startsWith("lock_")}
            value={rules[name] || ""}
            onChange={(event) => setRules({ ...rules, [name]: Number(event.currentTarget.value) })}
          />
        ))}
      </div>
      <Textarea
        label={t("security.field.admin_networks")}
        description={t("compliance.sign_in.networks_hint", { address: settings.your_address ?? t("console.unknown") })}
        rows={3}
        spellCheck={false}
        defaultValue={rules.admin_networks?.join("\n")}
        onChange={(event) =>
          setRules({ ...rules, admin_networks: event.currentTarget.value.match(/[^\s,，]+/g) ?? [] })
        }
      />
    </Form>
  );
}

function Locked({ accounts }: { accounts: Settings["locked"] }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const unlock = useAct(calls.unlockUser, calls.CHANGES);
  const title = t("compliance.sign_in.locked");
  const columns: Column<Settings["locked"][number]>[] = [
    { name: t("compliance.account"), cell: (row) => <strong>{`${row.display_name} (${row.username})`}</strong> },
    { name: t("compliance.until"), cell: ({ until_ms }) => exactly(until_ms) },
  ];
  if (canChange)
    columns.push({
      name: t("console.actions"),
      end: true,
      cell: ({ user_id }) => (
        <Button {...IN_ROW} onClick={() => unlock.mutate(user_id)}>
          {t("compliance.sign_in.unlock")}
        </Button>
      ),
    });
  return (
    <Card title={title}>
      <ErrorNote error={unlock.error} />
      <Table
        label={title}
        columns={columns}
        rows={accounts}
        keyOf={({ user_id }) => user_id}
        empty={t("compliance.sign_in.none_locked")}
      />
    </Card>
  );
}
