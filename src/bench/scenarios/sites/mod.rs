//! `sites`: what peers cost local sends, how fast a backlog and a first fill arrive, and the sustained rate and the lag on a long line.

mod brokers;
mod lag;
mod line;
mod peer;

use std::cell::Cell;
use std::rc::Rc;
use std::time::Instant;

use super::Run;
use super::compare_send::{clients, observe, with_latencies};
use super::send::{Manner, people_in_twos};
use crate::check::Watched;
use crate::client::{Call, Trust};
use crate::comparison::{Case, Writes, median_of};
use crate::crew::Crew;
use crate::limits::{
    BENCH_BODY_BYTES, BENCH_COMPARISON_ROUNDS, BENCH_SEND_WINDOW, BENCH_SITE_BACKLOG, BENCH_SITE_LAG_RATE,
};
use crate::machine::{self, Machine};
use crate::nodes::Nodes;
use crate::progress::Progress;
use crate::server::Person;
use crate::sites::{Carrier, MemoryFigures, SiteFigures};
use crate::stats::Latency;
use crate::{BenchError, BenchOptions, BenchReport};
use peer::Peer;

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let machine = Machine::here(Some(&std::env::temp_dir()));
    let mut report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
    let (mut figures, mut progress) = (SiteFigures::default(), Progress::stderr());
    let mut cases = if options.carriers.is_empty() {
        // First, while the disk is not busy with the data of other parts.
        progress.tell("the lag on a long line");
        let part = Box::pin(lag::measure(options, BENCH_SITE_LAG_RATE)).await?;
        figures.lag_p99_ms = part.p99_ms;
        report.add_part("lag", part);
        vec![Case::SitesHeld, Case::SitesCompeting, Case::SitesLinked, Case::SitesCut, Case::Single]
    } else {
        options.carriers.iter().map(|carrier| carrier.feed_case()).chain([Case::Feed, Case::Single]).collect()
    };
    cases.extend(options.baseline.as_ref().map(|_| Case::BaselineSingle));
    let (rounds, mut backlogs) = (options.rounds.unwrap_or(BENCH_COMPARISON_ROUNDS), Vec::new());
    for round in 1..=rounds {
        for &case in &cases {
            let (name, part) =
                (format!("round {round} of {rounds}, {case}"), Box::pin(sends(options, case, &mut figures)).await?);
            progress.tell(&format!("{name}: {:.0} sends/s", part.rate_per_s.unwrap_or(0.0)));
            report.add_part(&name, part);
        }
        if options.carriers.is_empty() {
            let (name, mut found) = (format!("round {round} of {rounds}, backlog"), SiteFigures::default());
            report.add_part(&name, Box::pin(backlog(options, &mut found)).await?);
            let [catch_up, fill] = [found.catch_up_per_s, found.fill_per_s].map(Option::unwrap_or_default);
            progress.tell(&format!("{name}: catching up {catch_up:.0}/s, first fill {fill:.0}/s"));
            backlogs.push(found);
        }
        // A machine that gets faster or slower over time favours no case.
        cases.reverse();
    }
    if options.carriers.is_empty() {
        figures.catch_up_per_s = median_of(&backlogs, |round| round.catch_up_per_s);
        figures.fill_per_s = median_of(&backlogs, |round| round.fill_per_s);
        figures.wire_ratio = median_of(&backlogs, |round| round.wire_ratio);
        figures.disable_seconds = backlogs.iter().filter_map(|round| round.disable_seconds).reduce(f64::max);
        Box::pin(sustained(options, &mut figures, &mut report)).await?;
    } else {
        for carrier in [None].into_iter().chain(options.carriers.iter().copied().map(Some)) {
            let name = format!("backlog, {}", carrier.map_or("direct", Carrier::name));
            progress.tell(&name);
            report.add_part(&name, Box::pin(brokers::backlog(options, carrier, &mut figures)).await?);
        }
    }
    figures.judge();
    report.sites = Some(figures);
    Ok(report)
}

fn manner(run: &Run<'_>) -> Manner {
    Manner {
        clients: clients(run.options),
        body: run.body(BENCH_BODY_BYTES),
        window: BENCH_SEND_WINDOW,
        rate: None,
        side: None,
    }
}

async fn sends(options: &BenchOptions, case: Case, figures: &mut SiteFigures) -> Result<BenchReport, BenchError> {
    let program = if case == Case::BaselineSingle { &options.baseline } else { &options.program };
    let options = BenchOptions { program: program.clone(), ..options.clone() };
    let (mut run, mut peers) = (Run::start(&options).await?, Vec::new());
    let broker = brokers::start_feed(&run, case).await?;
    if matches!(case, Case::SitesHeld | Case::SitesCompeting | Case::SitesLinked | Case::SitesCut) {
        peer::init(&mut run).await?;
        for name in ["second", "third"] {
            peers.push(Peer::start(&run, name, case == Case::SitesLinked, None).await?);
        }
    }
    let manner = manner(&run);
    let (watched, plans) = people_in_twos(&mut run, &manner).await?;
    for peer in &mut peers {
        peer.catch_up(&mut run, &peer.address).await?;
        if case == Case::SitesCut {
            peer.server.process().kill()?;
        }
    }
    if case == Case::SitesHeld {
        place_hold(&run, &watched).await?;
        for peer in &mut peers {
            peer.catch_up(&mut run, &peer.address).await?;
        }
    }
    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let sample = observe(&crew.stats, |phase| crew.enter(phase), &run.target.pids(), options.seconds()).await;
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    drop(peers);
    if broker.is_some() {
        brokers::until_pushed(&run).await?;
    }
    run.verify(&crew, &watched, manner.body).await?;
    run.report.rate_per_s = Some(sample.rate_per_s);
    figures.sends.add_sends(
        case,
        with_latencies(sample, &crew.stats),
        Writes::counted(&crew.stats).with_verdict(&run.report),
    );
    Ok(run.report)
}

/// Puts one person of each conversation on hold.
async fn place_hold(run: &Run<'_>, watched: &[Watched]) -> Result<(), BenchError> {
    let users = Vec::from_iter(watched.iter().map(|one| one.reader.id.to_string()));
    let hold = serde_json::json!({"name": "Benchmark", "user_ids": users});
    run.target.http().await?.call(Call::post("/api/v1/admin/holds", Some(&run.target.admin), hold)).await.map(drop)
}

/// A first site that has stored many messages, with one peer.
struct Stored<'a> {
    run: Run<'a>,
    peer: Peer,
    crew: Crew,
    watched: Vec<Watched>,
    /// A user who has sent nothing.
    bystanders: Vec<Person>,
    /// The peak memory until the end of each quarter of the messages.
    quarters_mb: [f64; 4],
}

impl<'a> Stored<'a> {
    async fn new(
        options: &'a BenchOptions,
        by_broker: Option<serde_json::Value>,
        rate: Option<u64>,
        before_sending: impl AsyncFnOnce(&Run<'_>, &Peer) -> Result<(), BenchError>,
    ) -> Result<Self, BenchError> {
        let (mut run, messages) = (Run::start(options).await?, options.messages.unwrap_or(BENCH_SITE_BACKLOG));
        peer::init(&mut run).await?;
        let (peer, manner, quota) = (
            Peer::start(&run, "second", false, by_broker).await?,
            Manner { rate, ..manner(&run) },
            Rc::new(Cell::new(messages)),
        );
        let (watched, mut plans) = people_in_twos(&mut run, &manner).await?;
        let bystanders = run.target.people(1, &mut run.progress).await?;
        plans.iter_mut().for_each(|(plan, _)| plan.quota = Some(quota.clone()));
        peer.catch_up(&mut run, &peer.address).await?;
        before_sending(&run, &peer).await?;
        let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
        let (mut peak_mb, pids, stats) = ([0.0], run.target.pids(), crew.stats.clone());
        let (mut quarters_mb, mut quarter) = ([0.0; 4], 0);
        let sampling = peer::until("the messages are stored", async || {
            machine::raise_peaks(&mut peak_mb, &pids, machine::rss_bytes);
            quarters_mb[quarter..].fill(peak_mb[0]);
            quarter = (stats.acknowledged.get() * 4 / messages.max(1)).min(3) as usize;
            Ok(stats.acknowledged.get() >= messages)
        });
        tokio::try_join!(crew.fill(messages, &mut run.progress), sampling)?;
        crew.drain(1, &mut run.progress).await;
        crew.leave().await;
        Ok(Self { run, peer, crew, watched, bystanders, quarters_mb })
    }

    /// As after a real outage, the sender has indexed its own messages.
    async fn until_indexed(&mut self) -> Result<(), BenchError> {
        super::indexing::until_indexed(&mut self.run, &self.bystanders[0]).await.map(drop)
    }

    /// Reads all messages back from the peer. They come from one site, so they have the same `seq` there.
    async fn verify_at_peer(&mut self) -> Result<(), BenchError> {
        let (mut http, body) = (self.peer.http().await?, manner(&self.run).body);
        for watched in &mut self.watched {
            self.run.target.sign_in(&mut http, &mut watched.reader).await?;
        }
        let first = std::mem::replace(&mut self.run.target.nodes, Nodes::new(&self.peer.url, Trust::AnyCertificate)?);
        self.run.verify(&self.crew, &self.watched, body).await?;
        self.run.target.nodes = first;
        Ok(())
    }
}

async fn disable(run: &Run<'_>, person: &Person) -> Result<(), BenchError> {
    let path = format!("/api/v1/users/{}", person.id);
    let call = Call { method: hyper::Method::PATCH, ..Call::get(&path, &run.target.admin) };
    let headers = [("if-match", "\"1\""), ("content-type", "application/json")];
    run.target.http().await?.call_bytes(&call, &headers, r#"{"disabled":true}"#.into()).await.map(drop)
}

async fn backlog(options: &BenchOptions, figures: &mut SiteFigures) -> Result<BenchReport, BenchError> {
    let mut stored = Box::pin(Stored::new(options, None, None, async |run, peer| peer.cut(run).await)).await?;
    stored.until_indexed().await?;
    let Stored { run, peer, crew, bystanders, .. } = &mut stored;
    let (messages, bystander) = (crew.stats.acknowledged.get() as f64, &bystanders[0]);
    // A new server takes its first daily snapshot a minute after its start, which would fall into the transfer.
    peer::restart_first(run).await?;
    peer.restart().await?;
    disable(run, bystander).await?;
    let mut http = peer.http().await?;
    peer::until("the peer accepts the account", async || peer.accepts(&mut http, &bystander.token).await).await?;
    let started = Instant::now();
    peer.link(run, Some(&peer.address)).await?;
    peer::until("the peer refuses the account", async || Ok(!peer.accepts(&mut http, &bystander.token).await?)).await?;
    figures.disable_seconds = Some(started.elapsed().as_secs_f64());
    peer.catch_up(run, &peer.address).await?;
    figures.catch_up_per_s = Some(messages / started.elapsed().as_secs_f64());
    figures.wire_ratio = Some(peer.received_bytes().await? / messages / manner(run).body.bytes as f64);
    stored.verify_at_peer().await?;

    stored.peer = Peer::start(&stored.run, "third", false, None).await?;
    let started = Instant::now();
    stored.peer.catch_up(&mut stored.run, &stored.peer.address).await?;
    figures.fill_per_s = Some(messages / started.elapsed().as_secs_f64());
    stored.verify_at_peer().await?;
    Ok(stored.run.report)
}

/// The sender's memory while it stores messages at a rate that the peer can follow, with the link down or up.
async fn memory(options: &BenchOptions, rate: u64, is_cut: bool) -> Result<([f64; 4], BenchReport), BenchError> {
    let cut = async |run: &Run<'_>, peer: &Peer| if is_cut { peer.cut(run).await } else { Ok(()) };
    let mut stored = Box::pin(Stored::new(options, None, Some(rate), cut)).await?;
    stored.peer.catch_up(&mut stored.run, &stored.peer.address).await?;
    stored.verify_at_peer().await?;
    Ok((stored.quarters_mb, stored.run.report))
}

/// Finds the highest sustained rate, and measures the lag and the memory at half of it.
async fn sustained(
    options: &BenchOptions,
    figures: &mut SiteFigures,
    report: &mut BenchReport,
) -> Result<(), BenchError> {
    let peak = figures.sends.median(Case::Single).map_or(0, |median| median.rate_per_s as u64);
    let Some(rate) = Box::pin(lag::find_sustained_rate(options, peak, report)).await? else {
        report.add_error("no send rate was sustained between the sites".to_owned());
        return Ok(());
    };
    let (half, mut progress, mut peaks) = (rate.div_ceil(2), Progress::stderr(), Vec::new());
    progress.tell(&format!("the lag at {half} sends/s"));
    let part = Box::pin(lag::measure(options, half)).await?;
    (figures.sustained_per_s, figures.half_rate_lag_p99_ms) = (Some(rate as f64), part.p99_ms);
    report.add_part("lag at half the sustained rate", part);
    for (name, is_cut) in [("memory with a backlog", true), ("memory without a backlog", false)] {
        progress.tell(name);
        let (quarters_mb, part) = Box::pin(memory(options, half, is_cut)).await?;
        report.add_part(name, part);
        peaks.push(quarters_mb);
    }
    let messages = options.messages.unwrap_or(BENCH_SITE_BACKLOG);
    figures.memory = Vec::from_iter((0..4).map(|quarter| MemoryFigures {
        messages: messages * (quarter as u64 + 1) / 4,
        backlog_mb: peaks[0][quarter],
        no_backlog_mb: peaks[1][quarter],
    }));
    (figures.backlog_mb, figures.no_backlog_mb) = (Some(peaks[0][3]), Some(peaks[1][3]));
    Ok(())
}
