//! A conversion whose nodes are killed or cut off between its steps either completes or has changed nothing.

use serde_json::json;

use super::conversion::{SENDERS, complete};
use crate::support::raft::{self, with_fixed_port};
use crate::support::{Load, Options, Pair, PairOptions, Server};

/// Leaves what a process does that is killed just after it has recorded its next step.
fn leave_order(server: &Server, order: &serde_json::Value) {
    std::fs::write(server.data().join("pair/found.json"), order.to_string()).unwrap();
}

async fn both_nodes_are_killed(options: PairOptions, active_has_order: bool) {
    let mut pair = Pair::start(options).await;
    let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, SENDERS));
    load.until_more(5).await;
    pair.nodes.iter_mut().rev().for_each(Server::kill9);
    leave_order(&pair.nodes[1], &json!("learn"));
    if active_has_order {
        leave_order(&pair.nodes[0], &json!({"found": {"departed": []}}));
    }
    // The learner starts twice without the other node: it must still know that it has to ask.
    pair.nodes[1].start_again().await;
    pair.nodes[1].kill9();
    for node in pair.nodes.iter_mut().rev() {
        node.start_again().await;
    }
    let cluster = complete(pair).await;
    load.until_more(5).await;
    let book = load.stop().await;
    cluster.owner.say(&cluster.channel, "after all the others").await;
    book.check(&cluster.owner, &cluster.channel).await;
    cluster.assert_same().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_active_node_completes_a_conversion_that_only_its_standby_has_begun() {
    both_nodes_are_killed(PairOptions::default(), false).await;
    both_nodes_are_killed(PairOptions::alone(), false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_conversion_that_both_nodes_have_begun_completes() {
    both_nodes_are_killed(PairOptions::default(), true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_whose_standby_does_not_answer_stays_a_pair() {
    let pair = Pair::start(PairOptions::default()).await;
    pair.nodes[1].pause();
    let refused = pair.nodes[0].command(&["cluster", "create", "--from-pair"]).run().await;
    let reason = &refused.expect(1).stderr;
    assert!(reason.contains("cluster_conversion_unknown") || reason.contains("pair_exposed"), "{reason}");
    pair.nodes[1].resume();
    pair.protected().await;
    assert_eq!(raft::cluster_status(pair.nodes[1].data()).await, None);
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dissolution_completes_after_a_kill_at_each_step() {
    let (mut server, owner) = Server::start_set_up(with_fixed_port(Options::plain())).await;
    let channel = owner.channel("public", &[]).await;
    raft::form(&server, Vec::new()).await;
    let mut sent = vec![owner.say(&channel, "in the cluster").await];
    // The second time, the vote is gone and only the order is left to remove.
    for _ in 0..2 {
        server.kill9();
        leave_order(&server, &json!("dissolve"));
        server.restart().await;
        assert_eq!(raft::cluster_status(server.data()).await, None);
        sent.push(owner.say(&channel, "alone").await);
    }
    raft::form(&server, Vec::new()).await;
    assert_eq!(owner.history(&channel).await, sent);
    server.stop().await;
}
