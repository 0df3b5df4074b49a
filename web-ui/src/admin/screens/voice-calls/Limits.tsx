// The limits of calls, and whether apps may use them.
import { Button, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import { type CallStatus, KEY, saveSettings } from "./requests";

const LIMITS = [
  { name: "calls_max", min: 1, max: 500 },
  { name: "participants_max", min: 2, max: 100 },
] as const;

export function Limits({ status }: { status: CallStatus }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const [edits, setEdits] = useState<Partial<CallStatus> | null>(null);
  const save = useAct(saveSettings, [KEY]);
  const shown = { ...status, ...edits };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    save.mutate(shown, { onSuccess: () => setEdits(null) });
  };
  return (
    <Card title={t("calls.admin.limits")}>
      <form className="hf-stack" onSubmit={submit}>
        {LIMITS.map(({ name, ...range }) => (
          <TextInput
            key={name}
            type="number"
            label={t(`calls.admin.${name}`)}
            description={t("calls.admin.range", range)}
            {...range}
            required
            withAsterisk={false}
            readOnly={!canChange}
            value={shown[name] || ""}
            onChange={(event) => setEdits({ ...edits, [name]: Number(event.currentTarget.value) })}
          />
        ))}
        <label className="hf-check">
          <input
            type="checkbox"
            disabled={!canChange}
            checked={shown.allow_apps}
            onChange={() => setEdits({ ...edits, allow_apps: !shown.allow_apps })}
          />
          {t("calls.admin.allow_apps")}
        </label>
        <ErrorNote error={save.error} />
        {canChange ? (
          <div className="hf-row" data-end>
            <span role="status" className="hf-dim">
              {save.isSuccess && !edits ? t("common.saved") : null}
            </span>
            <Button type="submit" loading={save.isPending}>
              {t("common.save")}
            </Button>
          </div>
        ) : null}
      </form>
    </Card>
  );
}
