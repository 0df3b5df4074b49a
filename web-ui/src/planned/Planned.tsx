// What one has put off, in the order of its time; what is due comes first.

import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { excerpt, lineOf } from "../chat/excerpt";
import { useTitles } from "../chat/names";
import { useGo } from "../chat/router";
import { shortDate } from "../i18n/format";
import { useLive } from "../store/live";
import { message } from "../threads/calls";
import { useErrorText } from "../ui/error-text";
import { ErrorNote, Loading } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { end, type Plan } from "./calls";
import { usePlans } from "./held";

export function Planned() {
  const { t } = useTranslation();
  const { plans, error } = usePlans();
  if (error) return <ErrorNote error={error} />;
  if (!plans) return <Loading />;
  if (plans.length === 0) {
    return (
      <p className="hf-empty" role="status">
        {t("planned.none")}
      </p>
    );
  }
  return (
    <ul className="mk-list" aria-label={t("nav.planned")}>
      {[...plans.filter((plan) => plan.due), ...plans.filter((plan) => !plan.due)].map((plan) => (
        <Row key={plan.id} plan={plan} />
      ))}
    </ul>
  );
}

function Row({ plan }: { plan: Plan }) {
  const { t } = useTranslation();
  const go = useGo();
  const titles = useTitles();
  const errorText = useErrorText();
  const [error, setError] = useState<unknown>(null);
  const root = useLive((state) => state.threads[plan.channel_id]?.root);
  const place = root ?? { channel_id: plan.channel_id, seq: null };
  const entry = useLive((state) => state.channels[place.channel_id]);
  const { data: about } = useQuery({
    queryKey: ["reminded", plan.channel_id, plan.seq],
    queryFn: () => message(plan.channel_id, plan.seq ?? 0),
    enabled: plan.seq != null,
  });
  const reminder =
    about && about.deleted_ms == null ? t("planned.reminder_of", { text: lineOf(about, t) }) : t("planned.reminder");
  const what = plan.seq == null ? excerpt(plan.body) : reminder;
  return (
    <li className="mk-line">
      <button
        type="button"
        className="mk-place"
        onClick={() => go.channel(place.channel_id, place.seq ?? plan.seq ?? undefined)}
      >
        <span className="mk-about">
          <span className="mk-text" dir="auto">
            {what}
          </span>
          <small data-due={plan.due || undefined}>
            {plan.refused
              ? t("planned.refused", { why: errorText({ code: plan.refused }) })
              : `${entry ? titles(entry) : ""} · ${shortDate(plan.at_ms)}`}
          </small>
          <ErrorNote error={error} />
        </span>
      </button>
      <button
        type="button"
        className="mk-quiet"
        aria-label={t(plan.due ? "planned.done" : "planned.cancel")}
        title={t(plan.due ? "planned.done" : "planned.cancel")}
        onClick={() => void end(plan.id).catch(setError)}
      >
        <Icon name={plan.due ? "check" : "close"} size={16} />
      </button>
    </li>
  );
}
