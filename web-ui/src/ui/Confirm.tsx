// Asks before something that cannot simply be undone, naming its consequence. Stays open with the error when it fails.
import { Button, Modal } from "@mantine/core";
import { type ReactNode, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "./feedback";

export function Confirm({
  opened,
  title,
  text,
  confirm,
  calm = false,
  onConfirm,
  onClose,
}: {
  opened: boolean;
  title: string;
  text: ReactNode;
  confirm: string;
  /** Nothing is lost by it: the question is only whether it is meant. */
  calm?: boolean;
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  // While it fades out it still says what it asked.
  const held = useRef({ title, text, confirm });
  if (opened) held.current = { title, text, confirm };
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const close = () => {
    setError(null);
    onClose();
  };
  const act = () => {
    setBusy(true);
    setError(null);
    onConfirm()
      .then(close, setError)
      .finally(() => setBusy(false));
  };
  return (
    <Modal
      opened={opened}
      onClose={close}
      title={held.current.title}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <div className="hf-stack">
        <div>{held.current.text}</div>
        <ErrorNote error={error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={close} data-autofocus={calm ? undefined : true}>
            {t("common.cancel")}
          </Button>
          <Button {...(calm ? { "data-autofocus": true } : { color: "red" })} loading={busy} onClick={act}>
            {held.current.confirm}
          </Button>
        </div>
      </div>
    </Modal>
  );
}
