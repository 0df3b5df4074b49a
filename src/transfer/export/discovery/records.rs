//! Turns preserved rows, button presses and reports into records.

use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_archive::model::{Mark, Message, Press, Reaction, Removed, Report, ReportDecision, Vote};
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::retention::{evidence, scan};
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
    /// Adds what only e-discovery shows of a live message. `copy` is the ID of a reply's copy in the channel.
    pub(in crate::export) fn add_evidence(
        &mut self,
        record: &mut Message,
        row: &rows::Message,
        copy: Option<u64>,
    ) -> Result<(), ApiError> {
        for press in presses(self.view, row, !record.data.is_empty())? {
            record.presses.push(self.press_record(press.user, press.at_ms, &press.input));
        }
        let reports = &self.discovery()?.reports;
        let reports = [row.id].into_iter().chain(copy).filter_map(|id| reports.get(&id)).flatten();
        for part in Vec::from_iter(reports.flat_map(|report| evidence::of_report(report, &Preserved::default()))) {
            self.add_report(record, &part);
        }
        Ok(())
    }

    fn add_report(&mut self, record: &mut Message, row: &Preserved) {
        let (person, at_ms) = (self.refer_to(row.author), row.written_ms);
        if row.kind() == PreservedKind::ReportDecision {
            return record.report_decisions.push(ReportDecision { person, at_ms, deleted: row.choices == 1 });
        }
        let reason = api_name(rows::ReportReason::try_from(row.choices.cast_signed()).unwrap_or_default());
        record.reports.push(Report { person, at_ms, reason, text: row.body.clone() });
    }

    fn press_record(&mut self, user: u64, at_ms: u64, input: &rows::PressInput) -> Press {
        Press { person: self.refer_to(user), at_ms, button: input.button.clone(), values: input.values.clone() }
    }

    pub(super) fn preserved_record(&mut self, row: &Preserved) -> Result<Message, ApiError> {
        let by = if row.removed_by == 0 { String::new() } else { self.refer_to(row.removed_by) };
        let (kind, cause) = (api_name(row.kind()), api_name(row.removal()));
        let removed = Removed { kind, cause, by, at_ms: row.removed_ms, early: row.is_early };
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
                // The result of an anonymous poll has a row of its own.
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
            PreservedKind::Confirmation => record.confirmations = Some(vec![Mark { person, at_ms }]),
            PreservedKind::Pin => record.pin = Some(Mark { person, at_ms }),
            PreservedKind::Report | PreservedKind::ReportDecision => self.add_report(&mut record, row),
            PreservedKind::PollResult => record.vote_counts = body.split(' ').filter_map(|n| n.parse().ok()).collect(),
            PreservedKind::Joined
            | PreservedKind::Left
            | PreservedKind::Name
            | PreservedKind::Topic
            | PreservedKind::Picture
            | PreservedKind::PersonName => {}
        }
        Ok(record)
    }
}
