// The picture of a person as the live state has it: it changes while the page is open.
import { useLive } from "../store/live";
import { useWatched } from "../store/watched";
import { type AvatarProps, Avatar as Plain } from "../ui/Avatar";

export function Avatar(props: AvatarProps) {
  useWatched(props.id);
  return <Plain {...props} picture={useLive((state) => state.users[props.id]?.picture)} />;
}
