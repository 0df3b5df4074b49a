//! The index while it is written: what changed goes in, commits make it findable, words of deleted messages leave the disk. It knows how far it
//! is, never what to do about a failure.

use std::collections::HashMap;
use std::sync::Arc;

use data_encoding::HEXLOWER;
use holdfast_core::chat::threads;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt};
use holdfast_store::oplog::{LogPosition, LogReader};

use super::attached::{Attached, Attachments, Place};
use super::changed;
use super::error::SearchError;
use super::fields::{Document, FORMAT};
use super::folder::Opened;
use super::heard::Change;
use super::merges::Merges;
use super::order::time_key;
use super::position::Position;
use super::rebuild::first_pass;
use super::writer::Writer;
use crate::limits::{
    PAGE_CHUNK_ROWS, SEARCH_MERGE_SMALL_MESSAGES_MAX, SEARCH_POSITION_RECORDS, SEARCH_READ_CHANGES,
    SEARCH_RECENT_MESSAGES,
};

/// An index that is written.
pub(super) struct Writing {
    pub(super) opened: Arc<Opened>,
    pub(super) writer: Writer,
    /// How far it is with what was put in since the last commit.
    pub(super) at: Position,
    /// How far the last commit is.
    committed: Position,
    /// The channels of the threads that were met lately; a channel is its own.
    channels: HashMap<ChannelId, ChannelId>,
    /// Messages went in or out since the last commit.
    is_changed: bool,
    /// Where the log was when it was ahead of the index.
    seen: Option<LogPosition>,
    /// How often the log had been truncated by then.
    truncations: u64,
    /// What the latest commit says of the log: an index, and the chain hash there in hex.
    proven: (u64, String),
}

impl Writing {
    /// Goes on where the last commit was; `None` when there is none.
    pub(super) fn resume(opened: Arc<Opened>) -> Result<Option<Self>, SearchError> {
        let position = opened.position()?;
        position.map(|position| Self::begin(opened, position)).transpose()
    }

    /// Begins with an empty index, which is to have every message there is. The state is at `log_index`.
    pub(super) fn anew(
        opened: Arc<Opened>,
        view: &impl View,
        (cluster, log_index): (String, u64),
        now_ms: u64,
    ) -> Result<Self, SearchError> {
        let filled = Some(first_pass(view, SEARCH_RECENT_MESSAGES)?);
        let at = Position { format: FORMAT, cluster, log_index, filled, swept_ms: now_ms, ..Position::default() };
        Self::begin(opened, at)
    }

    pub(super) fn begin(opened: Arc<Opened>, at: Position) -> Result<Self, SearchError> {
        let writer = Writer::open(&opened)?;
        writer.inner.set_merge_policy(Box::new(Merges::new(false, Arc::clone(&opened.is_verified))));
        let proven = (at.log_index, at.log_chain.clone());
        let channels = HashMap::new();
        Ok(Self {
            opened,
            writer,
            committed: at.clone(),
            at,
            channels,
            is_changed: false,
            seen: None,
            truncations: 0,
            proven,
        })
    }

    /// Whether the log has led to where the index is, and not another history.
    pub(super) fn continues(&self, log: &LogReader) -> bool {
        let known = log.position_at(self.at.log_index);
        known.is_ok_and(|position| HEXLOWER.encode(&position.chain) == self.at.log_chain)
    }

    /// Takes changed messages, as they are now. A message that is here twice is found once.
    pub(super) fn take(
        &mut self,
        view: &impl View,
        changes: &[Change],
        files: &Attachments,
    ) -> Result<(), SearchError> {
        let changes = Vec::from_iter(changes.iter().filter(|change| change.at > self.at.log_index));
        let runs = changes.chunk_by(|one, next| one.purged.is_some() == next.purged.is_some());
        for chunk in runs.flat_map(|run| run.chunks(SEARCH_READ_CHANGES)) {
            if chunk[0].purged.is_some() {
                chunk.iter().filter_map(|change| change.purged).try_for_each(|id| self.delete(id))?;
                continue;
            }
            for (change, rows) in chunk.iter().zip(changed::read(view, chunk)?) {
                let Some((row, own)) = rows else { continue };
                if !change.is_new {
                    self.delete(row.id)?;
                }
                let place = (change.channel, change.seq);
                let attached = own.map_or_else(Vec::new, |own| files.read(place, &own));
                self.add(view, place, (&row, &attached))?;
            }
        }
        Ok(())
    }

    fn delete(&mut self, id: u64) -> Result<(), SearchError> {
        self.is_changed = true;
        self.writer.delete(id)
    }

    /// Takes messages whose files were read since.
    pub(super) fn take_again(&mut self, view: &impl View, files: &Attachments) -> Result<(), SearchError> {
        for place in files.take_ready() {
            let Some(row) = view.row::<rows::Message>(Key::Message(place.0, place.1))? else { continue };
            self.delete(row.id)?;
            self.add(view, place, (&row, &files.of(view, place)?))?;
        }
        Ok(())
    }

    fn add(
        &mut self,
        view: &impl View,
        place: Place,
        message: (&rows::Message, &[Attached]),
    ) -> Result<(), SearchError> {
        let channel = match self.channels.get(&place.0) {
            Some(channel) => *channel,
            None => {
                let channel = threads::root(view, place.0)?.map_or(place.0, |root| root.channel_id);
                self.channels.insert(place.0, channel);
                channel
            }
        };
        let Some(document) = Document::of((channel, place), message, &self.opened.numbers) else { return Ok(()) };
        self.is_changed = true;
        self.writer.add(document)
    }

    /// Takes some of the messages that were there before the index. Returns false when it has all.
    pub(super) fn fill(&mut self, view: &impl View, files: &Attachments) -> Result<bool, SearchError> {
        let Some(mut filled) = self.at.filled else { return Ok(false) };
        let first = Key::Message(ChannelId(filled.channel), filled.seq.saturating_add(1));
        let range = first..=Key::Message(ChannelId(u64::MAX), u64::MAX);
        let rows = view.rows::<rows::Message>(range, Direction::Up, PAGE_CHUNK_ROWS)?;
        // Few messages have files: those of all these are read at once.
        let mut attached = HashMap::new();
        if let Some((Key::Message(last, end), _)) = rows.last() {
            let first = Key::Files(ChannelId(filled.channel), filled.seq.saturating_add(1));
            for (key, row) in view.rows::<rows::Files>(first..=Key::Files(*last, *end), Direction::Up, rows.len())? {
                if let Key::Files(channel, seq) = key {
                    attached.insert((channel, seq), row);
                }
            }
        }
        for (key, row) in &rows {
            let Key::Message(channel, seq) = *key else { continue };
            (filled.channel, filled.seq) = (channel.0, seq);
            if filled.takes(time_key(row)) {
                let own =
                    attached.remove(&(channel, seq)).map_or_else(Vec::new, |own| files.read((channel, seq), &own));
                self.add(view, (channel, seq), (row, &own))?;
                filled.messages += 1;
            }
        }
        self.at.filled = if rows.len() == PAGE_CHUNK_ROWS { Some(filled) } else { filled.next_pass() };
        if self.at.filled.is_none() && filled.messages > SEARCH_MERGE_SMALL_MESSAGES_MAX as u64 {
            self.writer.inner.set_merge_policy(Box::new(Merges::new(true, Arc::clone(&self.opened.is_verified))));
        }
        Ok(self.at.filled.is_some())
    }

    /// Whether a commit would make anything findable, or save the next start much of the log.
    pub(super) fn is_waiting(&self) -> bool {
        let behind = self.at.log_index - self.committed.log_index;
        self.is_changed || self.at.filled != self.committed.filled || behind >= SEARCH_POSITION_RECORDS
    }

    /// Whether the last commit says less than is known.
    pub(super) fn is_ahead(&self) -> bool {
        self.is_changed || self.at != self.committed
    }

    /// Makes what went in findable and durable.
    pub(super) fn commit(&mut self, log: &LogReader) -> Result<(), SearchError> {
        let (log_index, log_chain) = self.proven(log);
        let numbers = &self.opened.numbers;
        numbers.save().map_err(|error| SearchError::Broken(format!("its numbers cannot be written: {error}")))?;
        self.at.numbers = numbers.len();
        let told = Position { log_index, log_chain, ..self.at.clone() };
        let payload = serde_json::to_string(&told).map_err(|error| SearchError::Broken(error.to_string()))?;
        self.writer.commit(&payload)?;
        self.opened.reload()?;
        self.channels.clear();
        (self.committed, self.is_changed) = (self.at.clone(), false);
        Ok(())
    }

    /// The newest place of the log up to which the index has everything and whose chain hash is known without reading the log: damage that
    /// nobody has met must not be met for the search, as a node that knows of some does not take over. The next start reads on from there.
    fn proven(&mut self, log: &LogReader) -> (u64, String) {
        if std::mem::replace(&mut self.truncations, log.truncations()) != self.truncations {
            self.seen = None;
        }
        let last = log.last_position();
        for seen in [self.seen.take_if(|seen| seen.index <= self.at.log_index), Some(last)].into_iter().flatten() {
            if seen.index <= self.at.log_index {
                self.proven = (seen.index, HEXLOWER.encode(&seen.chain));
            } else {
                self.seen.get_or_insert(seen);
            }
        }
        self.proven.clone()
    }

    /// Writes every part of the index anew that still has words of deleted messages. Returns how many those were.
    pub(super) fn sweep(&mut self) -> Result<u64, SearchError> {
        let mut removed = 0;
        let index = &self.opened.index;
        while let Some(segment) = index.searchable_segment_metas()?.into_iter().find(tantivy::SegmentMeta::has_deletes)
        {
            match self.writer.inner.merge(&[segment.id()]).wait() {
                Ok(_) => removed += u64::from(segment.num_deleted_docs()),
                // A background merge has replaced it meanwhile. The next round sees what that left.
                Err(_) if !index.searchable_segment_ids()?.contains(&segment.id()) => {}
                Err(error) => return Err(error.into()),
            }
        }
        self.opened.reload()?;
        self.writer.inner.garbage_collect_files().wait()?;
        Ok(removed)
    }
}
