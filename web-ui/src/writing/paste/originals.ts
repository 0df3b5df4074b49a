// The clipboard's own text behind what a paste has converted. A text that is sent as a file needs neither Markdown nor protected mentions.
const pastes = new WeakMap<HTMLTextAreaElement, [converted: string, original: string][]>();

export function notePaste(box: HTMLTextAreaElement, converted: string, original: string): void {
  const standing = (pastes.get(box) ?? []).filter(([earlier]) => box.value.includes(earlier));
  pastes.set(box, [...standing, [converted, original]]);
}

/** The text of a box, with each paste that was not edited since as it was copied. */
export const withOriginals = (box: HTMLTextAreaElement): string =>
  (pastes.get(box) ?? []).reduceRight(
    (text, [converted, original]) => text.replace(converted, () => original),
    box.value,
  );
