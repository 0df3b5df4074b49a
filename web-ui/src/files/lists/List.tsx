// A list of files with its choice of kinds. Further ones come as one nears its end.
import { type ReactNode, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../../api/types";
import { useView } from "../../chat/router";
import { ErrorNote, Loading } from "../../ui/feedback";
import { isPicture } from "../kinds";
import { Album } from "../Viewer";
import { byMonth, type FileKind, KINDS } from "./items";
import type { Listed } from "./listed";
import { monthName } from "./months";
import { Cell, Row } from "./Row";

interface Props {
  listed: Listed;
  kind: FileKind | null;
  onKind: (kind: FileKind | null) => void;
  /** What is said where there are no files at all. */
  empty: string;
  /** Whether its conversation is still open to one; else the file is only named. */
  isReachable?: (message: Message) => boolean;
  /** Who sent a file, or where it is. */
  about: (message: Message) => string;
  /** What can be done with a file, beside opening and saving it. */
  acts: (message: Message, name: string) => ReactNode;
}

export function List({ listed, kind, onKind, empty, isReachable = () => true, about, acts }: Props) {
  const { t } = useTranslation();
  const { picture } = useView();
  const { items, more } = listed;
  const reachable = items.filter(({ message }) => isReachable(message));
  const pictures = reachable.filter(({ file }) => isPicture(file));
  const shown = new Set(pictures.map(({ name }) => name));
  // Before the last picture that is known, the next page is fetched.
  const at = pictures.findIndex(({ name }) => name === picture);
  const nearEnd = at >= 0 && at >= pictures.length - 2;
  // biome-ignore lint/correctness/useExhaustiveDependencies: once for each page
  useEffect(() => {
    if (nearEnd) more?.();
  }, [nearEnd, listed.pages]);
  return (
    <div className="fl">
      <Kinds kind={kind} onKind={onKind} />
      {byMonth(items, ({ name }) => shown.has(name)).map(({ ms, runs }) => (
        <section key={runs[0]?.items[0]?.name} aria-label={monthName(ms)}>
          <h3 className="fl-month">{monthName(ms)}</h3>
          {runs.map((run) => (
            <ul key={run.items[0]?.name} className={run.pictures ? "fl-grid" : "fl-rows"}>
              {run.items.map((item) =>
                run.pictures ? (
                  <Cell key={item.name} item={item} about={about(item.message)} />
                ) : (
                  <Row
                    key={item.name}
                    item={item}
                    about={about(item.message)}
                    acts={isReachable(item.message) ? acts(item.message, item.file.name) : null}
                  />
                ),
              )}
            </ul>
          ))}
        </section>
      ))}
      {listed.isPending || listed.isLoadingMore ? <Loading /> : null}
      <ErrorNote error={listed.error} onRetry={listed.retry} />
      {items.length === 0 && !listed.isPending && !listed.error ? (
        <p className="hf-empty" role="status">
          {kind ? t(`listed.none_${kind}`) : empty}
        </p>
      ) : null}
      <End listed={listed} />
      <Album
        all={reachable}
        picture={picture}
        goesOn={more !== null}
        acts={({ message, file }) => acts(message, file.name)}
      />
    </div>
  );
}

function Kinds({ kind, onKind }: Pick<Props, "kind" | "onKind">) {
  const { t } = useTranslation();
  return (
    // biome-ignore lint/a11y/useSemanticElements: these are buttons, not fields of a form
    <div className="fl-kinds" role="group" aria-label={t("listed.kinds")}>
      {[null, ...KINDS].map((each) => (
        <button key={each} type="button" aria-pressed={each === kind} onClick={() => onKind(each)}>
          {t(`listed.kind_${each ?? "all"}`)}
        </button>
      ))}
    </div>
  );
}

/** Reads on when it comes near: it reaches up into the list, as nothing else works in every box that scrolls. */
function End({ listed }: { listed: Listed }) {
  const box = useRef<HTMLDivElement>(null);
  const more = useRef(listed.more);
  more.current = listed.more;
  // biome-ignore lint/correctness/useExhaustiveDependencies: after a page that did not fill the list the next one is due
  useEffect(() => {
    if (!box.current) return;
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && more.current?.());
    observer.observe(box.current);
    return () => observer.disconnect();
  }, [listed.pages, listed.more === null]);
  return <div className="fl-end" ref={box} aria-hidden="true" />;
}
