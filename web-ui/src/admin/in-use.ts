// Which of the features beyond a single server this installation uses. The others stay behind "More servers".
import * as calls from "../api/calls";
import { http, unwrap } from "../api/client";
import { useAccess } from "./access";
import { mayRead } from "./duties";
import { useRead } from "./reading";

const isFeedOn = async () => (await unwrap(http.GET("/api/v1/admin/feed/settings"))).on;
const hasMembers = async () => (await unwrap(http.GET("/api/v1/admin/pair"))).status.members.length > 1;

export function useFeaturesInUse(): Record<"pair" | "sites" | "feed", boolean> {
  const { me, server, isCluster } = useAccess();
  // `Notices` polls this query.
  const { addresses, site } = useRead(["server"], calls.server).data ?? server;
  const hasNodes = isCluster || addresses.length > 1;
  const enabled = mayRead(me, "system");
  // A witness has no client address.
  const members = useRead(["pair", "in-use"], hasMembers, { enabled: enabled && !hasNodes });
  const feed = useRead(["feed", "in-use"], isFeedOn, { enabled });
  return { pair: hasNodes || members.data === true, sites: typeof site === "number", feed: feed.data === true };
}
