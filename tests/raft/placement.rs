//! Zones, the preferred zone, and draining a node.

use serde_json::{Value, json};

use super::conversion::SENDERS;
use super::operation::{refuse, until_finding};
use crate::support::raft::{Cluster, listed};
use crate::support::{Load, Server, Ws, until};

async fn run(cluster: &Cluster, index: usize, arguments: &[&str]) -> String {
    let arguments = [&["cluster"], arguments].concat();
    cluster.nodes[index].command(&arguments).run().await.expect(0).stdout.clone()
}

fn zones(status: &Value) -> Value {
    listed(status).iter().map(|node| node["zone"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_leader_returns_to_its_zone_and_a_drained_node_only_votes() {
    let mut cluster = Cluster::start(3).await;
    let endpoints: Vec<_> = cluster.nodes.iter().rev().map(Server::endpoint).collect();
    let load = Load::start(&endpoints, &cluster.owner, (&cluster.channel, SENDERS));
    zones_are_set_on_any_node(&cluster).await;
    a_drained_leader_hands_over_and_sends_its_clients_away(&mut cluster).await;

    cluster.until_status(0, "the drained node may stop", |status| listed(status)[2]["may_stop"] == true).await;
    assert!(run(&cluster, 0, &["drain", "2"]).await.contains("Do not stop it yet"), "node 3 may be stopped already");
    run(&cluster, 0, &["undrain", "2"]).await;

    // With one more node down, the drained one is needed for a majority.
    cluster.nodes[1].kill9();
    load.until_more(5).await;
    cluster.until_status(0, "it notices", |status| status["tolerated_failures"] == 0 && status["leader"] == 1).await;
    assert!(run(&cluster, 0, &["drain", "3"]).await.contains("Do not stop it yet"));
    refuse(&cluster.nodes[0], &["cluster", "drain", "1"], "cluster_all_drained").await;
    cluster.nodes[1].start_again().await;
    run(&cluster, 2, &["undrain", "3"]).await;
    cluster.until_status(2, "it leads again", |status| status["leader"] == 3 && status["serves"] == true).await;
    let (book, owner) = (load.stop().await, cluster.person(2, &cluster.owner));
    owner.say(&cluster.channel, "after all the others").await;
    book.check(&owner, &cluster.channel).await;
    assert_eq!(owner.finding("cluster_node_drained").await, None);
    // This order was given on the drained node, which could not write it down at the time.
    let changes = owner.audited("pair.cluster_changed").await;
    assert!(changes.iter().any(|record| record["after"]["text"] == "node 3 is back in service"), "{changes:?}");
    assert!(changes.iter().all(|record| record["address"] == "local"), "{changes:?}");
    cluster.assert_same().await;
}

async fn zones_are_set_on_any_node(cluster: &Cluster) {
    run(cluster, 1, &["zone", "East", "1"]).await;
    let shown = run(cluster, 2, &["zone", " east\u{3000}", "2"]).await;
    assert!(shown.contains("Warning: zone East has a majority"), "{shown}");
    assert_eq!(until_finding(&cluster.owner, "cluster_zone_majority").await["names"], json!(["East"]));
    run(cluster, 0, &["zone", "west", "2"]).await;
    run(cluster, 0, &["zone", "二号机房", "3"]).await;
    for wrong in
        [&["zone", "west", "1", "9"][..], &["drain", "9"], &["replace", "9"], &["remove", "3", "9"], &["transfer", "9"]]
    {
        refuse(&cluster.nodes[0], &[&["cluster"], wrong].concat(), "there is no node 9").await;
    }
    let unnamed = cluster.nodes[0].command(&["cluster", "zone", "1", "2"]).run().await;
    assert!(unnamed.expect(2).stderr.contains("the zone's name comes first"), "{unnamed:?}");
    refuse(&cluster.nodes[0], &["cluster", "zone", &"x".repeat(41), "1"], "invalid_body").await;
    refuse(&cluster.nodes[0], &["cluster", "prefer", "north"], "cluster_zone_not_found").await;
    let shown = run(cluster, 0, &["prefer", "二号机房"]).await;
    assert!(shown.contains("二号机房 (preferred)") && !shown.contains("Warning"), "{shown}");
    let status = cluster.until_status(2, "it leads", |status| status["leader"] == 3 && status["serves"] == true).await;
    assert_eq!((zones(&status), &status["majority_zone"]), (json!(["East", "west", "二号机房"]), &Value::Null));
}

async fn a_drained_leader_hands_over_and_sends_its_clients_away(cluster: &mut Cluster) {
    let api = cluster.person(2, &cluster.owner).api;
    let mut socket = Ws::connect(&api).await;
    cluster.until_status(0, "the connection is counted", |status| listed(status)[2]["connections"] != 0).await;
    let shown = run(cluster, 2, &["drain", "3"]).await;
    assert!(shown.contains("Node 3 is drained.") && !shown.contains("leader, drained"), "{shown}");
    cluster.until_status(0, "no connection is left", |status| listed(status)[2]["connections"] == 0).await;
    assert_eq!(socket.closed().await, Some(4010));
    cluster.nodes[2].kill9();
    cluster.nodes[2].start_again().await;
    let rests =
        |status: &Value| status["condition"] == "protected" && status["leader"] != 3 && status["serves"] == false;
    cluster.until_status(2, "it is in sync and does not serve", rests).await;
    assert_eq!(api.try_get("/readyz").await.unwrap().status, 503);
    until_finding(&cluster.owner, "cluster_node_drained").await;
    until("another node makes the backups", async || {
        (listed(&cluster.status(0).await?)[2]["makes_backups"] == false).then_some(())
    })
    .await;
    refuse(&cluster.nodes[0], &["cluster", "transfer", "3"], "cluster_node_not_ready").await;
}
