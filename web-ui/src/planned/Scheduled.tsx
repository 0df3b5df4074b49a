// Above the message box: the messages that are scheduled in this conversation or thread. It opens into their list.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { lineOf } from "../chat/excerpt";
import { shortDate } from "../i18n/format";
import { Icon } from "../ui/icons";
import type { Plan } from "./calls";
import { dueFirst, usePlans } from "./held";
import { PlanRow } from "./PlanRow";

export function Scheduled({ channelId }: { channelId: string }) {
  const all = usePlans().plans ?? [];
  const plans = dueFirst(all.filter((plan) => plan.channel_id === channelId && plan.seq == null));
  const [first] = plans;
  return <div aria-live="polite">{first ? <Summary first={first} plans={plans} /> : null}</div>;
}

function Summary({ first, plans }: { first: Plan; plans: readonly Plan[] }) {
  const { t } = useTranslation();
  const [opened, setOpened] = useState(false);
  return (
    <div className="pl-scheduled" data-refused={first.due || undefined}>
      <button type="button" className="pl-summary" aria-expanded={opened} onClick={() => setOpened(!opened)}>
        <Icon name={first.due ? "alert" : "clock"} size={15} />
        <strong>
          {first.due
            ? t("planned.unsent", { count: plans.filter((plan) => plan.due).length })
            : t(plans.length > 1 ? "planned.waiting_several" : "planned.waiting", {
                count: plans.length,
                time: shortDate(first.at_ms),
              })}
        </strong>
        <span dir="auto">{opened ? null : lineOf(first, t)}</span>
        <Icon name="chevron" size={15} />
      </button>
      {opened ? (
        <ul className="pl-list" aria-label={t("planned.here")} aria-live="off">
          {plans.map((plan) => (
            <PlanRow key={plan.id} plan={plan} inPlace />
          ))}
        </ul>
      ) : null}
    </div>
  );
}
