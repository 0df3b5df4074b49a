// Makes the manual that lies in the program: docs/*.md as plain pages in dist/manual/en and dist/manual/zh-CN, with relative links, so
// that they also open from a disk. A link that leads nowhere fails the build, those of the console (src/admin/help.json) too.
// usage: node scripts/manual.mjs (after `vite build`)
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import MarkdownIt from "markdown-it";
import cjkFriendly from "markdown-it-cjk-friendly";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DOCS = join(ROOT, "docs");
const OUT = join(ROOT, "web-ui/dist/manual");
const OWN = fileURLToPath(new URL("manual/", import.meta.url));
/** The page that becomes the table of contents. */
const CONTENTS = "MANUAL";
const IMAGE_BYTES_MAX = 50_000;
/** So much of what a code means stands beside it when it is found. */
const ABOUT_CHARS = 100;
/** Codes such as `disk_full` at the beginning of a table's row: one can link to them. */
const CODE = /^[a-z]+(_[a-z]+)*$/;

const LANGUAGES = {
  en: {
    suffix: ".md",
    other: { language: "zh-CN", name: "中文" },
    name: "Holdfast manual",
    search: "Search the manual",
    onPage: "On this page",
    all: "All pages",
    nothing: "No heading has these words. Try fewer, or look into the pages with the browser's own search.",
  },
  "zh-CN": {
    suffix: ".zh-CN.md",
    other: { language: "en", name: "English" },
    name: "磐信手册",
    search: "搜索手册",
    onPage: "本页内容",
    all: "全部页面",
    nothing: "没有包含这些词的标题。可以减少关键词，或者打开页面后用浏览器的查找功能。",
  },
};

const markdown = new MarkdownIt({ html: false }).use(cjkFriendly);
const safe = markdown.utils.escapeHtml;
const problems = [];

/** What GitHub makes of a heading, so that a link works there and here. */
const slug = (text) =>
  text
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}\p{Pc} -]/gu, "")
    .replaceAll(" ", "-");

const plain = (inline) =>
  inline.children
    .map((part) => (part.type === "softbreak" ? " " : part.children ? plain(part) : part.content))
    .join("");

/** A page as it is written, with its headings and codes. */
function read(file, language) {
  const tokens = markdown.parse(readFileSync(join(DOCS, file), "utf8"), {});
  const page = {
    file,
    language,
    tokens,
    headings: [],
    codes: new Map(),
    name: basename(file, LANGUAGES[language].suffix),
  };
  const used = new Map();
  tokens.forEach((token, at) => {
    if (token.type === "heading_open") {
      const text = plain(tokens[at + 1]);
      const times = used.get(slug(text)) ?? 0;
      used.set(slug(text), times + 1);
      const id = times ? `${slug(text)}-${times}` : slug(text);
      token.attrSet("id", id);
      page.headings.push({ id, text, level: Number(token.tag.slice(1)) });
    }
    if (token.type === "tr_open" && tokens[at + 1].type === "td_open") nameCodes(page, at);
  });
  page.title = page.headings[0]?.text ?? page.name;
  return page;
}

/** Gives the codes in the first cell of a row their ids. */
function nameCodes(page, at) {
  const [first, second] = page.tokens.slice(at).filter((token) => token.type === "inline");
  for (const code of first.children.filter((part) => part.type === "code_inline" && CODE.test(part.content))) {
    if (page.codes.has(code.content)) continue;
    page.codes.set(code.content, second ? plain(second) : "");
    code.attrSet("id", code.content);
  }
}

const pages = Object.entries(LANGUAGES).flatMap(([language, { suffix }]) =>
  readdirSync(DOCS)
    .filter((file) => file.endsWith(suffix) && (language !== "en" || !file.endsWith(".zh-CN.md")))
    .sort()
    .map((file) => read(file, language)),
);
const find = (name, language) => pages.find((page) => page.name === name && page.language === language);

/** In both languages the headings are the same, one by one: a Chinese one is also found by the English name. */
for (const page of pages.filter(({ language }) => language !== "en")) {
  const english = find(page.name, "en")?.headings ?? [];
  if (english.length !== page.headings.length)
    problems.push(`${page.file}: its headings are not those of ${page.name}.md`);
  page.headings.forEach((heading, at) => {
    heading.english = english[at]?.id;
  });
}

const place = ({ name }) => (name === CONTENTS ? "index.html" : `${name.toLowerCase()}.html`);
const has = (page, id) =>
  page.codes.has(id) || page.headings.some((heading) => heading.id === id || heading.english === id);

/** Where a link of a page leads in the manual. Null: to something that is not in it. */
function target(page, href) {
  if (/^[a-z]+:/i.test(href)) return href;
  const [path, id = ""] = decodeURIComponent(href).split("#");
  const to = path ? pages.find(({ file }) => file === path) : page;
  if (!to) {
    if (path.startsWith("../") && existsSync(join(DOCS, path))) return null;
    problems.push(`${page.file}: there is no ${path}`);
    return null;
  }
  if (id && !has(to, id)) problems.push(`${page.file}: ${to.file} has no heading or code "${id}"`);
  const folder = to.language === page.language ? "" : `../${to.language}/`;
  return (path ? folder + place(to) : "") + (id ? `#${id}` : "");
}

/** A small picture goes along; of a large one only its words do. */
function image(page, token) {
  const source = join(DOCS, token.attrGet("src"));
  if (!existsSync(source)) {
    problems.push(`${page.file}: there is no ${token.attrGet("src")}`);
  } else if (statSync(source).size <= IMAGE_BYTES_MAX) {
    mkdirSync(join(OUT, "images"), { recursive: true });
    copyFileSync(source, join(OUT, "images", basename(source)));
    token.attrSet("src", `../images/${basename(source)}`);
    return;
  }
  token.type = "text";
}

/** Rewrites links and pictures; a link out of the manual becomes its words. */
function rewrite(page, parts) {
  let dropped = false;
  return parts.filter((part) => {
    if (part.type === "image") image(page, part);
    if (part.type === "link_open") {
      const href = target(page, part.attrGet("href"));
      dropped = href === null;
      if (href !== null) part.attrSet("href", href);
      return !dropped;
    }
    return part.type !== "link_close" || !dropped;
  });
}

/** The first line of a page often begins with a link to the other language: here the head of the page has it. */
function withoutSwitch(page, tokens) {
  const at = tokens.findIndex((token) => token.type === "paragraph_open");
  const parts = tokens[at + 1]?.children ?? [];
  const twin = page.name + LANGUAGES[LANGUAGES[page.language].other.language].suffix;
  if (parts[0]?.type !== "link_open" || parts[0].attrGet("href") !== twin) return tokens;
  parts.splice(0, 3);
  if (parts.length === 0) return tokens.toSpliced(at, 3);
  parts[0].content = parts[0].content.replace(/^\s*·\s*/, "");
  return tokens;
}

/** On a narrow screen each cell stands on a line of its own, after the heading of its column. */
function labelCells(tokens) {
  let [labels, column, head] = [[], 0, false];
  tokens.forEach((token, at) => {
    if (token.type === "thead_open") [labels, head] = [[], true];
    if (token.type === "thead_close") head = false;
    if (token.type === "tr_open") column = 0;
    if (token.type === "th_open" && head) labels.push(plain(tokens[at + 1]));
    if (token.type === "td_open") token.attrSet("data-label", labels[column++] ?? "");
  });
}

/** The contents may name a page that this checkout does not have yet: its line is left out. */
function withoutMissing(tokens) {
  const kept = [];
  for (let at = 0; at < tokens.length; at++) {
    const end =
      tokens[at].type === "list_item_open"
        ? tokens.findIndex((token, i) => i > at && token.type === "list_item_close")
        : at;
    const links = tokens.slice(at, end + 1).flatMap((token) => token.children ?? []);
    const isMissing = (part) =>
      part.type === "link_open" && !existsSync(join(DOCS, part.attrGet("href").split("#")[0]));
    if (end > at && links.some(isMissing)) at = end;
    else kept.push(tokens[at]);
  }
  return kept;
}

markdown.renderer.rules.heading_open = (tokens, at, options, { page }, self) => {
  const { english, id } = page.headings.find((heading) => heading.id === tokens[at].attrGet("id"));
  const alias = english && english !== id ? `<a id="${safe(english)}"></a>` : "";
  return self.renderToken(tokens, at, options) + alias;
};

function body(page) {
  const written = page.name === CONTENTS ? withoutMissing(page.tokens) : page.tokens;
  const tokens = withoutSwitch(page, written);
  labelCells(tokens);
  for (const token of tokens) if (token.children) token.children = rewrite(page, token.children);
  return markdown.renderer.render(tokens, markdown.options, { page });
}

const link = (href, text) => `<a href="${safe(href)}">${safe(text)}</a>`;

/** Every page, heading and code, for the search; the pages alone are shown without one. */
function everything(language) {
  const entry = (page, { id, text, more = "" }) => {
    const words = `${text} ${more} ${page.title}`.normalize("NFKC").toLowerCase();
    const about = more
      ? `${page.title} · ${more.length > ABOUT_CHARS ? `${more.slice(0, ABOUT_CHARS)}…` : more}`
      : page.title;
    const whose = id ? ` <small>${safe(about)}</small>` : "";
    return `<li${id ? "" : " class=page"} data-words="${safe(words)}">${link(place(page) + (id && `#${id}`), text)}${whose}</li>`;
  };
  const here = pages.filter((page) => page.language === language && page.name !== CONTENTS);
  const list = here.flatMap((page) => [
    entry(page, { id: "", text: page.title }),
    ...page.headings.slice(1).map((heading) => entry(page, heading)),
    ...[...page.codes].map(([id, more]) => entry(page, { id, text: id, more })),
  ]);
  const { all, nothing } = LANGUAGES[language];
  return `<section id="all"><h2>${all}</h2><ul>${list.join("\n")}</ul><p id="nothing" hidden>${nothing}</p></section>`;
}

function html(page) {
  const { name, search, onPage, other } = LANGUAGES[page.language];
  const isContents = page.name === CONTENTS;
  const twin = find(page.name, other.language);
  const sections = page.headings.filter(({ level }) => level === 2);
  const nav =
    sections.length > 1 && !isContents
      ? `<nav aria-label="${onPage}"><strong>${onPage}</strong><ul>${sections.map(({ id, text }) => `<li>${link(`#${id}`, text)}</li>`).join("")}</ul></nav>`
      : "";
  return `<!doctype html>
<html lang="${page.language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${safe(isContents ? name : `${page.title} · ${name}`)}</title>
<link rel="icon" type="image/svg+xml" href="../mark.svg">
<link rel="stylesheet" href="../manual.css">
${isContents ? '<script src="../search.js" defer></script>' : ""}
</head>
<body>
<header>
${link("index.html", name)}
<form action="index.html" role="search"><input type="search" name="q" aria-label="${search}" placeholder="${search}"></form>
${twin ? `<a href="../${other.language}/${place(twin)}" lang="${other.language}">${other.name}</a>` : ""}
</header>
<div class="page${nav ? " with-nav" : ""}">
${nav}
<main>
${body(page)}${isContents ? everything(page.language) : ""}
</main>
</div>
</body>
</html>
`;
}

rmSync(OUT, { recursive: true, force: true });
for (const page of pages) {
  mkdirSync(join(OUT, page.language), { recursive: true });
  writeFileSync(join(OUT, page.language, place(page)), html(page));
}
for (const file of readdirSync(OWN)) copyFileSync(join(OWN, file), join(OUT, file));
copyFileSync(join(ROOT, "web-ui/src/ui/mark.svg"), join(OUT, "mark.svg"));

const help = JSON.parse(readFileSync(join(ROOT, "web-ui/src/admin/help.json"), "utf8"));
for (const [from, to] of Object.entries(help)) {
  const [file, id] = to.split("#");
  for (const language of Object.keys(LANGUAGES)) {
    const page = pages.find((one) => one.language === language && place(one) === file);
    if (!page || (id && !has(page, id)))
      problems.push(`src/admin/help.json: ${from} leads to ${language}/${to}, which is not there`);
  }
}
if (problems.length > 0) {
  console.error(`The manual has links that lead nowhere:\n  ${problems.join("\n  ")}`);
  process.exit(1);
}
console.log(`dist/manual: ${pages.length} pages`);
