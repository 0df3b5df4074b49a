// What the browser prints in place of the page, as long as it is there: the sheet alone, black on white in either theme.
import "./paper.css";
import type { ReactNode } from "react";
import { createPortal } from "react-dom";

export function Paper({ children }: { children: ReactNode }) {
  return createPortal(<div className="hf-paper">{children}</div>, document.body);
}
