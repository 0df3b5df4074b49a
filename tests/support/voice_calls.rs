//! Calls and their participants.

use holdfast::bench::calls::{CallNode, JoinOptions, Network, Participant};
use serde_json::{Value, json};

use super::{Call, Person, Server, until};

/// Half a second of speech.
pub(crate) const PACKETS: u64 = 25;

/// Waits until `listener` has heard more of `speaker`.
pub(crate) async fn hears(listener: &Participant, speaker: &Participant) {
    let wanted = listener.heard(speaker) + PACKETS;
    until("speech arrives", async || {
        assert_eq!((listener.error(), speaker.error()), (None, None));
        (listener.heard(speaker) >= wanted).then_some(())
    })
    .await;
}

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

    /// Joins a call through `entry`, and speaks.
    pub(crate) fn join_call(
        &self,
        entry: &Server,
        (channel, call): (&str, &str),
        nodes: Vec<CallNode>,
        network: Network,
    ) -> Participant {
        let participant = Participant::join(JoinOptions {
            url: entry.url(),
            token: self.token().to_owned(),
            channel_id: channel.to_owned(),
            call_id: call.to_owned(),
            nodes,
            network,
        });
        participant.speak(true);
        participant
    }
}
