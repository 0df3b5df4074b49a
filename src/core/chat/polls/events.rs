//! Polls as clients see them.

use serde::Serialize;
use utoipa::ToSchema;

use super::Poll;
use crate::rows::{Tally, Vote};

/// The results of a poll so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct PollResults {
    /// Of two results from one site, the newer has a version that is at least as high.
    pub version: u64,
    /// How many users have answered.
    pub voters: u32,
    /// The votes for each option; null while an anonymous poll is open.
    pub counts: Option<Vec<u32>>,
}

impl PollResults {
    /// What members may see at this time. Live counts would reveal an anonymous vote by its moment.
    #[must_use]
    pub fn of(poll: &Poll, tally: &Tally, now_ms: u64) -> Self {
        let mut counts = tally.counts.clone();
        counts.resize(poll.options.len(), 0);
        let is_shown = !poll.anonymous || poll.is_closed(now_ms);
        Self { version: tally.index, voters: tally.voters, counts: is_shown.then_some(counts) }
    }
}

/// One user's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct PollVote {
    /// The chosen options, numbered from 0.
    pub options: Vec<usize>,
    /// The note in a sign-up list.
    pub note: String,
    /// The last change, in Unix milliseconds.
    pub at_ms: u64,
}

impl PollVote {
    /// `None`: it was withdrawn.
    #[must_use]
    pub fn of(poll: &Poll, row: &Vote) -> Option<Self> {
        let options = (0..poll.options.len()).filter(|option| row.has(*option)).collect();
        (row.choices != 0).then(|| Self { options, note: row.note.clone(), at_ms: row.at_ms })
    }
}
