// Commands that people type behind a "/", and the programs that answer them.
import { ActionIcon, Button, Menu, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSubmit } from "../../../login/fields";
import { ErrorNote } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { Asked } from "./Asked";
import { type Command, commandSecret, commands, createCommand, endCommand, updateCommand } from "./calls";
import { Dialog } from "./Dialog";
import { Origin } from "./Outgoing";
import { Secret } from "./Secret";

interface Shown {
  name: string;
  secret: string;
}

export function Commands() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const found = useRead(["commands"], commands);
  const [editing, setEditing] = useState<Command | "new" | null>(null);
  const [shown, setShown] = useState<Shown | null>(null);
  const read = () => void found.refetch();
  const columns: Column<Command>[] = [
    { name: t("programs.command"), cell: ({ name, hint }) => <code>{`/${name} ${hint}`.trim()}</code> },
    { name: t("programs.description"), cell: ({ description }) => description },
    { name: t("programs.to"), minor: true, cell: ({ url }) => (url ? <Origin url={url} /> : "–") },
  ];
  if (canChange)
    columns.push({
      name: t("console.actions"),
      end: true,
      cell: (command) => (
        <Actions command={command} onChanged={read} onEdit={() => setEditing(command)} onSecret={setShown} />
      ),
    });
  return (
    <Card
      title={t("programs.commands")}
      note={t("programs.commands_note")}
      actions={
        canChange ? (
          <Button variant="default" onClick={() => setEditing("new")}>
            {t("programs.new_command")}
          </Button>
        ) : null
      }
    >
      <Table
        label={t("programs.commands")}
        columns={columns}
        rows={found.data?.items ?? []}
        keyOf={({ id }) => id}
        empty={t("programs.no_commands")}
        reading={found}
      />
      {editing ? (
        <Form
          command={editing === "new" ? null : editing}
          onClose={() => setEditing(null)}
          onDone={(made) => {
            setEditing(null);
            setShown(made);
            read();
          }}
        />
      ) : null}
      {shown ? <Secret {...shown} onClose={() => setShown(null)} /> : null}
    </Card>
  );
}

function Form({
  command,
  onDone,
  onClose,
}: {
  command: Command | null;
  onDone: (made: Shown | null) => void;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [form, setForm] = useState({
    name: command?.name ?? "",
    description: command?.description ?? "",
    hint: command?.hint ?? "",
    url: command?.url ?? "",
  });
  const { busy, error, submit } = useSubmit(async () => {
    if (command) {
      await updateCommand(command.id, form);
      return onDone(null);
    }
    const made = await createCommand(form);
    onDone({ name: `/${made.command.name}`, secret: made.secret });
  });
  const field = (name: keyof typeof form) => ({
    value: form[name],
    onChange: (event: { currentTarget: { value: string } }) => {
      const { value } = event.currentTarget;
      setForm((before) => ({ ...before, [name]: value }));
    },
  });
  return (
    <Dialog title={command ? `/${command.name}` : t("programs.new_command")} onClose={onClose}>
      <form className="hf-stack" onSubmit={submit}>
        <TextInput
          data-autofocus
          required
          withAsterisk={false}
          leftSection="/"
          maxLength={33}
          label={t("programs.command")}
          placeholder={t("programs.command_example")}
          {...field("name")}
        />
        <TextInput
          required
          withAsterisk={false}
          maxLength={120}
          label={t("programs.description")}
          placeholder={t("programs.description_example")}
          {...field("description")}
        />
        <TextInput
          maxLength={120}
          label={t("programs.hint")}
          description={t("programs.hint_hint")}
          placeholder={t("programs.hint_example")}
          {...field("hint")}
        />
        <TextInput
          required
          withAsterisk={false}
          type="url"
          label={t("programs.url")}
          description={t("programs.url_hint")}
          placeholder={t("programs.command_url_example")}
          {...field("url")}
        />
        <ErrorNote error={error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose}>
            {t("common.cancel")}
          </Button>
          <Button type="submit" loading={busy}>
            {t(command ? "common.save" : "programs.create")}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function Actions({
  command,
  onChanged,
  onEdit,
  onSecret,
}: {
  command: Command;
  onChanged: () => void;
  onEdit: () => void;
  onSecret: (shown: Shown) => void;
}) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState<"secret" | "end" | null>(null);
  const name = `/${command.name}`;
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
          <Menu.Item onClick={() => setAsking("secret")}>{t("programs.new_secret")}</Menu.Item>
          <Menu.Item color="red" onClick={() => setAsking("end")}>
            {t("webhooks.end")}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      <Asked
        asking={asking}
        name={name}
        hint={t("programs.end_command_hint")}
        onClose={() => setAsking(null)}
        onSecret={async () => onSecret({ name, secret: (await commandSecret(command.id)).secret })}
        onEnd={async () => {
          await endCommand(command.id);
          onChanged();
        }}
      />
    </>
  );
}
