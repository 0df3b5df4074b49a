//! A participant of a call, for the benchmark and for tests without a browser.

use std::sync::Arc;

use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::peer::{Device, SharedDevice};
use super::session::{Controls, Session, Status};
use super::{Kind, Network};

/// A node that can host calls, as `GET /calls` lists it.
#[derive(Clone, Debug, Deserialize)]
pub struct CallNode {
    /// Its number.
    pub node: u64,
    /// Its origin.
    pub url: String,
}

/// Who joins which call.
#[derive(Clone, Default)]
pub struct JoinOptions {
    /// The server's origin, on loopback. Its certificate is not verified.
    pub url: String,
    /// The token of the user's session.
    pub token: String,
    /// The call's conversation.
    pub channel_id: String,
    /// The call.
    pub call_id: String,
    /// The nodes of a pair or cluster, among which the host is looked for. Empty for a single server.
    pub nodes: Vec<CallNode>,
    /// Whether UDP is blocked.
    pub network: Network,
}

/// A client in a call. It starts unmuted, silent and without a camera. Dropping it closes its connections without hanging up.
pub struct Participant {
    pub(crate) device: SharedDevice,
    controls: watch::Sender<Controls>,
    status: Arc<Mutex<Status>>,
    task: JoinSet<()>,
}

impl Participant {
    /// Starts joining in the background, on the current tokio runtime. A refusal appears in [`Self::error`].
    #[must_use]
    pub fn join(options: JoinOptions) -> Self {
        let (device, status) = (Device::shared(uuid::Uuid::new_v4().as_u64_pair().1), Arc::<Mutex<Status>>::default());
        let (controls, mut task) = (watch::Sender::default(), JoinSet::new());
        task.spawn(Session::new(options, device.clone(), controls.subscribe(), status.clone()).run());
        Self { device, controls, status, task }
    }

    /// Sends speech at 50 packets a second, or else silence as Opus does with DTX.
    pub fn speak(&self, speaking: bool) {
        self.device.lock().speaking = speaking;
    }

    /// Tells the server that the microphone is muted. Unlike a page, the client keeps sending.
    pub fn mute(&self, muted: bool) {
        self.controls.send_modify(|controls| controls.muted = muted);
    }

    /// Turns a camera with two layers on or off.
    pub fn camera(&self, on: bool) {
        self.device.lock().camera = on;
        self.controls.send_modify(|controls| controls.camera = on);
    }

    /// Hangs up, and waits until the server has closed the link.
    pub async fn leave(self) {
        drop(self.controls);
        self.task.join_all().await;
    }

    /// The packets of speech that it has sent.
    #[must_use]
    pub fn spoken(&self) -> u64 {
        self.device.lock().traffic.sent(Kind::Speech)
    }

    /// The packets of speech that it has received intact from `sender`.
    #[must_use]
    pub fn heard(&self, sender: &Self) -> u64 {
        let sender = sender.device.lock().traffic.id;
        self.device.lock().traffic.speech(sender).map_or(0, |flow| flow.count)
    }

    /// The items of the last `participants` frame.
    #[must_use]
    pub fn participants(&self) -> Vec<Value> {
        self.status.lock().participants.clone()
    }

    /// The code with which the server refused it or ended its participation. Temporary errors are retried instead.
    #[must_use]
    pub fn error(&self) -> Option<String> {
        self.status.lock().error.clone()
    }

    /// The number of the node at which it has joined.
    #[must_use]
    pub fn host(&self) -> Option<u64> {
        self.status.lock().host
    }

    /// How often it has joined: once, and again after each move or lost link.
    #[must_use]
    pub fn joins(&self) -> u64 {
        self.status.lock().joins
    }

    /// Whether it has a link to the next host.
    #[must_use]
    pub fn has_spare(&self) -> bool {
        self.status.lock().has_spare
    }
}
