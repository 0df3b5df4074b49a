// @vitest-environment happy-dom
import { describe, expect, test } from "vitest";
import { chatMarkup } from "../../chat/markup";
import { behindSigns, callsEverybody } from "../../store/mention";
import { formattedPaste, plainPaste } from "./markdown";

const markup = chatMarkup();
const EMPTY = { before: "", after: "" };
const paste = (html: string, text = "") => formattedPaste({ html, text }, EMPTY)?.trimEnd() ?? "";
const rendered = (markdown: string) =>
  markup.render(markdown).replace(/ (?:dir|tabindex|target|rel|value|data-digits)="[^"]*"|\n/g, "");
const escaped = (text: string) => markup.utils.escapeHtml(text);
const shownText = (markdown: string) =>
  new DOMParser().parseFromString(rendered(markdown).replace(/<br>/g, "\n"), "text/html").body.textContent;

/** A list paragraph as Word and WPS write it. */
const item = (level: number, label: string, text: string) =>
  `<p class=MsoListParagraph style='text-indent:-.25in;mso-list:\nl0 level${level} lfo1'><!--[if !supportLists]--><span lang=EN-US>` +
  `<span style='mso-list:Ignore'>${label}<span style='font:7.0pt "Times New Roman"'>&nbsp;&nbsp; </span></span></span>` +
  `<!--[endif]-->${text}<o:p></o:p></p>\n\n`;
const line = (text: string) => `<p class=MsoNormal>${text}<o:p></o:p></p>\n`;

describe("from Word and WPS", () => {
  test("lists keep their numbers and levels", () => {
    const list = item(1, "9.", "Order") + item(2, "a.", "bolts") + item(2, "b.", "nuts") + item(3, "§", "M8");
    const markdown = paste(line("Steps:") + list + item(1, "10.", "Pay") + item(2, "o", "by Friday") + line("Thanks"));
    expect(markdown).toBe(
      "Steps:\n\n9. Order\n   1. bolts\n   2. nuts\n      - M8\n10. Pay\n    - by Friday\n\nThanks",
    );
    expect(rendered(markdown)).toContain("<li>Order<ol><li>bolts</li><li>nuts<ul><li>M8</li></ul></li></ol></li>");
  });
  test("Chinese numbering counts on across paragraphs, and labels that cannot be counted stay", () => {
    const html = item(1, "一、", "目的") + line("说明") + item(1, "二、", "范围") + item(2, "2.1", "总部");
    expect(paste(html)).toBe("1. 目的\n\n说明\n\n2. 范围\n   - 2.1 总部");
  });
  test("a paragraph is a line, and an empty one is a gap", () => {
    expect(paste(line("one\n two") + line("three") + line("&nbsp;") + line("four"))).toBe("one two\nthree\n\nfour");
  });
  test("bold that is split into several runs is marked once, inside its spaces", () => {
    const bold = (text: string) => `<b style="mso-bidi-font-weight:normal"><span>${text}</span></b>`;
    expect(paste(line(`${bold("注意")}${bold("事项： ")}请<i>今天</i>提交`))).toBe("**注意事项：** 请*今天*提交");
  });
});

describe("from spreadsheets", () => {
  const sheet = `<style><!--td {font-weight:400;}\n.xl65\n\t{font-weight:700;}--></style><table>
    <tr><td class=xl65>Part</td><td class=xl65>Size</td><td class=xl65>Note</td></tr>
    <tr><td class=xl65>bolt</td><td>M8 | M10</td><td>zinc<br>\n    coated</td></tr>
    <tr><td>nut</td><td>&lt;br&gt;</td><td></td></tr>
    <tr height=0 style='display:none'><td></td><td></td><td></td></tr></table>`;
  test("cells keep their lines, pipes and empty places", () => {
    expect(rendered(paste(sheet))).toBe(
      "<table><thead><tr><th>Part</th><th>Size</th><th>Note</th></tr></thead><tbody>" +
        "<tr><td><strong>bolt</strong></td><td>M8 | M10</td><td>zinc<br>coated</td></tr>" +
        "<tr><td>nut</td><td><code>&lt;br&gt;</code></td><td></td></tr></tbody></table>",
    );
  });
  test("merged cells move no others", () => {
    const html = "<tr><td rowspan=2>A</td><td colspan=2>B</td></tr><tr><td>C</td><td>D</td></tr>";
    expect(paste(html)).toBe("| A | B |  |\n| --- | --- | --- |\n|  | C | D |");
  });
  test("one column is text", () => {
    expect(paste("<table><tr><td>12,800</td></tr><tr><td>900</td></tr></table>")).toBe("12,800\n900");
  });
  test("cells without HTML become a table only where tabs would not do", () => {
    expect(paste("", 'a\t"two\r\n""lines"""\r\nb\t\r\n')).toBe('| a | two<br>"lines" |\n| --- | --- |\n| b |  |');
    expect(paste("", "a\tb\nc\td\n")).toBe("");
  });
  test("a table begins and ends with an empty line", () => {
    const html = "<table><tr><td>a</td><td>b</td></tr></table>";
    const markdown = formattedPaste({ html, text: "" }, { before: "See:", after: "\nok" });
    expect(markdown).toBe("\n\n| a | b |\n| --- | --- |\n");
  });
});

describe("from web pages", () => {
  test("links keep their address, if a browser may open it", () => {
    const html = `<a href="https://wiki.example/a (b)">the <b>plan</b></a>, <a href="javascript:x()">run</a>,
      <a href="https://wiki.example/_a_">https://wiki.example/_a_</a>`;
    expect(paste(html)).toBe("[the **plan**](https://wiki.example/a%20%28b%29), run, https://wiki.example/_a_");
  });
  test("nested lists, quotes and code stay what they are", () => {
    const html = `<ol start="3"><li><p>one</p><ol start="2"><li>two<br>lines</li></ol></li><li>four</li></ol>
      <blockquote>said</blockquote><pre>a *b*\n  c</pre><script>x()</script>`;
    expect(paste(html)).toBe("3. one\n\n   2. two\n      lines\n4. four\n\n> said\n\n```\na *b*\n  c\n```");
  });
  test("Google Docs' wrapper is not bold", () => {
    const html = '<b style="font-weight:normal;"><span>a </span><span style="font-weight:700">b</span></b>';
    expect(paste(html)).toBe("a **b**");
  });
  test("source from an editor, and an address with a title, are plain text", () => {
    expect(paste('<div style="white-space: pre;"><div><span>**a**</span></div></div>', "**a**")).toBe("");
    expect(paste('<a href="https://wiki.example/">Wiki</a>', "https://wiki.example/")).toBe("");
  });
});

test.each([
  "*not bold* and _not italic_ and ~~not struck~~",
  "# 1 in sales\n> 5 days\n- 3 degrees\n2026. A good year\n---",
  "a*b*c 3*4*5 snake_case_name __init__",
  "[a](https://wiki.example) and `ticks`",
  "\\\\nas01\\计划\\*.txt and C:\\temp\\_new_\\",
  "**重要**通知*一\n二*",
  "```\nnot code",
])("text that looks like markup is shown as it was: %j", (text) => {
  expect(shownText(paste(escaped(text).replace(/\n/g, "<br>")))).toBe(text);
});

describe("pasted text mentions nobody", () => {
  const mentionsBen = (text: string) => behindSigns(text.toLowerCase()).some((rest) => /^(?:ben|本)/.test(rest));
  const texts = [
    "tell @ben and @all",
    "请＠所有人注意",
    "(@here)",
    "@all",
    "it`s for @ben",
    "@ben@all now",
    "a ` then @ben and @all `x`",
  ];
  test.each(texts)("%j", (text) => {
    for (const markdown of [paste(`<p><b>${text}</b></p>`), plainPaste(text)]) {
      expect([mentionsBen(markdown), callsEverybody(markdown)], markdown).toEqual([false, false]);
    }
  });
  test("also right behind a link", () => {
    expect(callsEverybody(paste('<a href="https://wiki.example/">Wiki</a>@all'))).toBe(false);
  });
  test("addresses and code stay, and a name alone is meant", () => {
    for (const text of ["ben@corp.example", "https://social.example/@ben", "```\n@Override\n```", "@ben", "@张伟"]) {
      expect(plainPaste(text)).toBe(text);
    }
  });
});

test.each([
  ["<b>注意</b>原价<s>100</s>80元", "<p><strong>注意</strong>原价 <s>100</s> 80元</p>"],
  ["会议改到<s>周一</s>周二", "<p>会议改到 <s>周一</s> 周二</p>"],
  ["10<sup>3</sup> m<sup>-2</sup> CO<sub>2</sub>", "<p>10³ m⁻² CO₂</p>"],
])("%s keeps its meaning", (html, shown) => expect(rendered(paste(html))).toBe(shown));
