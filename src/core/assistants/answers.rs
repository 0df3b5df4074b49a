//! The one command that ends a question.

use super::commands::Answer;
use super::post::{self, Post};
use super::row::{Automatic, AutomaticKind, Question, QuestionKind};
use super::scope::Scope;
use super::{cases, questions, replies, require, usage};
use crate::chat::messages::SentRings;
use crate::chat::{Context, Ruled, threads};
use crate::ids::{ChannelId, UserId, earlier_id};
use crate::limits::MESSAGE_BYTES_MAX;
use crate::refusal::RefusalCode;
use crate::rows::{Extras, LastSent};
use crate::sites::name::{hash, hash_numbers};

pub(super) fn apply(ctx: &mut Context<'_>, rings: &mut SentRings, answer: &Answer) -> Ruled<()> {
    let question = questions::get(&ctx.changes, answer.automatic.question)?;
    // The second answer from a diverged tail is dropped, but its use is audited.
    require(question.is_some() || ctx.late_ms > 0, RefusalCode::QuestionNotFound)?;
    require(answer.body.len() <= MESSAGE_BYTES_MAX, RefusalCode::MessageTooLong)?;
    require(answer.offer.is_empty() || !answer.hand_over, RefusalCode::InvalidCommand)?;
    answer.usage.iter().try_for_each(|used| usage::record(ctx, used))?;
    let Some(question) = question else { return Ok(()) };
    questions::remove(ctx, question.id)?;
    if !question.is_answerable(&ctx.changes)?
        || replies::is_paused(&ctx.changes, &question, answer.rule, answer.pause_seconds, ctx.now_ms)?
    {
        return Ok(());
    }
    if !answer.automatic.sources.is_empty() {
        Scope::of_question(&ctx.changes, &question)?.require(&ctx.changes, &answer.automatic.sources)?;
    }
    if answer.pause_seconds > 0 {
        ctx.changes.put(replies::pause_key(&question, answer.rule), LastSent { at_ms: ctx.now_ms })?;
    }
    if !answer.body.is_empty() {
        reply(ctx, rings, &question, answer)?;
    }
    if question.kind() == QuestionKind::Desk {
        cases::answered(ctx, rings, ChannelId(question.channel), answer.hand_over)?;
    }
    Ok(())
}

fn reply(ctx: &mut Context<'_>, rings: &mut SentRings, question: &Question, answer: &Answer) -> Ruled<()> {
    let (stream, asked) = (ChannelId(question.reply_stream), question.message(&ctx.changes)?.unwrap_or_default());
    let quotes = answer.automatic.kind() == AutomaticKind::Keyword && question.kind() == QuestionKind::Keyword;
    let post = Post {
        id: if answer.hand_over || !answer.offer.is_empty() { earlier_id(ctx.id, 1) } else { ctx.id },
        stream,
        sender: UserId(question.responder),
        // After a takeover a page sends its question again, with the same client ID.
        cause: hash_numbers([question.asker, hash(&asked.client_id)]),
        body: answer.body.clone(),
        extras: Extras {
            quote: if quotes { question.seq } else { 0 },
            automatic: Some(Box::new(answer.automatic.clone())),
            ..Extras::default()
        },
    };
    if question.reply_stream != question.stream {
        threads::call(ctx, (stream, UserId(question.asker)), 1)?;
    }
    let (sender, cause) = (post.sender, hash_numbers([post.cause, 1]));
    post::append(ctx, rings, post)?;
    if answer.offer.is_empty() {
        return Ok(());
    }
    let mark =
        Automatic { kind: AutomaticKind::Greeting.into(), code: cases::OFFER_CODE.to_owned(), ..Automatic::default() };
    let extras = Extras { automatic: Some(Box::new(mark)), ..Extras::default() };
    post::append(ctx, rings, Post { id: ctx.id, stream, sender, cause, body: answer.offer.clone(), extras })
}
