// Signing in. When tries run out the page counts down to the moment the server takes the next one.
import { Button, PasswordInput, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { clustered } from "../api/position";
import { getEndReason } from "../api/session";
import type { ForceReport, ServerInfo, SignedIn } from "../api/types";
import { heldEntry, loadEntry, useEntry } from "../entry/load";
import { needTexts } from "../i18n";
import { ErrorNote, useSecondsLeft } from "../ui/feedback";
import { lazyPart } from "../ui/part";
import { CertificateHelp } from "./CertificateHelp";
import { Frame } from "./Frame";
import { useSubmit } from "./fields";
import { SessionNotes } from "./SessionNotes";
import { SharedComputer } from "./SharedComputer";

const Rescue = lazyPart(async () => (await Promise.all([import("./Rescue"), needTexts("setup")]))[0]);

const WAIT_WITHOUT_ADVICE_SECONDS = 30;

export function LoginPage({ server, onDone }: { server: ServerInfo; onDone: (signedIn: SignedIn) => void }) {
  const { t } = useTranslation();
  const [username, setUsername] = useState("");
  const [password, setPassword] = useState("");
  /** Null until the server asks for one. */
  const [code, setCode] = useState<string | null>(null);
  const entry = useEntry() ?? heldEntry();
  const proof = { username: username.trim(), password, ...(code ? { code } : {}) };
  const [report, setReport] = useState<ForceReport | null>(null);
  const [untilMs, setUntilMs] = useState<number | null>(null);
  const left = useSecondsLeft(untilMs);
  const { busy, error, submit } = useSubmit(async () => {
    try {
      onDone(await calls.login({ ...proof, device: deviceName() }));
    } catch (cause) {
      const refusal = toApiError(cause);
      if (refusal.status === 429 && refusal.code !== "directory_locked") {
        setUntilMs(Date.now() + (refusal.retryAfterSeconds ?? WAIT_WITHOUT_ADVICE_SECONDS) * 1_000);
      }
      // The field for the code and the sentences about directories.
      const loaded = await loadEntry().catch(() => null);
      if (loaded && refusal.code === "second_factor_required") return setCode("");
      throw cause;
    }
  });
  if (!server.set_up) return <NotSetUp server={server} />;
  const company = entry && (server.has_directory || server.sign_in_providers?.length > 0);
  return (
    <Frame
      title={t("login.title")}
      subtitle={t("login.subtitle", { organisation: server.organisation })}
      footer={
        <>
          <span>{t(company ? "entry.company" : "login.no_account")}</span>
          <CertificateHelp server={server} />
        </>
      }
    >
      <form onSubmit={submit}>
        <SessionNotes hasExpired={getEndReason() === "expired" && !error && code === null} />
        <TextInput
          label={t("login.username")}
          autoComplete="username"
          autoCapitalize="none"
          spellCheck={false}
          autoFocus
          required
          withAsterisk={false}
          size="md"
          value={username}
          onChange={(event) => {
            setUsername(event.currentTarget.value);
            setCode(null);
            setReport(null);
          }}
        />
        <PasswordInput
          label={t("login.password")}
          autoComplete="current-password"
          required
          withAsterisk={false}
          size="md"
          visibilityToggleButtonProps={{ "aria-label": t("password.show") }}
          value={password}
          onChange={(event) => setPassword(event.currentTarget.value)}
        />
        {entry && code !== null ? <entry.CodeField value={code} onChange={setCode} error={error} /> : null}
        <SharedComputer />
        {left > 0 ? (
          <div className="hf-note" data-tone="warn" role="status">
            {t("login.wait", { count: left })}
          </div>
        ) : error?.code === "not_active" && !clustered() ? (
          <Rescue
            proof={proof}
            report={report}
            onReport={setReport}
            onCodeNeeded={() => setCode("")}
            onActive={submit}
          />
        ) : entry && error?.code === "directory_locked" ? (
          <entry.Locked seconds={error.retryAfterSeconds} />
        ) : error && error.status !== 429 ? (
          <ErrorNote error={error} />
        ) : null}
        {error?.code === "login_failed" && server.lock_minutes ? (
          <small className="hf-dim">{t("login.lock", { count: server.lock_minutes })}</small>
        ) : null}
        <Button type="submit" size="md" fullWidth loading={busy} disabled={left > 0}>
          {t("login.submit")}
        </Button>
        {entry && code === null ? <entry.Providers server={server} /> : null}
        <details className="lg-cert">
          <summary>{t("login.forgot")}</summary>
          <div>
            {company ? <p>{t("entry.forgot")}</p> : null}
            <p>{server.contact ? t("login.forgot_contact", { contact: server.contact }) : t("login.forgot_admin")}</p>
          </div>
        </details>
      </form>
    </Frame>
  );
}

function NotSetUp({ server }: { server: ServerInfo }) {
  const { t } = useTranslation();
  return (
    <Frame title={t("login.not_set_up_title")} footer={<CertificateHelp server={server} />}>
      <div className="lg-body">
        <span>{t("login.not_set_up")}</span>
        <Button component="a" href="/setup">
          {t("login.set_up")}
        </Button>
      </div>
    </Frame>
  );
}

/** A short name of this browser for the list of signed-in devices: "Firefox, Linux". */
export function deviceName(): string {
  const agent = navigator.userAgent;
  const find = (names: [RegExp, string][]) => names.find(([pattern]) => pattern.test(agent))?.[1];
  const browser = find([
    [/Edg\//, "Edge"],
    [/OPR\//, "Opera"],
    [/Firefox\//, "Firefox"],
    [/Chrome\//, "Chrome"],
    [/Safari\//, "Safari"],
  ]);
  const system = find([
    [/Windows/, "Windows"],
    [/Android/, "Android"],
    [/iPhone|iPad/, "iOS"],
    [/Mac OS/, "macOS"],
    [/Linux/, "Linux"],
  ]);
  return [browser, system].filter(Boolean).join(", ");
}
