// `/file#TARGET`: where the server sends a browser that opens a file's address without the cookie. The gate has asked for a sign-in.
import { Button } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError, toApiError } from "../api/errors";
import { isSharedComputer } from "../api/session";
import { fetchFirstByte } from "../files/access/fetch";
import { findMode, ticketAddress } from "../files/access/mode";
import { useFileLink } from "../files/access/open";
import { parseTarget } from "../files/access/routes";
import { attempt } from "../session/attempt";
import { ErrorNote, Loading } from "../ui/feedback";
import { Frame } from "./Frame";

const OPENED_KEY = "holdfast.file-opened";
/** A page that is back so soon was sent back by the server. */
const LOOP_MS = 5_000;

function isFirstTry(target: string): boolean {
  return attempt(() => {
    const last = JSON.parse(sessionStorage.getItem(OPENED_KEY) ?? "{}");
    sessionStorage.setItem(OPENED_KEY, JSON.stringify({ target, ms: Date.now() }));
    return last.target !== target || Date.now() - last.ms > LOOP_MS;
  }, false);
}

/** Replaces this page with the file. On a shared computer that would end the session. */
async function leaveFor(target: string): Promise<void> {
  if (isSharedComputer() || !isFirstTry(target)) return;
  const probe = () => fetch(target, { headers: { range: "bytes=0-0" }, cache: "no-store" });
  const isPlain = (await findMode()) === "cookie" && (await probe()).status !== 401;
  const address = isPlain ? target : await ticketAddress(target);
  if (address !== null) window.location.replace(address);
}

export default function FilePage() {
  const { t } = useTranslation();
  const [target] = useState(() => parseTarget(window.location.hash.slice(1)));
  const [name, setName] = useState<string | null>(null);
  const [error, setError] = useState<unknown>(target ? null : new ApiError({ code: "not_found", status: 404 }));
  useEffect(() => {
    const reload = () => window.location.reload();
    window.addEventListener("hashchange", reload);
    if (target) {
      fetchFirstByte(target)
        .then((found) => setName(found.name))
        .then(() => leaveFor(target))
        .catch(setError);
    }
    return () => window.removeEventListener("hashchange", reload);
  }, [target]);
  if (name === null && !error) return <Loading />;
  const isRefused = name === null && [403, 404].includes(toApiError(error).status ?? 0);
  return (
    <Frame title={t(name === null ? "file_page.failed" : "file_page.title")} subtitle={<bdi>{name}</bdi>}>
      <div className="lg-body">
        {isRefused ? (
          <div className="hf-note" data-tone="danger" role="alert">
            {t("file_page.refused")}
          </div>
        ) : (
          <ErrorNote error={error} {...(name === null ? { onRetry: () => window.location.reload() } : {})} />
        )}
        {target && name !== null ? <Open target={target} name={name} onError={setError} /> : null}
        <Button component="a" href="/" variant="default" size="md">
          {t("file_page.to_chat")}
        </Button>
      </div>
    </Frame>
  );
}

function Open({ target, name, onError }: { target: string; name: string; onError: (error: unknown) => void }) {
  const { t } = useTranslation();
  const isShown = /\.(pdf|png|jpe?g|gif|webp)$/i.test(name) && !target.includes("download=");
  const link = useFileLink({ target, name }, isShown ? "open" : "save", onError);
  return (
    <Button component="a" size="md" {...link}>
      {t(isShown ? "file_page.open" : "file_page.save")}
    </Button>
  );
}
