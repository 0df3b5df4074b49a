//! Pieces of Markdown. The chat's own rules leave a text as it is where it would mean nothing, so little has to be escaped.

use holdfast_base::input::calls;

use crate::limits::WEBHOOK_TEXT_BYTES_MAX;

/// A line in bold, without what would end it.
pub(super) fn bold(text: &str) -> String {
    let line = one_line(text).replace("**", "");
    if line.is_empty() { line } else { format!("**{line}**") }
}

/// A link; only the text where the address is none that can be opened.
pub(super) fn link(text: &str, address: &str) -> String {
    let (text, address) = (one_line(text), address.trim());
    let opens = ["http://", "https://", "mailto:"].iter().any(|scheme| address.starts_with(scheme));
    if !opens || address.contains(char::is_whitespace) {
        return text;
    }
    let address = address.replace('(', "%28").replace(')', "%29").replace(['<', '>'], "");
    if text.is_empty() || text == address {
        return address;
    }
    if is_balanced(&text) { format!("[{text}]({address})") } else { format!("{text} {address}") }
}

/// A block of code.
pub(super) fn code(text: &str) -> String {
    format!("```\n{}\n```", text.replace("```", "` ` `").trim_end())
}

/// Code within a line.
pub(super) fn inline_code(text: &str) -> String {
    format!("`{}`", one_line(text).replace('`', "'"))
}

/// Appends a mention such as `@all`, apart from the words before it and from `next`.
pub(super) fn push_mention(out: &mut String, mention: &str, next: &str) {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    out.extend(out.ends_with(is_word).then_some(' '));
    out.push_str(mention);
    out.extend(next.starts_with(is_word).then_some(' '));
}

/// A text in which `@all`, `@here` and their like notify no one: they get a blank after the sign.
pub(super) fn without_group_mentions(text: &str) -> String {
    let is_group = |rest: &str| {
        let starts = |name: &str| rest.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name));
        calls::ALL.iter().chain(&calls::ONLINE).any(|name| starts(name) && calls::ends(name, rest))
    };
    let (mut out, mut copied) = (String::with_capacity(text.len()), 0);
    for (at, sign) in text.match_indices(['@', '＠']).filter(|(at, sign)| is_group(&text[at + sign.len()..])) {
        out.extend([&text[copied..at], sign, " "]);
        copied = at + sign.len();
    }
    out + &text[copied..]
}

/// A text on one line.
pub(super) fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Whether brackets end where they began: others would end the link.
fn is_balanced(text: &str) -> bool {
    let mut open = 0_usize;
    for c in text.chars() {
        match c {
            '[' => open += 1,
            ']' if open == 0 => return false,
            ']' => open -= 1,
            _ => {}
        }
    }
    open == 0
}

/// Lines without those that are empty at both ends, and never two empty ones together.
pub(super) fn joined(parts: impl IntoIterator<Item = String>) -> Option<String> {
    let parts = parts.into_iter().map(|part| part.trim().to_owned()).filter(|part| !part.is_empty());
    Some(concatenated(parts, "\n")).filter(|text| !text.is_empty())
}

/// Parts with a separator between them. Stops taking parts when there is more than a message could show, so nested markup cannot
/// multiply a text.
pub(super) fn concatenated(parts: impl Iterator<Item = String>, separator: &str) -> String {
    let mut text = String::new();
    for (at, part) in parts.enumerate() {
        text.push_str(if at > 0 { separator } else { "" });
        text.push_str(clipped(&part));
        if text.len() >= WEBHOOK_TEXT_BYTES_MAX {
            break;
        }
    }
    text
}

/// The start of a text: still too long for a message, if the text is.
pub(super) fn clipped(text: &str) -> &str {
    &text[..text.floor_char_boundary(WEBHOOK_TEXT_BYTES_MAX)]
}
