//! The command for retention and legal holds.

use bytes::Bytes;

use super::manifest::Manifest;
use super::row::{Floor, Hold, HoldNote, Preserved, RetentionPeriods};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};

/// Change a policy or a hold, or take a step of the retention job.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RetentionCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18")]
    pub action: Option<Action>,
}

/// What a [`RetentionCommand`] does. The first three and `Acknowledge` are an admin's; the rules check each of the others again.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Set periods that are not shorter.
    #[prost(message, tag = "1")]
    SetPolicy(PolicyChange),
    /// Place or extend a hold.
    #[prost(message, tag = "2")]
    Hold(HoldOrder),
    /// Request a run. If true, also confirm the clock and a restored state.
    #[prost(bool, tag = "3")]
    Run(bool),
    /// Verify the clock. Unless 0, the run that began at this time has ended.
    #[prost(uint64, tag = "4")]
    Tick(u64),
    /// Raise the floor of a channel.
    #[prost(message, tag = "5")]
    RaiseFloor(RaiseFloor),
    /// Turn expired messages into stubs.
    #[prost(message, tag = "6")]
    Expire(Expire),
    /// Remove or rewrite rows that belong to expired messages.
    #[prost(message, tag = "7")]
    Sweep(Keys),
    /// Remove the leading stubs of the streams with these heads.
    #[prost(message, tag = "8")]
    Trim(Keys),
    /// End the purge of a scope.
    #[prost(message, tag = "9")]
    Finish(Finish),
    /// Remove preserved rows that are no longer covered.
    #[prost(message, tag = "10")]
    Discard(Keys),
    /// Note that a scope is outside this site's zone, or begin to erase it.
    #[prost(fixed64, tag = "11")]
    Evict(u64),
    /// Merge what was in force before a restore.
    #[prost(message, tag = "12")]
    Reinstate(Manifest),
    /// Store what a diverged tail had preserved.
    #[prost(message, tag = "13")]
    Preserve(Evidence),
    /// Note that every copy of a preserved file has been lost.
    #[prost(message, tag = "14")]
    WriteOff(crate::command::FilePlace),
    /// Record in the audit log what was removed under the policy of this target. Level 7, like those below.
    #[prost(fixed64, tag = "15")]
    Report(u64),
    /// The covered edit history of a scope has been preserved.
    #[prost(message, tag = "16")]
    Collected(Finish),
    /// Note whose history an imported archive holds.
    #[prost(message, tag = "17")]
    Continue(Continuation),
    /// End the alarm about messages that expired early.
    #[prost(message, tag = "18")]
    Acknowledge(()),
}

/// An archive, and the conversation whose history it holds.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Continuation {
    /// The archive.
    #[prost(fixed64, tag = "1")]
    pub archive: u64,
    /// The conversation.
    #[prost(fixed64, tag = "2")]
    pub channel: u64,
}

/// Some preserved rows.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Evidence {
    /// Their channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The rows.
    #[prost(message, repeated, tag = "2")]
    pub rows: Vec<Preserved>,
    /// Held people who were in the channel, which keeps it covered.
    #[prost(fixed64, repeated, tag = "3")]
    pub held_members: Vec<u64>,
}

/// New periods for a target.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct PolicyChange {
    /// One of the constants in [`super::policy`], or the ID of a channel, app or help desk.
    #[prost(fixed64, tag = "1")]
    pub target: u64,
    /// `None` removes an override.
    #[prost(message, optional, tag = "2")]
    pub periods: Option<RetentionPeriods>,
}

/// A new hold, or an addition to one.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct HoldOrder {
    /// The hold to extend; 0: a new one.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Its channels, people and time span.
    #[prost(message, required, tag = "2")]
    pub scope: Hold,
    /// The name and reason of a new hold.
    #[prost(message, required, tag = "3")]
    pub note: HoldNote,
}

/// A higher floor.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RaiseFloor {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// It is joined with the current one.
    #[prost(message, required, tag = "2")]
    pub floor: Floor,
}

/// Some expired messages.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Expire {
    /// The messages.
    #[prost(message, repeated, tag = "1")]
    pub messages: Vec<ExpiredMessage>,
}

/// One expired message.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ExpiredMessage {
    /// Its channel or thread.
    #[prost(fixed64, tag = "1")]
    pub stream: u64,
    /// Its place there.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Its ID, which the search index needs after the row has gone.
    #[prost(fixed64, tag = "3")]
    pub id: u64,
}

/// Some rows.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Keys {
    /// Their encoded keys.
    #[prost(bytes = "bytes", repeated, tag = "1")]
    pub keys: Vec<Bytes>,
}

/// The end of a purge, or of collecting edit history.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Finish {
    /// The channel or user.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// The log index at which it became due. If it has become due again since, it stays so.
    #[prost(uint64, tag = "2")]
    pub index: u64,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Retention(Box::new(RetentionCommand { action: Some(action) }))
    }
}

impl RetentionCommand {
    pub(crate) fn facts(&self) -> Facts {
        let late = match &self.action {
            Some(Action::SetPolicy(_) | Action::Hold(_)) => Late::Gone,
            _ => Late::Overruled("only the active node expires messages"),
        };
        let is_newer = match &self.action {
            Some(Action::Report(_) | Action::Collected(_) | Action::Continue(_) | Action::Acknowledge(())) => true,
            Some(Action::Preserve(evidence)) => evidence.rows.iter().any(Preserved::needs_fifth_rules),
            Some(Action::Reinstate(manifest)) => !manifest.import_links.is_empty(),
            _ => false,
        };
        facts("retention", if is_newer { 7 } else { 6 }, late)
    }

    /// Whether its writes travel to other sites. Each site purges by itself.
    pub(crate) const fn is_exported(&self) -> bool {
        matches!(
            self.action,
            Some(
                Action::SetPolicy(_)
                    | Action::Hold(_)
                    | Action::Run(_)
                    | Action::RaiseFloor(_)
                    | Action::Report(_)
                    | Action::Acknowledge(())
            )
        )
    }
}
