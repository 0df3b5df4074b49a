//! Partitions of a pair without a witness lose and double nothing.

use std::time::{Duration, Instant};

use holdfast::bench::{self, BenchOptions, Fault, Scenario};
use holdfast::limits::{SENT_RING, TUNNEL_SILENCE_MS_MAX};
use serde_json::{Value, json};

use super::pass_through::passes_through;
use crate::support::load::flood;
use crate::support::pair::message;
use crate::support::people::client_id;
use crate::support::{Pair, PairOptions, Ws, until};

#[tokio::test]
async fn two_splits_in_a_row_lose_and_double_nothing() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        fault: Fault::Partition,
        witness: false,
        rounds: Some(2),
        clients: Some(4),
        rate: Some(200),
        no_tls: true,
        ..BenchOptions::new(Scenario::Failover)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    assert!(report.failover.takeovers == Some(2) && report.failover.merged > Some(0), "{report}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_send_that_was_held_on_its_way_through_the_standby_is_not_stored_again() {
    let pair = Pair::start(PairOptions { pass_through: true, ..PairOptions::alone() }).await;
    let (standby, channel, id) = (pair.api(1, &pair.owner), &pair.channel, client_id());
    until("the standby passes requests on", async || passes_through(&standby).await.then_some(())).await;
    let mut socket = Ws::connect(&standby).await;
    pair.nodes[1].pause();
    socket.request(json!({"op": "send", "channel_id": channel, "client_id": id, "body": "once"})).await;
    assert!(pair.owner.api.post(&format!("/channels/{channel}/messages"), message(&id, "once")).await.status < 300);
    flood(&pair.owner, &pair.owner.channel("public", &[]).await, SENT_RING.into()).await;
    let is_long = |status: &Value| status["members"][1]["heard_ms_ago"].as_u64() > Some(3 * TUNNEL_SILENCE_MS_MAX);
    pair.until_status(0, "the standby has been silent for long", is_long).await;
    pair.nodes[1].resume();
    socket.closed().await;
    pair.protected().await;
    assert_eq!(pair.owner.history(channel).await.len(), 1);
}

/// From the return of a node with so many messages, of which the other one has as many of its own, until the pair is protected.
async fn merge_time(records: usize) -> Duration {
    let env = vec![("HOLDFAST_LIMITS_SENDS_PER_SECOND".to_owned(), "0".to_owned())];
    let mut pair = Pair::start(PairOptions { env, ..PairOptions::alone() }).await;
    pair.nodes[1].stop().await;
    flood(&pair.owner, &pair.channel, records).await;
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    let owner = pair.person(1, &pair.owner);
    flood(&owner, &pair.channel, records).await;
    let begun = Instant::now();
    pair.nodes[0].spawn();
    while pair.status(1).await.is_none_or(|status| status["protected"] != true) {
        assert!(pair.nodes.iter_mut().all(|node| node.runs()), "a node has ended");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let took = begun.elapsed();
    assert_eq!(
        owner.api.get(&format!("/channels/{}/messages", pair.channel)).await.expect(200)["last_seq"],
        2 * records
    );
    took
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "measures, and takes minutes"]
async fn a_merge_is_measured_at_two_sizes() {
    let records = std::env::var("HOLDFAST_MERGE_RECORDS").map_or(30_000, |count| count.parse().unwrap());
    let (small, large) = (merge_time(records).await, merge_time(10 * records).await);
    let ratio = large.div_duration_f64(small);
    eprintln!("{records} records: {small:.1?}; ten times as many: {large:.1?}; {ratio:.1} times as long");
}
