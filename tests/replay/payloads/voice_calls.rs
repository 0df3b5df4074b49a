//! Samples of the command `voice_call`.

use holdfast::core::command::Command;
use holdfast::core::ids::{ChannelId, MessageId};
use holdfast::core::voice_calls::commands::{Action, EndCall, MoveCall};
use holdfast::core::voice_calls::row::{CallSettings, RejoinTerms};

/// Turns calls on.
pub(crate) fn sample() -> Command {
    CallSettings { version: 1, enabled: true, calls_max: 20, participants_max: 10, allow_apps: true }.into()
}

/// The other actions, with their names in the fixture.
pub(super) fn actions(id: u64) -> [(&'static str, Command); 12] {
    let terms = RejoinTerms {
        user: id,
        device: Some(3),
        mute: true,
        stop_screen: true,
        is_replaced: true,
        chosen_ms: 1_800_000_000_500,
    };
    [
        ("voice_call_join", Action::Join(())),
        ("voice_call_decline", Action::Decline(())),
        ("voice_call_remove", Action::Remove(id)),
        ("voice_call_dismiss", Action::Dismiss(())),
        ("voice_call_move", Action::Move(MoveCall { generation: 1, host: 2 })),
        ("voice_call_end", Action::End(EndCall { generation: 2, empty_ms: Some(30_000) })),
        ("voice_call_arrive", Action::Arrive(id)),
        ("voice_call_depart", Action::Depart(id)),
        ("voice_call_appoint", Action::Appoint(id)),
        ("voice_call_ring", Action::Ring(id)),
        ("voice_call_close", Action::Close(())),
        ("voice_call_set_rejoin", Action::SetRejoin(terms)),
    ]
    .map(|(name, action)| (name, action.on(ChannelId(id), MessageId(id + 1))))
}
