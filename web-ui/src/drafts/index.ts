// What the rest of the client uses of drafts on all devices.
import "./drafts.css";

export { Alike } from "./Alike";
export { hear, keeperOf, refresh, retry } from "./keeper";
export { StrandedDrafts, StrandedRow } from "./Stranded";

/** Its texts are those of the chat. */
export const ready = () => Promise.resolve();
