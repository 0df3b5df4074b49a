//! One row of each kind.

use super::row::{AssignedDuty, Duty, PasswordHistory, SignInFailures, SignInPeriods, SignInRules, TicketRules};
use crate::ids::{SessionId, UserId};
use crate::keys::Key;
use crate::rows::{Reference, Secret};
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let (user, time) = (UserId(8), || Reference { id: 20 }.into());
    let rules = SignInRules { version: 2, admin_networks: vec!["10.0.0.0/8".to_owned()], ..SignInRules::MLPS };
    let periods = SignInPeriods { passwords_ms: 20, idle_ms: 21, unused_ms: 22, checked_ms: 23 };
    let history = PasswordHistory { changed_ms: 20, earlier: vec![Secret::text("$argon2id$")] };
    vec![
        ("separation", Key::Separation, Reference { id: 1 }.into()),
        ("duty", Key::Duty(user), AssignedDuty { duty: Duty::Audit.into() }.into()),
        ("sign_in_rules", Key::SignInRules, rules.into()),
        ("sign_in_periods", Key::SignInPeriods, periods.into()),
        ("password_history", Key::PasswordHistory(user), history.into()),
        ("sign_in_failures", Key::SignInFailures(user), SignInFailures { count: 3, last_ms: 20 }.into()),
        ("session_activity", Key::SessionActivity(SessionId(9)), time()),
        ("last_use", Key::LastUse(user), time()),
        ("owner_sign_in", Key::OwnerSignIn(user), time()),
        ("chosen_password", Key::ChosenPassword(user), Reference { id: 7 }.into()),
        ("ticket_rules", Key::TicketRules, TicketRules { ended_ms: 20, switches: 1 }.into()),
    ]
}
