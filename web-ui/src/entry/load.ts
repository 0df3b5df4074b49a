// What signing in needs beyond a name and a password comes while these are typed.
import { later } from "../ui/later";

export const [loadEntry, useEntry, heldEntry] = later(() => import("./index"));
