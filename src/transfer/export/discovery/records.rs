//! Turns preserved rows and button presses into records.

use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_archive::model::{Message, Press, Reaction, Removed, Vote};
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::sites::Read;
use holdfast_core::view::View;

use crate::export::exporter::{Exporter, api_name};

/// The presses of a message. Its bot may have removed the buttons since.
pub(super) fn presses(view: &dyn View, row: &rows::Message, has_data: bool) -> Read<Vec<Arc<rows::Press>>> {
    if !has_data && row.edits == 0 {
        return Ok(Vec::new());
    }
    scan::by_id(view, |id| Key::Press(row.id, id)).map(|found| Ok(found?.1)).collect()
}

impl Exporter<'_> {
    pub(super) fn press_record(&mut self, user: u64, at_ms: u64, input: &rows::PressInput) -> Press {
        Press { person: self.refer_to(user), at_ms, button: input.button.clone(), values: input.values.clone() }
    }

    pub(super) fn preserved_record(&mut self, row: &Preserved) -> Result<Message, ApiError> {
        let by = if row.removed_by == 0 { String::new() } else { self.refer_to(row.removed_by) };
        let removed = Removed { kind: api_name(row.kind()), cause: api_name(row.removal()), by, at_ms: row.removed_ms };
        let (person, at_ms, body) = (self.refer_to(row.author), row.written_ms, row.body.clone());
        let mut record = Message {
            id: row.message.to_string(),
            sender: person.clone(),
            created_ms: row.created_ms,
            thread: (row.root != 0).then(|| row.root.to_string()),
            removed: Some(Box::new(removed)),
            ..Message::default()
        };
        match row.kind() {
            PreservedKind::Version => {
                let edited_ms = if at_ms == row.created_ms { 0 } else { at_ms };
                let (files, extras, transcript) =
                    ([&row.files[..], &row.absent_files].concat(), row.extras.clone(), row.transcript.clone());
                let content = MessageContent { files, extras, transcript, ..MessageContent::default() };
                self.add_content(
                    &mut record,
                    (ChannelId(0), 0),
                    &rows::Message { body, edited_ms, ..Default::default() },
                    content,
                )?;
                // The result of an anonymous poll is not preserved.
                record.vote_counts.clear();
            }
            PreservedKind::Vote => {
                let options = (0..u32::BITS).filter(|option| row.choices >> option & 1 == 1).collect();
                record.votes.push(Vote { person, options, at_ms, note: body });
            }
            PreservedKind::Press => {
                record.text = body;
                record.presses.extend(row.press.as_ref().map(|input| self.press_record(row.author, at_ms, input)));
            }
            PreservedKind::Reaction => {
                record.reactions.extend(
                    body.split(' ').map(|emoji| Reaction { emoji: emoji.to_owned(), people: vec![person.clone()] }),
                );
            }
            PreservedKind::Joined | PreservedKind::Left => {}
        }
        Ok(record)
    }
}
