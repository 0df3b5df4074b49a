// The composer's button for a new poll, and the frame of its form.

import { useState } from "react";
import { useTranslation } from "react-i18next";
import { DraftModal } from "../ui/DraftModal";
import { Icon } from "../ui/icons";
import { partOf } from "../ui/part";
import { loadPolls } from "./load";

const usePart = partOf(loadPolls);

function Content(props: { channelId: string; onDone: () => void }) {
  const [part, until] = usePart();
  return part ? <part.PollForm {...props} /> : until;
}

export function PollButton({ channelId }: { channelId: string }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  const label = t("chat.new_poll");
  return (
    <>
      <button type="button" aria-label={label} title={label} onClick={() => setOpen(true)}>
        <Icon name="poll" size={18} />
      </button>
      <DraftModal opened={isOpen} title={label} onClose={() => setOpen(false)}>
        <Content channelId={channelId} onDone={() => setOpen(false)} />
      </DraftModal>
    </>
  );
}
