//! Retention, legal holds and preservation. `DESIGN.md` explains them.

pub mod changes;
pub mod clock;
pub mod commands;
pub mod coverage;
pub mod edit_history;
pub mod evidence;
pub mod floor;
pub mod holds;
pub mod jobs;
pub mod lineage;
pub mod manifest;
pub mod policy;
pub(crate) mod preserve;
mod purge;
pub mod removals;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;
pub mod scan;
pub(crate) mod sweep;

pub use evidence::evidence_in;
pub use preserve::is_preserved;

use crate::chat::{Context, Reply, Ruled};
use crate::command::{Command, PairEvent};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::PURGE_ROWS_MAX;
use crate::machine::has_fifth_rules;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{Reference, Value};
use crate::sites::{Read, eviction};
use crate::view::{View, ViewExt, Write};
use commands::{Action, Continuation, Keys, RetentionCommand};
use row::{Lineage, RetentionState};

/// This site's state; `None` if retention and holds have never been used.
pub fn state(view: &dyn View) -> Read<Option<RetentionState>> {
    Ok(view.row::<RetentionState>(Key::RetentionState)?.map(|row| *row))
}

fn update_state(ctx: &mut Context<'_>, change: impl FnOnce(&mut RetentionState)) -> Read<()> {
    let mut row =
        state(&ctx.changes)?.unwrap_or(RetentionState { requested_ms: ctx.now_ms, ..RetentionState::default() });
    change(&mut row);
    ctx.changes.put(Key::RetentionState, row)
}

/// Creates this site's state with the first policy, hold or floor.
pub(crate) fn enable(ctx: &mut Context<'_>) -> Read<()> {
    if state(&ctx.changes)?.is_none() { clock::tick(ctx, 0) } else { Ok(()) }
}

/// Pauses expiry, because the data is from an older copy.
fn note_restored(ctx: &mut Context<'_>) -> Read<()> {
    let at_ms = if has_fifth_rules(&ctx.changes)? { ctx.now_ms } else { 0 };
    update_state(ctx, |state| (state.restored, state.restored_ms) = (true, at_ms))
}

/// Records that something was removed, so that a scrub follows.
pub(crate) fn note_removal(ctx: &mut Context<'_>) -> Read<()> {
    ctx.changes.put(Key::LastRemoval, Reference { id: ctx.now_ms })
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &RetentionCommand) -> Ruled<Reply> {
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::SetPolicy(change) => policy::lengthen(ctx, change)?,
        Action::Hold(order) => return holds::place(ctx, order).map(Reply::Hold),
        Action::Run(confirms) => clock::request_run(ctx, *confirms)?,
        Action::Acknowledge(()) => removals::acknowledge(ctx)?,
        _ if !ctx.actor.is_system() => return Err(RefusalCode::Forbidden.into()),
        Action::Tick(run_ms) => clock::tick(ctx, *run_ms)?,
        Action::RaiseFloor(raise) => floor::raise(ctx, raise)?,
        Action::Expire(expire) => purge::expire(ctx, &expire.messages)?,
        Action::Sweep(keys) => sweep::run(ctx, &decode(keys)?)?,
        Action::Trim(keys) => purge::trim(ctx, &decode(keys)?)?,
        Action::Finish(finish) => purge::finish(ctx, *finish)?,
        Action::Discard(keys) => preserve::discard(ctx, &decode(keys)?)?,
        Action::Preserve(evidence) => preserve::store_late(ctx, evidence)?,
        Action::WriteOff(place) => preserve::write_off(ctx, place)?,
        Action::Evict(scope) => eviction::advance(ctx, *scope)?,
        Action::Reinstate(manifest) => manifest::reinstate(ctx, manifest)?,
        Action::Report(target) => removals::report(ctx, *target)?,
        Action::Collected(finish) => edit_history::finish(ctx, *finish)?,
        Action::Continue(Continuation { archive, channel }) => {
            lineage::add(ctx, ChannelId(*archive), &Lineage { continues: vec![*channel], ..Lineage::default() })?;
        }
    }
    Ok(Reply::Done)
}

fn decode(Keys { keys }: &Keys) -> Ruled<Vec<Key>> {
    at_most(keys.len(), PURGE_ROWS_MAX, "rows")?;
    keys.iter().map(|key| Ok(Key::decode(key).ok_or(RefusalCode::InvalidCommand)?)).collect()
}

/// Whether [`follow`] has to look at a write. Those of an ordinary send do not matter.
fn matters(write: &Write) -> bool {
    match (write.key, &write.before, &write.after) {
        (Key::Message(..), None, Some(Value::Message(row))) => row.late_ms > 0 || row.is_imported(),
        (Key::Message(..) | Key::Tally(..) | Key::Reactions(..), before, _) => before.is_some(),
        (_, _, Some(Value::Audit(row))) => row.action == PairEvent::PromotedByForce.action(),
        (Key::Conflict(_), ..) => true,
        (Key::Member(..), before, after) => before.is_some() != after.is_some(),
        (key, before, after) => (is_rule(key) || key == Key::LastRestore) && before != after,
    }
}

/// Whether a write changes a report, a pin or a name, which the fifth rules preserve.
fn changes_record(write: &Write) -> bool {
    match (&write.before, &write.after) {
        (Some(Value::Report(_)), _) => true,
        (Some(Value::ChannelMarks(old)), new) => {
            !old.pins.is_empty() && !matches!(new, Some(Value::ChannelMarks(new)) if new.pins == old.pins)
        }
        _ => changes::is_renaming(write),
    }
}

const fn is_rule(key: Key) -> bool {
    matches!(key, Key::Policy(_) | Key::Hold(_) | Key::Floor(_))
}

/// Follows the writes of any command, whether they come from a user, a job, a diverged tail or another site. `before` is the state without them.
pub(crate) fn follow(ctx: &mut Context<'_>, before: &dyn View, command: &Command) -> Ruled<()> {
    lineage::observe(ctx, before, command)?;
    let keeps_record = ctx.changes.writes().iter().any(changes_record) && has_fifth_rules(&ctx.changes)?;
    let relevant =
        || ctx.changes.writes().iter().filter(|write| matters(write) || keeps_record && changes_record(write));
    if relevant().next().is_none() || !relevant().any(|write| is_rule(write.key)) && state(&ctx.changes)?.is_none() {
        return Ok(());
    }
    let writes: Vec<Write> = relevant().cloned().collect();
    ctx.changes.scan_own_writes();
    for write in &writes {
        if matches!(write.key, Key::Policy(_) | Key::Hold(_)) {
            crate::compliance::approvals::withdraw_outdated(ctx, write.key)?;
        }
        match (write.key, &write.before, &write.after) {
            (Key::Floor(channel), ..) => floor::request_purge(ctx, channel.0)?,
            (Key::Hold(id), ..) => ctx.changes.put(Key::HoldSeen(id), Reference { id: ctx.now_ms })?,
            (Key::Policy(_), ..) => crate::chat::settings::announce(ctx)?,
            // A forced promotion may lack the latest holds, as a restore may.
            (Key::LastRestore | Key::Audit(_), ..) => note_restored(ctx)?,
            (Key::Message(stream, _), None, Some(Value::Message(row))) => {
                let channel = floor::channel_of(&ctx.changes, stream)?;
                if floor::of(&ctx.changes, channel)?.has_expired(row.id, row.created_ms) {
                    floor::request_purge(ctx, channel.0)?;
                }
            }
            _ => {}
        }
    }
    enable(ctx)?;
    edit_history::follow(ctx, &writes)?;
    let author = if let Command::Salvage(item) = command {
        crate::merge::inner(item).and_then(|inner| inner.actor)
    } else {
        None
    };
    evidence::follow(ctx, before, &writes, author.map_or(ctx.actor.user, |author| author.user))
}
