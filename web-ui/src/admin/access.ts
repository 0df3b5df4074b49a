// Who looks: what an auditor may not change is shown without its buttons.
import { createContext, useContext } from "react";
import type { Me, ServerInfo } from "../api/types";

export interface Access {
  me: Me;
  server: ServerInfo;
  /** An administrator or owner; an auditor only reads. */
  canChange: boolean;
  isOwner: boolean;
  /** The server is a cluster. This may change while the console is open. */
  isCluster: boolean;
}

export const AccessContext = createContext<Access | null>(null);

export function useAccess(): Access {
  const access = useContext(AccessContext);
  if (!access) throw new Error("outside of the console");
  return access;
}
