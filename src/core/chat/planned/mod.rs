//! What people have begun or put off: drafts, messages that are sent later, reminders. Nobody else learns of it.
//!
//! - The active node looks for what is due and sends it as an ordinary message of whoever planned it, under a client id that follows
//!   from the plan: sent again after a crash or a failover, it is one message.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;
pub mod scheduled;

use std::sync::Arc;

use super::{Context, Reply, Ruled, threads};
use crate::access::Readable;
use crate::access::stream;
use crate::command::{EndPlan, Plan, SaveDraft};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

const DAY_MS: u64 = 86_400_000;

/// Keeps what somebody is writing, or that it is nothing any more. A text that goes on from one which another device has replaced
/// meanwhile is refused: nobody's text is lost under the other's hands.
pub(crate) fn save_draft(ctx: &mut Context<'_>, command: &SaveDraft) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    let id = ChannelId(command.channel);
    let key = Key::Draft(user, id);
    // One's own draft can be cleared also after leaving its conversation.
    if !(command.body.is_empty() && ctx.changes.get(&key)?.is_some() && ctx.has_third_rules()?) {
        ctx.acting_seat(&stream(&ctx.changes, id)?.channel)?.read()?;
    }
    if command.body.len() > limits::MESSAGE_BYTES_MAX {
        return Err(RefusalCode::MessageTooLong.into());
    }
    let before = ctx.changes.row::<rows::Draft>(key)?.unwrap_or_default();
    let shown = |row: &rows::Draft| event::Draft { channel_id: id, body: row.body.clone(), saved_ms: row.at_ms };
    if before.body == command.body || ctx.late_ms > 0 && before.at_ms > ctx.now_ms {
        return Ok(Reply::Draft(shown(&before)));
    }
    if ctx.late_ms == 0 && command.seen_ms.is_some_and(|seen_ms| seen_ms != before.at_ms) {
        return Err(Refusal::stale(Current::Draft(shown(&before))).into());
    }
    if before.body.is_empty() && ctx.has_third_rules()? {
        make_room_for_draft(ctx, user)?;
    }
    let row = rows::Draft { body: command.body.clone(), at_ms: ctx.now_ms };
    let draft = shown(&row);
    if row.body.is_empty() {
        ctx.changes.delete(key)?;
    } else {
        ctx.changes.put(key, row)?;
    }
    ctx.events.push(Event::DraftUpdated { user, draft: draft.clone() });
    Ok(Reply::Draft(draft))
}

/// The drafts of somebody.
///
/// # Errors
/// A failing state.
pub fn drafts(view: &(impl View + ?Sized), user: UserId) -> Result<Vec<event::Draft>, ViewError> {
    let all = Key::Draft(user, ChannelId(0))..=Key::Draft(user, ChannelId(u64::MAX));
    let found = view.rows::<rows::Draft>(all, Direction::Up, usize::MAX)?;
    let draft = |(key, row): (Key, Arc<rows::Draft>)| {
        let Key::Draft(_, channel_id) = key else { return None };
        Some(event::Draft { channel_id, body: row.body.clone(), saved_ms: row.at_ms })
    };
    Ok(found.into_iter().filter_map(draft).collect())
}

/// Puts something off.
pub(crate) fn plan(ctx: &mut Context<'_>, command: &Plan) -> Ruled<Reply> {
    ctx.acting_user()?;
    let id = ChannelId(command.channel);
    let seat = ctx.acting_seat(&stream(&ctx.changes, id)?.channel)?;
    if command.seq > 0 {
        seat.read()?;
        let message = ctx.changes.row::<rows::Message>(Key::Message(id, command.seq))?;
        message.filter(|row| row.deleted_ms == 0).ok_or(RefusalCode::MessageNotFound)?;
    } else {
        super::announcements::check_write(&ctx.changes, &stream(&ctx.changes, id)?, seat)?;
        if command.body.trim().is_empty() {
            return Err(RefusalCode::MessageEmpty.into());
        }
    }
    if command.body.len() > limits::MESSAGE_BYTES_MAX {
        return Err(RefusalCode::MessageTooLong.into());
    }
    let Plan { channel, seq, body, at_ms } = command.clone();
    insert(ctx, rows::Planned { channel, seq, body, at_ms, due: false, refused: String::new() })
}

fn check_time(ctx: &Context<'_>, at_ms: u64) -> Ruled<()> {
    let ahead = ctx.now_ms..=ctx.now_ms + limits::PLANNED_DAYS_MAX * DAY_MS;
    if ctx.late_ms == 0 && !ahead.contains(&at_ms) {
        return Err(RefusalCode::PlanTimeInvalid.into());
    }
    Ok(())
}

/// Stores a new plan of the actor under the entry's ID.
fn insert(ctx: &mut Context<'_>, row: rows::Planned) -> Ruled<Reply> {
    let (user, at_ms) = (UserId(ctx.actor.user), row.at_ms);
    check_time(ctx, at_ms)?;
    if of_user(&ctx.changes, user)?.len() >= limits::PLANNED_PER_PERSON_MAX {
        return Err(RefusalCode::TooManyPlans.into());
    }
    let planned = announce(ctx, user, ctx.id, &row)?;
    ctx.changes.put(Key::Planned(user, ctx.id), row)?;
    ctx.changes.put(Key::DueAt(at_ms, ctx.id), rows::Reference { id: user.0 })?;
    Ok(Reply::Planned(planned))
}

/// Tells the author's devices how a plan is now.
pub(crate) fn announce(ctx: &mut Context<'_>, user: UserId, plan: u64, row: &rows::Planned) -> Ruled<event::Planned> {
    let planned = shown(&ctx.changes, user, plan, row)?;
    ctx.events.push(Event::PlannedUpdated { user, planned: planned.clone(), ended: false });
    Ok(planned)
}

/// Its time has come, or it is not wanted any more. Also when whoever planned it was disabled: else it would be due for ever.
pub(crate) fn end(ctx: &mut Context<'_>, command: &EndPlan) -> Ruled<Reply> {
    let user = UserId(ctx.actor.user);
    let key = Key::Planned(user, command.plan);
    let row = ctx.changes.row::<rows::Planned>(key)?.ok_or(RefusalCode::PlanNotFound)?;
    if !command.due {
        return remove(ctx, user, command.plan, &row).map(|()| Reply::Done);
    }
    make_due(ctx, (user, command.plan), &row, &command.refused).map(|()| Reply::Done)
}

/// Leaves a plan to its author: a reminder, or a message with the reason why it was not sent.
fn make_due(ctx: &mut Context<'_>, (user, plan): (UserId, u64), row: &rows::Planned, refused: &str) -> Ruled<()> {
    if !row.due {
        ctx.changes.delete(Key::DueAt(row.at_ms, plan))?;
    }
    let row = rows::Planned { due: true, refused: refused.to_owned(), ..row.clone() };
    announce(ctx, user, plan, &row)?;
    Ok(ctx.changes.put(Key::Planned(user, plan), row)?)
}

/// After a restore, holds the scheduled messages that are overdue: they may have been sent or cancelled after the backup.
/// `is_exempt` is asked for each conversation.
pub(crate) fn hold_overdue(
    ctx: &mut Context<'_>,
    is_exempt: fn(&dyn View, u64) -> Result<bool, ViewError>,
) -> Ruled<()> {
    for (user, plan, row) in due(&ctx.changes, ctx.now_ms, usize::MAX)? {
        if row.seq == 0 && !is_exempt(&ctx.changes, row.channel)? {
            make_due(ctx, (user, plan), &row, "overdue_at_restore")?;
        }
    }
    Ok(())
}

/// Removes a plan with its content.
pub(crate) fn remove(ctx: &mut Context<'_>, user: UserId, plan: u64, row: &rows::Planned) -> Ruled<()> {
    if !row.due {
        ctx.changes.delete(Key::DueAt(row.at_ms, plan))?;
    }
    let planned = event::Planned { due: false, refused: None, ..shown(&ctx.changes, user, plan, row)? };
    ctx.changes.delete(Key::Planned(user, plan))?;
    ctx.events.push(Event::PlannedUpdated { user, planned, ended: true });
    scheduled::release(ctx, user, plan)
}

/// A plan as its author sees it. It has nothing of other messages, which the author may no longer be allowed to read.
///
/// # Errors
/// A failing state.
pub fn shown(
    view: &(impl View + ?Sized),
    user: UserId,
    plan: u64,
    row: &rows::Planned,
) -> Result<event::Planned, ViewError> {
    let content = scheduled::content(view, user, plan)?.unwrap_or_default();
    let extras = content.extras.clone().unwrap_or_default();
    Ok(event::Planned {
        version: content.edits + 1,
        root: threads::root(view, ChannelId(row.channel))?,
        files: content.files.iter().map(event::File::from).collect(),
        quote_seq: (extras.quote > 0).then_some(extras.quote),
        mentions: extras.calls.iter().flat_map(|calls| &calls.people).map(event::Mention::of).collect(),
        receipt: extras.receipt,
        also_to_channel: content.also_to_channel,
        ..event::Planned::of(plan, row)
    })
}

/// What somebody has put off, by id.
///
/// # Errors
/// A failing state.
pub fn of_user(view: &(impl View + ?Sized), user: UserId) -> Result<Vec<(u64, Arc<rows::Planned>)>, ViewError> {
    let all = Key::Planned(user, 0)..=Key::Planned(user, u64::MAX);
    let found = view.rows::<rows::Planned>(all, Direction::Up, usize::MAX)?;
    let plan = |(key, row)| if let Key::Planned(_, id) = key { Some((id, row)) } else { None };
    Ok(found.into_iter().filter_map(plan).collect())
}

/// What is due by now, the longest overdue first: whose, its id, and what.
///
/// # Errors
/// A failing state.
pub fn due(
    view: &(impl View + ?Sized),
    now_ms: u64,
    most: usize,
) -> Result<Vec<(UserId, u64, Arc<rows::Planned>)>, ViewError> {
    let until_now = Key::DueAt(0, 0)..=Key::DueAt(now_ms, u64::MAX);
    let mut found = Vec::new();
    for (key, row) in view.rows::<rows::Reference>(until_now, Direction::Up, most)? {
        let Key::DueAt(_, id) = key else { continue };
        let user = UserId(row.id);
        found.extend(view.row::<rows::Planned>(Key::Planned(user, id))?.map(|plan| (user, id, plan)));
    }
    Ok(found)
}

/// At the limit, drops the drafts of conversations that the user can no longer read, and refuses if that is not enough.
fn make_room_for_draft(ctx: &mut Context<'_>, user: UserId) -> Ruled<()> {
    let all = ctx.changes.scan(
        Key::Draft(user, ChannelId(0))..=Key::Draft(user, ChannelId(u64::MAX)),
        Direction::Up,
        usize::MAX,
    )?;
    if all.len() < limits::DRAFTS_PER_PERSON_MAX {
        return Ok(());
    }
    let mut readable = Readable::new(&ctx.changes, (user, ctx.acting_role()?));
    let mut unreachable = Vec::new();
    for (key, _) in &all {
        let Key::Draft(_, id) = *key else { continue };
        unreachable.extend(readable.channel(id)?.is_none().then_some(*key));
    }
    if all.len() - unreachable.len() >= limits::DRAFTS_PER_PERSON_MAX {
        return Err(RefusalCode::TooManyDrafts.into());
    }
    Ok(unreachable.into_iter().try_for_each(|key| ctx.changes.delete(key))?)
}
