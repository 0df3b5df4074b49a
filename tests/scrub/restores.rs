//! Retention with the weekly scrub, and restores from before it.

use std::path::Path;

use serde_json::{Value, json};

use super::{Secret, until_reasons};
use crate::support::people::log_in;
use crate::support::retention::{self, Clock};
use crate::support::{Command, Options, PASSWORD, Person, Server, residue, until};

async fn restore(from: &Path, data: &Path, more: &[&str]) -> String {
    restore_at(&Clock::new(), from, data, more).await
}

async fn restore_at(clock: &Clock, from: &Path, data: &Path, more: &[&str]) -> String {
    let arguments =
        ["restore", "--json", "--force", "--from", from.to_str().unwrap(), "--data", data.to_str().unwrap()];
    clock.command(Command::new(&[&arguments, more].concat())).run().await.expect(0).json()["notes"].to_string()
}

/// The restored server lacks the expired text, has the hold, and waits for an admin.
async fn assert_reinstated(data: &Path, owner: &Person, secret: &Secret) {
    let server = Server::start(Options::plain().data(data)).await;
    let owner = Person::from_answer(&server.api(), &log_in(&server.api(), &owner.username, PASSWORD).await.json());
    let page = owner.api.get(&format!("/channels/{}/messages", secret.file["channel_id"].as_str().unwrap())).await;
    assert_eq!(page.expect(200)["items"], json!([]));
    assert_eq!(owner.api.get("/admin/holds").await.expect(200)["items"][0]["name"], "lawsuitname");
    assert_eq!(owner.api.get("/admin/retention").await.expect(200)["paused"], "restore");
}

#[tokio::test(flavor = "multi_thread")]
async fn expired_text_is_scrubbed_weekly_and_an_old_backup_does_not_bring_it_back() {
    let (clock, backups, scratch) = (Clock::new(), tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (key, key_file) = (holdfast_backup::crypt::Identity::generate(), scratch.path().join("key"));
    key.write_new(&key_file, "2027-01-01T00:00:00Z").unwrap();
    let options = Options::plain().config(&format!("[backup]\ndrill_key = '{}'\n", key_file.display()));
    let (mut server, owner) = Server::start_set_up(clock.options(options)).await;
    let (secret, held) = (Secret::send(&owner).await, owner.channel("public", &[]).await);
    let version = owner.api.get("/admin/backups/settings").await.expect(200)["version"].clone();
    owner
        .api
        .patch(
            "/admin/backups/settings",
            version,
            json!({"encrypted": true, "recipients": [key.recipient().to_string()]}),
        )
        .await
        .expect(200);
    owner.add_backup_target(backups.path()).await;
    let old = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200)["backups"][0]["name"].clone();
    let (lists, key_file) = (backups.path().join("retention"), key_file.to_str().unwrap());
    assert!(!lists.exists(), "nothing is stored while the feature is unused");
    assert_eq!(owner.api.get("/admin/scrub").await.expect(200)["next_ms"], Value::Null);

    owner.api.post("/admin/holds", json!({"name": "lawsuitname", "channel_ids": [held]})).await.expect(201);
    until("the hold reaches the target", async || lists.read_dir().ok()?.next()?.ok()).await;
    residue::assert_erased(&lists, "lawsuitname");
    retention::shorten(&server, "channels", 1).await;
    clock.set(8);
    retention::expire(&server).await;
    let next_ms = until("a scrub is scheduled", async || {
        let next_ms = owner.api.get("/admin/scrub").await.json()["next_ms"].as_u64();
        next_ms.filter(|at| *at > holdfast_base::clock::now_ms() + 8 * 86_400_000)
    })
    .await;
    clock.set(16);
    until("it starts", async || {
        owner.api.get("/admin/scrub").await.json()["started_ms"].as_u64().filter(|at| *at >= next_ms)
    })
    .await;
    until_reasons(&owner, "nodes", &["clean"]).await;
    residue::assert_erased(server.data(), &secret.word);
    server.command(&["backup", "drill", "disk"]).run().await.expect(0);
    server.kill9();

    let (elsewhere, flags) = (scratch.path().join("data"), ["--key", key_file, "--backup", old.as_str().unwrap()]);
    assert!(restore_at(&clock, backups.path(), &elsewhere, &flags).await.contains("A legal hold exists"));
    assert_reinstated(&elsewhere, &owner, &secret).await;

    // With only forged lists on the target, that of the replaced directory still counts.
    for (number, list) in Vec::from_iter(lists.read_dir().unwrap()).into_iter().enumerate() {
        std::fs::rename(list.unwrap().path(), lists.join(format!("9{number}-renamed"))).unwrap();
    }
    assert!(restore_at(&clock, backups.path(), server.data(), &flags).await.contains("is not signed"));
    assert_reinstated(server.data(), &owner, &secret).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_spare_keeps_its_retention_list_apart_from_the_originals() {
    let (backups, scratch) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (server, owner) = Server::start_set_up(super::without_index()).await;
    let channel = owner.channel("public", &[]).await;
    let hold = ["hold", "place", "Case 12", "--channel", &channel];
    owner.add_backup_target(backups.path()).await;
    server.command(&hold).run().await.expect(0);
    let lists = backups.path().join("retention");
    let stored = || Vec::from_iter(lists.read_dir().into_iter().flatten().map(|file| file.unwrap().path()));
    let first = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200)["backups"][0]["name"].clone();
    server.command(&["backup", "now"]).run().await.expect(0);

    let data = scratch.path().join("spare");
    restore(backups.path(), &data, &[]).await;
    let (spare, before) = (Server::start(super::without_index().data(&data)).await, stored());
    let admin = Person::from_answer(&spare.api(), &log_in(&spare.api(), &owner.username, PASSWORD).await.json());
    spare.command(&hold).run().await.expect(0);
    super::start(&admin).await;
    until_reasons(&admin, "nodes", &["backup"]).await;
    assert_eq!(stored(), before);
    spare.command(&["backup", "now"]).run().await.expect(0);
    until_reasons(&admin, "nodes", &["clean"]).await;
    assert_eq!(stored(), before);
    drop(spare);
    server.command(&["backup", "now"]).run().await.expect(0);

    // This backup is older than the holds, and no list is readable.
    stored().iter().for_each(|list| std::fs::write(list, "damaged").unwrap());
    let data = scratch.path().join("blind");
    restore(backups.path(), &data, &["--backup", first.as_str().unwrap()]).await;
    let blind = Server::start(super::without_index().data(&data)).await;
    assert_eq!(blind.command(&["retention", "--json"]).run().await.expect(0).json()["paused"], "restore");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_backup_does_not_end_the_separation_of_duties() {
    let backups = tempfile::tempdir().unwrap();
    let (mut server, owner) = Server::start_set_up(super::without_index()).await;
    let system = server.independent_user("system1", "admin").await;
    owner.add_backup_target(backups.path()).await;
    let old = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200)["backups"][0]["name"].clone();
    server.independent_user("security1", "admin").await;
    server.independent_user("audit1", "auditor").await;
    for duty in ["system", "security", "audit"] {
        server.command(&["duty", "assign", &format!("{duty}1"), duty]).run().await.expect(0);
    }
    server.command(&["duty", "on"]).run().await.expect(0);
    server.command(&["backup", "now"]).run().await.expect(0);
    server.kill9();

    let said = restore(backups.path(), server.data(), &["--backup", old.as_str().unwrap()]).await;
    assert!(said.contains("holdfast duty assign"), "{said}");
    server.start_again().await;
    let system = Person::from_answer(&server.api(), &log_in(&server.api(), &system.username, PASSWORD).await.json());
    system.api.get("/admin/holds").await.refused(403, "duty_required");
    assert_eq!(system.finding("duty_vacant").await.unwrap()["names"], json!(["security", "audit"]));
}

#[tokio::test]
async fn a_restore_brings_back_what_a_wrong_clock_has_removed() {
    let (backups, scratch, clock) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), Clock::new());
    let (mut server, owner) = Server::start_set_up(clock.options(super::without_index())).await;
    let channel = owner.channel("public", &[]).await;
    retention::shorten(&server, "channels", 5).await;
    owner.say(&channel, "today").await;
    owner.add_backup_target(backups.path()).await;
    let first = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200)["backups"][0]["name"].clone();
    clock.set(20);
    assert_eq!(retention::expire(&server).await["purged_messages"], 1);
    server.command(&["backup", "now"]).run().await.expect(0);
    server.stop().await;

    let data = scratch.path().join("data");
    let said = restore(backups.path(), &data, &["--backup", first.as_str().unwrap()]).await;
    assert!(said.contains("a clock was wrong"), "{said}");
    let restored = Server::start(super::without_index().data(&data)).await;
    let reader = Person::from_answer(&restored.api(), &log_in(&restored.api(), &owner.username, PASSWORD).await.json());
    retention::expire(&restored).await;
    assert_eq!(reader.history(&channel).await[0]["body"], "today");
}
