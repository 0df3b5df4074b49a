// What the browser prints in place of the page, as long as it is there: the sheet alone, black on white in either theme.
import "./paper.css";
import { type ReactNode, useLayoutEffect } from "react";
import { createPortal } from "react-dom";

let sheets = 0;

/** While there is a sheet, a class on the root element keeps the rest of the page from being printed. */
function countSheets(change: number): void {
  sheets += change;
  document.documentElement.classList.toggle("hf-has-paper", sheets > 0);
}

export function Paper({ children }: { children: ReactNode }) {
  useLayoutEffect(() => {
    countSheets(1);
    return () => countSheets(-1);
  }, []);
  return createPortal(<div className="hf-paper">{children}</div>, document.body);
}
