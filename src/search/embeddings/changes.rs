//! The messages that changed since the embeddings last looked. While no channel is embedded, the apply thread only reads one flag.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_core::event::Event;
use holdfast_core::ids::ChannelId;
use holdfast_store::node::Published;
use parking_lot::Mutex;

use crate::attached::Place;
use crate::limits::EMBEDDING_CHANGES_MAX;

/// A bounded set of changed messages. When it overflows it stops watching, and all messages have to be compared again.
#[derive(Default)]
pub(crate) struct Changes {
    is_watching: AtomicBool,
    channels: Mutex<BTreeSet<ChannelId>>,
    places: Mutex<BTreeSet<Place>>,
}

impl Changes {
    pub(super) fn watch(&self, channels: &[ChannelId]) {
        *self.channels.lock() = channels.iter().copied().collect();
        let mut places = self.places.lock();
        self.is_watching.store(!channels.is_empty(), Ordering::SeqCst);
        if channels.is_empty() {
            places.clear();
        }
    }

    pub(super) fn is_watching(&self) -> bool {
        self.is_watching.load(Ordering::SeqCst)
    }

    /// Called by the apply thread, once the state has these events.
    pub(crate) fn follow(&self, events: &[Published]) {
        if !self.is_watching() {
            return;
        }
        let channels = self.channels.lock();
        for published in events {
            if let Event::MessageCreated { message } | Event::MessageUpdated { message } = &published.event
                && channels.contains(&message.root.as_ref().map_or(message.channel_id, |root| root.channel_id))
            {
                self.note((message.channel_id, message.seq));
            } else if let Event::MessageImported { channel, stream, seq, .. }
            | Event::MessagePurged { channel, stream, seq, .. } = published.event
                && channels.contains(&channel)
            {
                self.note((stream, seq));
            }
        }
    }

    pub(crate) fn note(&self, place: Place) {
        let mut places = self.places.lock();
        if self.is_watching() && places.insert(place) && places.len() > EMBEDDING_CHANGES_MAX {
            places.clear();
            self.is_watching.store(false, Ordering::SeqCst);
        }
    }

    pub(super) fn pop(&self) -> Option<Place> {
        self.places.lock().pop_last()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.places.lock().is_empty()
    }
}
