// What the rest of the client uses of links to messages.
import "./links.css";

export { bring, heardOf, refresh, retry } from "./held";
export { Linked } from "./Linked";

/** Its texts are those of the chat. */
export const ready = () => Promise.resolve();
