// Ends the tickets that open all of a user's files from an address, or turns them off.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { exactly } from "../../format";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import * as calls from "./calls";

type Step = "end" | "turn_off" | "turn_on";

const take = (step: Step) =>
  step === "end" ? calls.endSessionTickets() : calls.allowSessionTickets(step === "turn_on");

export function SessionTickets() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { data, error, isPending, refetch } = useRead(["session-tickets"], calls.sessionTickets);
  const [step, setStep] = useState<Step>("end");
  const [isAsking, setAsking] = useState(false);
  const act = useAct(take, [["session-tickets"]]);
  const steps: Step[] = data?.allowed ? ["end", "turn_off"] : ["turn_on"];
  return (
    <Card title={t("security.tickets.title")} note={t("security.tickets.intro")}>
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? <Loading /> : null}
      {data ? (
        <Facts
          items={[
            [t("security.tickets.state"), t(`security.tickets.${data.allowed ? "on" : "off"}`)],
            [t("security.tickets.ended"), data.ended_ms ? exactly(data.ended_ms) : t("security.tickets.never")],
          ]}
        />
      ) : null}
      {data?.outdated_sites.length ? (
        <p>{t("security.tickets.outdated", { sites: data.outdated_sites.join(t("common.list_separator")) })}</p>
      ) : null}
      {data && canChange ? (
        <div className="hf-row">
          {steps.map((one) => (
            <Button
              key={one}
              variant="default"
              onClick={() => {
                setStep(one);
                setAsking(true);
              }}
            >
              {t(`security.tickets.${one}`)}
            </Button>
          ))}
        </div>
      ) : null}
      <Confirm
        calm
        opened={isAsking}
        title={t(`security.tickets.${step}_ask`)}
        text={t(`security.tickets.${step}_text`)}
        confirm={t(`security.tickets.${step}`)}
        onConfirm={() => act.mutateAsync(step)}
        onClose={() => setAsking(false)}
      />
    </Card>
  );
}
