//! Sends at a fixed rate over a long line: the lag, and the highest rate that the other site follows.

use super::peer::{self, Peer};
use super::{line, manner};
use crate::client::Trust;
use crate::crew::Crew;
use crate::limits::{BENCH_COMPARISON_ROUNDS, BENCH_SITE_SEARCH_STEPS_MAX, BENCH_SITE_SUSTAINED_SHARE};
use crate::nodes::Nodes;
use crate::progress::Progress;
use crate::scenarios::Run;
use crate::scenarios::send::people_in_twos;
use crate::stats::Latency;
use crate::{BenchError, BenchOptions, BenchReport};

/// Bisects between 0 and `peak`, with two steps for each round. It goes on while no rate has been sustained.
pub(super) async fn find_sustained_rate(
    options: &BenchOptions,
    peak: u64,
    report: &mut BenchReport,
) -> Result<Option<u64>, BenchError> {
    let mut steps = (2 * options.rounds.unwrap_or(BENCH_COMPARISON_ROUNDS)).min(BENCH_SITE_SEARCH_STEPS_MAX);
    let (mut sustained, mut too_high, mut progress) = (0, peak, Progress::stderr());
    while (steps > 0 || sustained == 0) && sustained + 1 < too_high {
        let rate = u64::midpoint(sustained, too_high);
        let (name, needed) = (format!("{rate} sends/s"), rate as f64 * BENCH_SITE_SUSTAINED_SHARE);
        let part = Box::pin(send_at(options, rate, needed)).await?;
        let delivered = part.rate_per_s.unwrap_or(0.0);
        progress.tell(&format!("{name}: {delivered:.0}/s arrive at the other site"));
        report.add_part(&name, part);
        if delivered >= needed {
            sustained = rate
        } else {
            too_high = rate
        }
        steps = steps.saturating_sub(1);
    }
    Ok((sustained > 0).then_some(sustained))
}

/// The report's latencies are the lag.
pub(super) async fn measure(options: &BenchOptions, rate: u64) -> Result<BenchReport, BenchError> {
    send_at(options, rate, 0.0).await
}

/// Of each two users, one sends at the first site and the other listens at the second. If fewer than `needed_per_s`
/// messages arrive, the sites are overloaded, and only that rate is reported.
async fn send_at(options: &BenchOptions, rate: u64, needed_per_s: f64) -> Result<BenchReport, BenchError> {
    let mut run = Run::start(options).await?;
    peer::init(&mut run).await?;
    let (peer, mut manner) = (Peer::start(&run, "second", false, None).await?, manner(&run));
    (manner.rate, manner.body.timestamp) = (Some(rate), true);
    let (watched, plans) = people_in_twos(&mut run, &manner).await?;
    let (address, _line) = line::start(peer.address.clone()).await.map_err(|error| BenchError::io("listen", &error))?;
    peer.catch_up(&mut run, &address).await?;
    let (mut listeners, mut senders): (Vec<_>, Vec<_>) = plans.into_iter().partition(|(plan, _)| plan.index % 2 == 0);
    let mut http = peer.http().await?;
    for (((listener, _), (sender, _)), mut watched) in listeners.iter_mut().zip(&mut senders).zip(watched) {
        run.target.sign_in(&mut http, &mut watched.reader).await?;
        (listener.channels, listener.token) = ([].into(), watched.reader.token);
        sender.rate = sender.rate.map(|(rate, index, clients)| (rate, index / 2, clients / 2));
    }
    let mut crew = Crew::open(&run.target, Latency::Delivery, senders, &mut run.progress).await?;
    run.target.nodes = Nodes::new(&peer.url, Trust::AnyCertificate)?;
    crew.add(&run.target, listeners, &mut run.progress).await?;
    // By default longer than the search index waits for a burst to end.
    crew.measure(4 * options.seconds(), &run.target, &mut run.progress).await;
    run.report.rate_per_s = Some(crew.stats.measured_per_s());
    if crew.stats.measured_per_s() < needed_per_s {
        return Ok(run.report);
    }
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    run.report.count(&crew.stats);
    let (sent, delivered) = (crew.stats.acknowledged.get(), crew.stats.delivered.get());
    if sent != delivered {
        run.report.add_error(format!("{delivered} of {sent} messages were delivered at the other site"));
    }
    Ok(run.report)
}
