//! The history checker: what clients were told, against the log that the nodes applied.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::core::command::{Command, Envelope};
use holdfast::core::entry::{Digest, Entry, EntryKind};

/// What a client has seen: a log position, and the newest message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Seen {
    pub(crate) pos: u64,
    pub(crate) seq: u64,
}

/// A send that has begun.
#[derive(Clone, Copy)]
pub(crate) struct Send {
    pub(crate) id: u64,
    /// What had been acknowledged by then.
    after: Seen,
}

#[derive(Default)]
pub(crate) struct History {
    sends: u64,
    /// By the send's ID.
    pub(crate) acknowledged: BTreeMap<u64, Seen>,
    /// The newest acknowledgement.
    pub(crate) newest: Seen,
    /// The last answer of any kind: the next session read goes on from it, on whichever node.
    pub(crate) session: Seen,
    /// The sends that were acknowledged with a file.
    pub(crate) files: BTreeSet<u64>,
    /// The chain hash of each record that any node has applied.
    chain: BTreeMap<u64, Digest>,
    /// Where each send is in the log.
    logged: BTreeMap<u64, u64>,
    /// The position of each message's event.
    events: BTreeMap<u64, u64>,
    pub(crate) reads: u64,
    pub(crate) violations: Vec<String>,
}

impl History {
    pub(crate) fn require(&mut self, holds: bool, what: impl FnOnce() -> String) {
        if !holds {
            self.violations.push(what());
        }
    }

    pub(crate) fn begin_send(&mut self) -> Send {
        self.sends += 1;
        Send { id: self.sends, after: self.newest }
    }

    pub(crate) fn acknowledge(&mut self, send: Send, at: Seen) {
        self.require(at.pos > send.after.pos, || {
            format!("out of order: send {} is at {at:?}, but began after {:?}", send.id, send.after)
        });
        self.acknowledged.insert(send.id, at);
        (self.newest, self.session) = (self.newest.max(at), at);
    }

    /// A read of this `kind` had to see `floor`.
    pub(crate) fn read(&mut self, kind: &str, floor: Seen, seen: Seen) {
        self.require(seen.seq >= floor.seq, || format!("stale {kind} read: {seen:?} after {floor:?}"));
        (self.reads, self.session) = (self.reads + 1, seen);
    }

    /// A node has published the event of a message; `previous` is the last one that it published since its start.
    pub(crate) fn event(&mut self, previous: Option<u64>, event: Seen) {
        self.require(previous.is_none_or(|seq| seq + 1 == event.seq), || {
            format!("event gap: {event:?} after {previous:?}")
        });
        let known = *self.events.entry(event.seq).or_insert(event.pos);
        self.require(known == event.pos, || {
            format!("events differ: message {} is at {known} and at {}", event.seq, event.pos)
        });
    }

    /// A node has applied this record.
    pub(crate) fn applied(&mut self, entry: &Entry, chain: Digest) {
        let known = *self.chain.entry(entry.index).or_insert(chain);
        self.require(known == chain, || format!("the logs fork at {}", entry.index));
        if entry.kind == EntryKind::Command
            && let Some(Command::SendMessage(send)) = Envelope::read(&entry.payload).unwrap().command
        {
            let id: u64 = send.body.parse().unwrap();
            let first = *self.logged.entry(id).or_insert(entry.index);
            self.require(first == entry.index, || format!("doubled: send {id} is at {first} and at {}", entry.index));
        }
    }

    /// Compares the acknowledgements with the messages that a node holds in the end: their texts by their numbers.
    pub(crate) fn conclude(&mut self, messages: &BTreeMap<u64, String>) {
        for (id, at) in self.acknowledged.clone() {
            let is_kept = messages.get(&at.seq) == Some(&id.to_string()) && self.logged.get(&id) == Some(&at.pos);
            self.require(is_kept, || format!("lost: send {id}, acknowledged at {at:?}"));
        }
    }
}
