import type { Message } from "../api/types";
import { later } from "../ui/later";

export const [loadButtons, useButtons, heldButtons] = later(() => import("./index"));

/** What a message's `data` has as buttons, unchecked. */
export const rawActions = ({ data, copy_of }: Message): unknown =>
  copy_of ? undefined : (data as Record<string, unknown> | null | undefined)?.["holdfast.actions"];
