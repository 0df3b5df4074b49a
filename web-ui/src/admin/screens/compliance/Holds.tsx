// Legal holds: placing, extending and releasing them.
import { Checkbox, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { day, exactly } from "../../format";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Cards, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { Approvals } from "./Approvals";
import * as calls from "./calls";
import { DialogButton, Form, IN_ROW, Unloaded } from "./forms";
import { nameOf } from "./Picker";
import { ReleasePreview, useIsCounting } from "./policy";
import { EMPTY_SCOPE, ScopeFacts, ScopeFields, scopeRequest } from "./Scope";

const NAME_CHARS_MAX = 100;

export function Holds() {
  const { t } = useTranslation();
  const query = useRead([calls.KEY, "holds"], calls.listHolds, { everyMs: LIVE_MS });
  if (!query.data) return <Unloaded query={query} />;
  const { items, preserved } = query.data;
  const active = items.filter((hold) => !hold.released_ms);
  return (
    <>
      <Approvals subject="hold_release" onlyOpen />
      <Card
        title={t("compliance.tab.holds")}
        note={t("compliance.holds.note")}
        actions={
          <DialogButton label={t("compliance.holds.place")}>
            <PlaceForm />
          </DialogButton>
        }
      >
        <Facts
          items={[
            [t("compliance.holds.count"), number(active.length)],
            [t("compliance.holds.preserved"), number(preserved)],
          ]}
        />
      </Card>
      <Cards>
        {[...active, ...items.filter((hold) => hold.released_ms)].map((hold) => (
          <HoldCard key={hold.id} hold={hold} />
        ))}
      </Cards>
    </>
  );
}

function HoldCard({ hold }: { hold: calls.Hold }) {
  const { t } = useTranslation();
  const state = hold.released_ms ? (
    <State tone="off">{t("compliance.holds.released", { date: day(hold.released_ms) })}</State>
  ) : (
    <State tone="good">{t("compliance.active")}</State>
  );
  return (
    <Card title={nameOf(hold)} note={hold.reason} actions={state}>
      <ScopeFacts {...hold} people={hold.users} />
      <Facts
        items={[
          [
            t("compliance.holds.placed"),
            `${hold.officer_name || t("compliance.operator")} · ${exactly(hold.placed_ms)}`,
          ],
          ...hold.sites.map(
            ({ name, since_ms }) =>
              [
                t("compliance.holds.site", { name }),
                since_ms ? exactly(since_ms) : t("compliance.not_confirmed"),
              ] as const,
          ),
        ]}
      />
      {hold.released_ms ? null : (
        <div className="co-actions">
          <DialogButton {...IN_ROW} label={t("compliance.holds.extend")}>
            <ExtendForm hold={hold} />
          </DialogButton>
          <DialogButton {...IN_ROW} label={t("compliance.holds.release")}>
            <ReleaseForm hold={hold} />
          </DialogButton>
        </div>
      )}
    </Card>
  );
}

function PlaceForm() {
  const { t } = useTranslation();
  const [name, setName] = useState("");
  const [scope, setScope] = useState(EMPTY_SCOPE);
  return (
    <Form
      submit={t("compliance.holds.place")}
      reason="optional"
      onSubmit={(reason) => calls.placeHold({ ...scopeRequest(scope), name: name.trim(), reason })}
    >
      <span>{t("compliance.holds.place_hint")}</span>
      <TextInput
        label={t("compliance.name")}
        required
        data-autofocus
        maxLength={NAME_CHARS_MAX}
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
      />
      <ScopeFields value={scope} onChange={setScope} />
    </Form>
  );
}

function ExtendForm({ hold }: { hold: calls.Hold }) {
  const { t } = useTranslation();
  const [scope, setScope] = useState(EMPTY_SCOPE);
  const [isUnlimited, setUnlimited] = useState(false);
  const extension = scopeRequest(isUnlimited ? { ...scope, from_ms: 0, until_ms: 0 } : scope);
  return (
    <Form submit={t("compliance.holds.extend")} onSubmit={() => calls.extendHold(hold.id, extension)}>
      <span>{t("compliance.holds.extend_hint", { name: nameOf(hold) })}</span>
      <ScopeFields value={scope} onChange={setScope} />
      {hold.from_ms || hold.until_ms ? (
        <Checkbox
          label={t("compliance.holds.unlimited")}
          checked={isUnlimited}
          onChange={(event) => setUnlimited(event.currentTarget.checked)}
        />
      ) : null}
    </Form>
  );
}

function ReleaseForm({ hold }: { hold: calls.Hold }) {
  const { t } = useTranslation();
  const isCounting = useIsCounting();
  return (
    <Form
      submit={t("compliance.request")}
      reason="required"
      invalid={isCounting}
      onSubmit={(reason) => calls.releaseHold(hold.id, reason)}
    >
      <strong>{nameOf(hold)}</strong>
      <span>{t("compliance.approval.effect.hold_release")}</span>
      <ReleasePreview holdId={hold.id} />
    </Form>
  );
}
