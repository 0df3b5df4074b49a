//! Compares the embeddings file with the state, message by message: erases what is out of date and finds what is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use holdfast_core::ids::ChannelId;
use holdfast_core::view::{View, ViewError};
use parking_lot::RwLock;

use super::backfill::Backfill;
use super::file::VectorFile;
use super::record::{PassageKey, fingerprint};
use super::{EmbeddingPlan, Embeddings};
use crate::SearchError;
use crate::attached::{Attachments, Place};
use crate::limits::EMBEDDING_STEP_MS;
use crate::sources::split::passages;
use crate::sources::{channel_of, source_message};

/// Passages with their texts.
pub(super) type Passages = BTreeMap<PassageKey, String>;

/// What is left to compare for a set of channels.
pub(super) struct Progress {
    pub(super) channels: Vec<ChannelId>,
    /// The stored passages from this key on have not been compared yet.
    unchecked: Option<PassageKey>,
    backfill: Backfill,
    /// Messages that lack embeddings. Their texts are read again for each batch, so a deleted text is never sent.
    waiting: BTreeSet<(ChannelId, Place)>,
    /// Passages were left out for lack of room.
    pub(super) is_full: bool,
}

impl Progress {
    pub(super) fn new(view: &impl View, channels: &[ChannelId]) -> Result<Self, ViewError> {
        Ok(Self {
            channels: channels.to_vec(),
            unchecked: Some(PassageKey::first_of(ChannelId(0), (ChannelId(0), 0))),
            backfill: Backfill::new(view, channels)?,
            waiting: BTreeSet::new(),
            is_full: false,
        })
    }

    pub(super) fn is_complete(&self) -> bool {
        self.unchecked.is_none() && self.backfill.is_done() && self.waiting.is_empty()
    }
}

/// What one step of the comparison works with.
pub(super) struct Reconciler<'a, V> {
    pub(super) view: &'a V,
    pub(super) plan: &'a EmbeddingPlan<'a>,
    pub(super) embeddings: &'a Embeddings,
    pub(super) attachments: &'a Attachments,
    pub(super) file: &'a RwLock<VectorFile>,
}

impl<V: View> Reconciler<'_, V> {
    /// Works for a bounded time, and returns up to `max` passages to embed.
    pub(super) fn step(&self, progress: &mut Progress, max: usize) -> Result<Passages, SearchError> {
        // First, so that erasing does not wait for the model.
        self.take_changes(progress)?;
        self.check_stored(progress)?;
        let room = self.embeddings.capacity.saturating_sub(self.file.read().len());
        if room == 0 {
            progress.is_full = true;
            progress.backfill = Backfill::default();
            progress.waiting.clear();
        } else if progress.is_full && room > self.embeddings.capacity / 100 && progress.is_complete() {
            // Not for each free slot: the walk reads every embedded message.
            progress.is_full = false;
            progress.backfill = Backfill::new(self.view, self.plan.channels)?;
        }
        self.collect(progress, max.min(room))
    }

    fn take_changes(&self, progress: &mut Progress) -> Result<(), SearchError> {
        let has_time = time_limit();
        while has_time()
            && let Some(place) = self.embeddings.changes.pop()
        {
            let channel = channel_of(self.view, place.0)?;
            if self.reconcile(channel, place, 1)?.is_empty() {
                continue;
            }
            if progress.waiting.len() < self.embeddings.capacity {
                progress.waiting.insert((channel, place));
            } else {
                progress.is_full = true;
            }
        }
        Ok(())
    }

    fn check_stored(&self, progress: &mut Progress) -> Result<(), SearchError> {
        let has_time = time_limit();
        while has_time()
            && let Some(from) = progress.unchecked.take()
        {
            let Some(PassageKey { channel, place, .. }) = self.file.read().keys(from..).next() else { break };
            self.reconcile(channel, place, 0)?;
            progress.unchecked = Some(PassageKey::first_of(channel, (place.0, place.1 + 1)));
        }
        Ok(())
    }

    /// Missing passages of the waiting messages, then of older ones. A message waits until it lacks nothing.
    fn collect(&self, progress: &mut Progress, max: usize) -> Result<Passages, SearchError> {
        let (has_time, mut batch, mut lacking) = (time_limit(), Passages::new(), Vec::new());
        while batch.len() < max && has_time() {
            let next = match progress.waiting.pop_last() {
                None => progress.backfill.next(self.view)?,
                waiting => waiting,
            };
            let Some((channel, place)) = next else { break };
            let missing = self.reconcile(channel, place, max - batch.len())?;
            if !missing.is_empty() {
                lacking.push((channel, place));
                batch.extend(missing);
            }
        }
        progress.waiting.extend(lacking);
        Ok(batch)
    }

    /// Erases the passages that a message no longer has, and returns up to `max` that the file lacks.
    pub(super) fn reconcile(&self, channel: ChannelId, place: Place, max: usize) -> Result<Passages, SearchError> {
        let allowed = self.plan.channels.contains(&channel).then_some(channel);
        let message = source_message(self.view, place, allowed.as_slice(), self.plan.accept)?;
        let files = if message.is_some() { self.attachments.of(self.view, place)? } else { Vec::new() };
        let body = message.iter().map(|message| message.body.as_str());
        let texts = body.chain(files.iter().map(|file| file.text.as_deref().unwrap_or_default()));
        let mut current = BTreeMap::new();
        for (part, text) in (0..).zip(texts) {
            for (start, text) in passages(text) {
                current.insert(
                    PassageKey { channel, place, part, start: start as u32, fingerprint: fingerprint(text) },
                    text,
                );
            }
        }
        // The message is compared again when such a file has been read.
        let is_unread =
            |key: &PassageKey| key.file_index().and_then(|index| files.get(index)).is_some_and(|file| file.is_unread);
        let own = PassageKey::first_of(channel, place)..PassageKey::first_of(channel, (place.0, place.1 + 1));
        let stored: Vec<PassageKey> = self.file.read().keys(own).collect();
        for key in stored {
            if current.remove(&key).is_none() && !is_unread(&key) {
                self.file.write().remove(&key).map_err(self.embeddings.error("write"))?;
            }
        }
        Ok(current.into_iter().take(max).map(|(key, text)| (key, text.to_owned())).collect())
    }
}

/// Tells whether there is time left.
fn time_limit() -> impl Fn() -> bool {
    let end = Instant::now() + Duration::from_millis(EMBEDDING_STEP_MS);
    move || Instant::now() < end
}
