// The wizard's choice about location data in photos. The setting is off by default, so that upgrades and scripted setups do not change.
import { http, unwrap } from "../api/client";

/** Turns the removal on for a server that was just set up. The page does not hold the owner's token yet. */
export function stripPhotos(token: string) {
  const header = { "If-Match": '"1"', authorization: `Bearer ${token}` };
  return unwrap(http.PATCH("/api/v1/settings/files", { params: { header }, body: { strip_originals: true } }));
}
