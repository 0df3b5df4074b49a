import { describe, expect, test } from "vitest";
import { isOnlyEmoji } from "./markdown";
import { chatMarkup } from "./markup";

const markup = chatMarkup();
/** The HTML without the attributes and breaks that every message has. */
const html = (text: string) =>
  markup
    .render(text)
    .replace(/ (?:dir|rel|target|tabindex)="[^"]*"/g, "")
    .replace(/>\n(?=<|$)/g, ">");

describe("a mark that formats nothing stays text", () => {
  test.each(["#", "##", "-", "+", "2.", ">", ">5", ">_<", ">>> import os", "***", "~~~", "~~~好的", "```npm install"])(
    "%s",
    (text) => {
      expect(html(text)).toBe(`<p>${markup.utils.escapeHtml(text)}</p>`);
    },
  );
  test("also within a text", () => {
    expect(html("Ergebnis:\n#\n-\n>5")).toBe("<p>Ergebnis:<br>#<br>-<br>&gt;5</p>");
  });
  test("and formats where it was meant to", () => {
    expect(html("# 标题")).toBe("<h1>标题</h1>");
    expect(html("> a\n>\n> b")).toBe("<blockquote><p>a</p><p>b</p></blockquote>");
    expect(html("> > a")).toBe("<blockquote><blockquote><p>a</p></blockquote></blockquote>");
    expect(html("要点：\n- 一\n- 二")).toBe("<p>要点：</p><ul><li>一</li><li>二</li></ul>");
    expect(html("a\n\n---")).toBe("<p>a</p><hr>");
  });
});

describe("backslashes", () => {
  test.each([
    ["\\*a\\* \\`b\\` \\~~c", "*a* `b` ~~c"],
    ["\\# 5", "# 5"],
    ["24\\. Dezember", "24. Dezember"],
    ["C:\\x\\*.txt *a*", "C:\\x\\*.txt <em>a</em>"],
    ["C:\\x\\*.*.bak *a*", "C:\\x\\*.*.bak <em>a</em>"],
    ["**\\\\nas01\\a_b_c**", "<strong>\\\\nas01\\a_b_c</strong>"],
    ["在\\\\nas01\\计划，**请看**", "在\\\\nas01\\计划，<strong>请看</strong>"],
  ])("%s", (text, shown) => {
    expect(html(text)).toBe(`<p>${shown}</p>`);
  });
});

describe("links", () => {
  const hrefs = (text: string) => [...html(text).matchAll(/href="([^"]*)"/g)].map((found) => found[1]);
  test("end where Chinese begins, in either kind of text", () => {
    expect(hrefs("https://a.org/x谢谢，http://b.org。")).toEqual(["https://a.org/x", "http://b.org"]);
    expect(hrefs("**https://a.org/x**好")).toEqual(["https://a.org/x"]);
    expect(hrefs("https://a.org👍")).toEqual(["https://a.org"]);
  });
  test.each([
    ["见", "http://wiki/财务/报销模板.docx", "请查收"],
    ["", "http://wiki/2024年/方案V1.2（终稿）.xlsx", "。"],
    ["", "http://oa/find?name=张三&id=7", "你看看"],
    ["", "http://oa/find?姓名=张三", "，谢谢"],
    ["（", "https://a.org/x#第二章", "）"],
    ["", "https://a.org/x", "?你看"],
    ["", "https://a.org/x", ".然后"],
    ["", "http://10.1.2.3", "打不开"],
  ])("keep a Chinese path or query: %s%s%s", (before, address, behind) => {
    const found = hrefs(before + address + behind).map((href = "") => decodeURI(href).replaceAll("&amp;", "&"));
    expect(found).toEqual([address]);
  });
  test("need no scheme where they cannot be something else", () => {
    expect(hrefs("打开www.a.org或10.1.2.3:8080/x，发给li@a.org吧")).toEqual([
      "http://www.a.org",
      "http://10.1.2.3:8080/x",
      "mailto:li@a.org",
    ]);
    expect(hrefs("main.rs README.md 1.2.3.4 10.0.0.0/24 root@db1")).toEqual([]);
  });
  test("may have a Chinese host", () => {
    expect(hrefs("https://例子.中国/a")).toEqual(["https://xn--fsqu00a.xn--fiqs8s/a"]);
  });
  test("lead to what a browser opens, or are text", () => {
    expect(html("[x](javascript:alert)")).toBe("<p>[x](javascript:alert)</p>");
    expect(html("a[0](1) b[1]()")).toBe("<p>a[0](1) b[1]()</p>");
    expect(hrefs("[mail](mailto:a@b.org) [call](tel:+86123)")).toEqual(["mailto:a@b.org", "tel:+86123"]);
  });
});

describe("code between backticks", () => {
  test("may begin and end beside them", () => {
    expect(html("```let a = 1;\nlet b;```")).toBe("<pre><code>let a = 1;\nlet b;\n</code></pre>");
    expect(html("```\n  a\n```\nb")).toBe("<pre><code>  a\n</code></pre><p>b</p>");
    expect(html("```\nnever closed")).toBe("<pre><code>never closed\n</code></pre>");
  });
  test("stands in lists and quotes, too", () => {
    expect(html("- a\n  ```\n  b\n  ```\n- c")).toBe("<ul><li>a<pre><code>b\n</code></pre></li><li>c</li></ul>");
    expect(html("> ```\n> b\n> ```\n\nc")).toBe("<blockquote><pre><code>b\n</code></pre></blockquote><p>c</p>");
  });
});

describe("what was pasted", () => {
  test("that is written in Markdown has all its rows", () => {
    const text = "Fine.\n\n| size | copies |\n|---|---|\n| A2 | 400 |\n| A3 | 50 |";
    expect(html(text).match(/<tr>/g)).toHaveLength(3);
    expect(html(text)).not.toContain("<pre>");
  });

  test("from a spreadsheet is a table, with the text around it", () => {
    const row = (...cells: string[]) => `<tr>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>`;
    expect(html("\tQ1\nUmsatz\t5\n谢谢")).toBe(
      `<table><tbody>${row("", "Q1")}${row("Umsatz", "5")}</tbody></table><p>谢谢</p>`,
    );
  });
  test("with tabs as its indent is code", () => {
    expect(html("\tif x:\n\t\ty()")).toBe("<pre><code>if x:\n\ty()\n</code></pre>");
  });
  test("from a terminal keeps its columns", () => {
    const table = "  PID TTY          TIME CMD\n    1 pts/0    00:00:00 bash\n 4711 pts/0    00:01:00 node";
    expect(html(`ps\n${table}`)).toBe(`<p>ps</p><pre><code>${table}\n</code></pre>`);
  });
  test("is not every text with two spaces", () => {
    expect(html("Hello.  I am here.\nYes.  No.")).not.toContain("<pre>");
    expect(html("-  a\n-  b")).toBe("<ul><li>a</li><li>b</li></ul>");
    expect(html("+86 138\n+86 139")).not.toContain("<pre>");
  });
});

test("a message of faces alone is told from one of words and figures", () => {
  const faces = ["👍", "👨‍👩‍👧", "❤️", "🇨🇳", "👍🏽 👍", "1️⃣"];
  expect(faces.filter((text) => !isOnlyEmoji(text))).toEqual([]);
  expect(["1", "ok", "👍 ok", "👍👍👍👍", "", "#"].filter(isOnlyEmoji)).toEqual([]);
});

test("no word is hidden, whatever stands beside it", () => {
  const marks = "** * _ __ ~~ ` ``` [ ] ( ) ]( []( ![ # > - + 1. 24. | \\ \\\\ < > <b> <!-- & ： ， “ ” = : $".split(
    " ",
  );
  const parts = [
    ...marks,
    "\n",
    "\n\n",
    " ",
    "# ",
    "> ",
    "- ",
    "24. ",
    "    ",
    "\t",
    "重要",
    "明天",
    "word",
    "a_b",
    "C:\\dir",
  ];
  const letters = (text: string) => text.replace(/[^\p{L}]/gu, "");
  let seed = 1;
  const next = (count: number) => {
    seed = (Math.imul(seed, 48_271) >>> 0) % 2_147_483_647;
    return seed % count;
  };
  for (let run = 0; run < 5_000; run += 1) {
    const text = Array.from({ length: 2 + next(6) }, () => parts[next(parts.length)]).join("");
    // The name of a language stands above the code.
    const shown = markup.render(text).replace(/ data-language="([^"]*)"/g, ">$1<");
    const words = letters(shown.replace(/<[^>]*>/g, "").replace(/&(?:lt|gt|amp|quot);/g, ""));
    expect(words, JSON.stringify(text)).toBe(letters(text));
  }
});
