// What waits for this user: fetched at the start, and again whenever the server says that it has changed.
import { shared } from "../ui/shared";
import { type News, news } from "./calls";

const held = shared<News>({ waiting: 0, reports: [], suspensions: [] });

export const refresh = async (): Promise<void> => held.put(await news());

export const useModerationNews = held.use;
