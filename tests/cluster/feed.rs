//! The change feed through failovers: the manual's reader, killed again and again, and both brokers.

use std::collections::HashSet;

use holdfast_brokers::Purpose;
use serde_json::{Value, json};

use crate::api::feed::{reader, set};
use crate::support::brokers::{Broker, manual_block};
use crate::support::pair::{Pair, PairOptions};
use crate::support::raft::Cluster;
use crate::support::sites::send_many;
use crate::support::{Options, Person, Server, until};

/// The `seq` of each new message, at its first delivery.
fn sequence(events: &[Value]) -> Vec<u64> {
    let mut seen = HashSet::new();
    assert!(events.iter().all(|event| event["type"] != "feed.gap"));
    let first = events.iter().filter(|event| seen.insert(format!("{}{}", event["source"], event["id"])));
    first.filter_map(|event| event["data"]["message"]["seq"].as_u64()).collect()
}

/// `nodes` begins with the one that leads.
async fn nothing_is_missed(nodes: &mut [Server], owner: &Person, channel: &str, kind: &'static str) {
    let (mut broker, folder) = (Broker::start(kind).await, tempfile::tempdir().unwrap());
    let at = |node: &Server| Person { api: node.api().with_token(owner.token()), ..owner.clone() };
    set(&at(&nodes[0]).api, json!({"on": true, "broker": broker.settings()})).await.expect(200);
    let (token, urls) = (reader(&at(&nodes[0]).api).await, Vec::from_iter(nodes.iter().map(Server::url)));
    let mut python = tokio::process::Command::new("python3");
    python
        .arg("-c")
        .arg(manual_block("FEED", "import"))
        .args(urls)
        .env("FEED_TOKEN", token.token())
        .env("no_proxy", "*");
    let mut running = python.current_dir(folder.path()).kill_on_drop(true).spawn().unwrap();
    let archived = || {
        let lines = std::fs::read_to_string(folder.path().join("archive.jsonl")).unwrap_or_default();
        sequence(&Vec::from_iter(lines.lines().filter_map(|line| serde_json::from_str(line).ok())))
    };
    for round in 0..6 {
        let sender = at(&nodes[usize::from(round > 2)]);
        send_many(&sender, channel, 200).await;
        until("the reader is in this round", async || (archived().len() > round * 200).then_some(())).await;
        if round == 2 {
            nodes[0].kill9();
            until("another node has taken over", async || {
                (at(&nodes[1]).api.get("/admin/feed").await.status == 200).then_some(())
            })
            .await;
            continue;
        }
        running.kill().await.unwrap();
        running = python.spawn().unwrap();
        if round == 3 {
            broker.kill9();
        }
    }
    until("the error is shown", async || {
        at(&nodes[1]).api.get("/admin/feed/settings").await.json()["error"].is_string().then_some(())
    })
    .await;
    broker.restart(|settings| settings).await;
    let (client, mut pushed) = (broker.client().await, Vec::new());
    let stream = client.open("holdfast-feed", Purpose::Receive).await.unwrap();
    until("both have the last message", async || {
        pushed.extend(
            stream.take(500).await.unwrap().iter().map(|bytes| serde_json::from_slice::<Value>(bytes).unwrap()),
        );
        (sequence(&pushed).contains(&1_200) && archived().contains(&1_200)).then_some(())
    })
    .await;
    assert_eq!([sequence(&pushed), archived()], [(); 2].map(|()| Vec::from_iter(1..=1_200)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_reader_and_redis_miss_nothing_in_a_pairs_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    assert_eq!(pair.protected().await, 0);
    nothing_is_missed(&mut pair.nodes, &pair.owner, &pair.channel, "redis").await;
    pair.nodes[1].assert_no_mismatch();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_reader_and_nats_miss_nothing_in_a_leader_change() {
    let mut cluster = Cluster::start_with(Vec::from_iter((0..3).map(|_| crate::support::sites::node().0))).await;
    let leader = cluster.leader().await;
    cluster.nodes.swap(0, leader);
    nothing_is_missed(&mut cluster.nodes, &cluster.owner, &cluster.channel, "nats").await;
}

/// The broker holds a part of the backlog, and a short event would fit where the long one before it does not.
async fn a_full_broker_gets_each_event_once_and_in_order(broker: &Broker) {
    const COUNT: u64 = 300;
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("public", &[]).await;
    set(&owner.api, json!({"on": true})).await.expect(200);
    for number in 0..COUNT {
        owner.say(&channel, &"已发货。".repeat(if number % 2 == 0 { 900 } else { 1 })).await;
    }
    let client = broker.client().await;
    set(&owner.api, json!({"on": true, "broker": broker.settings()})).await.expect(200);
    let error = async || owner.api.get("/admin/feed/settings").await.json()["error"].as_str().map(str::to_owned);
    println!("{}", until("the broker is full", error).await);
    let (stream, mut pushed) = (client.open("holdfast-feed", Purpose::Receive).await.unwrap(), Vec::new());
    until("the last message has arrived", async || {
        let events = stream.take(20).await.unwrap();
        let seq = |bytes| serde_json::from_slice::<Value>(bytes).unwrap()["data"]["message"]["seq"].as_u64();
        pushed.extend(events.iter().filter_map(|bytes| seq(bytes)));
        pushed.contains(&COUNT).then_some(())
    })
    .await;
    assert_eq!(pushed, Vec::from_iter(1..=COUNT));
    server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_nats_stream_gets_each_event_once_and_in_order() {
    let broker = Broker::start("nats").await;
    // A stream for packets, from which reading removes.
    broker.client_with(Some(300_000)).await.open("holdfast-feed", Purpose::Send).await.unwrap();
    a_full_broker_gets_each_event_once_and_in_order(&broker).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_redis_gets_each_event_once_and_in_order() {
    let mut broker = Broker::start("redis").await;
    broker.restart(|settings| settings + "maxmemory 2mb\n").await;
    a_full_broker_gets_each_event_once_and_in_order(&broker).await;
}
