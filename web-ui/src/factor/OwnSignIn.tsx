// How one signs in, in the preferences: the second factor, and the password where it is kept here.
import { Button } from "@mantine/core";
import { type ReactNode, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { demandFactor } from "../api/session";
import { CodeField } from "../entry/CodeField";
import { useSubmit } from "../login/fields";
import { ErrorNote, Loading } from "../ui/feedback";
import { useAnswer } from "./answer";
import { Clock, Codes, type Whose } from "./Codes";
import * as calls from "./calls";
import { Enrol } from "./Enrol";

/** With so few recovery codes left it is time for new ones. */
const FEW_CODES = 3;

type Step = "enrol" | "renew" | "end" | calls.Made | null;

/** `children` gives the form that changes the password. */
export function OwnSignIn({ whose, children }: { whose: Whose; children: (withCode: boolean) => ReactNode }) {
  const { t } = useTranslation();
  const { data: way, error, ask } = useAnswer(calls.way);
  const [step, setStep] = useState<Step>(null);
  const heading = useRef<HTMLHeadingElement>(null);
  if (error) return <ErrorNote error={error} onRetry={ask} />;
  if (!way) return <Loading />;
  if (way.by_provider) return <div className="hf-note">{t("factor.by_provider", { name: way.directory_name })}</div>;
  const go = (next: Step) => {
    // The button that was pressed goes away.
    heading.current?.focus();
    setStep(next);
  };
  const done = () => ask().then(() => go(null));
  const end = (code: string) => calls.end(code).then(way.second_factor_demanded ? demandFactor : done);
  const cancel = (
    <Button variant="default" onClick={() => go(null)}>
      {t("common.cancel")}
    </Button>
  );
  return (
    <div className="hf-stack fa-part">
      <h3 ref={heading} tabIndex={-1}>
        {t("factor.title")}
      </h3>
      {step === null ? (
        <>
          <Standing way={way} onStep={go} />
          <h3>{t("login.password")}</h3>
          {way.directory_id ? (
            <p>{t("factor.in_directory", { name: way.directory_name })}</p>
          ) : (
            children(way.second_factor)
          )}
        </>
      ) : step === "enrol" ? (
        <Enrol onMade={go} onExists={done}>
          {cancel}
        </Enrol>
      ) : step === "renew" ? (
        <WithCode what="renew" act={(code) => calls.newCodes(code).then(go)} cancel={cancel} />
      ) : step === "end" ? (
        <WithCode what={way.second_factor_demanded ? "move" : "end"} act={end} cancel={cancel} />
      ) : (
        <Codes made={step} whose={whose} onDone={done} />
      )}
    </div>
  );
}

function Standing({ way, onStep }: { way: calls.Way; onStep: (step: Step) => void }) {
  const { t } = useTranslation();
  if (!way.second_factor) {
    return (
      <>
        <p>{t("factor.is_off")}</p>
        <div>
          <Button onClick={() => onStep("enrol")}>{t("factor.set_up")}</Button>
        </div>
      </>
    );
  }
  const few = way.recovery_codes_left <= FEW_CODES;
  return (
    <>
      <div className="hf-note" data-tone={few ? "warn" : undefined}>
        <div>{t("factor.is_on")}</div>
        {t("factor.left", { count: way.recovery_codes_left })} {few ? t("factor.few") : null}
      </div>
      <Clock seconds={way.clock_offset_seconds} />
      <div className="hf-row">
        <Button variant="default" onClick={() => onStep("renew")}>
          {t("factor.renew")}
        </Button>
        <Button variant="default" onClick={() => onStep("end")}>
          {t(way.second_factor_demanded ? "factor.move" : "factor.end")}
        </Button>
      </div>
    </>
  );
}

/** What only whoever has the factor may do to it. */
function WithCode(props: { what: "renew" | "end" | "move"; act: (code: string) => Promise<void>; cancel: ReactNode }) {
  const { t } = useTranslation();
  const [code, setCode] = useState("");
  const { busy, error, submit } = useSubmit(() => props.act(code));
  return (
    <form className="hf-stack" onSubmit={submit}>
      <p>{t(`factor.${props.what}_hint`)}</p>
      <CodeField value={code} onChange={setCode} error={error} />
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        {props.cancel}
        <Button type="submit" loading={busy} {...(props.what === "end" ? { color: "red" } : {})}>
          {t(`factor.${props.what}`)}
        </Button>
      </div>
    </form>
  );
}
