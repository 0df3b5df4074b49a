//! What a help desk says without a model: replies to courtesies, and the offer of a hand-over. Only the visitor calls the staff.

mod intent;
mod phrases;

use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_core::assistants::commands::{Action, Answer, Dismiss};
use holdfast_core::assistants::row::{AnswerEnd, AutomaticKind, Case, CaseState, Question, QuestionKind};
use holdfast_core::assistants::scope::Scope;
use holdfast_core::assistants::{accounts, cases};
use holdfast_core::chat::extras;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::machine::has_fourth_rules;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use holdfast_services::gossip::Message;
use holdfast_services::realtime::{AnswerPart, AnswerState};

use crate::answering::{empty_part, fixed_answer};
use crate::language::Language;
use crate::limits::CASE_RECENT_MESSAGES;
use crate::{Assistants, rules};
use intent::Intent;

type Numbered = (u64, Arc<rows::Message>);

/// What the desk has asked the visitor last.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pending {
    Nothing,
    Offer,
    /// An answer ended with a question of its own.
    FollowUp,
}

/// Whether a text only greets or thanks. "Yes" and "ok" may answer a question.
pub(crate) fn is_courtesy(text: &str) -> bool {
    matches!(intent::classify(text), Intent::Greeting | Intent::Thanks | Intent::Farewell | Intent::Noted)
}

/// The messages before `seq`, newest first.
fn recent(view: &dyn View, stream: ChannelId, seq: u64) -> Result<Vec<Numbered>, ViewError> {
    let range = Key::Message(stream, 0)..=Key::Message(stream, seq.saturating_sub(1));
    let rows = view.rows::<rows::Message>(range, Direction::Down, CASE_RECENT_MESSAGES)?;
    Ok(rows.into_iter().filter(|(_, row)| row.deleted_ms == 0).map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// The visitor's last message. A courtesy, a yes or a bare request for a person counts only if there is no other.
pub(crate) fn last_question(view: &dyn View, id: ChannelId, case: &Case) -> Result<Option<Numbered>, ViewError> {
    let asked = recent(view, id, u64::MAX)?.into_iter().filter(|(_, row)| row.sender == case.visitor);
    Ok(asked.min_by_key(|(_, row)| intent::classify(&row.body) != Intent::Question))
}

fn pending(view: &dyn View, case: &Case, stream: ChannelId, before: u64) -> Result<Pending, ViewError> {
    let last = recent(view, stream, before)?
        .into_iter()
        .find(|(_, row)| row.sender != case.visitor || intent::classify(&row.body) == Intent::Question)
        .filter(|(_, row)| {
            row.sender == case.desk && case.state() == CaseState::Automatic && row.created_ms >= case.since_ms
        });
    let Some((seq, row)) = last else { return Ok(Pending::Nothing) };
    let mark = extras::of_message(view, (stream, seq))?.and_then(|row| row.automatic.clone()).unwrap_or_default();
    let without_citations = row.body.trim_end_matches(|c: char| c.is_ascii_digit() || "[], *".contains(c));
    Ok(if mark.code == cases::OFFER_CODE {
        Pending::Offer
    } else if mark.kind() == AutomaticKind::Ai && without_citations.ends_with(['?', '？']) {
        Pending::FollowUp
    } else {
        Pending::Nothing
    })
}

/// Whether a "yes" from the visitor would hand the case over now.
pub(crate) fn is_offering(view: &dyn View, id: ChannelId, case: &Case) -> Result<bool, ViewError> {
    Ok(case.state() == CaseState::Automatic && pending(view, case, id, u64::MAX)? == Pending::Offer)
}

/// Ends a question with its fixed reply. Returns whether it has one.
pub(crate) async fn try_fixed_reply(service: &Assistants, question: Question) -> Result<bool, ApiError> {
    let Some(action) = service.app.look(move |app| fixed_reply(app.node.projection(), &question)).await? else {
        return Ok(false);
    };
    service.propose_patiently(action).await?;
    // A client may have listed the question, and no message may follow.
    let (asker, part) = (UserId(question.asker), AnswerPart { state: AnswerState::Ended, ..empty_part(&question) });
    service.app.gossip.tell(|| Message::AnswerPart(asker, part.clone()));
    service.deliver_part(asker, part);
    Ok(true)
}

/// How a visitor's message ends, unless it needs the knowledge. The way to a person depends neither on the model nor on the right to use it.
fn fixed_reply(view: &dyn View, question: &Question) -> Result<Option<Action>, ApiError> {
    let (stream, message) = (ChannelId(question.stream), question.message(view)?.unwrap_or_default());
    let case = cases::get(view, ChannelId(question.channel))?.unwrap_or_default();
    let (intent, pending) = (intent::classify(&message.body), pending(view, &case, stream, question.seq)?);
    let is_offered = pending == Pending::Offer;
    if is_offered && matches!(intent, Intent::Yes | Intent::Okay) || intent::asks_for_person(&message.body) {
        let answer = Answer { hand_over: true, ..fixed_answer(question, AutomaticKind::Keyword, "") };
        return Ok(Some(Action::Answer(answer)));
    }
    if Scope::of_question(view, question).is_ok()
        && let Some(answer) = rules::keyword_answer(view, question, &accounts::desk(view, question.responder)?.rules)?
    {
        return Ok(Some(Action::Answer(answer)));
    }
    let has_files = view.get(&Key::Files(stream, question.seq))?.is_some();
    let has_more = view
        .row::<rows::Message>(Key::Message(stream, question.seq + 1))?
        .is_some_and(|row| row.sender == case.visitor);
    let silence = Some(Action::Dismiss(Dismiss { questions: vec![question.id] }));
    let (english, chinese) = match intent {
        _ if has_files => return Ok(None),
        Intent::No | Intent::Decline | Intent::Thanks if is_offered => (
            "All right. Ask another question, or type \"talk to a person\" at any time.",
            "好的。您可以继续提问，也可以随时输入“转人工”。",
        ),
        Intent::Question | Intent::Person | Intent::Yes | Intent::No => return Ok(None),
        Intent::Okay if pending == Pending::FollowUp => return Ok(None),
        Intent::Okay | Intent::Noted | Intent::Decline => return Ok(silence),
        _ if has_more => return Ok(silence),
        Intent::Greeting => ("Hello. How can we help?", "您好，请问有什么可以帮您？"),
        // A reply would reopen the case.
        _ if case.state() == CaseState::Closed => return Ok(silence),
        Intent::Thanks => ("You are welcome.", "不客气。"),
        Intent::Farewell => ("Goodbye.", "再见。"),
    };
    let reply = Language::of_question(view, question).pick(english, chinese);
    Ok(Some(Action::Answer(fixed_answer(question, AutomaticKind::Greeting, reply))))
}

/// Adds the offer of a hand-over to a desk's answer that cites nothing, which includes every failure.
pub(crate) fn with_offer(view: &dyn View, question: &Question, mut answer: Answer) -> Answer {
    let cites = answer.automatic.sources.iter().any(|source| source.number > 0);
    if question.kind() != QuestionKind::Desk || cites || answer.automatic.end() == AnswerEnd::Stopped {
        return answer;
    }
    // During a rolling upgrade, older nodes cannot apply an offer.
    if !has_fourth_rules(view).unwrap_or(false) {
        return Answer { hand_over: true, ..answer };
    }
    let language = Language::of_question(view, question);
    if answer.body.is_empty() {
        answer.body.push_str(language.pick("No answer was found.", "没有找到相关内容。"));
    }
    let offer = language.pick(
        "Would you like to talk to a person? Reply \"yes\", or ask another question.",
        "需要转人工吗？请回复“是”，或继续提问。",
    );
    Answer { offer: offer.to_owned(), ..answer }
}
