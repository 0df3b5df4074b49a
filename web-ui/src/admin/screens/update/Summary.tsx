// How updates stand, in one word and one sentence, with the one thing to do.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useAccess } from "../../access";
import type { Tone } from "../../ui/State";
import { Headline } from "./Headline";
import { useNameOf } from "./machines";
import { isHalfWay, type Machine, type Next } from "./plan";

/** What the page says: the next step, or how far a pair has come with it. */
const TONES = {
  idle: "good",
  accept: "work",
  release: "work",
  ready: "work",
  half: "warn",
  watch: "work",
  protection: "work",
  answer: "warn",
  blocked: "warn",
  give: "warn",
  by_hand: "warn",
  mend: "bad",
} as const satisfies Record<string, Tone>;

export type Dialog = "begin" | "back" | "accept";

export function Summary({
  now,
  machines,
  isGoingOn,
  onAsk,
}: {
  now: Next;
  machines: readonly Machine[];
  /** This page goes on with it by itself. */
  isGoingOn: boolean;
  /** Opens a dialog; nothing for those who only look. */
  onAsk: ((dialog: Dialog) => void) | null;
}) {
  const { t } = useTranslation();
  const nameOf = useNameOf();
  const named = "machine" in now ? now.machine : "machines" in now ? now.machines[0] : undefined;
  const { server } = useAccess();
  const runs = machines.find(({ isActive }) => isActive)?.update?.version ?? server.version;
  const before = machines.find(({ update }) => update?.before)?.update?.before ?? "";
  const words = {
    machine: named ? nameOf(named) : "",
    version: "version" in now ? now.version : runs,
    before,
    runs: named?.update?.version ?? runs,
  };
  const said = now.step === "begin" ? (isHalfWay(machines) ? "half" : "ready") : now.step;
  const text = said === "idle" || said === "accept" ? (machines.length > 1 ? "text_pair" : "text") : "text";
  const isElsewhere = said === "idle" && machines.every(({ update }) => update?.installed !== "managed");
  const isLast = machines.every((machine) => machine === named || machine.update?.version === words.version);
  const begins = now.step === "begin" || now.step === "mend";
  const advice = t(
    isGoingOn && now.step !== "mend"
      ? "update.by_itself"
      : isElsewhere
        ? "update.now.by_hand.act"
        : `update.now.${said}.act`,
    words,
  );
  return (
    <Headline
      tone={TONES[said]}
      name={t(`update.now.${said}.name`)}
      sentence={t(`update.now.${said}.${text}` as "update.now.idle.text", words)}
      advice={now.step === "watch" && !isGoingOn && !isLast ? `${advice} ${t("update.then")}` : advice}
    >
      {onAsk && !isGoingOn && now.step !== "watch" ? (
        <div className="hf-row up-wrap">
          {begins ? (
            <Button onClick={() => onAsk("begin")}>
              {t(said === "half" ? "update.go_on" : said === "mend" ? "update.again" : "update.begin", words)}
            </Button>
          ) : null}
          {now.step === "accept" || now.step === "release" ? (
            <Button onClick={() => onAsk("accept")}>
              {t(now.step === "accept" ? "update.accept.open" : "update.release")}
            </Button>
          ) : null}
          {before ? (
            <Button variant="default" onClick={() => onAsk("back")}>
              {t("update.back.open", { version: before })}
            </Button>
          ) : null}
        </div>
      ) : null}
    </Headline>
  );
}
