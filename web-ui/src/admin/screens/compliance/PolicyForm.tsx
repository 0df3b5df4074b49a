// Changes a retention policy, or adds an override. It can be submitted only with the preview of what is typed.
import { Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "./calls";
import { Form, Unloaded } from "./forms";
import { Picker } from "./Picker";
import { mergePeriods, type TypedPeriods } from "./periods";
import { Preview, usePolicy, usePreview } from "./policy";

const PREVIEW_PAUSE_MS = 400;
const KINDS = ["channel", "app", "desk"] as const;

export function PolicyForm({ policy, isSoleAdmin }: { policy?: calls.Policy; isSoleAdmin: boolean }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState<calls.Subject[]>([]);
  const [typed, setTyped] = useState<TypedPeriods>({});
  const [inherits, setInherits] = useState(false);
  const target = policy?.target ?? chosen[0]?.id;
  const inherited = usePolicy(policy ? undefined : target);
  const current = (policy ?? inherited.data)?.periods;
  const merged = useMemo(() => current && mergePeriods(current, typed), [current, typed]);
  const periods = inherits ? null : (merged ?? null);
  const [settled] = useDebouncedValue(periods, PREVIEW_PAUSE_MS);
  const isValid = merged !== undefined && !Object.values(periods ?? {}).some(Number.isNaN);
  const preview = usePreview(isValid && settled === periods ? target : undefined, periods);
  const isShorter = preview.data?.shorter;
  const daysField = (name: keyof calls.Periods) => (
    <TextInput
      label={t(`compliance.retention.${name}`)}
      description={t(`compliance.retention.${target === "zones" ? "zones" : name}_hint`)}
      inputMode="numeric"
      error={Number.isNaN(merged?.[name]) ? t("compliance.retention.not_days") : undefined}
      disabled={inherits || !current}
      value={typed[name] ?? current?.[name] ?? ""}
      onChange={(event) => setTyped({ ...typed, [name]: event.currentTarget.value })}
    />
  );
  const choose = (subjects: calls.Subject[]) => {
    setChosen(subjects);
    setTyped({});
  };
  return (
    <Form
      submit={t(isShorter ? "compliance.request" : "common.save")}
      reason={isShorter ? "required" : undefined}
      invalid={!isValid || !preview.data}
      onSubmit={(reason) => calls.setRetention(target ?? "", periods, reason)}
    >
      {policy ? null : <TargetFields value={chosen} onChange={choose} />}
      {policy ? null : <small className="hf-dim">{t("compliance.retention.starts_inherited")}</small>}
      {target && !current ? <Unloaded query={inherited} /> : null}
      {daysField("delete_after_days")}
      {target === "zones" ? null : daysField("preserve_days")}
      {policy && policy.kind !== target ? (
        <Checkbox
          label={t("compliance.retention.inherit")}
          checked={inherits}
          onChange={(event) => setInherits(event.currentTarget.checked)}
        />
      ) : null}
      {target && isValid ? <Preview query={preview} target={target} /> : null}
      {isShorter ? <span>{t(`compliance.retention.${isSoleAdmin ? "needs_self" : "needs_other"}`)}</span> : null}
    </Form>
  );
}

function TargetFields(props: { value: calls.Subject[]; onChange: (value: calls.Subject[]) => void }) {
  const { t } = useTranslation();
  const [kind, setKind] = useState<(typeof KINDS)[number]>("channel");
  return (
    <>
      <NativeSelect
        label={t("compliance.retention.target")}
        data={KINDS.map((value) => ({ value, label: t(`compliance.retention.kind.${value}`) }))}
        value={kind}
        onChange={(event) => {
          setKind(event.currentTarget.value as typeof kind);
          props.onChange([]);
        }}
      />
      <Picker single kind={kind} label={t(`compliance.retention.kind.${kind}`)} {...props} />
    </>
  );
}
