//! Messages that somebody has reported, and what became of them.
//!
//! - Everybody who reads a message may report it. Administrators decide, and the managers of its channel; never its author.
//! - Whoever reports shows this one message to those who decide, also where they are not in the conversation. Its text is kept until then.
//! - The author never learns who reported it. Whoever did learns that it was looked at.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Reply, Ruled, marks, messages, suspensions};
use crate::access::{self, Seat, channel};
use crate::audit::{self, Act};
use crate::command::{Actor, CloseReport, DecideReport, ReportMessage};
use crate::event::{Audience, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{self, ChannelKind, MemberRole, ReportReason, Role};
use crate::view::{Direction, View, ViewError, ViewExt};

/// Reports a message. Once is enough.
pub(crate) fn report(ctx: &mut Context<'_>, command: &ReportMessage) -> Ruled<Reply> {
    let place = (ChannelId(command.channel), command.seq);
    let (message, stream) = marks::message(ctx, place, Seat::read)?;
    let user = UserId(ctx.actor.user);
    let reason = ReportReason::try_from(command.reason).map_err(|_| RefusalCode::InvalidCommand)?;
    at_most(command.text.chars().count(), limits::REPORT_TEXT_CHARS_MAX, "characters")?;
    if message.sender == user.0 {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let own = of_reporter(&ctx.changes, user)?;
    if own.iter().any(|row| row.message == message.id && row.decided_ms == 0) {
        return Ok(Reply::Done);
    }
    if own.len() >= limits::REPORTS_PER_PERSON_MAX {
        return Err(RefusalCode::TooManyReports.into());
    }
    let row = rows::Report {
        id: ctx.id,
        stream: command.channel,
        seq: command.seq,
        channel: stream.channel.id,
        message: message.id,
        author: message.sender,
        reporter: user.0,
        reason: reason.into(),
        text: command.text.clone(),
        body: message.body.clone(),
        created_ms: ctx.now_ms,
        ..rows::Report::default()
    };
    ctx.changes.put(Key::OpenReport(ctx.id), rows::Reference { id: row.channel })?;
    ctx.changes.put(Key::OwnReport(user, ctx.id), rows::Reference { id: row.message })?;
    // Without who it was: the author may be one of those who read the trail.
    let after = Some(audit::report(&row));
    ctx.audit_of(
        &Actor::system(),
        Act { action: "report.create", kind: "message", target: row.message, before: None, after },
    );
    ctx.changes.put(Key::Report(ctx.id), row)?;
    tell_deciders(ctx, ChannelId(stream.channel.id))?;
    Ok(Reply::Done)
}

/// Those who decide have something else to look at than before.
pub(crate) fn tell_deciders(ctx: &mut Context<'_>, id: ChannelId) -> Ruled<()> {
    ctx.events.push(Event::ModerationChanged { audience: Audience::Admins });
    for user in access::managers(&ctx.changes, id)? {
        ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    }
    Ok(())
}

/// Whether somebody decides about a report.
///
/// # Errors
/// A failing state.
pub fn may_decide(
    view: &(impl View + ?Sized),
    (user, role): (UserId, Role),
    row: &rows::Report,
) -> Result<bool, ViewError> {
    if row.author == user.0 {
        return Ok(false);
    }
    let seat = view.row::<rows::Member>(Key::Member(ChannelId(row.channel), user))?;
    Ok(role >= Role::Admin || seat.is_some_and(|row| row.role() == MemberRole::Manager))
}

/// Decides what follows from a report, and from all others of the same message.
pub(crate) fn decide(ctx: &mut Context<'_>, command: DecideReport) -> Ruled<Reply> {
    let acting = ctx.acting_user()?;
    let row = ctx.changes.row::<rows::Report>(Key::Report(command.report))?.ok_or(RefusalCode::ReportNotFound)?;
    if !may_decide(&ctx.changes, (UserId(acting.id), acting.role()), &row)? {
        return Err(RefusalCode::ReportNotFound.into());
    }
    if row.decided_ms > 0 {
        return Err(RefusalCode::ReportDecided.into());
    }
    let channel = channel(&ctx.changes, ChannelId(row.channel))?;
    let deleted = command.delete && delete(ctx, &channel, &row)?;
    let suspended =
        if command.suspend_seconds > 0 { suspend(ctx, &channel, (&row, command.suspend_seconds))? } else { 0 };
    let done = rows::Report {
        decided_ms: ctx.now_ms,
        decider: acting.id,
        deleted,
        suspended_until_ms: suspended,
        ..rows::Report::default()
    };
    for other in open(&ctx.changes)?.iter().filter(|other| other.message == row.message) {
        let told = rows::Report { body: String::new(), ..merged(other, &done) };
        ctx.changes.delete(Key::OpenReport(other.id))?;
        ctx.changes.put(Key::Report(other.id), told)?;
        ctx.events.push(Event::ModerationChanged { audience: Audience::User(UserId(other.reporter)) });
    }
    let after = Some(audit::report(&merged(&row, &done)));
    ctx.audit(Act { action: "report.decide", kind: "message", target: row.message, before: None, after });
    tell_deciders(ctx, ChannelId(row.channel))?;
    Ok(Reply::Done)
}

/// A report with what was decided.
fn merged(row: &rows::Report, done: &rows::Report) -> rows::Report {
    rows::Report {
        decided_ms: done.decided_ms,
        decider: done.decider,
        deleted: done.deleted,
        suspended_until_ms: done.suspended_until_ms,
        ..row.clone()
    }
}

/// Deletes the reported message, if it is still there.
fn delete(ctx: &mut Context<'_>, channel: &rows::Channel, row: &rows::Report) -> Ruled<bool> {
    let place = (ChannelId(row.stream), row.seq);
    let message = ctx.changes.row::<rows::Message>(Key::Message(place.0, place.1))?;
    let Some(message) = message.filter(|message| message.deleted_ms == 0) else { return Ok(false) };
    if channel.archived {
        return Err(RefusalCode::ChannelArchived.into());
    }
    messages::take_away(ctx, place, &message)?;
    Ok(true)
}

/// Keeps the author out of the channel for a time. Gives until when.
fn suspend(ctx: &mut Context<'_>, channel: &rows::Channel, (row, seconds): (&rows::Report, u64)) -> Ruled<u64> {
    if channel.kind() == ChannelKind::Direct || channel.is_group() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let author = UserId(row.author);
    at_most(seconds, limits::SUSPENSION_SECONDS_MAX, "seconds")?;
    if ctx.changes.get(&Key::User(author))?.is_none() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    if ctx.has_third_rules()? && !suspensions::applies_to(&ctx.changes, channel, author)? {
        return Ok(0);
    }
    Ok(suspensions::keep_out(ctx, channel, (author, seconds))?.map_or(0, |kept| kept.until_ms))
}

/// Whoever reported a message has seen what became of it.
pub(crate) fn close(ctx: &mut Context<'_>, command: CloseReport) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    let key = Key::OwnReport(user, command.report);
    let row = ctx.changes.row::<rows::Report>(Key::Report(command.report))?;
    if ctx.changes.get(&key)?.is_none() || row.is_none_or(|row| row.decided_ms == 0) {
        return Err(RefusalCode::ReportNotFound.into());
    }
    ctx.changes.delete(key)?;
    ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    Ok(Reply::Done)
}

/// The reports that nobody has decided, the oldest first.
///
/// # Errors
/// A failing state.
pub fn open(view: &(impl View + ?Sized)) -> Result<Vec<Arc<rows::Report>>, ViewError> {
    let mut found = Vec::new();
    for (key, _) in view.scan(Key::OpenReport(0)..=Key::OpenReport(u64::MAX), Direction::Up, usize::MAX)? {
        let Key::OpenReport(id) = key else { continue };
        found.extend(view.row::<rows::Report>(Key::Report(id))?);
    }
    Ok(found)
}

/// What somebody has reported, without what it knows the answer to.
///
/// # Errors
/// A failing state.
pub fn of_reporter(view: &(impl View + ?Sized), user: UserId) -> Result<Vec<Arc<rows::Report>>, ViewError> {
    let mut found = Vec::new();
    for (key, _) in view.scan(Key::OwnReport(user, 0)..=Key::OwnReport(user, u64::MAX), Direction::Up, usize::MAX)? {
        let Key::OwnReport(_, id) = key else { continue };
        found.extend(view.row::<rows::Report>(Key::Report(id))?);
    }
    Ok(found)
}
