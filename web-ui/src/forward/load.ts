// Forwarding and adding people to a conversation; loaded after the first page.
import { later } from "../ui/later";

export const [loadForward, useForward] = later(() => import("./index"));
