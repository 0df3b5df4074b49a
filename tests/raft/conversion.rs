//! A pair becomes a cluster and a pair again, while messages are sent.

use std::time::Duration;

use super::operation::refuse;
use crate::support::files::{read, send_file};
use crate::support::load::Senders;
use crate::support::raft::{self, Cluster, listed};
use crate::support::{Load, Options, Pair, PairOptions, pair, until};

pub(crate) const SENDERS: Senders = Senders { ws: 1, http: 1, gap: Duration::from_millis(50) };

/// Waits until both nodes of a converted pair serve, and adds a third.
pub(super) async fn complete(pair: Pair) -> Cluster {
    let Pair { nodes, owner, channel, witness: _witness } = pair;
    let mut cluster = Cluster { nodes: nodes.into(), owner, channel };
    for index in 0..2 {
        cluster.until_status(index, "it serves", |status| status["serves"] == true && listed(status).len() == 2).await;
    }
    until("the witness is removed", async || {
        let settings = pair::admin_get(cluster.nodes[0].data(), "/api/v1/admin/pair").await?["settings"].take();
        (settings["members"].as_array()?.len() == 2).then_some(())
    })
    .await;
    let third = raft::join(&cluster.nodes[0], Options::plain()).await;
    cluster.nodes.push(third);
    cluster.protected().await;
    cluster
}

/// The first node stays, and the second becomes its standby with the data that it has.
async fn back_to_a_pair(cluster: Cluster) -> Pair {
    let numbers: Vec<String> =
        listed(&cluster.status(0).await.unwrap())[1..].iter().map(|node| node["number"].to_string()).collect();
    let first = &cluster.nodes[0];
    refuse(first, &["cluster", "dissolve"], "cluster_has_nodes").await;
    first.command(&["cluster", "remove", &numbers[0], &numbers[1]]).run().await.expect(0);
    let is_alone = |status: &serde_json::Value| listed(status).len() == 1 && status["changing"] == false;
    cluster.until_status(0, "one node is left", |status| is_alone(status) && status["serves"] == true).await;
    first.command(&["cluster", "dissolve"]).run().await.expect(0);
    refuse(first, &["cluster", "status"], "cluster_none").await;
    let status = first.command(&["status"]).run().await;
    assert!(status.stdout.contains("this node is alone"), "{status:?}");
    refuse(first, &["cluster", "create", "--from-pair"], "pair_no_peer").await;

    let Cluster { mut nodes, owner, channel } = cluster;
    nodes.truncate(2);
    nodes[1].stop().await;
    pair::join_with(&nodes[1], &pair::invite(&nodes[0], false).await).await;
    nodes[1].start_again().await;
    let pair = Pair { nodes: nodes.try_into().ok().unwrap(), witness: None, owner, channel };
    pair.protected().await;
    pair
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_becomes_a_cluster_and_a_pair_again_under_load() {
    let pair = Pair::start(PairOptions::default()).await;
    let files = pair.owner.channel("public", &[]).await;
    let file = send_file(&pair.owner, &files, "plan.txt", b"the plan").await;
    let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, SENDERS));
    load.until_more(5).await;
    refuse(&pair.nodes[1], &["cluster", "create", "--from-pair"], "not_active").await;
    pair.nodes[0].command(&["cluster", "create", "--from-pair"]).run().await.expect(0);
    let cluster = complete(pair).await;
    load.until_more(5).await;
    for index in 0..3 {
        assert_eq!(read(&cluster.person(index, &cluster.owner).api, &files, &file).await.text(), "the plan");
    }

    let pair = back_to_a_pair(cluster).await;
    pair.nodes[0].command(&["switchover"]).run().await.expect(0);
    assert_eq!(pair.protected().await, 1);
    refuse(&pair.nodes[1], &["cluster", "create", "--from-pair"], "cluster_standby_was_voter").await;
    load.until_more(5).await;
    let (book, owner) = (load.stop().await, pair.person(1, &pair.owner));
    book.check(&owner, &pair.channel).await;
    assert_eq!(read(&owner.api, &files, &file).await.text(), "the plan");
    assert_eq!(owner.audited("pair.cluster_changed").await.len(), 2);
    pair.finish().await;
}
