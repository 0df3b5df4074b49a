//! Which replies of a channel have files. The state keeps a reply under its thread, so a channel's file list would otherwise have to
//! visit every thread.
//!
//! The state's own index answers once it is complete. Until then, one in memory does.
//! At startup it learns only which threads have files; their replies are read when the channel's
//! files are first listed. It may name a reply that has lost its files, but never misses one.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_core::event::Event;
use holdfast_core::ids::{ChannelId, MessageId};
use holdfast_core::keys::Key;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use holdfast_core::{indexes, rows};
use holdfast_store::node::Published;
use parking_lot::Mutex;

use crate::limits;

/// A reply with files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplyWithFiles {
    /// Its ID; IDs are in time order.
    pub id: MessageId,
    /// Its thread.
    pub thread: ChannelId,
    /// Its number there.
    pub seq: u64,
}

/// The index of all channels. Clones share it.
#[derive(Clone, Default)]
pub struct ThreadFiles {
    channels: Arc<Mutex<HashMap<ChannelId, OfChannel>>>,
    /// The state's index was complete at startup.
    is_unused: Arc<AtomicBool>,
}

#[derive(Default)]
struct OfChannel {
    /// Threads that had files at startup and whose replies were not read yet.
    unread: Vec<ChannelId>,
    replies: BTreeMap<u64, ReplyWithFiles>,
}

impl ThreadFiles {
    /// Finds the threads with files: each has a usage row.
    ///
    /// # Errors
    /// A failing state.
    pub fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        if indexes::is_complete(view)? {
            self.is_unused.store(true, Ordering::Relaxed);
            return Ok(());
        }
        let mut first = 0;
        loop {
            let range = Key::FileUsage(first)..=Key::FileUsage(u64::MAX);
            let chunk = view.scan(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
            for (key, _) in &chunk {
                let Key::FileUsage(id) = *key else { continue };
                first = id.saturating_add(1);
                if let Some(thread) = view.row::<rows::Thread>(Key::Thread(ChannelId(id)))? {
                    self.channels.lock().entry(ChannelId(thread.channel)).or_default().unread.push(ChannelId(id));
                }
            }
            if chunk.len() < limits::PAGE_CHUNK_ROWS {
                return Ok(());
            }
        }
    }

    /// Follows new, restored and deleted replies. Called by the apply thread, on a standby too.
    pub fn follow(&self, events: &[Published]) {
        if self.is_unused.load(Ordering::Relaxed) {
            return;
        }
        for published in events {
            let (Event::MessageCreated { message } | Event::MessageUpdated { message }) = &published.event else {
                continue;
            };
            let Some(root) = &message.root else { continue };
            let mut channels = self.channels.lock();
            if !message.files.is_empty() {
                let reply = ReplyWithFiles { id: message.id, thread: message.channel_id, seq: message.seq };
                channels.entry(root.channel_id).or_default().replies.insert(reply.id.0, reply);
            } else if let Some(channel) = channels.get_mut(&root.channel_id) {
                channel.replies.remove(&message.id.0);
            }
        }
    }

    /// At most [`PAGE_CHUNK_ROWS`](limits::PAGE_CHUNK_ROWS) replies of a channel with an ID below `before`, the newest first.
    ///
    /// # Errors
    /// A failing state.
    pub fn before(&self, view: &impl View, channel: ChannelId, before: u64) -> Result<Vec<ReplyWithFiles>, ViewError> {
        if indexes::is_complete(view)? {
            let replies = indexes::files::replies(view, channel, before, limits::PAGE_CHUNK_ROWS)?.into_iter();
            return Ok(replies
                .map(|(id, place)| ReplyWithFiles {
                    id: MessageId(id),
                    thread: ChannelId(place.channel),
                    seq: place.seq,
                })
                .collect());
        }
        // The state is read without the lock, for which the apply thread would wait.
        let unread = self.channels.lock().get(&channel).map(|known| known.unread.clone()).unwrap_or_default();
        for thread in unread {
            let replies = replies_of(view, thread)?.into_iter().map(|reply| (reply.id.0, reply));
            self.channels.lock().entry(channel).or_default().replies.extend(replies);
        }
        let mut channels = self.channels.lock();
        let Some(known) = channels.get_mut(&channel) else { return Ok(Vec::new()) };
        known.unread = Vec::new();
        Ok(known.replies.range(..before).rev().take(limits::PAGE_CHUNK_ROWS).map(|(_, reply)| *reply).collect())
    }
}

fn replies_of(view: &impl View, thread: ChannelId) -> Result<Vec<ReplyWithFiles>, ViewError> {
    let (mut replies, mut first) = (Vec::new(), 0);
    loop {
        let range = Key::Files(thread, first)..=Key::Files(thread, u64::MAX);
        let chunk = view.scan(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
        for (key, _) in &chunk {
            let Key::Files(_, seq) = *key else { continue };
            first = seq + 1;
            let message = view.row::<rows::Message>(Key::Message(thread, seq))?;
            replies.extend(message.map(|message| ReplyWithFiles { id: MessageId(message.id), thread, seq }));
        }
        if chunk.len() < limits::PAGE_CHUNK_ROWS {
            return Ok(replies);
        }
    }
}
