//! The command about who reads a channel. Shapes only.

use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};
use crate::ids::ChannelId;

/// The command level of [`ReaderCommand`].
pub const LEVEL: u32 = 7;

/// Change who may add people, acknowledge an addition, or record a disclosure.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ReaderCommand {
    /// The channel, or the subject of a [`Disclosure`].
    #[prost(fixed64, tag = "1")]
    pub target: u64,
    /// What to do.
    #[prost(oneof = "Action", tags = "2, 3, 4")]
    pub action: Option<Action>,
}

/// What a [`ReaderCommand`] does.
#[derive(Clone, Copy, PartialEq, Eq, prost::Oneof)]
pub enum Action {
    /// Allow only managers to add people, or all members again.
    #[prost(bool, tag = "2")]
    RestrictAdding(bool),
    /// The actor has seen that they were added.
    #[prost(message, tag = "3")]
    Acknowledge(()),
    /// Write an audit record: the actor was shown the name or size of a conversation that they are not in.
    #[prost(enumeration = "Disclosure", tag = "4")]
    Disclose(i32),
}

/// The exceptions from [`may_know`](crate::access::may_know).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, prost::Enumeration)]
#[repr(i32)]
pub enum Disclosure {
    /// The name and members of a private channel that has no manager.
    UnmanagedChannel = 0,
    /// The name of the channel of a reported message.
    Report = 1,
    /// The number of messages that a policy would remove, or that expired early.
    RetentionCount = 2,
    /// The names in a request, to an admin who can decide it. The target is the request.
    Approval = 3,
    /// The amount of evidence that the release of a hold would discard. The target is the hold.
    HoldRelease = 4,
}

impl Action {
    /// The command for a target.
    #[must_use]
    pub const fn on(self, target: u64) -> Command {
        Command::Readers(ReaderCommand { target, action: Some(self) })
    }
}

impl ReaderCommand {
    pub(crate) const fn facts(&self) -> Facts {
        let channel = Some(ChannelId(self.target));
        match self.action {
            None | Some(Action::RestrictAdding(_)) => Facts { channel, ..facts("restrict_adding", LEVEL, Late::Gone) },
            Some(Action::Acknowledge(())) => Facts { channel, ..facts("acknowledge_addition", LEVEL, Late::Gone) },
            Some(Action::Disclose(_)) => facts("note_disclosure", LEVEL, Late::Gone),
        }
    }
}
