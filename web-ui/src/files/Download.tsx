// Saves a file. Whether it can be had now is asked first: a browser that leaves for an error would leave the conversation.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { MessageFile } from "../api/types";
import type { Place } from "../store/place";
import { download } from "./access/open";
import { look, targetOf } from "./calls";
import { Icon } from "./icons";

export function Download({
  place,
  file,
  onError,
}: {
  place: Place;
  file: MessageFile;
  onError: (error: unknown) => void;
}) {
  const { t } = useTranslation();
  const [busy, setBusy] = useState(false);
  const save = async () => {
    setBusy(true);
    onError(null);
    try {
      await look(place, file);
      await download({ ...file, target: targetOf(place, file, { download: true }) }, true);
    } catch (cause) {
      onError(cause);
    } finally {
      setBusy(false);
    }
  };
  const label = t("files.download", { name: file.name });
  return (
    <button type="button" className="fi-button" aria-label={label} title={label} disabled={busy} onClick={save}>
      <Icon name="download" size={17} />
    </button>
  );
}
