//! Summaries, translations and suggested replies: streamed to the caller alone, audited, and never stored.

use std::convert::Infallible;

use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use holdfast_api::extract::{Authed, Json, Params, Place};
use holdfast_api::message_id::ExpectedMessage;
use holdfast_api::{ApiError, Problem};
use holdfast_base::clock::now_ms;
use holdfast_core::assistants::commands::{Action, UseKind};
use holdfast_core::assistants::row::{AnswerEnd, AutomaticKind, Source};
use holdfast_core::assistants::scope::Scope;
use holdfast_core::assistants::{accounts, cases};
use holdfast_core::chat::extras;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::MESSAGE_BYTES_MAX;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::messages::calls;
use holdfast_services::realtime::AnswerState;
use serde::Deserialize;
use utoipa::ToSchema;

use super::forms;
use crate::failure::{Failure, sentence};
use crate::job::{Job, Outcome};
use crate::language::Language;
use crate::progress::{AiLine, AiResult, Parts};
use crate::summary::Summary;
use crate::translation::Translation;
use crate::{Assistants, citations, reading, retrieval};

/// What to summarise.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SummaryRequest {
    /// A channel or a thread.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// By default the read mark of a channel, and the start of a thread.
    after_seq: Option<u64>,
    /// The user's by default.
    language: Option<Language>,
}

/// What to translate: a message or a draft.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TranslationRequest {
    #[schema(value_type = String)]
    channel_id: ChannelId,
    seq: Option<u64>,
    text: Option<String>,
    /// The target. By default the language that the text is not in.
    language: Option<Language>,
}

enum Task {
    Summary(Summary, Language),
    Translation(Translation, Option<Language>, Option<Source>),
    Suggestion { question: retrieval::Place, role: String, desk: u64 },
}

impl Task {
    async fn write(&self, job: &Job) -> Result<AnswerEnd, Failure> {
        match self {
            Self::Summary(summary, language) => summary.write(job, *language).await,
            Self::Translation(translation, language, source) => translation.write(job, *language, *source).await,
            Self::Suggestion { question, role, .. } => reading::answer(job, *question, role.clone()).await,
        }
    }

    fn last_line(&self, job: &Job, Outcome { mut text, mut mark, .. }: Outcome) -> Result<AiLine, ApiError> {
        let (view, asker, mut covered, mut author) = (job.service.view(), job.scope.asker(), None, 0);
        match self {
            _ if mark.end() == AnswerEnd::Failed => {}
            Self::Summary(summary, _) => covered = Some(summary.coverage),
            Self::Translation(translation, ..) => {
                (text, mark.links) = (translation.restore(&text), translation.links.clone())
            }
            Self::Suggestion { desk, .. } => author = *desk,
        }
        let (end, language) = (mark.end(), Language::of_user(view, asker)?);
        let code = Some(mark.code).filter(|code| !code.is_empty());
        let (detail, citations) = (
            code.as_ref().map(|code| sentence(code, language)),
            citations::resolve(&job.service.app, &text, &mark.sources, asker, author)?,
        );
        let omissions = if end == AnswerEnd::Failed { Vec::new() } else { job.omission_sentences() };
        Ok(AiLine {
            state: AnswerState::Ended,
            offset: 0,
            text,
            read_percent: None,
            result: Some(AiResult { end, code, detail, citations, links: mark.links, omissions, covered }),
        })
    }
}

/// The task outlives the request, so that a use is audited even if the client hangs up.
fn respond(job: Job, task: Task) -> Response {
    let lines = futures_util::stream::unfold(Parts::new(job.draft.subscribe()), |mut parts| async {
        let line = serde_json::to_string(&parts.next().await?).ok()? + "\n";
        Some((Ok::<_, Infallible>(line), parts))
    });
    tokio::spawn(async move {
        let stop = async {
            job.service.app.stopping.run_until_cancelled(job.draft.closed()).await;
        };
        let outcome = job.run(now_ms(), Box::pin(task.write(&job)), Box::pin(stop)).await;
        if let Some(usage) = outcome.usage.clone()
            && job.service.propose_patiently(Action::RecordUse(usage)).await.is_err()
        {
            return tracing::warn!(
                user = job.scope.asker().0,
                "a use of the model could not be written to the audit log"
            );
        }
        if outcome.mark.end() != AnswerEnd::Stopped {
            drop(
                job.service.app.clone().look(move |_| Ok(job.draft.send_replace(task.last_line(&job, outcome)?))).await,
            );
        }
    });
    // The second header keeps nginx from buffering.
    ([("content-type", "application/x-ndjson"), ("x-accel-buffering", "no")], Body::from_stream(lines)).into_response()
}

/// Summarise unread messages or a thread. The read mark stays.
#[utoipa::path(post, path = "/ai/summary", tag = "assistants", request_body = SummaryRequest, security(("bearer" = [])),
    responses((status = 200, body = AiLine, content_type = "application/x-ndjson"), (status = "4XX", body = Problem)))]
pub(super) async fn summarise(
    State(service): State<Assistants>,
    user: Authed,
    Json(body): Json<SummaryRequest>,
) -> Result<Response, ApiError> {
    let (view, stream, reader) = (service.view(), body.channel_id, user.id());
    let job = Job::admit(&service, Scope::of_conversation(view, user.id(), stream, 0)?, UseKind::Summary, "")?;
    let read_seq = view.row::<rows::Membership>(Key::Membership(user.id(), stream))?.map_or(0, |row| row.read_seq);
    let summary = service
        .app
        .look(move |app| Summary::select(app.node.projection(), reader, stream, body.after_seq.unwrap_or(read_seq)))
        .await?;
    let summary = summary.ok_or_else(|| {
        ApiError::new(StatusCode::CONFLICT, "nothing_to_summarise", "There are no messages to summarise.")
    })?;
    Ok(respond(job, Task::Summary(summary, body.language.unwrap_or(Language::of_user(view, user.id())?))))
}

/// Translate a message or a draft between Chinese and English.
#[utoipa::path(post, path = "/ai/translation", tag = "assistants", request_body = TranslationRequest,
    params(ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = AiLine, content_type = "application/x-ndjson"), (status = "4XX", body = Problem)))]
pub(super) async fn translate(
    State(service): State<Assistants>,
    user: Authed,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<TranslationRequest>,
) -> Result<Response, ApiError> {
    let (view, channel) = (service.view(), body.channel_id);
    let scope = Scope::of_conversation(view, user.id(), channel, 0)?;
    let (mentions, source, text) = match (body.seq, body.text) {
        (Some(seq), None) => {
            expected.check(&service.app, &user, (channel, seq))?;
            let row = retrieval::message(view, (channel, seq))?;
            (
                extras::of_message(view, (channel, seq))?.and_then(|row| row.calls.clone()),
                Some(Source::of(channel, seq, &row)),
                row.body.clone(),
            )
        }
        (None, Some(text)) if text.len() > MESSAGE_BYTES_MAX => {
            return Err(Refusal::from(RefusalCode::MessageTooLong).into());
        }
        (None, Some(text)) => (
            calls(
                &service.app.names,
                &service.app.node,
                Text { channel, writer: Some(user.id()), body: &text, chosen: &[] },
            ),
            None,
            text,
        ),
        _ => return Err(forms::invalid("text", "expected either seq or text")),
    };
    if text.trim().is_empty() {
        return Err(Refusal::from(RefusalCode::MessageEmpty).into());
    }
    let rows::Calls { people, departments, .. } = mentions.unwrap_or_default();
    let names = people.into_iter().map(|one| one.name).chain(departments.into_iter().map(|one| one.name));
    let mut translation =
        Translation::mask(&text, &Vec::from_iter(names.chain(["所有人".to_owned(), "在线".to_owned()])));
    if let Some(seq) = body.seq.filter(|seq| !retrieval::is_written_by_person(view, (channel, *seq))) {
        // Translating an answer must not turn the addresses in its code into links.
        let mark = extras::of_message(view, (channel, seq))?.and_then(|row| row.automatic.clone()).unwrap_or_default();
        translation.links.retain(|url| mark.kind() != AutomaticKind::Ai || mark.links.contains(url));
    }
    Ok(respond(
        Job::admit(&service, scope, UseKind::Translation, "")?,
        Task::Translation(translation, body.language, source),
    ))
}

/// Suggest a reply to the visitor's last message, for the assignee.
#[utoipa::path(post, path = "/cases/{channel_id}/suggestion", tag = "assistants", security(("bearer" = [])),
    params(("channel_id" = String, Path)),
    responses((status = 200, body = AiLine, content_type = "application/x-ndjson"), (status = "4XX", body = Problem)))]
pub(super) async fn suggest(
    State(service): State<Assistants>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<Response, ApiError> {
    let view = service.view();
    let case = Some(cases::visible(view, id, user.id())?)
        .filter(|case| case.assignee == user.id().0)
        .ok_or_else(ApiError::forbidden)?;
    let assistant = accounts::of_desk(view, &accounts::desk(view, case.desk)?)?
        .ok_or(Refusal::from(RefusalCode::AssistantNotFound))?;
    let (seq, _) = crate::desk::last_question(view, id, &case)?.ok_or(Refusal::from(RefusalCode::MessageNotFound))?;
    let job = Job::admit(
        &service,
        Scope::of_conversation(view, user.id(), id, case.desk)?,
        UseKind::Suggestion,
        &assistant.model,
    )?;
    let role = format!(
        "You draft a reply that a member of help desk staff will send to a visitor.\n\n{}",
        assistant.instructions
    );
    Ok(respond(job, Task::Suggestion { question: (id, seq), role, desk: case.desk }))
}
