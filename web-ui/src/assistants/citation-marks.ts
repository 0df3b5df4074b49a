// Citation marks as models write them: [1], [1, 2], [1-3] and 【1，2】. The server's `marks.rs` reads the same forms.
export const MARK = /([[【［][\d ,，、–－~～-]+[\]】］])/;

/** Whether a text is one mark, and all its numbers are cited. */
export function isCitation(text: string, cited: readonly number[]): boolean {
  const isCited = (item: string) => {
    const [first = 0, last = first, more] = item.split(/[–－~～-]/).map(Number);
    const within = new Set(cited.filter((number) => number >= first && number <= last));
    return more === undefined && first <= last && within.size === last - first + 1;
  };
  return (
    MARK.exec(text)?.[0] === text &&
    text
      .slice(1, -1)
      .split(/[,，、]/)
      .every(isCited)
  );
}
