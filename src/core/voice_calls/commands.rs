//! The command for calls. A call starts with an ordinary `SendMessage`: see [`super::start_command`].

use super::row::{CallSettings, RejoinTerms};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};
use crate::ids::{ChannelId, MessageId};

/// Change a call in progress, or the call settings.
#[derive(Clone, PartialEq, prost::Message)]
pub struct VoiceCallCommand {
    /// The conversation; 0 for the settings.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The ID of the call's message; 0 for the settings.
    #[prost(fixed64, tag = "2")]
    pub call: u64,
    /// What to do.
    #[prost(oneof = "Action", tags = "3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15")]
    pub action: Option<Action>,
}

/// What a [`VoiceCallCommand`] does. Only a node proposes `Move`, `End`, `Arrive`, `Depart` and `SetRejoin`.
#[derive(Clone, Copy, PartialEq, prost::Oneof)]
pub enum Action {
    /// Replace the settings of the given version.
    #[prost(message, tag = "3")]
    Configure(CallSettings),
    /// Record the actor's first join.
    #[prost(message, tag = "4")]
    Join(()),
    /// Decline it. That ends a direct call.
    #[prost(message, tag = "5")]
    Decline(()),
    /// Remove this user for the rest of the call.
    #[prost(fixed64, tag = "6")]
    Remove(u64),
    /// Stop listing a call of another site here.
    #[prost(message, tag = "7")]
    Dismiss(()),
    /// Name its node.
    #[prost(message, tag = "8")]
    Move(MoveCall),
    /// End it.
    #[prost(message, tag = "9")]
    End(EndCall),
    /// List this user as present.
    #[prost(fixed64, tag = "10")]
    Arrive(u64),
    /// Stop listing this user.
    #[prost(fixed64, tag = "11")]
    Depart(u64),
    /// Make this user the host.
    #[prost(fixed64, tag = "12")]
    Appoint(u64),
    /// Ring this member.
    #[prost(fixed64, tag = "13")]
    Ring(u64),
    /// End it for all.
    #[prost(message, tag = "14")]
    Close(()),
    /// Replace the terms of a participant.
    #[prost(message, tag = "15")]
    SetRejoin(RejoinTerms),
}

/// A call's next host.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct MoveCall {
    /// The generation that it replaces. If the call has another, nothing changes.
    #[prost(uint64, tag = "1")]
    pub generation: u64,
    /// The node.
    #[prost(uint32, tag = "2")]
    pub host: u32,
}

/// A call's end, as its host saw it.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct EndCall {
    /// That host's generation. If the call has another, nothing changes.
    #[prost(uint64, tag = "1")]
    pub generation: u64,
    /// How long ago the last participant left; absent if the host has seen none.
    #[prost(uint64, optional, tag = "2")]
    pub empty_ms: Option<u64>,
}

impl Action {
    /// The command that does this to a call.
    #[must_use]
    pub fn on(self, channel: ChannelId, call: MessageId) -> Command {
        Command::VoiceCall(Box::new(VoiceCallCommand { channel: channel.0, call: call.0, action: Some(self) }))
    }
}

impl From<CallSettings> for Command {
    fn from(settings: CallSettings) -> Self {
        Action::Configure(settings).on(ChannelId(0), MessageId(0))
    }
}

impl VoiceCallCommand {
    pub(crate) const fn facts(&self) -> Facts {
        let Self { channel: _, call: _, action } = self;
        let late = match action {
            Some(Action::Configure(CallSettings {
                version: _,
                enabled: _,
                calls_max: _,
                participants_max: _,
                allow_apps: _,
            })) => Late::Overruled("the call settings of the active node apply"),
            Some(
                Action::Arrive(_)
                | Action::Depart(_)
                | Action::Appoint(_)
                | Action::Ring(_)
                | Action::Close(())
                | Action::SetRejoin(RejoinTerms {
                    user: _,
                    device: _,
                    mute: _,
                    stop_screen: _,
                    is_replaced: _,
                    chosen_ms: _,
                }),
            ) => {
                return facts("voice_call", 7, Late::Gone);
            }
            None
            | Some(
                Action::Join(())
                | Action::Decline(())
                | Action::Remove(_)
                | Action::Dismiss(())
                | Action::Move(MoveCall { generation: _, host: _ })
                | Action::End(EndCall { generation: _, empty_ms: _ }),
            ) => Late::Gone,
        };
        facts("voice_call", 6, late)
    }
}
