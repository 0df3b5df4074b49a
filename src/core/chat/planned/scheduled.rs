//! Scheduled messages with files, a quote, mentions or a request to confirm: creating, changing and sending them.
//!
//! - While it waits, a scheduled message refers to its files and they count towards its author's quota.
//! - One entry sends the message and removes the plan, so a timer, "Send now" and a deletion cannot overtake each other.

use std::sync::Arc;

use bytes::Bytes;

use super::{announce, check_time, insert, remove, shown};
use crate::access::stream;
use crate::chat::messages::{self, SentRings};
use crate::chat::{Context, Reply, Ruled, copies, extras, files};
use crate::command::{FilePlace, ScheduleMessage, SendMessage, SendPlan, UpdatePlan};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows::{self, PlanContent};
use crate::view::{View, ViewError, ViewExt};

/// The client ID of the message that a plan becomes. Sent on both sides of a fork, it is still one message.
#[must_use]
pub fn client_id(plan: u64) -> Bytes {
    Bytes::from([&plan.to_be_bytes()[..], CLIENT_ID_SUFFIX].concat())
}

pub(crate) const CLIENT_ID_SUFFIX: &[u8] = b"planned!";

/// What a scheduled message has beside its text; `None`: nothing, and it was never edited.
///
/// # Errors
/// A failing state.
pub fn content(view: &(impl View + ?Sized), user: UserId, plan: u64) -> Result<Option<Arc<PlanContent>>, ViewError> {
    view.row::<PlanContent>(Key::PlanContent(user, plan))
}

/// Schedules a message. One that arrives late is kept whatever has changed: if it cannot be sent, its author gets it back.
pub(crate) fn create(ctx: &mut Context<'_>, command: &ScheduleMessage) -> Ruled<Reply> {
    let (user, channel) = (UserId(ctx.actor.user), ChannelId(command.channel));
    let content = PlanContent { edits: 0, ..command.content.clone().unwrap_or_default() };
    if ctx.late_ms == 0 {
        ctx.acting_user()?;
        check_write(ctx, channel)?;
        check(ctx, channel, &command.body, &content)?;
        files::check(&ctx.changes, user, &content.files)?;
    }
    hold(ctx, user, ctx.id, content)?;
    let (body, at_ms) = (command.body.clone(), command.at_ms);
    insert(ctx, rows::Planned { channel: channel.0, body, at_ms, ..rows::Planned::default() })
}

fn check(ctx: &Context<'_>, channel: ChannelId, body: &str, content: &PlanContent) -> Ruled<()> {
    if body.trim().is_empty() && content.files.is_empty() {
        return Err(RefusalCode::MessageEmpty.into());
    }
    if body.len() > limits::MESSAGE_BYTES_MAX {
        return Err(RefusalCode::MessageTooLong.into());
    }
    if content.also_to_channel && stream(&ctx.changes, channel)?.thread.is_none() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    match &content.extras {
        Some(beside) if beside.forwarded.is_some() => Err(RefusalCode::InvalidCommand.into()),
        Some(beside) => extras::check(&ctx.changes, channel, beside),
        None => Ok(()),
    }
}

pub(crate) fn hold(ctx: &mut Context<'_>, user: UserId, plan: u64, content: PlanContent) -> Ruled<()> {
    if !content.files.is_empty() {
        content.files.iter().try_for_each(|file| files::refer(ctx, file))?;
        files::use_more(ctx, user.0, &content.files)?;
    }
    Ok(ctx.changes.put(Key::PlanContent(user, plan), content)?)
}

/// Removes a plan's content and its claim on the files.
pub(crate) fn release(ctx: &mut Context<'_>, user: UserId, plan: u64) -> Ruled<()> {
    let Some(content) = content(&ctx.changes, user, plan)? else { return Ok(()) };
    if !content.files.is_empty() {
        content.files.iter().try_for_each(|file| files::let_go(ctx, file))?;
        files::use_less(ctx, user.0, &content.files)?;
    }
    Ok(ctx.changes.delete(Key::PlanContent(user, plan))?)
}

/// Edits a scheduled message, or gives it or a reminder a new time. With a new time, what was due or refused waits again.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdatePlan) -> Ruled<Reply> {
    let (user, plan) = (UserId(ctx.acting_user()?.id), command.plan);
    let key = Key::Planned(user, plan);
    let mut row = (*ctx.changes.row::<rows::Planned>(key)?.ok_or(RefusalCode::PlanNotFound)?).clone();
    if let Some(wanted) = &command.content {
        if row.seq > 0 {
            return Err(RefusalCode::InvalidCommand.into());
        }
        let current = shown(&ctx.changes, user, plan, &row)?;
        if current.version != command.version {
            return Err(Refusal::stale(Current::Planned(current)).into());
        }
        replace_content(ctx, ChannelId(row.channel), command, wanted.clone())?;
        row.body.clone_from(&command.body);
    }
    if let Some(at_ms) = command.at_ms {
        check_time(ctx, at_ms)?;
        if row.seq == 0 {
            check_write(ctx, ChannelId(row.channel))?;
        }
        if !row.due {
            ctx.changes.delete(Key::DueAt(row.at_ms, plan))?;
        }
        ctx.changes.put(Key::DueAt(at_ms, plan), rows::Reference { id: user.0 })?;
        row = rows::Planned { at_ms, due: false, refused: String::new(), ..row };
    }
    let planned = announce(ctx, user, plan, &row)?;
    ctx.changes.put(key, row)?;
    Ok(Reply::Planned(planned))
}

fn replace_content(ctx: &mut Context<'_>, channel: ChannelId, command: &UpdatePlan, mut new: PlanContent) -> Ruled<()> {
    let user = UserId(ctx.actor.user);
    let old = content(&ctx.changes, user, command.plan)?.unwrap_or_default();
    // An edit keeps the quote or drops it. The stored number counts: after a fork, the editor may have seen another.
    if let Some(beside) = new.extras.as_mut().filter(|beside| beside.quote > 0) {
        beside.quote = old.extras.as_ref().map_or(0, |stored| stored.quote);
    }
    check(ctx, channel, &command.body, &new)?;
    release(ctx, user, command.plan)?;
    // An author who is above the quota can still change the text and remove files.
    if new.files.len() > old.files.len() || new.files.iter().any(|file| !old.files.contains(file)) {
        files::check(&ctx.changes, user, &new.files)?;
    }
    hold(ctx, user, command.plan, PlanContent { edits: old.edits + 1, ..new })
}

/// Sends a scheduled message and removes its plan. Asked again, it finds the message.
pub(crate) fn send(ctx: &mut Context<'_>, rings: &mut SentRings, command: &SendPlan) -> Ruled<Reply> {
    let (user, plan) = (UserId(ctx.actor.user), command.plan);
    let message = SendMessage { channel: command.channel, client_id: client_id(plan), ..SendMessage::default() };
    let Some(row) = ctx.changes.row::<rows::Planned>(Key::Planned(user, plan))? else {
        if rings.ring(&ctx.changes, user)?.find(&ctx.changes, &message.client_id)?.is_none() {
            return Err(RefusalCode::PlanNotFound.into());
        }
        return messages::send(ctx, rings, &message);
    };
    if row.seq > 0 || row.channel != command.channel {
        return Err(RefusalCode::InvalidCommand.into());
    }
    if command.due_ms.is_some_and(|due_ms| row.due || row.at_ms != due_ms) {
        return Err(RefusalCode::PlanTimeInvalid.into());
    }
    if crate::chat::apps::is_shut_out(&ctx.changes, user.0)? {
        return Err(RefusalCode::UserDisabled.into());
    }
    let PlanContent { files, extras, also_to_channel, .. } = match content(&ctx.changes, user, plan)? {
        Some(content) => (*content).clone(),
        None => {
            let extras = command.calls.clone().map(|calls| rows::Extras { calls: Some(calls), ..Default::default() });
            PlanContent { extras, ..PlanContent::default() }
        }
    };
    // First, or the files would count twice. A refusal below undoes it.
    remove(ctx, user, plan, &row)?;
    let live_quote = |quote| if crate::retention::floor::is_expired_reference(quote) { 0 } else { quote };
    let extras = extras.map(|extras| rows::Extras { quote: live_quote(extras.quote), ..extras });
    let message = SendMessage { body: row.body.clone(), files, extras, ..message };
    let unread = unread_marks(ctx, user, ChannelId(row.channel))?;
    let reply =
        if also_to_channel { copies::send(ctx, rings, &message) } else { messages::send(ctx, rings, &message) }?;
    // Sending moves the sender's read marks, but the author of a scheduled message is not there to read.
    if let Some((key, row)) = unread.channel {
        ctx.changes.put(key, (*row).clone())?;
    }
    if let Some((key, row)) = unread.thread {
        ctx.changes.put(key, (*row).clone())?;
    }
    Ok(reply)
}

/// The rows with a user's read marks in a stream and in its channel, where something is unread.
struct UnreadMarks {
    channel: Option<(Key, Arc<rows::Membership>)>,
    thread: Option<(Key, Arc<rows::Following>)>,
}

fn unread_marks(ctx: &Context<'_>, user: UserId, id: ChannelId) -> Ruled<UnreadMarks> {
    let view = &ctx.changes;
    let channel = view.row::<rows::Thread>(Key::Thread(id))?.map_or(id, |thread| ChannelId(thread.channel));
    let last_seq =
        |id| view.row::<rows::ChannelHead>(Key::ChannelHead(id)).map(|head| head.map_or(0, |head| head.last_seq));
    let (in_channel, in_thread) = (last_seq(channel)?, last_seq(id)?);
    let (member, follower) = (Key::Membership(user, channel), Key::Following(user, id));
    Ok(UnreadMarks {
        channel: view.row::<rows::Membership>(member)?.filter(|row| row.read_seq < in_channel).map(|row| (member, row)),
        thread: view
            .row::<rows::Following>(follower)?
            .filter(|row| row.read_seq < in_thread)
            .map(|row| (follower, row)),
    })
}

/// Takes a stored file off a scheduled message, for an admin. Returns whether it had the file.
pub(crate) fn remove_file(ctx: &mut Context<'_>, place: &FilePlace) -> Ruled<bool> {
    let (user, plan) = (UserId(place.of), place.seq);
    let row = ctx.changes.row::<rows::Planned>(Key::Planned(user, plan))?;
    let (Some(row), Some(old)) = (row, content(&ctx.changes, user, plan)?) else { return Ok(false) };
    let files: Vec<rows::File> = old.files.iter().filter(|file| file.hash != place.hash).cloned().collect();
    if files.len() == old.files.len() {
        return Ok(false);
    }
    release(ctx, user, plan)?;
    hold(ctx, user, plan, PlanContent { files, edits: old.edits + 1, ..(*old).clone() })?;
    announce(ctx, user, plan, &row)?;
    Ok(true)
}

fn check_write(ctx: &Context<'_>, id: ChannelId) -> Ruled<()> {
    let stream = stream(&ctx.changes, id)?;
    crate::chat::announcements::check_write(&ctx.changes, &stream, ctx.acting_seat(&stream.channel)?)
}
