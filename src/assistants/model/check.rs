//! The admin's connection test. It sends only fixed texts, and runs in the background because a slow model takes minutes.

use std::collections::VecDeque;
use std::time::Instant;

use parking_lot::Mutex;
use serde::Serialize;
use tokio::sync::watch;
use utoipa::ToSchema;

use super::Client;
use super::stream::ReasoningForm;
use crate::failure::Failure;
use crate::limits::TEST_RUNS_MAX;
use crate::prompt::Prompt;

/// Ten tokens for common tokenisers.
const FILLER: &str = "People often write about their work during the morning. ";
const FILLER_TOKENS: usize = 10;
/// Left for the instruction and the chat template.
const TEMPLATE_TOKENS: usize = 100;
const SYSTEM: &str = "Answer in one short sentence.";

/// A connection test.
#[derive(Clone, Default, Serialize, ToSchema)]
pub(crate) struct ModelTest {
    done: bool,
    /// The finished steps.
    steps: Vec<ModelTestStep>,
}

/// What a step tries.
#[derive(Clone, Copy, Default, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ModelTestStepName)]
enum Name {
    #[default]
    Models,
    English,
    Chinese,
    /// A prompt of the full size.
    Context,
    Embeddings,
}

/// One step of a connection test.
#[derive(Clone, Default, Serialize, ToSchema)]
struct ModelTestStep {
    name: Name,
    failure: Option<Failure>,
    /// The start of the answer.
    text: Option<String>,
    first_token_ms: Option<u64>,
    tokens_per_second: Option<f64>,
    reasoning: Option<ReasoningForm>,
    /// Null if the server does not report usage: a cut prompt then goes unnoticed.
    prompt_tokens: Option<u32>,
    dimensions: Option<usize>,
}

#[derive(Default)]
pub(crate) struct Runs(Mutex<VecDeque<(u64, watch::Receiver<ModelTest>)>>);

impl Runs {
    /// The state of a run, which starts if its ID is new.
    pub(crate) fn poll(&self, id: u64, chat: Option<Client>, embeddings: Option<Client>) -> ModelTest {
        let mut runs = self.0.lock();
        if let Some((_, known)) = runs.iter().find(|(known, _)| *known == id) {
            return known.borrow().clone();
        }
        let (report, receiver) = watch::channel(ModelTest::default());
        runs.push_front((id, receiver));
        runs.truncate(TEST_RUNS_MAX);
        tokio::spawn(async move {
            let all = async {
                run(chat, &[Name::Models, Name::English, Name::Chinese, Name::Context], &report).await;
                run(embeddings, &[Name::Embeddings], &report).await;
            };
            tokio::select! {
                () = all => report.send_modify(|test| test.done = true),
                () = report.closed() => {}
            }
        });
        ModelTest::default()
    }
}

async fn run(client: Option<Client>, names: &[Name], report: &watch::Sender<ModelTest>) {
    let Some(client) = client else { return };
    client.quirks.clear();
    for &name in names {
        let mut step = ModelTestStep { name, ..ModelTestStep::default() };
        let outcome = match name {
            Name::Models => match client.models().await {
                // Some servers have no list. If the URL is wrong, the next step says so.
                Err(failure)
                    if matches!(
                        &*failure.code,
                        "model_wrong_path" | "model_not_found" | "model_protocol" | "model_error"
                    ) =>
                {
                    continue;
                }
                listed => listed.map(drop),
            },
            Name::English => ask(&client, "What is the capital of France?", &mut step).await,
            Name::Chinese => ask(&client, "中国的首都是哪里？", &mut step).await,
            Name::Context => fill_context(&client, &mut step).await,
            Name::Embeddings => {
                let vectors = client.embed(&["Good morning".to_owned(), "早上好".to_owned()]).await;
                vectors.map(|vectors| step.dimensions = vectors.first().map(Vec::len))
            }
        };
        step.failure = outcome.clone().err();
        report.send_modify(|test| test.steps.push(step));
        if outcome.is_err() {
            return;
        }
    }
}

async fn ask(client: &Client, question: &str, step: &mut ModelTestStep) -> Result<(), Failure> {
    let (started, mut first) = (Instant::now(), None);
    let prompt = Prompt::plain(SYSTEM, question);
    let completion = client
        .complete(&prompt, client.answer_tokens(), &mut |so_far| {
            first = first.or((so_far.pieces > 0).then(Instant::now))
        })
        .await?;
    step.first_token_ms = first.map(|at| (at - started).as_millis() as u64);
    step.tokens_per_second =
        first.map(|at| f64::from(completion.completion_tokens()) / at.elapsed().as_secs_f64().max(0.001));
    step.reasoning = completion.reasoning;
    step.text = Some(format!("{:.200}", completion.require_text()?));
    Ok(())
}

async fn fill_context(client: &Client, step: &mut ModelTestStep) -> Result<(), Failure> {
    let count = async |sentences: usize| {
        let prompt = Prompt::plain(SYSTEM, &FILLER.repeat(sentences));
        Ok::<_, Failure>(client.complete(&prompt, 1, &mut |_| {}).await?.prompt_tokens as usize)
    };
    // Two short prompts show what a sentence costs with this tokeniser.
    let each = (count(11).await?.saturating_sub(count(1).await?)).div_ceil(10).max(FILLER_TOKENS);
    let sentences = (client.server.context_tokens as usize - TEMPLATE_TOKENS) / each;
    let (read, sent) = (count(sentences).await?, sentences * each);
    step.prompt_tokens = (read > 0).then_some(read as u32);
    if read > 0 && read < sent * 9 / 10 {
        return Err(Failure::new("model_truncated").because(&format!("It read {read} of about {sent} tokens.")));
    }
    Ok(())
}
