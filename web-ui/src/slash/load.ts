// Commands that programs answer. It comes right after the first page.
import { later } from "../ui/later";

export const [loadSlash, useSlash] = later(() => import("./index"));

/** Whether a text may be for a program. */
export const isSlashed = (text: string) => /^[/／][\p{L}\p{N}_-]+(?:\s|$)/u.test(text);
