//! What retention does with the messages that an import brings into a conversation.

use holdfast_archive::model::Channel;
use holdfast_core::ids::{ChannelId, UserId, first_id_at};
use holdfast_core::keys::Key;
use holdfast_core::retention::coverage::Coverage;
use holdfast_core::retention::row::{Lineage, Origin, Preserved};
use holdfast_core::retention::{clock, floor, holds, policy};
use holdfast_core::rows::{self, Reference};
use holdfast_core::view::Changes;

use super::Result;
use super::channels::Destination;
use super::run::Pass;

/// The ID of a conversation that a dry pass has not created.
const PLANNED: ChannelId = ChannelId(u64::MAX - 1);

pub(super) struct Expiry {
    /// Messages from before this time expire once the import is finished.
    before_ms: u64,
    coverage: Coverage,
    now_ms: u64,
}

impl Expiry {
    pub(super) fn of(pass: &Pass<'_>, source: &Channel, destination: &Destination) -> Result<Self> {
        // The state as it will be, with the conversation and its members.
        let (mut view, row) = (Changes::new(pass.target.view()), &destination.row);
        let id = if row.id == 0 { PLANNED } else { ChannelId(row.id) };
        if row.id == 0 {
            view.put(Key::Channel(id), rows::Channel { id: id.0, ..row.clone() })?;
            view.put(
                Key::Lineage(id),
                Lineage { origin: Origin::Channel.into(), continues: destination.continues.clone() },
            )?;
        }
        let holds = holds::active(&view)?;
        let members = source.members.iter().flatten().filter_map(|member| pass.account(&member.person));
        for user in members.filter(|user| destination.is_importing && holds.iter().any(|(_, hold)| hold.names(*user))) {
            view.put(Key::HeldMember(id, UserId(user)), Reference::default())?;
        }
        let at_ms = clock::trusted_ms(&view, pass.now_ms)?;
        let before_ms = policy::of_channel(&view, id, at_ms)?.cutoff_ms(at_ms).max(floor::of(&view, id)?.before_ms);
        Ok(Self { before_ms, coverage: Coverage::of(&view, id, pass.now_ms)?, now_ms: pass.now_ms })
    }

    /// Whether a message is left out. While anything may be covered it is imported, so that a hold can still be extended to it.
    pub(super) fn skips(&self, created_ms: u64) -> bool {
        created_ms < self.before_ms && self.coverage.is_empty()
    }

    /// Whether an imported message will expire without a preserved copy.
    pub(super) fn destroys(&self, author: u64, created_ms: u64) -> bool {
        let row = Preserved {
            message: first_id_at(self.now_ms),
            author,
            created_ms,
            written_ms: created_ms,
            ..Preserved::default()
        };
        created_ms < self.before_ms && !self.coverage.covers(&row)
    }
}
