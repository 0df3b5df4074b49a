//! Legal holds. One officer places or extends a hold, and two release it. A hold never blocks anything; it only preserves.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::json;

use super::commands::HoldOrder;
use super::row::{Hold, HoldNote};
use super::scan;
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::keys::Key;
use crate::limits::{APPROVAL_REASON_CHARS_MAX, HOLD_NAME_CHARS_MAX, HOLD_SUBJECTS_MAX, HOLDS_MAX};
use crate::refusal::{RefusalCode, at_most};
use crate::rows::Reference;
use crate::sites::Read;
use crate::view::{View, ViewExt};

impl Hold {
    /// Everything that either covers. It is released only if both are.
    pub(crate) fn join(self, other: Self) -> Self {
        let union = |one: Vec<u64>, other| one.into_iter().chain(other).collect::<BTreeSet<_>>().into_iter().collect();
        Self {
            channels: union(self.channels, other.channels),
            users: union(self.users, other.users),
            from_ms: self.from_ms.min(other.from_ms),
            until_ms: if self.until_ms == 0 || other.until_ms == 0 { 0 } else { self.until_ms.max(other.until_ms) },
            changed_ms: self.changed_ms.max(other.changed_ms),
            released: self.released && other.released,
        }
    }

    /// Whether a time is in its span.
    #[must_use]
    pub const fn spans(&self, at_ms: u64) -> bool {
        self.from_ms <= at_ms && (self.until_ms == 0 || at_ms < self.until_ms)
    }

    /// Whether it names a person.
    #[must_use]
    pub fn names(&self, user: u64) -> bool {
        self.users.binary_search(&user).is_ok()
    }
}

/// All holds by ID, including released ones.
pub fn all(view: &dyn View) -> Read<Vec<(u64, Arc<Hold>)>> {
    scan::by_id(view, Key::Hold).collect()
}

/// The holds that have not been released.
pub fn active(view: &dyn View) -> Read<Vec<(u64, Arc<Hold>)>> {
    Ok(all(view)?.into_iter().filter(|(_, hold)| !hold.released).collect())
}

/// Since when this site has had a hold in its current form.
pub fn seen_ms(view: &dyn View, id: u64) -> Read<u64> {
    Ok(view.row::<Reference>(Key::HoldSeen(id))?.map_or(0, |row| row.id))
}

/// A hold that exists.
pub fn find(view: &dyn View, id: u64) -> Ruled<Hold> {
    Ok(Arc::unwrap_or_clone(view.row(Key::Hold(id))?.ok_or(RefusalCode::HoldNotFound)?))
}

/// Whether a hold names a user, or one of their direct or group messages.
pub fn is_about(view: &dyn View, hold: &Hold, user: u64) -> Read<bool> {
    Ok(hold.names(user) || super::lineage::is_party(view, &hold.channels, crate::ids::UserId(user))?)
}

/// A hold as a user may see it. It is hidden from the people that it is about.
pub fn find_for(view: &dyn View, id: u64, user: u64) -> Ruled<Hold> {
    let hold = find(view, id)?;
    if is_about(view, &hold, user)? { Err(RefusalCode::HoldNotFound.into()) } else { Ok(hold) }
}

fn check(ctx: &Context<'_>, order: &HoldOrder, hold: &Hold) -> Ruled<()> {
    ctx.require_admin()?;
    crate::compliance::require_sites_ready(&ctx.changes)?;
    let subjects = hold.channels.len() + hold.users.len();
    at_most(subjects, HOLD_SUBJECTS_MAX, "channels and people")?;
    at_most(order.note.name.chars().count(), HOLD_NAME_CHARS_MAX, "characters")?;
    at_most(order.note.reason.chars().count(), APPROVAL_REASON_CHARS_MAX, "characters")?;
    at_most(active(&ctx.changes)?.len() + usize::from(order.id == 0), HOLDS_MAX, "holds")?;
    if subjects == 0 || !order.scope.spans(order.scope.from_ms) || order.id == 0 && order.note.name.is_empty() {
        return Err(RefusalCode::HoldInvalid.into());
    }
    Ok(())
}

pub(super) fn place(ctx: &mut Context<'_>, order: &HoldOrder) -> Ruled<u64> {
    let added = Hold { changed_ms: ctx.now_ms, released: false, ..order.scope.clone() };
    let (id, action) = if order.id == 0 { (ctx.id, "hold.place") } else { (order.id, "hold.extend") };
    let is_new = order.id == 0 && ctx.changes.get(&Key::Hold(id))?.is_none();
    let hold = if is_new { added.clone() } else { find(&ctx.changes, id)? }.join(added);
    // A hold from a diverged tail was acknowledged, so it counts whatever has changed since.
    if ctx.late_ms == 0 {
        check(ctx, order, &hold)?;
    }
    if is_new {
        let note = HoldNote { officer: ctx.actor.user, placed_ms: ctx.now_ms, ..order.note.clone() };
        ctx.changes.put(Key::HoldNote(id), note)?;
    }
    // The audit log has more readers than the list of holds, so it does not say who is held.
    let after = Some(json!({ "channels": hold.channels.len(), "users": hold.users.len() }));
    ctx.audit(Act { action, kind: "hold", target: id, before: None, after });
    ctx.changes.put(Key::Hold(id), hold)?;
    Ok(id)
}

/// Refuses the release of a hold that is released, or was extended after the request.
pub(crate) fn check_release(view: &dyn View, id: u64, requested_ms: u64) -> Ruled<()> {
    if find(view, id)?.released || seen_ms(view, id)? > requested_ms {
        return Err(RefusalCode::HoldChanged.into());
    }
    Ok(())
}

pub(crate) fn release(ctx: &mut Context<'_>, id: u64) -> Ruled<()> {
    let old = find(&ctx.changes, id)?;
    Ok(ctx
        .changes
        .put(Key::Hold(id), Hold { released: true, changed_ms: ctx.now_ms.max(old.changed_ms + 1), ..old })?)
}
