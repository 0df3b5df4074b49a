//! The lag of a replica of a replica. Of each two people, one sends at a voter and the other listens at that replica.

use super::{manner, pin};
use crate::cluster::Role;
use crate::crew::Crew;
use crate::error::BenchError;
use crate::growth::{Growth, LagFigures};
use crate::limits::{BENCH_GROW_NODES_BEFORE, BENCH_GROW_REPLICAS, BENCH_RESTART_BODY_BYTES};
use crate::scenarios::send::people_in_twos;
use crate::scenarios::{Run, cluster};
use crate::station::Body;
use crate::stats::Latency;

pub(super) async fn measure(run: &mut Run<'_>, growth: &mut Growth) -> Result<(), BenchError> {
    let body = Body { timestamp: true, ..run.body(BENCH_RESTART_BODY_BYTES) };
    let (watched, mut plans) = people_in_twos(run, &manner(run.options, body)).await?;
    let last = add_chain(run).await?;
    for (index, (plan, _)) in plans.iter_mut().enumerate() {
        if index % 2 == 0 {
            plan.rate = plan.rate.map(|(rate, index, clients)| (rate, index / 2, clients / 2));
            plan.side = Some(pin(index % BENCH_GROW_NODES_BEFORE));
        } else {
            (plan.channels, plan.side) = ([].into(), Some(pin(last)));
        }
    }
    // So no listener is ever connected elsewhere.
    run.target.nodes.prefer(last);
    let mut crew = Crew::open(&run.target, Latency::Delivery, plans, &mut run.progress).await?;
    crew.measure(run.options.seconds(), &run.target, &mut run.progress).await;
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    growth.replica_lag =
        crew.stats.latencies_ms().map(|[p50_ms, _, p99_ms, max_ms]| LagFigures { p50_ms, p99_ms, max_ms });
    run.verify(&crew, &watched, body).await
}

/// Adds replicas that each follow the node before, the first of them a voter that does not lead. Returns the last one.
async fn add_chain(run: &mut Run<'_>) -> Result<usize, BenchError> {
    let leader = cluster(&mut run.target)?.in_sync(&mut run.progress).await?.node;
    let mut upstream = (leader + 1) % BENCH_GROW_NODES_BEFORE;
    for node in (BENCH_GROW_NODES_BEFORE..).take(BENCH_GROW_REPLICAS) {
        let cluster = cluster(&mut run.target)?;
        cluster.add(run.options, Role::Replica { upstream }).await?;
        cluster.in_sync(&mut run.progress).await?;
        run.target.learn_node(node)?;
        upstream = node;
    }
    Ok(upstream)
}
