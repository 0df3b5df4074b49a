// Exactly what a request asks for.
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { useRead } from "../../reading";
import { Facts } from "../../ui/Page";
import { usePerson } from "../security/names";
import * as calls from "./calls";
import { Preview, periodsText, policyName, ReleasePreview, usePreview } from "./policy";
import { ScopeFacts } from "./Scope";

export function approvalTitle(t: TFunction, { subject, terms }: calls.Approval): string {
  const label = t(`compliance.approval.subject.${subject}`);
  const name = terms?.retention
    ? policyName(t, terms.retention)
    : (terms?.hold_release?.name ?? terms?.erasure?.name ?? terms?.admin_request?.path);
  return name ? `${label} · ${name}` : label;
}

/** `isDeciding` adds what the approval would affect now. */
export function Terms({ approval, isDeciding }: { approval: calls.Approval; isDeciding: boolean }) {
  const { t } = useTranslation();
  const { retention, hold_release, discovery, erasure, admin_request } = approval.terms ?? {};
  const preview = usePreview(isDeciding ? retention?.target : undefined, retention?.periods ?? null);
  const holds = useRead([calls.KEY, "holds"], calls.listHolds, { enabled: isDeciding && hold_release != null });
  const hold = holds.data?.items.find(({ id }) => id === hold_release?.id);
  return (
    <>
      {retention ? <Facts items={[[t("compliance.retention.new_rule"), periodsText(t, retention.periods)]]} /> : null}
      {retention && isDeciding ? <Preview query={preview} target={retention.target} /> : null}
      {hold && isDeciding ? <ScopeFacts {...hold} people={hold.users} /> : null}
      {hold_release && isDeciding ? <ReleasePreview holdId={hold_release.id} /> : null}
      {discovery ? (
        <>
          <ScopeFacts {...discovery} />
          <Facts
            items={[
              [
                t("compliance.discovery.words"),
                discovery.words.map((word) => `“${word}”`).join(" ") || t("console.no_limit"),
              ],
              [t("compliance.discovery.recipient"), discovery.recipient],
            ]}
          />
          <small className="hf-dim">{t("compliance.discovery.scope_hint")}</small>
        </>
      ) : null}
      {erasure ? (
        <Facts
          items={[
            [t("compliance.account"), `${erasure.name} #${erasure.user_id}`],
            [t("compliance.erasure.delete_messages"), t(erasure.delete_messages ? "console.yes" : "console.no")],
          ]}
        />
      ) : null}
      {admin_request ? <AdminRequest {...admin_request} /> : null}
    </>
  );
}

/** The body only gets line breaks: parsing it would round large numbers. */
function AdminRequest({ method, path, body }: calls.Schemas["AdminRequest"]) {
  const { t } = useTranslation();
  const person = usePerson(/\/(?:users|holders|locks)\/(\d+)/.exec(path)?.[1] ?? null);
  return (
    <>
      {person ? <Facts items={[[t("compliance.account"), person]]} /> : null}
      <code className="hf-code co-request">{`${method} ${path}\n${body.replaceAll(',"', ',\n"')}`}</code>
    </>
  );
}
