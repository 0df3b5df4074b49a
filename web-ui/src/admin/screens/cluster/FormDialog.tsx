// A dialog with a few fields that are saved together. It stays open with the error when that fails.
import { Button, Modal } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { useAct } from "../../reading";

export function FormDialog({
  title,
  onSave,
  onClose,
  children,
}: {
  title: string;
  onSave: () => Promise<unknown>;
  onClose: () => void;
  children: ReactNode;
}) {
  const { t } = useTranslation();
  const save = useAct<void, unknown>(onSave, [], onClose);
  return (
    <Modal opened onClose={onClose} title={title} closeButtonProps={{ "aria-label": t("common.close") }}>
      <form
        className="hf-stack"
        onSubmit={(event) => {
          event.preventDefault();
          save.mutate();
        }}
      >
        {children}
        <ErrorNote error={save.error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose}>
            {t("common.cancel")}
          </Button>
          <Button type="submit" loading={save.isPending}>
            {t("common.save")}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
