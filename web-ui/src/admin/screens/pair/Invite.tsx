// Adding a standby or a witness: the invitation for the other machine, the fingerprint to compare, then the page watches it come.
import { Button, Modal, SegmentedControl } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { timeOfDay } from "../../../i18n/format";
import { CopyButton, ErrorNote, useSecondsLeft } from "../../../ui/feedback";
import { useAct } from "../../reading";
import { FileCopy } from "../../ui/FileCopy";
import { State } from "../../ui/State";
import "../security/security.css";
import { Print } from "../security/Print";
import type { InvitedKind, Member, PairStatus } from "./calls";
import COMMANDS from "./commands.json";
import type { Inviting } from "./invitation";
import { isHeard, judge, other } from "./judge";
import { useNaming } from "./names";
import { Filling } from "./Summary";

/** On the setup page or in the shell of an installed machine, or with nothing but the binary. */
const WAYS = ["page", "command", "by_hand"] as const;
type Way = (typeof WAYS)[number];

export function Invite({
  kind,
  status,
  invitation,
  onClose,
}: {
  kind: InvitedKind | null;
  status: PairStatus;
  invitation: Inviting;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const { names } = useNaming(status);
  const make = useAct(invitation.make, [["pair"]]);
  const waiting = invitation.waiting?.kind === kind ? invitation.waiting : null;
  const joined = waiting ? invitation.joined : undefined;
  const full = kind === "standby" && other(status) && !waiting;
  return (
    <Modal
      opened={kind !== null}
      onClose={onClose}
      size="lg"
      title={kind ? t(`pairing.add.${kind}`) : ""}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {kind === null ? null : joined ? (
        <Joined
          kind={kind}
          member={joined}
          status={status}
          onDone={() => {
            invitation.forget();
            onClose();
          }}
        />
      ) : full ? (
        <div className="hf-note">{t("pairing.invite.full", names)}</div>
      ) : waiting ? (
        <Instructions key={waiting.made.invitation} kind={kind} made={waiting.made} onAgain={() => make.mutate(kind)} />
      ) : (
        <Requirements
          intro={t(`pairing.invite.${kind}_intro`)}
          making={make}
          onMake={() => make.mutate(kind)}
          onClose={onClose}
        />
      )}
    </Modal>
  );
}

/** What the new machine needs, and the button that creates its invitation. */
export function Requirements({
  intro,
  making,
  onMake,
  onClose,
  children,
}: {
  intro: string;
  making: { isPending: boolean; error: unknown };
  onMake: () => void;
  onClose: () => void;
  /** Fields for the invitation. */
  children?: ReactNode;
}) {
  const { t } = useTranslation();
  return (
    <div className="hf-stack">
      <p className="pr-text">{intro}</p>
      <ul className="pr-needs">
        {(["machine", "install", "port"] as const).map((need) => (
          <li key={need}>{t(`pairing.invite.need_${need}`)}</li>
        ))}
      </ul>
      {children}
      <ErrorNote error={making.error} />
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onClose}>
          {t("common.cancel")}
        </Button>
        <Button loading={making.isPending} onClick={onMake} data-autofocus>
          {t("pairing.invite.make")}
        </Button>
      </div>
    </div>
  );
}

export function Instructions({
  kind,
  made,
  onAgain,
}: {
  kind: keyof typeof COMMANDS;
  made: { invitation: string; ca_fingerprint: string; expires_ms: number };
  onAgain: () => void;
}) {
  const { t } = useTranslation();
  const [way, setWay] = useState<Way>("page");
  const left = useSecondsLeft(made.expires_ms);
  if (left === 0) {
    return (
      <div className="hf-stack">
        <div className="hf-note" data-tone="warn">
          {t("pairing.invite.expired")}
        </div>
        <Button onClick={onAgain}>{t("pairing.invite.again")}</Button>
      </div>
    );
  }
  // An invitation has no character that a shell would change.
  const command = COMMANDS[kind][way].replace("INVITATION", made.invitation);
  return (
    <ol className="pr-steps">
      <li>
        <strong>{t("pairing.invite.paste")}</strong>
        <SegmentedControl
          size="xs"
          aria-label={t("pairing.invite.way")}
          value={way}
          onChange={(value) => setWay(value as Way)}
          data={WAYS.map((value) => ({ value, label: t(`pairing.invite.${value}`) }))}
        />
        <small className="hf-dim">
          {t(way === "page" ? `pairing.invite.page_${kind}` : `pairing.invite.${way}_hint`)}
        </small>
        <code className="hf-code pr-command">{command}</code>
        <CopyButton text={command} />
      </li>
      <li>
        <strong>{t("pairing.invite.compare")}</strong>
        <div className="hf-code pr-fingerprint">
          <Print value={made.ca_fingerprint} />
        </div>
        <small className="hf-dim">{t("pairing.invite.compare_hint")}</small>
      </li>
      <li>
        <strong>{t("pairing.invite.wait")}</strong>
        <div className="hf-row pr-wrap" role="status">
          <State tone="work">{t("pairing.invite.waiting")}</State>
          <span className="hf-dim">
            {t("pairing.invite.until", { time: timeOfDay(made.expires_ms), count: Math.ceil(left / 60) })}
          </span>
        </div>
      </li>
    </ol>
  );
}

/** It has come: a standby is filled now, a witness votes at once. */
function Joined({
  kind,
  member,
  status,
  onDone,
}: {
  kind: InvitedKind;
  member: Member;
  status: PairStatus;
  onDone: () => void;
}) {
  const { t } = useTranslation();
  const { name } = useNaming(status);
  const started = isHeard(member);
  const ready = started && (kind === "witness" || judge(status) === "protected" || judge(status) === "unready");
  const step = ready ? "ready" : started ? "filling" : "silent";
  return (
    <div className="hf-stack" role="status">
      <div className="hf-row pr-wrap">
        <State tone={ready ? "good" : "work"}>{t(`pairing.joined.${step}`)}</State>
        <strong>{t("pairing.joined.title", { name: name(member) })}</strong>
      </div>
      <p className="pr-text">{t(`pairing.joined.${kind}_${step}`)}</p>
      {step === "filling" && kind === "standby" ? (
        <>
          {judge(status) === "copying_files" ? null : <Filling status={status} />}
          <FileCopy files={status.files} />
        </>
      ) : null}
      <div className="hf-row" data-end>
        <Button onClick={onDone} data-autofocus>
          {t(ready ? "console.done" : "common.close")}
        </Button>
      </div>
    </div>
  );
}
