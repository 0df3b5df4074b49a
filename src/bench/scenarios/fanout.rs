//! One of each channel's members writes, all others receive: deliveries per second, and how old a message is on arrival.

use std::rc::Rc;

use tokio::sync::Notify;

use super::Run;
use crate::BenchOptions;
use crate::check::{self, Watched};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{BENCH_BODY_BYTES, BENCH_FANOUT_CLIENTS, BENCH_FANOUT_MEMBERS, BENCH_FILL_WINDOW};
use crate::server::NewChannel;
use crate::station::{Body, Gate, Plan};
use crate::stats::Latency;

/// How many channels there are, and how many members each has.
pub(super) fn shape(options: &BenchOptions) -> (usize, usize) {
    let clients = options.clients.or(options.connections).unwrap_or(BENCH_FANOUT_CLIENTS);
    let members = BENCH_FANOUT_MEMBERS.min(clients);
    (clients / members, members)
}

/// The channels and the connections of their members.
pub(super) async fn connect(run: &mut Run<'_>, body: Body) -> Result<(Vec<Watched>, Crew), BenchError> {
    let (channels, members) = shape(run.options);
    let people = run.target.people(channels * members, &mut run.progress).await?;
    let mut http = run.target.http().await?;
    let receivers = members as u64 - 1;
    let sends_per_s = run.options.rate.map(|deliveries| deliveries as f64 / receivers as f64);
    let mut watched = Vec::new();
    let mut plans = Vec::new();
    for (index, members) in people.chunks_exact(members).enumerate() {
        let new = NewChannel { token: &members[0].token, index, members: &members[1..] };
        let channel = run.target.channel(&mut http, &new).await?;
        let first = plans.len() as u32;
        let gate = Gate::new(receivers);
        for (person, index_in_all) in members.iter().zip(first..) {
            let is_sender = index_in_all == first;
            let plan = Plan {
                index: index_in_all,
                token: person.token.clone(),
                channels: if is_sender { [channel].into() } else { [].into() },
                window: BENCH_FILL_WINDOW,
                rate: sends_per_s.map(|rate| (rate, index, channels)),
                quota: None,
                side: None,
                gate: Some(gate.clone()),
                body,
            };
            plans.push((plan, if is_sender { gate.wake.clone() } else { Rc::new(Notify::new()) }));
        }
        let receivers = (first..plans.len() as u32).collect();
        watched.push(Watched { channel, reader: members[0].clone(), senders: vec![first], receivers });
    }
    Ok((watched, Crew::open(&run.target, Latency::Delivery, plans, &mut run.progress).await?))
}

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let body = Body { timestamp: true, ..run.body(BENCH_BODY_BYTES) };
    let ((channels, members), (watched, mut crew)) = (shape(run.options), connect(run, body).await?);
    let usage = crew.measure(run.options.seconds(), &run.target, &mut run.progress).await;
    crew.drain(members as u64 - 1, &mut run.progress).await;
    crew.leave().await;
    run.report.used(usage);
    run.report.count(&crew.stats);
    run.report.count_messages(&crew.stats);
    run.report.connections = Some((channels * members) as u64);
    (run.report.rate_per_s, run.report.rate_of) = (Some(crew.stats.rates_per_s().1), "deliveries");
    run.report.judge(check::channels(&run.target, &watched, body, (&crew.books, &mut run.progress)).await?);
    Ok(())
}
