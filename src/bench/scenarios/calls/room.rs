//! Starts a call on Holdfast and brings its participants in.

use std::time::{Duration, Instant};

use hyper::Method;
use serde_json::json;

use super::period::all_hear;
use crate::BenchError;
use crate::calls::peer::SharedDevice;
use crate::calls::{JoinOptions, Network, Participant, failed};
use crate::client::{Call, text};
use crate::limits::{
    BENCH_CALL_PARTICIPANTS_MAX, BENCH_CALL_SPEAKERS, BENCH_CALL_WAIT_SECONDS_MAX, BENCH_CALLS_MAX, BENCH_METER_MS,
};
use crate::server::{NewChannel, Person, Target};

pub(super) async fn enable_calls(target: &Target) -> Result<(), BenchError> {
    let settings = json!({
        "enabled": true, "calls_max": BENCH_CALLS_MAX, "participants_max": BENCH_CALL_PARTICIPANTS_MAX, "allow_apps": false,
    });
    target.save_settings(Method::PUT, "/api/v1/admin/calls", settings).await
}

/// A call in a channel of its own.
pub(super) struct Room {
    /// How to join it, without a token.
    pub options: JoinOptions,
    /// The speakers come first.
    pub participants: Vec<Participant>,
}

impl Room {
    /// Starts call number `index` among `members`, and waits until all have joined and hear the speakers.
    pub(super) async fn start(target: &Target, index: usize, members: &[Person]) -> Result<Self, BenchError> {
        let (mut http, token) = (target.http().await?, &*members[0].token);
        let channel = target.channel(&mut http, &NewChannel { token, index, members: &members[1..] }).await?;
        let call = http.call(Call::post(&format!("/api/v1/channels/{channel}/calls"), Some(token), json!({}))).await?;
        let mut options = JoinOptions {
            url: target.nodes.url(),
            channel_id: channel.to_string(),
            call_id: text(&call, "/id")?.to_owned(),
            ..JoinOptions::default()
        };
        if target.nodes.count() > 1 {
            let nodes = http.call(Call::get("/api/v1/calls", token)).await?["nodes"].take();
            options.nodes = serde_json::from_value(nodes).map_err(failed("read the nodes"))?;
        }
        let mut room = Self { options, participants: Vec::new() };
        members.iter().for_each(|member| room.join(member, Network::Open));
        room.participants[..BENCH_CALL_SPEAKERS].iter().for_each(|speaker| speaker.speak(true));
        room.wait_for_sound().await?;
        Ok(room)
    }

    pub(super) fn join(&mut self, person: &Person, network: Network) {
        let options = JoinOptions { token: person.token.to_string(), network, ..self.options.clone() };
        self.participants.push(Participant::join(options));
    }

    pub(super) fn devices(&self) -> Vec<SharedDevice> {
        self.participants.iter().map(|participant| participant.device.clone()).collect()
    }

    /// Waits until everyone hears what the speakers say from now on.
    pub(super) async fn wait_for_sound(&self) -> Result<(), BenchError> {
        let (devices, now) = (self.devices(), Instant::now());
        self.wait_until("wait for sound", || all_hear(&devices, now)).await
    }

    /// Waits for a condition. Fails if the server ends anyone's participation.
    pub(super) async fn wait_until(&self, op: &str, condition: impl Fn() -> bool) -> Result<(), BenchError> {
        let error = || self.participants.iter().find_map(Participant::error);
        wait_until(op, &self.devices(), || condition() || error().is_some()).await?;
        error().map(failed(op)).map_or(Ok(()), Err)
    }
}

/// Waits for a condition. A timeout names a connection failure of `devices`.
pub(super) async fn wait_until(
    op: &str,
    devices: &[SharedDevice],
    condition: impl Fn() -> bool,
) -> Result<(), BenchError> {
    let deadline = Instant::now() + Duration::from_secs(BENCH_CALL_WAIT_SECONDS_MAX);
    while !condition() {
        if Instant::now() > deadline {
            let failure = devices.iter().find_map(|device| device.lock().failure.clone());
            let cause = failure.map(|failure| format!("; last failure: {failure}")).unwrap_or_default();
            return Err(failed(op)(format!("timed out after {BENCH_CALL_WAIT_SECONDS_MAX} s{cause}")));
        }
        tokio::time::sleep(Duration::from_millis(BENCH_METER_MS)).await;
    }
    Ok(())
}
