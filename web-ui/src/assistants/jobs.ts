// Summaries, translations and suggested replies. The server does not store them, so they are kept here, outside the
// components: following a citation may unmount whatever shows them.
import { type ApiError, toApiError } from "../api/errors";
import type { Message } from "../api/types";
import { currentLocale } from "../i18n";
import { shared } from "../ui/shared";
import type { AiLine } from "./calls";
import { type StreamRequest, streamLines } from "./stream";

/** One that has ended with neither `result` nor `error` was stopped. */
export interface Job extends Omit<AiLine, "offset"> {
  key: string;
  request: StreamRequest;
  controller: AbortController;
  error?: ApiError;
}

const jobs = shared<Readonly<Record<string, Job>>>({});

export const summaryKey = (streamId: string) => `summary ${streamId}`;
export const draftKey = (streamId: string) => `draft ${streamId}`;
/** An edit makes a translation obsolete. */
export const translationKey = ({ id, edited_ms }: Message) => `translation ${id} ${edited_ms ?? 0}`;

export const useJob = (key: string): Job | undefined => jobs.usePart((all) => all[key]);

function updateJob({ key, controller }: Job, change: Partial<Job>): void {
  const held = jobs.get()[key];
  if (held && !controller.signal.aborted) jobs.put({ ...jobs.get(), [key]: { ...held, ...change } });
}

/** Replaces the job that has this key. */
export function startJob(key: string, request: StreamRequest): void {
  jobs.get()[key]?.controller.abort();
  const job: Job = { key, request, controller: new AbortController(), state: "queued", text: "" };
  jobs.put({ ...jobs.get(), [key]: job });
  streamLines(request, job.controller.signal, (line) => updateJob(job, { read_percent: null, ...line })).catch(
    (cause) => updateJob(job, { state: "ended", text: "", error: toApiError(cause) }),
  );
}

export function startSummary(channel_id: string, after_seq: number): void {
  startJob(summaryKey(channel_id), {
    path: "/api/v1/ai/summary",
    body: { channel_id, after_seq, language: currentLocale() },
  });
}

export function stopJob(job: Job): void {
  updateJob(job, { state: "ended" });
  job.controller.abort();
}

export function dismissJob(key: string): void {
  const { [key]: job, ...others } = jobs.get();
  job?.controller.abort();
  jobs.put(others);
}

export function clearJobs(): void {
  for (const key of Object.keys(jobs.get())) dismissJob(key);
}
