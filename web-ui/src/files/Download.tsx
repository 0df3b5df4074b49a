// Saves a file. Whether it can be had now is asked first: a browser that leaves for an error would leave the conversation.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { MessageFile } from "../api/types";
import type { Place } from "../store/place";
import { ticket } from "./address";
import { addressOf, look } from "./calls";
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
      const [known] = await Promise.all([ticket(), look(place, file)]);
      const link = document.createElement("a");
      link.href = addressOf(place, file, known, { download: true });
      link.download = file.name;
      link.click();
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
