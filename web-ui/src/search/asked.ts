// What somebody asks: the chips, the text in the field, and the question that follows them after a pause in typing. While an input
// method composes, the text is left alone and nothing is asked.
import { useCallback, useEffect, useState } from "react";
import { type Asked, type Filter, type NamesOf, type Typed, take, write } from "./language";

const PAUSE_MS = 300;

export interface Asking extends Typed {
  /** What stands in the field. */
  typed: string;
  composing: boolean;
  /** The question to the server. */
  question: string;
  /** The question is what is typed now. */
  settled: boolean;
  type: (typed: string) => void;
  compose: (composing: boolean) => void;
  /** Adds a chip in place of the draft. */
  add: (filter: Filter) => void;
  remove: (index: number) => void;
  clear: () => void;
  reset: (asked: Asked) => void;
  /** Asks without waiting for a pause. */
  hurry: () => void;
}

export function useAsked(begin: Asked, namesOf: NamesOf): Asking {
  const [filters, setFilters] = useState(begin.filters);
  const [typed, setTyped] = useState(begin.text);
  const [composing, setComposing] = useState(false);
  const [question, setQuestion] = useState(() => write(begin));
  const taken = take(typed, namesOf);
  const { text, draft } = taken;
  const wanted = write({ filters, text });
  useEffect(() => {
    if (composing) return;
    const timer = setTimeout(() => setQuestion(wanted), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [wanted, composing]);
  const type = useCallback(
    (next: string) => {
      const complete = composing ? null : take(next, namesOf);
      setTyped(complete?.filters.length ? complete.rest : next);
      if (complete?.filters.length) setFilters((held) => unique([...held, ...complete.filters]));
    },
    [composing, namesOf],
  );
  return {
    ...taken,
    filters,
    typed,
    composing,
    question,
    settled: question === wanted && !composing,
    type,
    compose: setComposing,
    add: (filter) => {
      const all = unique([...filters, filter]);
      setFilters(all);
      if (draft) setTyped(text);
      setQuestion(write({ filters: all, text }));
    },
    remove: (index) => setFilters(filters.filter((_, at) => at !== index)),
    clear: () => setFilters([]),
    reset: (asked) => {
      setFilters(asked.filters);
      setTyped(asked.text);
      setQuestion(write(asked));
    },
    hurry: () => setQuestion(wanted),
  };
}

/** The same filter twice says nothing more. */
function unique(filters: readonly Filter[]): Filter[] {
  return filters.filter(
    (filter, index) => filters.findIndex(({ key, value }) => key === filter.key && value === filter.value) === index,
  );
}
