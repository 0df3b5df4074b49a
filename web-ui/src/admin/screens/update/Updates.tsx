// Updates: how they stand in one sentence with what to do, each machine, the file that waits. Everything is read from the servers, so
// the page shows the same to whoever opens it, before, in between and after.
import "./update.css";
import { useTranslation } from "react-i18next";
import { offerErrorTexts } from "../../../ui/error-text";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { Card, Cards, Page } from "../../ui/Page";
import { Back, Begin, Stay } from "./Asked";
import { ByHand } from "./ByHand";
import { Choose } from "./Choose";
import { ClusterUpdates } from "./ClusterUpdates";
import { useDrive } from "./drive";
import { useNewPage } from "./fresh";
import { MachineCard } from "./MachineCard";
import { useUpdates } from "./machines";
import { Offer } from "./Offer";
import { inOrder, waiting } from "./plan";
import { Summary } from "./Summary";

offerErrorTexts("update.errors");

export default function UpdatesPage() {
  return useAccess().isCluster ? <ClusterUpdates /> : <Updates />;
}

function Updates() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const { machines, witness, isProtected, isPending, error, refetch } = useUpdates();
  const { now, goal, problem, start } = useDrive(machines, isProtected);
  const isBusy = now.step === "watch" || goal !== null;
  useNewPage(!isPending && !isBusy && !params.do, machines.find(({ isActive }) => isActive)?.update?.version);
  const managed = machines.filter(({ update }) => update?.installed === "managed");
  const offering = inOrder(machines).find(waiting);
  const offered = offering ? waiting(offering) : null;
  const close = () => change({ do: "" });
  return (
    <Page title={t("console.page.updates")} intro={t("update.intro")}>
      {machines.length === 0 && error ? <ErrorNote error={error} onRetry={refetch} /> : null}
      {isPending ? (
        <Loading />
      ) : machines.length > 0 ? (
        <>
          <Card wide>
            <Summary
              now={now}
              machines={machines}
              isGoingOn={goal !== null}
              onAsk={canChange ? (name) => change({ do: name }, { back: true }) : null}
            />
            <ErrorNote error={problem} />
            {witness ? <p className="hf-dim ad-note">{t("update.witness", { name: witness })}</p> : null}
          </Card>
          <Cards>
            {machines.map((machine) => (
              <MachineCard key={machine.number} machine={machine} machines={machines} />
            ))}
            {offered && !isBusy ? (
              <Offer offered={offered} machines={managed} isInStep={machines.length > 1 ? isProtected : null} />
            ) : null}
          </Cards>
          {canChange && managed.length > 0 && !isBusy ? (
            <Choose machines={now.step === "give" ? now.machines : managed} isFirst={!offered} />
          ) : null}
          <ByHand machines={machines} version={"version" in now ? now.version : ""} />
          {canChange ? (
            <>
              <Begin
                opened={params.do === "begin" && (now.step === "begin" || now.step === "mend")}
                machines={machines}
                offered={offered}
                onBegin={start}
                onClose={close}
              />
              <Back opened={params.do === "back"} machines={machines} onBegin={start} onClose={close} />
              <Stay opened={params.do === "accept"} machines={machines} onClose={close} />
            </>
          ) : null}
        </>
      ) : null}
    </Page>
  );
}
