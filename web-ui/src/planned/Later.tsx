// Schedules what is in the message box: the text, and everything that waits to go with it.
import { useRef } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../api/errors";
import { isSlashed, loadSlash } from "../slash/load";
import { useStore } from "../store/live";
import { Icon } from "../ui/icons";
import { plan } from "./calls";
import { remember } from "./held";
import { When } from "./When";

export function LaterButton({ onClick }: { onClick: () => void }) {
  const { t } = useTranslation();
  const label = t("planned.later");
  return (
    <button type="button" className="pl-later" aria-label={label} title={label} onClick={onClick}>
      <Icon name="clock" size={17} />
    </button>
  );
}

interface Props {
  channelId: string;
  text: string;
  onDone: () => void;
  onClose: () => void;
}

export function Later({ channelId, text, onDone, onClose }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const closed = useRef(false);
  const schedule = async (at_ms: number) => {
    const { files, beside } = store.attached(channelId);
    // It would be posted as text, for everybody to read.
    if (files.length === 0 && isSlashed(text) && (await (await loadSlash()).isCommand(text))) {
      throw new ApiError({ code: "command_not_schedulable" });
    }
    const uploads = files.length > 0 ? await (await store.uploads()).finished(files) : [];
    // Closing the dialog while files upload cancels it.
    if (closed.current) return;
    remember(await plan(channelId, { at_ms, body: text, ...beside, ...(files.length > 0 ? { files: uploads } : {}) }));
    onDone();
  };
  const close = () => {
    if (!closed.current) onClose();
    closed.current = true;
  };
  return <When title={t("planned.later")} onChoose={schedule} onClose={close} />;
}
