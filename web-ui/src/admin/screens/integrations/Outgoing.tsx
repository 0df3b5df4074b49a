// What happens in channels and is posted to programs: each webhook with how it does.
import { ActionIcon, Button, Menu, NativeSelect } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSubmit } from "../../../login/fields";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { useAccess } from "../../access";
import { LIVE_MS, useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { When } from "../people/parts";
import { Asked } from "./Asked";
import { endOutgoing, type Outgoing, outgoing, outgoingSecret, replay, tryOutgoing, updateOutgoing } from "./calls";
import { Dialog } from "./Dialog";
import { OutgoingForm } from "./OutgoingForm";
import { Paused } from "./Paused";
import "./programs.css";
import { Secret } from "./Secret";
import { useAnswerText } from "./words";

interface Shown {
  name: string;
  secret: string;
}

export function OutgoingWebhooks() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const found = useRead(["outgoing"], outgoing, { everyMs: LIVE_MS });
  const [editing, setEditing] = useState<Outgoing | "new" | null>(null);
  const [shown, setShown] = useState<Shown | null>(null);
  const read = () => void found.refetch();
  const columns: Column<Outgoing>[] = [
    { name: t("webhooks.name"), cell: ({ name }) => name },
    { name: t("programs.to"), minor: true, cell: ({ url }) => <Origin url={url} /> },
    { name: t("webhooks.state"), cell: (webhook) => <Stands webhook={webhook} /> },
    {
      name: t("programs.last"),
      cell: ({ last_answer_ms: at }) => (at ? <When ms={at} /> : t("console.never")),
    },
  ];
  if (canChange)
    columns.push({
      name: t("console.actions"),
      end: true,
      cell: (webhook) => (
        <Actions webhook={webhook} onChanged={read} onEdit={() => setEditing(webhook)} onSecret={setShown} />
      ),
    });
  return (
    <Card
      title={t("programs.outgoing")}
      note={t("programs.outgoing_note")}
      actions={
        canChange ? (
          <Button variant="default" onClick={() => setEditing("new")}>
            {t("programs.new_outgoing")}
          </Button>
        ) : null
      }
    >
      <Table
        label={t("programs.outgoing")}
        columns={columns}
        rows={found.data?.items ?? []}
        keyOf={({ id }) => id}
        empty={t("programs.no_outgoing")}
        reading={found}
      />
      {editing ? (
        <OutgoingForm
          webhook={editing === "new" ? null : editing}
          onClose={() => setEditing(null)}
          onDone={(made) => {
            setEditing(null);
            if (made) setShown({ name: made.webhook.name, secret: made.secret });
            read();
          }}
        />
      ) : null}
      {shown ? <Secret {...shown} onClose={() => setShown(null)} /> : null}
    </Card>
  );
}

export function Origin({ url }: { url: string }) {
  return <span className="ad-mono">{/^https?:\/\/[^/?#]+/.exec(url)?.[0] ?? url}</span>;
}

/** How a webhook does: whether its events are taken, and if not, why and how many wait. */
function Stands({ webhook }: { webhook: Outgoing }) {
  const { t } = useTranslation();
  const answer = useAnswerText();
  const { off, gave_up_ms: gaveUp, failing_since_ms: failing, last_answer: last, waiting } = webhook;
  const waits = waiting > 0 ? t("programs.waiting", { count: waiting }) : "";
  if (off)
    return (
      <>
        <State tone={gaveUp ? "bad" : "off"}>{t(gaveUp ? "programs.gave_up" : "programs.off")}</State>
        <small className="hf-dim pr-more">
          {[gaveUp && last ? answer(last) : "", waits].filter(Boolean).join(" · ")}
        </small>
      </>
    );
  const count = webhook.paused_channel_ids.length;
  const paused = count > 0 ? <Paused reason={t("programs.paused_hint", { count })} /> : null;
  if (!failing) return paused ?? <State tone="good">{t("webhooks.active")}</State>;
  return (
    <>
      {paused}
      <State tone="warn">{t("programs.failing")}</State>
      <small className="hf-dim pr-more">
        {last ? `${answer(last)} · ` : ""}
        <When ms={failing} />
        {waits ? ` · ${waits}` : ""}
      </small>
    </>
  );
}

type Asking = "test" | "secret" | "replay" | "end" | null;

function Actions({
  webhook,
  onChanged,
  onEdit,
  onSecret,
}: {
  webhook: Outgoing;
  onChanged: () => void;
  onEdit: () => void;
  onSecret: (shown: Shown) => void;
}) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState<Asking>(null);
  const [failure, setFailure] = useState<unknown>(null);
  const { id, name, off } = webhook;
  const close = () => setAsking(null);
  const turn = () => {
    setFailure(null);
    updateOutgoing(id, { off: !off }).then(onChanged, setFailure);
  };
  return (
    <>
      <Menu position="bottom-end">
        <Menu.Target>
          <ActionIcon variant="subtle" color="gray" aria-label={t("webhooks.actions", { name })}>
            <Icon name="more" size={16} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item onClick={onEdit}>{t("programs.edit")}</Menu.Item>
          <Menu.Item onClick={() => setAsking("test")}>{t("programs.test")}</Menu.Item>
          <Menu.Item onClick={() => setAsking("replay")}>{t("programs.replay")}</Menu.Item>
          <Menu.Item onClick={() => setAsking("secret")}>{t("programs.new_secret")}</Menu.Item>
          <Menu.Item onClick={turn}>{t(off ? "programs.turn_on" : "programs.turn_off")}</Menu.Item>
          <Menu.Item color="red" onClick={() => setAsking("end")}>
            {t("webhooks.end")}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      <ErrorNote error={failure} />
      {asking === "test" ? <Test webhook={webhook} onClose={close} /> : null}
      {asking === "replay" ? <Replay webhook={webhook} onChanged={onChanged} onClose={close} /> : null}
      <Asked
        asking={asking}
        name={name}
        hint={t("programs.end_hint")}
        onClose={close}
        onSecret={async () => onSecret({ name, secret: (await outgoingSecret(id)).secret })}
        onEnd={async () => {
          await endOutgoing(id);
          onChanged();
        }}
      />
    </>
  );
}

/** Posts an event that only shows that it arrives. */
function Test({ webhook, onClose }: { webhook: Outgoing; onClose: () => void }) {
  const { t } = useTranslation();
  const answer = useAnswerText();
  const tried = useRead(["outgoing-test", webhook.id], () => tryOutgoing(webhook.id));
  return (
    <Dialog title={t("programs.test_of", { name: webhook.name })} onClose={onClose}>
      {tried.isFetching ? (
        <Loading />
      ) : tried.data ? (
        <div role="status">
          <State tone={tried.data.taken ? "good" : "bad"}>
            {t(tried.data.taken ? "programs.taken" : "programs.not_taken")}
          </State>
          <p className="hf-dim">{answer(tried.data.answer)}</p>
        </div>
      ) : null}
      <ErrorNote error={tried.error} />
      <div className="hf-row" data-end>
        <Button variant="default" disabled={tried.isFetching} onClick={() => void tried.refetch()}>
          {t("programs.test_again")}
        </Button>
        <Button data-autofocus onClick={onClose}>
          {t("webhooks.done")}
        </Button>
      </div>
    </Dialog>
  );
}

const HOUR_MS = 3_600_000;
/** Hours back; 0: what waits is passed over. */
const SINCE = [1, 6, 24, 72, 168, 0] as const;

/** Events once more, for a program that has lost them; or none of those that wait. */
function Replay({ webhook, onChanged, onClose }: { webhook: Outgoing; onChanged: () => void; onClose: () => void }) {
  const { t } = useTranslation();
  const [hours, setHours] = useState(1);
  const { busy, error, submit } = useSubmit(async () => {
    await replay(webhook.id, Date.now() - hours * HOUR_MS);
    onChanged();
    onClose();
  });
  return (
    <Dialog title={t("programs.replay_of", { name: webhook.name })} onClose={onClose}>
      <form className="hf-stack" onSubmit={submit}>
        <NativeSelect
          data-autofocus
          label={t("programs.since")}
          description={t("programs.replay_hint")}
          value={String(hours)}
          onChange={(event) => setHours(Number(event.currentTarget.value))}
          data={SINCE.map((value) => ({
            value: String(value),
            label: value === 0 ? t("programs.since_now") : t("programs.since_hours", { count: value }),
          }))}
        />
        <ErrorNote error={error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose}>
            {t("common.cancel")}
          </Button>
          <Button type="submit" loading={busy}>
            {t("programs.replay")}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
