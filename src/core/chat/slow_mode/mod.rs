//! Slow mode: a channel in which each person writes only once in a while. Whoever looks after it writes as often as needed.
//!
//! - The time of the last message lies in a row of its own, and only where slow mode is on.
//! - Threads of the channel count with it: a reply is a message like any other.

pub(crate) mod commands;
pub(crate) mod row;

use super::{Context, Reply, Ruled, active_user, marks, pictures};
use crate::access::{Seat, channel};
use crate::audit::{self, Act};
use crate::command::SetSlowMode;
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Refusal, RefusalCode, RuleError, at_most};
use crate::rows::{self, ChannelKind};
use crate::view::{View, ViewError, ViewExt};

/// How long each person waits in a channel, in seconds; 0: not at all. Among certain people there is no slow mode.
pub(super) fn of_channel(view: &(impl View + ?Sized), row: &rows::Channel) -> Result<u32, ViewError> {
    if row.kind() == ChannelKind::Direct || row.is_group() {
        return Ok(0);
    }
    let marks = view.row::<rows::ChannelMarks>(Key::ChannelMarks(ChannelId(row.id)))?;
    Ok(marks.map_or(0, |marks| marks.slow_seconds))
}

/// Whether somebody has waited long enough, if it has to.
///
/// # Errors
/// `slow_mode`, with how long to wait; a failing state.
pub fn check(view: &(impl View + ?Sized), row: &rows::Channel, (user, now_ms): (UserId, u64)) -> Ruled<Option<Key>> {
    let pause_ms = u64::from(of_channel(view, row)?) * 1_000;
    if pause_ms == 0 {
        return Ok(None);
    }
    let role = match active_user(view, user) {
        Ok(found) => found.role(),
        Err(RuleError::Refused(_)) => return Ok(None), // a webhook, which has a pace of its own
        Err(failure) => return Err(failure),
    };
    if Seat::find(view, row, (user, role))?.moderate().is_ok() {
        return Ok(None);
    }
    let key = Key::LastSent(ChannelId(row.id), user);
    let free_ms = view.row::<rows::LastSent>(key)?.map_or(0, |last| last.at_ms + pause_ms);
    if free_ms > now_ms {
        return Err(Refusal::for_now(RefusalCode::SlowMode, free_ms - now_ms).into());
    }
    Ok(Some(key))
}

/// The actor writes in a channel now, if it may.
pub(super) fn sends(ctx: &mut Context<'_>, row: &rows::Channel) -> Ruled<()> {
    if let Some(key) = check(&ctx.changes, row, (UserId(ctx.actor.user), ctx.now_ms))? {
        ctx.changes.put(key, rows::LastSent { at_ms: ctx.now_ms })?;
    }
    Ok(())
}

/// Turns slow mode on, off, or to another pace.
pub(crate) fn set(ctx: &mut Context<'_>, command: SetSlowMode) -> Ruled<Reply> {
    ctx.acting_user()?;
    let id = ChannelId(command.channel);
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    at_most(command.seconds, limits::SLOW_SECONDS_MAX, "seconds")?;
    let old = marks::of_channel(&ctx.changes, id)?;
    let before = old.slow_seconds;
    let head = super::head(&ctx.changes, id)?;
    if before != command.seconds {
        marks::put_of_channel(ctx, id, rows::ChannelMarks { slow_seconds: command.seconds, ..old })?;
        let (was, is) = (Some(audit::slow_mode(before)), Some(audit::slow_mode(command.seconds)));
        ctx.audit(Act { action: "channel.slow_mode", kind: "channel", target: id.0, before: was, after: is });
        let shown = pictures::shown(&ctx.changes, &row, &head)?;
        ctx.events.push(Event::ChannelUpdated { channel: shown });
    }
    Ok(Reply::Channel(pictures::shown(&ctx.changes, &row, &head)?))
}

/// Tells of it on the channel.
pub(super) fn tell(
    view: &(impl View + ?Sized),
    row: &rows::Channel,
    shown: event::Channel,
) -> Result<event::Channel, ViewError> {
    Ok(event::Channel { slow_seconds: of_channel(view, row)?, ..shown })
}
