// One's own files in all conversations, how much room they take, and the way to get rid of them.
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../../api/types";
import { useTitles } from "../../chat/names";
import { useGo, useView } from "../../chat/router";
import { bytes, limit } from "../../i18n/bytes";
import { useLive, useStore } from "../../store/live";
import { channelOf } from "../../store/place";
import { Confirm } from "../../ui/Confirm";
import { ErrorNote } from "../../ui/feedback";
import { rules } from "../calls";
import { Icon } from "../icons";
import { ownBytes } from "./calls";
import { kindIn } from "./items";
import { List } from "./List";
import { useListed } from "./listed";
import { ShowButton } from "./place";

export function OwnFiles() {
  const { t } = useTranslation();
  const go = useGo();
  const store = useStore();
  const queries = useQueryClient();
  const titles = useTitles();
  const channels = useLive((state) => state.channels);
  const { q, picture } = useView();
  const kind = kindIn(q);
  const listed = useListed(null, kind);
  const [asked, setAsked] = useState<Message | null>(null);
  const box = useRef<HTMLElement>(null);
  /** Where the keyboard goes on after the question; what is deleted has taken its button along. */
  const pressed = useRef<HTMLElement | null>(null);
  const remove = async () => {
    if (!asked) return;
    await store.remove(asked);
    if (picture) go.picture(undefined);
    await queries.invalidateQueries({ queryKey: ["files"] });
    pressed.current = null;
  };
  const close = () => {
    setAsked(null);
    (pressed.current ?? box.current)?.focus();
  };
  const acts = (message: Message, name: string) => {
    const label = t("listed.delete", { name });
    return (
      <>
        <ShowButton message={message} name={name} />
        <button
          type="button"
          className="fi-button"
          aria-label={label}
          title={label}
          onClick={(event) => {
            pressed.current = event.currentTarget;
            setAsked(message);
          }}
        >
          <Icon name="trash" size={17} />
        </button>
      </>
    );
  };
  return (
    <section className="fl-own" ref={box} tabIndex={-1} aria-label={t("nav.files")}>
      <Room />
      <List
        listed={listed}
        kind={kind}
        onKind={(next) => go.dialog("files", { q: next ?? undefined })}
        empty={t("listed.none_own")}
        isReachable={(message) => channels[channelOf(message)] !== undefined}
        about={(message) => {
          const entry = channels[channelOf(message)];
          return entry ? titles(entry) : t("listed.left");
        }}
        acts={acts}
      />
      {asked ? (
        <Confirm
          opened
          title={t("chat.delete_title")}
          text={t("listed.delete_hint")}
          confirm={t("chat.delete")}
          onClose={close}
          onConfirm={remove}
        />
      ) : null}
    </section>
  );
}

/** How much of what one may have is used. */
function Room() {
  const { t } = useTranslation();
  const used = useQuery({ queryKey: ["files", "used"], queryFn: ownBytes, staleTime: 0 });
  const allowed = useQuery({ queryKey: ["files", "rules"], queryFn: rules });
  const max = allowed.data?.person_bytes_max ?? 0;
  const error = used.error ?? allowed.error;
  if (error) return <ErrorNote error={error} onRetry={() => void Promise.all([used.refetch(), allowed.refetch()])} />;
  const known = used.data !== undefined && allowed.data !== undefined;
  const text = !known
    ? t("listed.adding_up")
    : max > 0
      ? t("listed.used_of", { used: bytes(used.data), max: limit(max) })
      : t("listed.used", { used: bytes(used.data) });
  return (
    <div className="fl-room">
      <p role="status">{text}</p>
      {known && max > 0 ? <progress max={max} value={Math.min(max, used.data)} aria-hidden="true" /> : null}
    </div>
  );
}
