//! Fits the text and files of a source message into the limits of a message here.

mod details;

use std::borrow::Cow;

use holdfast_archive::model::File;
use holdfast_archive::{Format, Item};
use holdfast_core::chat::history::commands::ImportedContent;
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::limits::{FILES_PER_MESSAGE_MAX, MESSAGE_BYTES_MAX};
use holdfast_core::{rows, text};
use holdfast_services::files::Files;

use super::Result;
use super::limits::FENCE_BYTES_MAX;
use super::messages::Location;
use super::run::Pass;

/// What becomes one message here.
pub(super) struct Part<'a> {
    pub(super) item: &'a Item,
    /// It carries the reactions, the pin and all other details.
    pub(super) is_first: bool,
    /// The `seq` of the quoted message, or 0.
    quote: u64,
    text: Cow<'a, str>,
    files: &'a [File],
}

impl<'a> Part<'a> {
    /// Whether a stored message has this text, apart from the lines of missing files.
    pub(super) fn has_text_of(&self, row: &rows::Message) -> bool {
        row.body.strip_prefix(&*self.text).is_some_and(|rest| rest.is_empty() || rest.trim_start().starts_with('📎'))
    }

    /// What replaces a part that an edit has removed.
    pub(super) const fn emptied(item: &'a Item) -> Self {
        Self { item, is_first: false, quote: 0, text: Cow::Borrowed("…"), files: &[] }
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

/// The row of backticks or tildes with which a line begins, if it can open or close a code block.
fn fence_of(line: &str) -> Option<&str> {
    let rest = line.trim_start_matches(line.chars().next().filter(|sign| matches!(sign, '`' | '~'))?);
    Some(&line[..line.len() - rest.len()]).filter(|fence| fence.len() >= 3 && !rest.contains('`'))
}

/// The line that has opened the code block in which a text ends. `open` is that of the text before it.
fn open_block<'a>(open: Option<&'a str>, text: &'a str) -> Option<&'a str> {
    text.lines().map(str::trim).fold(open, |open, line| match (open.and_then(fence_of), fence_of(line)) {
        (None, Some(_)) => Some(line),
        (Some(opening), Some(fence)) if fence == line && fence.starts_with(opening) => None,
        _ => open,
    })
}

/// Splits a text into messages, at a line break or space where possible. A code block is closed at a cut, and opened again.
fn split_text(mut text: &str) -> Vec<Cow<'_, str>> {
    let has_code = text.len() > MESSAGE_BYTES_MAX && (text.contains("```") || text.contains("~~~"));
    let bytes_max = MESSAGE_BYTES_MAX - if has_code { 2 * (FENCE_BYTES_MAX + 1) } else { 0 };
    let (mut pieces, mut open) = (Vec::new(), None);
    while !text.is_empty() {
        let head = &text[..text.floor_char_boundary(bytes_max)];
        let after = |sign| head.rfind(sign).filter(|at| *at > bytes_max / 2 && head != text).map(|at| at + 1);
        let piece;
        (piece, text) = text.split_at(after('\n').or_else(|| after(' ')).unwrap_or(head.len()));
        let is_short = |line: &&str| line.len() <= FENCE_BYTES_MAX;
        let start = open.filter(is_short);
        open = if has_code { open_block(open, piece) } else { None };
        let end = open.filter(is_short).and_then(fence_of).filter(|_| !text.is_empty());
        pieces.push(match (start, end) {
            _ if piece.trim().is_empty() => continue,
            (None, None) => piece.into(),
            _ => Vec::from_iter([start, Some(piece.strip_suffix('\n').unwrap_or(piece)), end].into_iter().flatten())
                .join("\n")
                .into(),
        });
    }
    pieces
}

/// The parts of a message. They do not depend on which of its files the archive has.
pub(super) fn split(item: &Item, quote: u64) -> Vec<Part<'_>> {
    let part = |text, files| Part { item, is_first: false, quote, text, files };
    if item.message.deleted_ms > 0 {
        return vec![Part { is_first: true, ..part("".into(), &[]) }];
    }
    let mut parts = Vec::from_iter(split_text(&item.message.text).into_iter().map(|text| part(text, &[])));
    for files in item.message.files.chunks(FILES_PER_MESSAGE_MAX) {
        let lines: usize = files.iter().map(|file| 1 + missing_line(file).len()).sum();
        match parts.last_mut() {
            Some(last) if last.files.is_empty() && last.text.len() + lines <= MESSAGE_BYTES_MAX => last.files = files,
            _ => parts.push(part("".into(), files)),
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

/// Whether a stored message has a file that the archive does not name. One that it lists without a name could be any.
pub(super) fn has_surplus_files(part: &Part<'_>, old: &MessageContent) -> bool {
    old.files.len() > part.files.len()
}

/// Whether a text has changed without a mark, as when an app updates its message or an attachment is removed.
/// Texts that were split, or whose links were rewritten, cannot be compared.
fn is_changed_silently(pass: &Pass<'_>, part: &Part<'_>, row: &rows::Message) -> bool {
    let message = &part.item.message;
    let is_comparable = part.text.len() == message.text.len() && message.links.is_empty();
    let may_apply = pass.is_newest && pass.is_current_version && pass.archive.format != Format::Holdfast;
    is_comparable && may_apply && !part.has_text_of(row)
}

/// The content of a part, with its files stored. `None` if the message `old` is up to date.
pub(super) fn convert(
    pass: &mut Pass<'_>,
    part: &Part<'_>,
    old: Option<(&rows::Message, &MessageContent)>,
    location: &Location<'_>,
) -> Result<Option<ImportedContent>> {
    let is_revived = old.is_some_and(|(row, _)| row.deleted_ms > 0 && !row.is_placeholder());
    let (message, old) = (&part.item.message, old.filter(|(row, _)| row.deleted_ms == 0));
    let mut content = ImportedContent { edited_ms: message.edited_ms, ..Default::default() };
    if message.deleted_ms > 0 {
        return Ok(Some(ImportedContent {
            deleted_ms: message.deleted_ms,
            is_placeholder: part.item.placeholder,
            ..content
        }));
    }
    let unedited = old.map(|(row, _)| row).filter(|row| message.edited_ms <= row.edited_ms);
    let may_drop = message.has_deleted_files || pass.options.complete;
    let has_surplus = old.is_some_and(|(row, old)| {
        let named = old.files.len() + row.body.lines().filter(|line| line.starts_with("📎 ~~`")).count();
        has_surplus_files(part, old) || message.has_deleted_files && named > part.files.len()
    });
    if has_surplus && (may_drop || pass.is_newest) {
        pass.ledger.lose(if may_drop { "file_removed" } else { "file_not_in_export" }, location);
    }
    let drops = has_surplus && may_drop;
    let is_changed = unedited.is_some_and(|row| is_changed_silently(pass, part, row));
    let is_needed = |row| has_new_files(part, row) || drops || is_changed;
    if unedited.is_some_and(|row| message.edited_ms < row.edited_ms || !is_needed(row)) {
        return Ok(None);
    }
    content.body = part.text.to_string();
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
    if unedited.is_some_and(|row| row.body == content.body) && !drops {
        return Ok(None);
    }
    present.retain(|_| !drops);
    let is_edit = old.is_some_and(|(row, _)| unedited.is_none() && row.body != content.body);
    content.replaces = drops || is_changed || is_revived || is_edit && pass.archive.format != Format::Holdfast;
    if content.replaces {
        pass.require_current_version();
    }
    if part.is_first {
        details::convert(pass, part, &stored, &mut content, location);
    }
    // An archive can be partial, so a file is not dropped merely for being absent from it.
    content.files = stored.into_iter().map(|(_, row)| row).chain(present).take(FILES_PER_MESSAGE_MAX).collect();
    pass.additions.text_bytes += content.body.len() as u64;
    Ok(Some(content))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn each_piece_of_a_code_block_has_its_fences() {
        let code = "# 注释\nx = 1\n".repeat(3_000);
        let text = format!("see\n````py\n{code}```\n````\nafter");
        let pieces = split_text(&text);
        assert_eq!(pieces.len(), 3);
        assert!(pieces.iter().all(|piece| piece.matches("````").count() == 2 && piece.len() <= MESSAGE_BYTES_MAX));
        assert_eq!(pieces.join("\n").replace("````\n````py\n", ""), text);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]
        #[test]
        fn a_split_loses_no_text_and_no_file(unit in "[a磐😀][ab磐 \n]{0,40}[a磐]", repeats in 0_usize..3_000, files in 0_usize..50) {
            let mut item = Item { message: Default::default(), placeholder: false };
            item.message.text = unit.repeat(repeats);
            item.message.files = vec![File { name: "报".repeat(100), ..File::default() }; files];
            let parts = split(&item, 0);
            prop_assert_eq!(&parts.iter().map(|part| &*part.text).collect::<String>(), &item.message.text);
            prop_assert_eq!(parts.iter().map(|part| part.files.len()).sum::<usize>(), files);
            for part in parts {
                let lines: usize = part.files.iter().map(|file| missing_line(file).len() + 1).sum();
                prop_assert!(part.text.len() + lines <= MESSAGE_BYTES_MAX && part.files.len() <= FILES_PER_MESSAGE_MAX);
            }
        }
    }
}
