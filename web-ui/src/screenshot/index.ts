// The image editor; loaded on first use.
import "./screenshot.css";

export { ready } from "../files/texts";
export { Editor } from "./Editor";
