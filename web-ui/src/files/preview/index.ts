// Previews of text files, documents and spreadsheets; loaded when the first one is opened.
import "./preview.css";

export { ready } from "../texts";
export { FilePreview } from "./FilePreview";
