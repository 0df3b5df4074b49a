//! What is changed in an answer, and above all what is not.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::json;

use super::*;
use crate::model::stream::Completion;

#[rustfmt::skip]
const PROSE: &[&str] = &[
    "word", "中文😀", "[3, 17, 42]", "rows[0]", "[1]", "【1，2】", "[1-2]", "[0-9]", "[ERROR_CODE]:", "<user_name>", "a < b", "f[0]()",
    "Vec<std::string>", "react@18.2.0", "// note", "https://", "**bold**", "\u{1b}[0m", "\t", "<div>", "<thin", "[1](see above)",
    "`jdbc:mysql://db`", "`git@git.corp.lan`", "``a ` http://b.lan``", "`</think>`", "`[x](y)`", "it@a.lan", "<https://a.lan/x>",
    "https://a.lan/x.", "https://a.lan/x[1]", "见https://a.lan/x，然后", "[this](https://a.lan/x)s", "(https://a.lan/x)",
    "http://a.lan/财务/报销（新）.html", "**https://a.lan/x**", "https://a.lan/A_(b)", "[mail](mailto:it@a.lan)",
    "f[0](x)", "handlers[name](a,b)", "[注意](重要)", "<xs:element>", "<soap:Body/>",
];
const CODE: &[&str] =
    &["v = [10, 20]", "if seen[key]:", "curl http://b.lan", "f[0](x)", "a@b.lan", "\"</think>\"", "x```"];
const HOSTILE: &[&str] =
    &["[", "]", "(", ")", "](", "]:", "`", "```", "\n", " ", "<", ">", "\\", "!", "中", "//b.lan", "http://b.lan"];

fn allowed() -> Allowed {
    let mut allowed = Allowed::default();
    allowed.add_from("见https://a.lan/x了解 it@a.lan http://a.lan/财务/报销（新）.html。https://a.lan/A_(b)");
    allowed
}

fn joined(parts: &'static [&str], most: usize, separator: &'static str) -> impl Strategy<Value = String> {
    prop::collection::vec(select(parts), 1..most).prop_map(move |parts| parts.join(separator))
}

fn harmless_answer() -> impl Strategy<Value = String> {
    let block = prop_oneof![
        (select(&["So ", " So ", "- So ", "> So ", "# "][..]), joined(PROSE, 8, " "))
            .prop_map(|(a, b)| format!("{a}{b}")),
        joined(CODE, 4, "\n").prop_map(|code| format!("```c++ x\n{code}\n```")),
        joined(CODE, 4, "\r\n").prop_map(|code| format!("<p>\n~~~\n{code}\n~~~")),
        joined(CODE, 4, "\n   ").prop_map(|code| format!("1. Run:\n   ```sh\n   {code}\n   ```")),
        joined(CODE, 4, "\n    ").prop_map(|code| format!("Run:\n\n    {code}\n")),
    ];
    prop::collection::vec(block, 1..5).prop_map(|blocks| blocks.join("\n\n"))
}

proptest! {
    #[test]
    fn an_answer_without_foreign_links_is_unchanged_however_the_stream_is_split(
        answer in harmless_answer(),
        reasoning in select(&["", "<think>嗯</think>\n\n", "嗯</think>"][..]),
        token_chars in 1..30_usize,
        frame_bytes in 1..200_usize,
    ) {
        let chars = Vec::from_iter(reasoning.chars().chain(answer.chars()));
        let event = |token| format!("data: {}\r\n\r\n", json!({"choices": [{"delta": {"content": String::from_iter(token)}}]}));
        let stream = chars.chunks(token_chars).map(event).collect::<String>() + r#"data:{"choices":[{"finish_reason":"stop"}]}"#;
        let mut completion = Completion::new(reasoning.starts_with('嗯'));
        for frame in stream.as_bytes().chunks(frame_bytes) {
            completion.feed(frame).unwrap();
            prop_assert!(answer.starts_with(completion.text()), "shown: {}", completion.text());
        }
        completion.finish().unwrap();
        prop_assert_eq!(sanitise(completion.text(), &allowed()).text, answer);
    }

    #[test]
    fn nothing_is_deleted_and_no_foreign_link_remains(answer in joined(HOSTILE, 40, "")) {
        let text = sanitise(&answer, &allowed()).text;
        let (mut rest, markdown) = (text.chars(), Markdown::parse(&text));
        prop_assert!(answer.chars().all(|c| rest.any(|kept| kept == c)));
        prop_assert!(markdown.links.iter().all(|(_, target)| !target.contains(['/', ':', '\\'])), "{}", text);
        prop_assert!(text.match_indices("//b.lan").all(|(at, _)| markdown.is_code(at)), "{}", text);
    }
}

#[test]
fn foreign_links_are_defanged() {
    for (answer, expected) in [
        ("https://a.lan/x?q=secret", "https[://]a.lan/x?q=secret"),
        ("it@a.lan, x@a.lan //b.lan", "it@a.lan, x[@]a.lan /[/]b.lan"),
        ("https://a.lan/x秘密 http://a.lan/秘密", "https://a.lan/x 秘密 http[://]a.lan/秘密"),
        ("[x](b.lan) <HTTP:host> <app:a.b>", "[x] (b.lan) < HTTP:host> < app:a.b>"),
        ("[x][9](tel:1) <mailto:a@b.lan>", "[x][9] (tel:1) < mailto[:]a[@]b.lan>"),
        ("```\nhttp://b.lan\n```\nhttp://b.lan", "```\nhttp://b.lan\n```\nhttp[://]b.lan"),
    ] {
        assert_eq!(sanitise(answer, &allowed()).text, expected);
    }
    assert_eq!(defang_mentions("请@所有人 `@x` it@a.lan"), "请[@]所有人 `@x` it@a.lan");
}

#[test]
fn a_mark_cites_only_if_all_its_numbers_were_given() {
    let text = "a[1] b【1，2】 c［1～2］ [9] [1, 7] `x[1]` [0-9] [2-1] []";
    assert_eq!(marks::remove(text, &[1, 2].into()), "a b c [9] [1, 7] `x[1]` [0-9] [2-1] []");
}
