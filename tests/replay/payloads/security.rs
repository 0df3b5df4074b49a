//! Samples of the command `security`.

use holdfast::core::command::Command;
use holdfast::core::security::commands::{Action, AssignDuty, Candidates};
use holdfast::core::security::row::{Duty, SignInRules};

pub(crate) fn sample() -> Command {
    Action::UpdateRules(SignInRules { version: 1, ..SignInRules::MLPS }).into()
}

/// The other actions, with their names in the fixture.
pub(super) fn actions(id: u64) -> [(&'static str, Command); 9] {
    [
        ("security_assign_duty", Action::AssignDuty(AssignDuty { user: id, duty: Some(Duty::Audit.into()) })),
        ("security_set_separation", Action::SetSeparation(true)),
        ("security_use_approval", Action::UseApproval(id)),
        ("security_reopen_approval", Action::ReopenApproval(id)),
        ("security_unlock", Action::Unlock(id)),
        ("security_count_failure", Action::CountFailure(id)),
        ("security_note_activity", Action::NoteActivity(id)),
        ("security_end_idle", Action::EndIdle(Candidates { ids: vec![id] })),
        ("security_disable_unused", Action::DisableUnused(Candidates { ids: vec![id] })),
    ]
    .map(|(name, action)| (name, action.into()))
}
