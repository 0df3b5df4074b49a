// Questions before something about a program cannot be undone: another secret, and its end.
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";

interface Props {
  asking: string | null;
  name: string;
  /** What ends with it. */
  hint: string;
  onClose: () => void;
  onSecret: () => Promise<void>;
  onEnd: () => Promise<void>;
}

export function Asked({ asking, name, hint, onClose, onSecret, onEnd }: Props) {
  const { t } = useTranslation();
  return (
    <>
      <Confirm
        opened={asking === "secret"}
        title={t("programs.new_secret_ask", { name })}
        text={t("programs.new_secret_hint")}
        confirm={t("programs.new_secret")}
        onClose={onClose}
        onConfirm={onSecret}
      />
      <Confirm
        opened={asking === "end"}
        title={t("webhooks.end_ask", { name })}
        text={hint}
        confirm={t("webhooks.end")}
        onClose={onClose}
        onConfirm={onEnd}
      />
    </>
  );
}
