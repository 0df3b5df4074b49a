//! Finds the sources for an assistant's answer: by any term of the question and by embeddings, taking hits from both in turns.
//!
//! Both indexes only propose. The channel and the text of every hit come from the current state.

pub(crate) mod best;
mod candidates;
mod question;
pub(crate) mod split;
#[cfg(test)]
pub(crate) mod tests;

use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;

use holdfast_core::chat::{copies, threads};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};

use crate::attached::Place;
use crate::embeddings::PassageKey;
use crate::limits::{
    SEARCH_LOADED_BYTES_PER_BYTE, SEARCH_TEXT_BYTES_MAX, SOURCE_FILE_PASSAGES_MAX, SOURCE_TEXT_BYTES_MAX,
    SOURCE_WHOLE_CHARS_MAX,
};
use crate::{SearchError, SearchIndex};

/// Whether the message in this stream with this `seq` may be a source.
pub type Accept<'a> = &'a dyn Fn(ChannelId, u64) -> bool;

/// What sources are wanted for.
pub struct SourceQuery<'a> {
    /// The question.
    pub text: &'a str,
    /// The allowed channels, sorted. Their threads count too.
    pub channels: &'a [ChannelId],
    /// The identity of an embedding model, and its embedding of the question.
    pub vector: Option<(&'a str, &'a [f32])>,
    /// Which messages may be sources.
    pub accept: Accept<'a>,
    /// The most hits.
    pub limit: usize,
}

/// A message, or a passage of it or of one of its files.
#[derive(Clone, Debug)]
pub struct SourceHit {
    /// The channel or thread of the message.
    pub stream: ChannelId,
    /// Its place there.
    pub seq: u64,
    /// The message.
    pub message: Arc<rows::Message>,
    /// The index and name of the file that `text` is from.
    pub file: Option<(usize, String)>,
    /// A short message whole, otherwise a passage.
    pub text: String,
}

impl SourceHit {
    fn new((stream, seq): Place, message: &Arc<rows::Message>, file: Option<(usize, &str)>, text: &str) -> Self {
        let file = file.map(|(index, name)| (index, name.to_owned()));
        Self { stream, seq, message: Arc::clone(message), file, text: text.to_owned() }
    }

    /// Appends it unless it repeats a hit. The body of a message is a source once, a file once for each passage.
    fn add_to(self, hits: &mut Vec<Self>) {
        let is_same_origin =
            |other: &&Self| (other.stream, other.seq, &other.file) == (self.stream, self.seq, &self.file);
        if !hits.iter().filter(is_same_origin).any(|other| self.file.is_none() || other.text == self.text) {
            hits.push(self);
        }
    }
}

impl SearchIndex {
    /// The best sources for a question, the best first. Blocks.
    ///
    /// # Errors
    /// A failing state; a damaged index, which is then rebuilt.
    pub fn find_sources(&self, view: &impl View, query: &SourceQuery<'_>) -> Result<Vec<SourceHit>, SearchError> {
        let mut lists = [self.find_by_words(view, query)?.into_iter(), self.find_by_vector(view, query)?.into_iter()];
        let mut hits = Vec::new();
        while lists.iter().any(|list| list.len() > 0) {
            lists.iter_mut().filter_map(Iterator::next).for_each(|hit| hit.add_to(&mut hits));
        }
        hits.truncate(query.limit);
        Ok(hits)
    }

    /// The passages of one message's files that fit a question best, followed by the first ones of each file. The caller checks that
    /// the message may be read. Blocks.
    ///
    /// # Errors
    /// A failing state.
    pub fn file_passages(
        &self,
        view: &impl View,
        place: (ChannelId, u64),
        question: &str,
        limit: usize,
    ) -> Result<Vec<SourceHit>, SearchError> {
        let Some(message) = live_message(view, place)? else { return Ok(Vec::new()) };
        let files = self.0.attachments.of(view, place)?;
        let mut passages = Vec::new();
        for (index, file) in files.iter().enumerate() {
            let own = split::passages(file.text.as_deref().unwrap_or_default());
            let own = own.take_while(|(start, _)| *start < SEARCH_TEXT_BYTES_MAX / files.len());
            passages.extend(own.map(|(start, text)| (start, (index, file.name.as_str()), text)));
        }
        let scores = question::score_among(question, passages.iter().map(|(_, _, text)| *text));
        let mut ranked: Vec<_> = scores.into_iter().map(Reverse).zip(passages).collect();
        ranked.sort_unstable();
        let best = ranked.into_iter().take(limit);
        Ok(best.map(|(_, (_, file, text))| SourceHit::new(place, &message, Some(file), text)).collect())
    }

    /// The text of a file; `None` if it has none or has not been read yet. Blocks.
    #[must_use]
    pub fn file_text(&self, file: &rows::File) -> Option<String> {
        self.0.attachments.text(file)
    }

    fn find_by_words(&self, view: &impl View, query: &SourceQuery<'_>) -> Result<Vec<SourceHit>, SearchError> {
        let Some(opened) = self.0.trusted() else { return Ok(Vec::new()) };
        let (question, candidates) = self.guarded(|| Ok(candidates::find(&opened, query.text, query.channels)?))?;
        let (mut hits, mut seen) = (Vec::<(u32, SourceHit)>::new(), HashSet::new());
        let (mut body_bytes, mut file_bytes) = (0, 0);
        // The index may have a message twice.
        for candidate in candidates.into_iter().filter(|candidate| seen.insert(candidate.place)) {
            let is_settled =
                hits.len() == query.limit && hits.last().is_none_or(|(score, _)| *score >= candidate.score);
            if is_settled || body_bytes > SOURCE_TEXT_BYTES_MAX {
                break;
            }
            let place = candidate.place;
            let Some(message) = source_message(view, place, query.channels, query.accept)? else { continue };
            let body = message.body.as_str();
            body_bytes += body.len();
            let best = if is_short(body) {
                Some((question.score(body), body))
            } else {
                question.best_passages("", body, 1).pop()
            };
            let best = best.filter(|(score, _)| *score > 0);
            hits.extend(best.map(|(score, text)| (score, SourceHit::new(place, &message, None, text))));
            for (index, file) in files_of(view, place)?.files.iter().enumerate() {
                if file_bytes > SOURCE_TEXT_BYTES_MAX {
                    break;
                }
                let text = self.file_text(file).unwrap_or_default();
                file_bytes += text.len();
                for (score, text) in question.best_passages(&file.name, &text, SOURCE_FILE_PASSAGES_MAX) {
                    hits.push((score, SourceHit::new(place, &message, Some((index, &file.name)), text)));
                }
            }
            hits.sort_by_key(|(score, _)| Reverse(*score));
            hits.truncate(query.limit);
        }
        Ok(hits.into_iter().map(|(_, hit)| hit).collect())
    }

    fn find_by_vector(&self, view: &impl View, query: &SourceQuery<'_>) -> Result<Vec<SourceHit>, ViewError> {
        let Some((model, vector)) = query.vector else { return Ok(Vec::new()) };
        let (mut hits, mut loaded_bytes) = (Vec::new(), 0);
        for key in self.0.embeddings.nearest(model, vector, query.channels) {
            if hits.len() == query.limit || loaded_bytes > SOURCE_TEXT_BYTES_MAX * SEARCH_LOADED_BYTES_PER_BYTE {
                break;
            }
            if let Some(hit) = self.read_passage(view, query, &key, &mut loaded_bytes)? {
                hit.add_to(&mut hits);
            }
        }
        Ok(hits)
    }

    /// An embedded passage, if the state still has its text.
    fn read_passage(
        &self,
        view: &impl View,
        query: &SourceQuery<'_>,
        key: &PassageKey,
        loaded_bytes: &mut usize,
    ) -> Result<Option<SourceHit>, ViewError> {
        let Some(message) = source_message(view, key.place, query.channels, query.accept)? else { return Ok(None) };
        let Some(index) = key.file_index() else {
            let body = message.body.as_str();
            let text = key.passage_in(body).map(|passage| if is_short(body) { body } else { passage });
            return Ok(text.map(|text| SourceHit::new(key.place, &message, None, text)));
        };
        let files = files_of(view, key.place)?;
        let Some(file) = files.files.get(index) else { return Ok(None) };
        let text = self.file_text(file).unwrap_or_default();
        *loaded_bytes += text.len();
        Ok(key.passage_in(&text).map(|text| SourceHit::new(key.place, &message, Some((index, &file.name)), text)))
    }
}

fn is_short(body: &str) -> bool {
    body.chars().nth(SOURCE_WHOLE_CHARS_MAX).is_none()
}

fn files_of(view: &impl View, (stream, seq): Place) -> Result<Arc<rows::Files>, ViewError> {
    Ok(view.row::<rows::Files>(Key::Files(stream, seq))?.unwrap_or_default())
}

fn live_message(view: &impl View, (stream, seq): Place) -> Result<Option<Arc<rows::Message>>, ViewError> {
    Ok(view.row::<rows::Message>(Key::Message(stream, seq))?.filter(|row| row.deleted_ms == 0))
}

/// The channel of a thread; a channel is its own.
pub(crate) fn channel_of(view: &impl View, stream: ChannelId) -> Result<ChannelId, ViewError> {
    Ok(threads::root(view, stream)?.map_or(stream, |root| root.channel_id))
}

/// The message at `place`, if it may be a source. A reply that was also sent to the channel counts once, in its thread.
pub(crate) fn source_message(
    view: &impl View,
    place: Place,
    channels: &[ChannelId],
    accept: Accept<'_>,
) -> Result<Option<Arc<rows::Message>>, ViewError> {
    let is_allowed = channels.contains(&channel_of(view, place.0)?) && accept(place.0, place.1);
    if is_allowed && copies::original(view, place)?.is_none() { live_message(view, place) } else { Ok(None) }
}
