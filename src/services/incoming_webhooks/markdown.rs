//! Pieces of Markdown. The chat's own rules leave a text as it is where it would mean nothing, so little has to be escaped.

use holdfast_base::input::calls;

use super::Language;
use crate::limits::WEBHOOK_TEXT_BYTES_MAX;

/// A line in bold, without what would end it.
pub(super) fn bold(text: &str) -> String {
    let line = one_line(text).replace("**", "");
    if line.is_empty() { line } else { format!("**{line}**") }
}

/// The page behind a link that opens it inside DingTalk or Feishu.
fn unwrapped(address: &str) -> Option<String> {
    let url = url::Url::parse(address).ok()?;
    let is_app_link = url.scheme() == "dingtalk"
        || matches!(url.host_str()?, "applink.dingtalk.com" | "applink.feishu.cn" | "applink.larksuite.com");
    let (_, inner) = url.query_pairs().find(|(name, _)| is_app_link && matches!(&**name, "url" | "redirect_url"))?;
    Some(inner.into_owned())
}

/// An address as the target of a link. `None`: the chat does not open it.
fn target(address: &str) -> Option<String> {
    let address = unwrapped(address).unwrap_or_else(|| address.to_owned());
    let (scheme, rest) = address.trim().split_once(':')?;
    let mut target = scheme.to_ascii_lowercase() + ":";
    for c in rest.chars() {
        if c.is_whitespace() || "()<>`".contains(c) {
            target.extend(c.to_string().bytes().map(|byte| format!("%{byte:02X}")));
        } else {
            target.push(c);
        }
    }
    ["http://", "https://", "mailto:"].iter().any(|scheme| target.starts_with(scheme)).then_some(target)
}

/// Markdown in which DingTalk's wrapped links lead to their pages.
pub(super) fn with_unwrapped_links(text: &str) -> String {
    let mut parts = text.split("](dingtalk:");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (address, rest) = part.split_at(part.find([')', ' ', '\n']).unwrap_or(part.len()));
        let address = format!("dingtalk:{address}");
        out.extend(["](", &target(&address).unwrap_or(address), rest]);
    }
    out
}

/// A button or menu of a card: a link if it opens a page, and otherwise marked as not supported.
pub(super) fn button(label: &str, address: &str, language: Language) -> String {
    let label = &without_group_mentions(label);
    if target(address).is_some() {
        return link(label, address);
    }
    let note = match language {
        Language::English => "(this control is not supported here)",
        Language::Chinese => "（此处不支持该控件）",
    };
    format!("{} {note}", link(label, address)).trim_start().to_owned()
}

/// A link. An address that the chat does not open is shown as code.
pub(super) fn link(text: &str, address: &str) -> String {
    let text = one_line(text);
    let Some(address) = target(address) else {
        let shown = (!address.trim().is_empty()).then(|| inline_code(address));
        return one_line(&format!("{text} {}", shown.unwrap_or_default()));
    };
    if text.is_empty() || text == address {
        return address;
    }
    if is_balanced(&text) { format!("[{text}]({address})") } else { format!("{text} {address}") }
}

/// A block of code.
pub(super) fn code(text: &str) -> String {
    format!("```\n{}\n```", text.replace("```", "` ` `").trim_end())
}

/// Ends a block of code.
pub(super) const FENCE: &str = "\n```";

/// A text whose last block of code is closed, so that what follows is not part of it.
pub(super) fn with_closed_fence(text: String) -> String {
    let is_open = text.matches("```").count() % 2 == 1 && text.lines().any(|line| line.starts_with("```"));
    if is_open { text + FENCE } else { text }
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
