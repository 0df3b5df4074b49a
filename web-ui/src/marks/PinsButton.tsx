// In the header of a conversation: how many messages are pinned. It opens their list.
import { UnstyledButton } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useGo, useView } from "../chat/router";
import { Icon } from "./icons";
import { usePins } from "./pinned";

export function PinsButton({ channelId }: { channelId: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const shown = useView().panel === "pins";
  const count = usePins(channelId).data?.items.length ?? 0;
  if (count === 0) return null;
  const label = t("marks.pin_count", { count });
  return (
    <UnstyledButton
      className="ch-count"
      aria-label={label}
      title={label}
      aria-expanded={shown}
      onClick={() => go.panel(shown ? undefined : "pins")}
    >
      <Icon name="pin" />
      {count}
    </UnstyledButton>
  );
}
