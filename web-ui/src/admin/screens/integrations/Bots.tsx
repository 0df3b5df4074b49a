// Programs that read and answer: a token each, for the channels that an administrator names.
import { ActionIcon, Button, Menu, Modal, Switch, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel } from "../../../api/types";
import { useSubmit } from "../../../login/fields";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { Copied, Done } from "../../../webhooks";
import { type Bot, bots, createBot, endBot, newToken, type Tokened } from "../../../webhooks/calls";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { ChannelPick } from "../people/ChannelPick";
import { When } from "../people/parts";
import { BotSwitch } from "./BotSwitch";
import { Paused } from "./Paused";

/** As many channels as may be named for a bot. */
const CHANNELS_MAX = 50;

export function Bots() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const found = useRead(["bots"], bots);
  const [adding, setAdding] = useState(false);
  const [made, setMade] = useState<Tokened | null>(null);
  const read = () => void found.refetch();
  const columns: Column<Bot>[] = [
    { name: t("webhooks.name"), cell: ({ user }) => user.display_name },
    { name: t("webhooks.bots.username"), minor: true, cell: ({ user }) => user.username },
    {
      name: t("webhooks.state"),
      cell: ({ ended, paused }) =>
        paused && !ended ? (
          <Paused reason={t("webhooks.bots.paused_hint")} />
        ) : (
          <State tone={ended ? "off" : "good"}>{t(ended ? "webhooks.ended" : "webhooks.active")}</State>
        ),
    },
    { name: t("webhooks.bots.open"), cell: (bot) => <BotSwitch bot={bot} permission="open" /> },
    { name: t("webhooks.bots.writes_to_anyone"), cell: (bot) => <BotSwitch bot={bot} permission="writes_to_anyone" /> },
    {
      name: t("webhooks.used"),
      cell: ({ last_used_ms }) => (last_used_ms ? <When ms={last_used_ms} /> : t("console.never")),
    },
  ];
  if (canChange)
    columns.push({
      name: t("console.actions"),
      end: true,
      cell: (bot) => <Actions bot={bot} onChanged={read} onToken={setMade} />,
    });
  return (
    <Card
      title={t("webhooks.bots.title")}
      note={t("webhooks.bots.note")}
      actions={
        canChange ? (
          <Button variant="default" onClick={() => setAdding(true)}>
            {t("webhooks.bots.new")}
          </Button>
        ) : null
      }
    >
      <Table
        label={t("webhooks.bots.title")}
        columns={columns}
        rows={found.data?.items ?? []}
        keyOf={(bot) => bot.user.id}
        empty={t("webhooks.bots.none")}
        reading={found}
      />
      {adding ? (
        <NewBot
          onClose={() => setAdding(false)}
          onMade={(next) => {
            setAdding(false);
            setMade(next);
            read();
          }}
        />
      ) : null}
      {made ? <Token made={made} onClose={() => setMade(null)} /> : null}
    </Card>
  );
}

function NewBot({ onMade, onClose }: { onMade: (made: Tokened) => void; onClose: () => void }) {
  const { t } = useTranslation();
  const [name, setName] = useState("");
  const [open, setOpen] = useState(false);
  const [picked, setPicked] = useState<readonly Channel[]>([]);
  const { busy, error, submit } = useSubmit(async () =>
    onMade(
      await createBot(
        name,
        picked.map((channel) => channel.id),
        open,
      ),
    ),
  );
  return (
    <Modal
      opened
      size="lg"
      onClose={onClose}
      title={t("webhooks.bots.new")}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <form className="hf-stack" onSubmit={submit}>
        <TextInput
          data-autofocus
          required
          withAsterisk={false}
          label={t("webhooks.name")}
          maxLength={80}
          value={name}
          onChange={(event) => setName(event.currentTarget.value)}
        />
        <ChannelPick most={CHANNELS_MAX} legend={t("webhooks.bots.pick")} picked={picked} onChange={setPicked} />
        <Switch
          label={t("webhooks.bots.open")}
          description={t("webhooks.bots.open_hint")}
          checked={open}
          onChange={(event) => setOpen(event.currentTarget.checked)}
        />
        <ErrorNote error={error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose}>
            {t("common.cancel")}
          </Button>
          <Button type="submit" loading={busy} disabled={picked.length === 0 && !open}>
            {t("webhooks.bots.create")}
          </Button>
        </div>
      </form>
    </Modal>
  );
}

function Token({ made, onClose }: { made: Tokened; onClose: () => void }) {
  const { t } = useTranslation();
  return (
    <Modal
      opened
      size="lg"
      onClose={onClose}
      closeOnClickOutside={false}
      title={made.bot.user.display_name}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <div className="hf-stack">
        <div className="hf-note" role="status">
          {t("webhooks.bots.once")}
        </div>
        <Copied label={t("webhooks.bots.token")} text={made.token} />
        <p className="hf-dim">
          {t("webhooks.bots.how")}{" "}
          <a className="wh-link" href="/api/docs" target="_blank" rel="noreferrer">
            {t("webhooks.bots.api")}
          </a>
        </p>
        <Done onClose={onClose} />
      </div>
    </Modal>
  );
}

function Actions({ bot, onChanged, onToken }: { bot: Bot; onChanged: () => void; onToken: (made: Tokened) => void }) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState<"token" | "end" | null>(null);
  const { display_name: name, id } = bot.user;
  return (
    <>
      <Menu position="bottom-end">
        <Menu.Target>
          <ActionIcon variant="subtle" color="gray" aria-label={t("webhooks.actions", { name })}>
            <Icon name="more" size={16} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item onClick={() => setAsking("token")}>{t("webhooks.bots.new_token")}</Menu.Item>
          {bot.ended ? null : (
            <Menu.Item color="red" onClick={() => setAsking("end")}>
              {t("webhooks.end")}
            </Menu.Item>
          )}
        </Menu.Dropdown>
      </Menu>
      <Confirm
        opened={asking === "token"}
        title={t("webhooks.bots.new_token_ask", { name })}
        text={t("webhooks.bots.new_token_hint")}
        confirm={t("webhooks.bots.new_token")}
        calm={bot.ended}
        onClose={() => setAsking(null)}
        onConfirm={async () => {
          onToken(await newToken(id));
          onChanged();
        }}
      />
      <Confirm
        opened={asking === "end"}
        title={t("webhooks.end_ask", { name })}
        text={t("webhooks.bots.end_hint")}
        confirm={t("webhooks.end")}
        onClose={() => setAsking(null)}
        onConfirm={async () => {
          await endBot(id);
          onChanged();
        }}
      />
    </>
  );
}
