// Concurrent administrative changes, with their versions side by side.

import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { exactly } from "../../format";
import { useAct, useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { useWords } from "../../words";
import * as calls from "./calls";
import { Failure } from "./Failure";
import { Field } from "./fields";
import { allSites } from "./network";
import { differingChoices, isMergedChoice, securitySetting } from "./security-conflicts";

const PAGE = 20;
/** The values of these fields are codes. Other strings are what somebody typed. */
const CODED = new Set(["role", "member", "password", "factor", "duty"]);

export function Conflicts({ network }: { network: calls.Network }) {
  const { t } = useTranslation();
  const { data, error, refetch } = useRead(["sites", "conflicts", network.site.conflicts], calls.conflicts);
  const [shown, setShown] = useState(PAGE);
  if (!data) return error ? <ErrorNote error={error} onRetry={refetch} /> : <Loading />;
  if (data.items.length === 0)
    return (
      <Card title={t("sites.conflicts.none")}>
        <p className="si-text hf-dim">{t("sites.conflicts.text")}</p>
      </Card>
    );
  return (
    <>
      <p className="si-text hf-dim">
        {t(network.site.branch ? "sites.conflicts.at_branch" : "sites.conflicts.choose")}
      </p>
      {data.items.slice(0, shown).map((conflict) => (
        <ConflictCard key={conflict.id} network={network} conflict={conflict} />
      ))}
      {data.items.length > shown ? (
        <Button variant="default" onClick={() => setShown(shown + PAGE)}>
          {t("common.more")}
        </Button>
      ) : null}
    </>
  );
}

function ConflictCard({ network, conflict }: { network: calls.Network; conflict: calls.Conflict }) {
  const { t } = useTranslation();
  const words = useWords();
  const resolves = useAccess().canChange && !network.site.branch;
  const resolve = useAct(calls.resolve, calls.CHANGES);
  const [rename, setRename] = useState("");
  const { id } = conflict;
  const choices = differingChoices(conflict);
  const setting = securitySetting(conflict);
  const field = setting ?? conflict.field;
  const about = setting ? conflict.about.slice(0, -1) : conflict.about;
  const subjects = about.map((name) => (field === "setting" && words(`security.field.${name.split("/")[1]}`)) || name);
  const record = field === "setting" && words(`sites.conflicts.field.${about.at(-1)?.split("/")[0]}`);
  const combined = choices.some(({ in_effect }) => in_effect) ? undefined : t("sites.conflicts.combined");
  return (
    <Card
      title={[record || words(`sites.conflicts.field.${field}`) || field, ...subjects].join(" · ")}
      note={
        [t("sites.conflicts.same_name"), t("sites.conflicts.disputed")][choices.length] ??
        (setting ? t("sites.conflicts.stricter") : combined)
      }
    >
      {choices.length > 0 ? (
        <ul className="si-versions">
          {choices.map((choice, index) => (
            <li key={isMergedChoice(conflict, index) ? "merged" : `${choice.site} ${choice.at_ms}`}>
              <div className="ad-card-head">
                <strong>{isMergedChoice(conflict, index) ? t("sites.conflicts.merged") : choice.site}</strong>
                {choice.in_effect ? <State tone="good">{t("sites.conflicts.in_effect")}</State> : null}
              </div>
              <div className="si-value">
                <Value network={network} field={field} choice={choice} />
              </div>
              <small className="hf-dim">
                {isMergedChoice(conflict, index)
                  ? t("sites.conflicts.merged_hint")
                  : `${choice.user ?? t("sites.conflicts.operator")} · ${exactly(choice.at_ms)}`}
              </small>
              {resolves ? (
                <Button
                  variant="default"
                  disabled={resolve.isPending}
                  onClick={() => resolve.mutate({ id, keep: index + 1 })}
                >
                  {t("sites.conflicts.keep")}
                </Button>
              ) : null}
            </li>
          ))}
        </ul>
      ) : resolves ? (
        <form
          className="si-inline"
          onSubmit={(event) => {
            event.preventDefault();
            resolve.mutate({ id, rename });
          }}
        >
          <Field required label={t("sites.conflicts.new_name")} value={rename} onChange={setRename} />
          <Button type="submit" loading={resolve.isPending}>
            {t("sites.conflicts.rename")}
          </Button>
        </form>
      ) : null}
      <Failure error={resolve.error} />
    </Card>
  );
}

function Value({
  network,
  field,
  choice: { value, names },
}: {
  network: calls.Network;
  field: string;
  choice: calls.Conflict["choices"][number];
}) {
  const { t } = useTranslation();
  const words = useWords();
  const text = (part: unknown, key = ""): string => {
    if (part === null || part === "")
      return t(field === "setting" || field === "placement" ? "sites.conflicts.default" : "console.none");
    if (key === "log_days" && part === 0) return t("sites.conflicts.default");
    if (field === "separation" || (field === "sign_in" && part === 0))
      return t(part ? "sites.conflicts.on" : "sites.conflicts.off");
    if (field === "sign_in" && Array.isArray(part) && part.length === 0) return t("console.no_limit");
    if (typeof part === "boolean") return t(part ? "console.yes" : "console.no");
    if (typeof part === "number" && key.endsWith("_ms")) return exactly(part);
    if (Array.isArray(part))
      return part.map((item) => text(item)).join(t("common.list_separator")) || t("console.none");
    if (typeof part === "object")
      return Object.entries(part)
        .map(([name, inner]) => `${words(`security.field.${name}`) ?? name}: ${text(inner, name)}`)
        .join("\n");
    if (field === "zone")
      return allSites(network).find((site) => site.number === part)?.name ?? t("sites.conflicts.removed_site");
    if (part === "(private)") return t("sites.conflicts.private");
    return (
      (CODED.has(field) && words(`sites.conflicts.value.${part}`)) ||
      (/^\d+$/.test(String(part)) && names[String(part)]) ||
      String(part)
    );
  };
  return text(value);
}
