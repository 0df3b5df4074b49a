// Drafts on all devices. What keeps them alike comes right after the first page.
import { later } from "../ui/later";

export const [loadDrafts, useDrafts, heldDrafts] = later(() => import("./index"));
