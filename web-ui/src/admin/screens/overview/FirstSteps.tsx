// What a new server still needs. One server can finish every step; the list goes away then, or when it is dismissed.
import { Button, Progress } from "@mantine/core";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { kept } from "../../../ui/kept";
import { useAccess } from "../../access";
import { PageLink, type Params, useAddress } from "../../address";
import type { PageName } from "../../places";
import { Icon } from "../../ui/icons";
import { Card } from "../../ui/Page";
import type { FirstStep, Overview } from "./calls";

type Code = Exclude<FirstStep["code"], "standby"> | "invite";

const PLACES: Record<Code, readonly [PageName, Params]> = {
  invite: ["people", { do: "invite" }],
  certificate: ["security", { do: "certificate" }],
  second_owner: ["people", {}],
  backup_target: ["backups", { do: "target" }],
  drill: ["backups", {}],
};

/** By user ID. The server cannot see whether devices trust its own CA, so the admin can choose that instead of a certificate. */
const choices = kept<Record<string, { dismissed?: boolean; ownCa?: boolean }>>("holdfast.first-steps", {});

export function FirstSteps({ overview }: { overview: Overview }) {
  const { t } = useTranslation();
  const { canChange, me, server } = useAccess();
  const { params, change } = useAddress();
  const { id } = me.user;
  const chosen = choices.use()[id] ?? {};
  const isRequested = params.do === "checklist";
  useEffect(() => {
    if (isRequested) choices.change({ [id]: { ...choices.get()[id], dismissed: false } });
  }, [isRequested, id]);
  const hasOwnCa = Boolean(server.ca_fingerprint);
  const steps = (Object.keys(PLACES) as Code[]).map((code) => {
    const isMet =
      code === "invite" ? overview.people.total > 1 : overview.steps.some((step) => step.code === code && step.done);
    return { code, isMet, isDone: isMet || (code === "certificate" && hasOwnCa && chosen.ownCa === true) };
  });
  const done = steps.filter((step) => step.isDone).length;
  if (!isRequested && (chosen.dismissed || done === steps.length)) return null;
  const choose = (choice: typeof chosen) => {
    choices.change({ [id]: { ...chosen, ...choice } });
    change({ do: "" });
  };
  const dismiss = (
    <Button size="compact-sm" variant="subtle" onClick={() => choose({ dismissed: true })}>
      {t("overview.steps.dismiss")}
    </Button>
  );
  return (
    <Card
      title={t("overview.steps.title")}
      note={t("overview.steps.done", { done, all: steps.length })}
      actions={dismiss}
      wide
    >
      <Progress value={(done / steps.length) * 100} aria-label={t("overview.steps.title")} />
      <ol className="ov-steps">
        {steps.map((step) => (
          <Step key={step.code} {...step} onOwnCa={canChange && hasOwnCa ? () => choose({ ownCa: true }) : null} />
        ))}
      </ol>
      {overview.has_standby ? null : (
        <p className="hf-dim ad-note">
          {t("overview.steps.optional")}{" "}
          <PageLink to="servers" className="ad-open">
            {t("console.page.servers")}
          </PageLink>
        </p>
      )}
    </Card>
  );
}

function Step({
  code,
  isMet,
  isDone,
  onOwnCa,
}: {
  code: Code;
  isMet: boolean;
  isDone: boolean;
  onOwnCa: (() => void) | null;
}) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const [page, params] = PLACES[code];
  return (
    <li data-done={isDone || undefined}>
      <span className="ov-step-sign">
        <Icon name={isDone ? "check" : "clock"} size={16} />
      </span>
      {isDone ? (
        <span>
          <strong>{t(`overview.step.${code}.name`)}</strong>
          <span className="hf-dim">{t(isMet ? "overview.steps.ready" : "overview.steps.own_ca_chosen")}</span>
        </span>
      ) : (
        <span>
          <PageLink to={page} params={canChange ? params : {}} className="ov-step-link">
            {t(`overview.step.${code}.name`)}
          </PageLink>
          <span className="hf-dim">{t(`overview.step.${code}.why`)}</span>
          {code === "certificate" && onOwnCa ? (
            <Button size="compact-sm" variant="default" mt={4} me="auto" onClick={onOwnCa}>
              {t("overview.steps.own_ca")}
            </Button>
          ) : null}
        </span>
      )}
    </li>
  );
}
