// The people, channels and dates that a hold or an e-discovery request covers.
import { TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { exactly } from "../../format";
import { Facts } from "../../ui/Page";
import type * as calls from "./calls";
import { nameOf, Picker } from "./Picker";

interface Scope {
  people: calls.Subject[];
  channels: calls.Subject[];
  from_ms?: number | null;
  until_ms?: number | null;
}

export const EMPTY_SCOPE: Scope = { people: [], channels: [] };

export const scopeRequest = ({ people, channels, ...span }: Scope) => ({
  ...span,
  user_ids: people.map(({ id }) => id),
  channel_ids: channels.map(({ id }) => id),
});

export function ScopeFields({ value, onChange }: { value: Scope; onChange: (scope: Scope) => void }) {
  const { t } = useTranslation();
  const dateField = (name: "from_ms" | "until_ms", time: string) => (
    <TextInput
      type="date"
      min="1970-01-02"
      max="9999-12-31"
      label={t(`compliance.scope.${name}`)}
      onChange={(event) => onChange({ ...value, [name]: Date.parse(`${event.currentTarget.value}T${time}`) || null })}
    />
  );
  return (
    <>
      <Picker
        kind="person"
        label={t("compliance.scope.people")}
        value={value.people}
        onChange={(people) => onChange({ ...value, people })}
      />
      <Picker
        kind="channel"
        label={t("compliance.scope.channels")}
        value={value.channels}
        onChange={(channels) => onChange({ ...value, channels })}
      />
      <div className="co-fields">
        {dateField("from_ms", "00:00")}
        {dateField("until_ms", "23:59:59.999")}
      </div>
    </>
  );
}

export function ScopeFacts({ people, channels, from_ms, until_ms }: Scope) {
  const { t } = useTranslation();
  const isEverything = people.length + channels.length === 0;
  const names = (subjects: calls.Subject[]) =>
    subjects.map(nameOf).join(t("common.list_separator")) || t(isEverything ? "console.all" : "console.none");
  return (
    <Facts
      items={[
        [t("compliance.scope.people"), names(people)],
        [t("compliance.scope.channels"), names(channels)],
        [t("compliance.scope.from_ms"), from_ms ? exactly(from_ms) : t("console.no_limit")],
        [t("compliance.scope.until_ms"), until_ms ? exactly(until_ms) : t("console.no_limit")],
      ]}
    />
  );
}
