// Fields that choose several channels or people by name.
import { MultiSelect } from "@mantine/core";
import { useTranslation } from "react-i18next";
import * as server from "../../../api/calls";
import { useSearchText } from "../../../chat/dialogs/search";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { idsOf, type KnowledgeChannel } from "./calls";

const CHANNELS_MAX = 50;
const PEOPLE_MAX = 1_000;

interface PickerProps<Item> {
  label: string;
  description: string;
  value: Item[];
  onChange: (value: Item[]) => void;
}

/** The private channels that this admin manages, without help desk cases. */
export function useManagedChannels() {
  const { data, error } = useRead(["ai", "own-channels"], server.channels);
  const channels = (data?.items ?? [])
    .filter(({ channel, may }) => may.manage && channel.kind === "private" && !channel.archived && !channel.desk_id)
    .map(({ channel }) => channel);
  return { channels, error };
}

function useChannelLabel(): (channel: KnowledgeChannel) => string {
  const { t } = useTranslation();
  return (channel) => {
    const name = channel.name ?? t("models.hidden_channel");
    return channel.active ? name : t("models.inactive", { name });
  };
}

export function ChannelNames({ channels }: { channels: KnowledgeChannel[] }) {
  const { t } = useTranslation();
  const labelOf = useChannelLabel();
  return <span>{channels.map(labelOf).join(t("common.list_separator")) || t("console.none")}</span>;
}

export function ChannelPicker({ value, onChange, ...labels }: PickerProps<KnowledgeChannel>) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const labelOf = useChannelLabel();
  const search = useSearchText();
  const found = useRead(["browse", search.query], () => server.browseChannels(search.query));
  const managed = useManagedChannels();
  const offered = [...(found.data?.items ?? []), ...managed.channels].map(({ id, name }) => ({
    id,
    name,
    active: true,
  }));
  const known = new Map([...offered, ...value].map((channel) => [channel.id, channel]));
  return (
    <>
      <MultiSelect
        {...labels}
        searchable
        hidePickedOptions
        readOnly={!canChange}
        maxValues={CHANNELS_MAX}
        nothingFoundMessage={search.text ? t("console.nothing") : null}
        data={[...known.values()].map((channel) => ({ value: channel.id, label: labelOf(channel) }))}
        searchValue={search.text}
        onSearchChange={search.setText}
        value={idsOf(value)}
        onChange={(ids) => onChange(ids.flatMap((id) => known.get(id) ?? []))}
      />
      <ErrorNote error={found.error ?? managed.error} />
      {value.some(({ active }) => !active) ? <div className="hf-note">{t("models.inactive_hint")}</div> : null}
    </>
  );
}

async function readUsers(ids: string[]) {
  const users = [];
  for (let at = 0; at < ids.length; at += server.USERS_PER_REQUEST)
    users.push(...(await server.usersById(ids.slice(at, at + server.USERS_PER_REQUEST))).items);
  return users;
}

export function PeoplePicker(props: PickerProps<string>) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const search = useSearchText();
  const found = useRead(["users", "picker", search.query], () => server.users(search.query));
  const chosen = useRead(["users", "chosen", props.value], () => readUsers(props.value));
  const offered = (found.data?.items ?? []).filter((user) => user.role !== "bot" && !user.disabled);
  const known = new Map([...offered, ...(chosen.data ?? [])].map((user) => [user.id, user]));
  return (
    <>
      <MultiSelect
        {...props}
        searchable
        hidePickedOptions
        readOnly={!canChange}
        maxValues={PEOPLE_MAX}
        nothingFoundMessage={search.text ? t("console.nothing") : null}
        data={[...known.values()].map((user) => ({ value: user.id, label: `${user.display_name} (${user.username})` }))}
        // The server has filtered them, also by pinyin.
        filter={({ options }) => options}
        searchValue={search.text}
        onSearchChange={search.setText}
      />
      <ErrorNote error={found.error ?? chosen.error} />
    </>
  );
}
