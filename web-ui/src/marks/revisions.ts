// Counts the changes that events report for a channel. A query that has the count in its key is fetched again after each.
import { shared } from "../ui/shared";

type Subject = "pins" | "readers" | "replies";

const revisions = shared<Readonly<Record<string, number>>>({});

export function revise(subject: Subject, channelId: string): void {
  const key = `${subject} ${channelId}`;
  revisions.put({ ...revisions.get(), [key]: (revisions.get()[key] ?? 0) + 1 });
}

export const useRevision = (subject: Subject, channelId: string): number =>
  revisions.usePart((all) => all[`${subject} ${channelId}`] ?? 0);
