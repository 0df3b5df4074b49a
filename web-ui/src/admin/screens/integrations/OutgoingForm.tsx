// What an outgoing webhook hears, and where that goes.
import { Button, Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as server from "../../../api/calls";
import type { Channel } from "../../../api/types";
import { useSubmit } from "../../../login/fields";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { bots } from "../../../webhooks/calls";
import { useRead } from "../../reading";
import { ChannelPick } from "../people/ChannelPick";
import { createOutgoing, type Outgoing, type OutgoingSecret, updateOutgoing } from "./calls";
import { Dialog } from "./Dialog";

const HEARS = ["messages", "files", "changes", "members"] as const;
type Hears = (typeof HEARS)[number];
/** As many channels as one webhook may hear. */
const CHANNELS_MAX = 50;

interface Props {
  /** null: a new one. */
  webhook: Outgoing | null;
  /** With its secret when it is new. */
  onDone: (made: OutgoingSecret | null) => void;
  onClose: () => void;
}

export function OutgoingForm({ webhook, ...rest }: Props) {
  const { t } = useTranslation();
  const ids = webhook?.channel_ids ?? [];
  const read = () => Promise.all(ids.map((id) => server.channel(id).then(({ channel }) => channel)));
  const found = useRead(["channels-of", ids], read);
  return (
    <Dialog title={webhook ? webhook.name : t("programs.new_outgoing")} onClose={rest.onClose}>
      <ErrorNote error={found.error} />
      {found.data ? <Form webhook={webhook} channels={found.data} {...rest} /> : found.error ? null : <Loading />}
    </Dialog>
  );
}

function Form({ webhook, channels, onDone, onClose }: Props & { channels: readonly Channel[] }) {
  const { t } = useTranslation();
  const [name, setName] = useState(webhook?.name ?? "");
  const [url, setUrl] = useState(webhook?.url ?? "");
  const [picked, setPicked] = useState(channels);
  const [hears, setHears] = useState<Hears[]>(webhook?.hears ?? ["messages"]);
  const [words, setWords] = useState(webhook?.words.join(", ") ?? "");
  const [calls, setCalls] = useState(webhook?.calls ?? "0");
  const known = useRead(["bots"], bots);
  const { busy, error, submit } = useSubmit(async () => {
    const list = words.split(/[,，、]/).map((word) => word.trim());
    const form = {
      name,
      url,
      channel_ids: picked.map((channel) => channel.id),
      hears,
      words: list.filter((word) => word !== ""),
      calls,
    };
    if (webhook) await updateOutgoing(webhook.id, form);
    onDone(webhook ? null : await createOutgoing(form));
  });
  return (
    <form className="hf-stack" onSubmit={submit}>
      <TextInput
        data-autofocus
        // It may come after the dialog has looked for its first field.
        autoFocus
        required
        withAsterisk={false}
        label={t("webhooks.name")}
        maxLength={80}
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
      />
      <TextInput
        required
        withAsterisk={false}
        type="url"
        label={t("programs.url")}
        description={t("programs.url_hint")}
        placeholder={t("programs.url_example")}
        value={url}
        onChange={(event) => setUrl(event.currentTarget.value)}
      />
      <ChannelPick most={CHANNELS_MAX} managed legend={t("programs.channels")} picked={picked} onChange={setPicked} />
      <Checkbox.Group label={t("programs.hears")} value={hears} onChange={(next) => setHears(next as Hears[])}>
        <div className="pr-checks">
          {HEARS.map((one) => (
            <Checkbox key={one} value={one} label={t(`programs.hears_${one}`)} />
          ))}
        </div>
      </Checkbox.Group>
      {hears.includes("messages") ? (
        <>
          <TextInput
            label={t("programs.words")}
            description={t("programs.words_hint")}
            placeholder={t("programs.words_example")}
            value={words}
            onChange={(event) => setWords(event.currentTarget.value)}
          />
          <NativeSelect
            label={t("programs.calls")}
            value={calls}
            onChange={(event) => setCalls(event.currentTarget.value)}
            data={[
              { value: "0", label: t("programs.calls_nobody") },
              ...(known.data?.items ?? []).map(({ user }) => ({ value: user.id, label: user.display_name })),
            ]}
          />
        </>
      ) : null}
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onClose}>
          {t("common.cancel")}
        </Button>
        <Button type="submit" loading={busy} disabled={picked.length === 0 || hears.length === 0}>
          {t(webhook ? "common.save" : "programs.create")}
        </Button>
      </div>
    </form>
  );
}
