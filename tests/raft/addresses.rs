//! Nodes that move to new addresses, one at a time or all at once.

use super::operation::refuse;
use crate::support::pair::admin_get;
use crate::support::raft::Cluster;
use crate::support::{Pair, PairOptions, Server, until};

/// Kills the nodes, gives them this host, and returns the arguments that name their new addresses.
fn relocate(nodes: &mut [Server], host: &str) -> Vec<String> {
    for node in &mut *nodes {
        node.kill9();
        node.change(|options| host.clone_into(&mut options.site.host));
    }
    nodes.iter().zip(1..).map(|(node, number)| format!("{number}={}", node.peer_address())).collect()
}

async fn assign_and_start(node: &mut Server, command: &str, assignments: &[String]) {
    let arguments: Vec<&str> =
        [command, "addresses"].into_iter().chain(assignments.iter().map(String::as_str)).collect();
    node.command(&arguments).run().await.expect(0);
    node.start_again().await;
}

/// Waits until every node's shared settings have every node's address.
async fn until_stored(nodes: &[Server]) {
    for node in nodes {
        until("the addresses are stored", async || {
            let settings = admin_get(node.data(), "/api/v1/admin/pair").await?["settings"].to_string();
            nodes.iter().all(|other| settings.contains(&other.peer_address())).then_some(())
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_remembers_new_addresses_and_is_renumbered() {
    let mut cluster = Cluster::start(3).await;
    cluster.owner.say(&cluster.channel, "before the move").await;
    for index in [1, 2] {
        relocate(&mut cluster.nodes[index..=index], "127.0.0.2");
        cluster.nodes[index].start_again().await;
        until_stored(&cluster.nodes).await;
    }
    cluster.protected().await;
    cluster.nodes[0].command(&["cluster", "addresses", "2=127.0.0.3:1"]).run().await.expect(1);

    let assignments = relocate(&mut cluster.nodes, "127.0.0.3");
    let taken = assignments[0].replacen('1', "2", 1);
    for (wrong, why) in [("9=127.0.0.3:1", "no node 9"), ("2=127.0.0.3", "peer port"), (&taken, "twice")] {
        refuse(&cluster.nodes[0], &["cluster", "addresses", &assignments[0], wrong], why).await;
    }
    for node in &mut cluster.nodes {
        assign_and_start(node, "cluster", &assignments).await;
    }
    until_stored(&cluster.nodes).await;
    cluster.protected().await;
    let owner = cluster.person(0, &cluster.owner);
    owner.say(&cluster.channel, "after the move").await;
    assert_eq!(owner.history(&cluster.channel).await.len(), 2);
    assert!(owner.audited("pair.promoted_by_force").await.is_empty());
    cluster.assert_same().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_is_renumbered() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    let assignments = relocate(&mut pair.nodes, "127.0.0.2");
    for node in &mut pair.nodes {
        assign_and_start(node, "pair", &assignments).await;
    }
    until_stored(&pair.nodes).await;
    pair.protected().await;
    pair.finish().await;
}
