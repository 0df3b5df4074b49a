// What exists only at this site, and what went with a lost one.
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { bytes, exactly } from "../../format";
import { Checks } from "./Checks";
import type { Network, Peer } from "./calls";

export function SafePosition({ network: { site, peers } }: { network: Network }) {
  const { t } = useTranslation();
  if (peers.length === 0) return null;
  const lacksFiles = peers.some((peer) => !peer.loss && peer.heard_ms && peer.skipped_files !== 0);
  const safe = lacksFiles ? "safe_without_files" : "safe";
  const state = !site.safe_before_ms ? "no_copy" : site.at_risk_since_ms ? "since" : safe;
  const names = site.sole_zones.join(t("common.list_separator"));
  return (
    <span>
      {t(`sites.risk.${state}`, { time: exactly(site.at_risk_since_ms ?? 0) })}
      {names && state !== "no_copy" ? ` ${t("sites.risk.sole_zones", { names })}` : null}
    </span>
  );
}

export function Loss({ peer: { name, loss } }: { peer: Peer }) {
  const { t } = useTranslation();
  if (!loss) return null;
  const sinceMs = loss.missing_since_ms;
  return (
    <>
      <span>{t(sinceMs ? "sites.loss.since" : "sites.loss.any", { name, time: exactly(sinceMs ?? 0) })}</span>
      {loss.file_count > 0 ? (
        <details className="si-lost-files">
          <summary>{t("sites.loss.files", { number: number(loss.file_count) })}</summary>
          <p className="ad-note hf-dim">{t("sites.loss.files_text")}</p>
          <ul className="si-list">
            {loss.files.map((file) => (
              <li key={JSON.stringify(file)}>
                {file.channel ? `${file.name} · #${file.channel}` : t("sites.loss.private")}
                <div className="hf-dim">{[file.sender, exactly(file.sent_ms), bytes(file.bytes)].join(" · ")}</div>
              </li>
            ))}
          </ul>
        </details>
      ) : null}
      {loss.checklist.length > 0 ? (
        <>
          <strong>{t("sites.loss.checklist")}</strong>
          <Checks checks={loss.checklist} />
        </>
      ) : null}
    </>
  );
}
