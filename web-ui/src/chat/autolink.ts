// Finds addresses in text without spaces. Chinese in a path or a query belongs to the address; Chinese prose behind it does not.
import type { MarkdownIt as Markdown } from "markdown-it";

const LETTERS = "\\u3040-\\ua4cf\\uac00-\\ud7af\\uf900-\\ufaff";
const CJK = `${LETTERS}\\u2e80-\\u303f\\ufe30-\\ufe4f\\uff00-\\uffef\\u2014\\u2018-\\u201d\\u2026\\ud800-\\udfff`;
const PLAIN = `[^\\s/?#=&${CJK}]*`;
const IP = "\\d{1,3}(?:\\.\\d{1,3}){3}";
/** A host may be Chinese if it begins so. */
const HOST = `(?:://(?:[${LETTERS}][${LETTERS}\\w.-]*)?|\\bwww\\.|\\b${IP})${PLAIN}`;
/** Any name counts if more of the address follows it: a delimiter, or a file's extension. */
const INNER_NAME = `[/?#=&](?:[${LETTERS}\\w%+~()（）【】-]|\\.\\d)+(?=[/=&]|\\.[a-z][a-z0-9]{0,4}\\b)`;
/** The last name counts if it begins in Chinese. */
const LAST_NAME = `[/#=][${LETTERS}](?:(?!https?:)[${LETTERS}\\w%+~-])*`;
const ADDRESS_OR_CJK = new RegExp(`${HOST}(?:(?:${INNER_NAME}|${LAST_NAME}|[/?#=&])${PLAIN})*|[${CJK}]`, "gi");
/** Without a scheme: not "main.rs", the version "1.2.3.4" or the network "10.0.0.0/24". */
const BARE_ADDRESS = new RegExp(`^(?:www\\.|${IP}(?::\\d|/(?!\\d{1,2}$).))`, "i");

/**
 * What the library searches, with every position unchanged. Chinese outside addresses becomes spaces. Inside them, what it would stop
 * at is replaced: full-width brackets, and the colon of a port where there is no scheme.
 */
const mask = (text: string): string =>
  text.replace(ADDRESS_OR_CJK, (found) =>
    found.length > 1 ? found.replace(/[（）【】]/g, "x").replace(/^([\w.-]+):(?=\d)/, "$1/") : " ",
  );

type Match = NonNullable<ReturnType<Markdown["linkify"]["matchAtStart"]>>;

function unmask(found: Match, text: string): Match {
  const raw = text.slice(found.index, found.lastIndex);
  return Object.assign(found, { raw, text: raw, url: found.url.slice(0, -raw.length) + raw });
}

/** Only what a browser may open becomes a link: the rest stays as typed. */
export function autolink(md: Markdown): void {
  const { linkify } = md;
  linkify.set({ fuzzyLink: true, fuzzyEmail: true, fuzzyIP: true });
  const [match, matchAtStart] = [linkify.match.bind(linkify), linkify.matchAtStart.bind(linkify)];
  linkify.match = (text) =>
    (match(mask(text)) ?? [])
      .map((found) => unmask(found, text))
      .filter(({ schema, raw }) => schema || BARE_ADDRESS.test(raw));
  linkify.matchAtStart = (text) => {
    const found = matchAtStart(mask(text));
    return found && unmask(found, text);
  };
  linkify.test = (text) => /[.:]/.test(text);
  md.validateLink = (url) => /^(?:https?|mailto|tel):./i.test(url);
}
