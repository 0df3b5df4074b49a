// The pair: how it stands on top, then what can be done, then what happened. Every dialog is in the address.
import { Button } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import * as chat from "../../../api/calls";
import { NETWORK_ERROR, toApiError } from "../../../api/errors";
import type { ServerInfo } from "../../../api/types";
import { offerErrorTexts } from "../../../ui/error-text";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { LIVE_MS, useRead } from "../../reading";
import { Icon } from "../../ui/icons";
import { Card, Cards, Page } from "../../ui/Page";
import { Cluster } from "../cluster/Cluster";
import { Conversion } from "../cluster/Conversion";
import { Invitations } from "../cluster/Invitations";
import { Advanced } from "./Advanced";
import { Conflicts } from "./Conflicts";
import * as calls from "./calls";
import { Drawing } from "./Drawing";
import { Force } from "./Force";
import { History } from "./History";
import { Invite } from "./Invite";
import { useInvitation } from "./invitation";
import { judge, NEEDS_FORCE, WORKS } from "./judge";
import { Links } from "./Links";
import { Maintenance } from "./Maintenance";
import "./pair.css";
import { Removal } from "./Removal";
import { Remarks, Summary, Takeover } from "./Summary";
import { type HandedOver, Switchover, SwitchoverDone } from "./Switchover";
import { VirtualIp } from "./VirtualIp";

offerErrorTexts("pairing.errors");

export default function PairOrCluster() {
  return useAccess().isCluster ? <Cluster /> : <Pair />;
}

function Pair() {
  const { t } = useTranslation();
  const { server, canChange } = useAccess();
  const { params, change } = useAddress();
  const closed = useRef(false);
  const seen = useRead(["pair"], () => calls.pair(server.addresses), closed.current ? {} : { everyMs: LIVE_MS });
  closed.current = seen.error !== null && toApiError(seen.error).code === "forbidden";
  const status = seen.data?.view.status;
  const ask = (name: string) => change({ do: name }, { back: true });
  usePageOfPair(status, !params.do);
  return (
    <Page
      title={t("console.page.pair")}
      intro={t("pairing.intro")}
      actions={
        canChange && status && WORKS.has(judge(status)) && status.protected ? (
          <Button variant="default" leftSection={<Icon name="refresh" size={16} />} onClick={() => ask("switchover")}>
            {t("pairing.switchover.title")}
          </Button>
        ) : null
      }
    >
      {closed.current ? (
        <div className="hf-note">{t("pairing.closed")}</div>
      ) : seen.error ? (
        <Unreachable error={seen.error} seen={seen.data} onRetry={() => void seen.refetch()} />
      ) : null}
      {seen.data ? <Live seen={seen.data} /> : seen.isPending ? <Loading /> : null}
      {seen.data ? null : <Conflicts />}
      <History status={status} />
    </Page>
  );
}

/**
 * A page that was loaded before there was a pair may not speak to the other server: it would end with this one. So it is loaded
 * again, once no dialog is open.
 */
function usePageOfPair(status: calls.PairStatus | undefined, calm: boolean): void {
  const { server } = useAccess();
  const isPair = (status?.members.filter((member) => member.kind === "data").length ?? 0) > 1;
  const isOld = isPair && calm && server.addresses.length < 2;
  useEffect(() => {
    if (!isOld) return;
    // Only when the server gives another page now; if it cannot be asked, this one goes on as it is.
    const look = ({ addresses }: ServerInfo) => addresses.length > 1 && window.location.reload();
    chat.server().then(look, () => undefined);
  }, [isOld]);
}

/** Everything that needs to know how the pair stands. */
function Live({ seen: { view, node } }: { seen: calls.Seen }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const [handed, setHanded] = useState<HandedOver | null>(null);
  const invitation = useInvitation(view.status);
  const { status, settings } = view;
  const condition = judge(status);
  const queries = useQueryClient();
  // Whatever changes the picture is an event, too.
  const picture = `${condition} ${status.active} ${status.members.length}`;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the picture is what it waits for
  useEffect(() => {
    void queries.invalidateQueries({ queryKey: ["audit"] });
  }, [picture, queries]);
  const works = WORKS.has(condition);
  const ask = (name: string, member = "") => change({ do: name, member }, { back: true });
  const close = () => change({ do: "", member: "" });
  const removed = status.members.find((member) => String(member.number) === params.member);
  return (
    <>
      {handed ? <SwitchoverDone done={handed} status={status} onClose={() => setHanded(null)} /> : null}
      <Card wide>
        <Summary status={status}>
          {canChange && NEEDS_FORCE.has(condition) ? (
            <Button variant="default" onClick={() => ask("promotion")}>
              {t("pairing.force.open")}
            </Button>
          ) : null}
        </Summary>
        <Remarks status={status} />
        <Drawing
          status={status}
          onAdd={canChange && (works || condition === "alone") ? ask : null}
          onRemove={canChange && works ? (member) => ask("remove", String(member.number)) : null}
        />
        {works ? <Takeover status={status} /> : null}
        {status.members.length > 1 ? <Links status={status} /> : null}
      </Card>
      <Invitations />
      <Conflicts />
      {settings && works ? (
        <Cards>
          <Maintenance status={status} settings={settings} onSwitchOver={() => ask("switchover")} />
          <VirtualIp settings={settings} nodes={view.virtual_ip} />
          <Advanced settings={settings} />
        </Cards>
      ) : null}
      {canChange && (condition === "protected" || condition === "alone") ? (
        <Conversion isPair={condition === "protected"} />
      ) : null}
      {canChange ? (
        <>
          <Invite
            kind={params.do === "standby" || params.do === "witness" ? params.do : null}
            status={status}
            invitation={invitation}
            onClose={close}
          />
          <Switchover opened={params.do === "switchover"} status={status} onDone={setHanded} onClose={close} />
          <Removal member={params.do === "remove" ? removed : undefined} status={status} onClose={close} />
          <Force opened={params.do === "promotion"} node={node} status={status} onClose={close} />
        </>
      ) : null}
    </>
  );
}

/** Nobody answers: what was known last stays on the page, and the other server's own console may still be there. */
function Unreachable({ error, seen, onRetry }: { error: unknown; seen?: calls.Seen | undefined; onRetry: () => void }) {
  const { t } = useTranslation();
  const urls = seen?.view.status.members.map((member) => member.client_url).filter(Boolean) ?? [];
  return (
    <>
      <ErrorNote error={error} onRetry={onRetry} />
      {toApiError(error).code === NETWORK_ERROR && urls.length > 1 ? (
        <div className="hf-note" data-tone="warn">
          {t("pairing.try_other")}{" "}
          {urls.map((url) => (
            <a key={url} className="pr-url" href={`${url}/admin/pair`}>
              {url}
            </a>
          ))}
        </div>
      ) : null}
    </>
  );
}
