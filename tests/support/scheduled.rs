//! Scheduled messages and reminders that become due during a test.

use serde_json::{Value, json};

use super::http::Api;
use super::wait::until;

/// Schedules one for `delay_ms` from now. Tries again if it is refused: on a busy machine that time may pass before the request arrives.
pub(crate) async fn schedule_in(api: &Api, channel: &str, delay_ms: u64, fields: Value) -> Value {
    until("a time is accepted before it has passed", async || {
        let mut body = fields.clone();
        body["at_ms"] = json!(holdfast::node::now_ms() + delay_ms);
        let answer = api.post(&format!("/channels/{channel}/planned"), body).await;
        (answer.status == 201).then(|| answer.json())
    })
    .await
}
