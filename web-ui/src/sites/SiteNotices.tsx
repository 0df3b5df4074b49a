// Above the conversation: which site the page has moved to, which sites are unreachable, and the messages that could not be sent again.
// Their authors think that they were sent, and their conversations may not exist here, so they are shown wherever the user is.
import { CloseButton } from "@mantine/core";
import { useParams } from "@tanstack/react-router";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { isThisSite } from "../api/site";
import { useTitles } from "../chat/names";
import { OutboxRow } from "../chat/OutboxRow";
import { isEmbedded } from "../embed/mode";
import { dayNumber, fullDate, timeOfDay } from "../i18n/format";
import { useLive } from "../store/live";
import { Icon } from "../ui/icons";
import { addressesOf, knownSites } from "./list";
import { lastMove } from "./move";
import { safety } from "./safety";

const SHOWN_MS = 8_000;
/** A page that can move has done so by then. */
const STRANDED_MS = 25_000;

export function SiteNotices() {
  return (
    <>
      <Moved />
      <Unreachable />
      <Stranded />
      <Unsent />
    </>
  );
}

function Moved() {
  const { t } = useTranslation();
  const latest = lastMove.use();
  // Screen readers announce a change in a status region, not a new region.
  const [move, setMove] = useState<typeof latest>(null);
  // A reload would ask the site that is gone, so the other address stays until the user closes it.
  const address =
    latest && !isEmbedded && !latest.isHome && latest.address !== location.origin ? latest.address : undefined;
  useEffect(() => {
    setMove(latest);
    if (address) return;
    const timer = setTimeout(() => lastMove.put(null), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [latest, address]);
  return (
    <div role="status">
      {move ? (
        <div className="ch-banner" data-phase="back">
          <Icon name="check" size={16} />
          <span>
            {t(move.isHome ? "link.moved_home" : "link.moved", { name: move.name })}
            {address ? ` ${t("link.other_address", { address })}` : null}
          </span>
          {address ? <CloseButton aria-label={t("common.close")} onClick={() => lastMove.put(null)} /> : null}
        </div>
      ) : null}
    </div>
  );
}

function Unreachable() {
  const { t } = useTranslation();
  const latest = safety.use();
  const [closed, setClosed] = useState("");
  const sites = latest && isThisSite(latest.site) ? latest.unreachable : [];
  const outage = JSON.stringify(sites);
  const sinceMs = Math.max(0, ...sites.map((site) => site.sinceMs));
  const format = dayNumber(sinceMs) === dayNumber(Date.now()) ? timeOfDay : fullDate;
  const name = sites.map((site) => site.name).join(t("common.list_separator"));
  return (
    <div aria-live="polite">
      {sites.length > 0 && outage !== closed ? (
        <div className="site-unreachable">
          <span>{t("link.site_unreachable", { name, time: format(sinceMs) })}</span>
          <CloseButton aria-label={t("common.close")} onClick={() => setClosed(outage)} />
        </div>
      ) : null}
    </div>
  );
}

/** No other site knows a session that was opened during a cut. */
function Stranded() {
  const { t } = useTranslation();
  const isOnline = useLive(({ link }) => link.status === "online");
  const [isLong, setLong] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLong(!isOnline), isOnline ? 0 : STRANDED_MS);
    return () => clearTimeout(timer);
  }, [isOnline]);
  const [address] = addressesOf(knownSites().filter(({ number }) => !isThisSite(number)));
  if (!isLong || !address || isEmbedded || !navigator.onLine) return null;
  return (
    <div className="site-unreachable" role="status">
      <span>
        {t("link.stranded")}{" "}
        <a href={address} target="_blank" rel="noreferrer">
          {address}
        </a>
      </span>
    </div>
  );
}

function Unsent() {
  const { t } = useTranslation();
  const titles = useTitles();
  const { channelId } = useParams({ strict: false });
  const outbox = useLive((state) => state.outbox);
  const channels = useLive((state) => state.channels);
  // The list is gone for a moment during each retry.
  const [open, setOpen] = useState(false);
  const isInTimeline = (id: string) => id === channelId && id in channels;
  const items = outbox.filter(
    ({ code, origin, channel_id }) => code !== null && !isThisSite(origin?.site) && !isInTimeline(channel_id),
  );
  if (items.length === 0) return null;
  return (
    <details className="site-unsent" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span role="alert">{t("link.not_resent", { count: items.length })}</span>
      </summary>
      {items.map((item) => {
        const entry = channels[item.origin?.stream.channel_id ?? ""];
        return (
          <div key={item.client_id}>
            {entry ? <p className="site-unsent-title">{titles(entry)}</p> : null}
            <OutboxRow item={item} />
          </div>
        );
      })}
    </details>
  );
}
