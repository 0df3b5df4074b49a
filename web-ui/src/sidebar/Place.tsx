// The section of a conversation, in its details: for phones, where the list has no sections to drag to.

import { Button } from "@mantine/core";
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { arranged, keyOf } from "../chat/sections";
import { useLive, useStore } from "../store/live";
import { isAmongPeople } from "../store/state";
import { ErrorNote } from "../ui/feedback";
import { arrange } from "./arrange";
import { put } from "./change";
import { useCloseAction } from "./close";

export function Place({ entry }: { entry: ChannelEntry }) {
  const { t } = useTranslation();
  const id = useId();
  const store = useStore();
  const sections = arranged(useLive((state) => state.sidebar.sections));
  const [error, setError] = useState<unknown>(null);
  const closing = useCloseAction(entry);
  const home = isAmongPeople(entry) ? "direct" : "channels";
  const choices = sections.filter((section) => ["favourites", "own", home].includes(section.kind));
  const held = choices.find((section) => section.channel_ids.includes(entry.channel.id));
  return (
    <section>
      <label className="ch-section" htmlFor={id}>
        {t("sidebar.place")}
      </label>
      <select
        id={id}
        className="hf-native"
        value={held ? keyOf(held) : home}
        onChange={(event) => {
          setError(null);
          arrange(store, put(entry.channel.id, event.currentTarget.value)).catch(setError);
        }}
      >
        {choices.map((section) => (
          <option key={keyOf(section)} value={keyOf(section)}>
            {section.name || t(`nav.${section.kind === "own" ? "channels" : section.kind}`)}
          </option>
        ))}
      </select>
      {closing ? (
        <Button variant="default" size="compact-sm" mt="sm" onClick={() => void closing.run().catch(setError)}>
          {closing.label}
        </Button>
      ) : null}
      <ErrorNote error={error} />
    </section>
  );
}
