// The dialogs that the actions of a message open.
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useModeration } from "../moderation/load";
import { plan } from "../planned/calls";
import { usePlanned } from "../planned/load";
import { Earlier } from "./Earlier";
import { Forward } from "./Forward";
import { Readers } from "./ReadBy";

export type DialogName = "forward" | "earlier" | "readers" | "remind" | "report";

interface Props {
  name: DialogName;
  message: Message;
  onClose: () => void;
}

export function ActionDialog({ name, message, onClose }: Props) {
  const { t } = useTranslation();
  const planned = usePlanned();
  const moderation = useModeration();
  const { channel_id, seq } = message;
  switch (name) {
    case "forward":
      return <Forward message={message} onClose={onClose} />;
    case "earlier":
      return <Earlier message={message} onClose={onClose} />;
    case "readers":
      return <Readers message={message} onClose={onClose} />;
    case "report":
      return moderation ? <moderation.Report message={message} onClose={onClose} /> : null;
    case "remind":
      return planned ? (
        <planned.When
          title={t("planned.remind")}
          onChoose={(at_ms) => plan(channel_id, { at_ms, seq, body: "" }, message.id)}
          onClose={onClose}
        />
      ) : null;
  }
}
