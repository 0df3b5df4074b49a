// What a manager sets in the details of a channel: its slow mode, and who may come back before the time.
import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { removeMember } from "../api/calls";
import type { Channel } from "../api/types";
import { PersonName } from "../chat/names";
import { shortDate } from "../i18n/format";
import { useLive } from "../store/live";
import { Confirm } from "../ui/Confirm";
import { ErrorNote } from "../ui/feedback";
import { AllowReplies } from "./AllowReplies";
import { readmit, setSlowMode, suspensions } from "./calls";
import { SLOW } from "./durations";
import { Length } from "./Length";
import { RestrictAdding } from "./RestrictAdding";

export function OfChannel({ channel, onChanged }: { channel: Channel; onChanged: (channel: Channel) => void }) {
  const { t } = useTranslation();
  const [failure, setFailure] = useState<unknown>(null);
  const [removing, setRemoving] = useState<{ id: string; name: string } | null>(null);
  // Whoever is kept out has left the channel: the list is another one then.
  const epoch = useLive((state) => state.memberEpoch[channel.id] ?? 0);
  const { data, error, refetch } = useQuery({
    queryKey: ["suspensions", channel.id, epoch],
    queryFn: () => suspensions(channel.id),
    staleTime: 0,
  });
  const act = (what: Promise<unknown>) => {
    setFailure(null);
    what.then(() => void refetch(), setFailure);
  };
  const kept = data?.items.filter((item) => item.until_ms > Date.now()) ?? [];
  return (
    <section className="mo-channel">
      {channel.kind === "announcement" ? <AllowReplies channel={channel} /> : null}
      <RestrictAdding channel={channel} />
      <Length
        label={t("moderation.slow")}
        none={t("moderation.slow_off")}
        options={SLOW}
        value={channel.slow_seconds ?? 0}
        disabled={channel.archived}
        onChange={(seconds) => act(setSlowMode(channel.id, seconds).then(onChanged))}
      />
      <ErrorNote error={failure ?? error} />
      {kept.length > 0 ? (
        <>
          <h3 className="ch-section">{t("moderation.kept_out_here")}</h3>
          <ul className="mk-list">
            {kept.map(({ user, until_ms }) => {
              const name = user.display_name || user.username;
              return (
                <li key={user.id} className="mo-kept">
                  <span className="hf-pick-text">
                    <span>
                      <PersonName user={user} />
                    </span>
                    <small>{t("moderation.until", { time: shortDate(until_ms) })}</small>
                  </span>
                  <Button
                    size="compact-sm"
                    variant="subtle"
                    aria-label={t("moderation.readmit_name", { name })}
                    onClick={() => act(readmit(channel.id, user.id))}
                  >
                    {t("moderation.readmit")}
                  </Button>
                  {/* Anybody may join an open channel, so only a private one can be left for good. */}
                  {channel.kind === "private" ? (
                    <Button
                      size="compact-sm"
                      variant="subtle"
                      color="red"
                      aria-label={t("moderation.remove_name", { name })}
                      onClick={() => setRemoving({ id: user.id, name })}
                    >
                      {t("moderation.remove")}
                    </Button>
                  ) : null}
                </li>
              );
            })}
          </ul>
        </>
      ) : null}
      <Confirm
        opened={removing !== null}
        title={t("moderation.remove_name", { name: removing?.name ?? "" })}
        text={t("moderation.remove_hint")}
        confirm={t("moderation.remove")}
        onConfirm={async () => removing && removeMember(channel.id, removing.id).then(() => refetch())}
        onClose={() => setRemoving(null)}
      />
    </section>
  );
}
