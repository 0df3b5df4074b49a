// Splits a file's name into a start that may be cut and an end that always shows. Widths are in Latin letters.

/** A name up to this width fits everywhere. */
const SHORT_WIDTH = 24;
/** Room for a version and an extension, such as "-修订版-v3.docx". */
const END_WIDTH = 16;

/** A character with its accents, or an emoji sequence. */
const CHARACTER = /\P{M}(?:\p{M}|\p{Emoji_Modifier}|\u200d\P{M})*|\p{M}+/gu;

const widthOf = (characters: readonly string[]) =>
  characters.reduce((sum, character) => sum + ((character.codePointAt(0) ?? 0) >= 0x1100 ? 2 : 1), 0);

export function splitName(name: string): [start: string, end: string] {
  const characters = name.match(CHARACTER) ?? [];
  if (widthOf(characters) <= SHORT_WIDTH) return [name, ""];
  const at = characters.findIndex((_, index) => widthOf(characters.slice(index)) <= END_WIDTH);
  return [characters.slice(0, at).join(""), characters.slice(at).join("")];
}
