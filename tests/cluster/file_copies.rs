//! "Protected" includes files: no step drops the last copy, and each node repairs itself from the other.

use serde_json::{Value, json};

use crate::support::files::{read, send_file, send_uploads, stored_at, upload};
use crate::support::pair::join;
use crate::support::people::client_id;
use crate::support::{Pair, PairOptions, Server, SmallDisk, until};

async fn send(pair: &Pair, node: usize, content: &[u8]) -> Value {
    send_file(&pair.person(node, &pair.owner), &pair.channel, "a", content).await
}

/// Keeps a node from storing a message's file: a plain file is where its folder would be.
fn block(server: &Server, message: &Value) -> std::path::PathBuf {
    let folder = stored_at(server.data(), message).parent().unwrap().to_owned();
    drop(std::fs::remove_dir_all(&folder));
    std::fs::create_dir_all(folder.parent().unwrap()).unwrap();
    std::fs::write(&folder, b"").unwrap();
    folder
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_that_lacks_a_file_is_not_protected_and_takes_nothing_over() {
    let mut pair = Pair::start(PairOptions::default()).await;
    send(&pair, 0, b"on both").await;
    pair.nodes[1].stop().await;
    let missed = send(&pair, 0, b"sent while it was away").await;
    let obstacle = block(&pair.nodes[1], &missed);
    pair.nodes[1].start_again().await;

    for node in [0, 1] {
        let is_counted = |status: &Value| status["files"]["pending"] == 1 && status["automatic_failover"] == true;
        let status = pair.until_status(node, "the file is counted", is_counted).await;
        assert_eq!((&status["protected"], &status["files"]["pending_bytes"]), (&json!(false), &json!(22)));
        assert!(status["summary"].as_str().unwrap().contains("1 of 2 files (7 B of 29 B)"), "{status}");
    }
    let admin = pair.person(0, &pair.owner);
    let metrics = admin.api.try_get("/metrics").await.unwrap().text();
    assert!(
        metrics.contains("holdfast_pair_protected 0") && metrics.contains("holdfast_pair_files_pending 1"),
        "{metrics}"
    );
    assert!(admin.finding("copying_files").await.is_some());
    admin.api.post("/admin/pair/switchover", json!({})).await.refused(409, "pair_files_pending");

    // The command waits.
    let switchover = tokio::spawn(pair.nodes[0].command(&["switchover"]).run());
    std::fs::remove_file(obstacle).unwrap();
    switchover.await.unwrap().expect(0);
    assert_eq!(read(&pair.api(1, &pair.owner), &pair.channel, &missed).await.text(), "sent while it was away");
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_holder_of_a_last_copy_leaves_only_by_force() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let messages = [send(&pair, 0, b"one").await, send(&pair, 0, b"two").await];
    // Both directions are repaired.
    for node in [0, 1] {
        std::fs::write(stored_at(pair.nodes[node].data(), &messages[node]), b"rot").unwrap();
        pair.nodes[node].command(&["files", "check"]).run().await.expect(0);
        let is_whole = async || {
            std::fs::read(stored_at(pair.nodes[node].data(), &messages[node])).ok().filter(|bytes| bytes != b"rot")
        };
        until("the file is repaired", is_whole).await;
    }
    pair.protected().await;

    pair.nodes[1].stop().await;
    messages.iter().for_each(|message| std::fs::remove_file(stored_at(pair.nodes[0].data(), message)).unwrap());
    let refused = pair.nodes[0].command(&["pair", "leave", "--yes"]).run().await;
    assert!(refused.expect(1).stderr.contains("2 files (6 B) are only on the other data node"), "{}", refused.stderr);
    assert_eq!(pair.api(0, &pair.owner).get("/admin/pair/promotion").await.expect(200)["files_lost"], 2);
    pair.nodes[0].command(&["pair", "leave", "--yes", "--force"]).run().await.expect(0);
    pair.nodes[0].stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_finished_upload_survives_a_failover() {
    let mut pair = Pair::start(PairOptions::default()).await;
    pair.nodes[1].stop().await;
    let mut uploads = vec![upload(&pair.api(0, &pair.owner), "a", b"while the standby was away").await];
    pair.nodes[1].start_again().await;
    pair.protected().await;
    uploads.push(upload(&pair.api(0, &pair.owner), "b", b"a moment before the end").await);
    pair.nodes[0].kill9();
    let sender = pair.person(pair.active().await, &pair.owner);
    for (id, content) in uploads.iter().zip(["while the standby was away", "a moment before the end"]) {
        let message = send_uploads(&sender, &pair.channel, &[id]).await.expect(201);
        assert_eq!(read(&sender.api, &pair.channel, &message).await.text(), content);
    }
    pair.nodes[1].stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deletion_cures_the_full_disks_of_both_nodes() {
    let (one, two) = (SmallDisk::mount(300), SmallDisk::mount(300));
    let options = |node: usize, disk: &SmallDisk| {
        PairOptions::alone().server(node).config("[storage]\ndisk_reserve_mib = 64\n").data(&disk.path().join("data"))
    };
    let (mut active, owner) = Server::start_set_up(options(0, &one)).await;
    let channel = owner.channel("private", &[]).await;
    // Before the standby joins: its copy of an unfinished upload would free space after the disk was filled.
    let film = send_file(&owner, &channel, "film", &vec![1; 20 << 20]).await;
    let mut standby = join(&active, options(1, &two)).await;
    let is = async |field: &str, value: bool| {
        until(field, async || (owner.api.get("/admin/pair").await.expect(200)["status"][field] == value).then_some(()))
            .await;
    };
    is("protected", true).await;
    until("the standby has the file", async || stored_at(standby.data(), &film).exists().then_some(())).await;
    two.leave(60);
    is("peer_takes_records", false).await;
    one.leave(60);
    let path = format!("/channels/{channel}/messages");
    until("writes are refused", async || {
        (owner.api.post(&path, json!({"client_id": client_id(), "body": "x"})).await.status == 503).then_some(())
    })
    .await;

    owner.api.delete_version(&format!("{path}/1"), 1).await.expect(200);
    is("protected", true).await;
    assert!(!stored_at(active.data(), &film).exists() && !stored_at(standby.data(), &film).exists());
    // Each node measures its disk once a second, so the standby may notice first.
    until("the same node accepts writes", async || {
        (owner.api.post(&path, json!({"client_id": client_id(), "body": "x"})).await.status == 201).then_some(())
    })
    .await;
    standby.stop().await;
    active.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_first_check_finds_a_file_that_both_nodes_have_lost() {
    let pair = Pair::start(PairOptions::default()).await;
    let lost = send(&pair, 0, b"lost twice").await;
    // One damaged copy does not even fail the first download.
    std::fs::write(stored_at(pair.nodes[0].data(), &lost), b"lost  once").unwrap();
    assert_eq!(read(&pair.owner.api, &pair.channel, &lost).await.text(), "lost twice");
    pair.nodes.iter().for_each(|node| std::fs::remove_file(stored_at(node.data(), &lost)).unwrap());
    let checked = pair.nodes[0].command(&["files", "check"]).run().await;
    assert!(checked.expect(1).stdout.contains(&lost["files"][0]["id"].as_str().unwrap()[..12]), "{checked:?}");
    let status = pair.until_status(0, "the loss is counted", |status| status["files"]["lost"] == 1).await;
    assert!(!status["summary"].as_str().unwrap().starts_with("protected"), "{status}");
    assert!(pair.owner.api.try_get("/metrics").await.unwrap().text().contains("\nholdfast_pair_protected 0\n"));
    pair.finish().await;
}
