//! Exports: scopes, the second admin, downloads, the command line and verification.

mod content;
mod round_trip;

use std::collections::BTreeMap;
use std::io::Write as _;

use futures_util::{StreamExt as _, stream};
use holdfast::limits::PAGE_CHUNK_ROWS;
use holdfast::ops::durable_file::mode_of;
use holdfast_transfer::limits::{EXPORT_OWN_PER_DAY_MAX, EXPORT_SYNC_BYTES};
use serde_json::json;

use crate::support::exports::Export;
use crate::support::files::{send_file, stored_at};
use crate::support::sites::text;
use crate::support::{Call, Command, Finished, Options, Person, Server};

/// Version 1 of the format, which every later release must read.
const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/export-1.zip");

#[tokio::test]
async fn users_export_what_they_wrote_and_one_admin_what_is_public() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (user, other) = (owner.invite("guest", &[]).await, owner.invite("member", &[]).await);
    let public = owner.channel("public", &[&user, &other]).await;
    let (private, lost) = (owner.channel("private", &[&user]).await, owner.channel("private", &[&user]).await);
    send_file(&other, &public, "theirs.txt", b"zqtheirs").await;
    user.say(&user.thread(&public, 1).await, "zqreply").await;
    user.say(&public, "zqpublic").await;
    other.api.put(&format!("/channels/{public}/messages/2/reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
    send_file(&user, &private, "mine.txt", b"zqprivate").await;
    user.say(&lost, "zqlost").await;
    assert_eq!(owner.api.delete(&format!("/channels/{lost}/members/{}", user.id)).await.status, 204);

    let texts = ["zqpublic", "zqreply", "zqprivate", &private, "zqtheirs", &other.id, "zqlost", &lost];
    let (own, open) = (user.export("own").await, owner.export("public").await);
    assert_eq!(texts.map(|text| own.contains(text)), [true, true, true, true, false, false, false, false]);
    assert_eq!(texts.map(|text| open.contains(text)), [true, true, false, false, true, true, false, false]);
    assert_eq!(own.manifest()["source"], open.manifest()["source"]);
    for (person, scope) in [(&other, "public"), (&other, "everything"), (&owner.bot(&[]).await, "own")] {
        person.api.post("/exports", json!({"scope": scope})).await.refused(403, "forbidden");
    }

    let (job, ticket) = (user.ended_export().await, user.api.get("/files/ticket").await.expect(200)["ticket"].take());
    owner.download_export(&job).await.refused(404, "not_found");
    let path = format!("/api/v1/exports/{}/file?ticket={}", job["id"].as_str().unwrap(), ticket.as_str().unwrap());
    let rest = server.api().send(Call::new("GET", &path).header("range", "bytes=100-")).await;
    assert_eq!((rest.status, rest.header("cache-control"), &rest.body[..]), (206, "no-store", &own.zip[100..]));
    assert_eq!(owner.audited("export.download").await.len(), 3);

    for _ in 0..EXPORT_OWN_PER_DAY_MAX {
        let job = other.api.post("/exports", json!({"scope": "own"})).await.expect(202);
        assert_eq!(other.api.delete("/exports/current").await.status, 204);
        other.download_export(&job).await.refused(404, "not_found");
    }
    other.api.post("/exports", json!({"scope": "own"})).await.refused(429, "too_many_exports");
    server.stop().await;
}

#[tokio::test]
async fn private_conversations_take_a_second_admin_once() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (second, invited) = (server.independent_admin().await, owner.invite("admin", &[]).await);
    invited.say(&invited.channel("private", &[]).await, "zqprivate").await;
    owner.api.post("/exports", json!({"scope": "everything"})).await.refused(403, "approval_required");
    owner.api.post("/admin/approvals", json!({"subject": "export", "reason": " "})).await.refused(400, "invalid_body");
    let request =
        owner.api.post("/admin/approvals", json!({"subject": "export", "reason": "Case 7"})).await.expect(201);
    let decision = format!("/admin/approvals/{}/decision", request["id"].as_str().unwrap());
    let start =
        async |by: &Person| by.api.post("/exports", json!({"scope": "everything", "approval_id": request["id"]})).await;
    for approver in [&owner, &invited] {
        approver.api.post(&decision, json!({"approve": true})).await.refused(403, "approver_not_independent");
    }
    start(&owner).await.refused(403, "approval_required");
    assert_eq!(second.api.post(&decision, json!({"approve": true})).await.expect(200)["state"], "approved");
    start(&second).await.refused(403, "approval_required");

    start(&owner).await.expect(202);
    let job = owner.ended_export().await;
    let export = Export::read(&owner.download_export(&job).await.body);
    assert!(export.contains("zqprivate"));
    assert_eq!(export.manifest()["requested_by"]["id"], owner.id);
    assert_eq!(export.manifest()["approval"]["approved_by"]["id"], second.id);
    let hash = blake3::hash(&export.parts["manifest.json"]).to_string();
    let recorded =
        json!({"scope": "everything", "approval_id": request["id"], "approver_id": second.id, "manifest_hash": hash});
    assert_eq!(owner.audited("export.finish").await[0]["after"], recorded);
    assert_eq!(owner.audited("approval.").await.len(), 2);
    assert_eq!(second.api.get("/admin/approvals").await.expect(200)["items"][0]["state"], "used");
    owner.api.post("/exports", json!({"scope": "own"})).await.refused(409, "export_exists");
    assert_eq!(owner.api.delete("/exports/current").await.status, 204);
    start(&owner).await.refused(409, "approval_closed");

    invited.export("public").await;
    owner.api.patch(&format!("/users/{}", invited.id), 1, json!({"role": "member"})).await.expect(200);
    invited.download_export(&invited.ended_export().await).await.refused(403, "forbidden");
    server.stop().await;
}

#[tokio::test]
async fn the_command_writes_a_private_file_reports_losses_and_keeps_its_key() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, large) = (owner.channel("private", &[]).await, vec![0; EXPORT_SYNC_BYTES as usize + 1]);
    let damaged = send_file(&owner, &channel, "damaged.bin", b"\0intact").await;
    send_file(&owner, &channel, "large.bin", &large).await;
    stream::iter(0..PAGE_CHUNK_ROWS).for_each_concurrent(8, async |_| drop(owner.say(&channel, "more").await)).await;
    std::fs::write(stored_at(server.data(), &damaged), b"\0broken").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("history.zip");
    let created = server.command(&["export", text(&path), "--json"]).run().await.json();
    assert!(server.command(&["export", text(&path)]).run().await.expect(1).stderr.contains("already exists"));
    assert_eq!(mode_of(&path).unwrap(), 0o600);
    let export = Export::read(&std::fs::read(&path).unwrap());
    let messages = export.messages(&channel);
    assert_eq!(messages.len(), PAGE_CHUNK_ROWS + 2);
    assert!(export.parts[messages[1]["files"][0]["path"].as_str().unwrap()] == large);
    // In a cluster, another node supplies the file.
    let is_lost = !server.is_follower();
    assert_eq!(messages[0]["files"][0]["path"].is_null(), is_lost);
    assert_eq!(created["result"]["missing_files"], u64::from(is_lost));

    server.stop().await;
    server.restart().await;
    server.export().await;
    let key = server.command(&["export", "key"]).run().await.expect(0).stdout.clone();
    server.stop().await;
    let verified = Command::new(&["export", "verify", text(&path), "--key", &key, "--json"]).run().await.json();
    assert_eq!(verified["manifest_hash"], created["result"]["manifest_hash"]);
    assert!(
        Command::new(&["export", "verify", FIXTURE, "--key", &key]).run().await.expect(1).stderr.contains("not by")
    );
    std::fs::remove_file(&path).unwrap();
    server.command(&["export", text(&path)]).run().await.expect(1);
    assert!(!path.exists());
}

/// Changes the fixture, zips it again with a top folder, and verifies it.
async fn verify_changed(change: impl FnOnce(&mut BTreeMap<String, Vec<u8>>)) -> Finished {
    let (mut parts, file) =
        (Export::read(&std::fs::read(FIXTURE).unwrap()).parts, tempfile::NamedTempFile::new().unwrap());
    change(&mut parts);
    let mut zip = zip::ZipWriter::new(file.as_file());
    for (name, bytes) in parts {
        zip.start_file(format!("导出/{name}"), zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(&bytes).unwrap();
    }
    zip.finish().unwrap();
    Command::new(&["export", "verify", text(file.path())]).run().await
}

#[tokio::test]
async fn verification_names_every_changed_missing_or_extra_part() {
    assert!(verify_changed(|_| ()).await.expect(0).stdout.contains("The signer was not checked"));
    let fails_with = |finished: Finished, text: &str| {
        assert!(finished.expect(1).stderr.contains(text), "{text}: {}", finished.stderr)
    };
    for (name, mut bytes) in Export::read(&std::fs::read(FIXTURE).unwrap()).parts {
        let middle = bytes.len() / 2;
        match bytes.get_mut(middle) {
            Some(byte) => *byte ^= 1,
            None => bytes.push(b'\n'),
        }
        fails_with(verify_changed(|parts| drop(parts.insert(name.clone(), bytes))).await, &name);
        fails_with(verify_changed(|parts| drop(parts.remove(&name))).await, &format!("{name} is missing"));
    }
    fails_with(
        verify_changed(|parts| drop(parts.insert("messages/7.jsonl".into(), Vec::new()))).await,
        "messages/7.jsonl",
    );
    let newer = br#"{"format": "holdfast-export", "version": 2}"#.to_vec();
    fails_with(verify_changed(|parts| drop(parts.insert("manifest.json".into(), newer))).await, "version 2");
}
