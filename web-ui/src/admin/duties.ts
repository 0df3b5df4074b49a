// What the console offers while duties are separated. The server enforces it: see `src/api/admin_access/table.rs`.
import type { Me } from "../api/types";
import type { PageName } from "./places";

type Duty = NonNullable<Me["duty"]>;

const ALL = ["system", "security", "audit", "compliance"] as const;
/** The pages that do not belong to the system duty alone. */
const PAGE_DUTIES: Partial<Record<PageName, readonly Duty[]>> = {
  overview: ALL,
  compliance: ALL,
  people: ["security"],
  channels: ["security"],
  directories: ["security"],
  security: ["system", "security"],
  audit: ["audit", "security"],
  transfer: ["system", "compliance"],
};

export function mayRead(me: Me, duty: Duty): boolean {
  const oversees = me.user.role === "owner" || me.duty === "audit";
  return !me.separation || me.duty === duty || (oversees && (duty === "system" || duty === "security"));
}

export const mayOpen = (me: Me, page: PageName): boolean =>
  (PAGE_DUTIES[page] ?? ["system"]).some((duty) => mayRead(me, duty));

/** Whether the user may change duties and sign-in rules. */
export const maySetRules = (me: Me): boolean =>
  me.user.role === "owner" || (me.separation === true && me.duty === "security");

/** Whether an administrator may approve or reject requests with this subject. */
export const mayDecide = ({ separation, duty }: Me, subject: string): boolean =>
  !separation || duty === "security" || duty === "compliance" || (duty === "system" && subject === "admin_request");
