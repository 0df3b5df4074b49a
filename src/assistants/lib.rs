//! Assistants, help desks, automatic replies and the MCP endpoint. The rules are in `holdfast_core::assistants`; `DESIGN.md` has the design.
//!
//! Chat never waits for anything here, and no text of a message or an answer goes to the server's log.

mod answering;
mod citations;
mod control_tokens;
mod desk;
mod embedding;
mod failure;
mod history;
mod job;
mod language;
mod limits;
mod material;
mod mcp;
mod model;
mod omission;
mod progress;
mod prompt;
mod queue;
mod reading;
mod references;
mod retrieval;
pub mod routes;
mod rules;
mod sanitise;
mod summary;
mod tables;
mod translation;
mod worker;

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_api::App;
use holdfast_core::assistants::commands::Action;
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::ids::UserId;
use holdfast_services::realtime::{AnswerPart, AnswerState};
use holdfast_store::node::ProposeError;
use holdfast_store::projection::Projection;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use failure::Failure;

/// The service. Clones share it.
#[derive(Clone)]
pub struct Assistants {
    app: App,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    queue: Arc<queue::Queue>,
    calibration: model::tokens::Calibration,
    quirks: Arc<model::quirks::KnownQuirks>,
    /// An assistant or desk was created. Until the first one, questions are looked for less often.
    created: tokio::sync::Notify,
    /// The questions that this node is answering.
    answering: Mutex<HashMap<u64, CancellationToken>>,
    /// The text so far of each open question, on every node.
    drafts: Mutex<HashMap<u64, AnswerPart>>,
    chat_failure: Mutex<Option<Failure>>,
    embedding_failure: Mutex<Option<Failure>>,
    tests: model::check::Runs,
}

impl AsRef<App> for Assistants {
    fn as_ref(&self) -> &App {
        &self.app
    }
}

impl Assistants {
    /// A service that is idle until [`Self::run`].
    #[must_use]
    pub fn new(app: App) -> Self {
        Self { app, shared: Arc::default() }
    }

    /// Answers questions while this node leads, and keeps its embeddings current. Never returns.
    pub async fn run(&self) {
        tokio::join!(worker::dispatch(self), worker::reply_by_rules(self), embedding::keep_current(self));
    }

    /// Passes a part of an answer to the asker's sessions on this node.
    pub fn deliver_part(&self, asker: UserId, part: AnswerPart) {
        let mut drafts = self.shared.drafts.lock();
        if part.state == AnswerState::Ended {
            drafts.remove(&part.question_id.0);
        } else {
            progress::apply(drafts.entry(part.question_id.0).or_default(), &part);
        }
        self.app.hub.answer_part(asker, part);
    }

    /// Stops an answer, if this node is writing it.
    pub fn stop_answer(&self, question: u64) {
        self.shared.answering.lock().get(&question).inspect(|stop| stop.cancel());
    }

    fn view(&self) -> &Projection {
        self.app.node.projection()
    }

    async fn propose(&self, action: Action) -> Result<(), ProposeError> {
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(action.into()) };
        self.app.node.propose(&envelope).await?.outcome.map(drop).map_err(ProposeError::Refused)
    }

    /// Like [`Self::propose`], but waits out a full queue or an election: the model's work is expensive to repeat.
    async fn propose_patiently(&self, action: Action) -> Result<(), ProposeError> {
        for _ in 1..limits::PROPOSE_TRIES {
            match self.propose(action.clone()).await {
                Err(ProposeError::Busy | ProposeError::NotActive) => tokio::time::sleep(limits::RECHECK).await,
                outcome => return outcome,
            }
        }
        self.propose(action).await
    }
}
