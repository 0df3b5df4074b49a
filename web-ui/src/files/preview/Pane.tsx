// The scrolling area of a preview, with a notice above it if the preview is cut.
import { type ReactNode, type UIEventHandler, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";

interface Props {
  notice?: string | false;
  children: ReactNode;
  onScroll?: UIEventHandler<HTMLElement>;
}

export function Pane({ notice, children, onScroll }: Props) {
  const { t } = useTranslation();
  const pane = useRef<HTMLElement>(null);
  // Keys scroll it at once, unless the user is choosing a sheet.
  useEffect(() => {
    if (!document.activeElement?.matches('.fp-tabs [role="tab"]')) pane.current?.focus();
  }, []);
  return (
    <>
      {notice ? (
        <p className="fp-notice" role="status">
          {notice}
        </p>
      ) : null}
      <section
        className="fp-pane"
        ref={pane}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls by keyboard
        tabIndex={0}
        data-autofocus
        aria-label={t("files.preview.content")}
        onScroll={onScroll}
      >
        {children}
      </section>
    </>
  );
}
