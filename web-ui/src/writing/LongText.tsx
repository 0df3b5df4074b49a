// Sends a text that is too long for a message as a file.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { timedName } from "../files/pasted";
import { useSubmit } from "../login/fields";
import { useStore } from "../store/live";
import { ErrorNote } from "../ui/feedback";
import { withMentions } from "./paste/inline";

interface Props {
  channelId: string;
  text: string;
  onText: (text: string) => void;
  disabled: boolean;
  /** The text is now one of the message's files. */
  onAttached: () => void;
}

export function LongText({ channelId, text, onText, disabled, onAttached }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const { busy, error, submit } = useSubmit(async () => {
    const name = `${timedName(t("writing.long_name"), new Date())}.txt`;
    await (await store.uploads()).add(channelId, [new File([text], name, { type: "text/plain" })]);
    // If the file is refused, the tray says why and the text stays.
    if (store.attached(channelId).files.some((file) => file.name === name)) onAttached();
  });
  const restored = withMentions(text);
  return (
    <div className="wr-unreached">
      {restored === text ? null : (
        <div className="wr-unreached-line">
          {t("writing.long_protected")}
          <Button size="compact-sm" variant="default" onClick={() => onText(restored)}>
            {t("writing.long_restore")}
          </Button>
        </div>
      )}
      <div className="wr-unreached-line">
        {t("writing.long")}
        <Button size="compact-sm" variant="default" loading={busy} disabled={disabled} onClick={() => submit()}>
          {t("writing.long_send")}
        </Button>
        <ErrorNote error={error} />
      </div>
    </div>
  );
}
