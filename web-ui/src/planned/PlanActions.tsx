// The buttons of a scheduled message or reminder, and the dialogs that they open.
import { Button } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../api/errors";
import { useMayReply } from "../marks/announcements";
import { useLive } from "../store/live";
import { channelOf } from "../store/place";
import { may } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { copyText, ErrorNote } from "../ui/feedback";
import { end, type Plan, reschedule, sendNow } from "./calls";
import { EditPlan } from "./EditPlan";
import { forget } from "./held";
import { When } from "./When";

type Dialog = "edit" | "time" | "delete" | null;

export function PlanActions({ plan }: { plan: Plan }) {
  const { t } = useTranslation();
  const entry = useLive((state) => state.channels[channelOf(plan)]);
  const [dialog, setDialog] = useState<Dialog>(null);
  const [busy, setBusy] = useState(false);
  const [copied, setCopied] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const opener = useRef<HTMLButtonElement | null>(null);
  /** What takes the focus when the row goes. */
  const heir = useRef<HTMLElement | null>(null);
  const isReminder = plan.seq != null;
  const mayReply = useMayReply(channelOf(plan));
  const writes = entry !== undefined && (plan.root ? mayReply : may(entry, "write"));
  const timeLabel = t(isReminder && plan.due ? "planned.snooze" : "planned.reschedule");

  const close = () => {
    setDialog(null);
    opener.current?.focus();
  };
  const leave = () => {
    heir.current?.focus();
    forget(plan.id);
  };
  const run = (request: () => Promise<unknown>) => {
    setBusy(true);
    setError(null);
    request()
      .then(leave, setError)
      .finally(() => setBusy(false));
  };
  const remove = () =>
    end(plan.id).catch((cause) => {
      // For a message this must be said: it may have been sent a moment ago.
      if (!isReminder || toApiError(cause).code !== "plan_not_found") throw cause;
    });
  const button = (label: string, act: () => void, color?: string) => (
    <Button
      size="compact-sm"
      variant="subtle"
      {...(color ? { color } : {})}
      onClick={({ currentTarget: pressed }) => {
        opener.current = pressed;
        heir.current =
          pressed.closest(".ch-bottom")?.querySelector("textarea") ??
          pressed.closest('[role="dialog"], [data-pane], main');
        if (!busy) act();
      }}
    >
      {label}
    </Button>
  );
  return (
    <>
      <div className="pl-actions">
        {isReminder ? (
          <>
            {button(t(plan.due ? "planned.done" : "planned.cancel"), () => run(remove))}
            {button(timeLabel, () => setDialog("time"))}
          </>
        ) : (
          <>
            {writes ? button(t("planned.send_now"), () => run(() => sendNow(plan.id))) : null}
            {button(t("planned.edit"), () => setDialog("edit"))}
            {writes ? button(timeLabel, () => setDialog("time")) : null}
            {plan.due && plan.body
              ? button(t(copied ? "common.copied" : "chat.copy_text"), () => void copyText(plan.body).then(setCopied))
              : null}
            {button(t("planned.delete"), () => setDialog("delete"), "red")}
          </>
        )}
      </div>
      <ErrorNote error={error} />
      {dialog === "edit" ? <EditPlan plan={plan} onClose={close} /> : null}
      {dialog === "time" ? (
        <When
          title={timeLabel}
          initialMs={plan.due ? undefined : plan.at_ms}
          onChoose={(atMs) => reschedule(plan.id, atMs)}
          onClose={close}
        />
      ) : null}
      <Confirm
        opened={dialog === "delete"}
        title={t("planned.delete_title")}
        text={t("planned.delete_text")}
        confirm={t("planned.delete")}
        onClose={close}
        onConfirm={() => remove().then(leave)}
      />
    </>
  );
}
