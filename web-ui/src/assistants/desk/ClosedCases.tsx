// Staff read the closed cases of a desk.
import { Button } from "@mantine/core";
import { useInfiniteQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../../chat/Avatar";
import { renderMarkdown } from "../../chat/markdown";
import { FileLink } from "../../files/access/FileLink";
import { bytes } from "../../i18n/bytes";
import { lately, shortDate } from "../../i18n/format";
import { More } from "../../ui/More";
import { applyAnswerRules } from "../answer-html";
import { type CaseMessage, type ClosedCase, caseFileTarget, listCaseMessages, listClosedCases } from "../calls";
import { TextButton } from "../parts";

/** Every request is audited, so none is repeated in the background. */
function usePages<T>(
  queryKey: string[],
  load: (cursor: string) => Promise<{ items: T[]; next_cursor?: string | null }>,
) {
  const found = useInfiniteQuery({
    queryKey,
    queryFn: ({ pageParam }) => load(pageParam),
    initialPageParam: "",
    getNextPageParam: (page) => page.next_cursor,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  const items = found.data?.pages.flatMap((page) => page.items) ?? [];
  return { found, items, isEmpty: found.isSuccess && !found.hasNextPage && items.length === 0 };
}

export function ClosedCases({ deskId }: { deskId: string }) {
  const { t } = useTranslation();
  const { found, items, isEmpty } = usePages(["closed-cases", deskId], (cursor) => listClosedCases(deskId, cursor));
  return (
    <>
      <p className="as-closed-hint">{t(isEmpty ? "helpdesk.no_closed" : "helpdesk.closed_hint")}</p>
      <ul className="as-queue">
        {items.map((item) => (
          <Row key={item.channel_id} deskCase={item} />
        ))}
      </ul>
      <More found={found} />
    </>
  );
}

function Row({ deskCase: { channel_id, visitor_id, visitor_name, closed_ms } }: { deskCase: ClosedCase }) {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  return (
    <li>
      <div className="hf-pick-row">
        <Avatar id={visitor_id} name={visitor_name} size={32} />
        <span className="hf-pick-text" id={`closed-${channel_id}`}>
          <strong dir="auto">{visitor_name}</strong>
          <small>{t("helpdesk.closed_at", { time: lately(closed_ms, Date.now()) })}</small>
        </span>
        <Button
          variant="default"
          aria-expanded={isOpen}
          aria-describedby={`closed-${channel_id}`}
          onClick={() => setOpen(!isOpen)}
        >
          {t(isOpen ? "helpdesk.hide" : "helpdesk.read")}
        </Button>
      </div>
      {isOpen ? <Messages streamId={channel_id} /> : null}
    </li>
  );
}

function Messages({ streamId }: { streamId: string }) {
  const { t } = useTranslation();
  const { found, items, isEmpty } = usePages(["case-messages", streamId], (cursor) =>
    listCaseMessages(streamId, cursor),
  );
  return (
    <div className="as-closed">
      <More found={found} />
      {isEmpty ? t("helpdesk.no_messages") : null}
      {[...items].reverse().map((item) => (
        <Entry key={item.message.id} item={item} />
      ))}
    </div>
  );
}

function Entry({ item: { message, sender_name } }: { item: CaseMessage }) {
  const { t } = useTranslation();
  const [showsThread, setShowsThread] = useState(false);
  const { body, automatic, files, thread } = message;
  const rendered = renderMarkdown(body, [], automatic?.kind === "ai");
  const html = automatic ? applyAnswerRules(rendered, { ...automatic, citations: [] }, String) : rendered;
  return (
    <article>
      <strong dir="auto">{sender_name}</strong>{" "}
      <small className="hf-dim">
        {shortDate(message.created_ms)}
        {automatic ? ` · ${t(automatic.kind === "ai" ? "automatic.ai" : "automatic.reply")}` : null}
      </small>
      {/* biome-ignore lint/security/noDangerouslySetInnerHtml: rendered without HTML and sanitised, see markdown.ts */}
      <div className="ch-body" dangerouslySetInnerHTML={{ __html: html }} />
      {files?.map((file) => (
        <div className="ch-body" key={`${file.id} ${file.name}`}>
          <FileLink file={{ ...file, target: caseFileTarget(message, file.id) }} action="save">
            {file.name}
          </FileLink>{" "}
          <small className="hf-dim">{bytes(file.bytes)}</small>
        </div>
      ))}
      {thread?.last_seq ? (
        <TextButton aria-expanded={showsThread} onClick={() => setShowsThread(!showsThread)}>
          {t("helpdesk.replies")}
        </TextButton>
      ) : null}
      {thread && showsThread ? <Messages streamId={thread.id} /> : null}
    </article>
  );
}
