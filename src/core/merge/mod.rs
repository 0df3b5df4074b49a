//! What happens to a diverged tail: what one side of a fork acknowledged and the active lacks. `plan` makes a list of
//! commands out of it, on the returning node; `apply` takes each of them on the active, under its original id, time and
//! author; what both sides changed becomes a conflict that an admin decides. `DESIGN.md` beside this file has the rules.
//!
//! - Nothing a person typed is thrown away: it is applied, or kept in a conflict, or was taken back in the tail itself.
//! - An item is applied once, for ever: the mark of its tail says up to which ordinal.
//! - An item is refused only when it is not in its order. Whatever stands in its way otherwise, it is done afterwards.

mod admit;
mod arrived;
mod conflict;
mod described;
mod gap;
mod late;
mod offers;
mod overlay;
mod plan;
mod revive;
mod variant;

pub use admit::admit;
pub(crate) use admit::alias;
pub use arrived::Arrived;
pub(crate) use conflict::resolve;
pub use conflict::{conflict_of, view_of};
pub(crate) use described::conflicting_version;
pub use gap::{AMBIGUOUS, Gap};
pub(crate) use late::free_name;
pub use offers::Offers;
pub use plan::{Dropped, Merge, Plan, plan, salvage};
pub use variant::{Hints, Item, Record, is_placeholder, placeholder};

use bytes::Bytes;
use prost::Message as _;

use super::chat::{Context, Reply, Ruled};
use super::command::{Command, Envelope, Salvage, TailId};
use super::ids::Hlc;
use super::keys::{Key, LookupHash};
use super::machine::Machine;
use super::refusal::{RefusalCode, RuleError};
use super::rows;
use super::view::{Changes, View, ViewError, ViewExt};

/// The key of a tail's mark.
fn mark_key(tail: &TailId) -> Key {
    let digest = blake3::hash(&tail.encode_to_vec());
    let mut hash: LookupHash = [0; 16];
    hash.copy_from_slice(digest.as_bytes().split_at(16).0);
    Key::TailMark(hash)
}

/// The ordinal of the first item of a tail that was not applied yet: where whoever proposes them begins, or goes on.
///
/// # Errors
/// A failing state.
pub fn next_ordinal(view: &(impl View + ?Sized), tail: &TailId) -> Result<u64, ViewError> {
    Ok(view.row::<rows::TailMark>(mark_key(tail))?.map_or(0, |mark| mark.ordinal) + 1)
}

/// The command of an item and for whom it is; `None` when there is none that this build knows.
#[must_use]
pub fn inner(item: &Salvage) -> Option<Envelope> {
    let envelope = Envelope::read(&item.envelope).ok()?;
    let usable = !matches!(envelope.command, None | Some(Command::Salvage(_)));
    (usable && envelope.actor.is_some()).then_some(envelope)
}

/// An envelope's bytes.
fn encoded(envelope: &Envelope) -> Bytes {
    envelope.encode_to_vec().into()
}

/// The hash by which a password hash is compared without being told.
fn password_mark(password_hash: &str) -> Bytes {
    Bytes::copy_from_slice(blake3::hash(password_hash.as_bytes()).as_bytes().split_at(16).0)
}

/// Applies an item of a tail on the active.
pub(crate) fn apply(machine: &mut Machine, ctx: &mut Context<'_>, item: &Salvage) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    let tail = item.tail.ok_or(RefusalCode::InvalidCommand)?;
    let envelope = inner(item).ok_or(RefusalCode::InvalidCommand)?;
    let key = mark_key(&tail);
    let mark = ctx.changes.row::<rows::TailMark>(key)?.map(|mark| (*mark).clone());
    let done = mark.as_ref().map_or(0, |mark| mark.ordinal);
    if item.ordinal <= done {
        return Ok(Reply::Done);
    }
    if item.ordinal > done + 1 {
        return Err(RefusalCode::SalvageGap.into());
    }
    envelope.command.iter().try_for_each(|command| revive::thread_for(ctx, item, command))?;
    let reply = attempt(machine, ctx, (item, &envelope))?;
    let first_ms = mark.map_or(ctx.now_ms, |mark| mark.first_ms);
    let mark = rows::TailMark { tail: Some(tail), ordinal: item.ordinal, first_ms, last_ms: ctx.now_ms };
    ctx.changes.put(key, mark)?;
    Ok(reply)
}

/// Runs an item on changes of its own. When it is refused they are dropped, and what matters of it becomes a conflict.
fn attempt(machine: &mut Machine, ctx: &mut Context<'_>, work: (&Salvage, &Envelope)) -> Ruled<Reply> {
    let (item, envelope) = work;
    let nobody = super::command::Actor::default();
    let hlc = Hlc(item.hlc);
    let mut inside = Context {
        id: hlc.id(item.node as u16),
        index: ctx.index,
        now_ms: hlc.unix_ms(),
        late_ms: ctx.now_ms,
        actor: envelope.actor.as_ref().unwrap_or(&nobody),
        changes: Changes::new(&ctx.changes),
        events: Vec::new(),
    };
    let outcome = match run_late(machine, &mut inside, work, &ctx.changes) {
        Err(RuleError::Refused(refusal)) => {
            inside.changes = Changes::new(&ctx.changes);
            inside.events.clear();
            conflict::after_refusal(&mut inside, work, &refusal)
        }
        outcome => outcome,
    };
    let (writes, events) = (inside.changes.into_writes(), inside.events);
    let reply = outcome?;
    ctx.changes.absorb(writes);
    ctx.events.extend(events);
    Ok(reply)
}

/// Whether a conflict waits for a decision. What it holds may refer to files that no row does.
///
/// # Errors
/// A failing state.
pub fn has_open_conflicts(view: &(impl super::view::View + ?Sized)) -> Result<bool, super::view::ViewError> {
    use super::keys::Key;
    Ok(!view.scan(Key::OpenConflict(0)..=Key::OpenConflict(u64::MAX), super::view::Direction::Up, 1)?.is_empty())
}

/// Runs an item's command. At a site, other sites may have sent its effect back already, and otherwise they must get it.
fn run_late(
    machine: &mut Machine,
    ctx: &mut Context<'_>,
    work: (&Salvage, &Envelope),
    before: &dyn View,
) -> Ruled<Reply> {
    use crate::sites;
    let command = work.1.command.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let mut run = |ctx: &mut Context<'_>| {
        let reply = late::run(machine, ctx, work)?;
        crate::erasure::guard(ctx, command).map(|()| reply)
    };
    let Some(site) = sites::own(before)? else { return run(ctx) };
    ctx.id = sites::entry_id(before, &site, ctx.id, ctx.actor, command)?;
    if sites::has_returned(before, ctx.id, ctx.actor, command)? {
        return Ok(Reply::Done);
    }
    let reply = run(ctx)?;
    if !matches!(command, Command::Site(_)) {
        crate::chat::copies::synchronise(ctx)?;
        sites::export(ctx, before).inspect_err(|_| machine.sent.forget(crate::ids::UserId(ctx.actor.user)))?;
    }
    Ok(reply)
}
