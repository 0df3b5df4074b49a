// The first run: language, organisation, owner, and a summary with the fingerprint to keep. The one-time token comes in
// the fragment of the address, which browsers do not send to servers or write into referrers; without it the page asks for the setup code.
import { Button, TextInput } from "@mantine/core";
import { useEffect, useId, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { type ApiError, toApiError } from "../api/errors";
import * as session from "../api/session";
import type { AddressCheck, ServerInfo, SignedIn } from "../api/types";
import { currentLocale } from "../i18n";
import { useErrorText } from "../ui/error-text";
import { ErrorNote, Loading } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { lazyPart } from "../ui/part";
import { AccountFields, useAccount, useFirstProblem } from "./account";
import { webAddress } from "./address";
import { CaDownload, Fingerprint } from "./CertificateHelp";
import { Frame } from "./Frame";
import { errorField, useSubmit } from "./fields";
import { type JoinKind, JoinKindPage, type Purpose, PurposeStep } from "./Purpose";
import { stripPhotos } from "./photos";
import { SetupCode } from "./SetupCode";
import { storedTicket } from "./site/ticket";

// Few need it: its fields come when somebody asks.
const RestorePage = lazyPart(() => import("./RestorePage"));
const JoinPage = lazyPart(() => import("./JoinPage"));
const SiteJoinPage = lazyPart(async () => {
  const page = await import("./site/SiteJoinPage");
  await page.ready();
  return page;
});

const STEPS = 4;

interface Props {
  server: ServerInfo;
  onDone: (signedIn: SignedIn) => void;
  onLogin: () => void;
}

export default function SetupPage(props: Props) {
  // Joining as a site uses up the setup code, so a reload continues with the ticket.
  const [hasJoined] = useState(() => typeof props.server.site === "number" && storedTicket() !== null);
  return hasJoined ? <SiteJoinPage token="" /> : <CodeGate {...props} />;
}

function CodeGate(props: Props) {
  const { t } = useTranslation();
  const [token, setToken] = useState(() => window.location.hash.slice(1));
  const [checked, setChecked] = useState<ApiError | "good" | null>(null);
  useEffect(() => {
    // An empty token would count as a wrong try.
    if (token === "") return;
    calls.setupCheck(token).then(
      () => setChecked("good"),
      (cause) => setChecked(toApiError(cause)),
    );
  }, [token]);
  if (checked === null && token !== "") return <Loading />;
  if (checked === "good") return <Wizard {...props} token={token} />;
  if (props.server.set_up || checked?.code === "already_set_up") {
    return (
      <Frame title={t("setup.done_already")} subtitle={t("setup.done_already_hint")}>
        <div className="lg-body">
          <Button onClick={props.onLogin}>{t("invite.to_login")}</Button>
        </div>
      </Frame>
    );
  }
  const accept = (code: string) => {
    // As with the link, a reload keeps it.
    window.history.replaceState(null, "", `#${code}`);
    setToken(code);
    setChecked("good");
  };
  return <SetupCode refusal={checked} onAccepted={accept} />;
}

function Wizard({ server, token, onDone }: Props & { token: string }) {
  const { t } = useTranslation();
  const [step, setStep] = useState(0);
  const [purpose, setPurpose] = useState<Purpose>("new");
  const [organisation, setOrganisation] = useState("");
  const [timeZone, setTimeZone] = useState(() => Intl.DateTimeFormat().resolvedOptions().timeZone || "UTC");
  const account = useAccount(server.min_password_chars);
  // Until somebody writes a name of their own it follows the language.
  const [firstChannel, setFirstChannel] = useState<string | null>(null);
  const [address, setAddress] = useState(window.location.origin);
  const channel = firstChannel ?? t("setup.first_channel_name");
  const [result, setResult] = useState<SignedIn | null>(null);
  const [strips, setStrips] = useState(true);
  const [stripFailed, setStripFailed] = useState(false);
  const heading = useRef<HTMLDivElement>(null);
  const { busy, error, submit } = useSubmit(async () => {
    if (!account.complete()) return;
    const { username, display_name, password } = account.value;
    const signedIn = await calls.setup({
      token,
      organisation: organisation.trim(),
      time_zone: timeZone,
      first_channel: channel.trim(),
      public_url: webAddress(address) ?? "",
      locale: currentLocale(),
      username: username.trim(),
      display_name: display_name.trim(),
      password,
    });
    if (strips) await stripPhotos(signedIn.token).catch(() => setStripFailed(true));
    // The owner may leave the summary by a reload, or open the console in another tab.
    session.setToken(signedIn.token);
    setResult(signedIn);
    setStep(3);
  });
  // Screen readers hear the new step, and the keyboard goes on from its start.
  const first = useRef(true);
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the step changes, not before the first
  useEffect(() => {
    if (!first.current) heading.current?.focus();
    first.current = false;
  }, [step]);

  if (step > 0 && purpose !== "new") {
    const onBack = () => setStep(0);
    if (purpose === "restore") return <RestorePage token={token} onBack={onBack} />;
    return <Join token={token} onBack={onBack} />;
  }
  const titles = [
    t("setup.language_title"),
    t("setup.org_title"),
    t("setup.owner_title"),
    t("setup.ready", { organisation: organisation.trim() }),
  ];
  const hints = [
    t("setup.language_hint"),
    undefined,
    t("setup.owner_hint"),
    server.ca_fingerprint ? t("setup.ready_hint") : undefined,
  ];
  return (
    <Frame title={titles[step] ?? ""} subtitle={hints[step]}>
      <div ref={heading} tabIndex={-1} role="status" className="hf-dim" style={{ marginTop: 14, fontSize: 13 }}>
        {t("setup.step", { step: step + 1, steps: STEPS })}
      </div>
      <ol className="lg-steps" aria-hidden="true" style={{ marginTop: 6 }}>
        {titles.map((title, index) => (
          <li key={title} data-done={index <= step || undefined} />
        ))}
      </ol>
      {step === 0 ? <PurposeStep value={purpose} onChange={setPurpose} onNext={() => setStep(1)} /> : null}
      {step === 1 ? (
        <OrganisationStep
          token={token}
          organisation={organisation}
          channel={channel}
          address={address}
          timeZone={timeZone}
          strips={strips}
          onStrips={setStrips}
          onOrganisation={setOrganisation}
          onChannel={setFirstChannel}
          onAddress={setAddress}
          onTimeZone={setTimeZone}
          onBack={() => setStep(0)}
          onNext={() => setStep(2)}
        />
      ) : null}
      {step === 2 ? (
        <form onSubmit={submit} noValidate>
          <AccountFields {...account} error={error} minChars={server.min_password_chars} />
          {error && !["username", "display_name", "password"].includes(errorField(error) ?? "") ? (
            <ErrorNote error={error} />
          ) : null}
          <div className="hf-row" data-end>
            <Button variant="subtle" onClick={() => setStep(1)}>
              {t("common.back")}
            </Button>
            <Button type="submit" loading={busy}>
              {t("setup.create")}
            </Button>
          </div>
        </form>
      ) : null}
      {stripFailed ? (
        <div className="hf-note" data-tone="warn" role="alert">
          {t("setup.strip_photos_failed")}
        </div>
      ) : null}
      {step === 3 && result ? <Summary server={server} onEnter={() => onDone(result)} /> : null}
    </Frame>
  );
}

function Join({ token, onBack }: { token: string; onBack: () => void }) {
  const [kind, setKind] = useState<JoinKind>("standby");
  const [isChosen, setChosen] = useState(false);
  if (!isChosen) return <JoinKindPage value={kind} onChange={setKind} onNext={() => setChosen(true)} onBack={onBack} />;
  const props = { token, onBack: () => setChosen(false) };
  return kind === "site" ? <SiteJoinPage {...props} /> : <JoinPage {...props} kind={kind} />;
}

function OrganisationStep(props: {
  token: string;
  organisation: string;
  channel: string;
  address: string;
  timeZone: string;
  strips: boolean;
  onStrips: (value: boolean) => void;
  onOrganisation: (value: string) => void;
  onChannel: (value: string) => void;
  onAddress: (value: string) => void;
  onTimeZone: (value: string) => void;
  onBack: () => void;
  onNext: () => void;
}) {
  const { t } = useTranslation();
  const id = useId();
  const zones = useMemo(() => {
    const all = Intl.supportedValuesOf("timeZone");
    return [...new Set(["UTC", props.timeZone, ...all])].sort();
  }, [props.timeZone]);
  const errorText = useErrorText();
  const [tried, setTried] = useState(0);
  useFirstProblem(tried);
  const checked = useAddressCheck(props.token, props.address);
  const nameless = props.organisation.trim() === "";
  const homeless = webAddress(props.address) === null;
  return (
    <form
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        setTried(tried + 1);
        if (!nameless && !homeless) props.onNext();
      }}
    >
      <TextInput
        label={t("setup.org_name")}
        description={t("setup.org_name_hint")}
        autoComplete="organization"
        required
        withAsterisk={false}
        value={props.organisation}
        error={tried > 0 && nameless ? errorText({ code: "invalid_organisation" }) : undefined}
        onChange={(event) => props.onOrganisation(event.currentTarget.value)}
      />
      <TextInput
        label={t("setup.first_channel")}
        description={t("setup.first_channel_hint")}
        value={props.channel}
        onChange={(event) => props.onChannel(event.currentTarget.value)}
      />
      <div>
        <TextInput
          label={t("setup.public_url")}
          description={t("setup.public_url_hint")}
          inputMode="url"
          autoCapitalize="none"
          spellCheck={false}
          value={props.address}
          error={tried > 0 && homeless ? t("setup.address_problems.no_address") : undefined}
          onChange={(event) => props.onAddress(event.currentTarget.value)}
        />
        <div role="status">
          {checked?.problem ? (
            <div className="hf-note lg-address" data-tone="warn">
              {t(`setup.address_problems.${checked.problem}`)}
              {checked.suggestions.length > 0 ? (
                <div className="hf-row">
                  {t("setup.public_url_try")}
                  {checked.suggestions.map((url) => (
                    <Button key={url} variant="default" size="compact-sm" onClick={() => props.onAddress(url)}>
                      {url}
                    </Button>
                  ))}
                </div>
              ) : checked.problem === "loopback_only" ? (
                <div>{t("setup.public_url_alone")}</div>
              ) : null}
            </div>
          ) : null}
        </div>
      </div>
      <div>
        <label className="lg-field-label" htmlFor={id}>
          {t("setup.time_zone")}
        </label>
        <div className="hf-dim" style={{ fontSize: 12, marginBottom: 5 }} id={`${id}-hint`}>
          {t("setup.time_zone_hint")}
        </div>
        <select
          id={id}
          aria-describedby={`${id}-hint`}
          className="lg-native"
          value={props.timeZone}
          onChange={(event) => props.onTimeZone(event.currentTarget.value)}
        >
          {zones.map((zone) => (
            <option key={zone} value={zone}>
              {zone.replaceAll("_", " ")}
            </option>
          ))}
        </select>
      </div>
      <label className="lg-lang">
        <input
          type="checkbox"
          checked={props.strips}
          onChange={(event) => props.onStrips(event.currentTarget.checked)}
        />
        <span>
          {t("setup.strip_photos")}
          <small>{t("setup.strip_photos_hint")}</small>
        </span>
      </label>
      <div className="hf-row" data-end>
        <Button variant="subtle" onClick={props.onBack}>
          {t("common.back")}
        </Button>
        <Button type="submit">{t("common.next")}</Button>
      </div>
    </form>
  );
}

const CHECK_PAUSE_MS = 400;

/** What the server thinks of the address that stands in the field; nothing while it is still being asked. */
function useAddressCheck(token: string, address: string): AddressCheck | null {
  const [answer, setAnswer] = useState<(AddressCheck & { asked: string }) | null>(null);
  useEffect(() => {
    const asked = address.trim();
    const timer = setTimeout(() => {
      calls.setupAddress(token, asked).then(
        (checked) => setAnswer({ ...checked, asked }),
        () => setAnswer(null),
      );
    }, CHECK_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [token, address]);
  return answer?.asked === address.trim() ? answer : null;
}

function Summary({ server, onEnter }: { server: ServerInfo; onEnter: () => void }) {
  const { t } = useTranslation();
  const [info, setInfo] = useState(server);
  const errorText = useErrorText();
  const [failed, setFailed] = useState<ApiError | null>(null);
  useEffect(() => {
    calls.server().then(setInfo, (cause) => setFailed(toApiError(cause)));
  }, []);
  return (
    <div className="lg-body">
      {info.ca_fingerprint ? <Fingerprint value={info.ca_fingerprint} /> : <span>{t("cert.none")}</span>}
      {info.addresses.length > 0 ? (
        <div>
          <div className="lg-field-label">{t("setup.addresses")}</div>
          <code className="hf-code">{info.addresses.join("\n")}</code>
        </div>
      ) : null}
      {failed ? <span className="hf-dim">{errorText(failed)}</span> : null}
      <div className="hf-row lg-noprint" style={{ flexWrap: "wrap" }}>
        {info.ca_fingerprint ? <CaDownload /> : null}
        <Button variant="default" leftSection={<Icon name="print" size={16} />} onClick={() => window.print()}>
          {t("setup.print")}
        </Button>
      </div>
      <Button className="lg-noprint" size="md" onClick={onEnter}>
        {t("setup.enter")}
      </Button>
    </div>
  );
}
