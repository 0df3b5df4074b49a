//! The same sends and fan-out on Holdfast, NATS and mosquitto in turn, on a fresh server every time and without TLS.

use std::rc::Rc;
use std::time::Duration;

use super::compare_send::{clients, observe, with_latencies};
use super::indexing::Burst;
use super::send::{Manner, people_in_twos};
use super::{Run, fanout};
use crate::BenchOptions;
use crate::check::Watched;
use crate::comparison::{Case, Comparison, Sample, Writes};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{BENCH_BODY_BYTES, BENCH_FILL_WINDOW, BENCH_LONE_CLIENTS, BENCH_PEERS_ROUNDS, BENCH_SEND_WINDOW};
use crate::machine::Machine;
use crate::peers::{AfterBurst, Peers};
use crate::progress::Progress;
use crate::reference::broker::Broker;
use crate::reference::pubsub::{Clients, Part};
use crate::report::BenchReport;
use crate::station::{Body, Gate};
use crate::stats::{Latency, Phase};

/// What the clients do.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Load {
    Pairs,
    Lone,
    Fanout,
}

impl Load {
    const fn name(self) -> &'static str {
        match self {
            Self::Pairs => "pairs",
            Self::Lone => "one at a time",
            Self::Fanout => "fan-out",
        }
    }

    const fn figures(self, peers: &mut Peers) -> &mut Comparison {
        match self {
            Self::Pairs => &mut peers.pairs,
            Self::Lone => &mut peers.lone,
            Self::Fanout => &mut peers.fanout,
        }
    }

    fn body(self, options: &BenchOptions) -> Body {
        Body { bytes: options.body_bytes.unwrap_or(BENCH_BODY_BYTES), timestamp: self == Self::Fanout }
    }

    /// How the clients of a load in pairs write.
    fn manner(self, options: &BenchOptions) -> Manner {
        let (clients, window) =
            if self == Self::Lone { (BENCH_LONE_CLIENTS, 1) } else { (clients(options), BENCH_SEND_WINDOW) };
        Manner { clients, body: self.body(options), window, rate: None, side: None }
    }

    /// How many others get each message.
    fn receivers(self, options: &BenchOptions) -> u64 {
        if self == Self::Fanout { fanout::shape(options).1 as u64 - 1 } else { 1 }
    }

    /// The same load for a broker. Unlike Holdfast, it sends nobody their own messages.
    fn parts(self, options: &BenchOptions) -> Vec<Part> {
        let part = |hears, says, window| Part { hears, says, window, gate: None, wake: Rc::default() };
        if self != Self::Fanout {
            let Manner { clients, window, .. } = self.manner(options);
            return (0..clients).map(|client| part(client, Some(client ^ 1), window)).collect();
        }
        let ((channels, members), mut parts) = (fanout::shape(options), Vec::new());
        for channel in 0..channels {
            let gate = Gate::new(self.receivers(options));
            let sender = part(channels, Some(channel), BENCH_FILL_WINDOW);
            parts.push(Part { wake: gate.wake.clone(), gate: Some(gate.clone()), ..sender });
            parts.extend((1..members).map(|_| Part { gate: Some(gate.clone()), ..part(channel, None, 0) }));
        }
        parts
    }
}

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let options = &BenchOptions { no_tls: true, ..options.clone() };
    let machine = Machine::here(Some(&std::env::temp_dir()));
    let mut report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
    let (mut peers, mut brokers, mut progress) = (Peers::default(), Vec::new(), Progress::stderr());
    for found in Broker::find_all() {
        match found {
            Ok(broker) => {
                peers.notes.push(broker.version().await?);
                brokers.push(broker);
            }
            Err(missing) => peers.notes.push(missing),
        }
    }
    let mut cases = vec![(Load::Pairs, Case::NoIndex)];
    for load in [Load::Pairs, Load::Lone, Load::Fanout] {
        cases.extend(
            [Case::Single].into_iter().chain(brokers.iter().map(|broker| broker.case)).map(|case| (load, case)),
        );
    }
    let (rounds, mut bursts) = (options.rounds.unwrap_or(BENCH_PEERS_ROUNDS), Vec::new());
    for round in 1..=rounds {
        for &(load, case) in &cases {
            let name = format!("round {round} of {rounds}, {}, {case}", load.name());
            let (sample, writes) = match brokers.iter().find(|broker| broker.case == case) {
                Some(broker) => Box::pin(measure_broker(broker, load, options)).await?,
                None => {
                    let (sample, writes, part) = Box::pin(measure_holdfast(case, load, options)).await?;
                    report.add_part(&name, part);
                    (sample, writes)
                }
            };
            progress.tell(&format!("{name}: {:.0}/s", sample.rate_per_s));
            load.figures(&mut peers).add_sends(case, sample, writes);
        }
        // A machine that gets faster or slower over time favours no case.
        cases.reverse();
        let (burst, part) = Box::pin(burst(options)).await?;
        report.add_part("burst", part);
        bursts.extend(burst);
    }
    peers.burst = AfterBurst::median(&bursts);
    peers.judge();
    report.peers = Some(peers);
    Ok(report)
}

async fn connect(run: &mut Run<'_>, load: Load) -> Result<(Vec<Watched>, Crew), BenchError> {
    if load == Load::Fanout {
        return fanout::connect(run, load.body(run.options)).await;
    }
    let (watched, plans) = people_in_twos(run, &load.manner(run.options)).await?;
    Ok((watched, Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?))
}

async fn measure_holdfast(
    case: Case,
    load: Load,
    options: &BenchOptions,
) -> Result<(Sample, Writes, BenchReport), BenchError> {
    let mut run = Run::start(options).await?;
    if let Some(server) = run.target.server().filter(|_| case == Case::NoIndex) {
        server.process().set_variable("HOLDFAST_SEARCH_INDEX", "false");
        let url = server.end_and_start().await?;
        run.target.nodes.moved(&url)?;
    }
    let (watched, mut crew) = connect(&mut run, load).await?;
    let sample = observe(&crew.stats, |phase| crew.enter(phase), &run.target.pids(), options.seconds()).await;
    crew.drain(load.receivers(options), &mut run.progress).await;
    crew.leave().await;
    run.verify(&crew, &watched, load.body(options)).await?;
    // Not ended in order: the server would first index all that it has put off.
    let writes = Writes::counted(&crew.stats).with_verdict(&run.report);
    Ok((with_latencies(sample, &crew.stats), writes, run.report))
}

async fn measure_broker(broker: &Broker, load: Load, options: &BenchOptions) -> Result<(Sample, Writes), BenchError> {
    let running = broker.start().await?;
    let clients = Clients::open(&running, load.parts(options), load.body(options)).await?;
    let sample =
        observe(&clients.stats, |phase| clients.enter(phase), &[running.process.pid()], options.seconds()).await;
    let lost = clients.drain(load.receivers(options)).await;
    if let Some(fault) = clients.stats.faults().1.pop() {
        return Err(running.process.failed(format!("{}: {fault}", broker.case)));
    }
    Ok((with_latencies(sample, &clients.stats), Writes { lost, ..Writes::counted(&clients.stats) }))
}

/// Sends at full speed for twice the time of a measurement, then waits until the last message is found.
async fn burst(options: &BenchOptions) -> Result<(Option<AfterBurst>, BenchReport), BenchError> {
    let mut run = Run::start(options).await?;
    let (watched, mut crew) = connect(&mut run, Load::Pairs).await?;
    let burst = Burst::begin(&run);
    crew.enter(Phase::Load);
    tokio::time::sleep(Duration::from_secs(2 * options.seconds())).await;
    crew.enter(Phase::Drain);
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    let after = burst.end(&mut run, &watched[0].reader, crew.stats.acknowledged.get()).await?;
    run.report.count(&crew.stats);
    Ok((after, run.finish().await))
}
