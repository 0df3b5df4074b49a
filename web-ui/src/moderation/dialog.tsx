// The list comes when somebody asks for it.
import { partOf } from "../ui/part";

const usePart = partOf(() => import("./index"));

export function Moderation() {
  const [part, until] = usePart();
  return part ? <part.Moderation /> : until;
}
