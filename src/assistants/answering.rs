//! Answers one question to an assistant or a desk, and ends it with one record.

use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_core::assistants::commands::{Action, AiUse, Answer, Dismiss, UseKind};
use holdfast_core::assistants::row::{AnswerEnd, Assistant, Automatic, AutomaticKind, Question, Source};
use holdfast_core::assistants::scope::Scope;
use holdfast_core::assistants::{accounts, settings};
use holdfast_core::chat::senders;
use holdfast_core::ids::{ChannelId, MessageId, UserId};
use holdfast_core::refusal::RefusalCode;
use holdfast_services::gossip::{Message, Typing};
use holdfast_services::realtime::{AnswerPart, AnswerState};
use holdfast_store::node::ProposeError;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use crate::failure::{Failure, sentence};
use crate::job::{Job, Outcome};
use crate::language::Language;
use crate::limits::{PASSAGES, RIGHTS_CHECK, SOURCE_CHARS_MAX, TYPING_INTERVAL};
use crate::progress::{AiLine, Parts};
use crate::retrieval::{self, Query};
use crate::{Assistants, desk, prompt, reading};

pub(crate) fn fixed_answer(question: &Question, kind: AutomaticKind, body: &str) -> Answer {
    let automatic = Automatic { kind: kind.into(), question: question.id, ..Automatic::default() };
    Answer { stream: question.reply_stream, body: body.to_owned(), automatic, ..Answer::default() }
}

/// The part of a question that has not begun.
pub(crate) fn empty_part(question: &Question) -> AnswerPart {
    let (question_id, channel_id, sender_id) =
        (MessageId(question.id), ChannelId(question.reply_stream), UserId(question.responder));
    AnswerPart { question_id, channel_id, sender_id, ..AnswerPart::default() }
}

/// Queues a question to an assistant. A desk first tries its rules, which need no turn.
pub(crate) fn admit(service: &Assistants, question: &Question) -> Result<Option<Job>, ApiError> {
    let assistant = accounts::get(service.view(), question.responder)?.filter(|row| row.desk.is_none());
    assistant
        .map(|row| Job::admit(service, Scope::of_question(service.view(), question)?, UseKind::Answer, &row.model))
        .transpose()
}

/// If the answer cannot be logged, the question stays open and is tried again.
pub(crate) async fn answer(
    service: Assistants,
    question: Question,
    admitted: Result<Option<Job>, ApiError>,
    stop: CancellationToken,
) {
    let deposed = async {
        while service.app.node.leads() {
            sleep(RIGHTS_CHECK).await;
        }
    };
    let outcome = tokio::select! {
        outcome = Box::pin(async { try_answer(&service, &question, admitted?, &stop).await }) => outcome,
        () = deposed => return,
        () = service.app.stopping.cancelled() => return,
    };
    if let Err(error) = outcome
        && (error.is_refusal() || error.code() == "internal")
        && fail(&service, &question, error.code())
            .await
            .is_err_and(|error| error.is_refusal() && error.code() != RefusalCode::QuestionNotFound.as_str())
    {
        drop(service.propose(Action::Dismiss(Dismiss { questions: vec![question.id] })).await);
    }
}

async fn try_answer(
    service: &Assistants,
    question: &Question,
    job: Option<Job>,
    stop: &CancellationToken,
) -> Result<(), ApiError> {
    let view = service.view();
    let responder = accounts::get(view, question.responder)?.unwrap_or_default();
    if let Some(job) = job {
        return ask_model(job, question, &responder, stop).await;
    }
    if desk::try_fixed_reply(service, *question).await? {
        return Ok(());
    }
    let asked = *question;
    let (scope, desk) = (Scope::of_question(view, question)?, accounts::desk(view, responder.id)?);
    let answer = if let Some(assistant) = accounts::of_desk(view, &desk)?
        && settings::get(view)?.active_chat().is_some()
    {
        return ask_model(Job::admit(service, scope, UseKind::Answer, &assistant.model)?, question, &assistant, stop)
            .await;
    } else {
        let query = Query::of(service, (ChannelId(question.stream), question.seq)).await?;
        service.app.look(move |app| quote_passages(app, &asked, &scope, &query)).await?
    };
    Ok(service.propose_patiently(Action::Answer(answer)).await?)
}

fn quote_passages(app: &App, question: &Question, scope: &Scope, query: &Query) -> Result<Answer, ApiError> {
    let (view, hits) = (app.node.projection(), query.find(app, scope, PASSAGES)?);
    let heading = Language::of_question(view, question).pick("These may help:", "以下内容可能有帮助：");
    let mut answer = fixed_answer(question, AutomaticKind::Passages, if hits.is_empty() { "" } else { heading });
    for (number, hit) in (1..).zip(&hits) {
        let quoted = format!("{:.SOURCE_CHARS_MAX$}", hit.text);
        let lines: Vec<_> = quoted.lines().filter(|line| !line.trim().is_empty()).collect();
        answer.body.push_str(&format!("\n\n> {} [{number}]", lines.join("\n> ")));
        answer.automatic.sources.push(Source { number, ..retrieval::source_of(view, hit)? });
    }
    answer.usage = settings::get(view)?.embeddings.as_ref().filter(|_| query.embedding.is_some()).map(|server| AiUse {
        user: question.asker,
        model: server.model.clone(),
        ..AiUse::default()
    });
    Ok(desk::with_offer(view, question, answer))
}

async fn ask_model(
    mut job: Job,
    question: &Question,
    assistant: &Assistant,
    stop: &CancellationToken,
) -> Result<(), ApiError> {
    job.language = Language::of_question(job.service.view(), question);
    let service = &job.service;
    let name = prompt::escape(&senders::name(service.view(), UserId(question.responder))?);
    let role = format!("You are {name}, an assistant in a team chat.\n\n{}", assistant.instructions);
    let work = reading::answer(&job, (ChannelId(question.stream), question.seq), role);
    let (asker, attempt) = (UserId(question.asker), now_ms().to_string());
    let publish = |AiLine { state, offset, text, read_percent, .. }| {
        let part = AnswerPart { attempt: attempt.clone(), state, offset, text, read_percent, ..empty_part(question) };
        service.app.gossip.tell(|| Message::AnswerPart(asker, part.clone()));
        service.deliver_part(asker, part);
    };
    let streaming = async {
        let mut parts = Parts::new(job.draft.subscribe());
        while let Some(line) = parts.next().await {
            publish(line);
        }
    };
    let until_stopped = async {
        stop.run_until_cancelled(futures_util::future::join(streaming, show_typing(&job, question))).await;
    };
    let outcome = job.run(question.asked_ms, Box::pin(work), Box::pin(until_stopped)).await;
    if !service.app.node.leads() {
        // The new leader answers, and audits the question once.
        return Ok(());
    }
    let usage = outcome.usage.clone();
    let mut logged = log(service, question, outcome).await;
    if let Err(ProposeError::Refused(refusal)) = &logged {
        logged = match usage.filter(|_| refusal.code == RefusalCode::QuestionNotFound) {
            Some(usage) => service.propose_patiently(Action::RecordUse(usage)).await,
            None => log(service, question, job.outcome(Err(Failure::new(refusal.code.as_str())))).await,
        };
    }
    if matches!(logged, Ok(()) | Err(ProposeError::Refused(_))) {
        publish(AiLine { state: AnswerState::Ended, ..AiLine::default() });
    }
    Ok(logged?)
}

async fn show_typing(job: &Job, question: &Question) {
    let typing = Typing {
        channel: ChannelId(question.channel),
        stream: ChannelId(question.reply_stream),
        user: UserId(question.responder),
    };
    drop(job.draft.subscribe().wait_for(|line| line.state != AnswerState::Queued).await);
    loop {
        job.service.app.hub.typing(typing, &job.service.app.gossip);
        sleep(TYPING_INTERVAL).await;
    }
}

pub(crate) async fn fail(service: &Assistants, question: &Question, code: &str) -> Result<(), ApiError> {
    end_without_text(service, question, AnswerEnd::Failed, code).await
}

pub(crate) async fn end_without_text(
    service: &Assistants,
    question: &Question,
    end: AnswerEnd,
    code: &str,
) -> Result<(), ApiError> {
    let mark = Automatic { end: end.into(), code: code.to_owned(), ..Automatic::default() };
    Ok(log(service, question, Outcome { text: String::new(), mark, usage: None }).await?)
}

async fn log(
    service: &Assistants,
    question: &Question,
    Outcome { text, mark, usage }: Outcome,
) -> Result<(), ProposeError> {
    let language = Language::of_question(service.view(), question);
    let body = match mark.end() {
        _ if !text.trim().is_empty() => &text,
        AnswerEnd::Failed => sentence(&mark.code, language),
        AnswerEnd::Stopped => language.pick("Stopped.", "已停止。"),
        AnswerEnd::Done | AnswerEnd::Cut => sentence("model_empty", language),
    };
    let automatic = Automatic { question: question.id, ..mark };
    let answer = Answer { automatic, usage, ..fixed_answer(question, AutomaticKind::Ai, body) };
    service.propose_patiently(Action::Answer(desk::with_offer(service.view(), question, answer))).await
}
