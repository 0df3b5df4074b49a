// The newest entries of the audit log about somebody or something, with the way to all of them.
import { Loader } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { PageLink } from "../../address";
import { mayRead } from "../../duties";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { useActWords } from "./act-words";
import * as calls from "./calls";
import { nameOf, usePersons, When } from "./parts";

const ACTS_SHOWN = 8;

export function Acts({ title, filter }: { title: string; filter: { actor: string } | { target: string } }) {
  const { t } = useTranslation();
  const enabled = mayRead(useAccess().me, "audit");
  const found = useRead(["acts", filter], () => calls.acts(filter, ACTS_SHOWN), { enabled });
  const words = useActWords();
  const acts = found.data?.items ?? [];
  const byOthers = "target" in filter;
  const people = usePersons(byOthers ? acts.flatMap((act) => act.actor_id ?? []) : []);
  const actorOf = ({ actor_id: id, after }: calls.Act) => {
    if (!id && typeof after?.app === "string") return t("security.by_app", { name: after.app });
    if (!id) return t("staff.operator");
    const person = people.get(id);
    return person ? nameOf(person) : t("console.unknown");
  };
  if (!enabled) return null;
  return (
    <Card
      title={title}
      actions={
        acts.length > 0 ? (
          <PageLink to="audit" params={{ ...filter }} className="ad-open st-link">
            {t("staff.all_acts")}
          </PageLink>
        ) : null
      }
    >
      {found.isPending ? <Loader size="sm" role="status" aria-label={t("common.loading")} /> : null}
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
      {found.isSuccess && acts.length === 0 ? <div className="ad-empty hf-dim">{t("staff.no_acts")}</div> : null}
      <ul className="st-acts">
        {acts.map((act) => {
          const { done, subject, changes } = words(act);
          return (
            <li key={act.index}>
              <span>{byOthers || !subject ? done : t("staff.done_to", { done, subject })}</span>
              {changes.map((change) => (
                <span key={change} className="hf-dim">
                  {change}
                </span>
              ))}
              <small className="hf-dim">
                {byOthers ? `${actorOf(act)} · ` : null}
                <When ms={act.at_ms} />
              </small>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
