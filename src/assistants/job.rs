//! One request of a user to the model: admission, the queue, prompts, and the checked result. Its work may be dropped at any moment.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use futures_util::future::BoxFuture;
use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_core::assistants::commands::{AiUse, UseKind};
use holdfast_core::assistants::row::{AnswerEnd, Automatic, Source};
use holdfast_core::assistants::scope::Scope;
use holdfast_core::assistants::{settings, usage};
use holdfast_core::limits::MESSAGE_BYTES_MAX;
use holdfast_services::realtime::AnswerState;
use holdfast_store::node::ProposeError;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::failure::{Failure, refusal, too_long};
use crate::language::Language;
use crate::limits::{OVERLOAD_PAUSES, PIECES_MAX, RIGHTS_CHECK};
use crate::model::Client;
use crate::model::stream::Completion;
use crate::omission::{self, Omission};
use crate::progress::AiLine;
use crate::prompt::Prompt;
use crate::queue::Ticket;
use crate::sanitise::addresses::Allowed;
use crate::sanitise::{Sanitised, marks};
use crate::{Assistants, sanitise};

/// Builds a prompt of at most so many estimated tokens from the current state. `None`: its input does not fit.
pub(crate) type Build = Arc<dyn Fn(&App, &Scope, usize) -> Result<Option<Prompt>, ApiError> + Send + Sync>;

type Draft = watch::Sender<AiLine>;

pub(crate) struct Job {
    pub(crate) service: Assistants,
    pub(crate) scope: Scope,
    /// The whole text so far.
    pub(crate) draft: Draft,
    /// Of the notes on what was left out.
    pub(crate) language: Language,
    /// Replaces the connection's model unless empty.
    model: String,
    ticket: Ticket,
    sent: Mutex<Sent>,
    omissions: Mutex<Vec<Omission>>,
    /// The budget of later prompts, once one has overflowed.
    reduced_budget: Mutex<Option<usize>>,
}

/// What the model was given, and what it cost.
#[derive(Clone, Default)]
struct Sent {
    sources: Vec<Source>,
    excerpts: Vec<u32>,
    /// Of the latest prompt.
    is_abridged: bool,
    addresses: Allowed,
    usage: AiUse,
}

/// The answer to one prompt.
pub(crate) struct Reply {
    pub(crate) text: String,
    pub(crate) end: AnswerEnd,
    /// [`Prompt::next`].
    pub(crate) next: usize,
}

pub(crate) struct Outcome {
    /// Empty after a failure.
    pub(crate) text: String,
    pub(crate) mark: Automatic,
    /// `None`: nothing was sent to the model.
    pub(crate) usage: Option<AiUse>,
}

fn chat_client(service: &Assistants) -> Result<Client, ApiError> {
    let server =
        settings::get(service.view())?.active_chat().cloned().ok_or_else(|| refusal(StatusCode::CONFLICT, "ai_off"))?;
    Ok(Client::new(service, server)?)
}

impl Job {
    pub(crate) fn admit(service: &Assistants, scope: Scope, kind: UseKind, model: &str) -> Result<Self, ApiError> {
        let (view, user) = (service.view(), scope.asker());
        chat_client(service)?;
        if !service.app.node.accepting() {
            return Err(ProposeError::DiskFull.into());
        }
        let ticket = service.shared.queue.enter(
            user,
            usage::remaining(view, user, now_ms())?,
            settings::get(view)?.concurrency,
        )?;
        let usage = AiUse { kind: kind.into(), user: user.0, channel: scope.channel().0, ..AiUse::default() };
        let sent = Mutex::new(Sent { usage, ..Sent::default() });
        Ok(Self {
            service: service.clone(),
            scope,
            draft: Draft::default(),
            language: Language::of_user(view, user)?,
            model: model.to_owned(),
            ticket,
            sent,
            omissions: Mutex::default(),
            reduced_budget: Mutex::default(),
        })
    }

    /// Runs `work` in its turn, until it ends, `stop` resolves or the rights are lost.
    pub(crate) async fn run(
        &self,
        asked_ms: u64,
        work: BoxFuture<'_, Result<AnswerEnd, Failure>>,
        stop: BoxFuture<'_, ()>,
    ) -> Outcome {
        let in_turn = async {
            self.ticket.turn(Duration::from_millis(now_ms().saturating_sub(asked_ms))).await?;
            self.check().await?;
            self.draft.send_modify(|line| line.state = AnswerState::Thinking);
            work.await
        };
        let watching = async {
            loop {
                tokio::time::sleep(RIGHTS_CHECK).await;
                self.check().await?;
            }
        };
        let ended = tokio::select! {
            ended = in_turn => ended,
            lost = watching => lost,
            () = stop => Ok(AnswerEnd::Stopped),
        };
        self.outcome(self.check().await.and(ended))
    }

    async fn check(&self) -> Result<(), Failure> {
        chat_client(&self.service)?;
        let (scope, sources) = (self.scope.clone(), self.sent.lock().sources.clone());
        if sources.is_empty() {
            return Ok(scope.require(self.service.view(), &[])?);
        }
        Ok(self.service.app.look(move |app| Ok(scope.require(app.node.projection(), &sources)?)).await?)
    }

    pub(crate) fn omit(&self, new: impl IntoIterator<Item = Omission>) {
        let mut all = self.omissions.lock();
        let new: Vec<_> = new.into_iter().filter(|omission| !all.contains(omission)).collect();
        all.extend(new);
    }

    pub(crate) fn omissions(&self) -> Vec<Omission> {
        self.omissions.lock().clone()
    }

    /// The omissions in the user's language.
    pub(crate) fn omission_sentences(&self) -> Vec<String> {
        self.omissions.lock().iter().map(|omission| omission.sentence(self.language)).collect()
    }

    /// Shows that so many of so many bytes have been read.
    pub(crate) fn show_progress(&self, read: Option<(usize, usize)>) {
        self.draft.send_modify(|line| line.read_percent = read.map(|(done, all)| (done * 100 / all) as u8));
    }

    /// Between two pieces, so that a long input delays others by one request at most.
    pub(crate) async fn yield_turn(&self) {
        self.ticket.yield_turn().await;
    }

    /// Appends the answer to one prompt to the draft. After an overflow the prompt is halved once. `None`: the input does not fit.
    pub(crate) async fn complete(&self, build: Build) -> Result<Option<Reply>, Failure> {
        self.complete_into(&self.draft, build).await
    }

    /// Returns the answer to a prompt without showing it to the user.
    pub(crate) async fn complete_hidden(&self, build: Build) -> Result<Option<Reply>, Failure> {
        let reply = self.complete_into(&Draft::default(), build).await;
        // It is no output for the user, so it must not make a failure count against the quota.
        let usage = &mut self.sent.lock().usage;
        usage.prompt_tokens = usage.prompt_tokens.saturating_add(std::mem::take(&mut usage.completion_tokens));
        reply
    }

    async fn complete_into(&self, draft: &Draft, build: Build) -> Result<Option<Reply>, Failure> {
        let (mut client, shared) = (chat_client(&self.service)?, &self.service.shared);
        if !self.model.is_empty() {
            client.server.model.clone_from(&self.model);
        }
        let (before, written) = (self.sent.lock().clone(), draft.borrow().text.clone());
        if before.usage.kind() == UseKind::Answer {
            client.text_bytes_max = MESSAGE_BYTES_MAX;
        }
        let usual = shared.calibration.budget(&client.server.model, client.prompt_tokens());
        let (mut budget, mut is_halved) = (self.reduced_budget.lock().unwrap_or(usual).min(usual), false);
        // A first request fails at once. After it, a failure would discard work.
        let mut pauses = OVERLOAD_PAUSES.into_iter().filter(|_| !before.sources.is_empty());
        loop {
            let (build, scope, earlier) = (build.clone(), self.scope.clone(), before.sources.clone());
            let checked = move |app: &App| {
                // Notes repeat the sources of earlier prompts.
                scope.require(app.node.projection(), &earlier)?;
                let Some(prompt) = build(app, &scope, budget)? else { return Ok(None) };
                scope.require(app.node.projection(), &prompt.sources)?;
                Ok(Some(prompt))
            };
            let Some(prompt) = self.service.app.look(checked).await? else { return Ok(None) };
            let reply = self.send(&client, &prompt, &before, draft).await;
            if !is_halved && reply.as_ref().is_err_and(Failure::is_overflow) {
                (budget, is_halved) = (budget.min(prompt.tokens()) / 2, true);
                *self.reduced_budget.lock() = Some(budget);
                let mut sent = self.sent.lock();
                *sent = Sent { usage: sent.usage.clone(), ..before.clone() };
                draft.send_modify(|line| (line.text, line.state) = (written.clone(), AnswerState::Thinking));
                continue;
            }
            if reply.as_ref().is_err_and(|failure| failure.code == "model_overloaded")
                && let Some(pause) = pauses.next()
            {
                draft.send_modify(|line| (line.text, line.state) = (written.clone(), AnswerState::Thinking));
                tokio::time::sleep(pause).await;
                continue;
            }
            *shared.chat_failure.lock() = reply.as_ref().err().map(Failure::redacted);
            return reply
                .map(Some)
                .inspect_err(|failure| tracing::warn!(code = failure.code, "a request to the model failed"));
        }
    }

    /// Sends an input of this length in pieces. `piece` builds the one that starts at a position.
    pub(crate) async fn complete_pieces(
        &self,
        length: usize,
        piece: &(dyn Fn(usize) -> Build + Sync),
    ) -> Result<AnswerEnd, Failure> {
        let (mut from, mut is_cut) = (0, false);
        for _ in 0..PIECES_MAX {
            let reply = self.complete(piece(from)).await?.ok_or_else(too_long)?;
            (from, is_cut) = (reply.next, is_cut || reply.end == AnswerEnd::Cut);
            if from >= length {
                return Ok(if is_cut { AnswerEnd::Cut } else { AnswerEnd::Done });
            }
            self.show_progress(Some((from, length)));
            self.yield_turn().await;
        }
        self.omit([Omission::ReadingLimit { percent: from * 100 / length, files: Vec::new() }]);
        Ok(AnswerEnd::Cut)
    }

    async fn send(&self, client: &Client, prompt: &Prompt, before: &Sent, draft: &Draft) -> Result<Reply, Failure> {
        let (mut sent, mut written) = (before.clone(), draft.borrow().text.trim_end().to_owned());
        written.extend((!written.is_empty()).then_some(prompt.separator));
        sent.sources.extend(prompt.sources.iter().filter(|source| !before.sources.contains(source)));
        sent.excerpts.extend(&prompt.excerpts);
        sent.is_abridged = prompt.is_abridged;
        sent.addresses.merge(&prompt.addresses);
        sent.usage.model.clone_from(&client.server.model);
        *self.sent.lock() = sent;
        let mut progress = |so_far: &Completion| {
            let usage = &mut self.sent.lock().usage;
            usage.prompt_tokens = before.usage.prompt_tokens.saturating_add(so_far.prompt_tokens);
            usage.completion_tokens = before.usage.completion_tokens.saturating_add(so_far.completion_tokens());
            let text = [&written, so_far.text()].concat();
            draft.send_if_modified(|line| {
                line.state = if text.is_empty() { AnswerState::Thinking } else { AnswerState::Writing };
                std::mem::replace(&mut line.text, text) != line.text
            });
        };
        let completion = client.complete(prompt, client.answer_tokens(), &mut progress).await?;
        self.service.shared.calibration.learn(&client.server.model, prompt.tokens(), completion.prompt_tokens);
        Ok(Reply {
            text: completion.require_text()?.to_owned(),
            end: completion.end.unwrap_or_default(),
            next: prompt.next,
        })
    }

    /// The body of an answer's message, and whether the answer had to be cut to fit.
    fn message_body(&self, raw: &str, allowed: &Allowed) -> (Sanitised, bool) {
        let (sentences, mut end) = (self.omission_sentences(), raw.len());
        loop {
            let checked = sanitise::sanitise(&omission::annotate(&raw[..end], &sentences), allowed);
            if checked.text.len() <= MESSAGE_BYTES_MAX {
                return (checked, end < raw.len());
            }
            end = raw.floor_char_boundary(end * MESSAGE_BYTES_MAX / checked.text.len());
        }
    }

    pub(crate) fn outcome(&self, ended: Result<AnswerEnd, Failure>) -> Outcome {
        let Sent { mut sources, mut excerpts, is_abridged, addresses, mut usage } = self.sent.lock().clone();
        let is_counted = |source: &&Source| source.number > 0 || usage.kind() == UseKind::Translation;
        usage.sources = sources.iter().filter(is_counted).map(|source| source.id).collect::<BTreeSet<_>>().len() as u32;
        usage.source_streams = Vec::from_iter(sources.iter().map(|source| source.stream).collect::<BTreeSet<_>>());
        let numbers: BTreeSet<u32> = sources.iter().map(|source| source.number).filter(|number| *number > 0).collect();
        let (end, code, raw) = match ended {
            Ok(end) => (end, String::new(), self.draft.borrow().text.clone()),
            Err(failure) => (AnswerEnd::Failed, failure.code, String::new()),
        };
        let cited_in =
            |text: &str| BTreeSet::from_iter(marks::find(text, &numbers).into_iter().flat_map(|mark| mark.1));
        let cited = cited_in(&raw);
        excerpts.retain(|number| cited.contains(number));
        self.omit((!excerpts.is_empty()).then_some(Omission::Excerpts(excerpts)));
        self.omit(is_abridged.then_some(Omission::PreviousExchange));
        let (checked, is_cut) = match usage.kind() {
            UseKind::Answer => self.message_body(&raw, &addresses),
            UseKind::Suggestion | UseKind::Translation => {
                (sanitise::sanitise(&sanitise::defang_mentions(&raw), &addresses), false)
            }
            UseKind::Summary | UseKind::Mcp => (sanitise::sanitise(&raw, &addresses), false),
        };
        let (end, cited) = if is_cut { (AnswerEnd::Cut, cited_in(&checked.text)) } else { (end, cited) };
        sources.iter_mut().filter(|source| !cited.contains(&source.number)).for_each(|source| source.number = 0);
        let mut seen = BTreeSet::new();
        sources.retain(|one| !raw.is_empty() && seen.insert((one.stream, one.id, one.edited_ms, one.file, one.number)));
        (usage.end, usage.code) = (end.into(), code.clone());
        let (model, links) = (usage.model.clone(), Vec::from_iter(checked.links));
        let mark = Automatic { model, end: end.into(), code, sources, links, ..Automatic::default() };
        Outcome { text: checked.text, mark, usage: Some(usage).filter(|usage| !usage.model.is_empty()) }
    }
}
