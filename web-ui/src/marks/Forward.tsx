// The dialog that forwards one message.
import type { Message } from "../api/types";
import { useForward } from "../forward/load";

export function Forward({ message, onClose }: { message: Message; onClose: () => void }) {
  const forward = useForward();
  return forward ? <forward.ForwardDialog messages={[message]} onClose={onClose} /> : null;
}
