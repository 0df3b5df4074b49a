// Setting up a second factor: the secret goes into an app, and counts once that app has given a right code.
import { Button, TextInput } from "@mantine/core";
import { type ReactNode, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../api/errors";
import { useSubmit } from "../login/fields";
import { CopyButton, ErrorNote, Loading } from "../ui/feedback";
import { drawQr, Qr } from "../ui/qr";
import { useAnswer } from "./answer";
import * as calls from "./calls";

interface Props {
  onMade: (made: calls.Made) => void;
  /** It was set up meanwhile, in another tab. */
  onExists: () => void;
  /** Beside the button. */
  children: ReactNode;
}

export function Enrol({ onMade, onExists, children }: Props) {
  const { t } = useTranslation();
  const secret = useAnswer(calls.secret);
  const [code, setCode] = useState("");
  const { busy, error, submit } = useSubmit(async () => {
    if (secret.data) onMade(await calls.enrol(secret.data.secret, code));
  });
  const wrong = error?.code === "second_factor_wrong";
  if (toApiError(error ?? secret.error).code === "second_factor_exists") {
    return (
      <div className="hf-stack">
        <div className="hf-note" role="alert">
          {t("factor.exists")}
        </div>
        <Button onClick={onExists}>{t("common.next")}</Button>
      </div>
    );
  }
  return (
    <form className="hf-stack" onSubmit={submit}>
      <p>{t("factor.scan")}</p>
      {secret.data ? <Shown {...secret.data} /> : secret.error ? null : <Loading />}
      <ErrorNote error={secret.error} onRetry={secret.ask} />
      <TextInput
        label={t("entry.code")}
        description={t("factor.test_hint")}
        inputMode="numeric"
        autoComplete="one-time-code"
        required
        withAsterisk={false}
        value={code}
        error={wrong ? <span role="alert">{t("factor.test_wrong")}</span> : undefined}
        onChange={(event) => setCode(event.currentTarget.value)}
      />
      <ErrorNote error={wrong ? null : error} />
      <div className="hf-row" data-end>
        {children}
        <Button type="submit" loading={busy} disabled={!secret.data}>
          {t("factor.turn_on")}
        </Button>
      </div>
    </form>
  );
}

function Shown({ secret, uri }: calls.Secret) {
  const { t } = useTranslation();
  const drawing = useMemo(() => drawQr(uri), [uri]);
  return (
    <div className="fa-secret">
      <Qr drawing={drawing} label={t("factor.qr")} />
      <div>
        <p className="hf-dim">{t("factor.by_hand")}</p>
        <code className="hf-code">{secret.match(/.{1,4}/g)?.join(" ")}</code>
        <CopyButton text={secret} label={t("factor.copy_key")} />
      </div>
    </div>
  );
}
