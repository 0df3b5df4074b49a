// The buttons that add files to a message: from the device, its screen or its microphone, and on a phone from its camera.
import { useMediaQuery } from "@mantine/hooks";
import { type ComponentProps, type RefObject, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { TOUCH } from "../chat/text-field";
import { isEmbedded } from "../embed/mode";
import { type LiveStore, useStore } from "../store/live";
import { EditorDialog, RecorderDialog } from "./capture-dialogs";
import { type FileIcon, Icon } from "./icons";
import { setNotes } from "./notes";
import { timedName } from "./pasted";
import { canCaptureScreen, captureScreen } from "./screen";

export function addFiles(
  store: LiveStore,
  channelId: string,
  files: readonly File[],
  options = { isLocal: false },
): void {
  if (files.length > 0) void store.uploads().then((uploads) => uploads.add(channelId, files, options));
}

export function Choose({ channelId, area }: { channelId: string; area: RefObject<HTMLTextAreaElement | null> }) {
  const { t } = useTranslation();
  const touch = useMediaQuery(TOUCH, false, { getInitialValueInEffect: false });
  const store = useStore();
  const [image, setImage] = useState<File | undefined>();
  const [isRecording, setRecording] = useState(false);
  const add = (files: readonly File[], isLocal = false) => {
    addFiles(store, channelId, files, { isLocal });
    if (!touch) area.current?.focus();
  };
  const close = (edited?: File) => {
    setImage(undefined);
    setRecording(false);
    add(edited ? [edited] : [], true);
  };
  const capture = () =>
    captureScreen(timedName(t("capture.name"), new Date())).then(setImage, () =>
      setNotes(channelId, [{ code: "not_captured", name: "", count: 0, max: 0 }]),
    );
  return (
    <>
      <Pick icon="attach" label={t("files.add")} onFiles={add} multiple />
      {touch ? (
        <Pick icon="camera" label={t("files.photo")} onFiles={add} accept="image/*" capture="environment" />
      ) : null}
      {isEmbedded ? null : (
        <>
          {!touch && canCaptureScreen() ? (
            <IconButton icon="crop" label={t("capture.screenshot")} onClick={capture} />
          ) : (
            <Pick icon="crop" label={t("capture.choose")} onFiles={([file]) => setImage(file)} accept="image/*" />
          )}
          <IconButton icon="microphone" label={t("capture.record")} onClick={() => setRecording(true)} />
        </>
      )}
      {image ? <EditorDialog file={image} onClose={close} /> : null}
      {isRecording ? <RecorderDialog channelId={channelId} onClose={() => close()} /> : null}
    </>
  );
}

interface Face {
  icon: FileIcon;
  label: string;
}

function IconButton({ icon, label, onClick }: Face & { onClick: () => void }) {
  return (
    <button type="button" aria-label={label} title={label} onClick={onClick}>
      <Icon name={icon} size={18} />
    </button>
  );
}

function Pick({
  icon,
  label,
  onFiles,
  ...attributes
}: Face & { onFiles: (files: File[]) => void } & ComponentProps<"input">) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <IconButton icon={icon} label={label} onClick={() => input.current?.click()} />
      <input
        ref={input}
        type="file"
        hidden
        {...attributes}
        onChange={({ currentTarget }) => {
          onFiles([...(currentTarget.files ?? [])]);
          // The same file may be chosen again.
          currentTarget.value = "";
        }}
      />
    </>
  );
}
