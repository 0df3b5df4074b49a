// A dialog with what stands in it below each other.
import { Modal } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";

export function Dialog({
  title,
  onClose,
  firm = false,
  children,
}: {
  title: string;
  onClose: () => void;
  /** A click beside it must not take away what is in it. */
  firm?: boolean;
  children: ReactNode;
}) {
  const { t } = useTranslation();
  return (
    <Modal
      opened
      size="lg"
      title={title}
      onClose={onClose}
      closeOnClickOutside={!firm}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <div className="hf-stack">{children}</div>
    </Modal>
  );
}
