//! What happens once in years: certificates expire, and the binary is replaced by hand.

use super::operation::refuse;
use super::policy::run;
use crate::support::raft::{Cluster, with_fixed_port};
use crate::support::{Options, Server, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_whose_certificates_have_all_expired_renews_them() {
    use holdfast::replication::pki::PairPki;
    let mut cluster = Cluster::start_with(vec![Options::plain(), Options::plain(), Options::plain()]).await;
    let load = |node: &Server| PairPki::load(&node.data().join("pair")).unwrap().unwrap();
    let is_expired = |node: &Server| load(node).validity().certificate_until < 1_700_000_000;
    for node in &cluster.nodes {
        load(node).prepare(&node.data().join("pair"), 1_300_000_000).unwrap();
    }
    futures_util::future::join_all(cluster.nodes.iter().map(|node| node.command(&["pair", "renew"]).run())).await;
    until("all use their expired certificates", async || cluster.nodes.iter().all(is_expired).then_some(())).await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    // The third node would never accept the other two if they renewed without it.
    for node in &mut cluster.nodes[..2] {
        node.start_again().await;
    }
    cluster.until_status(0, "two nodes serve", |status| status["condition"] == "exposed").await;
    assert!(cluster.nodes.iter().all(|node| is_expired(node) && !node.data().join("pair/member-next.pem").exists()));
    cluster.nodes[2].start_again().await;
    until("all are renewed", async || (!cluster.nodes.iter().any(is_expired)).then_some(())).await;
    cluster.protected().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_manual_update_is_held_until_it_is_accepted_and_then_needs_no_restart() {
    let (mut server, owner) = Server::start_set_up(with_fixed_port(Options::plain())).await;
    run(&server, &["update", "hold", "--from", "0.1.0"]).await;
    server.stop().await;
    server.start_again().await;
    refuse(&server, &["feed", "on"], "finalise the update").await;
    assert!(owner.finding("update_not_finalised").await.is_some());
    let watch = async || owner.api.put("/me/keywords", serde_json::json!({"keywords": ["pump"]})).await;
    watch().await.refused(409, "upgrade_pending");
    run(&server, &["update", "accept"]).await;
    watch().await.expect(200);
    assert!(owner.finding("update_not_finalised").await.is_none());
    run(&server, &["pair", "invite"]).await;
    run(&server, &["feed", "on"]).await;
}
