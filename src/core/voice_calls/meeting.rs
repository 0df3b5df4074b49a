//! The rules of a meeting: who is in it, its host, ringing a member, and ending it for all.

use serde_json::json;

use super::commands::Action;
use super::row::{LiveCall, Meeting, Ring};
use super::rules::{announce, store};
use super::{CallRecord, OngoingCall, Rings, admit};
use crate::audit::Act;
use crate::chat::{self, Context, Ruled, extras};
use crate::ids::{ChannelId, MessageId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{RefusalCode, RuleError};
use crate::rows::{Called, Message};
use crate::view::ViewExt as _;

pub(super) fn run(ctx: &mut Context<'_>, (channel, id): (ChannelId, MessageId), action: Action) -> Ruled<()> {
    ctx.require_fifth_rules()?;
    // The losing side of a split has seen other participants.
    if ctx.late_ms > 0 {
        return Ok(());
    }
    let is_outside = ctx.actor.is_system() || matches!(action, Action::Close(())) && is_admin(ctx)?;
    let (call, seat) = if is_outside {
        (OngoingCall::find(&ctx.changes, channel, id)?, None)
    } else {
        admit(&ctx.changes, UserId(ctx.actor.user), channel, id).map(|(call, seat)| (call, Some(seat)))?
    };
    if call.site.is_some() {
        return Err(RefusalCode::WrongSite.into());
    }
    let leads = seat.as_ref().map_or(Ok(true), |seat| call.is_led_by(&ctx.changes, UserId(ctx.actor.user), seat))?;
    let mut row = (*call.meeting).clone();
    match (action, seat) {
        (Action::Ring(user), Some(seat)) => {
            seat.write()?;
            return ring(ctx, &call, UserId(user));
        }
        (Action::Close(()), _) if leads => return close(ctx, &call),
        (Action::Appoint(user), _) if leads => {
            if !row.present.contains(&user) {
                return Err(RefusalCode::UserNotFound.into());
            }
            admit(&ctx.changes, UserId(user), channel, id)?.1.write()?;
            row.host_user = user;
        }
        (Action::Arrive(user), None) => {
            row.present.retain(|other| *other != user);
            row.present.push(user);
            row.ringing.retain(|ring| ring.user != user);
        }
        (Action::Depart(user), None) => row.present.retain(|other| *other != user),
        // Clients see nothing of it.
        (Action::SetRejoin(new), None) => {
            row.rejoins.retain(|terms| terms.user != new.user);
            row.rejoins.push(new);
            ctx.changes.put(call.meeting_key(), row)?;
            return Ok(());
        }
        _ => return Err(RefusalCode::Forbidden.into()),
    }
    update(ctx, &call, row)
}

/// Whether a message is that of a call which its starter no longer hosts. Deleting it would end the call for all.
pub(crate) fn has_left_its_starter(ctx: &Context<'_>, channel: ChannelId, message: &Message) -> Ruled<bool> {
    let Some(call) = ctx.changes.row::<LiveCall>(Key::LiveCall(channel, message.id))? else { return Ok(false) };
    let host = ctx.changes.row::<Meeting>(Key::Meeting(channel, message.id))?.map_or(0, |row| row.host_user);
    let is_replaced = ![0, message.sender].contains(&host) || call.removed.contains(&message.sender);
    Ok(is_replaced && ctx.late_ms == 0 && crate::machine::has_fifth_rules(&ctx.changes)?)
}

fn is_admin(ctx: &Context<'_>) -> Ruled<bool> {
    match ctx.require_admin() {
        Err(RuleError::Refused(_)) => Ok(false),
        other => other.map(|_| true),
    }
}

/// Stores and announces a changed row.
fn update(ctx: &mut Context<'_>, call: &OngoingCall, row: Meeting) -> Ruled<()> {
    if row == *call.meeting {
        return Ok(());
    }
    ctx.changes.put(call.meeting_key(), row.clone())?;
    announce(ctx, &OngoingCall { meeting: row.into(), ..call.clone() })
}

/// Ends the ringing of a user who has declined.
pub(super) fn stop_ringing(ctx: &mut Context<'_>, call: &OngoingCall, user: UserId) -> Ruled<()> {
    let ringing = call.meeting.ringing.iter().copied().filter(|ring| ring.user != user.0).collect();
    update(ctx, call, Meeting { ringing, ..(*call.meeting).clone() })
}

/// The call's message mentions the member, so that the inbox, phones, email and other sites learn of it.
fn ring(ctx: &mut Context<'_>, call: &OngoingCall, user: UserId) -> Ruled<()> {
    match admit(&ctx.changes, user, call.channel, call.id) {
        // Such a refusal would read as if it were about the actor.
        Err(RuleError::Refused(_)) => return Err(RefusalCode::UserNotFound.into()),
        admitted => admitted?,
    };
    if user.0 == ctx.actor.user
        || call.meeting.present.contains(&user.0)
        || call.meeting.ring_of(user, ctx.now_ms).is_some()
    {
        return Ok(());
    }
    let (place, message) = ((call.channel, call.row.seq), call.message(&ctx.changes)?);
    let mut mentions = extras::of_message(&ctx.changes, place)?.and_then(|row| row.calls.clone()).unwrap_or_default();
    mentions.people.retain(|one| one.user != user.0);
    mentions.people.push(Called { user: user.0, name: chat::active_user(&ctx.changes, user)?.username.clone() });
    mentions.people.drain(..mentions.people.len().saturating_sub(limits::CALLS_PER_MESSAGE_MAX));
    extras::call_anew(ctx, (place, &message), &mentions)?;
    let mut record = call.record(&ctx.changes)?;
    let count = record.rings.map_or(0, |rings| rings.count).saturating_add(1);
    record.rings = Some(Rings { count, by: UserId(ctx.actor.user) });
    record.declined.retain(|one| *one != user);
    store(ctx, call, &record)
}

/// Starts and stops ringing as a call's record has changed, here or at its site.
pub(super) fn follow_rings(ctx: &mut Context<'_>, call: &mut OngoingCall, before: &CallRecord) -> Ruled<()> {
    let record = call.record(&ctx.changes)?;
    let Some(Rings { count, by }) = record.rings else { return Ok(()) };
    if !crate::machine::has_fifth_rules(&ctx.changes)? {
        return Ok(());
    }
    let extras = extras::of_message(&ctx.changes, (call.channel, call.row.seq))?.unwrap_or_default();
    let added = count.saturating_sub(before.rings.map_or(0, |rings| rings.count)) as usize;
    let mut row = (*call.meeting).clone();
    for one in extras.calls.iter().flat_map(|mentions| mentions.people.iter().rev()).take(added) {
        row.ringing.retain(|ring| ring.user != one.user);
        row.ringing.push(Ring { user: one.user, by: by.0, at_ms: ctx.now_ms });
    }
    let has_answered =
        |user| record.declined.contains(&user) || record.joined.contains(&user) && !before.joined.contains(&user);
    row.ringing.retain(|ring| ctx.now_ms < ring.at_ms + limits::CALL_RING_MS && !has_answered(UserId(ring.user)));
    ctx.changes.put(call.meeting_key(), row.clone())?;
    call.meeting = row.into();
    Ok(())
}

fn close(ctx: &mut Context<'_>, call: &OngoingCall) -> Ruled<()> {
    let seconds = (call.row.answered_ms > 0).then(|| ctx.now_ms.saturating_sub(call.row.answered_ms) / 1_000);
    store(ctx, call, &CallRecord { ended: true, seconds, ..call.record(&ctx.changes)? })?;
    let after = Some(json!({ "call_id": call.id.to_string(), "participants": call.meeting.present.len() }));
    ctx.audit(Act { action: "call.end", kind: "channel", target: call.channel.0, before: None, after });
    Ok(())
}
