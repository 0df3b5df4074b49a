// Removes somebody from a channel for a time.
import { Button, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSubmit } from "../login/fields";
import { ErrorNote } from "../ui/feedback";
import { suspend } from "./calls";
import { KEPT_OUT } from "./durations";
import { Length } from "./Length";

interface Props {
  channelId: string;
  userId: string;
  name: string;
  title: string;
  onClose: () => void;
}

export function Suspend({ channelId, userId, name, title, onClose }: Props) {
  const { t } = useTranslation();
  const [seconds, setSeconds] = useState<number>(KEPT_OUT[1]);
  const { busy, error, submit } = useSubmit(async () => {
    await suspend(channelId, userId, seconds);
    onClose();
  });
  return (
    <Modal
      opened
      onClose={onClose}
      title={t("moderation.suspend_title", { name, channel: title })}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <form className="hf-stack" onSubmit={submit}>
        <p className="hf-dim">{t("moderation.suspend_hint")}</p>
        <Length label={t("moderation.how_long")} options={KEPT_OUT} value={seconds} onChange={setSeconds} />
        <ErrorNote error={error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose} data-autofocus>
            {t("common.cancel")}
          </Button>
          <Button type="submit" color="red" loading={busy}>
            {t("moderation.suspend_confirm")}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
