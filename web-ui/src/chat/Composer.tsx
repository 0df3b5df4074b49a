// Where messages are written. Enter sends or breaks the line, as one likes, and an Enter that belongs to an input method does
// neither; on a touch screen a button sends. The draft is kept per conversation and tab with every change,
// and is the same on all devices soon: see `drafts/`.

import { useMediaQuery } from "@mantine/hooks";
import { type KeyboardEvent, type MouseEvent, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { useAssistants } from "../assistants/load";
import { useDrafts } from "../drafts/load";
import { mayTakeFocus } from "../embed/focus";
import { isEmbedded } from "../embed/mode";
import { useFiles } from "../files/load";
import { number } from "../i18n/format";
import { useMarks } from "../marks/load";
import { usePlanned } from "../planned/load";
import { heldSites } from "../sites/load";
import { isSlashed, loadSlash, useSlash } from "../slash/load";
import { loadDraft, saveDraft } from "../store/keep";
import { useLive, useStore } from "../store/live";
import { callsEverybody } from "../store/mention";
import { type Attached, type Attachment, may } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { Icon } from "../ui/icons";
import { useWriting } from "../writing/load";
import { useChoices } from "./choices";
import { useEarlyFiles } from "./early-files";
import { useImeGuard } from "./ime";
import { keyIn } from "./keys";
import { useEntry } from "./names";
import { useNav } from "./nav";
import { useServer } from "./server";
import { useSlowMode } from "./slow";
import { byteLength, enterSends, isInCode, TOUCH, trimmed, useGrowing } from "./text-field";

interface Props {
  channelId: string;
  title: string;
  placeholder: string;
  onSend: (body: string, attached: Attached) => void;
  /** ArrowUp in an empty field; true when there was something to edit. */
  onEditLast: () => boolean;
}

/** The share of the limit from which the count of bytes is shown. */
const COUNT_FROM = 0.8;
/** Members from which on calling everybody is asked about first. */
export const CALLS_MANY = 20;

const NO_FILES: readonly Attachment[] = [];

export function Composer({ channelId, title, placeholder, onSend, onEditLast }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const { narrow } = useNav();
  const max = useServer().message_bytes_max;
  const userId = useLive((state) => state.me.id);
  const [text, setText] = useState(() => loadDraft(userId, channelId));
  const area = useRef<HTMLTextAreaElement>(null);
  const ime = useImeGuard();
  const touch = useMediaQuery(TOUCH, false, { getInitialValueInEffect: false });
  const isCompact = narrow || touch;
  const [areToolsOpen, setToolsOpen] = useState(false);
  const [voiceSlot, setVoiceSlot] = useState<HTMLElement | null>(null);
  useGrowing(area, text);
  // On small screens the focus would open the keyboard over the messages.
  // biome-ignore lint/correctness/useExhaustiveDependencies: a window that grows must not take it from a dialog
  useEffect(() => {
    const takesFocus = isEmbedded ? mayTakeFocus() : !narrow;
    if (takesFocus && !heldSites()?.isFocusCarried()) area.current?.focus({ preventScroll: true });
  }, []);

  const drafts = useDrafts();
  const files = useFiles();
  const writing = useWriting();
  const marks = useMarks();
  const planned = usePlanned();
  const slash = useSlash();
  const assistants = useAssistants();
  const attached = useLive((state) => state.trays[channelId] ?? NO_FILES);
  const refused = useLive((state) => attached.some(({ key }) => state.uploads[key]?.status === "failed"));
  const bytes = byteLength(text);
  const tooLong = bytes > max;
  const wait = useSlowMode(channelId);
  const awaitsFiles = useEarlyFiles(area, channelId, files !== null);
  const invalid = tooLong || refused || awaitsFiles || (text.trim() === "" && attached.length === 0);
  const closed = wait > 0 || invalid;
  const inCode = isInCode(text, area.current?.selectionStart ?? text.length);

  const change = (next: string) => {
    setText(next);
    saveDraft(userId, channelId, next);
    if (next.trim() !== "") store.typing(channelId);
  };
  const clear = () => {
    store.clearAttached(channelId);
    // Scheduling takes a moment: what was typed since then stays.
    if ((area.current?.value ?? text) === text) change("");
    area.current?.focus();
  };
  const entry = useEntry(channelId);
  const callsMany = entry?.channel.member_count ?? 0;
  // Somebody who may only reply to announcements cannot mention everybody, and is told so above the field.
  const mayPost = entry !== undefined && may(entry, "write");
  const followersOnly = useLive((state) => channelId in state.threads && !state.beside[channelId]?.also);
  const [asking, setAsking] = useState<"now" | "later" | null>(null);
  const [scheduling, setScheduling] = useState(false);
  const send = (when: "now" | "later" = "now", sure = false) => {
    if (when === "now" ? closed : invalid) return;
    if (!sure && (followersOnly ? mayPost : callsMany > CALLS_MANY) && callsEverybody(text)) return setAsking(when);
    if (when === "later") return setScheduling(true);
    const [typed, withIt] = [trimmed(text), store.attached(channelId)];
    const say = () => onSend(typed, withIt);
    if (attached.length === 0 && isSlashed(typed)) loadSlash().then((part) => part.use(channelId, typed, say), say);
    else say();
    clear();
  };
  const onKeyDown = (event: KeyboardEvent<HTMLTextAreaElement>) => {
    if (ime.isComposing(event)) return;
    if (enterSends(event)) {
      event.preventDefault();
      send();
    } else if (keyIn("writing", event) === "edit_last" && text === "" && onEditLast()) {
      event.preventDefault();
    }
  };

  const sendFiles = () => {
    onSend("", store.attached(channelId));
    clear();
  };
  // By keyboard they stay, so that the focus can return to the tool.
  const closeTools = ({ detail, currentTarget, target }: MouseEvent) =>
    detail > 0 && currentTarget.contains(target as Node) && setToolsOpen(false);
  const isEmpty = text === "" && attached.length === 0;
  const sendSticker = (code: string) => onSend(code, { files: [], beside: store.takeBeside(channelId) });
  const emoji = writing ? <writing.Emoji area={area} onSticker={sendSticker} /> : null;
  const sendButton = (
    <button
      type="button"
      className="ch-send"
      aria-label={t("composer.send")}
      title={t("composer.send")}
      disabled={closed}
      onClick={() => send()}
    >
      <Icon name="send" size={17} />
    </button>
  );

  return (
    <div className="ch-composer" data-compact={isCompact || undefined} data-error={tooLong || undefined}>
      {slash ? <slash.Answers channelId={channelId} area={area} /> : null}
      {drafts ? <drafts.Alike channelId={channelId} text={text} onText={setText} area={area} ime={ime} /> : null}
      {assistants ? <assistants.DraftPanel streamId={channelId} text={text} onText={change} area={area} /> : null}
      {marks ? <marks.Quoting channelId={channelId} area={area} /> : null}
      {files ? <files.Tray channelId={channelId} title={title} area={area} /> : null}
      {writing ? <writing.Unreached channelId={channelId} text={text} area={area} /> : null}
      {writing ? <writing.Preview text={text} /> : null}
      {writing ? <writing.Offers area={area} ime={ime} channelId={channelId} /> : null}
      {writing && tooLong ? (
        <writing.LongText
          channelId={channelId}
          text={text}
          onText={change}
          disabled={wait > 0 || refused}
          onAttached={sendFiles}
        />
      ) : null}
      <div className="ch-field">
        {isCompact && !isEmbedded ? <div className="ch-voice" ref={setVoiceSlot} /> : null}
        <textarea
          ref={area}
          data-draft={channelId}
          rows={1}
          dir="auto"
          enterKeyHint={touch ? "enter" : "send"}
          value={text}
          aria-label={t("composer.label", { name: title })}
          aria-describedby="composer-hint"
          aria-invalid={tooLong}
          placeholder={placeholder}
          onChange={(event) => change(event.currentTarget.value)}
          onKeyDown={onKeyDown}
          onCompositionStart={ime.onCompositionStart}
          onCompositionEnd={ime.onCompositionEnd}
        />
        {isCompact ? (
          <>
            {emoji}
            <button
              type="button"
              className="ch-plus"
              aria-label={t("composer.more")}
              aria-expanded={areToolsOpen}
              onClick={() => setToolsOpen(!areToolsOpen)}
            >
              <Icon name="plus" />
            </button>
            {isEmpty ? null : sendButton}
          </>
        ) : null}
      </div>
      {writing ? <writing.Paste area={area} value={text} tray={channelId} /> : null}
      {writing ? <writing.Formats area={area} /> : null}
      {/* biome-ignore lint/a11y/noStaticElementInteractions lint/a11y/useKeyWithClickEvents: the clicks are those of its buttons */}
      <div className="ch-tools" data-open={areToolsOpen || undefined} onClick={closeTools}>
        <div className="ch-attach">
          {files ? <files.Choose channelId={channelId} area={area} voiceSlot={voiceSlot} /> : null}
          {isEmbedded || !files || !writing ? null : <writing.PollButton channelId={channelId} />}
        </div>
        {isCompact ? null : emoji}
        {writing ? <writing.Tools area={area} channelId={channelId} /> : null}
        {assistants ? <assistants.TranslateDraft streamId={channelId} text={text} area={area} /> : null}
        <Hint bytes={bytes} wait={wait} inCode={inCode} awaitsFiles={awaitsFiles} />
        {planned && !invalid ? <planned.LaterButton onClick={() => send("later")} /> : null}
        {isCompact ? null : sendButton}
      </div>
      {planned && scheduling ? (
        <planned.Later
          channelId={channelId}
          text={trimmed(text)}
          onDone={clear}
          onClose={() => {
            setScheduling(false);
            area.current?.focus();
          }}
        />
      ) : null}
      <Confirm
        opened={asking !== null}
        calm
        title={t(followersOnly ? "composer.thread_all_title" : "composer.call_title")}
        text={followersOnly ? t("composer.thread_all_text") : t("composer.call_text", { count: callsMany })}
        confirm={t(asking === "later" ? "planned.later" : "composer.send")}
        onClose={() => setAsking(null)}
        onConfirm={async () => send(asking ?? "now", true)}
      />
    </div>
  );
}

/** Why nothing can be sent, else how to send. */
function Hint({
  bytes,
  wait,
  inCode,
  awaitsFiles,
}: {
  bytes: number;
  wait: number;
  inCode: boolean;
  awaitsFiles: boolean;
}) {
  const { t } = useTranslation();
  const max = useServer().message_bytes_max;
  const touch = useMediaQuery(TOUCH);
  const { enter } = useChoices();
  const sizes = { bytes: number(bytes), max: number(max) };
  const obstacle =
    (bytes > max && t("composer.too_long", sizes)) ||
    (wait > 0 && t("composer.slow", { count: wait })) ||
    (awaitsFiles && t("common.loading"));
  const keys = t(`composer.hint${touch ? "_touch" : enter === "breaks" ? "_breaks" : inCode ? "_code" : ""}`);
  return (
    <span
      className="ch-hint"
      id="composer-hint"
      aria-live="polite"
      data-error={obstacle ? true : undefined}
      data-unkept={awaitsFiles || undefined}
    >
      {obstacle || (bytes > max * COUNT_FROM ? t("composer.bytes", sizes) : keys)}
    </span>
  );
}
