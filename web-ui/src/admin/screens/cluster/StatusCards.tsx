// The status of a cluster and its nodes, with the loading and error states.
import { useTranslation } from "react-i18next";
import { fullDate } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { span } from "../../format";
import { Card } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type ClusterStatus, useCluster } from "./calls";
import { type NodeMenuOf, Nodes } from "./Nodes";
import { sentence, warnings } from "./status";

const TONES: Record<ClusterStatus["condition"], Tone> = {
  protected: "good",
  exposed: "warn",
  read_only: "bad",
  joining: "work",
  refused: "bad",
};

export function StatusCards({ menu }: { menu?: NodeMenuOf | undefined }) {
  const { data: status, error, refetch } = useCluster();
  return (
    <>
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {status ? (
        <>
          <Summary status={status} />
          <Nodes status={status} menu={menu} />
        </>
      ) : error ? null : (
        <Loading />
      )}
    </>
  );
}

function Summary({ status }: { status: ClusterStatus }) {
  const { t } = useTranslation();
  const since = status.exposed_since_ms;
  return (
    <Card wide>
      <div className="hf-row">
        <State tone={TONES[status.condition]}>{t(`cluster.condition.${status.condition}`)}</State>
        {since ? (
          <time className="hf-dim" title={fullDate(since)}>
            {t("cluster.since", { time: span(Math.max(0, Date.now() - since)) })}
          </time>
        ) : null}
      </div>
      <p className="cl-sentence" role="status">
        {sentence(status, t)}
      </p>
      {warnings(status, t).map((warning) => (
        <div key={warning} className="hf-note" data-tone="warn">
          {warning}
        </div>
      ))}
    </Card>
  );
}
