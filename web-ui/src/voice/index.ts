// The voice recorder; loaded on first use.
import "./voice.css";

export { ready } from "../files/texts";
export { Recorder } from "./Recorder";
