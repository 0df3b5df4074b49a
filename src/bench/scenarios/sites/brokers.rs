//! `sites --carrier`: a backlog through each broker against the direct link, the memory while a broker is absent, and what the change
//! feed costs local sends.

use std::cell::Cell;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::{Stored, peer};
use crate::client::Call;
use crate::comparison::Case;
use crate::forward::free_port;
use crate::process::{Launch, Process};
use crate::reference::{find_program, search_path};
use crate::scenarios::Run;
use crate::server::Scratch;
use crate::sites::{Carrier, CarrierFigures, SiteFigures};
use crate::{BenchError, BenchOptions, BenchReport};

/// A broker on loopback, with its default settings. Dropping it kills the process, then removes its data.
pub(super) struct Broker {
    carrier: Carrier,
    port: u16,
    launch: Launch,
    process: Option<Process>,
    _scratch: Scratch,
}

impl Broker {
    /// Does not start it yet.
    pub(super) fn new(carrier: Carrier) -> Result<Self, BenchError> {
        let (scratch, port, name) = (Scratch::new()?, free_port(&Cell::new(0))?, format!("{}-server", carrier.name()));
        let program = find_program(carrier.feed_case(), (&name, &name), &search_path())
            .map_err(|why| BenchError::options(&why))?;
        let flags = if carrier == Carrier::Redis {
            "--bind 127.0.0.1 --dir"
        } else {
            "--jetstream --addr 127.0.0.1 --store_dir"
        };
        let args = flags
            .split(' ')
            .map(Into::into)
            .chain([scratch.path().into(), "--port".into(), port.to_string().into()])
            .collect();
        let launch = Launch { program, args, env: Vec::new(), log: scratch.path().join("broker.log") };
        Ok(Self { carrier, port, launch, process: None, _scratch: scratch })
    }

    async fn start(&mut self) -> Result<(), BenchError> {
        let process = self.process.insert(Process::start(self.launch.clone())?);
        peer::until("the broker listens", async || {
            process.check_running(self.carrier.name())?;
            Ok(tokio::net::TcpStream::connect(("127.0.0.1", self.port)).await.is_ok())
        })
        .await
    }

    fn settings(&self) -> Value {
        json!({"url": format!("{}://127.0.0.1:{}", self.carrier.name(), self.port)})
    }

    pub(super) fn link(&self) -> Value {
        json!({"carrier": self.carrier.name(), "broker": self.settings()})
    }
}

/// Turns the feed on for all conversations.
async fn set_feed(run: &Run<'_>, broker: Option<&Broker>) -> Result<(), BenchError> {
    let (mut http, read) = (run.target.http().await?, || Call::get("/api/v1/admin/feed/settings", &run.target.admin));
    let version = format!("\"{}\"", http.call(read()).await?["version"]);
    let body = json!({"on": true, "private": true, "broker": broker.map(Broker::settings)}).to_string();
    let headers = [("if-match", &*version), ("content-type", "application/json")];
    http.call_bytes(&Call { method: hyper::Method::PUT, ..read() }, &headers, body.into()).await.map(drop)
}

/// Sets up the feed of a case, if it has one.
pub(super) async fn start_feed(run: &Run<'_>, case: Case) -> Result<Option<Broker>, BenchError> {
    let mut broker = run
        .options
        .carriers
        .iter()
        .find(|carrier| carrier.feed_case() == case)
        .copied()
        .map(Broker::new)
        .transpose()?;
    if let Some(broker) = &mut broker {
        broker.start().await?;
    }
    if broker.is_some() || case == Case::Feed {
        set_feed(run, broker.as_ref()).await?;
    }
    Ok(broker)
}

/// Waits until the broker has acknowledged all events.
pub(super) async fn until_pushed(run: &Run<'_>) -> Result<(), BenchError> {
    let mut http = run.target.http().await?;
    let is_done =
        async || Ok(http.call(Call::get("/api/v1/admin/feed/settings", &run.target.admin)).await?["lag_seconds"] == 0);
    peer::until("the feed is pushed", is_done).await
}

/// Without a carrier, the direct link. The link and the feed both wait for the absent broker while the backlog grows.
pub(super) async fn backlog(
    options: &BenchOptions,
    carrier: Option<Carrier>,
    figures: &mut SiteFigures,
) -> Result<BenchReport, BenchError> {
    let mut broker = carrier.map(Broker::new).transpose()?;
    if let Some(broker) = &mut broker {
        broker.start().await?;
    }
    let link = broker.as_ref().map(Broker::link);
    let cut = async |run: &Run<'_>, peer: &peer::Peer| {
        match &mut broker {
            Some(broker) => broker.process = None,
            None => peer.cut(run).await?,
        }
        set_feed(run, broker.as_ref()).await
    };
    let mut stored = Box::pin(Stored::new(options, link, None, cut)).await?;
    stored.until_indexed().await?;
    set_feed(&stored.run, None).await?;
    stored.peer.cut(&stored.run).await?;
    if let Some(broker) = &mut broker {
        broker.start().await?;
        // The peer tries its broker every 2 s.
        tokio::time::sleep(Duration::from_secs(3)).await;
    }
    let started = Instant::now();
    stored.peer.catch_up(&mut stored.run, &stored.peer.address).await?;
    let catch_up_per_s = stored.crew.stats.acknowledged.get() as f64 / started.elapsed().as_secs_f64();
    figures.carriers.push(CarrierFigures { carrier, catch_up_per_s, absent_mb: stored.quarters_mb[3] });
    stored.verify_at_peer().await?;
    Ok(stored.run.report)
}
