//! The messages that are found: those of the index that the state still has, with what was looked for, where one may read.

use std::ops::Range;
use std::sync::Arc;

use holdfast_core::access::Readable;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt};

use super::asked::{Asked, Asker};
use super::attached::{Attached, Attachments};
use super::contents::contents;
use super::error::SearchError;
use super::matcher::Matcher;
use super::units::Units;
use super::walk::{Proposed, Walk};
use super::{SearchIndex, folder::Opened};
use crate::limits::{SEARCH_HIGHLIGHTS_MAX, SEARCH_LOADED_BYTES_PER_BYTE, SEARCH_ROWS_READ_MAX, SEARCH_TEXT_BYTES_MAX};

/// A message that was found.
pub struct Hit {
    /// The channel whose members read it.
    pub channel: Arc<rows::Channel>,
    /// The channel or the thread where it stands.
    pub stream: ChannelId,
    /// Its place there.
    pub seq: u64,
    /// The message.
    pub message: Arc<rows::Message>,
    /// Where its text has what was looked for, in code units of UTF-16: in order, none within another.
    pub highlights: Vec<Range<u32>>,
}

/// Some of the messages that were found, the newest first.
#[derive(Default)]
pub struct Hits {
    /// The messages.
    pub items: Vec<Hit>,
    /// The id before which the next ones are; `None`: there are no more.
    pub next: Option<u64>,
}

impl SearchIndex {
    /// Finds the newest messages. Nothing before the index is open.
    ///
    /// # Errors
    /// A failing state; a damaged index, which is then made anew.
    pub fn find<V: View>(&self, asker: &Asker<'_, V>, asked: &Asked, limit: usize) -> Result<Hits, SearchError> {
        let Some(opened) = self.0.opened().filter(|_| asked.not_understood.is_empty()) else {
            return Ok(Hits::default());
        };
        // What is damaged may also end the thread within the library.
        let found = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            found(opened, asker, (asked, limit, &self.0.attachments))
        }));
        let found = found.unwrap_or_else(|_| Err(SearchError::Broken("a search in it panicked".to_owned())));
        if let Err(error @ (SearchError::Index(_) | SearchError::Broken(_))) = &found {
            tracing::error!(%error, "the search index is damaged: it is made anew");
            self.0.distrust();
            self.0.heard.wake();
        }
        found
    }
}

fn found<V: View>(
    opened: Arc<Opened>,
    asker: &Asker<'_, V>,
    (asked, limit, attachments): (&Asked, usize, &Attachments),
) -> Result<Hits, SearchError> {
    let mut walk = Walk::begin(opened, asked)?;
    let person = (UserId(asker.user.id), asker.user.role());
    let mut places = Places {
        asker,
        attachments,
        readable: Readable::new(asker.view, person),
        matcher: Matcher::new(&asked.parts),
        searched_bytes: 0,
    };
    let mut hits = Hits::default();
    let mut last = None;
    for _ in 0..SEARCH_ROWS_READ_MAX {
        if places.searched_bytes >= SEARCH_TEXT_BYTES_MAX {
            break;
        }
        let Some(proposed) = walk.next()? else { return Ok(hits) };
        // The index may have a message twice, one after the other.
        if last.replace(proposed.id) == Some(proposed.id) {
            continue;
        }
        let Some(hit) = places.judge(&proposed, asked)? else { continue };
        if hits.items.len() == limit {
            hits.next = hits.items.last().map(|hit| hit.message.id);
            return Ok(hits);
        }
        hits.items.push(hit);
    }
    hits.next = last;
    Ok(hits)
}

/// The conversations that were looked at.
struct Places<'a, V> {
    asker: &'a Asker<'a, V>,
    attachments: &'a Attachments,
    readable: Readable<'a, V>,
    matcher: Matcher<'a>,
    /// The text that this page has cost so far.
    searched_bytes: usize,
}

impl<V: View> Places<'_, V> {
    /// Compares what the index proposes with what is there.
    fn judge(&mut self, proposed: &Proposed, asked: &Asked) -> Result<Option<Hit>, ViewError> {
        let Some(channel) = self.readable.channel(proposed.stream)? else { return Ok(None) };
        let key = Key::Message(proposed.stream, proposed.seq);
        let row = self.asker.view.row::<rows::Message>(key)?.filter(|row| row.id == proposed.id);
        let Some(message) = row.filter(|row| !asked.by_others || row.sender != self.asker.user.id) else {
            return Ok(None);
        };
        let files = self.attachments.of(self.asker.view, (proposed.stream, proposed.seq))?;
        Ok(highlights((&message, &files), (asked, &self.matcher), &mut self.searched_bytes).map(|highlights| Hit {
            channel,
            stream: proposed.stream,
            seq: proposed.seq,
            message,
            highlights,
        }))
    }
}

/// Where a message has what was looked for; `None` when it has not all of it.
fn highlights(
    (message, files): (&rows::Message, &[Attached]),
    (asked, matcher): (&Asked, &Matcher<'_>),
    searched_bytes: &mut usize,
) -> Option<Vec<Range<u32>>> {
    let contents = contents(message, files);
    *searched_bytes += contents.texts.iter().map(|text| text.len()).sum::<usize>() / SEARCH_LOADED_BYTES_PER_BYTE;
    if contents.texts.is_empty() || !asked.marks.iter().all(|mark| contents.marks.contains(mark)) {
        return None;
    }
    let (mut missing, mut places): (Vec<usize>, _) = ((0..asked.parts.len()).collect(), Vec::new());
    // One text at a time, and only while something is missing: the units of a file take megabytes.
    for (at, text) in contents.texts.iter().enumerate() {
        if missing.is_empty() {
            break;
        }
        *searched_bytes += text.len();
        let found = matcher.places(&Units::of(text));
        missing.retain(|part| found.get(*part).is_none_or(Vec::is_empty));
        if at == 0 {
            places = found.concat();
        }
    }
    missing.is_empty().then(|| joined(places))
}

/// Places in order, with those that touch as one.
fn joined(mut places: Vec<Range<u32>>) -> Vec<Range<u32>> {
    places.sort_by_key(|place| (place.start, place.end));
    let mut joined: Vec<Range<u32>> = Vec::new();
    for place in places {
        match joined.last_mut() {
            Some(last) if place.start <= last.end => last.end = last.end.max(place.end),
            _ => joined.push(place),
        }
    }
    joined.truncate(SEARCH_HIGHLIGHTS_MAX);
    joined
}
