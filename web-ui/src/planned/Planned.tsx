// What one has put off, in the order of its time; what is due comes first.
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../ui/feedback";
import { dueFirst, usePlans } from "./held";
import { PlanRow } from "./PlanRow";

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
    <ul className="pl-list" aria-label={t("nav.planned")}>
      {dueFirst(plans).map((plan) => (
        <PlanRow key={plan.id} plan={plan} />
      ))}
    </ul>
  );
}
