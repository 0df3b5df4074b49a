// One step of a dialog. It takes the focus, because the control that opened it is gone.
import type { ReactNode } from "react";

function takeFocus(step: HTMLElement | null): void {
  (step?.querySelector<HTMLElement>("[data-autofocus]") ?? step)?.focus();
}

export function Step({ children }: { children: ReactNode }) {
  return (
    <div className="hf-stack ug-step" tabIndex={-1} ref={takeFocus}>
      {children}
    </div>
  );
}
