// A dialog whose content is lost when it closes. While an element in it has `data-unsaved`, it asks first.
import { Button, Modal, type ModalProps } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";

export function DraftModal({ onClose, children, ...props }: ModalProps) {
  const { t } = useTranslation();
  const content = useRef<HTMLDivElement>(null);
  const [isAsking, setAsking] = useState(false);
  if (isAsking && !props.opened) setAsking(false);
  const close = () => (content.current?.querySelector("[data-unsaved]") ? setAsking(true) : onClose());
  return (
    <Modal
      {...props}
      onClose={close}
      closeOnClickOutside={false}
      closeButtonProps={{ "aria-label": t("common.cancel") }}
    >
      <div className="hf-stack" ref={content}>
        {isAsking ? (
          <div className="hf-note" data-tone="warn" role="alert">
            <span>{t("chat.unsaved")}</span>{" "}
            <Button
              variant="default"
              size="compact-sm"
              ref={(button) => button?.scrollIntoView({ block: "nearest" })}
              onClick={onClose}
            >
              {t("chat.discard_unsaved")}
            </Button>
          </div>
        ) : null}
        {children}
      </div>
    </Modal>
  );
}
