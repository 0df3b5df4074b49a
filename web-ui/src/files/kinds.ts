// How a file is shown, by its media type as the server has found it in the content.
import type { MessageFile } from "../api/types";

export type Picture = MessageFile & { width: number; height: number };

/** Only a picture of known size is shown as one: its place must be there before it has come. */
export const isPicture = (file: MessageFile): file is Picture =>
  file.media_type.startsWith("image/") && Boolean(file.width && file.height);

export interface Size {
  width: number;
  height: number;
}

/** A scrolling screenshot or the like. The server has the same rule, and a preview of the top of such images. */
export const isLong = ({ width, height }: Size): boolean => height >= 3 * width && height > 600;

/** A BMP or TIFF file. */
export const isScan = (file: MessageFile): boolean => /^image\/(bmp|tiff)$/.test(file.media_type);

const PREVIEWED_TYPES =
  /^text\/|^application\/(json|rtf|msword|vnd\.ms-(excel|powerpoint)|vnd\.openxmlformats-|vnd\.oasis\.opendocument\.)/;
/** For files whose content the server did not recognise: the preview reads more encodings, or says what is wrong. */
const PREVIEWED_NAMES = /\.(txt|log|md|csv|tsv|sql|ini|conf|bat|sh|c|h|cpp|cs|java|py|php|docx?|xlsx?)$/i;

/** Whether the viewer shows a file that is not shown as an image in the conversation. */
export const hasPreview = (file: MessageFile): boolean =>
  isScan(file) ||
  PREVIEWED_TYPES.test(file.media_type) ||
  (file.media_type === "application/octet-stream" && PREVIEWED_NAMES.test(file.name));

export type Kind = "picture" | "video" | "audio" | "pdf" | "other";

export function kindOf(file: MessageFile): Kind {
  if (isPicture(file)) return "picture";
  const [kind] = file.media_type.split("/");
  if (kind === "video" || kind === "audio") {
    // What this browser cannot play at all is a file like others.
    return document.createElement(kind).canPlayType(file.media_type) === "" ? "other" : kind;
  }
  return file.media_type === "application/pdf" ? "pdf" : "other";
}

/** The end of a name that says what a file is, if it is short enough to be one. */
export function endOf(name: string): string {
  return /[^.]\.([\p{L}\p{N}]{1,4})$/u.exec(name)?.[1]?.toUpperCase() ?? "";
}

const FAMILIES = {
  document: /^(DO[CT][XM]?|ODT|RTF|WPS)$/,
  spreadsheet: /^(XL[ST][XMB]?|ODS|[CT]SV|ET)$/,
  slides: /^(PP[TS][XM]?|ODP|DPS)$/,
  pdf: /^(PDF|OFD)$/,
};

/** The kind of office file, which gives its tile a colour. */
export const familyOf = (name: string): string | undefined =>
  Object.entries(FAMILIES).find(([, extensions]) => extensions.test(endOf(name)))?.[0];

/** The largest size in a box, never larger than it is. */
export function sizeIn(picture: Size, box: Size) {
  const scale = Math.min(1, box.width / picture.width, box.height / picture.height);
  return { width: Math.round(picture.width * scale), height: Math.round(picture.height * scale) };
}
