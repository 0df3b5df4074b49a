//! How far an index is, written with each of its commits: whoever opens it again knows what it lacks.

use serde::{Deserialize, Serialize};

/// How far an index is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Position {
    /// The [`FORMAT`](super::fields::FORMAT) of the index.
    pub(super) format: u32,
    /// The cluster whose messages it has, in hex.
    pub(super) cluster: String,
    /// Every change up to this index of the log is in it.
    pub(super) log_index: u64,
    /// The chain hash of the log there, in hex: it tells one history from another. Empty: not known.
    pub(super) log_chain: String,
    /// How many running numbers it uses.
    pub(super) numbers: usize,
    /// How far it is filled from the messages that were there before it; `None`: it has all.
    pub(super) filled: Option<Filled>,
    /// When words of deleted messages were last removed from the disk, in Unix milliseconds.
    pub(super) swept_ms: u64,
}

/// How far an index is filled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Filled {
    /// The channel of the last message that it took.
    pub(super) channel: u64,
    /// The place of that message there.
    pub(super) seq: u64,
    /// How many messages that makes.
    pub(super) messages: u64,
    /// This pass takes the messages from this time key on.
    #[serde(default)]
    pub(super) from_time: u64,
    /// An earlier pass has taken those from this time key on.
    #[serde(default)]
    pub(super) before_time: Option<u64>,
}

impl Filled {
    /// Whether this pass takes the message with this time key.
    pub(super) fn takes(&self, time: u64) -> bool {
        time >= self.from_time && self.before_time.is_none_or(|before| time < before)
    }

    /// The start of the pass for the older messages, if this one has left any.
    pub(super) fn next_pass(&self) -> Option<Self> {
        (self.from_time > 0).then(|| Self {
            messages: self.messages,
            before_time: Some(self.from_time),
            ..Self::default()
        })
    }
}
