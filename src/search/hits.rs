//! The messages that are found: those of the index that the state still has, with what was looked for, where one may read.

use std::ops::Range;
use std::sync::Arc;

use holdfast_core::access::{self, Readable};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RuleError;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt};

use super::asked::{Asked, Asker, Scope};
use super::attached::{Attached, Attachments};
use super::contents::contents;
use super::error::SearchError;
use super::matcher::Matcher;
use super::order::{Cursor, time_key};
use super::passage::{Passage, joined};
use super::units::Units;
use super::walk::{Proposed, Walk};
use super::{SearchIndex, folder::Opened};
use crate::limits::{SEARCH_LOADED_BYTES_PER_BYTE, SEARCH_ROWS_READ_MAX, SEARCH_TEXT_BYTES_MAX};

/// A message that was found.
pub struct Hit {
    /// The channel whose members read it.
    pub channel: Arc<rows::Channel>,
    /// Whoever searches is a member of it.
    pub is_joined: bool,
    /// The channel or the thread where it stands.
    pub stream: ChannelId,
    /// Its place there.
    pub seq: u64,
    /// The message.
    pub message: Arc<rows::Message>,
    /// Where its text has what was looked for, in code units of UTF-16: in order, none within another.
    pub highlights: Vec<Range<u32>>,
    /// The files that have the words which its text lacks.
    pub files: Vec<FileMatch>,
}

/// A file of a message that has some of what was looked for.
pub struct FileMatch {
    /// Its place among the files of the message, from 0.
    pub index: usize,
    /// Its name.
    pub name: String,
    /// Where its name has what was looked for.
    pub name_highlights: Vec<Range<u32>>,
    /// Where its text has it; `None` if only the name was needed.
    pub passage: Option<Passage>,
}

/// Some of the messages that were found, the newest first.
#[derive(Default)]
pub struct Hits {
    /// The messages.
    pub items: Vec<Hit>,
    /// The position before which the next ones are; `None`: there are no more.
    pub next: Option<Cursor>,
}

impl SearchIndex {
    /// Finds the newest messages. Nothing before the index is open, or once it is known to be damaged.
    ///
    /// # Errors
    /// A failing state; a damaged index, which is then made anew.
    pub fn find<V: View>(&self, asker: &Asker<'_, V>, asked: &Asked, limit: usize) -> Result<Hits, SearchError> {
        let Some(opened) = self.0.trusted().filter(|_| asked.not_understood.is_empty()) else {
            return Ok(Hits::default());
        };
        self.guarded(|| found(opened, asker, (asked, limit, &self.0.attachments)))
    }

    /// Runs a search, and has the index rebuilt if that finds it damaged.
    pub(super) fn guarded<T>(&self, search: impl FnOnce() -> Result<T, SearchError>) -> Result<T, SearchError> {
        // What is damaged may also end the thread within the library.
        let found = std::panic::catch_unwind(std::panic::AssertUnwindSafe(search));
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
        if last.replace(proposed.cursor) == Some(proposed.cursor) {
            continue;
        }
        let Some(hit) = places.judge(&proposed, asked)? else { continue };
        if hits.items.len() == limit {
            hits.next = hits.items.last().map(|hit| Cursor { time: time_key(&hit.message), id: hit.message.id });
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
    matcher: Matcher,
    /// The text that this page has cost so far.
    searched_bytes: usize,
}

impl<V: View> Places<'_, V> {
    /// Compares what the index proposes with what is there.
    fn judge(&mut self, proposed: &Proposed, asked: &Asked) -> Result<Option<Hit>, ViewError> {
        let own = self.readable.channel(proposed.stream)?;
        let is_joined = own.is_some();
        let channel = if is_joined || asked.scope == Scope::Joined { own } else { self.joinable(proposed.stream)? };
        let Some(channel) = channel else { return Ok(None) };
        let key = Key::Message(proposed.stream, proposed.seq);
        let row = self.asker.view.row::<rows::Message>(key)?.filter(|row| row.id == proposed.cursor.id);
        let Some(message) = row.filter(|row| !asked.by_others || row.sender != self.asker.user.id) else {
            return Ok(None);
        };
        // A reply that was also sent to the channel is found once, in its thread.
        if holdfast_core::chat::copies::original(self.asker.view, (proposed.stream, proposed.seq))?.is_some() {
            return Ok(None);
        }
        let files = self.attachments.of(self.asker.view, (proposed.stream, proposed.seq))?;
        let contents = contents(&message, &files);
        self.searched_bytes +=
            contents.texts.iter().map(|text| text.len()).sum::<usize>() / SEARCH_LOADED_BYTES_PER_BYTE;
        if contents.texts.is_empty() || !asked.marks.iter().all(|mark| contents.marks.contains(mark)) {
            return Ok(None);
        }
        let mut missing: Vec<usize> = (0..asked.parts.len()).collect();
        let highlights = joined(self.search(&message.body, &mut missing).concat());
        let files = self.search_files(&files, &mut missing);
        let (stream, seq) = (proposed.stream, proposed.seq);
        Ok(missing.is_empty().then_some(Hit { channel, is_joined, stream, seq, message, highlights, files }))
    }

    /// The channel of a stream that one does not read, if one could join it.
    fn joinable(&self, stream: ChannelId) -> Result<Option<Arc<rows::Channel>>, ViewError> {
        match access::stream(self.asker.view, stream) {
            Ok(stream) => Ok(self.asker.may_join(&stream.channel)?.then_some(stream.channel)),
            Err(RuleError::Refused(_)) => Ok(None),
            Err(RuleError::View(error)) => Err(error),
        }
    }

    /// The places of each part in a text, and takes the parts that it has off `missing`. Does not look if nothing is missing: the units
    /// of a file take megabytes.
    fn search(&mut self, text: &str, missing: &mut Vec<usize>) -> Vec<Vec<Range<u32>>> {
        if missing.is_empty() {
            return Vec::new();
        }
        let units = Units::of(text);
        self.searched_bytes += text.len().max(units.text(units.all()).len());
        let places = self.matcher.places(&units);
        missing.retain(|part| places[*part].is_empty());
        places
    }

    /// The files that have missing parts, in their names or their texts.
    fn search_files(&mut self, files: &[Attached], missing: &mut Vec<usize>) -> Vec<FileMatch> {
        let mut matches = Vec::new();
        for (index, file) in files.iter().enumerate() {
            let missed = missing.len();
            let name_highlights = joined(self.search(&file.name, missing).concat());
            let (text, wanted) = (file.text.as_deref().unwrap_or_default(), missing.clone());
            let passage = Passage::of(text, &self.search(text, missing), &wanted);
            if missing.len() < missed {
                matches.push(FileMatch { index, name: file.name.clone(), name_highlights, passage });
            }
        }
        matches
    }
}
