// A message that the server has not confirmed: shown at once, and kept with retry and delete when it did not get through.
import { UnstyledButton } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useFiles } from "../files/load";
import { useLive, useStore } from "../store/live";
import { blockerOf } from "../store/sender";
import type { OutboxItem } from "../store/state";
import { useErrorText } from "../ui/error-text";
import { Icon } from "../ui/icons";
import { Body, MessageHead } from "./MessageRow";
import { usePersonName } from "./names";

export function OutboxRow({ item }: { item: OutboxItem }) {
  const { t } = useTranslation();
  const store = useStore();
  const errorText = useErrorText();
  const me = useLive((state) => state.me);
  const name = usePersonName(me);
  const files = useFiles();
  const { change, forward } = item.origin ?? {};
  const kind = change ? (change.deleted_ms == null ? "edit" : "deletion") : forward ? "forward" : null;
  const blocker = useLive((state) => (item.status === "sending" ? blockerOf(state.outbox, item) : undefined));
  const failed = item.status === "failed";
  const reason = errorText({ code: item.code ?? "internal" });
  return (
    <article className="ch-msg" data-row="" data-unsent={item.status} tabIndex={-1} aria-label={name}>
      <MessageHead id={me.id} name={name} atMs={item.created_ms} grouped={false}>
        {kind ? <span className="hf-dim">{t(`chat.unsent_${kind}`)}</span> : null}
        <Body message={{ body: item.body, edited_ms: null }} />
        {item.beside?.poll?.options.map((option) => (
          <div key={option} className="hf-dim" dir="auto">
            {option}
          </div>
        ))}
        {item.files && files ? <files.OutboxFiles item={item} /> : null}
        <div className="ch-mark" data-failed={failed || undefined}>
          <Icon name={failed ? "alert" : "clock"} size={14} />
          <span>
            {item.status === "sending"
              ? t(blocker?.files ? "chat.behind_upload" : "chat.sending")
              : failed
                ? t("chat.failed", { reason })
                : item.code === null || item.code === "network"
                  ? t("chat.waiting")
                  : t("chat.waiting_for", { reason })}
          </span>
          {item.status === "sending" ? null : (
            <UnstyledButton className="ch-link" onClick={() => store.retry(item)}>
              {t("chat.retry_send")}
            </UnstyledButton>
          )}
          {blocker?.files ? (
            <UnstyledButton className="ch-link" onClick={() => store.letPass(blocker)}>
              {t("chat.send_first")}
            </UnstyledButton>
          ) : null}
          {item.status === "sending" && !item.files && !blocker?.files ? null : (
            <UnstyledButton className="ch-link" onClick={() => store.discard(item)}>
              {t("chat.discard")}
            </UnstyledButton>
          )}
        </div>
      </MessageHead>
    </article>
  );
}
