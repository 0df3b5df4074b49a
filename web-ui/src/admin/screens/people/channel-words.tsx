// A channel's sign and name.
import "./people.css";
import type { Channel } from "../../../api/types";
import { Icon } from "../../../ui/icons";

const ICONS = { public: "hash", private: "lock", announcement: "megaphone", direct: "person" } as const;

export function ChannelName({ channel }: { channel: Channel }) {
  return (
    <span className="st-channel">
      <Icon name={ICONS[channel.kind]} size={16} />
      <span>{channel.name}</span>
    </span>
  );
}
