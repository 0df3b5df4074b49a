// Text from the model for the composer: the translation of a draft, or a suggested reply. It never overwrites what the user
// has typed in the meantime, and can be undone.
import { type RefObject, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { typeText } from "../writing/format";
import type { AiResult } from "./calls";
import { useAiAllowed } from "./channel-ai";
import { JobCard } from "./JobCard";
import { dismissJob, draftKey, type Job, startJob, useJob } from "./jobs";
import { AiIcon, TextButton } from "./parts";
import { appendToDraft, defangForDraft, withoutCitations } from "./text";

interface Props {
  streamId: string;
  text: string;
  area: RefObject<HTMLTextAreaElement | null>;
}

interface PanelProps extends Props {
  onText: (text: string) => void;
}

export function TranslateDraft({ streamId, text, area }: Props) {
  const { t } = useTranslation();
  if (!useAiAllowed(streamId) || text.trim() === "") return null;
  const translate = () => {
    startJob(draftKey(streamId), { path: "/api/v1/ai/translation", body: { channel_id: streamId, text } });
    area.current?.focus();
  };
  const label = t("assistant.translate_draft");
  return (
    <button type="button" className="as-tool" aria-label={label} title={label} onClick={translate}>
      <AiIcon name="translate" size={17} />
    </button>
  );
}

/** The draft as it was before a result went into it. It outlives the composer, as the job does. */
const replacedDrafts = new WeakMap<AiResult, string>();

export function DraftPanel(props: PanelProps) {
  const job = useJob(draftKey(props.streamId));
  return job ? <DraftJob job={job} {...props} /> : null;
}

function DraftJob({ job, text, area, onText }: PanelProps & { job: Job }) {
  const { t } = useTranslation();
  const { key, request, result } = job;
  const isTranslation = request.path === "/api/v1/ai/translation";
  const [, setUsed] = useState<AiResult>();
  const replaced = result ? replacedDrafts.get(result) : undefined;
  const insert = () => {
    if (!result) return;
    const numbers = result.citations.map(({ number }) => number);
    const next = isTranslation
      ? defangForDraft(job.text, result.links, request.body.text ?? "")
      : appendToDraft(text, defangForDraft(withoutCitations(job.text, numbers), result.links, ""));
    replacedDrafts.set(result, text);
    setUsed(result);
    // Typing it keeps the browser's own undo, but would take the focus from another field.
    if (area.current && area.current === document.activeElement) typeText(area.current, next, 0, text.length);
    onText(next);
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: only when the result arrives
  useEffect(() => {
    const isUntouched = text === (isTranslation ? request.body.text : "");
    if (result?.end === "done" && replaced === undefined && isUntouched) insert();
  }, [result]);
  const isObsolete = text === "" && (isTranslation || replaced !== undefined);
  useEffect(() => {
    if (isObsolete) dismissJob(key);
  }, [isObsolete, key]);
  const insertOrUndo = () => {
    area.current?.focus();
    if (replaced === undefined) return insert();
    onText(replaced);
    dismissJob(key);
  };
  return (
    <JobCard
      job={job}
      title={t(isTranslation ? "assistant.translation" : "helpdesk.suggestion")}
      hideText={replaced !== undefined}
    >
      <span role="status">{t("assistant.check_draft")}</span>
      <TextButton onClick={insertOrUndo}>
        {t(
          replaced !== undefined
            ? "assistant.undo"
            : isTranslation
              ? "assistant.replace_draft"
              : "assistant.add_to_draft",
        )}
      </TextButton>
    </JobCard>
  );
}
