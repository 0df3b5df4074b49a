// Channels that newcomers join: found by name among those that are open to all and the private ones one is in.
import { Pill } from "@mantine/core";
import { useTranslation } from "react-i18next";
import * as server from "../../../api/calls";
import type { Channel } from "../../../api/types";
import { PickList } from "../../../chat/dialogs/PickList";
import { useSearchText } from "../../../chat/dialogs/search";
import { useRead } from "../../reading";
import { ChannelName } from "./channel-words";

export function ChannelPick<Held extends Pick<Channel, "id" | "name">>({
  most,
  picked,
  onChange,
  legend,
  managed = false,
}: {
  /** As many as there may be. */
  most: number;
  picked: readonly Held[];
  onChange: (picked: readonly (Held | Channel)[]) => void;
  /** What they are chosen for, when it is not to be joined. */
  legend?: string;
  /** Only those that one manages. */
  managed?: boolean;
}) {
  const { t } = useTranslation();
  const search = useSearchText();
  const open = useRead(["browse", search.query], () => server.browseChannels(search.query));
  const own = useRead(["own-channels"], server.channels);
  const wanted = search.query.toLocaleLowerCase();
  const secret = (own.data?.items ?? [])
    .filter((entry) => !managed || entry.may.manage)
    .map((entry) => entry.channel)
    .filter(
      (channel) => channel.kind === "private" && !channel.archived && channel.name.toLocaleLowerCase().includes(wanted),
    );
  const taken = new Set(picked.map((channel) => channel.id));
  const offered = [...(open.data?.items ?? []), ...secret].filter((channel) => !taken.has(channel.id));
  return (
    <fieldset className="hf-kinds">
      <legend>{legend ?? t("invites.channels")}</legend>
      {picked.length > 0 ? (
        <Pill.Group>
          {picked.map((channel) => (
            <Pill
              key={channel.id}
              size="md"
              withRemoveButton
              removeButtonProps={{ "aria-label": t("staff.unpick", { name: channel.name }), tabIndex: 0 }}
              onRemove={() => onChange(picked.filter((held) => held.id !== channel.id))}
            >
              {channel.name}
            </Pill>
          ))}
        </Pill.Group>
      ) : null}
      {picked.length < most ? (
        <PickList
          label={t("staff.find_channel")}
          empty={t("browse.no_match")}
          text={search.text}
          onText={search.setText}
          items={offered.map((channel) => ({ id: channel.id, content: <ChannelName channel={channel} /> }))}
          current={search.settled && open.isSuccess && !open.isPlaceholderData}
          onHurry={search.hurry}
          onPick={(id) => {
            const channel = offered.find((found) => found.id === id);
            if (channel) onChange([...picked, channel]);
            search.setText("");
          }}
          error={open.error ?? own.error}
        />
      ) : null}
    </fieldset>
  );
}
