//! The command for duties and sign-in rules.

use super::row::{Duty, SignInRules};
use crate::command::facts::{Facts, Late, facts};
use crate::command::{Actor, Command, Envelope};

/// Change duties or sign-in rules, or enforce a sign-in rule.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SecurityCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12")]
    pub action: Option<Action>,
}

/// What a [`SecurityCommand`] does. Only the node proposes the last four.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Assign or remove a duty.
    #[prost(message, tag = "1")]
    AssignDuty(AssignDuty),
    /// Turn the separation of duties on or off.
    #[prost(bool, tag = "2")]
    SetSeparation(bool),
    /// Use up the approval of an admin request, before the request runs.
    #[prost(fixed64, tag = "3")]
    UseApproval(u64),
    /// Make that approval usable again, because the request was refused.
    #[prost(fixed64, tag = "4")]
    ReopenApproval(u64),
    /// Replace the sign-in rules of the given version.
    #[prost(message, tag = "5")]
    UpdateRules(SignInRules),
    /// Unlock an account.
    #[prost(fixed64, tag = "6")]
    Unlock(u64),
    /// Turn session tickets on or off.
    #[prost(bool, tag = "11")]
    AllowTickets(bool),
    /// End all session tickets.
    #[prost(message, tag = "12")]
    EndTickets(()),
    /// Count a wrong password or code for an account.
    #[prost(fixed64, tag = "7")]
    CountFailure(u64),
    /// The user of a session is active.
    #[prost(fixed64, tag = "8")]
    NoteActivity(u64),
    /// End those of these sessions that are idle.
    #[prost(message, tag = "9")]
    EndIdle(Candidates),
    /// Record a check for unused accounts, and disable those of these that are unused.
    #[prost(message, tag = "10")]
    DisableUnused(Candidates),
}

/// A user's new duty.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AssignDuty {
    /// The user.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// Absent: none.
    #[prost(enumeration = "Duty", optional, tag = "2")]
    pub duty: Option<i32>,
}

/// Records that a job has found. The rule checks each again.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Candidates {
    /// Their IDs.
    #[prost(fixed64, repeated, tag = "1")]
    pub ids: Vec<u64>,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Security(Box::new(SecurityCommand { action: Some(action) }))
    }
}

impl Action {
    /// The action as the node proposes it.
    #[must_use]
    pub fn by_system(self) -> Envelope {
        Envelope { actor: Some(Actor::system()), command: Some(self.into()) }
    }
}

impl SecurityCommand {
    pub(crate) const fn facts(&self) -> Facts {
        let late = match &self.action {
            Some(Action::AllowTickets(false) | Action::EndTickets(())) => return facts("security", 7, Late::Gone),
            Some(Action::AllowTickets(true)) => {
                return facts("security", 7, Late::Overruled("session tickets stay off if the active node says so"));
            }
            Some(Action::UseApproval(_) | Action::CountFailure(_) | Action::NoteActivity(_)) => Late::Gone,
            None
            | Some(
                Action::AssignDuty(AssignDuty { user: _, duty: _ })
                | Action::SetSeparation(_)
                | Action::ReopenApproval(_)
                | Action::UpdateRules(_)
                | Action::Unlock(_)
                | Action::EndIdle(Candidates { ids: _ })
                | Action::DisableUnused(_),
            ) => Late::Overruled("the duties and sign-in rules of the active node apply"),
        };
        facts("security", 6, late)
    }
}
