//! A merge in a pair and in a cluster, and beside diverged tails.

use super::*;
use crate::support::pair::join;
use crate::support::raft::{Cluster, form};
use crate::support::{Pair, PairOptions};

/// Loses the active node 0, and forces node 1, which is stopped, to take over.
async fn promote_stale_standby(pair: &mut Pair) -> Person {
    pair.nodes[0].kill9();
    pair.nodes[1].start_again().await;
    pair.nodes[1].command(&["promote", "--force", "--yes"]).run().await.expect(0);
    pair.is_active(1).await;
    pair.person(1, &pair.owner)
}

async fn until_tail_is_merged(pair: &mut Pair) {
    pair.nodes[0].start_again().await;
    pair.until_status(0, "the tail is merged", |status| status["quarantine"][0]["salvaged"] == true).await;
    assert_eq!(pair.protected().await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tail_that_returns_after_a_merge_adds_only_what_is_new() {
    let (mut pair, place) = (Pair::start(PairOptions::alone()).await, tempfile::tempdir().unwrap());
    let (old, channel, lost) = (pair.owner.clone(), pair.channel.clone(), place.path().join("lost"));
    pair.nodes[1].stop().await;
    let (author, private) = (old.invite("member", &[&channel]).await, old.channel("private", &[]).await);
    let (root, withdrawn) = (author.say(&channel, "root").await, old.say(&channel, "withdrawn").await);
    let thread = old.thread(&channel, root["seq"].as_u64().unwrap()).await;
    old.say(&thread, "copied reply").await;
    let file = send_file(&old, &private, "a.txt", b"content").await;
    copy(pair.nodes[0].data(), &lost);
    old.change(&withdrawn, None).await;
    old.say(&thread, "later reply").await;
    let owner = promote_stale_standby(&mut pair).await;
    owner.say(&channel, "new").await;

    assert_eq!(preview_and_merge(&pair.nodes[1], &["--data-dir", text(&lost)]).await["totals"]["messages"], 4);
    until_tail_is_merged(&mut pair).await;
    assert_eq!(texts(&owner, &channel).await, ["new", "root"]);
    assert_eq!(texts(&owner, &thread).await, ["copied reply", "later reply"]);
    assert_eq!(owner.history(&private).await.len(), 1);
    assert_eq!(read(&owner.api, &private, &file).await.text(), "content");
    pair.nodes[0].command(&["merge", "--data-dir", text(&lost)]).run().await.expect(1);
    pair.equal_logs().await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_merged_or_restored_on_the_losing_side_of_a_split_arrives_whole() {
    let options = PairOptions::alone();
    let mut machine = Machine::new(options.server(0)).await;
    let (old, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    let merged = send_file(&old, &channel, "merged.txt", b"merged").await;
    old.say(&old.thread(&channel, 1).await, "merged reply").await;
    let lost = machine.roll_back().await;
    let restored = send_file(&old, &channel, "restored.txt", b"restored").await;
    old.api.put(&format!("/channels/{channel}/messages/1/reactions/%F0%9F%91%8D"), json!({})).await;
    let poll = old.simple_poll(&channel).await;
    old.vote(&poll, &[1]).await;
    let (before, votes) = (old.history(&channel).await, old.poll_counts(&poll).await);
    old.add_backup_target(&machine.path("backups")).await;
    let as_of_ms = holdfast::node::now_ms();
    for message in &before {
        old.change(message, None).await;
    }
    let second = join(&machine.server, options.server(1)).await;
    let mut pair =
        Pair { nodes: [machine.server, second], witness: None, owner: old.clone(), channel: channel.clone() };
    pair.protected().await;
    pair.nodes[1].stop().await;
    let body = json!({"target": "disk", "channel_id": channel, "as_of_ms": as_of_ms});
    assert_eq!(crate::restore::put_back(&old.api, body).await["report"]["restored"], 2);
    merge(&pair.nodes[0], &["--data-dir", text(&lost)]).await;
    let owner = promote_stale_standby(&mut pair).await;
    owner.say(&channel, "new").await;

    until_tail_is_merged(&mut pair).await;
    let after = owner.history(&channel).await;
    assert_eq!((&after[0]["files"], &after[0]["reactions"]), (&before[0]["files"], &before[0]["reactions"]));
    assert!(before[0]["reactions"][0].is_object());
    assert_eq!((after.len(), &after[3]["id"], owner.poll_counts(&poll).await), (4, &merged["id"], votes));
    assert_eq!(read(&owner.api, &channel, &restored).await.text(), "restored");
    assert_eq!(read(&owner.api, &channel, &after[3]).await.text(), "merged");
    assert_eq!(texts(&owner, after[3]["thread"]["id"].as_str().unwrap()).await, ["merged reply"]);
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_of_a_cluster_merges() {
    let options = PairOptions::alone();
    let mut machine = Machine::new(options.server(0)).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    let file = send_file(&owner, &channel, "a.txt", b"content").await;
    owner.say(&owner.thread(&channel, 1).await, "reply").await;
    let (before, lost) = (seen(&owner, &channel).await, machine.roll_back().await);
    let others = form(&machine.server, vec![options.server(1), options.server(1)]).await;
    let nodes = std::iter::once(machine.server).chain(others).collect();
    let cluster = Cluster { nodes, owner, channel: channel.clone() };
    cluster.protected().await;
    preview_and_merge(&cluster.nodes[cluster.follower().await], &["--data-dir", text(&lost)]).await;
    let on_leader = cluster.person(cluster.leader().await, &cluster.owner);
    assert_eq!(seen(&on_leader, &channel).await, before);
    assert_eq!(read(&on_leader.api, &channel, &file).await.text(), "content");
    cluster.assert_same().await;
}
