//! The earlier questions and answers of a conversation, which give a follow-up its meaning.

use std::sync::Arc;

use holdfast_core::assistants::row::{AnswerEnd, Automatic, AutomaticKind, Source};
use holdfast_core::chat::{extras, threads};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

use crate::limits::{PASSAGES, RECENT_MESSAGES};
use crate::prompt::Builder;
use crate::retrieval::{self, Place};
use crate::sanitise::marks;

pub(crate) struct Exchange {
    pub(crate) place: Place,
    pub(crate) question: Arc<rows::Message>,
    answer: Arc<rows::Message>,
    answer_source: Source,
    pub(crate) mark: Box<Automatic>,
}

impl Exchange {
    /// False if it failed, or was stopped before any text.
    pub(crate) fn is_answered(&self) -> bool {
        !self.mark.sources.is_empty()
    }

    fn cited(&self) -> impl Iterator<Item = &Source> {
        self.mark.sources.iter().filter(|source| source.number > 0)
    }

    fn shares_citation(&self, other: &Self) -> bool {
        self.cited().any(|one| other.cited().any(|source| source.id == one.id))
    }

    pub(crate) fn answer_text(&self) -> String {
        if !self.is_answered() {
            return "(This question was not answered.)".to_owned();
        }
        marks::remove(&self.answer.body, &self.cited().map(|source| source.number).collect())
    }

    /// Every message that it may repeat.
    pub(crate) fn sources(&self) -> Vec<Source> {
        let question = Source::of(self.place.0, self.place.1, &self.question);
        [&self.mark.sources[..], &[if self.is_answered() { self.answer_source } else { question }]].concat()
    }
}

/// The exchanges around a question, newest first.
pub(crate) fn exchanges(view: &dyn View, (stream, seq): Place) -> Result<Vec<Exchange>, ViewError> {
    let reach = RECENT_MESSAGES as u64;
    // An answer's question may be further back than the answer.
    let range = Key::Message(stream, seq.saturating_sub(2 * reach))..=Key::Message(stream, seq + reach);
    let rows = view.rows::<rows::Message>(range, Direction::Down, usize::MAX)?;
    let mut messages: Vec<_> = rows.into_iter().map(|(key, row)| ((stream, key.rank() as u64), row)).collect();
    if let Some(root) = threads::root(view, stream)? {
        let row = view.row::<rows::Message>(Key::Message(root.channel_id, root.seq))?;
        messages.extend(row.map(|row| ((root.channel_id, root.seq), row)));
    }
    messages.retain(|(_, row)| row.deleted_ms == 0);
    let mut found = Vec::new();
    for (at, answer) in messages.iter().filter(|(at, _)| at.0 == stream && at.1 + reach >= seq) {
        let mark = extras::of_message(view, *at)?.and_then(|row| row.automatic.clone());
        if let Some(mark) = mark.filter(|mark| mark.kind() == AutomaticKind::Ai)
            && let Some((place, question)) = messages.iter().find(|(_, row)| row.id == mark.question).cloned()
        {
            let answer_source = Source::of(stream, at.1, answer);
            found.push(Exchange { place, question, answer: answer.clone(), answer_source, mark });
        }
    }
    Ok(found)
}

/// The earlier questions whose files and references are read again: those back to the last one that was answered or stopped, those
/// before it on the same source, and those whose files that answer cites.
pub(crate) fn continued(view: &dyn View, place: Place) -> Result<Vec<Place>, ViewError> {
    let mut all = exchanges(view, place)?;
    all.retain(|one| !retrieval::is_courtesy(view, one.place));
    let answered = all.iter().position(|one| one.is_answered() || one.mark.end() == AnswerEnd::Stopped);
    let count = answered.map_or(all.len(), |at| {
        at + 1 + all[at + 1..].iter().take_while(|earlier| earlier.shares_citation(&all[at])).count()
    });
    let mut places: Vec<_> = all.iter().take(count).map(|one| one.place).collect();
    for source in answered.iter().flat_map(|at| all[*at].cited()) {
        if source.file.is_some() && source.stream == place.0.0 {
            places.extend(source.locate(view)?.map(|(seq, _)| (place.0, seq)));
        }
    }
    Ok(places)
}

/// Adds the exchanges that fit into so many tokens. Returns their attachments and the latest citations: a follow-up may not name its subject.
pub(crate) fn add(
    view: &dyn View,
    builder: &mut Builder<'_>,
    place: Place,
    tokens: usize,
) -> Result<Vec<Place>, ViewError> {
    let (mut cited, mut attached, reserved) = (Vec::new(), Vec::new(), builder.room.saturating_sub(tokens));
    for exchange in exchanges(view, place)? {
        attached.extend((!retrieval::files(view, exchange.place)?.files.is_empty()).then_some(exchange.place));
        if builder.add_exchange(&exchange, builder.room.saturating_sub(reserved))? && cited.is_empty() {
            for source in exchange.cited().take(PASSAGES) {
                cited.extend(source.locate(view)?.map(|(seq, _)| (ChannelId(source.stream), seq)));
            }
        }
    }
    Ok([cited, attached].concat())
}
