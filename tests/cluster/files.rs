//! Files on a pair: on both nodes before the message is acknowledged, and fetched by whoever was away.

use std::path::PathBuf;

use serde_json::Value;

use crate::support::files::{FileSender, address, append, begin, read, send_file, send_uploads};
use crate::support::pair::other;
use crate::support::pictures::{FACE, choose, look};
use crate::support::{Call, Pair, PairOptions, until};

/// Sends a message with one file, by way of a node.
async fn send(pair: &Pair, node: usize, content: &[u8]) -> Value {
    send_file(&pair.person(node, &pair.owner), &pair.channel, "a", content).await
}

/// Where a node has the content of a message's file.
fn place(pair: &Pair, node: usize, message: &Value) -> PathBuf {
    crate::support::files::stored_at(pair.nodes[node].data(), message)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_is_on_both_nodes_when_its_message_is_acknowledged() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let content: Vec<u8> = (0..500_000_u32).flat_map(u32::to_le_bytes).collect();
    let first = send(&pair, 0, &content).await;
    for node in [0, 1] {
        assert!(std::fs::read(place(&pair, node, &first)).unwrap() == content, "node {node}");
    }

    let owner = pair.person(0, &pair.owner);
    let thread = owner.thread(&pair.channel, first["seq"].as_u64().unwrap()).await;
    let reply = send_file(&owner, &thread, "notes.txt", b"in a thread").await;
    let whose = format!("users/{}", pair.owner.id);
    let user = choose(&pair.api(0, &pair.owner), &whose, FACE).await.expect(200);

    // The standby is away: the active goes on alone, and the standby fetches what it has missed.
    pair.nodes[1].kill9();
    let second = send(&pair, 0, b"sent while it was away").await;
    pair.nodes[1].start_again().await;
    pair.protected().await;
    until("the standby has the file", async || place(&pair, 1, &second).exists().then_some(())).await;

    // The active dies: the other one has all of them.
    pair.nodes[0].kill9();
    let active = pair.active().await;
    assert_eq!(active, other(0));
    for message in [&first, &second] {
        let read = read(&pair.api(active, &pair.owner), &pair.channel, message).await;
        assert_eq!((read.status, read.body.len() as u64), (200, message["files"][0]["bytes"].as_u64().unwrap()));
    }
    let api = pair.api(active, &pair.owner);
    let preview = api.send(Call::new("GET", &format!("{}/preview", address(&thread, &reply)))).await.expect(200);
    assert_eq!(preview["text"], "in a thread");
    let listed = api.get(&format!("/channels/{}/files", pair.channel)).await.expect(200);
    assert_eq!(listed["items"][1]["id"], reply["id"]);
    let face = look(&pair.api(active, &pair.owner), &user).await;
    assert_eq!((face.status, &face.header("content-type")[..6]), (200, "image/"));
    pair.nodes[0].start_again().await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upload_goes_on_at_the_other_node() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let api = pair.api(0, &pair.owner);
    let content: Vec<u8> = (0..1_500_000_u32).flat_map(u32::to_le_bytes).collect();
    let half = content.len() / 2;
    let (whole, begun, given_up) =
        (begin(&api, "a", 5).await, begin(&api, "b", content.len()).await, begin(&api, "c", 9).await);
    append(&api, &begun, (0, &content[..half])).await.expect(204);
    let there = |name: String| {
        let path = pair.nodes[1].data().join("blobs/uploads").join(name);
        std::fs::metadata(path).ok().map(|found| found.len())
    };
    until("the standby has the half", async || {
        (there(format!("{begun}.part")) == Some(half as u64) && there(format!("{given_up}.json")).is_some())
            .then_some(())
    })
    .await;
    append(&api, &whole, (0, b"whole")).await.expect(204);
    api.send(Call::new("DELETE", &format!("/api/v1/files/uploads/{given_up}"))).await.expect(204);
    until("the standby knows what has ended", async || {
        (there(format!("{whole}.part")).is_none() && there(format!("{given_up}.json")).is_none()).then_some(())
    })
    .await;

    pair.nodes[0].kill9();
    assert_eq!(pair.active().await, 1);
    let api = pair.api(1, &pair.owner);
    let head = api.send(Call::new("HEAD", &format!("/api/v1/files/uploads/{begun}"))).await;
    assert_eq!((head.status, head.header("upload-offset")), (200, half.to_string().as_str()));
    append(&api, &begun, (half, &content[half..])).await.expect(204);
    let message = send_uploads(&pair.person(1, &pair.owner), &pair.channel, &[&begun, &whole]).await.expect(201);
    assert!(std::fs::read(place(&pair, 1, &message)).unwrap() == content);
    assert_eq!(message["files"][1]["bytes"], 5);
    pair.nodes[0].start_again().await;
    pair.finish().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_file_is_lost_while_nodes_die() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let nodes = vec![pair.api(0, &pair.owner), pair.api(1, &pair.owner)];
    let channel = pair.channel.clone();
    let (end, ended) = tokio::sync::watch::channel(false);
    let senders: Vec<_> = (0..3)
        .map(|number| {
            let (mut sender, ended) = (FileSender::new(nodes.clone(), &channel, 100 + number), ended.clone());
            tokio::spawn(async move {
                let mut sent = Vec::new();
                while !*ended.borrow() {
                    sent.push(sender.send().await);
                }
                sent
            })
        })
        .collect();
    for _ in 0..2 {
        let active = pair.protected().await;
        tokio::time::sleep(std::time::Duration::from_millis(1_500)).await;
        pair.nodes[active].kill9();
        pair.is_active(other(active)).await;
        pair.nodes[active].start_again().await;
    }
    pair.protected().await;
    end.send_replace(true);
    let mut sent = Vec::new();
    for sender in senders {
        sent.extend(sender.await.unwrap());
    }
    assert!(sent.len() > 10, "{}", sent.len());
    for node in [0, 1] {
        until("the node has every file", async || {
            sent.iter().all(|(message, _)| place(&pair, node, message).exists()).then_some(())
        })
        .await;
        for (message, content) in &sent {
            assert!(std::fs::read(place(&pair, node, message)).unwrap() == *content, "node {node}: {message}");
        }
    }
    pair.finish().await;
}
