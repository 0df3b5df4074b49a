//! Bots whose messages have buttons.

use serde_json::{Value, json};

use super::people::client_id;
use super::{Answer, Person};

impl Person {
    /// Creates a bot with a token.
    pub(crate) async fn bot(&self, channels: &[&str]) -> Person {
        let made = self.api.post("/bots", json!({"name": "Leave", "channel_ids": channels})).await.expect(201);
        let [id, username] = ["id", "username"].map(|name| made["bot"]["user"][name].as_str().unwrap().to_owned());
        Person { id, username, session: String::new(), api: self.api.with_token(made["token"].as_str().unwrap()) }
    }

    pub(crate) async fn try_offer(&self, stream: &str, actions: Value) -> Answer {
        let message = json!({"client_id": client_id(), "body": "Approve?", "data": {"n": 7}, "actions": actions});
        self.api.post(&format!("/channels/{stream}/messages"), message).await
    }

    /// Sends a message with buttons, by default one named `ok`, and returns its path.
    pub(crate) async fn offer(&self, stream: &str, mut actions: Value) -> String {
        actions.as_object_mut().unwrap().entry("buttons").or_insert(json!([{"id": "ok", "label": "批准"}]));
        format!("/channels/{stream}/messages/{}", self.try_offer(stream, actions).await.expect(201)["seq"])
    }

    /// Presses `ok`.
    pub(crate) async fn press(&self, message: &str, values: Value) -> Answer {
        let press = json!({"client_id": client_id(), "button_id": "ok", "values": values});
        self.api.post(&format!("{message}/presses"), press).await
    }

    pub(crate) async fn presses(&self) -> Vec<Value> {
        self.api.get("/presses").await.expect(200)["items"].as_array().unwrap().clone()
    }

    pub(crate) async fn complete(&self, press: &Value, result: Value) -> Answer {
        self.api.post(&format!("/presses/{}/complete", press["id"].as_str().unwrap()), result).await
    }
}
