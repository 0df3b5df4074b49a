//! Calls, without their media.

use serde_json::{Value, json};

use super::{Call, Person};

impl Person {
    /// Turns calls on, with these settings in place of the defaults.
    pub(crate) async fn set_calls(&self, changes: Value) -> Value {
        let version = self.api.get("/admin/calls").await.expect(200)["version"].as_u64().unwrap();
        let mut settings = json!({"enabled": true, "calls_max": 50, "participants_max": 50, "allow_apps": false});
        settings.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        self.api.send(Call::new("PUT", "/api/v1/admin/calls").json(&settings).if_match(version)).await.expect(200)
    }

    /// Returns the ID of the new call.
    pub(crate) async fn start_call(&self, channel: &str) -> String {
        self.api.post(&format!("/channels/{channel}/calls"), json!({})).await.expect(201)["id"]
            .as_str()
            .unwrap()
            .to_owned()
    }
}
