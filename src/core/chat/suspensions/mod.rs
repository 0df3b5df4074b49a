//! People who are kept out of a channel for a time.
//!
//! - The end is a time, compared by the log's clock whenever somebody wants in: no timer can be missed.
//! - Until then only who manages the channel lets the person in again. Afterwards it comes back by itself, also into a private one.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Reply, Ruled, channels};
use crate::access::{Seat, channel, is_open, knows};
use crate::audit::{self, Act};
use crate::command::SuspendMember;
use crate::event::{Audience, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Refusal, RefusalCode, at_most};
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// Keeps somebody out of a channel for a time, or lets it come back before.
pub(crate) fn suspend(ctx: &mut Context<'_>, command: SuspendMember) -> Ruled<Reply> {
    let acting = ctx.acting_user()?;
    let (id, user) = (ChannelId(command.channel), UserId(command.user));
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    at_most(command.seconds, limits::SUSPENSION_SECONDS_MAX, "seconds")?;
    if acting.id == user.0 {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let before = ctx.changes.row::<rows::Suspension>(Key::Suspension(id, user))?;
    let kept_out = before.as_deref().map(|row| audit::suspension(user, row));
    if command.seconds == 0 {
        if before.is_none() {
            return Err(RefusalCode::UserNotFound.into());
        }
        forget(ctx, (id, user))?;
        // The row was the only way back into a private channel.
        if !is_open(row.kind()) && super::active_user(&ctx.changes, user).is_ok() && ctx.has_third_rules()? {
            channels::join(ctx, channels::Joining { channel: &row, user, role: rows::MemberRole::Member })?;
        }
        ctx.audit(Act { action: "member.readmit", kind: "channel", target: id.0, before: kept_out, after: None });
        return Ok(Reply::Done);
    }
    if before.is_none() && !channels::is_member(ctx, id, user)? {
        return Err(RefusalCode::UserNotFound.into());
    }
    if let Some(new) = keep_out(ctx, &row, (user, command.seconds))? {
        let after = Some(audit::suspension(user, &new));
        ctx.audit(Act { action: "member.suspend", kind: "channel", target: id.0, before: kept_out, after });
    }
    Ok(Reply::Done)
}

/// Keeps somebody out, whoever may. `None`: out of a diverged tail, and over already.
pub(super) fn keep_out(
    ctx: &mut Context<'_>,
    row: &rows::Channel,
    (user, seconds): (UserId, u64),
) -> Ruled<Option<rows::Suspension>> {
    let id = ChannelId(row.id);
    let until_ms = ctx.now_ms.saturating_add(seconds.saturating_mul(1_000));
    if until_ms <= ctx.late_ms {
        return Ok(None);
    }
    if let Some(member) = ctx.changes.row::<rows::Member>(Key::Member(id, user))? {
        channels::take_out(ctx, row, (user, &member))?;
        if !is_open(row.kind()) && ctx.has_third_rules()? {
            ctx.changes
                .put(Key::NameAtSuspension(user, id), rows::Earlier { body: row.name.clone(), at_ms: ctx.now_ms })?;
        }
    }
    let new = rows::Suspension { until_ms, by: ctx.actor.user, since_ms: ctx.now_ms };
    ctx.changes.put(Key::Suspension(id, user), new)?;
    ctx.changes.put(Key::SuspendedFrom(user, id), rows::Reference { id: id.0 })?;
    ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    Ok(Some(new))
}

/// Removes a suspended user like a member: after that the user does not come back into a private channel alone.
pub(super) fn remove_for_good(ctx: &mut Context<'_>, (id, user): (ChannelId, UserId)) -> Ruled<Reply> {
    let row = ctx.changes.row::<rows::Suspension>(Key::Suspension(id, user))?.ok_or(RefusalCode::UserNotFound)?;
    // Anybody joins an open channel, so there the suspension has to stay.
    if is_open(channel(&ctx.changes, id)?.kind()) {
        return Err(RefusalCode::UserNotFound.into());
    }
    forget(ctx, (id, user))?;
    let before = Some(audit::suspension(user, &row));
    ctx.audit(Act { action: "member.remove", kind: "channel", target: id.0, before, after: None });
    Ok(Reply::Done)
}

/// Whether a suspension means anything for this user. Its end lets the user join, so it must not be given to one who is out of a private
/// channel for good.
///
/// # Errors
/// A failing state.
pub fn applies_to(view: &(impl View + ?Sized), row: &rows::Channel, user: UserId) -> Result<bool, ViewError> {
    let id = ChannelId(row.id);
    Ok(is_open(row.kind())
        || view.get(&Key::Member(id, user))?.is_some()
        || view.get(&Key::Suspension(id, user))?.is_some())
}

/// The name of a channel as a suspended user may know it: of a private one, the name that it had then.
///
/// # Errors
/// A failing state.
pub fn channel_name(view: &(impl View + ?Sized), row: &rows::Channel, user: UserId) -> Result<String, ViewError> {
    if is_open(row.kind()) {
        return Ok(row.name.clone());
    }
    let then = view.row::<rows::Earlier>(Key::NameAtSuspension(user, ChannelId(row.id)))?;
    Ok(then.map(|then| then.body.clone()).unwrap_or_default())
}

/// The person is back, or may be.
pub(crate) fn forget(ctx: &mut Context<'_>, (id, user): (ChannelId, UserId)) -> Ruled<()> {
    if ctx.changes.get(&Key::Suspension(id, user))?.is_some() {
        ctx.changes.delete(Key::Suspension(id, user))?;
        ctx.changes.delete(Key::SuspendedFrom(user, id))?;
        ctx.changes.delete(Key::NameAtSuspension(user, id))?;
        ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    }
    Ok(())
}

/// Whether somebody may come into a channel: by itself, or because the actor adds it.
pub(super) fn may_come(
    ctx: &Context<'_>,
    seat: &Seat,
    ((id, user), acting): ((ChannelId, UserId), &rows::User),
) -> Ruled<()> {
    let own = acting.id == user.0;
    let row = ctx.changes.row::<rows::Suspension>(Key::Suspension(id, user))?;
    let Some(row) = row else {
        let joins =
            || Ruled::Ok(crate::access::may_join(&ctx.changes, &*crate::access::channel(&ctx.changes, id)?, seat)?);
        return Ok(if own && seat.member.is_none() {
            joins()?
        } else if own {
            seat.join()
        } else {
            seat.add()
        }?);
    };
    let refused = || Refusal::for_now(RefusalCode::Suspended, row.until_ms.saturating_sub(ctx.now_ms));
    match (own, row.until_ms > ctx.now_ms) {
        (true, true) => Err(refused().into()),
        // It was in there, and its time is over.
        (true, false) if seat.archived => Err(RefusalCode::ChannelArchived.into()),
        (true, false) => Ok(()),
        (false, still) => {
            seat.add()?;
            if !still || seat.manage().is_ok() || !knows(&ctx.changes, acting, user)? {
                return Ok(());
            }
            Err(refused().into())
        }
    }
}

/// From where somebody is kept out, and since when it may come back.
///
/// # Errors
/// A failing state.
pub fn of_user(
    view: &(impl View + ?Sized),
    user: UserId,
) -> Result<Vec<(ChannelId, Arc<rows::Suspension>)>, ViewError> {
    let all = Key::SuspendedFrom(user, ChannelId(0))..=Key::SuspendedFrom(user, ChannelId(u64::MAX));
    let mut found = Vec::new();
    for (key, _) in view.scan(all, Direction::Up, usize::MAX)? {
        let Key::SuspendedFrom(_, id) = key else { continue };
        found.extend(view.row::<rows::Suspension>(Key::Suspension(id, user))?.map(|row| (id, row)));
    }
    Ok(found)
}

/// Who is kept out of a channel.
///
/// # Errors
/// A failing state.
pub fn of_channel(
    view: &(impl View + ?Sized),
    id: ChannelId,
) -> Result<Vec<(UserId, Arc<rows::Suspension>)>, ViewError> {
    let all = Key::Suspension(id, UserId(0))..=Key::Suspension(id, UserId(u64::MAX));
    let found = view.rows::<rows::Suspension>(all, Direction::Up, usize::MAX)?;
    let one = |(key, row)| if let Key::Suspension(_, user) = key { Some((user, row)) } else { None };
    Ok(found.into_iter().filter_map(one).collect())
}
