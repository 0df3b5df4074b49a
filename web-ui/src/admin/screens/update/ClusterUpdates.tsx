// The Updates page of a cluster. The file goes to the node in use, and the cluster then updates itself: the page only watches.
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { Card, Page } from "../../ui/Page";
import { StatusCards } from "../cluster/StatusCards";
import { Back, Begin, Stay } from "./Asked";
import { ByHand } from "./ByHand";
import { Choose } from "./Choose";
import * as calls from "./calls";
import type { Goal } from "./drive";
import { useNewPage } from "./fresh";
import { useAnswer, useClusterUpdate } from "./machines";
import { Offer } from "./Offer";
import { next, waiting } from "./plan";
import { RolloutProgress, RolloutSummary } from "./RolloutCards";
import { hasStopped, isRunning } from "./rollout";
import { Summary } from "./Summary";

export function ClusterUpdates() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const answer = useAnswer();
  const { machine, error, refetch } = useClusterUpdate();
  const { update } = machine;
  const rollout = update?.rollout;
  const isBusy = isRunning(rollout);
  useNewPage(!isBusy && !params.do, update?.version);
  const machines = [machine];
  const offered = waiting(machine);
  const isInSync = offered?.checks.find(({ code }) => code === "pair")?.ok ?? null;
  const now = next(machines, true);
  // A rollout that has stopped is shown until another version is installed or offered.
  const isShown =
    isBusy || (hasStopped(rollout) && [rollout.from, rollout.to].includes(offered?.version ?? update?.version ?? ""));
  const ask = canChange ? (name: string) => change({ do: name }, { back: true }) : null;
  const close = () => change({ do: "" });
  const start = async ({ way, ...wish }: Goal) =>
    answer(machine, await (way === "back" ? calls.goBack(machine.url) : calls.begin(machine.url, wish)));
  return (
    <Page title={t("console.page.updates")} intro={t("update.intro")}>
      {update ? null : error ? <ErrorNote error={error} onRetry={() => void refetch()} /> : <Loading />}
      {isShown ? <RolloutSummary rollout={rollout} onCancel={ask && (() => ask("back"))} /> : null}
      {isBusy ? (
        <RolloutProgress rollout={rollout} />
      ) : update ? (
        <>
          {isShown && now.step === "idle" ? null : (
            <Card wide>
              <Summary now={now} machines={machines} isGoingOn={false} onAsk={ask} />
            </Card>
          )}
          {offered ? <Offer offered={offered} machines={machines} isInStep={isInSync} /> : null}
          {canChange && update.installed === "managed" ? <Choose machines={machines} isFirst={!offered} /> : null}
          <ByHand machines={machines} version="" />
        </>
      ) : null}
      <StatusCards />
      {canChange ? (
        <>
          <Begin
            opened={params.do === "begin" && !isBusy}
            machines={machines}
            offered={offered}
            onBegin={start}
            onClose={close}
          />
          <Back opened={params.do === "back"} machines={machines} onBegin={start} onClose={close} />
          <Stay opened={params.do === "accept"} machines={machines} onClose={close} />
        </>
      ) : null}
    </Page>
  );
}
