//! The conversions of Slack's and Mattermost's markup that the import of history shares with webhooks.

use serde_json::Value;

pub use super::shortcodes::reaction_emoji;
use super::shortcodes::to_emoji;
use super::{Fields, Language, slack};
use crate::limits::WEBHOOK_TEXT_BYTES_MAX;

const FENCE: &str = "```";

/// Slack's markup as Markdown, whatever its length.
pub fn convert_mrkdwn(text: &str) -> String {
    let (mut out, mut rest) = (String::new(), text);
    // Slack's code blocks can start and end within a line, and never name a language.
    while let Some((before, after)) = rest.split_once(FENCE)
        && let Some((code, after)) = after.split_once(FENCE)
    {
        out.push_str(&slack::mrkdwn_with(before, unlink_code));
        let start = if out.is_empty() || out.ends_with('\n') { "" } else { "\n" };
        let end = if after.is_empty() || after.starts_with('\n') { "" } else { "\n" };
        out.extend([start, FENCE, "\n", &unlink_code(code.trim_matches('\n')), "\n", FENCE, end]);
        rest = after;
    }
    out + &slack::mrkdwn_with(rest, unlink_code)
}

/// Code as it was typed: Slack also marks the URLs in it as links.
fn unlink_code(code: &str) -> String {
    let mut parts = code.split('<');
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        out.extend(match part.split_once('>').filter(|_| part.starts_with("http") || part.starts_with("mailto:")) {
            Some((link, rest)) => [link.split_once('|').map_or(link, |(_, label)| label), rest],
            None => ["<", part],
        });
    }
    slack::unescaped(&out)
}

/// Mattermost's Markdown with emoji in place of their names, except in code.
pub fn convert_markdown(text: &str) -> String {
    map_outside_code(text, to_emoji)
}

/// Markdown with the parts outside code converted.
pub fn map_outside_code(text: &str, convert: impl Fn(&str) -> String) -> String {
    let (mut out, mut rest) = (String::new(), text);
    while let Some(start) = rest.find('`') {
        let (before, code) = rest.split_at(start);
        let (ticks, inner) = code.split_at(code.len() - code.trim_start_matches('`').len());
        let unclosed = if ticks.starts_with(FENCE) { code.len() } else { ticks.len() };
        let (code, after) = code.split_at(inner.find(ticks).map_or(unclosed, |end| end + 2 * ticks.len()));
        out.extend([&convert(before), code]);
        rest = after;
    }
    out + &convert(rest)
}

/// One element of a message's `blocks` or `attachments`, as `field` says, in Markdown. `None` if it has nothing to show.
pub fn render_card(field: &str, card: Value) -> Option<String> {
    slack::text(&Fields::from_iter([(field.to_owned(), Value::Array(vec![card]))]), Language::English)
}

/// Whether a rendered card has reached the length at which rendering stops.
pub fn may_be_clipped(card: &str) -> bool {
    card.len() + size_of::<char>() > WEBHOOK_TEXT_BYTES_MAX
}
