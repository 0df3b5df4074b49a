// Finds the recipients of a forwarded message among conversations and colleagues.
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { usePeople } from "../chat/dialogs/people";
import { useTitles } from "../chat/names";
import { search as searchAll } from "../search/calls";
import { useLive } from "../store/live";
import { RECIPIENTS_MAX } from "./limits";
import { Picker } from "./Picker";
import { findRecipients, type Recipient } from "./recipients";

interface Props {
  chosen: readonly Recipient[];
  onChange: (chosen: readonly Recipient[]) => void;
}

export function RecipientPicker(choice: Props) {
  const { t } = useTranslation();
  const titleOf = useTitles();
  const channels = useLive((state) => state.channels);
  const users = useLive((state) => state.users);
  const me = useLive((state) => state.me);
  const { people, current, text, query, setText, hurry, error } = usePeople();
  // Only for the pinyin of channel names: if it fails, channels are still found by their names.
  const named = useQuery({
    queryKey: ["forward-channels", query],
    queryFn: async () => (await searchAll(query, { limit: 1 })).channels.map((channel) => channel.id),
    enabled: query !== "",
    retry: false,
  });
  // Results of an earlier text are not offered: a click on one would choose the wrong recipient.
  const results = current ? { people, channelIds: named.data ?? [] } : { people: [], channelIds: [] };
  return (
    <Picker
      {...choice}
      found={findRecipients({ channels, users, me }, { text, titleOf, ...results })}
      max={RECIPIENTS_MAX}
      label={t("forward.find")}
      empty={t("forward.no_matches")}
      text={text}
      onText={setText}
      current={current && !named.isLoading}
      onHurry={hurry}
      error={error}
    />
  );
}
