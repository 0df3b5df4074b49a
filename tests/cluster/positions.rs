//! Positions of a history that was replaced do not resume, and all others do.

use serde_json::json;

use crate::api::feed;
use crate::support::positions::{current, expect, expect_with, overtake};
use crate::support::raft::with_fixed_port;
use crate::support::{Options, Pair, PairOptions, Server, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_diverged_tail_does_not_resume_before_or_after_it_is_merged() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    let (channel, loser, winner) = (pair.channel.clone(), pair.owner.clone(), pair.person(1, &pair.owner));
    feed::set(&loser.api, json!({"on": true})).await.expect(200);
    until("the pair is protected", async || loser.audited("pair.protected").await.pop()).await;
    pair.nodes[1].kill9();
    let shared = current(&loser.api).await;
    let tail = loser.say(&channel, "in the tail").await;
    let (lost, feed) = (current(&loser.api).await, loser.api.get("/admin/feed").await.expect(200));
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    assert_eq!(winner.say(&channel, "in its place").await["seq"], tail["seq"]);
    overtake(&winner, &channel, &lost).await;

    expect(&winner.api, &lost, false).await;
    expect(&winner.api, &shared, true).await;
    let gap = winner.api.get(&format!("/admin/feed?after={}", feed["cursor"].as_str().unwrap())).await.expect(200);
    assert_eq!(gap["items"][0]["data"]["reason"], "unknown_cursor");
    let reloaded = current(&winner.api).await;

    pair.nodes[0].start_again().await;
    until("the tail is merged", async || winner.audited("pair.salvaged").await.pop()).await;
    expect(&winner.api, &lost, false).await;
    expect(&winner.api, &reloaded, true).await;

    pair.protected().await;
    let merged = current(&winner.api).await;
    pair.nodes[1].stop().await;
    pair.is_active(0).await;
    expect(&loser.api, &lost, false).await;
    expect_with(&loser.api, &merged, merged["history"].as_str().unwrap(), true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failover_without_a_witness_resumes() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    // Until this record is logged, the standby must assume that the active node acknowledged records alone.
    until("the pair is protected", async || pair.owner.audited("pair.protected").await.pop()).await;
    pair.owner.say(&pair.channel, "on both").await;
    let cursor = current(&pair.owner.api).await;
    pair.nodes[0].kill9();
    pair.is_active(1).await;
    let there = pair.person(1, &pair.owner);
    overtake(&there, &pair.channel, &cursor).await;
    expect(&there.api, &cursor, true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_resumes_and_a_disk_that_was_rolled_back_does_not() {
    let (mut server, owner) = Server::start_set_up(with_fixed_port(Options::plain())).await;
    let channel = owner.channel("public", &[]).await;
    for is_cluster in [false, true] {
        if is_cluster {
            server.command(&["cluster", "create"]).run().await.expect(0);
        }
        let (scratch, before) = (tempfile::tempdir().unwrap(), current(&owner.api).await);
        server.stop().await;
        let copy = scratch.path().join("data");
        assert!(std::process::Command::new("cp").arg("-a").arg(server.data()).arg(&copy).status().unwrap().success());
        server.restart().await;
        expect(&owner.api, &before, true).await;
        owner.say(&channel, "lost").await;
        let lost = current(&owner.api).await;
        server.stop().await;
        std::fs::remove_dir_all(server.data()).unwrap();
        std::fs::rename(&copy, server.data()).unwrap();
        server.restart().await;
        overtake(&owner, &channel, &lost).await;
        expect_with(&owner.api, &lost, lost["history"].as_str().unwrap(), false).await;
    }
}
