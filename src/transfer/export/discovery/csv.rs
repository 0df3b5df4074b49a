//! The CSV files. IDs start with `#`, because spreadsheets would round them as numbers.

use holdfast_api::csv::{BYTE_ORDER_MARK, Separator};
use holdfast_archive::model::Message;

use super::html::Article;
use super::wording::Wording;

pub(super) const MESSAGE_COLUMNS: [&str; 8] =
    ["message_id", "sent", "sender", "state", "written", "text", "files", "details"];
pub(super) const MEMBERSHIP_COLUMNS: [&str; 5] = ["time", "channel_id", "channel", "person", "change"];

pub(super) fn line(cells: &[&str]) -> String {
    Separator::Comma.line(cells)
}

pub(super) fn header(columns: &[&str]) -> String {
    format!("{BYTE_ORDER_MARK}{}", line(columns))
}

/// One line for each text that a message has had.
pub(super) fn message(wording: &Wording<'_>, article: &Article<'_>) -> String {
    let Article { record: message, sender, details, written_ms, .. } = *article;
    let (id, sent) = (format!("#{}", message.id), wording.time(message.created_ms));
    let row = |state: &str, at_ms, text: &str, files: &[String], details: &[String]| {
        line(&[&id, &sent, sender, state, &wording.time(at_ms), text, &files.join("\n"), &details.join("\n")])
    };
    let state = match message {
        Message { removed: Some(_), .. } => "preserved",
        Message { deleted_ms: 1.., .. } => "deleted",
        _ => "current",
    };
    let files: Vec<_> = message
        .files
        .iter()
        .map(|file| format!("{} ({})", file.name, file.path.as_deref().unwrap_or("unavailable")))
        .collect();
    let references =
        [(wording.label("Reply to", "回复"), &message.thread), (wording.label("Quotes", "引用"), &message.quote)];
    let references = references.into_iter().filter_map(|(label, id)| Some(format!("{label}: #{}", id.as_ref()?)));
    let details: Vec<_> = details.iter().map(|(label, text)| format!("{label}: {text}")).chain(references).collect();
    let earlier = message.versions.iter().map(|old| row("earlier", old.at_ms, &old.text, &[], &[]));
    earlier.chain([row(state, written_ms, &message.text, &files, &details)]).collect()
}
