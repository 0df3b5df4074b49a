//! Fits the text and files of a source message into the limits of a message here.

mod details;

use holdfast_archive::Item;
use holdfast_archive::model::File;
use holdfast_core::chat::history::commands::ImportedContent;
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::limits::{FILES_PER_MESSAGE_MAX, MESSAGE_BYTES_MAX};
use holdfast_core::{rows, text};
use holdfast_services::files::Files;

use super::Result;
use super::messages::Location;
use super::run::Pass;

/// What becomes one message here.
pub(super) struct Part<'a> {
    pub(super) item: &'a Item,
    /// It carries the reactions, the pin and all other details.
    pub(super) is_first: bool,
    /// The `seq` of the quoted message, or 0.
    quote: u64,
    text: &'a str,
    files: &'a [File],
}

impl<'a> Part<'a> {
    /// Whether a stored message has this text, apart from the lines of missing files.
    pub(super) fn has_text_of(&self, row: &rows::Message) -> bool {
        row.body.strip_prefix(self.text).is_some_and(|rest| rest.is_empty() || rest.trim_start().starts_with('📎'))
    }

    /// What replaces a part that an edit has removed.
    pub(super) const fn emptied(item: &'a Item) -> Self {
        Self { item, is_first: false, quote: 0, text: "…", files: &[] }
    }
}

/// A text on one line, of at most so many characters.
pub(super) fn one_line(text: &str, chars_max: usize) -> String {
    let visible = text.chars().filter(|c| !text::is_direction_mark(*c)).map(|c| if c.is_control() { ' ' } else { c });
    text::line(&visible.collect::<String>()).chars().take(chars_max).collect()
}

/// The line that stands for a file that was not imported.
fn missing_line(file: &File) -> String {
    format!("📎 ~~`{}`~~", Files::stored_name(&file.name).replace('`', "'"))
}

/// Splits a text into messages, at a line break or space where possible.
fn split_text(mut text: &str) -> Vec<&str> {
    let mut pieces = Vec::new();
    while text.len() > MESSAGE_BYTES_MAX {
        let head = &text[..text.floor_char_boundary(MESSAGE_BYTES_MAX)];
        let after = |sign| head.rfind(sign).filter(|at| *at > MESSAGE_BYTES_MAX / 2).map(|at| at + 1);
        let piece;
        (piece, text) = text.split_at(after('\n').or_else(|| after(' ')).unwrap_or(head.len()));
        pieces.push(piece);
    }
    pieces.push(text);
    pieces.retain(|piece| !piece.trim().is_empty());
    pieces
}

/// The parts of a message. They do not depend on which of its files the archive has.
pub(super) fn split(item: &Item, quote: u64) -> Vec<Part<'_>> {
    let part = |text, files| Part { item, is_first: false, quote, text, files };
    if item.message.deleted_ms > 0 {
        return vec![Part { is_first: true, ..part("", &[]) }];
    }
    let mut parts = Vec::from_iter(split_text(&item.message.text).into_iter().map(|text| part(text, &[])));
    for files in item.message.files.chunks(FILES_PER_MESSAGE_MAX) {
        let lines: usize = files.iter().map(|file| 1 + missing_line(file).len()).sum();
        match parts.last_mut() {
            Some(last) if last.files.is_empty() && last.text.len() + lines <= MESSAGE_BYTES_MAX => last.files = files,
            _ => parts.push(part("", files)),
        }
    }
    if let Some(first) = parts.first_mut() {
        first.is_first = true;
    }
    parts
}

/// Whether the archive has a file that an earlier run lacked.
pub(super) fn has_new_files(part: &Part<'_>, row: &rows::Message) -> bool {
    part.files.iter().any(|file| file.path.is_some() && row.body.contains(&missing_line(file)))
}

/// The content of a part, with its files stored. `None` if the message `old` is up to date.
pub(super) fn convert(
    pass: &mut Pass<'_>,
    part: &Part<'_>,
    old: Option<(&rows::Message, &MessageContent)>,
    location: &Location<'_>,
) -> Result<Option<ImportedContent>> {
    let (message, old) = (&part.item.message, old.filter(|(row, _)| !row.is_placeholder()));
    let mut content = ImportedContent { edited_ms: message.edited_ms, ..Default::default() };
    if message.deleted_ms > 0 {
        return Ok(Some(ImportedContent {
            deleted_ms: message.deleted_ms,
            is_placeholder: part.item.placeholder,
            ..content
        }));
    }
    let unedited = old.map(|(row, _)| row).filter(|row| message.edited_ms <= row.edited_ms);
    if unedited.is_some_and(|row| message.edited_ms < row.edited_ms || !has_new_files(part, row)) {
        return Ok(None);
    }
    part.text.clone_into(&mut content.body);
    let (mut present, mut stored) = (old.map_or_else(Vec::new, |(_, old)| old.files.clone()), Vec::new());
    for file in part.files {
        let (name, line) = (Files::stored_name(&file.name), missing_line(file));
        let was_missing = old.is_some_and(|(row, _)| row.body.contains(&line));
        let is_same = |known: &rows::File| {
            known.name == name && (!was_missing || file.path.is_none() || known.bytes == file.bytes)
        };
        let row = match present.iter().position(is_same) {
            Some(at) => Some(present.remove(at)),
            // An admin has removed it here.
            None if unedited.is_some() && !was_missing => continue,
            None => pass.store_file(file, location)?,
        };
        match row {
            Some(row) => stored.push((file, row)),
            None if content.body.is_empty() => content.body = line,
            None => content.body.extend(["\n", &line]),
        }
    }
    if unedited.is_some_and(|row| row.body == content.body) {
        return Ok(None);
    }
    if part.is_first {
        details::convert(pass, part, &stored, &mut content, location);
    }
    // An archive can be partial, so no file is ever dropped for being absent from it.
    content.files = stored.into_iter().map(|(_, row)| row).chain(present).take(FILES_PER_MESSAGE_MAX).collect();
    pass.additions.text_bytes += content.body.len() as u64;
    Ok(Some(content))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]
        #[test]
        fn a_split_loses_no_text_and_no_file(unit in "[a磐😀][ab磐 \n]{0,40}[a磐]", repeats in 0_usize..3_000, files in 0_usize..50) {
            let mut item = Item { message: Default::default(), placeholder: false };
            item.message.text = unit.repeat(repeats);
            item.message.files = vec![File { name: "报".repeat(100), ..File::default() }; files];
            let parts = split(&item, 0);
            prop_assert_eq!(&parts.iter().map(|part| part.text).collect::<String>(), &item.message.text);
            prop_assert_eq!(parts.iter().map(|part| part.files.len()).sum::<usize>(), files);
            for part in parts {
                let lines: usize = part.files.iter().map(|file| missing_line(file).len() + 1).sum();
                prop_assert!(part.text.len() + lines <= MESSAGE_BYTES_MAX && part.files.len() <= FILES_PER_MESSAGE_MAX);
            }
        }
    }
}
