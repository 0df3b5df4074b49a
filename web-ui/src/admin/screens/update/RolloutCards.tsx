// A rolling update that is running or has stopped: its phase and error, and how far each node is.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ApiError } from "../../../api/errors";
import { Refused } from "../../../ui/Refused";
import { Card } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { useCluster } from "../cluster/calls";
import { Headline } from "./Headline";
import { isRunning, progressOf, sentenceOf, type Unfinished } from "./rollout";

const PHASE_TONES: Record<Unfinished["phase"], Tone> = {
  preparing: "work",
  updating: "work",
  rolling_back: "warn",
  rolled_back: "warn",
  failed: "bad",
};
const NODE_TONES: Record<ReturnType<typeof progressOf>, Tone> = {
  pending: "off",
  updating: "work",
  updated: "good",
  rolling_back: "warn",
  previous: "off",
};

export function RolloutSummary({ rollout, onCancel }: { rollout: Unfinished; onCancel: (() => void) | null }) {
  const { t } = useTranslation();
  const { phase, from, to, node, error, cancelled } = rollout;
  const canCancel = !cancelled && (phase === "preparing" || phase === "updating");
  const advice = error ? "update.rollout.see_reason" : "update.now.idle.act";
  return (
    <Card wide>
      <Headline
        tone={PHASE_TONES[phase]}
        name={t(`update.rollout.name.${phase}`)}
        sentence={t(`update.rollout.text.${sentenceOf(rollout)}`, { from, to, number: node })}
        advice={t(isRunning(rollout) ? "update.rollout.goes_on" : advice)}
      >
        {onCancel && canCancel ? (
          <Button variant="default" onClick={onCancel}>
            {t("update.rollout.cancel")}
          </Button>
        ) : null}
      </Headline>
      <Refused error={error ? new ApiError({ code: error.code, detail: error.text }) : null} />
    </Card>
  );
}

export function RolloutProgress({ rollout }: { rollout: Unfinished }) {
  const { t } = useTranslation();
  const nodes = useCluster().data?.nodes ?? [];
  return (
    <Card title={t("update.rollout.title", { from: rollout.from, to: rollout.to })} wide>
      <ul className="up-steps" aria-label={t("update.rollout.progress")}>
        {nodes.map((node) => {
          const progress = progressOf(node, rollout);
          return (
            <li key={node.number}>
              <State tone={NODE_TONES[progress]}>{t(`update.rollout.node.${progress}`)}</State>
              <span>{t("cluster.node", { number: node.number })}</span>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
