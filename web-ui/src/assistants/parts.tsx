// Small pieces that the screens of this folder share.
import type { ComponentProps } from "react";
import { useTranslation } from "react-i18next";
import { Drawing } from "../ui/icons";
import type { AiLine } from "./calls";

const PATHS = {
  ai: "M10 5l2 6 6 2-6 2-2 6-2-6-6-2 6-2zM19 3v4M17 5h4",
  desk: "M4 13v-1a8 8 0 0 1 16 0v1M4 13h3v5H4zM17 13h3v5h-3zM19 18c0 2-3 3-6 3",
  translate: "M3 6h11M8.5 3.5V6M12 6c-1 4.5-4 7.5-8 9M5.5 9c1 2 3 4 5.5 5M12.5 21l4.25-10L21 21M14 18h5.5",
  stop: "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18zM9.5 9.5h5v5h-5zM11.2 11.2h1.6v1.6h-1.6z",
  knowledge: "M12 6c-2-1.5-5-2-9-2v14c4 0 7 .5 9 2 2-1.5 5-2 9-2V4c-4 0-7 .5-9 2zM12 6v14",
} as const;

export function AiIcon({ name, size = 16 }: { name: keyof typeof PATHS; size?: number }) {
  return <Drawing path={PATHS[name]} size={size} />;
}

export function TextButton(props: ComponentProps<"button">) {
  return <button type="button" className="as-button" {...props} />;
}

export function Progress({ of, onStop }: { of: Pick<AiLine, "state" | "read_percent">; onStop: () => void }) {
  const { state, read_percent: percent } = of;
  const { t } = useTranslation();
  if (state === "ended") return null;
  return (
    <>
      <span className="ch-typing-dots" aria-hidden="true">
        <i />
        <i />
        <i />
      </span>
      <span role="status">{percent == null ? t(`assistant.state.${state}`) : t("assistant.reading", { percent })}</span>
      <TextButton onClick={onStop}>
        <AiIcon name="stop" />
        {t("assistant.stop")}
      </TextButton>
    </>
  );
}

/** Text that the server has not checked yet is never rendered as Markdown. Screen readers wait for the final text. */
export function PartialText({ text }: { text: string }) {
  return (
    <div className="ch-body" aria-live="off">
      <p dir="auto">{text}</p>
    </div>
  );
}
