// What waits for this user: fetched at the start, and again whenever the server says that it has changed.
import { clearOnSiteChange } from "../api/site";
import { shared } from "../ui/shared";
import { type News, news } from "./calls";

const NONE: News = { waiting: 0, reports: [], suspensions: [], approvals: [] };
const held = shared(NONE);

clearOnSiteChange(() => held.put(NONE));

/** A site that runs an older version leaves out `approvals`. */
export const refresh = async (): Promise<void> => held.put({ ...NONE, ...(await news()) });

export const useModerationNews = held.use;
