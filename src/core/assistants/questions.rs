//! Turns messages into questions, in the entry that creates them. Only a person's own message asks, so automatic replies never loop.

use std::sync::Arc;

use super::row::{CaseState, Question, QuestionKind};
use super::{accounts, cases, permitted, replies};
use crate::access::Seat;
use crate::chat::{Context, Ruled, active_user, apps, threads};
use crate::command::Command;
use crate::event::{Event, Message};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{AWAY_PAUSE_SECONDS, QUESTION_AGE_MS_MAX};
use crate::rows::{self, ChannelKind, Reference};
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt};

/// Questions that may wait for a model are kept apart, so that they never hold up the others.
#[derive(Clone, Copy, Debug)]
pub enum Lane {
    /// Away and keyword replies.
    Rules = 0,
    /// Assistants and desks.
    Model = 1,
}

impl Question {
    fn key(&self) -> Key {
        let by_rule = matches!(self.kind(), QuestionKind::Away | QuestionKind::Keyword);
        Key::Question(if by_rule { Lane::Rules } else { Lane::Model } as u16, self.id)
    }

    /// Its message, unless that is deleted.
    pub fn message(&self, view: &dyn View) -> Read<Option<Arc<rows::Message>>> {
        Ok(view.row::<rows::Message>(Key::Message(ChannelId(self.stream), self.seq))?.filter(|row| row.deleted_ms == 0))
    }

    /// Whether a reply may still be posted.
    pub fn is_answerable(&self, view: &dyn View) -> Read<bool> {
        let (id, responder) = (ChannelId(self.channel), UserId(self.responder));
        let found = view.row::<rows::Channel>(Key::Channel(id))?.zip(permitted(active_user(view, responder))?);
        let Some((channel, user)) = found else { return Ok(false) };
        let is_automatic = |state| matches!(state, CaseState::Automatic | CaseState::Closed);
        Ok(Seat::find(view, &channel, (responder, user.role()))?.edit().is_ok()
            && !apps::is_shut_out(view, user.id)?
            && self.message(view)?.is_some()
            && cases::get(view, id)?.is_none_or(|case| is_automatic(case.state())))
    }
}

/// An open question.
pub fn get(view: &dyn View, id: u64) -> Read<Option<Question>> {
    let find = |lane: Lane| view.row::<Question>(Key::Question(lane as u16, id));
    Ok(find(Lane::Model)?.or(find(Lane::Rules)?).map(|row| *row))
}

/// The oldest open questions of a lane.
pub fn open(view: &dyn View, lane: Lane, limit: usize) -> Read<Vec<Question>> {
    let range = Key::Question(lane as u16, 0)..=Key::Question(lane as u16, u64::MAX);
    Ok(view.rows::<Question>(range, Direction::Up, limit)?.iter().map(|(_, row)| **row).collect())
}

/// Changes with each new question. `None` until something that replies is set up: until then this is all that a send reads.
pub fn newest(view: &dyn View) -> Read<Option<u64>> {
    Ok(view.row::<Reference>(Key::NewestQuestion)?.map(|row| row.id))
}

pub(crate) fn enable(ctx: &mut Context<'_>) -> Read<()> {
    if newest(&ctx.changes)?.is_some() { Ok(()) } else { ctx.changes.put(Key::NewestQuestion, Reference { id: 0 }) }
}

pub(super) fn remove(ctx: &mut Context<'_>, id: u64) -> Read<()> {
    get(&ctx.changes, id)?.map_or(Ok(()), |question| ctx.changes.delete(question.key()))
}

/// Adds a question for each new message of this entry that something replies to.
pub(crate) fn collect(ctx: &mut Context<'_>, command: &Command) -> Ruled<()> {
    use Command as C;
    let sends = matches!(
        command,
        C::SendMessage(_) | C::SendAndCopy(_) | C::SendTranscript(_) | C::SendPlan(_) | C::Salvage(_) | C::Site(_)
    );
    if !sends || newest(&ctx.changes)?.is_none() {
        return Ok(());
    }
    let mut asked = Vec::new();
    for event in &ctx.events {
        if let Event::MessageCreated { message } = event
            && let Some(question) = of_message(&ctx.changes, message, ctx.now_ms)?
            && (!matches!(command, C::Site(_)) || ctx.now_ms < message.created_ms.saturating_add(QUESTION_AGE_MS_MAX))
            && sites::takeover::answers(&ctx.changes, &question, matches!(command, C::Site(_)))?
        {
            asked.push(question);
        }
    }
    for mut question in asked {
        if question.reply_stream == 0 {
            question.reply_stream = open_thread(ctx, &question)?.0;
        }
        ctx.changes.put(question.key(), question)?;
        ctx.changes.put(Key::NewestQuestion, Reference { id: question.id })?;
    }
    Ok(())
}

/// The thread takes the question's ID, so that it is the same when the question comes again from a diverged tail.
fn open_thread(ctx: &mut Context<'_>, question: &Question) -> Ruled<ChannelId> {
    let place = (ChannelId(question.stream), question.seq);
    if let Some(thread) = threads::of_message(&ctx.changes, place)? {
        return Ok(thread.id);
    }
    threads::create(ctx, place, question.id, question.id)
}

/// The question that a message asks. Its `reply_stream` is 0 if the reply needs a new thread.
fn of_message(view: &dyn View, message: &Message, now_ms: u64) -> Read<Option<Question>> {
    if message.automatic.is_some() && message.forwarded.is_none()
        || message.copy_of.is_some()
        || !message.added.is_empty()
    {
        return Ok(None);
    }
    let Some(channel) = view.row::<rows::Channel>(Key::Channel(message.heard_in()))? else { return Ok(None) };
    let Some((kind, responder)) = responder(view, &channel, message, now_ms)? else { return Ok(None) };
    let needs_thread =
        kind == QuestionKind::Assistant && channel.kind() != ChannelKind::Direct && message.root.is_none();
    let question = Question {
        id: message.id.0,
        kind: kind.into(),
        asker: message.sender_id.0,
        responder,
        channel: channel.id,
        stream: message.channel_id.0,
        seq: message.seq,
        reply_stream: if needs_thread { 0 } else { message.channel_id.0 },
        asked_ms: now_ms,
    };
    let asks = question.asker != responder
        && accounts::person(view, question.asker)?.is_some()
        && question.is_answerable(view)?
        && !(kind == QuestionKind::Away && replies::is_paused(view, &question, 0, AWAY_PAUSE_SECONDS, now_ms)?);
    Ok(asks.then_some(question))
}

fn responder(
    view: &dyn View,
    channel: &rows::Channel,
    message: &Message,
    now_ms: u64,
) -> Read<Option<(QuestionKind, u64)>> {
    if channel.kind() == ChannelKind::Direct {
        let Some(&other) = channel.direct.iter().find(|user| **user != message.sender_id.0) else { return Ok(None) };
        if accounts::get(view, other)?.is_some() {
            return Ok(Some((QuestionKind::Assistant, other)));
        }
        return Ok(replies::away(view, UserId(other), now_ms)?.map(|_| (QuestionKind::Away, other)));
    }
    if let Some(case) = cases::get(view, ChannelId(channel.id))? {
        return Ok((case.visitor == message.sender_id.0).then_some((QuestionKind::Desk, case.desk)));
    }
    for mention in &message.mentions {
        if accounts::get(view, mention.user_id.0)?.is_some() {
            return Ok(Some((QuestionKind::Assistant, mention.user_id.0)));
        }
    }
    Ok(replies::keywords(view, ChannelId(channel.id))?.map(|row| (QuestionKind::Keyword, row.sender)))
}
