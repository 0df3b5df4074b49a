//! A pair without a witness says when a node may lack records, and when one runs twice.

use serde_json::Value;

use crate::support::follower::copy_directory;
use crate::support::{Options, Pair, PairOptions, Server, until};

fn waits(status: &Value) -> bool {
    status["notices"].to_string().contains("the other node may hold acknowledged records that this one lacks")
}

/// The status of a node in which `protected` is this.
async fn until_protected(pair: &Pair, index: usize, protected: bool) -> Value {
    pair.until_status(index, &format!("protected: {protected}"), |status| status["protected"] == protected).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_standby_waits_and_a_forced_promotion_alarms_until_the_other_node_is_merged() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    let (owner, channel) = (pair.person(1, &pair.owner), pair.channel.clone());
    pair.nodes[1].stop().await;
    pair.owner.say(&channel, "only here").await;
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    assert_eq!(pair.until_status(1, "it waits", waits).await["role"], "standby");

    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.nodes[1].stop().await;
    pair.nodes[1].start_again().await;
    pair.is_active(1).await;
    assert_eq!(owner.finding("promoted_unproven").await.unwrap()["level"], "critical");

    pair.nodes[0].start_again().await;
    until_protected(&pair, 1, true).await;
    assert_eq!(owner.history(&channel).await.len(), 1, "it is protected only after the merge");
    until("the alarm ends", async || owner.finding("promoted_unproven").await.is_none().then_some(())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_that_was_paused_waits() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    pair.nodes[1].pause();
    // So that the active's word that it goes on alone is not waiting in a socket.
    let is_cut = |status: &Value| status["members"][1]["links"][0]["up"] == false;
    pair.until_status(0, "the link is down", is_cut).await;
    pair.owner.say(&pair.channel, "only here").await;
    let is_long = |status: &Value| status["members"][1]["heard_ms_ago"].as_u64() > Some(4_500);
    pair.until_status(0, "the pause is longer than a failover", is_long).await;
    pair.nodes[0].kill9();
    pair.nodes[1].resume();
    assert_eq!(pair.until_status(1, "it waits", waits).await["role"], "standby");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_clone_of_the_standby_is_reported_and_does_not_take_its_place() {
    let mut pair = Pair::start(PairOptions::alone()).await;
    pair.nodes[1].stop().await;
    let mut clone = Server::prepare(Options::plain());
    copy_directory(pair.nodes[1].data(), clone.data());
    pair.nodes[1].start_again().await;
    pair.protected().await;
    clone.spawn();
    let alarm = until("the clone is noticed", async || pair.owner.finding("node_cloned").await).await;
    assert_eq!(alarm["level"], "critical");
    for index in [0, 1] {
        assert!(until_protected(&pair, index, false).await["summary"].to_string().contains("two machines"));
    }

    pair.nodes[1].stop().await;
    pair.owner.say(&pair.channel, "not for the clone").await;
    pair.nodes[1].start_again().await;
    let status = pair.until_status(0, "the standby is back", |status| status["pairing"]["state"] == "paired").await;
    let links = status["members"][1]["links"].as_array().unwrap();
    assert_eq!(Vec::from_iter(links.iter().map(|link| &link["address"])), [&Value::from(pair.nodes[1].peer_address())]);
    assert_eq!(status["protected"], false);

    clone.kill9();
    pair.protected().await;
    assert_eq!(pair.owner.finding("node_cloned").await, None);
}
