// In the message field: takes over what one writes on another device. What both have written is nobody's to drop: it says so, and asks.
import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { excerpt } from "../chat/excerpt";
import type { ImeGuard } from "../chat/ime";
import { useStore } from "../store/live";
import { Icon } from "../ui/icons";
import { keeperOf } from "./keeper";

interface Props {
  channelId: string;
  text: string;
  /** Shows a text that is kept already. */
  onText: (text: string) => void;
  area: RefObject<HTMLTextAreaElement | null>;
  ime: ImeGuard;
}

export function Alike({ channelId, text, onText, area, ime }: Props) {
  const { t } = useTranslation();
  const keeper = keeperOf(useStore());
  const [other, setOther] = useState<string | null>(null);
  const known = useRef(text);
  const take = useRef((_: string) => {});
  take.current = (next) => {
    known.current = next;
    onText(next);
  };
  useLayoutEffect(
    () =>
      keeper.open(channelId, {
        take: (next) => take.current(next),
        ask: setOther,
        isComposing: ime.isComposing,
      }),
    [keeper, channelId, ime],
  );
  useEffect(() => {
    if (text === known.current) return;
    known.current = text;
    keeper.typed(channelId);
  }, [keeper, channelId, text]);
  useEffect(() => {
    const leave = () => document.visibilityState === "hidden" && keeper.flush();
    document.addEventListener("visibilitychange", leave);
    return () => document.removeEventListener("visibilitychange", leave);
  }, [keeper]);

  if (other === null) return null;
  const decide = (next: string) => {
    keeper.replace(channelId, next);
    take.current(next);
    area.current?.focus();
  };
  return (
    <div className="dr-other" role="status">
      <span>
        {t("drafts.other")} <q dir="auto">{excerpt(other)}</q>
      </span>
      <button type="button" onClick={() => decide(`${text.trimEnd()}\n${other}`)}>
        {t("drafts.add")}
      </button>
      <button
        type="button"
        className="dr-drop"
        aria-label={t("drafts.drop")}
        title={t("drafts.drop")}
        onClick={() => decide(text)}
      >
        <Icon name="close" size={16} />
      </button>
    </div>
  );
}
