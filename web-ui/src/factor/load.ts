// The second factor in the preferences: loaded when its tab is opened.
import { partOf } from "../ui/part";

export const useFactor = partOf(() => import("./index"));
