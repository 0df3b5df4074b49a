//! Pairs, clusters and sites.

use super::{SENDERS, Secret, start, until_reasons, without_index};
use crate::support::raft::{self, Cluster};
use crate::support::retention::Clock;
use crate::support::sites::Site;
use crate::support::{Load, Pair, PairOptions, Server, residue};

#[tokio::test(flavor = "multi_thread")]
async fn a_pair_fails_no_send_and_keeps_the_log_for_an_absent_node() {
    let clock = Clock::new();
    let mut pair = Pair::start(PairOptions { env: clock.options(without_index()).env, ..PairOptions::default() }).await;
    let secret = Secret::send(&pair.owner).await;
    secret.until_in(pair.nodes[1].data(), &["log", "state", "blobs"]).await;
    secret.delete(&pair.owner).await;
    let load = Load::start(&[pair.nodes[0].endpoint()], &pair.owner, (&pair.channel, SENDERS));
    start(&pair.owner).await;
    until_reasons(&pair.owner, "nodes", &["clean"; 2]).await;
    let book = load.stop().await;
    assert!(book.failures.is_empty(), "{:?}", book.failures);
    pair.nodes.iter().for_each(|node| residue::assert_erased(node.data(), &secret.word));

    let secret = Secret::send(&pair.owner).await;
    secret.delete(&pair.owner).await;
    start(&pair.owner).await;
    pair.nodes[0].kill9();
    pair.is_active(1).await;
    let owner = pair.person(1, &pair.owner);
    start(&owner).await;
    until_reasons(&owner, "nodes", &["absent", "peer"]).await;
    secret.until_in(pair.nodes[1].data(), &["log"]).await;
    // This also expires the upload, if the failover has lost the mark that it was sent.
    clock.set(3);
    // Another scrub gives the absent node no more time.
    start(&owner).await;
    assert!(owner.finding("scrub_late").await.unwrap()["names"][0].as_str().unwrap().starts_with("#1"));
    pair.nodes[0].start_again().await;
    pair.protected().await;
    // The kill may have left a report of the scrub as a diverged tail.
    drop(std::fs::remove_dir_all(pair.nodes[0].data().join("quarantine")));
    until_reasons(&owner, "nodes", &["clean"; 2]).await;
    pair.nodes.iter().for_each(|node| residue::assert_erased(node.data(), &secret.word));
    book.check(&owner, &pair.channel).await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_and_its_replica_fail_no_send() {
    let cluster = Cluster::start_with(vec![without_index(); 3]).await;
    let replica = raft::join_replica(&cluster.nodes[0], without_index(), &[]).await;
    let secret = Secret::send(&cluster.owner).await;
    for node in cluster.nodes.iter().chain([&replica]) {
        secret.until_in(node.data(), &["log", "state"]).await;
    }
    secret.delete(&cluster.owner).await;
    let endpoints = Vec::from_iter(cluster.nodes.iter().map(Server::endpoint));
    let load = Load::start(&endpoints, &cluster.owner, (&cluster.channel, SENDERS));
    start(&cluster.owner).await;
    until_reasons(&cluster.owner, "nodes", &["clean"; 4]).await;
    let book = load.stop().await;
    assert!(book.failures.is_empty(), "{:?}", book.failures);
    book.check(&cluster.owner, &cluster.channel).await;
    cluster.nodes.iter().chain([&replica]).for_each(|node| residue::assert_erased(node.data(), &secret.word));
    cluster.assert_same().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_site_is_not_confirmed_until_it_has_scrubbed() {
    let (first, owner, _) = Site::first().await;
    let second = first.linked("second").await;
    let remote = second.sign_in_when_filled(&owner).await;
    let secret = Secret::send(&owner).await;
    secret.until_in(second.server.data(), &["log", "blobs"]).await;
    secret.delete(&owner).await;
    start(&owner).await;
    assert_eq!(until_reasons(&owner, "nodes", &["clean"]).await["sites"][0]["state"], "not_confirmed");
    first.sync(&second).await;
    start(&remote).await;
    until_reasons(&owner, "sites", &["clean"]).await;
    for site in [&first, &second] {
        residue::assert_erased(site.server.data(), &secret.word);
    }
}
