// Which screen a visitor gets: set-up, invite, sign-in, the gates of password and second factor, or what is behind them. Only
// the small screens are in the first chunk; the rest loads when somebody is signed in.

import { type ComponentType, lazy, Suspense, useCallback, useEffect, useState, useSyncExternalStore } from "react";
import * as calls from "./api/calls";
import { PATIENCE_MS } from "./api/client";
import { noteBranch } from "./api/node-rank";
import { findReadable } from "./api/node-search";
import { here } from "./api/nodes";
import { serverInfo } from "./api/server-info";
import { beginSession, FACTOR_NEEDED, getToken, ME_CHANGED, subscribeToken } from "./api/session";
import { currentSite, enterSite, hasStoredSites } from "./api/site";
import type { Me, ServerInfo, SignedIn } from "./api/types";
import { loadEntry } from "./entry/load";
import { followAccount, needTexts } from "./i18n";
import { reportActivity } from "./login/activity";
import { LoginPage } from "./login/LoginPage";
import { sharedChoice } from "./login/SharedComputer";
import { resumeAs } from "./session/forget";
import { FailurePage } from "./ui/failure";
import { Loading } from "./ui/feedback";

const SetupPage = lazy(async () => (await Promise.all([import("./login/SetupPage"), needTexts("setup")]))[0]);
const InvitePage = lazy(() => import("./login/InvitePage"));
const PasswordGate = lazy(() => import("./login/PasswordGate"));
const ProviderReturn = lazy(async () => ({ default: (await loadEntry()).ProviderReturn }));
const FactorGate = lazy(async () => {
  const part = await import("./factor");
  await part.ready();
  return { default: part.FactorGate };
});

/** The service worker marks a page that it has served in place of the server. */
const isFromCache = "cached" in document.documentElement.dataset;
let needsServer = isFromCache;

async function fetchServer(mayChangeSite: boolean): Promise<ServerInfo> {
  if (needsServer) await (await import("./offline/find-server")).findServer(mayChangeSite);
  const info = await calls.server();
  needsServer = false;
  return info;
}

type Place = "setup" | "invite" | "provider" | "app";

const PLACES: Record<string, Place> = { "/setup": "setup", "/invite": "invite", "/login/oidc": "provider" };

/** What somebody who is signed in gets. */
export type Inside = ComponentType<{ server: ServerInfo; me: Me }>;

interface Props {
  inside: Inside;
  /** The path of what is inside. */
  home?: string;
  /** With sites, runs before the first request of somebody who is signed in. */
  onSites?: (() => Promise<void>) | undefined;
  /** Runs when somebody may go inside, whose code may still be loading. */
  onAdmitted?: ((me: Me) => void) | undefined;
  /** Replaces the sign-in page. */
  signIn?: ComponentType | undefined;
}

export function Gate({ inside, home = "/", onSites, onAdmitted, signIn }: Props) {
  const SignIn = signIn ?? LoginPage;
  const token = useSyncExternalStore(subscribeToken, getToken);
  const [place, setPlace] = useState<Place>(PLACES[window.location.pathname] ?? "app");
  const server = serverInfo.use();
  const [failure, setFailure] = useState<unknown>(null);

  const loadServer = useCallback(() => {
    setFailure(null);
    fetchServer(onSites !== undefined)
      .then(async (info) => {
        if ((info.site ?? null) !== currentSite()) {
          serverInfo.put(null);
          enterSite(info.site ?? null);
        }
        noteBranch(here(), info.node.branch);
        // A standby shows what it has, but only the active node knows who is signed in at this moment.
        if (info.node.role !== "active") await findReadable({ forMs: PATIENCE_MS });
        serverInfo.put(info);
        followAccount("", info.default_locale);
        document.title = info.organisation || "Holdfast";
      })
      .catch(setFailure);
  }, [onSites]);
  useEffect(loadServer, [loadServer]);
  // The title may name the last conversation.
  useEffect(() => {
    if (token === null && server) document.title = server.organisation || "Holdfast";
  }, [token, server]);

  const enter = useCallback(
    (signedIn: SignedIn) => {
      if (place !== "app") window.history.replaceState(null, "", home);
      beginSession(signedIn.token, sharedChoice.get());
      setPlace("app");
      loadServer();
    },
    [loadServer, place, home],
  );

  const toLogin = useCallback(() => {
    window.history.replaceState(null, "", home);
    setPlace("app");
  }, [home]);

  if (failure) return <FailurePage error={failure} onRetry={loadServer} isFromCache={isFromCache} />;
  if (!server) return <Loading />;
  // An empty server where a site is being rebuilt would refuse the session, and so sign out the tabs that work at another site.
  const isRebuilding = !server.set_up && hasStoredSites();
  return (
    <Suspense fallback={<Loading />}>
      {place === "setup" ? (
        <SetupPage server={server} onDone={enter} onLogin={toLogin} />
      ) : place === "invite" ? (
        <InvitePage server={server} onDone={enter} onLogin={toLogin} />
      ) : place === "provider" ? (
        <ProviderReturn />
      ) : token === null || isRebuilding ? (
        <SignIn server={server} onDone={enter} />
      ) : (
        <SignedInGate
          key={`${token} ${currentSite()}`}
          server={server}
          inside={inside}
          onSites={server.rehearsal ? undefined : onSites}
          onAdmitted={onAdmitted}
        />
      )}
    </Suspense>
  );
}

function SignedInGate({ server, inside: Inside, onSites, onAdmitted }: Props & { server: ServerInfo }) {
  const [me, setMe] = useState<Me | null>(null);
  const [failure, setFailure] = useState<unknown>(null);
  const load = useCallback(() => {
    setFailure(null);
    const prepared = currentSite() === null ? undefined : onSites?.();
    Promise.resolve(prepared)
      .then(calls.me)
      .then(async (found) => {
        await resumeAs(found.user.id);
        followAccount(found.user.locale, found.settings.default_locale);
        if (!found.user.must_change_password && !found.second_factor_needed) onAdmitted?.(found);
        setMe(found);
      }, setFailure);
  }, [onSites, onAdmitted]);
  useEffect(() => {
    load();
    window.addEventListener(ME_CHANGED, load);
    return () => window.removeEventListener(ME_CHANGED, load);
  }, [load]);
  const timesOut = Boolean(me?.idle_minutes);
  useEffect(() => (timesOut ? reportActivity() : undefined), [timesOut]);
  useEffect(() => {
    const demand = () => setMe((held) => held && { ...held, second_factor_needed: true });
    window.addEventListener(FACTOR_NEEDED, demand);
    return () => window.removeEventListener(FACTOR_NEEDED, demand);
  }, []);
  if (failure) return <FailurePage error={failure} onRetry={load} />;
  if (!me) return <Loading />;
  if (me.user.must_change_password) return <PasswordGate server={server} me={me} onDone={load} />;
  if (me.second_factor_needed) return <FactorGate server={server} me={me} onDone={load} />;
  return <Inside server={server} me={me} />;
}
