//! The rules of calls.

use serde_json::json;

use super::commands::{Action, VoiceCallCommand};
use super::row::{CallSettings, LiveCall};
use super::{CallRecord, OngoingCall, admit, meeting, of_message, require_enabled, settings};
use crate::access::{self, Stream};
use crate::audit::Act;
use crate::chat::{self, Context, Reply, Ruled, extras, files};
use crate::event::Event;
use crate::ids::{ChannelId, MessageId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::machine::{has_fifth_rules, has_fourth_rules};
use crate::refusal::{Refusal, RefusalCode, RuleError, at_most};
use crate::rows::{self, Value};
use crate::view::{View, ViewExt, Write};

/// Checks a message that would start a call, by whichever route it comes.
pub(crate) fn check_start(view: &(impl View + ?Sized), sender: UserId, stream: &Stream, data: &str) -> Ruled<()> {
    let Some(record) = CallRecord::from_data(data) else { return Ok(()) };
    if !has_fourth_rules(view)? {
        return Ok(());
    }
    let calls_max = require_enabled(view, sender)?.calls_max;
    if stream.thread.is_some() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    if record != CallRecord::default() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let calls = OngoingCall::list(view, None)?;
    if calls.iter().any(|call| call.channel.0 == stream.channel.id) {
        return Err(RefusalCode::CallInProgress.into());
    }
    let (mut hosted, mut unanswered) = (0, 0);
    for call in calls.iter().filter(|call| call.site.is_none()) {
        let message = view.row::<rows::Message>(Key::Message(call.channel, call.row.seq))?;
        hosted += 1;
        unanswered += u32::from(call.row.answered_ms == 0 && message.is_some_and(|row| row.sender == sender.0));
    }
    for (count, max, unit) in
        [(hosted, calls_max, "calls"), (unanswered, limits::CALLS_UNANSWERED_MAX, "unanswered calls per user")]
    {
        if count >= max {
            return Err(Refusal { limit: Some((max.into(), unit)), ..RefusalCode::TooManyCalls.into() }.into());
        }
    }
    Ok(())
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &VoiceCallCommand) -> Ruled<Reply> {
    ctx.require_fourth_rules()?;
    let (channel, id, user) = (ChannelId(command.channel), MessageId(command.call), UserId(ctx.actor.user));
    match command.action.ok_or(RefusalCode::InvalidCommand)? {
        Action::Configure(new) => configure(ctx, new)?,
        Action::Join(()) => join(ctx, &admit(&ctx.changes, user, channel, id)?.0)?,
        Action::Decline(()) => decline(ctx, &admit(&ctx.changes, user, channel, id)?.0)?,
        Action::Remove(target) => {
            let (call, seat) = admit(&ctx.changes, user, channel, id)?;
            // A host cannot remove a moderator.
            let is_moderator = || admit(&ctx.changes, UserId(target), channel, id).map(|(_, seat)| seat.moderate());
            let may_as_host = has_fifth_rules(&ctx.changes)?
                && call.is_led_by(&ctx.changes, user, &seat)?
                && !call.is_direct(&ctx.changes)?
                && match is_moderator() {
                    Err(RuleError::Refused(_)) => true,
                    found => found?.is_err(),
                };
            if !may_as_host {
                seat.moderate()?;
            }
            remove(ctx, &call, UserId(target))?;
        }
        Action::Dismiss(()) => dismiss(ctx, channel, id)?,
        action @ (Action::Arrive(_)
        | Action::Depart(_)
        | Action::Appoint(_)
        | Action::Ring(_)
        | Action::Close(())
        | Action::SetRejoin(_)) => {
            meeting::run(ctx, (channel, id), action)?;
        }
        _ if !ctx.actor.is_system() => return Err(RefusalCode::Forbidden.into()),
        Action::Move(to) => {
            let call = OngoingCall::find(&ctx.changes, channel, id)?;
            if ctx.late_ms == 0 && call.row.generation == to.generation {
                let row = LiveCall { host: to.host, generation: to.generation + 1, ..(*call.row).clone() };
                ctx.changes.put(call.key(), row)?;
            }
        }
        Action::End(end) => {
            let call = OngoingCall::find(&ctx.changes, channel, id)?;
            // The losing side of a split sees an empty call while it goes on at the winner.
            let is_current = if ctx.late_ms == 0 {
                call.row.generation == end.generation
            } else {
                call.message(&ctx.changes)?.late_ms > 0
            };
            if is_current {
                let ended_ms =
                    end.empty_ms.filter(|_| call.row.answered_ms > 0).map(|ms| ctx.now_ms.saturating_sub(ms));
                let seconds = ended_ms.map(|ms| ms.saturating_sub(call.row.answered_ms) / 1_000);
                store(ctx, &call, &CallRecord { ended: true, seconds, ..call.record(&ctx.changes)? })?;
            }
        }
    }
    Ok(Reply::Done)
}

fn configure(ctx: &mut Context<'_>, new: CallSettings) -> Ruled<()> {
    ctx.require_admin()?;
    let old = settings(&ctx.changes)?;
    if old.version != new.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    at_most(new.calls_max, limits::VOICE_CALLS_MAX, "calls")?;
    at_most(new.participants_max, limits::CALL_PARTICIPANTS_MAX, "participants")?;
    ctx.changes.put(Key::CallSettings, CallSettings { version: old.version + 1, ..new })?;
    let [before, after] = [old, new].map(|CallSettings { version: _, enabled, calls_max, participants_max, allow_apps }| {
        Some(json!({ "enabled": enabled, "calls_max": calls_max, "participants_max": participants_max, "allow_apps": allow_apps }))
    });
    ctx.audit(Act { action: "calls.update", kind: "settings", target: 0, before, after });
    Ok(chat::settings::announce(ctx)?)
}

fn join(ctx: &mut Context<'_>, call: &OngoingCall) -> Ruled<()> {
    let (user, mut record) = (UserId(ctx.actor.user), call.record(&ctx.changes)?);
    if record.joined.contains(&user) || record.joined.len() >= limits::CALL_JOINED_MAX {
        return Ok(());
    }
    record.joined.push(user);
    record.declined.retain(|one| *one != user);
    if record.joined.len() == 2 {
        ctx.changes.put(call.key(), LiveCall { answered_ms: ctx.now_ms, ..(*call.row).clone() })?;
    }
    store(ctx, call, &record)
}

fn decline(ctx: &mut Context<'_>, call: &OngoingCall) -> Ruled<()> {
    let (user, mut record) = (UserId(ctx.actor.user), call.record(&ctx.changes)?);
    meeting::stop_ringing(ctx, call, user)?;
    if record.joined.contains(&user)
        || record.declined.contains(&user)
        || record.declined.len() >= limits::CALL_DECLINED_MAX
    {
        return Ok(());
    }
    // A starter who gives up before connecting cancels the call.
    let is_starter = call.message(&ctx.changes)?.sender == user.0;
    record.ended = call.is_direct(&ctx.changes)? || is_starter && record.joined.is_empty();
    record.declined.extend((!is_starter).then_some(user));
    store(ctx, call, &record)
}

fn remove(ctx: &mut Context<'_>, call: &OngoingCall, user: UserId) -> Ruled<()> {
    ctx.changes.get(&Key::Member(call.channel, user))?.ok_or(RefusalCode::UserNotFound)?;
    if call.row.removed.contains(&user.0) {
        return Ok(());
    }
    let mut row = (*call.row).clone();
    row.removed.push(user.0);
    at_most(row.removed.len(), limits::CALL_JOINED_MAX, "removed participants")?;
    ctx.changes.put(call.key(), row)?;
    let after = Some(json!({ "channel_id": call.channel.to_string(), "call_id": call.id.to_string() }));
    ctx.audit(Act { action: "call.remove_participant", kind: "user", target: user.0, before: None, after });
    Ok(())
}

/// The call's message stays as it is: the call may go on at its site.
fn dismiss(ctx: &mut Context<'_>, channel: ChannelId, id: MessageId) -> Ruled<()> {
    if !ctx.actor.is_system() {
        ctx.acting_seat(&*access::channel(&ctx.changes, channel)?)?.write()?;
        require_enabled(&ctx.changes, UserId(ctx.actor.user))?;
    }
    let Some(call) =
        OngoingCall::list(&ctx.changes, Some(channel))?.into_iter().find(|call| call.id == id && call.site.is_some())
    else {
        return Ok(());
    };
    forget(ctx, &call)?;
    announce(ctx, &call)
}

fn forget(ctx: &mut Context<'_>, call: &OngoingCall) -> Ruled<()> {
    if ctx.changes.get(&call.meeting_key())?.is_some() {
        ctx.changes.delete(call.meeting_key())?;
    }
    Ok(ctx.changes.delete(call.key())?)
}

/// Stores a record as a new version of its message.
pub(super) fn store(ctx: &mut Context<'_>, call: &OngoingCall, record: &CallRecord) -> Ruled<()> {
    let (place, old) = ((call.channel, call.row.seq), call.message(&ctx.changes)?);
    extras::set_data(ctx, place, &record.to_data())?;
    let row = rows::Message { edits: old.edits + 1, ..(*old).clone() };
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, place, &row)? });
    Ok(ctx.changes.put(Key::Message(place.0, place.1), row)?)
}

pub(super) fn announce(ctx: &mut Context<'_>, call: &OngoingCall) -> Ruled<()> {
    ctx.events.push(Event::CallUpdated { call: call.describe(&ctx.changes)? });
    Ok(())
}

/// Runs after each command, and updates the list of calls from the records that it wrote.
pub(crate) fn observe(ctx: &mut Context<'_>) -> Ruled<()> {
    let record = |value: &Option<Value>| {
        if let Some(Value::Extras(row)) = value { CallRecord::from_data(&row.data) } else { None }
    };
    let changed = |write: &Write| match write.key {
        Key::Extras(channel, seq) if record(&write.before) != record(&write.after) => {
            Some(((channel, seq), record(&write.before).unwrap_or_default()))
        }
        _ => None,
    };
    let places: Vec<_> = ctx.changes.writes().iter().filter_map(changed).collect();
    if places.is_empty() || !has_fourth_rules(&ctx.changes)? {
        return Ok(());
    }
    places.into_iter().try_for_each(|(place, before)| follow(ctx, place, &before))
}

fn follow(ctx: &mut Context<'_>, (channel, seq): (ChannelId, u64), before: &CallRecord) -> Ruled<()> {
    let is_live = of_message(&ctx.changes, (channel, seq))?.is_some_and(|record| !record.ended);
    if let Some(mut call) = OngoingCall::list(&ctx.changes, Some(channel))?.into_iter().find(|call| call.row.seq == seq)
    {
        if is_live {
            meeting::follow_rings(ctx, &mut call, before)?;
        } else {
            forget(ctx, &call)?;
        }
        return announce(ctx, &call);
    }
    let Some(message) = ctx.changes.row::<rows::Message>(Key::Message(channel, seq))? else { return Ok(()) };
    let mut call = OngoingCall::new(&ctx.changes, channel, message.id, LiveCall { seq, ..LiveCall::default() }.into())?;
    // A message that is restored, or whose data a bot has changed, has not passed `check_start`.
    let is_started = message.edits == 0 || message.late_ms > 0 || call.site.is_some();
    if !is_live
        || !is_started
        || message.is_imported()
        || crate::chat::history::merge::is_merged(&ctx.changes, &message)?
        || ctx.changes.get(&Key::Channel(channel))?.is_none()
        || call.is_abandoned(&ctx.changes, ctx.now_ms)?
    {
        return Ok(());
    }
    ctx.changes.put(call.key(), (*call.row).clone())?;
    meeting::follow_rings(ctx, &mut call, before)?;
    announce(ctx, &call)
}
