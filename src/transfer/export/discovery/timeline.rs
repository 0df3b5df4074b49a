//! The order in which a conversation is read: by the time sent, with each thread under its first message. It has only IDs and places.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher as _, RandomState};

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::rows;
use holdfast_core::sites::Read;
use holdfast_core::view::{View, ViewExt as _};

use crate::export::content::Reply;

/// A message that is in the chat.
#[derive(Clone, Copy)]
pub(super) struct Live {
    pub(super) place: (ChannelId, u64),
    pub(super) reply: Option<Reply>,
    /// Tells whether it has changed since.
    pub(super) edits: u32,
}

/// One message with its evidence.
#[derive(Clone, Default)]
pub(super) struct Entry {
    pub(super) sent_ms: u64,
    /// For a reply: the ID of its thread's first message.
    pub(super) root: u64,
    pub(super) live: Option<Live>,
    /// The slots of its preserved rows.
    pub(super) slots: Vec<u64>,
    /// It is a reply that was also sent to the channel.
    pub(super) has_copy: bool,
    /// Its page; 0 until it is written.
    pub(super) page: u64,
}

#[derive(Default)]
pub(in crate::export) struct Timeline {
    entries: BTreeMap<u64, Entry>,
    /// The reply of each copy in the channel.
    originals: HashMap<u64, u64>,
    /// The preserved versions of replies, and of other messages: a hash of the author, times and text, and the message.
    replies: HashMap<u64, u64>,
    posts: Vec<(u64, u64)>,
    hasher: RandomState,
}

impl Timeline {
    pub(in crate::export) fn add_live(
        &mut self,
        view: &dyn View,
        place: (ChannelId, u64),
        row: &rows::Message,
        reply: Option<Reply>,
    ) -> Read<()> {
        if let Some((channel, seq)) = reply.and_then(|reply| reply.copy) {
            self.originals.extend(view.row::<rows::Message>(Key::Message(channel, seq))?.map(|copy| (copy.id, row.id)));
        }
        let (live, root) = (Some(Live { place, reply, edits: row.edits }), reply.map_or(0, |reply| reply.root));
        self.entries.insert(row.id, Entry { sent_ms: row.created_ms, root, live, ..Entry::default() });
        Ok(())
    }

    pub(super) fn add_preserved(&mut self, slot: u64, row: &Preserved) {
        let new = || Entry { sent_ms: row.created_ms, root: row.root, ..Entry::default() };
        self.entries.entry(row.message).or_insert_with(new).slots.push(slot);
        if row.kind() == PreservedKind::Version {
            let hash = self.hasher.hash_one((row.author, row.created_ms, row.written_ms, &row.body));
            if row.root == 0 {
                self.posts.push((hash, row.message));
            } else {
                self.replies.insert(hash, row.message);
            }
        }
    }

    /// The entry of a message, or of the reply that it is a copy of, with that ID.
    pub(super) fn get(&self, id: u64) -> Option<(u64, &Entry)> {
        let id = self.originals.get(&id).copied().unwrap_or(id);
        self.entries.get(&id).map(|entry| (id, entry))
    }

    pub(super) fn set_page(&mut self, id: u64, page: u64) {
        self.entries.entry(id).and_modify(|entry| entry.page = page);
    }

    /// Moves the evidence of each copy to its reply. Once both have expired, only their equal versions show that they are one message.
    fn fold_copies(&mut self) {
        for (hash, id) in std::mem::take(&mut self.posts) {
            let is_gone = self.entries.get(&id).is_some_and(|entry| entry.live.is_none());
            self.originals.extend(self.replies.get(&hash).filter(|_| is_gone).map(|reply| (id, *reply)));
        }
        for (copy, original) in &self.originals {
            let slots = self.entries.remove(copy).map(|entry| entry.slots).unwrap_or_default();
            self.entries.entry(*original).and_modify(|entry| {
                entry.has_copy = true;
                entry.slots.extend(slots);
            });
        }
    }

    /// The IDs of all messages in the order of reading. A thread whose first message is missing is at the time of its first reply.
    pub(super) fn order(&mut self) -> Vec<u64> {
        self.fold_copies();
        // Replies to a copy belong to the thread of its original.
        let thread = |id: u64, entry: &Entry| match self.get(entry.root) {
            _ if entry.root == 0 => id,
            Some((_, root)) if root.root != 0 => root.root,
            _ => entry.root,
        };
        let mut starts = HashMap::new();
        for (id, entry) in self.entries.iter().filter(|(_, entry)| entry.root != 0) {
            let root = thread(*id, entry);
            let start_ms = self.entries.get(&root).map_or(entry.sent_ms, |root| root.sent_ms);
            starts.entry(root).and_modify(|ms: &mut u64| *ms = start_ms.min(*ms)).or_insert(start_ms);
        }
        let rank = |(id, entry): (&u64, &Entry)| {
            let root = thread(*id, entry);
            (starts.get(&root).copied().unwrap_or(entry.sent_ms), root, entry.root != 0, entry.sent_ms, *id)
        };
        let mut ranked = Vec::from_iter(self.entries.iter().map(rank));
        ranked.sort_unstable();
        ranked.into_iter().map(|(.., id)| id).collect()
    }
}
