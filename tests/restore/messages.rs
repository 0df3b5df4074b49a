//! Deleted messages come back whole, wherever they were and whatever they had.

use std::path::Path;

use serde_json::{Value, json};

use crate::support::backup::back_up_on;
use crate::support::files::{read, send_file, stored_at, upload};
use crate::support::people::client_id;
use crate::support::{Options, Person, Server, until};

/// Restores a channel as of a moment, and returns the report.
async fn restore(admin: &Person, (channel, as_of_ms): (&str, u64), dry_run: bool) -> Value {
    let asked = json!({"target": "disk", "channel_id": channel, "as_of_ms": as_of_ms, "dry_run": dry_run});
    admin.api.post("/admin/restore/messages", asked).await.expect(202);
    let ended = async || {
        Some(admin.api.get("/admin/restore/messages").await.expect(200)).filter(|job| job["state"] != "running")
    };
    let job = until("the restore ends", ended).await;
    assert_eq!(job["state"], "done", "{job}");
    job["report"].clone()
}

/// Backs up, deletes every message of these streams and purges their files. Returns a moment before that.
async fn back_up_and_delete(owner: &Person, streams: &[&str], backups: &Path) -> u64 {
    owner.add_backup_target(backups).await;
    back_up_on(&owner.api, "disk", false).await;
    let moment = holdfast::node::now_ms();
    for stream in streams {
        for message in owner.history(stream).await {
            owner
                .api
                .delete_version(&format!("/channels/{stream}/messages/{}", message["seq"]), &message["version"])
                .await
                .expect(200);
        }
    }
    owner.api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
    moment
}

/// The messages of a stream, without what a restore has to change.
async fn seen(person: &Person, stream: &str) -> Vec<Value> {
    let mut messages = person.history(stream).await;
    for message in &mut messages {
        message.as_object_mut().unwrap().retain(|field, _| field != "version" && field != "edited_ms");
    }
    messages
}

#[tokio::test]
async fn messages_come_back_with_everything_that_they_had() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let (channel, backups) = (owner.channel("private", &[&member]).await, tempfile::tempdir().unwrap());
    let at = |rest: &str| format!("/channels/{channel}/{rest}");
    let picture = upload(&member.api, "lens.jpg", crate::support::pictures::FACE).await;
    let picture = member
        .api
        .post(&at("messages"), json!({"client_id": client_id(), "body": "", "files": [picture]}))
        .await
        .expect(201);
    let asking = json!({"client_id": client_id(), "body": "first", "quote_seq": 1, "receipt": true});
    owner.api.post(&at("messages"), asking).await.expect(201);
    owner.api.patch(&at("messages/2"), 1, json!({"body": format!("@{} zebra", member.username)})).await.expect(200);
    owner
        .api
        .post(
            &at("messages"),
            json!({"client_id": client_id(), "body": "", "forward": {"channel_id": channel, "seq": 1}}),
        )
        .await
        .expect(201);
    let sources = [1, 2].map(|seq| json!({"channel_id": channel, "seq": seq}));
    owner.api.post(&at("transcripts"), json!({"client_id": client_id(), "sources": sources})).await.expect(201);
    for rest in ["messages/2/receipt", "messages/2/saved", "messages/1/reactions/%F0%9F%91%8D"] {
        assert!(member.api.put(&at(rest), json!({})).await.status < 300);
    }
    owner.api.put(&at("pins/2"), json!({})).await.expect(204);
    let thread = owner.thread(&channel, 2).await;
    let reply = send_file(&member, &thread, "contract.txt", b"signed in March").await;
    owner.api.put(&format!("/channels/{thread}/pins/1"), json!({})).await.expect(204);
    let poll = owner.simple_poll(&thread).await;
    member.vote(&poll, &[1]).await;
    let lists = async || {
        let earlier = member.api.get(&at("messages/2/earlier")).await.expect(200);
        let mentions = member.api.get("/mentions").await.expect(200)["items"].as_array().unwrap().len();
        (
            seen(&member, &channel).await,
            seen(&member, &thread).await,
            earlier,
            member.api.get(&at("pins")).await.expect(200)["items"].as_array().unwrap().len(),
            mentions,
            member.api.get(&format!("{poll}/votes")).await.expect(200),
            member.poll_counts(&poll).await,
            member.api.get("/files/usage").await.expect(200),
        )
    };
    let before = lists().await;

    let moment = back_up_and_delete(&owner, &[&thread, &channel], backups.path()).await;
    assert!(!stored_at(server.data(), &picture).exists());
    let predicted = restore(&owner, (&channel, moment), true).await;
    assert!(!stored_at(server.data(), &picture).exists(), "a dry run stores nothing");
    assert_eq!(restore(&owner, (&channel, moment), false).await, predicted);
    assert_eq!((&predicted["restored"], &predicted["problems"]), (&json!(6), &json!([])));
    assert_eq!(lists().await, before);
    assert_eq!(read(&member.api, &thread, &reply).await.text(), "signed in March");
    until("the search finds the file", async || {
        member.api.get("/search?q=March").await.text().contains("contract.txt").then_some(())
    })
    .await;
    assert_eq!(restore(&owner, (&channel, moment), false).await["unchanged"], 6);
    server.stop().await;
}

#[tokio::test]
async fn a_message_that_cannot_come_back_is_named_and_stops_no_other() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, backups) = (owner.channel("private", &[]).await, tempfile::tempdir().unwrap());
    let mut sent = Vec::new();
    for (body, content) in [("", "damaged"), ("with text", "missing"), ("", "whole")] {
        let message = json!({"client_id": client_id(), "body": body, "files": [upload(&owner.api, "a", content.as_bytes()).await]});
        sent.push(owner.api.post(&format!("/channels/{channel}/messages"), message).await.expect(201));
    }
    let moment = back_up_and_delete(&owner, &[&channel], backups.path()).await;
    std::fs::write(stored_at(backups.path(), &sent[0]), b"dameged").unwrap();
    std::fs::remove_file(stored_at(backups.path(), &sent[1])).unwrap();

    let predicted = restore(&owner, (&channel, moment), true).await;
    assert_eq!(restore(&owner, (&channel, moment), false).await, predicted);
    assert_eq!((&predicted["found"], &predicted["restored"], &predicted["failed"]), (&json!(3), &json!(2), &json!(1)));
    let named = predicted["problems"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| json!([one["message_id"], one["code"], one["restored"]]));
    assert_eq!(
        named.collect::<Vec<_>>(),
        [json!([sent[0]["id"], "file_missing", false]), json!([sent[1]["id"], "file_missing", true])]
    );
    let now = owner.history(&channel).await;
    assert!(now[0]["deleted_ms"].is_u64() && now[1]["body"] == "with text");
    assert_eq!(read(&owner.api, &channel, &now[2]).await.text(), "whole");
    server.stop().await;
}
