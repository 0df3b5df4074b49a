// What the rest of the client uses of writing.
import "./writing.css";

export { Choices } from "./Choices";
export { Offers } from "./Offers";
export { Preview } from "./Preview";
export { Paste } from "./paste/Paste";
export { Shortcuts } from "./Shortcuts";
export { Tools } from "./Tools";
export { ready } from "./texts";
export { Unreached } from "./Unreached";
