//! Stored files on one server: a missing or damaged one is repaired or named, and a full disk is cured from inside.

use serde_json::json;

use crate::support::backup::back_up_on;
use crate::support::files::{copy_to_every_node, lose, read, send_file, send_uploads, stored_at, upload};
use crate::support::people::client_id;
use crate::support::{Command, Options, Server, SmallDisk, until};

#[tokio::test]
async fn missing_and_damaged_files_come_back_from_a_backup() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, backups) = (owner.channel("public", &[]).await, tempfile::tempdir().unwrap());
    let [missing, damaged] =
        [send_file(&owner, &channel, "a", b"the first").await, send_file(&owner, &channel, "b", b"the second").await];
    assert_eq!(owner.finding("no_backups").await.unwrap()["level"], "warning");
    owner.add_backup_target(backups.path()).await;
    until("the overview warns of the disk", async || owner.finding("backups_on_data_disk").await).await;
    assert_eq!(owner.api.get("/admin/overview").await.expect(200)["state"], "warning");

    // A download notices the one, the check the other.
    lose(&server, &missing).await;
    assert_ne!(read(&owner.api, &channel, &missing).await.status, 200);
    until("the file is back", async || {
        (read(&owner.api, &channel, &missing).await.text() == "the first").then_some(())
    })
    .await;
    std::fs::write(stored_at(server.data(), &damaged), b"the sekond").unwrap();
    server.command(&["files", "check"]).run().await.expect(0);
    assert_eq!(std::fs::read(stored_at(server.data(), &damaged)).unwrap(), b"the second");
    assert_eq!(owner.finding("files_missing").await, None);
    server.stop().await;
}

#[tokio::test]
async fn a_file_that_is_damaged_in_the_backups_is_an_alarm_and_is_stored_again() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, backups) = (owner.channel("public", &[]).await, tempfile::tempdir().unwrap());
    let message = send_file(&owner, &channel, "合同.pdf", b"a contract").await;
    owner.add_backup_target(backups.path()).await;
    let (from, place) = (backups.path().to_str().unwrap(), tempfile::tempdir().unwrap());
    for check in ["verify", "drill"] {
        back_up_on(&owner.api, "disk", true).await;
        std::fs::write(stored_at(backups.path(), &message), b"A CONTRACT").unwrap();
        server.command(&["backup", check, "disk"]).run().await.expect(1);
        until("the alarm", async || owner.finding("backup_damaged").await).await;

        let data = place.path().join(check);
        let restore = || Command::new(&["restore", "--json", "--from", from, "--data", data.to_str().unwrap()]);
        let refused = restore().run().await;
        assert!(format!("{:?}", refused.expect(1)).contains("--skip-damaged-files"), "{refused:?}");
        let report = restore().argument("--skip-damaged-files").run().await.json();
        assert_eq!((&report["messages"], &report["files_missing"]), (&json!(1), &json!(1)), "{report}");
        assert!(report["missing_names"].to_string().contains("合同.pdf") && !stored_at(&data, &message).exists());

        back_up_on(&owner.api, "disk", false).await;
        until("the alarm ends", async || owner.finding("backup_damaged").await.is_none().then_some(())).await;
        server.command(&["backup", "drill", "disk"]).run().await.expect(0);
    }
    server.stop().await;
}

#[tokio::test]
async fn an_encrypted_backup_repairs_with_its_key() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, place) = (owner.channel("public", &[]).await, tempfile::tempdir().unwrap());
    let key = place.path().join("key.txt").display().to_string();
    let made = Command::new(&["backup", "keygen", "--json", "--out", &key]).run().await.json();
    server
        .command(&["backup", "set", "--recipient", made["public_key"].as_str().unwrap(), "--encrypted", "true"])
        .run()
        .await
        .expect(0);
    let (message, backups) = (send_file(&owner, &channel, "a", b"sealed").await, tempfile::tempdir().unwrap());
    owner.add_backup_target(backups.path()).await;
    lose(&server, &message).await;
    server.command(&["files", "check"]).run().await.expect(1);
    assert!(owner.finding("files_missing").await.unwrap()["detail"].as_str().unwrap().contains("key"));
    server.command(&["files", "check", "--key", &key]).run().await.expect(0);
    assert_eq!(read(&owner.api, &channel, &message).await.text(), "sealed");
    server.stop().await;
}

#[tokio::test]
async fn a_lost_file_is_named_by_the_overview_the_backup_and_the_drill_until_it_is_removed() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (public, private) = (owner.channel("public", &[]).await, owner.channel("private", &[]).await);
    let lost =
        [send_file(&owner, &public, "合同.pdf", b"one").await, send_file(&owner, &private, "secret.pdf", b"two").await];
    for message in &lost {
        lose(&server, message).await;
    }
    let ids = lost.each_ref().map(|message| &message["files"][0]["id"].as_str().unwrap()[..12]);
    let backups = tempfile::tempdir().unwrap();
    owner.add_backup_target(backups.path()).await;
    let drill = async || Command::new(&["drill", "--from", backups.path().to_str().unwrap()]).run().await;

    let has_both = |alarm: &serde_json::Value| alarm["names"][1].is_string();
    let alarm = until("the alarm", async || owner.finding("files_missing").await.filter(has_both)).await;
    assert_eq!(alarm["level"], "critical");
    let of_backup = until("the backup's alarm", async || owner.finding("backup_files_missing").await).await;
    let failed = drill().await;
    assert_ne!(failed.code, Some(0));
    for text in [alarm.to_string(), of_backup.to_string(), failed.stdout + &failed.stderr] {
        assert!(text.contains("合同.pdf") && text.contains(ids[1]) && !text.contains("secret.pdf"), "{text}");
    }

    server.command(&["files", "remove", "--yes", ids[0], ids[1]]).run().await.expect(0);
    back_up_on(&owner.api, "disk", false).await;
    drill().await.expect(0);
    for code in ["files_missing", "backup_files_missing"] {
        until("the alarm ends", async || owner.finding(code).await.is_none().then_some(())).await;
    }
    server.stop().await;
}

#[tokio::test]
async fn a_removal_takes_a_file_off_every_message_and_keeps_the_rest() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, member) = (owner.channel("public", &[]).await, owner.invite("member", &[]).await);
    let private = member.channel("private", &[]).await;
    let uploads = [upload(&owner.api, "large", &[7; 5_000]).await, upload(&owner.api, "small", b"stays").await];
    let both = send_uploads(&owner, &channel, &[&uploads[0], &uploads[1]]).await.expect(201);
    let alone = upload(&member.api, "copy", &[7; 5_000]).await;
    let path = format!("/channels/{private}/messages");
    member.api.post(&path, json!({"client_id": client_id(), "body": "", "files": [alone]})).await.expect(201);
    let unsent = upload(&member.api, "later", b"not sent yet").await;

    let largest = owner.api.get("/admin/files").await.expect(200)["largest"][0].clone();
    assert_eq!((&largest["name"], &largest["bytes"], &largest["uses"]), (&json!("large"), &json!(5_000), &json!(2)));
    let done = owner.api.post("/admin/files/removal", json!({"ids": [largest["id"]]})).await.expect(200);
    assert_eq!(done, json!({"uses": 2, "freed": {"files": 1, "bytes": 5_000}}));
    assert!(!stored_at(server.data(), &both).exists());
    let left = &owner.history(&channel).await[0];
    assert_eq!(
        (left["files"].as_array().unwrap().len(), read(&owner.api, &channel, left).await.text()),
        (1, "stays".to_owned())
    );
    assert!(member.history(&private).await[0]["deleted_ms"].is_u64());
    assert_eq!(owner.audited("files.remove").await[0]["after"], json!({"files": [largest["id"]], "uses": 2}));

    // The purge spares what is still to be sent, and a purged upload cannot become a message without its file.
    send_uploads(&member, &private, &[&unsent]).await.expect(201);
    send_uploads(&member, &private, &[&alone]).await.refused(404, "upload_not_found");
    server.stop().await;
}

#[tokio::test]
async fn signing_in_and_deleting_cure_a_full_disk() {
    let disk = SmallDisk::mount(300);
    let options = Options::plain().config("[storage]\ndisk_reserve_mib = 64\n").data(&disk.path().join("data"));
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("private", &[]).await;
    let path = format!("/channels/{channel}/messages");
    let writes = async |status: u16| {
        let probe = async || {
            (owner.api.post(&path, json!({"client_id": client_id(), "body": "room?"})).await.status == status)
                .then_some(())
        };
        until("the disk watch has looked", probe).await;
    };
    let films = [
        send_file(&owner, &channel, "a", &vec![1; 20 << 20]).await,
        send_file(&owner, &channel, "b", &vec![2; 20 << 20]).await,
    ];
    // A node with a full disk drops the copies outside its share by itself.
    for film in &films {
        copy_to_every_node(&server, film).await;
    }

    let member = owner.invite("member", &[]).await;
    let filler = disk.leave(60);
    writes(503).await;
    server.serves_on_full_disks().await;
    owner.api.patch(&format!("/users/{}", member.id), 1, json!({"disabled": true})).await.expect(200);
    server.command(&["retention", "set", "channels", "--delete-after", "never"]).run().await.expect(0);
    owner.log_in_again().await.api.delete_version(&format!("{path}/1"), 1).await.expect(200);
    writes(201).await;

    std::fs::remove_file(filler).unwrap();
    disk.leave(60);
    writes(503).await;
    server.serves_on_full_disks().await;
    let done = server.command(&["files", "remove", "--yes", films[1]["files"][0]["id"].as_str().unwrap()]).run().await;
    assert!(done.expect(0).stdout.contains("21.0 MB"), "{}", done.stdout);
    writes(201).await;
    server.stop().await;
}
