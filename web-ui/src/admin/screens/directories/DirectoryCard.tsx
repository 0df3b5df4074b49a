// One directory: how it stands, what waits for an administrator, and its settings.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number, shortDate } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { useAct } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { When } from "../../ui/When";
import * as calls from "./calls";
import { Decisions } from "./Decisions";
import { foldedFields, useFieldWords } from "./fields";
import { Rules } from "./Groups";
import { Linking } from "./Linking";
import { Fold, Names, Redirects, TroubleNote, Warnings } from "./parts";
import { Removal } from "./Removal";

interface Props {
  directory: calls.Directory;
}

export function DirectoryCard({ directory }: Props) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { settings, state } = directory;
  const provider = settings.kind === "oidc";
  const { label } = useFieldWords(settings.kind);
  const fields = (["account", "base", ...foldedFields(settings.kind)] as const).filter(
    (field) => settings[field] && String(settings[field]),
  );
  return (
    <Card title={settings.name} actions={<Standing directory={directory} />}>
      {state.trouble ? (
        <TroubleNote trouble={state.trouble}>
          <strong>{t("directories.failing", { time: shortDate(state.trouble.since_ms) })}</strong>
        </TroubleNote>
      ) : null}
      {state.standby_trouble ? (
        <TroubleNote trouble={state.standby_trouble}>
          <strong>{t("directories.standby")}</strong>
        </TroubleNote>
      ) : null}
      <Warnings warnings={state.warnings} />
      <Held directory={directory} />
      {state.moved.length > 0 ? (
        <div className="hf-note di-note" data-tone="warn">
          {t("directories.moved")}
          <Names names={state.moved} />
        </div>
      ) : null}
      <Facts
        items={[
          [t("directories.kind"), t(`directories.kinds.${settings.kind}`)],
          [label("urls"), settings.urls.join(t("common.list_separator"))],
          [label("sign_in_group"), settings.sign_in_group || t("directories.everybody")],
          ...(provider || !state.people ? [] : [[t("directories.people"), number(state.people)] as const]),
          [t("directories.checked"), state.checked_ms ? <When key="when" ms={state.checked_ms} /> : t("console.never")],
        ]}
      />
      <Decisions directory={directory} items={state.waiting} note={t("directories.link.waiting")} canAct={canChange} />
      <Fold title={t("directories.settings")}>
        <Facts items={fields.map((field) => [label(field), String(settings[field])])} />
        <Rules rules={settings.groups} />
        {provider ? <Redirects /> : null}
      </Fold>
      {canChange ? <Buttons directory={directory} /> : null}
    </Card>
  );
}

function Standing({ directory: { state } }: Props) {
  const { t } = useTranslation();
  const lists = [state.warnings, state.held, state.moved, state.waiting];
  const waits = state.standby_trouble || lists.some((list) => list.length > 0);
  const tone = state.trouble ? "bad" : waits ? "warn" : state.checked_ms ? "good" : "work";
  return (
    <span role="status">
      <State tone={tone}>{t(`directories.state.${tone}`)}</State>
    </span>
  );
}

function Held({ directory }: Props) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { held } = directory.state;
  // The number that was on the screen when the question was opened: the list goes on being read behind it.
  const [asked, setAsked] = useState(0);
  const confirm = useAct(() => calls.sync(directory, { confirm: asked }), calls.CHANGES);
  return (
    <>
      {held.length > 0 ? (
        <div className="hf-note di-note" data-tone="warn">
          {t("directories.held.text", { total: held.length })}
          <Names names={held} />
          {canChange ? (
            <Button variant="default" onClick={() => setAsked(held.length)}>
              {t("directories.held.confirm")}
            </Button>
          ) : null}
        </div>
      ) : null}
      <Confirm
        opened={asked > 0}
        title={t("directories.held.ask", { total: asked })}
        text={t("directories.held.hint")}
        confirm={t("directories.held.confirm")}
        onConfirm={() => confirm.mutateAsync(undefined)}
        onClose={() => setAsked(0)}
      />
    </>
  );
}

function Buttons({ directory }: Props) {
  const { t } = useTranslation();
  const { change } = useAddress();
  const [open, setOpen] = useState<"link" | "remove" | null>(null);
  const read = useAct(() => calls.sync(directory, {}), calls.CHANGES);
  const provider = directory.settings.kind === "oidc";
  return (
    <>
      <ErrorNote error={read.error} />
      <div className="st-buttons">
        <Button variant="default" onClick={() => change({ edit: directory.id }, { back: true })}>
          {t("console.edit")}
        </Button>
        <Button variant="default" loading={read.isPending} onClick={() => read.mutate(undefined)}>
          {t(provider ? "directories.check" : "directories.read")}
        </Button>
        {directory.settings.accounts ? null : (
          <Button variant="default" onClick={() => setOpen("link")}>
            {t("directories.link.open")}
          </Button>
        )}
        <Button variant="default" c="var(--hf-danger)" onClick={() => setOpen("remove")}>
          {t("console.remove")}
        </Button>
      </div>
      {open === "link" ? <Linking directory={directory} onClose={() => setOpen(null)} /> : null}
      {open === "remove" ? <Removal directory={directory} onClose={() => setOpen(null)} /> : null}
    </>
  );
}
