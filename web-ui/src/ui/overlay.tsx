// A place for what must stay on screen while the chat starts again.
import type { ComponentType } from "react";
import { shared } from "./shared";

export const overlay = shared<ComponentType | null>(null);

export function Overlay() {
  const Content = overlay.use();
  return Content ? <Content /> : null;
}
