// Whether the search includes public channels that one has not joined. The choice is kept on the device.
import { useLive } from "../store/live";
import { kept } from "../ui/kept";

const choice = kept("holdfast.search", { unjoined: false });

export interface Scope {
  /** Guests cannot join channels, so they have no choice. */
  offered: boolean;
  unjoined: boolean;
  setUnjoined: (unjoined: boolean) => void;
}

export function useScope(): Scope {
  const offered = useLive((state) => state.me.role !== "guest");
  const { unjoined } = choice.use();
  return { offered, unjoined: offered && unjoined, setUnjoined: (next) => choice.change({ unjoined: next }) };
}
