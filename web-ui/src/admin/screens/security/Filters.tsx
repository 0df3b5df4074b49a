// What to look for in the audit log. What is typed counts with Enter or when the field is left; what is chosen counts at once.
import { Autocomplete, Button, Select, TextInput } from "@mantine/core";
import { useMediaQuery } from "@mantine/hooks";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { users } from "../../../api/calls";
import { useAddress } from "../../address";
import { useRead } from "../../reading";
import { Icon } from "../../ui/icons";
import { status } from "../sites/calls";
import { ACTS, GROUPS, KINDS } from "./acts";
import { FILTERS, type FilterName, fromField, toField } from "./filters";

const SUGGESTIONS = 8;

/** Here the filters would push the acts off the screen: they are folded until somebody wants them. */
const NARROW = "(max-width: 640px)";

export function Filters({ wrong }: { wrong: FilterName | null }) {
  const { t } = useTranslation();
  const { params } = useAddress();
  const narrow = useMediaQuery(NARROW, window.matchMedia(NARROW).matches, { getInitialValueInEffect: false });
  if (!narrow) return <Fields wrong={wrong} />;
  return (
    <details className="se-more" open={FILTERS.some((name) => params[name])}>
      <summary>{t("console.filter")}</summary>
      <Fields wrong={wrong} />
    </details>
  );
}

function Fields({ wrong }: { wrong: FilterName | null }) {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const error = (name: FilterName) => (wrong === name ? t(`security.audit.wrong_${name}`) : undefined);
  const acts = GROUPS.map((group) => ({
    group: t(`security.group.${group}`),
    items: [
      ...(ACTS[group].length > 1
        ? [{ value: `${group}.`, label: t("security.audit.all_of", { group: t(`security.group.${group}`) }) }]
        : []),
      ...ACTS[group].map((act) => ({
        value: `${group}.${act}`,
        label: t(`security.act.${group}.${act}` as "security.act.user.create"),
      })),
    ],
  }));
  return (
    <search className="se-filters" aria-label={t("console.filter")}>
      <Person value={params.actor ?? ""} error={error("actor")} onChoose={(actor) => change({ actor })} />
      <Select
        label={t("security.audit.action")}
        placeholder={t("console.all")}
        data={acts}
        searchable
        clearable
        clearButtonProps={{ "aria-label": t("console.clear") }}
        nothingFoundMessage={t("console.nothing")}
        value={params.action || null}
        error={error("action")}
        onChange={(action) => change({ action: action ?? "" })}
      />
      <Select
        label={t("security.audit.target_kind")}
        placeholder={t("console.all")}
        // As a value, a directory is the folder of a backup target.
        data={KINDS.map((value) => ({
          value,
          label: t(value === "directory" ? "security.group.directory" : `security.value.${value}`),
        }))}
        clearable
        clearButtonProps={{ "aria-label": t("console.clear") }}
        value={params.target_kind || null}
        error={error("target_kind")}
        onChange={(target_kind) => change({ target_kind: target_kind ?? "" })}
      />
      <Typed
        label={t("security.audit.target")}
        placeholder={t("security.audit.target_hint")}
        value={params.target ?? ""}
        error={error("target")}
        onChoose={(target) => change({ target })}
      />
      {(["from", "to"] as const).map((name) => (
        <TextInput
          key={name}
          type="datetime-local"
          label={t(`security.audit.${name}`)}
          value={toField(params[name])}
          error={error(name)}
          onChange={(event) => change({ [name]: fromField(event.currentTarget.value) })}
        />
      ))}
      <SiteChoice value={params.site ?? ""} error={error("site")} onChoose={(site) => change({ site })} />
      {FILTERS.some((name) => params[name]) ? (
        <Button
          variant="subtle"
          leftSection={<Icon name="close" size={14} />}
          onClick={() => change(Object.fromEntries(FILTERS.map((name) => [name, ""])))}
        >
          {t("console.clear")}
        </Button>
      ) : null}
    </search>
  );
}

interface Field {
  value: string;
  error: string | undefined;
  onChoose: (value: string) => void;
}

/** Only a trusted site has copies of other sites' records. */
function SiteChoice({ value, error, onChoose }: Field) {
  const { t } = useTranslation();
  const { data } = useRead(["sites", "status"], status);
  if (!data?.site || data.site.branch) return null;
  return (
    <Select
      label={t("security.audit.site")}
      placeholder={t("security.audit.site_local")}
      data={[...new Set([data.site, ...data.peers].map((site) => site.name))]}
      clearable
      clearButtonProps={{ "aria-label": t("console.clear") }}
      value={value || null}
      error={error}
      onChange={(site) => onChoose(site ?? "")}
    />
  );
}

/** What is in the field until it counts; follows the address when that changes. */
function useTyped({ value, onChoose }: Pick<Field, "value" | "onChoose">) {
  const [typed, setTyped] = useState(value);
  useEffect(() => setTyped(value), [value]);
  const choose = (text: string) => {
    if (text.trim() !== value) onChoose(text.trim());
  };
  return { typed, setTyped, choose };
}

function Typed({ label, placeholder, error, ...field }: Field & { label: string; placeholder: string }) {
  const { typed, setTyped, choose } = useTyped(field);
  return (
    <TextInput
      label={label}
      placeholder={placeholder}
      value={typed}
      error={error}
      onChange={(event) => setTyped(event.currentTarget.value)}
      onBlur={() => choose(typed)}
      onKeyDown={(event) => {
        if (event.key === "Enter" && !event.nativeEvent.isComposing) choose(typed);
      }}
    />
  );
}

/** A person by name: while one types, the server offers those who match. */
function Person({ error, ...field }: Field) {
  const { t } = useTranslation();
  const { typed, setTyped, choose } = useTyped(field);
  const found = useRead(["people-offered", typed.trim()], () => users(typed.trim(), undefined, SUGGESTIONS));
  const people = found.data?.items ?? [];
  const names = new Map([
    ["local", t("security.by_operator")],
    ...people.map((person) => [person.username, person.display_name] as const),
  ]);
  return (
    <Autocomplete
      label={t("security.audit.actor")}
      placeholder={t("console.all")}
      value={typed}
      error={error}
      data={[...names.keys()]}
      // The server has looked already, in names as well.
      filter={({ options }) => options}
      renderOption={({ option }) => (
        <span>
          {names.get(option.value)} <small className="hf-dim">{option.value}</small>
        </span>
      )}
      onChange={setTyped}
      onOptionSubmit={choose}
      onBlur={() => choose(typed)}
      onKeyDown={(event) => {
        if (event.key === "Enter" && !event.nativeEvent.isComposing) choose(event.currentTarget.value);
      }}
    />
  );
}
