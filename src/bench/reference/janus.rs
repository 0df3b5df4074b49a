//! Janus with its VideoRoom plugin, which calls are compared with. Each participant publishes a microphone on one peer connection, and
//! subscribes to the speakers on a second.

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::failed;
use crate::calls::peer::{Device, Layout, Offer, Peer, SharedDevice};
use crate::calls::{Network, Signalling};
use crate::client::{Endpoint, Trust, text};
use crate::error::BenchError;
use crate::limits::{BENCH_CALL_SPEAKERS, BENCH_CONNECT_SECONDS_MAX, BENCH_STATUS_MS};
use crate::pair::Place;
use crate::process::{Launch, Process};
use crate::server::Scratch;

/// The only network interface that it may use for media.
pub(crate) const INTERFACE: &str = "holdfast-janus";

/// A running Janus with its clients. Dropping it kills the process, then removes its configuration.
pub(crate) struct Janus {
    peers: Vec<Peer>,
    socket: Signalling,
    session: Value,
    process: Process,
    _scratch: Scratch,
}

impl Janus {
    /// Starts it and opens a session.
    pub(crate) async fn start(program: &Path) -> Result<Self, BenchError> {
        let (scratch, place) = (Scratch::new()?, Place::free(1)?[0]);
        let folder = scratch.path();
        configure(program, folder, place.client.port()).map_err(BenchError::on_path("configure Janus in", folder))?;
        let args = vec!["--configs-folder".into(), folder.into(), "--config".into(), folder.join("janus.jcfg").into()];
        let launch = Launch { program: program.into(), args, env: Vec::new(), log: folder.join("janus.log") };
        let (mut process, endpoint) =
            (Process::start(launch)?, Endpoint::new(&place.url(true), &Trust::AnyCertificate)?);
        let deadline = Instant::now() + Duration::from_secs(BENCH_CONNECT_SECONDS_MAX);
        let socket = loop {
            match Signalling::connect(&endpoint, "/", Some("janus-protocol")).await {
                Ok(socket) => break socket,
                Err(error) if Instant::now() > deadline => return Err(process.failed(error.to_string())),
                Err(_) => process.check_running("Janus")?,
            }
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        };
        let mut janus = Self { peers: Vec::new(), socket, session: Value::Null, process, _scratch: scratch };
        janus.session = janus.request(json!({"janus": "create"})).await?["data"]["id"].take();
        Ok(janus)
    }

    pub(crate) fn pid(&self) -> u32 {
        self.process.pid()
    }

    pub(crate) async fn version(&mut self) -> Result<String, BenchError> {
        Ok(text(&self.request(json!({"janus": "info"})).await?, "/version_string")?.to_owned())
    }

    /// Creates a room and fills it. Returns the participants, the speakers first.
    pub(crate) async fn start_call(&mut self, participants: usize) -> Result<Vec<SharedDevice>, BenchError> {
        let room = self.peers.len() as u64 + 1;
        let ids: Vec<u64> = (room..).take(participants).collect();
        let (handle, speakers) = (self.attach().await?, &ids[..BENCH_CALL_SPEAKERS]);
        self.message(&handle, json!({"body": {"request": "create", "room": room, "publishers": participants}})).await?;
        let mut devices = Vec::new();
        for &id in &ids {
            devices.push(self.publish(room, id).await?);
        }
        for (id, device) in ids.iter().zip(&devices) {
            let streams = speakers.iter().filter(|speaker| *speaker != id).map(|feed| json!({"feed": feed})).collect();
            self.subscribe(room, streams, device.clone()).await?;
            device.lock().speaking = speakers.contains(id);
        }
        Ok(devices)
    }

    async fn publish(&mut self, room: u64, id: u64) -> Result<SharedDevice, BenchError> {
        let (handle, offer, device) = (self.attach().await?, Offer::new(Layout::MicrophoneOnly), Device::shared(id));
        let body = json!({"request": "joinandconfigure", "ptype": "publisher", "room": room, "id": id});
        let response =
            self.message(&handle, json!({"body": body, "jsep": {"type": "offer", "sdp": offer.sdp}})).await?;
        let peer = offer.connect(text(&response, "/jsep/sdp")?, Network::Open, device.clone()).await?;
        peer.attach_tracks();
        self.connect(&handle, peer).await?;
        Ok(device)
    }

    async fn subscribe(&mut self, room: u64, streams: Value, device: SharedDevice) -> Result<(), BenchError> {
        let handle = self.attach().await?;
        let body = json!({"request": "join", "ptype": "subscriber", "room": room, "streams": streams});
        let response = self.message(&handle, json!({"body": body})).await?;
        let (peer, sdp) = Peer::answer(text(&response, "/jsep/sdp")?, device).await?;
        self.message(&handle, json!({"body": {"request": "start"}, "jsep": {"type": "answer", "sdp": sdp}})).await?;
        self.connect(&handle, peer).await
    }

    /// Sends the candidates and waits for the connection.
    async fn connect(&mut self, handle: &Value, peer: Peer) -> Result<(), BenchError> {
        let candidates: Value = peer
            .candidates
            .iter()
            .map(|candidate| json!({"sdpMLineIndex": 0, "candidate": candidate.to_sdp_string()}))
            .collect();
        let trickle = json!({
            "janus": "trickle", "transaction": "trickle", "session_id": self.session, "handle_id": handle,
            "candidates": candidates,
        });
        self.socket.send(trickle).await;
        self.peers.push(peer);
        self.wait_for(|frame| frame["janus"] == "webrtcup" && frame["sender"] == *handle).await.map(drop)
    }

    /// Returns a new handle of the plugin.
    async fn attach(&mut self) -> Result<Value, BenchError> {
        let request = json!({"janus": "attach", "session_id": self.session, "plugin": "janus.plugin.videoroom"});
        Ok(self.request(request).await?["data"]["id"].take())
    }

    async fn message(&mut self, handle: &Value, mut message: Value) -> Result<Value, BenchError> {
        message["janus"] = "message".into();
        message["session_id"] = self.session.clone();
        message["handle_id"] = handle.clone();
        self.request(message).await
    }

    async fn request(&mut self, mut request: Value) -> Result<Value, BenchError> {
        request["transaction"] = uuid::Uuid::new_v4().to_string().into();
        self.socket.send(&request).await;
        let response =
            self.wait_for(|frame| frame["transaction"] == request["transaction"] && frame["janus"] != "ack").await?;
        match response.get("error").or(response.pointer("/plugindata/data/error")) {
            Some(error) => Err(failed("send a request to Janus", error)),
            None => Ok(response),
        }
    }

    /// Discards frames until one matches.
    async fn wait_for(&mut self, matches: impl Fn(&Value) -> bool) -> Result<Value, BenchError> {
        let deadline = tokio::time::Instant::now() + Duration::from_secs(BENCH_CONNECT_SECONDS_MAX);
        while let Ok(Some(frame)) = tokio::time::timeout_at(deadline, self.socket.receive()).await {
            if matches(&frame) {
                return Ok(frame);
            }
        }
        Err(self.process.failed("Janus did not respond".to_owned()))
    }
}

/// Writes a configuration that loads only VideoRoom and the WebSocket transport, without STUN or mDNS.
fn configure(program: &Path, folder: &Path, port: u16) -> std::io::Result<()> {
    let lib = program.canonicalize()?.with_file_name("../lib");
    let multiarch = lib.join(format!("{}-linux-gnu/janus", std::env::consts::ARCH));
    let modules = if multiarch.is_dir() { multiarch } else { lib.join("janus") };
    for (kind, name) in [("plugins", "libjanus_videoroom.so"), ("transports", "libjanus_websockets.so")] {
        std::fs::create_dir(folder.join(kind))?;
        std::os::unix::fs::symlink(modules.join(kind).join(name), folder.join(kind).join(name))?;
    }
    // A fixed set of event loops tends to cost less than its default, a thread per connection.
    let (path, cores) = (folder.display(), std::thread::available_parallelism()?);
    let core = format!(
        r#"general: {{ plugins_folder = "{path}/plugins"; transports_folder = "{path}/transports"; loggers_folder = "{path}";
            interface = "127.0.0.1"; debug_level = 3; debug_colors = false; session_timeout = 0; event_loops = {cores}; }}
        nat: {{ ice_lite = true; ignore_mdns = true; ice_enforce_list = "{INTERFACE}"; }}"#
    );
    let transport = format!(r#"general: {{ json = "compact"; ws = true; ws_ip = "127.0.0.1"; ws_port = {port}; }}"#);
    std::fs::write(folder.join("janus.jcfg"), core)?;
    std::fs::write(folder.join("janus.transport.websockets.jcfg"), transport)?;
    std::fs::write(folder.join("janus.plugin.videoroom.jcfg"), "general: {}")
}
