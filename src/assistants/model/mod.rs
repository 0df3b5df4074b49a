//! The client of an OpenAI-style server. It connects only to allowed addresses, and dropping a request closes its connection, which is
//! how servers learn to stop.

pub(crate) mod check;
mod errors;
pub(crate) mod quirks;
pub(crate) mod stream;
pub(crate) mod tokens;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_core::assistants::row::ModelServer;
use holdfast_core::chat::outgoing;
use holdfast_core::rows::AddressRules;
use holdfast_core::view::ViewError;
use holdfast_services::outgoing_webhooks::{Line, Trouble};
use http_body_util::{BodyExt as _, Limited};
use hyper::body::Incoming;
use hyper::{Request, header};
use serde::Serialize;
use serde_json::{Map, Value, json};
use tokio::time::{Instant, timeout_at};
use utoipa::ToSchema;

use crate::Assistants;
use crate::failure::Failure;
use crate::limits::{ANSWER_TOKENS_MAX, MODEL_LIST_WAIT, RESPONSE_BYTES_MAX, STREAM_BYTES_MAX};
use crate::prompt::Prompt;
use quirks::{KnownQuirks, Quirks};
use stream::Completion;

type Progress<'a> = &'a mut (dyn FnMut(&Completion) + Send);

#[derive(Clone)]
pub(crate) struct Client {
    pub(crate) server: ModelServer,
    /// A longer answer is cut.
    pub(crate) text_bytes_max: usize,
    rules: Arc<AddressRules>,
    quirks: Arc<KnownQuirks>,
    is_rehearsal: bool,
}

/// A model that a server offers.
#[derive(Serialize, ToSchema)]
pub(crate) struct ListedModel {
    id: String,
    /// Ollama does not report it.
    context_tokens: Option<u64>,
}

impl Client {
    pub(crate) fn new(service: &Assistants, server: ModelServer) -> Result<Self, ViewError> {
        let (rules, quirks) = (outgoing::rules(service.view())?, service.shared.quirks.clone());
        Ok(Self { server, text_bytes_max: STREAM_BYTES_MAX, rules, quirks, is_rehearsal: service.app.is_rehearsal })
    }

    /// Vectors and quirks stay valid while this stays the same. It includes the URL because llama.cpp ignores the model's name.
    pub(crate) fn identity(&self) -> String {
        format!("{} {} {}", self.server.url, self.server.model, self.server.extra)
    }

    fn patience(&self) -> Duration {
        Duration::from_secs(self.server.timeout_seconds.into())
    }

    fn extra(&self) -> Map<String, Value> {
        serde_json::from_str(&self.server.extra).unwrap_or_default()
    }

    /// The part of the context that is reserved for the answer.
    pub(crate) fn answer_tokens(&self) -> usize {
        let configured = self.extra().get("max_tokens").and_then(Value::as_u64);
        configured.map_or((self.server.context_tokens as usize / 4).min(ANSWER_TOKENS_MAX), |tokens| tokens as usize)
    }

    pub(crate) fn prompt_tokens(&self) -> usize {
        (self.server.context_tokens as usize).saturating_sub(self.answer_tokens())
    }

    async fn send(&self, path: &str, body: Option<Value>) -> Result<Incoming, Failure> {
        if self.is_rehearsal {
            return Err(Failure::new("model_rehearsal"));
        }
        let mut request = Request::builder()
            .method(if body.is_some() { "POST" } else { "GET" })
            .header(header::CONTENT_TYPE, "application/json");
        if !self.server.key.bytes.is_empty() {
            request = request.header(header::AUTHORIZATION, [b"Bearer ", &self.server.key.bytes[..]].concat());
        }
        let line = Line::new(&format!("{}/{path}", self.server.url), &self.rules).map_err(of_trouble)?;
        let response = line
            .exchange(request, body.map_or_else(Bytes::new, |body| body.to_string().into()))
            .await
            .map_err(of_trouble)?;
        let status = response.status();
        if status.is_success() {
            return Ok(response.into_body());
        }
        let body = read(response.into_body()).await.unwrap_or_default();
        Err(errors::classify(status.as_u16(), &serde_json::from_slice(&body).unwrap_or_default()))
    }

    /// The `data` of a response that is not streamed.
    async fn data(&self, path: &str, body: Option<Value>, patience: Duration) -> Result<Vec<Value>, Failure> {
        let bytes = until(Instant::now() + patience, async { read(self.send(path, body).await?).await }).await??;
        match serde_json::from_slice::<Value>(&bytes).unwrap_or_default().get_mut("data").map(Value::take) {
            Some(Value::Array(items)) => Ok(items),
            // Ollama without any model.
            Some(Value::Null) => Ok(Vec::new()),
            _ => Err(Failure::new("model_protocol")),
        }
    }

    pub(crate) async fn models(&self) -> Result<Vec<ListedModel>, Failure> {
        let listed = |item: &Value| {
            let context_tokens = item["meta"]["n_ctx"].as_u64().or(item["max_model_len"].as_u64());
            Some(ListedModel { id: item["id"].as_str()?.to_owned(), context_tokens })
        };
        Ok(self.data("models", None, MODEL_LIST_WAIT).await?.iter().filter_map(listed).collect())
    }

    /// One vector for each text.
    pub(crate) async fn embed(&self, texts: &[String]) -> Result<Vec<Vec<f32>>, Failure> {
        let mut body = Value::Object(self.extra());
        (body["model"], body["input"]) = (json!(self.server.model), json!(texts));
        let mut items = self.data("embeddings", Some(body), self.patience()).await?;
        items.sort_by_key(|item| item["index"].as_u64());
        let vector = |item: &Value| -> Option<Vec<f32>> {
            item["embedding"]
                .as_array()
                .filter(|numbers| !numbers.is_empty())?
                .iter()
                .map(|number| Some(number.as_f64()? as f32))
                .collect()
        };
        let vectors: Option<Vec<_>> = items.iter().map(vector).collect();
        vectors.filter(|vectors| vectors.len() == texts.len()).ok_or_else(|| Failure::new("model_protocol"))
    }

    async fn stream(
        &self,
        prompt: &Prompt,
        max_tokens: usize,
        quirks: Quirks,
        progress: Progress<'_>,
    ) -> Result<Completion, Failure> {
        let turns = if quirks.lacks_system_role { json!(prompt.without_system_role()) } else { json!(prompt.turns) };
        let mut body = Value::Object(self.extra());
        (body["model"], body["messages"], body["max_tokens"]) = (json!(self.server.model), turns, json!(max_tokens));
        (body["stream"], body["stream_options"]) = (json!(true), json!({"include_usage": true}));
        let (mut deadline, end) = (Instant::now() + self.patience(), Instant::now() + 5 * self.patience());
        let mut response = until(deadline, self.send("chat/completions", Some(body))).await??;
        let mut completion = Completion::new(quirks.starts_in_reasoning);
        while !completion.is_done {
            let frame = match until(deadline, response.frame()).await {
                Ok(Some(Ok(frame))) => frame,
                Err(failure) if completion.end.is_none() => return Err(failure),
                _ => break,
            };
            let pieces = completion.pieces;
            completion.feed(&frame.into_data().unwrap_or_default())?;
            // Comments and empty deltas are no sign of life.
            if completion.pieces > pieces {
                deadline = (Instant::now() + self.patience() / 2).min(end);
            }
            if completion.text().len() > self.text_bytes_max {
                completion.cut();
            } else if Instant::now() > deadline && completion.end.is_none() {
                return Err(Failure::new("model_timeout"));
            }
            progress(&completion);
        }
        completion.finish()?;
        progress(&completion);
        Ok(completion)
    }
}

async fn until<T>(deadline: Instant, work: impl Future<Output = T>) -> Result<T, Failure> {
    timeout_at(deadline, work).await.map_err(|_| Failure::new("model_timeout"))
}

async fn read(body: Incoming) -> Result<Bytes, Failure> {
    Ok(Limited::new(body, RESPONSE_BYTES_MAX).collect().await.map_err(|_| Failure::new("model_broken"))?.to_bytes())
}

fn of_trouble(trouble: Trouble) -> Failure {
    Failure::new(&format!("model_{}", trouble.code()))
}
