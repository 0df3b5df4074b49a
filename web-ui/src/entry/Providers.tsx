// A button for each OpenID provider, and the page that people come back to.
import { Button } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { type ApiError, toApiError } from "../api/errors";
import { beginSession } from "../api/session";
import type { ServerInfo } from "../api/types";
import { Frame } from "../login/Frame";
import { useSubmit } from "../login/fields";
import { deviceName } from "../login/LoginPage";
import { sharedChoice } from "../login/SharedComputer";
import { ErrorNote, Loading } from "../ui/feedback";
import { CodeField } from "./CodeField";
import { type Begun, finish, leaveFor, takeBegun } from "./provider";

export function Providers({ server }: { server: ServerInfo }) {
  const { t } = useTranslation();
  // The other node of a pair may be older during an update.
  if (!server.sign_in_providers?.length) return null;
  return (
    <>
      <div className="lg-or">{t("entry.or")}</div>
      {server.sign_in_providers.map((provider) => (
        <Provider key={provider.id} {...provider} />
      ))}
    </>
  );
}

function Provider({ id, name }: { id: string; name: string }) {
  const { t } = useTranslation();
  const { busy, error, submit } = useSubmit(() => leaveFor(id, sharedChoice.get()));
  return (
    <>
      <Button className="lg-provider" variant="default" size="md" fullWidth loading={busy} onClick={submit}>
        {t("entry.with", { name })}
      </Button>
      <ErrorNote error={error} />
    </>
  );
}

export function ProviderReturn() {
  const { t } = useTranslation();
  const [failed, setFailed] = useState<{ error: ApiError; wanted: string; begun: Begun | null } | null>(null);
  const asked = useRef(false);
  useEffect(() => {
    if (asked.current) return;
    asked.current = true;
    const { origin, pathname, search } = window.location;
    const begun = takeBegun();
    // With the origin in front, a path that begins with two slashes names no other host.
    const wanted = origin + (begun?.wanted ?? "/");
    window.history.replaceState(null, "", pathname);
    finish(begun, new URLSearchParams(search), deviceName()).then(
      ({ token }) => {
        beginSession(token, begun?.isShared === true);
        window.location.replace(wanted);
      },
      (cause) => setFailed({ error: toApiError(cause), wanted, begun }),
    );
  }, []);
  if (!failed) return <Loading />;
  const { error, wanted, begun } = failed;
  if (begun && error.code.startsWith("second_factor_")) return <SecondFactor begun={begun} refusal={error} />;
  return (
    <Frame title={t("entry.failed")}>
      <div className="lg-body">
        <ErrorNote error={error} />
        {error.code === "provider_refused" && error.message !== error.code ? (
          <small className="hf-dim lg-detail" lang="en">
            {error.message}
          </small>
        ) : null}
        <Button component="a" href={wanted} size="md">
          {t("invite.to_login")}
        </Button>
      </div>
    </Frame>
  );
}

function SecondFactor({ begun, refusal }: { begun: Begun; refusal: ApiError }) {
  const { t } = useTranslation();
  const [code, setCode] = useState("");
  const { provider_id, isShared = false, wanted } = begun;
  const { busy, error, submit } = useSubmit(() => leaveFor(provider_id, isShared, { wanted, second_factor: code }));
  return (
    <Frame title={t("login.submit")}>
      <form className="lg-body" onSubmit={submit}>
        <CodeField value={code} onChange={setCode} error={null} />
        <ErrorNote error={error ?? (refusal.code === "second_factor_required" ? null : refusal)} />
        <Button type="submit" size="md" loading={busy}>
          {t("login.submit")}
        </Button>
      </form>
    </Frame>
  );
}
