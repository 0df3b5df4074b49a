// Pasting into a message box: formatted text becomes Markdown, and no pasted text mentions anybody. Ctrl+Shift+V, or the button that
// appears afterwards, pastes plain text instead.
import { type RefObject, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useServer } from "../../chat/server";
import { byteLength, isInCode } from "../../chat/text-field";
import { pastedFiles, timedName } from "../../files/pasted";
import { useStore } from "../../store/live";
import { Icon } from "../../ui/icons";
import { typeText } from "../format";
import { formattedPaste, plainPaste } from "./markdown";
import { pastedPictures } from "./pictures";

/** What was last copied in a message box. It is the writer's own, with its mentions. */
let copiedHere = "";

/** The last paste that was converted. */
interface Converted {
  from: number;
  to: number;
  plain: string;
  /** The whole text afterwards. */
  result: string;
}

interface Props {
  area: RefObject<HTMLTextAreaElement | null>;
  value: string;
  /** The tray that takes the pictures in pasted text. Without one, they are left out. */
  tray?: string;
}

export function Paste(props: Props) {
  return (
    <>
      <PastedPictures {...props} />
      <PastedText {...props} />
    </>
  );
}

function PastedPictures({ area, value, tray }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const [leftOut, setLeftOut] = useState(0);
  const isEmpty = value === "";
  // The note goes with its message.
  useEffect(() => {
    if (isEmpty) setLeftOut(0);
  }, [isEmpty]);
  useEffect(() => {
    const box = area.current;
    const onPaste = ({ clipboardData: data }: ClipboardEvent) => {
      if (!data || pastedFiles(data, "", new Date()).length > 0) return;
      const pictures = pastedPictures(data.getData("text/html"), data.getData("text/rtf"));
      setLeftOut((count) => count + pictures.leftOut + (tray ? 0 : pictures.kept.length));
      if (!tray || pictures.kept.length === 0) return;
      const name = timedName(t("writing.picture_name"), new Date());
      const files = pictures.kept.map(
        (blob, index) =>
          new File([blob], `${name} (${index + 1}).${blob.type.slice("image/".length)}`, { type: blob.type }),
      );
      store.uploads().then(
        (uploads) => uploads.add(tray, files, { isLocal: true }),
        () => setLeftOut((count) => count + files.length),
      );
    };
    box?.addEventListener("paste", onPaste);
    return () => box?.removeEventListener("paste", onPaste);
  }, [area, tray, store, t]);
  if (leftOut === 0) return null;
  const dismiss = () => {
    setLeftOut(0);
    area.current?.focus();
  };
  return (
    <div className="wr-unreached wr-left-out">
      <div role="status" className="wr-unreached-line">
        {t("writing.left_out", { count: leftOut })}
      </div>
      <button type="button" className="wr-dismiss" aria-label={t("common.close")} onClick={dismiss}>
        <Icon name="close" size={15} />
      </button>
    </div>
  );
}

function PastedText({ area, value }: Props) {
  const { t } = useTranslation();
  const bytesMax = useServer().message_bytes_max;
  const [converted, setConverted] = useState<Converted | null>(null);
  useEffect(() => {
    const box = area.current;
    if (!box) return;
    let wantsPlain = false;
    const onKey = (event: KeyboardEvent) => {
      wantsPlain = event.type === "keydown" && event.shiftKey && (event.ctrlKey || event.metaKey);
    };
    const onCopy = () => {
      copiedHere = box.value.slice(box.selectionStart, box.selectionEnd);
    };
    const onPaste = (event: ClipboardEvent) => {
      const data = event.clipboardData;
      const { value: written, selectionStart: from, selectionEnd } = box;
      if (!data || isInCode(written, from) || pastedFiles(data, "", new Date()).length > 0) return;
      const text = data.getData("text/plain").replace(/\r\n?/g, "\n");
      // Pictures can make it too long to convert.
      const html = data.getData("text/html").replace(/(\ssrc=["']?)data:[^"'>]*/gi, "$1");
      const [before, after] = [written.slice(0, from), written.slice(selectionEnd)];
      const isInCodeSpan = before.slice(before.lastIndexOf("\n") + 1).split("`").length % 2 === 0;
      // Such a text can only be sent as a file, which must have it as it was copied.
      const fits = (pasted: string) => byteLength(before + pasted + after) <= bytesMax;
      if (!fits(text) || isInCodeSpan || (html === "" && text === copiedHere)) return;
      const plain = plainPaste(text);
      const formatted = wantsPlain ? null : formattedPaste({ html, text }, { before, after });
      const markdown = formatted !== null && fits(formatted) ? formatted : plain;
      if (markdown === text) return;
      event.preventDefault();
      typeText(box, markdown);
      if (text !== "" && markdown.trim() !== plain.trim())
        setConverted({ from, to: from + markdown.length, plain, result: box.value });
    };
    const listeners = { keydown: onKey, keyup: onKey, copy: onCopy, cut: onCopy, paste: onPaste };
    const entries = Object.entries(listeners) as [string, EventListener][];
    for (const [name, listener] of entries) box.addEventListener(name, listener);
    return () => {
      for (const [name, listener] of entries) box.removeEventListener(name, listener);
    };
  }, [area, bytesMax]);

  if (converted?.result !== value) return null;
  const { from, to, plain } = converted;
  return (
    <div className="wr-pasted" role="status">
      {t("writing.pasted")}
      <button type="button" onClick={() => area.current && typeText(area.current, plain, from, to)}>
        {t("writing.paste_plain")}
      </button>
    </div>
  );
}
