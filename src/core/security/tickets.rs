//! Session tickets, which read all files of a user from an address. Admins can end them without ending the sessions.

use serde_json::json;

use super::row::TicketRules;
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::keys::Key;
use crate::sites::Read;
use crate::view::{View, ViewExt as _};

impl TicketRules {
    /// Whether session tickets are issued and accepted.
    #[must_use]
    pub const fn are_allowed(&self) -> bool {
        self.switches.is_multiple_of(2)
    }

    /// The rules of two sites together.
    pub(crate) fn join(self, other: Self) -> Self {
        Self { ended_ms: self.ended_ms.max(other.ended_ms), switches: self.switches.max(other.switches) }
    }
}

/// The rules in force.
pub fn rules(view: &(impl View + ?Sized)) -> Read<TicketRules> {
    Ok(view.row::<TicketRules>(Key::TicketRules)?.map_or_else(TicketRules::default, |row| *row))
}

/// Ends all tickets, and turns them on or off if `allowed` says so. Turning them on again thus revives none.
pub(super) fn reset(ctx: &mut Context<'_>, allowed: Option<bool>) -> Ruled<()> {
    ctx.require_admin()?;
    ctx.require_fifth_rules()?;
    let old = rules(&ctx.changes)?;
    if allowed == Some(old.are_allowed()) {
        return Ok(());
    }
    let new = TicketRules {
        ended_ms: ctx.now_ms.max(old.ended_ms + 1),
        switches: old.switches + u64::from(allowed.is_some()),
    };
    ctx.changes.put(Key::TicketRules, new)?;
    let [before, after] = [old, new].map(|row| allowed.map(|_| json!({ "session_tickets": row.are_allowed() })));
    let action = if allowed.is_some() { "session_tickets.update" } else { "session_tickets.end" };
    ctx.audit(Act { action, kind: "settings", target: 0, before, after });
    Ok(())
}
