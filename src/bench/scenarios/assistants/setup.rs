//! Connects a server to the scripted model, and asks its assistant.

use std::time::{Duration, Instant};

use hyper::Method;
use serde_json::json;

use super::model::Model;
use crate::client::{Call, Http, text};
use crate::error::BenchError;
use crate::limits::{BENCH_MODEL_CONCURRENCY, BENCH_START_MEMORY_SECONDS, BENCH_STATUS_MS};
use crate::server::{Person, Target, channel_id};
use crate::text::{Picker, write_text};

/// Somebody's direct conversation.
pub(super) struct Conversation<'a> {
    pub(super) token: &'a str,
    channel: u64,
}

impl Conversation<'_> {
    /// Asks a question of 30 to 150 bytes in the words of the stored messages, and returns its ID.
    pub(super) async fn ask(&self, http: &mut Http, picker: &mut Picker) -> Result<String, BenchError> {
        let mut question = String::new();
        write_text(&mut question, picker.next(), 30 + picker.below(120));
        let body = json!({"client_id": uuid::Uuid::new_v4().to_string(), "body": question + "?"});
        let path = format!("/api/v1/channels/{}/messages", self.channel);
        Ok(text(&http.call(Call::post(&path, Some(self.token), body)).await?, "/id")?.to_owned())
    }
}

/// Chats and searches for a while. A new process returns the memory of its start only when it is used, which would hide any growth.
pub(super) async fn warm_up(target: &Target, people: &[Person]) -> Result<(), BenchError> {
    let (mut http, mut picker) = (target.http().await?, Picker::new(0));
    let channel = target.direct(&mut http, &people[0], &people[1]).await?;
    let conversation = Conversation { token: &people[0].token, channel };
    let end = Instant::now() + Duration::from_secs(BENCH_START_MEMORY_SECONDS);
    while Instant::now() < end {
        conversation.ask(&mut http, &mut picker).await?;
        http.call(Call::get("/api/v1/search?q=the", conversation.token)).await?;
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
    }
    Ok(())
}

/// Turns AI on, creates an assistant and opens a conversation with it for each person.
pub(super) async fn connect<'a>(
    target: &Target,
    model: &Model,
    people: &'a [Person],
) -> Result<Vec<Conversation<'a>>, BenchError> {
    let allowed = json!({"allowed": [model.address.to_string()]});
    target.save_settings(Method::PATCH, "/api/v1/settings/addresses", allowed).await?;
    let chat = json!({"url": format!("http://{}/v1", model.address), "model": "scripted", "timeout_seconds": 600});
    let settings = json!({"enabled": true, "chat": chat, "concurrency": BENCH_MODEL_CONCURRENCY});
    target.save_settings(Method::PUT, "/api/v1/admin/ai", settings).await?;
    let mut http = target.http().await?;
    let assistant = json!({"username": "bench-assistant", "display_name": "Assistant"});
    let assistant = http.call(Call::post("/api/v1/admin/assistants", Some(&target.admin), assistant)).await?;
    let mut conversations = Vec::new();
    for Person { token, .. } in people {
        let open = Call::post("/api/v1/channels/direct", Some(token), json!({"user_id": assistant["id"]}));
        conversations.push(Conversation { token, channel: channel_id(&http.call(open).await?)? });
    }
    Ok(conversations)
}
