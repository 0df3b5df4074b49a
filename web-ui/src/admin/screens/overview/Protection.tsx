// Whether a second server has every message and file, and what happens when this one fails.
import { useTranslation } from "react-i18next";
import { Icon } from "../../ui/icons";
import { useCluster } from "../cluster/calls";
import { sentence } from "../cluster/status";
import type { Overview } from "./calls";
import { Lasts } from "./Lasts";

function whyUnprotected({ findings }: Overview) {
  const has = (wanted: string) => findings.some(({ code }) => code === wanted);
  return has("copying_files") ? "copying_files" : has("node_cloned") ? "cloned" : "exposed";
}

export function Protection({ overview }: { overview: Overview }) {
  const { t } = useTranslation();
  const how = !overview.has_standby
    ? "alone"
    : overview.files.lost > 0 && overview.exposed_since_ms === null
      ? "files_lost"
      : !overview.protected
        ? whyUnprotected(overview)
        : overview.automatic_failover
          ? "automatic"
          : "by_hand";
  return (
    <p className="ov-protection" data-good={how === "automatic" || undefined}>
      <Icon name={how === "automatic" ? "shield" : "info"} />
      <span>
        <strong>{t(`overview.protection.${how}.name`)}</strong>{" "}
        {how === "exposed" && overview.exposed_since_ms !== null ? <Lasts sinceMs={overview.exposed_since_ms} /> : null}
        <br />
        {t(`overview.protection.${how}.text`)}
      </span>
    </p>
  );
}

/** The same for a cluster: its status sentence. */
export function ClusterProtection() {
  const { t } = useTranslation();
  const status = useCluster().data;
  if (!status) return null;
  const isProtected = status.condition === "protected";
  return (
    <p className="ov-protection" data-good={isProtected || undefined}>
      <Icon name={isProtected ? "shield" : "info"} />
      <span>
        <strong>{t(`cluster.condition.${status.condition}`)}</strong>
        <br />
        {sentence(status, t)}
      </span>
    </p>
  );
}
