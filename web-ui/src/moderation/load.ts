// What keeps conversations decent: reports, people who are kept out for a time, slow mode. It comes right after the first page.
import { later } from "../ui/later";

export const [loadModeration, useModeration] = later(() => import("./index"));
