//! Further sites on this machine. The first site dials each of them.

use std::cell::Cell;
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde_json::{Value, json};

use crate::client::{Call, Endpoint, Http, Trust, text};
use crate::error::BenchError;
use crate::forward::free_port;
use crate::limits::{BENCH_SITE_POLL_MS, BENCH_SITE_SYNC_SECONDS_MAX};
use crate::scenarios::Run;
use crate::server::{Scratch, Server, own_launch, read_setup_token};

const PATH: &str = "/api/v1/admin/sites";
const LISTEN: &str = "HOLDFAST_SITES_LISTEN";
const RAM_DISK: &str = "/dev/shm";
const RAM_DISK_BYTES_MIN: u64 = 4 << 30;
const FIRST: &str = "first";

pub(super) struct Peer {
    pub(super) server: Server,
    pub(super) url: String,
    /// Where it listens for the first site.
    pub(super) address: String,
    name: String,
    number: String,
    /// The link at both ends, if it is not direct.
    by_broker: Option<Value>,
    _scratch: Scratch,
}

async fn post(run: &Run<'_>, path: &str, body: Value) -> Result<Value, BenchError> {
    run.target.http().await?.call(Call::post(&format!("{PATH}{path}"), Some(&run.target.admin), body)).await
}

/// Polls until a condition holds.
pub(super) async fn until(
    what: &str,
    mut holds: impl AsyncFnMut() -> Result<bool, BenchError>,
) -> Result<(), BenchError> {
    let started = Instant::now();
    while !holds().await? {
        if started.elapsed().as_secs() > BENCH_SITE_SYNC_SECONDS_MAX {
            return Err(BenchError::Protocol {
                op: format!("wait until {what}"),
                detail: format!("not within {BENCH_SITE_SYNC_SECONDS_MAX} s"),
            });
        }
        tokio::time::sleep(Duration::from_millis(BENCH_SITE_POLL_MS)).await;
    }
    Ok(())
}

async fn until_status(run: &mut Run<'_>, what: &str, holds: impl Fn(&Value) -> bool) -> Result<(), BenchError> {
    let mut http = run.target.http().await?;
    until(what, async || {
        run.progress.say(|| format!("waiting until {what}"));
        Ok(holds(&http.call(Call::get(PATH, &run.target.admin)).await?))
    })
    .await
}

pub(super) async fn restart_first(run: &mut Run<'_>) -> Result<(), BenchError> {
    if let Some(server) = run.target.server() {
        let url = server.end_and_start().await?;
        run.target.nodes.moved(&url)?;
    }
    Ok(())
}

/// Makes the server of a run the first site.
pub(super) async fn init(run: &mut Run<'_>) -> Result<(), BenchError> {
    if let Some(server) = run.target.server() {
        server.process().set_variable(LISTEN, "127.0.0.1:0");
    }
    restart_first(run).await?;
    post(run, "", json!({"site": FIRST})).await?;
    until_status(run, "the site is indexed", |status| status["site"]["indexed_rows"].is_null()).await
}

impl Peer {
    /// Starts a server that joins as a site. It is not linked yet.
    pub(super) async fn start(
        run: &Run<'_>,
        name: &str,
        lowest_priority: bool,
        by_broker: Option<Value>,
    ) -> Result<Self, BenchError> {
        // A real peer shares neither the processors nor the disk.
        let has_room =
            rustix::fs::statvfs(RAM_DISK).is_ok_and(|found| found.f_bavail * found.f_frsize > RAM_DISK_BYTES_MIN);
        let scratch = if lowest_priority && has_room { Scratch::below(RAM_DISK.as_ref())? } else { Scratch::new()? };
        let address = format!("127.0.0.1:{}", free_port(&Cell::new(0))?);
        let data = scratch.path().join("data");
        let mut launch = own_launch(run.options, &data)?;
        launch.env.push((LISTEN.to_owned(), address.clone()));
        if lowest_priority {
            let program = std::mem::replace(&mut launch.program, "chrt".into());
            launch.args.splice(..0, ["--idle".into(), "0".into(), program.into()]);
        }
        let mut server = Server::launch(launch, data)?;
        let (url, mut body) = (server.ready().await?, post(run, "/invitations", json!({"site": name})).await?);
        body["token"] = read_setup_token(server.data())?.into();
        body["link"] =
            json!({"site": FIRST, "link": by_broker.clone().unwrap_or_else(|| json!({"carrier": "direct"}))});
        let mut peer =
            Self { server, url, address, name: name.to_owned(), number: String::new(), by_broker, _scratch: scratch };
        peer.number =
            peer.http().await?.call(Call::post("/api/v1/setup/site", None, body)).await?["site"]["number"].to_string();
        peer.until_listening().await?;
        Ok(peer)
    }

    pub(super) async fn restart(&mut self) -> Result<(), BenchError> {
        self.url = self.server.end_and_start().await?;
        self.until_listening().await
    }

    async fn until_listening(&self) -> Result<(), BenchError> {
        until("the site listens", async || {
            Ok(self.by_broker.is_some() || tokio::net::TcpStream::connect(&self.address).await.is_ok())
        })
        .await
    }

    pub(super) async fn http(&self) -> Result<Http, BenchError> {
        Http::connect(&Endpoint::new(&self.url, &Trust::AnyCertificate)?).await
    }

    /// Has the first site dial an address. Without one, neither site dials, so the link is down.
    pub(super) async fn link(&self, run: &Run<'_>, address: Option<&str>) -> Result<(), BenchError> {
        let link = json!({"carrier": "direct", "addresses": Vec::from_iter(address)});
        let link = address.and(self.by_broker.clone()).unwrap_or(link);
        post(run, "/link", json!({"site": self.name, "link": link})).await.map(drop)
    }

    pub(super) async fn cut(&self, run: &Run<'_>) -> Result<(), BenchError> {
        self.link(run, None).await?;
        // The server looks for changed links several times a second.
        tokio::time::sleep(Duration::from_secs(1)).await;
        Ok(())
    }

    /// Links it, and waits until it has confirmed everything.
    pub(super) async fn catch_up(&self, run: &mut Run<'_>, address: &str) -> Result<(), BenchError> {
        self.link(run, Some(address)).await?;
        let is_in_sync =
            |peer: &Value| text(peer, "/name").is_ok_and(|name| name == self.name) && peer["in_sync"] == true;
        until_status(run, "the peer has everything", |status| {
            status["peers"].as_array().is_some_and(|all| all.iter().any(is_in_sync))
        })
        .await
    }

    /// Whether it accepts a token from the first site.
    pub(super) async fn accepts(&self, http: &mut Http, token: &str) -> Result<bool, BenchError> {
        Ok(http
            .exchange_bytes(&Call::get("/api/v1/me", token), &[("holdfast-site", &self.number)], Bytes::new())
            .await?
            .0
            .is_success())
    }

    /// The bytes of all packets that it has received since its start.
    pub(super) async fn received_bytes(&self) -> Result<f64, BenchError> {
        let (_, _, metrics) = self.http().await?.exchange(&Call::get("/metrics", "")).await?;
        let value = |line: &str| {
            line.strip_prefix(holdfast_base::ops::metrics::SITE_RECEIVED_BYTES_TOTAL)?.rsplit(' ').next()?.parse().ok()
        };
        let missing =
            || BenchError::Protocol { op: "GET /metrics".to_owned(), detail: "no bytes were received".to_owned() };
        String::from_utf8_lossy(&metrics).lines().find_map(value).ok_or_else(missing)
    }
}
