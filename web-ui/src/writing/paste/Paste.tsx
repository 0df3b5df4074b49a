// Pasting into a message box: formatted text becomes Markdown, and no pasted text mentions anybody. Ctrl+Shift+V, or the button that
// appears afterwards, pastes plain text instead.
import { type RefObject, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { isInCode } from "../../chat/text-field";
import { pastedFiles } from "../../files/pasted";
import { typeText } from "../format";
import { formattedPaste, plainPaste } from "./markdown";

/** Longer text is left to the browser: it fits into no message, and typing it in would take long. */
const TEXT_CHARS_MAX = 65_536;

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

export function Paste({ area, value }: { area: RefObject<HTMLTextAreaElement | null>; value: string }) {
  const { t } = useTranslation();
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
      const html = data.getData("text/html");
      const [before, after] = [written.slice(0, from), written.slice(selectionEnd)];
      const isInCodeSpan = before.slice(before.lastIndexOf("\n") + 1).split("`").length % 2 === 0;
      if (text.length > TEXT_CHARS_MAX || isInCodeSpan || (html === "" && text === copiedHere)) return;
      const plain = plainPaste(text);
      const markdown = (wantsPlain ? null : formattedPaste({ html, text }, { before, after })) ?? plain;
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
  }, [area]);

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
