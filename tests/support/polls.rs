//! Creating and answering polls.

use serde_json::{Value, json};

use super::Person;
use super::people::client_id;

impl Person {
    /// Sends a poll, and returns its path.
    pub(crate) async fn poll(&self, stream: &str, poll: Value) -> String {
        let (path, message) =
            (format!("/channels/{stream}/messages"), json!({"client_id": client_id(), "body": "Where?", "poll": poll}));
        format!("{path}/{}/poll", self.api.post(&path, message).await.expect(201)["seq"])
    }

    /// A named poll with two options.
    pub(crate) async fn simple_poll(&self, stream: &str) -> String {
        self.poll(stream, json!({"kind": "single", "options": ["北京", "Paris"]})).await
    }

    pub(crate) async fn vote(&self, poll: &str, options: &[u32]) -> Value {
        self.api.put(&format!("{poll}/vote"), json!({"options": options})).await.expect(200)
    }

    /// Null if the counts are hidden, or the poll is unknown.
    pub(crate) async fn poll_counts(&self, poll: &str) -> Value {
        self.api.get(poll).await.json()["results"]["counts"].clone()
    }
}
