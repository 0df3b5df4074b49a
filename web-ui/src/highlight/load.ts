// The highlighter loads when a code block names its language.
import { later } from "../ui/later";

export const [, useHighlighter] = later(() => import("./index"));
