import { later } from "../ui/later";

export const [loadPolls, usePolls] = later(() => import("./index"));
