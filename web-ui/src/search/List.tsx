// The list under the field. Further messages come as one nears its end.
import { type ReactNode, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { Loading } from "../ui/feedback";
import { type Option, OptionContent } from "./Row";
import type { Results } from "./results";

export interface Group {
  title: string;
  options: readonly Option[];
  /** The answer to what was typed before. */
  old?: boolean;
}

interface Props {
  id: string;
  groups: readonly Group[];
  marked: Option | undefined;
  /** The message that is open beside the list. */
  shownId: string | undefined;
  /** Somebody went to the marked row by keyboard: it has to be in view. */
  isMoved: boolean;
  onMark: (id: string) => void;
  onPick: (option: Option) => void;
  results: Results | null;
  children: ReactNode;
}

export function List({ id, groups, marked, shownId, isMoved, onMark, onPick, results, children }: Props) {
  const { t } = useTranslation();
  const box = useRef<HTMLDivElement>(null);
  const end = useRef<HTMLDivElement>(null);
  /** A row that is marked because the pointer is on it stays where it is. */
  const pointed = useRef<string | null>(null);
  const markedId = marked?.id;
  useEffect(() => {
    if (isMoved && markedId !== pointed.current) {
      pointed.current = null;
      document.getElementById(`${id}-${markedId}`)?.scrollIntoView({ block: "nearest" });
    }
  }, [id, markedId, isMoved]);
  const more = useRef(results?.more);
  more.current = results?.more;
  const pages = results?.pages;
  // biome-ignore lint/correctness/useExhaustiveDependencies: after a page that did not fill the list the next one is due
  useEffect(() => {
    if (!end.current) return;
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && more.current?.(), {
      root: box.current,
      rootMargin: "400px",
    });
    observer.observe(end.current);
    return () => observer.disconnect();
  }, [pages, results?.more === null]);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
    <section className="se-list" ref={box} tabIndex={0} aria-label={t("search.results")}>
      <div role="listbox" id={id} aria-label={t("search.results")}>
        {groups.map((group) =>
          group.options.length > 0 ? (
            // biome-ignore lint/a11y/useSemanticElements: a group of a list box
            <div key={group.title} role="group" aria-label={group.title} data-old={group.old || undefined}>
              <div className="se-title" aria-hidden="true">
                {group.title}
              </div>
              {group.options.map((option) => (
                // biome-ignore lint/a11y/useKeyWithClickEvents: the field handles the keys of the whole list
                <div
                  key={option.id}
                  id={`${id}-${option.id}`}
                  className="se-row"
                  data-kind={option.kind}
                  role="option"
                  tabIndex={-1}
                  aria-selected={option === marked}
                  aria-current={option.id === shownId || undefined}
                  onMouseMove={() => {
                    pointed.current = option.id;
                    if (option !== marked) onMark(option.id);
                  }}
                  onClick={() => onPick(option)}
                >
                  <OptionContent option={option} />
                </div>
              ))}
            </div>
          ) : null,
        )}
      </div>
      {children}
      {results?.loadingMore ? <Loading /> : null}
      <div ref={end} />
    </section>
  );
}
