// Where user groups and membership rules appear. Their code loads when one of these is shown.
import type { ChannelEntry } from "../api/types";
import { isEmbedded } from "../embed/mode";
import { useLive } from "../store/live";
import { may } from "../store/state";
import { later } from "../ui/later";

const [, usePart] = later(() => import("./index"));

function useGroupsPart(isWanted: boolean) {
  const isShown = useLive((state) => state.me.role !== "guest") && isWanted && !isEmbedded;
  const part = usePart(isShown);
  return isShown ? part : null;
}

export function UserGroupsButton() {
  const part = useGroupsPart(true);
  return part ? <part.UserGroups /> : null;
}

export function ChannelRule({ entry }: { entry: ChannelEntry }) {
  const part = useGroupsPart(may(entry, "manage") && may(entry, "add"));
  return part ? <part.MemberRule key={entry.channel.id} channelId={entry.channel.id} /> : null;
}
