//! A full disk: writes stop before it is full, reads go on, and when there is room everything goes on by itself.

use serde_json::{Value, json};

use crate::api::websocket::send_op;
use crate::support::backup::back_up_on;
use crate::support::files::{send_file, stored_at};
use crate::support::people::{client_id, log_in};
use crate::support::{Command, Options, PASSWORD, Person, Server, SmallDisk, Ws, until};

/// Whether the search finds a message with this word.
async fn finds(person: &Person, word: &str) -> Option<()> {
    let answer = person.api.try_get(&format!("/api/v1/search?q={word}")).await.ok()?;
    (answer.status == 200 && !answer.json()["items"][0].is_null()).then_some(())
}

async fn an_export_fails_before_chat_does(owner: &Person, disk: &SmallDisk) {
    let filler = disk.leave(150);
    owner.api.post("/exports", json!({"scope": "public"})).await.expect(202);
    assert_eq!(owner.ended_export().await["code"], "export_no_space");
    std::fs::remove_file(filler).unwrap();
}

#[test]
fn a_full_disk_takes_the_record_of_a_damaged_backup() {
    use holdfast_replication::{Finding, Findings};
    let disk = SmallDisk::mount(1);
    let findings = Findings::of(disk.path());
    findings.prepare();
    disk.leave(0);
    std::fs::write(disk.path().join("more"), "x").unwrap_err();
    findings.add(&[Finding { name: "disk".to_owned(), at_ms: 5 }]).unwrap();
}

#[tokio::test]
async fn the_files_of_a_restore_leave_room_for_messages_on_a_full_disk() {
    let (disk, repository) = (SmallDisk::mount(600), tempfile::tempdir().unwrap());
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let message = send_file(&owner, &channel, "plan.txt", b"the plan").await;
    owner.add_backup_target(repository.path()).await;
    server.stop().await;
    let (from, data) = (repository.path().to_str().unwrap(), disk.path().join("data"));
    let restore = ["restore", "--from", from, "--data", data.to_str().unwrap(), "--files-later", "--replace-original"];
    Command::new(&restore).run().await.expect(0);

    let filler = disk.leave(180);
    let mut server = Server::start(Options::plain().config("[storage]\ndisk_reserve_mib = 64\n").data(&data)).await;
    let owner = Person::from_answer(&server.api(), &log_in(&server.api(), &owner.username, PASSWORD).await.expect(200));
    let alarm = until("the stall", async || owner.finding("restoring_files_stalled").await).await;
    assert!(alarm.to_string().contains("nearly full"), "{alarm}");
    owner.say(&channel, "people chat").await;
    std::fs::remove_file(filler).unwrap();
    until("the file is back", async || stored_at(&data, &message).exists().then_some(())).await;
    server.stop().await;
}

#[tokio::test]
async fn a_full_disk_refuses_writes_keeps_reads_and_recovers_by_itself() {
    let disk = SmallDisk::mount(300);
    let config = "[storage]\ndisk_reserve_mib = 64\n";
    let options = Options::plain().config(config).data(&disk.path().join("data"));
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("private", &[]).await;
    let path = format!("/channels/{channel}/messages");
    let mut acknowledged = vec![owner.say(&channel, "before").await];
    until("the search finds it", async || finds(&owner, "before").await).await;
    let mut ws = Ws::connect(&owner.api).await;
    an_export_fails_before_chat_does(&owner, &disk).await;
    let filler = disk.leave(50);
    // Writes go on until the watch has looked; each is acknowledged or refused, never lost.
    until("writes are refused", async || {
        let answer = owner.api.post(&path, json!({"client_id": client_id(), "body": "meanwhile"})).await;
        if answer.status == 201 {
            acknowledged.push(answer.json());
            return None;
        }
        // The first node of a cluster that notices gives way, until the others report the same.
        if server.is_follower() && answer.problem()["code"] == "not_active" {
            return None;
        }
        let problem = answer.refused(503, "disk_full");
        assert!(problem["hint"].as_str().is_some_and(|hint| hint.contains("free space")), "{problem}");
        Some(())
    })
    .await;
    if server.is_follower() {
        server.serves_on_full_disks().await;
        ws = Ws::connect(&owner.api).await;
    }
    let ready = server.api().try_get("/readyz").await.unwrap();
    assert_eq!(ready.expect(503), json!({"ready": false, "reasons": ["disk_full"], "warnings": []}));
    assert_eq!(server.api().try_get("/healthz").await.unwrap().status, 200);
    let error = ws.refused(send_op(&channel, "x"), "disk_full").await;
    assert!(error["retry_after_seconds"].is_u64(), "{error}");
    owner.api.post("/invites", json!({"role": "member"})).await.refused(503, "disk_full");
    owner.api.patch(&format!("{path}/1"), 1, json!({"body": "x"})).await.refused(503, "disk_full");
    assert!(server.stderr().contains("request failed"), "unlike a node that is not active, this one is in trouble");
    assert_eq!(owner.history(&channel).await, acknowledged, "reads go on");
    assert_eq!(owner.api.get("/admin/status").await.expect(200)["disk"]["accepting"], false);
    // A restart on the full disk reads too, and refuses still.
    server.kill9();
    server.spawn();
    server.listening().await;
    server.serves_on_full_disks().await;
    let api = server.api().with_token(owner.token());
    let owner = Person { api, ..owner };
    until("it answers", async || owner.api.try_get("/healthz").await.ok()).await;
    assert_eq!(owner.history(&channel).await, acknowledged);
    owner.api.post(&path, json!({"client_id": client_id(), "body": "x"})).await.refused(503, "disk_full");
    until("the search goes on with what it has", async || finds(&owner, "before").await).await;

    std::fs::remove_file(filler).unwrap();
    until("writes are taken again", async || {
        let answer = owner.api.post(&path, json!({"client_id": client_id(), "body": "after"})).await;
        (answer.status == 201).then(|| acknowledged.push(answer.json()))
    })
    .await;
    until("new messages are found again", async || finds(&owner, "after").await).await;
    until("it says so", async || (owner.api.try_get("/readyz").await.ok()?.status == 200).then_some(())).await;
    server.stop().await;
    server.restart().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner };
    assert_eq!(owner.history(&channel).await, acknowledged, "what was acknowledged is there");
    server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_that_fills_up_trims_what_a_lost_backup_target_lacks() {
    let disk = SmallDisk::mount(300);
    let place = tempfile::tempdir().unwrap();
    let (usb, elsewhere) = (place.path().join("usb"), place.path().join("elsewhere"));
    std::fs::create_dir(&usb).unwrap();
    let options = Options::plain().config("[storage]\ndisk_reserve_mib = 64\n").data(&disk.path().join("data"));
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("public", &[]).await;
    owner.say(&channel, "in the first backup").await;
    let target = json!({"place": {"kind": "directory", "path": usb}});
    owner.api.put("/admin/backups/targets/usb", target).await.expect(200);
    back_up_on(&owner.api, "usb", true).await;

    // The stick is taken out, a lot is written, and then there is little room left, but still more than the reserve.
    std::fs::rename(&usb, &elsewhere).unwrap();
    server.stop().await;
    server.make_log_long().await;
    server.restart().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner };
    disk.leave(80);
    assert_eq!(server.log_begins(), 1, "it waits for the target as long as there is room");
    server.trims_its_log().await;
    until("there is an alarm", async || {
        let status = owner.api.get("/admin/backups").await.expect(200);
        status["alarms"].as_array().unwrap().iter().any(|alarm| alarm["code"] == "log_trimmed").then_some(())
    })
    .await;
    owner.say(&channel, "writes go on").await;

    // Back again: what it lacks is gone from the log, so the next backup rests on none of those before.
    std::fs::rename(&elsewhere, &usb).unwrap();
    back_up_on(&owner.api, "usb", false).await;
    let list = owner.api.get("/admin/backups/targets/usb/backups").await.expect(200);
    let kinds: Vec<&Value> = list["backups"].as_array().unwrap().iter().map(|one| &one["full"]).collect();
    assert_eq!(kinds, [true, true], "{list}");
    let data = place.path().join("restored");
    let (from, to) = (usb.display().to_string(), data.display().to_string());
    let restore = ["restore", "--json", "--from", &from, "--data", &to];
    let report = crate::support::Command::new(&restore).run().await.json();
    assert_eq!(report["messages"], 2, "{report}");
    server.stop().await;
}
