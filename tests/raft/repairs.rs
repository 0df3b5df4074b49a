//! No repair loses what was acknowledged: joining again, damaged and rolled-back disks, an interrupted removal, a restart.

use serde_json::json;

use super::operation::{refuse, until_finding};
use crate::support::damage::{begins, flip, lose_end_later, rot};
use crate::support::files::{read, send_file, stored_at};
use crate::support::follower::copy_directory;
use crate::support::raft::{self, Cluster, listed};
use crate::support::{Server, until};

async fn until_serving(cluster: &Cluster, index: usize) {
    cluster.until_status(index, "it serves", |status| status["serves"] == true).await;
}

async fn until_applied(cluster: &Cluster, index: usize, texts: &[&str]) {
    cluster.person(index, &cluster.owner).until_texts(&cluster.channel, texts).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_old_nodes_join_after_a_forced_recovery_and_their_tails_count_once() {
    let mut cluster = Cluster::start(3).await;
    let (owner, channel, image) = (cluster.owner.clone(), cluster.channel.clone(), tempfile::tempdir().unwrap());
    let member = owner.invite("member", &[]).await;
    cluster.nodes[2].stop().await;
    let private = owner.channel("private", &[&member]).await;
    let (mistake, meeting) = (owner.say(&channel, "mistake").await, owner.say(&channel, "at three").await);
    cluster.nodes[1].stop().await;
    copy_directory(cluster.nodes[1].data(), image.path());
    cluster.nodes[1].restart().await;
    until_serving(&cluster, 0).await;
    owner.change(&mistake, None).await;
    owner.change(&meeting, Some("at four")).await;
    owner.say(&channel, "last").await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    // Node 2 returns with the shorter tail.
    std::fs::remove_dir_all(cluster.nodes[1].data()).unwrap();
    copy_directory(image.path(), cluster.nodes[1].data());

    cluster.nodes[2].command(&["cluster", "recover", "--force"]).run().await.expect(0);
    cluster.nodes[2].restart().await;
    let owner = cluster.person(2, &owner);
    owner.say(&channel, "back").await;
    owner.say(&channel, "approved").await;
    let invitation = raft::invite(&cluster.nodes[2]).await;
    raft::join_with(&mut cluster.nodes[1], &invitation).await;
    owner.until_texts(&channel, &["back", "approved", "mistake", "at three"]).await;
    assert!(owner.api.delete(&format!("/channels/{private}/members/{}", member.id)).await.status < 300);
    owner.say(&private, "signed").await;

    // As a join leaves it that was interrupted.
    std::fs::remove_file(cluster.nodes[0].data().join("pair/pair.toml")).unwrap();
    let invitation = raft::invite(&cluster.nodes[2]).await;
    raft::join_with(&mut cluster.nodes[0], &invitation).await;
    owner.until_texts(&channel, &["back", "approved", "at four", "last"]).await;
    owner.until_texts(&private, &["signed"]).await;
    assert_eq!(cluster.person(2, &member).api.get(&format!("/channels/{private}/messages")).await.status, 404);
    cluster.protected().await;
    cluster.assert_same().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_and_rolled_back_disks_lose_nothing_that_another_node_has() {
    let mut cluster = Cluster::start(3).await;
    a_shortened_log_waits_for_the_sound_one(&mut cluster).await;
    two_damaged_logs_are_repaired_in_turn(&mut cluster).await;
    what_an_unnoticed_rollback_outvoted_is_merged(&mut cluster).await;
    cluster.assert_same().await;
}

async fn a_shortened_log_waits_for_the_sound_one(cluster: &mut Cluster) {
    cluster.nodes[2].stop().await;
    let lose_end = lose_end_later(cluster.nodes[1].data());
    cluster.owner.say(&cluster.channel, "ordered").await;
    until_applied(cluster, 1, &["ordered"]).await;
    cluster.nodes[0].kill9();
    cluster.nodes[1].stop().await;
    lose_end();
    // The loss is remembered after the state that showed it is gone.
    for index in [1, 1, 2] {
        cluster.nodes[index].kill9();
        cluster.nodes[index].start_again().await;
    }
    let waits = |status: &serde_json::Value| status["summary"].as_str().unwrap().contains("lost records");
    assert_eq!(cluster.until_status(2, "it says why nobody leads", waits).await["serves"], false);
    cluster.until_status(1, "the damaged node says so too", waits).await;
    for node in &cluster.nodes[1..] {
        node.command(&["cluster", "recover"]).run().await.expect(0);
    }
    let damaged = cluster.person(1, &cluster.owner);
    damaged.api.get("/me").await.refused(503, "not_active");
    let quarantine = cluster.nodes[1].data().join("quarantine");
    assert_eq!(quarantine.read_dir().unwrap().count(), 1);

    cluster.nodes[0].start_again().await;
    cluster.protected().await;
    assert_eq!(damaged.history(&cluster.channel).await[0]["late"].as_bool().filter(|late| *late), None);
    until("the old state is released", async || damaged.finding("records_unmerged").await.is_none().then_some(()))
        .await;
    assert_eq!((damaged.finding("records_lost").await, quarantine.read_dir().unwrap().count()), (None, 0));
}

async fn two_damaged_logs_are_repaired_in_turn(cluster: &mut Cluster) {
    for node in &mut cluster.nodes[1..] {
        node.stop().await;
        rot(node.data());
    }
    cluster.nodes[1..].iter_mut().for_each(Server::spawn);
    for node in &mut cluster.nodes[1..] {
        until("it is filled", async || begins(node.data()).filter(|first| *first > 1)).await;
        node.ready().await;
    }
    cluster.protected().await;
    assert_eq!(cluster.person(2, &cluster.owner).finding("records_unmerged").await, None);
}

async fn what_an_unnoticed_rollback_outvoted_is_merged(cluster: &mut Cluster) {
    cluster.nodes[2].stop().await;
    // An election after the copy would be repeated with the same term, and such a tail is quarantined.
    let image = until("the copy has the current term", async || {
        let (image, term) = (tempfile::tempdir().unwrap(), cluster.status(1).await?["term"].take());
        cluster.nodes[1].stop().await;
        copy_directory(cluster.nodes[1].data(), image.path());
        cluster.nodes[1].restart().await;
        until_serving(cluster, 0).await;
        (cluster.status(1).await?["term"] == term).then_some(image)
    })
    .await;
    cluster.owner.say(&cluster.channel, "outvoted").await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    std::fs::remove_dir_all(cluster.nodes[1].data()).unwrap();
    copy_directory(image.path(), cluster.nodes[1].data());
    cluster.nodes[1].start_again().await;
    cluster.nodes[2].restart().await;
    cluster.person(2, &cluster.owner).say(&cluster.channel, "later").await;
    cluster.nodes[0].start_again().await;
    until_applied(cluster, 2, &["ordered", "later", "outvoted"]).await;
    cluster.protected().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leaving_nodes_stay_until_the_remaining_one_has_verified_every_file() {
    let mut cluster = Cluster::start(3).await;
    let mut files = Vec::new();
    for number in 0..3 {
        files.push(send_file(&cluster.owner, &cluster.channel, "plan.txt", format!("plan {number}").as_bytes()).await);
    }
    cluster.protected().await;
    cluster.owner.api.post("/admin/cluster/remove", json!({"nodes": [2, 3]})).await.expect(200);
    let is_alone = |status: &serde_json::Value| status["file_copies"] == 1;
    cluster.until_status(0, "one node holds the files", is_alone).await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    std::fs::remove_file(stored_at(cluster.nodes[0].data(), &files[0])).unwrap();
    flip(&stored_at(cluster.nodes[0].data(), &files[1]));

    cluster.nodes[0].restart().await;
    let lacks =
        |status: &serde_json::Value| status["files_unavailable"] == true && listed(status)[0]["files_missing"] == 2;
    assert_eq!(listed(&cluster.until_status(0, "it misses two files", lacks).await).len(), 3);
    assert!(until_finding(&cluster.owner, "cluster_node_down").await.to_string().contains("--force"));
    refuse(&cluster.nodes[0], &["cluster", "remove", "2", "3"], "cluster_last_copy").await;
    for node in &mut cluster.nodes[1..] {
        node.start_again().await;
    }
    cluster.until_status(0, "the others have left", |status| listed(status).len() == 1).await;
    for (number, file) in files.iter().enumerate() {
        assert_eq!(read(&cluster.owner.api, &cluster.channel, file).await.text(), format!("plan {number}"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_restarts_alone_shows_nothing_older_and_only_for_a_limited_time() {
    let mut cluster = Cluster::start(3).await;
    let (owner, channel, data) = (cluster.owner.clone(), cluster.channel.clone(), cluster.nodes[0].data().to_owned());
    owner.say(&channel, "kept").await;
    owner.change(&owner.say(&channel, "the door code").await, None).await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    let (node, path) = (&mut cluster.nodes[0], format!("/channels/{channel}/messages"));
    std::fs::remove_dir_all(data.join("state")).unwrap();
    node.start_again().await;
    let page = owner.api.get(&path).await.expect(200).to_string();
    assert!(page.contains("kept") && !page.contains("door code"), "{page}");

    node.kill9();
    node.change(|options| options.env.push(("HOLDFAST_PAIR_STALE_READ_SECONDS_MAX".to_owned(), "1".to_owned())));
    node.start_again().await;
    until("reads end", async || owner.api.get(&path).await.text().contains("stale_read_seconds_max").then_some(()))
        .await;
    for status in ["/admin/cluster", "/admin/pair", "/admin/overview"] {
        owner.api.get(status).await.expect(200);
    }
    assert!(node.command(&["status"]).run().await.stdout.contains("reads are refused"));

    // As after a power cut, the node does not know how far it had applied its log.
    node.kill9();
    node.change(|options| options.env.clear());
    std::fs::remove_dir_all(data.join("state")).unwrap();
    flip(&data.join("pair/watermark"));
    node.start_again().await;
    owner.api.get(&path).await.refused(503, "not_active");
    cluster.nodes[1].start_again().await;
    owner.until_texts(&channel, &["kept"]).await;
    until_serving(&cluster, 0).await;
    a_damaged_sole_voter_is_not_called_read_only(&mut cluster).await;
}

async fn a_damaged_sole_voter_is_not_called_read_only(cluster: &mut Cluster) {
    for number in 0..10 {
        cluster.owner.say(&cluster.channel, &format!("order {number}")).await;
    }
    cluster.nodes[0].stop().await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    rot(cluster.nodes[0].data());
    cluster.nodes[0].start_again().await;
    cluster.nodes[0].command(&["cluster", "recover", "--force", "--yes"]).run().await.expect(0);
    let is_exposed =
        |status: &serde_json::Value| status["condition"] == "exposed" && listed(status)[0]["trouble"] == "log_damaged";
    cluster.until_status(0, "it is exposed", is_exposed).await;
}
