// The buttons below a bot's message, and what became of the user's last press.
import { Button, type ButtonProps, Modal } from "@mantine/core";
import { useInViewport } from "@mantine/hooks";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ApiError } from "../api/errors";
import type { Message } from "../api/types";
import { useNames } from "../chat/names";
import { useLive, useStore } from "../store/live";
import { channelOf } from "../store/place";
import { ErrorNote } from "../ui/feedback";
import { type Actions, actionsOf, type ButtonDefinition, type PressStatus } from "./definition";
import { PressForm } from "./PressForm";
import { useDrafts } from "./use-drafts";
import { usePress } from "./use-press";

const LOOKS: Record<string, ButtonProps> = {
  primary: { variant: "filled" },
  danger: { variant: "filled", color: "red" },
};
/** More people than this are not named. */
const NAMED_MAX = 3;

export function MessageButtons({ message }: { message: Message }) {
  const { t } = useTranslation();
  const drafts = useDrafts(message.id);
  const { ref, inViewport } = useInViewport();
  const actions = actionsOf(message);
  const { status, press, error, clearRefusal, isSending } = usePress(message, inViewport);
  /** The open form, with the version of the message that the user saw. */
  const [form, setForm] = useState<{ button: ButtonDefinition; version: number } | null>(null);
  const isAllowed = useLive(({ me }) => actions.user_ids?.includes(me.id) ?? true);
  const isArchived = useLive(({ channels }) => channels[channelOf(message)]?.channel.archived ?? true);
  const isOff = !isAllowed || isArchived || isSending || Boolean(status?.pending || status?.bot_unavailable);
  const { version } = message;
  const choose = (button: ButtonDefinition) => {
    clearRefusal();
    if (button.fields?.length) setForm({ button, version });
    else press({ button_id: button.id, values: {}, version });
  };
  const mine = status?.mine;
  const entriesOf = (id: string) =>
    drafts.get(id) ?? (mine?.button_id === id && mine.state !== "done" ? mine.values : {});
  const isErrorObsolete =
    error?.code === "press_pending" ? !status?.pending : error?.retryable && actions.buttons.length === 0;
  return (
    <div className="bu-card" ref={ref}>
      <div className="bu-row">
        {actions.buttons.map((button) => (
          <Button
            key={button.id}
            variant="default"
            {...LOOKS[button.style ?? ""]}
            // A disabled button would lose the keyboard focus.
            aria-disabled={isOff}
            data-disabled={isOff}
            // The second click of a double click could hit the message's next version.
            onClick={({ detail }) => !isOff && detail < 2 && choose(button)}
          >
            {button.label}
          </Button>
        ))}
      </div>
      {!isAllowed && actions.buttons.length > 0 ? <AllowedUsers ids={actions.user_ids ?? []} /> : null}
      <Outcome actions={actions} status={status} isSending={isSending} />
      {form ? (
        <Modal
          opened
          closeOnClickOutside={false}
          closeButtonProps={{ "aria-label": t("common.cancel") }}
          title={form.button.label}
          onClose={() => setForm(null)}
        >
          <PressForm
            fields={form.button.fields ?? []}
            initial={entriesOf(form.button.id)}
            onChange={(values) => drafts.set(form.button.id, values)}
            isSending={isSending}
            onSubmit={(values) =>
              press({ button_id: form.button.id, values, version: form.version }, () => setForm(null))
            }
            error={error && <PressError error={error} />}
          />
        </Modal>
      ) : isErrorObsolete ? null : (
        <PressError error={error} />
      )}
    </div>
  );
}

function AllowedUsers({ ids }: { ids: string[] }) {
  const { t } = useTranslation();
  const [store, nameOf] = [useStore(), useNames()];
  const isNamed = useLive(({ users }) => ids.length <= NAMED_MAX && ids.every((id) => users[id]));
  useEffect(() => store.needUsers(ids.slice(0, NAMED_MAX)), [store, ids]);
  const names = () => ids.map(nameOf).join(t("buttons.separator"));
  return <p>{isNamed ? t("buttons.only", { names: names() }) : t("buttons.errors.press_not_allowed")}</p>;
}

function Outcome({
  actions,
  status,
  isSending,
}: {
  actions: Actions;
  status: PressStatus | undefined;
  isSending: boolean;
}) {
  const { t } = useTranslation();
  const mine = isSending ? null : status?.mine;
  const isWaiting = mine?.state === "pending";
  const label = actions.buttons.find(({ id }) => id === mine?.button_id)?.label;
  const state = mine && t(`buttons.states.${mine.state}`);
  const lines = [
    isSending && t("buttons.sending"),
    !(mine?.state === "done" && mine.notice) && (label ? t("buttons.of", { label, state }) : state),
    mine?.notice && t("buttons.notice", { text: mine.notice }),
    status?.pending && !isWaiting && !isSending && t("buttons.errors.press_pending"),
    status?.bot_unavailable && (isWaiting || actions.buttons.length > 0) && t("buttons.errors.bot_unavailable"),
  ];
  return (
    <p role="status" data-state={mine?.state}>
      {lines.filter(Boolean).join("\n")}
    </p>
  );
}

function PressError({ error }: { error: ApiError | null }) {
  const { t } = useTranslation();
  if (!error?.retryable && error?.code !== "stale_version") return <ErrorNote error={error} />;
  return (
    <div className="hf-note" data-tone="danger" role="alert">
      {t(error.retryable ? "buttons.unconfirmed" : "buttons.changed")}
    </div>
  );
}
