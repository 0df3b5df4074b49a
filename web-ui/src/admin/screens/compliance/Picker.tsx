// Chooses people, channels, apps or help desks by name, or by ID if the user may not list them.
import { MultiSelect } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { channels, users } from "../../../api/calls";
import { useSearchText } from "../../../chat/dialogs/search";
import { ErrorNote } from "../../../ui/feedback";
import { useRead } from "../../reading";
import { listDesks } from "../assistants/calls";
import { listApps } from "../integrations/apps/calls";
import { adminChannels } from "../people/calls";
import type * as calls from "./calls";

const matching = (items: calls.Subject[], query: string) =>
  items.filter(({ name }) => name.toLowerCase().includes(query.toLowerCase()));

/** An ID, alone or in the address of a conversation. */
const TYPED_ID = /(?:^#?|\/c\/)(\d{12,})(?:$|[/?])/;

async function findChannels(query: string): Promise<calls.Subject[]> {
  const [listed, own] = await Promise.all([adminChannels({ query, show: "all" }), channels()]);
  const joined = own.items.map(({ channel }) => channel).filter(({ kind }) => kind === "private");
  return [...listed.items.map(({ channel }) => channel), ...matching(joined, query)];
}

const SOURCES = {
  person: async (query) =>
    (await users(query)).items.map(({ id, display_name, username }) => ({ id, name: `${display_name} (${username})` })),
  channel: findChannels,
  app: async (query) => matching((await listApps()).items, query),
  desk: async (query) =>
    matching(
      (await listDesks()).items.map(({ id, display_name }) => ({ id, name: display_name })),
      query,
    ),
} satisfies Record<string, (query: string) => Promise<calls.Subject[]>>;

/** The server leaves out a name that the reader may not see. */
export const nameOf = ({ id, name }: calls.Subject): string => name || `#${id}`;

interface Props {
  kind: keyof typeof SOURCES;
  label: string;
  /** A new choice replaces the previous one. */
  single?: boolean;
  value: calls.Subject[];
  onChange: (value: calls.Subject[]) => void;
}

export function Picker({ kind, label, single, value, onChange }: Props) {
  const { t } = useTranslation();
  const search = useSearchText();
  const [isOpen, setOpen] = useState(false);
  // The library clears the text on blur. It stays, and makes the form invalid, so that no scope silently lacks a typed name.
  const isBlurring = useRef(false);
  const found = useRead<calls.Subject[]>(["subjects", kind, search.query], () =>
    SOURCES[kind](search.query.replace(/^[#@＃＠]/, "")),
  );
  // Enter must not choose from the results of an earlier text.
  const offered = search.settled && !found.isPlaceholderData ? found.data : undefined;
  const typedId = TYPED_ID.exec(search.text.trim())?.[1];
  const known = new Map(
    [...(offered ?? []), ...(typedId ? [{ id: typedId, name: "" }] : []), ...value].map((subject) => [
      subject.id,
      subject,
    ]),
  );
  return (
    <>
      <MultiSelect
        label={label}
        description={kind === "person" ? undefined : t(`compliance.by_id.${kind === "channel" ? kind : "other"}`)}
        searchable
        hidePickedOptions
        nothingFoundMessage={t(offered || found.error ? "console.nothing" : "common.loading")}
        data={[...known.values()].map((subject) => ({ value: subject.id, label: nameOf(subject) }))}
        filter={({ options }) => options}
        searchValue={search.text}
        onBlur={() => {
          isBlurring.current = true;
        }}
        onSearchChange={(text) => {
          if (!isBlurring.current) search.setText(text);
          isBlurring.current = false;
        }}
        pattern="\s*"
        error={!isOpen && search.text.trim() ? t("compliance.scope.not_chosen") : undefined}
        onInvalid={(event) => {
          event.preventDefault();
          setOpen(false);
          event.currentTarget.scrollIntoView({ block: "center" });
        }}
        dropdownOpened={isOpen}
        onDropdownOpen={() => setOpen(true)}
        onDropdownClose={() => setOpen(false)}
        value={value.map(({ id }) => id)}
        onChange={(ids) => {
          onChange(ids.slice(single ? -1 : 0).flatMap((id) => known.get(id) ?? []));
          setOpen(false);
        }}
      />
      <ErrorNote error={found.error} />
    </>
  );
}
