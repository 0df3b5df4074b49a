// Previews of messages that others have links to. They come after the first page.
import { later } from "../ui/later";

export const [loadLinks, useLinks] = later(() => import("./index"));
