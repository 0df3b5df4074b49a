// The parts of a preview, as the server describes them. Every string is plain text.
import type { components } from "../../api/schema";

type Schemas = components["schemas"];

export type Block = Schemas["PreviewBlock"];
export type Paragraph = Schemas["PreviewParagraph"];
export type Sheet = Schemas["PreviewSheet"];
