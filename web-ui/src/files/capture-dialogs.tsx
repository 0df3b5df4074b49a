// The frames of the image editor and the voice recorder, whose contents load on first use.
import { Modal } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useNav } from "../chat/nav";
import { partOf } from "../ui/part";

const useScreenshot = partOf(() => import("../screenshot/index"));
const useVoice = partOf(() => import("../voice/index"));

/** A stray click must not discard a drawing or a recording. */
function useFrame(onClose: () => void) {
  const { t } = useTranslation();
  return { opened: true, onClose, closeOnClickOutside: false, closeButtonProps: { "aria-label": t("common.cancel") } };
}

export function EditorDialog({ file, onClose }: { file: File; onClose: (edited?: File) => void }) {
  const { t } = useTranslation();
  const [part, until] = useScreenshot();
  return (
    <Modal {...useFrame(() => onClose())} size={1100} fullScreen={useNav().narrow} title={t("capture.editor")}>
      {part ? <part.Editor file={file} onDone={onClose} /> : until}
    </Modal>
  );
}

export function RecorderDialog(props: { channelId: string; onClose: () => void }) {
  const { t } = useTranslation();
  const [part, until] = useVoice();
  return (
    <Modal {...useFrame(props.onClose)} title={t("capture.voice")}>
      {part ? <part.Recorder {...props} /> : until}
    </Modal>
  );
}
