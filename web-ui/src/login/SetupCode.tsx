// Asks for the setup code, when the page was opened without a valid setup link.
import { Button, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import type { ApiError } from "../api/errors";
import { ErrorNote } from "../ui/feedback";
import { Frame } from "./Frame";
import { useSubmit } from "./fields";

/** The code or token in what was typed or pasted, which may be the whole link. */
function secretOf(typed: string): string {
  const text = typed.normalize("NFKC");
  return text.slice(text.indexOf("#") + 1).replace(/[^\w-]/g, "");
}

/** `refusal` is why the link in the address bar was not accepted. */
export function SetupCode({ refusal, onAccepted }: { refusal: ApiError | null; onAccepted: (code: string) => void }) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState("");
  const [tried, setTried] = useState(false);
  const [missing, setMissing] = useState(false);
  const { busy, error, submit } = useSubmit(async () => {
    const code = secretOf(typed);
    setMissing(code === "");
    if (code === "") return;
    setTried(true);
    await calls.setupCheck(code);
    onAccepted(code);
  });
  const problem = tried ? error : refusal;
  const wrong = problem?.code === "setup_token_invalid";
  const locked = problem?.code === "setup_locked";
  return (
    <Frame title={t("setup.title")} subtitle={t("setup.code_hint")}>
      <form onSubmit={submit} noValidate>
        {locked || (wrong && !tried) ? (
          <div className="hf-note" data-tone="warn" role="alert">
            {t(locked ? "setup.locked" : "setup.bad_link")}
          </div>
        ) : null}
        {problem && !wrong && !locked ? <ErrorNote error={problem} /> : null}
        <TextInput
          label={t("setup.code")}
          description={t("setup.code_form")}
          size="md"
          autoFocus
          autoComplete="off"
          autoCapitalize="characters"
          spellCheck={false}
          value={typed}
          error={missing ? t("setup.code_missing") : wrong && tried ? t("setup.code_wrong") : undefined}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button type="submit" loading={busy}>
          {t("common.next")}
        </Button>
        <div>
          <small className="hf-dim">{t("setup.code_lost")}</small>
          <code className="hf-code">holdfast init --link</code>
        </div>
      </form>
    </Frame>
  );
}
