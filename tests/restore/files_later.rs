//! A restored server starts before its files are back, and fetches them while people chat.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::restore;
use crate::support::backup::back_up_on;
use crate::support::files::{read, send_file, stored_at};
use crate::support::people::log_in;
use crate::support::{Command, Options, PASSWORD, Person, Server, until};

const CONTENTS: [&str; 5] = ["the oldest", "second", "third", "fourth", "the newest"];

/// A data directory that was restored without its files, and has not been started.
struct Restored {
    place: tempfile::TempDir,
    username: String,
    channel: String,
    /// One for each of [`CONTENTS`].
    messages: Vec<Value>,
    report: Value,
}

impl Restored {
    async fn new(is_encrypted: bool, purpose: &str) -> Self {
        let place = tempfile::tempdir().unwrap();
        let (repository, key) = (place.path().join("repository"), place.path().join("key.txt").display().to_string());
        let (mut server, owner) = Server::start_set_up(Options::plain()).await;
        let mut command = restore(&repository, &place.path().join("data")).argument("--files-later").argument(purpose);
        if is_encrypted {
            let made = Command::new(&["backup", "keygen", "--json", "--out", &key]).run().await.json();
            let recipient = made["public_key"].as_str().unwrap();
            server.command(&["backup", "set", "--recipient", recipient, "--encrypted", "true"]).run().await.expect(0);
            command = command.argument("--key").argument(&key);
        }
        let (channel, mut messages) = (owner.channel("public", &[]).await, Vec::new());
        for content in CONTENTS {
            messages.push(send_file(&owner, &channel, &format!("{content}.txt"), content.as_bytes()).await);
        }
        std::fs::create_dir(&repository).unwrap();
        owner.add_backup_target(&repository).await;
        server.stop().await;
        let report = command.run().await.json();
        let restored = Self { place, username: owner.username, channel, messages, report };
        assert_eq!((restored.files_here(), &restored.report["files_missing"]), (vec![], &json!(0)));
        restored
    }

    fn path(&self, name: &str) -> PathBuf {
        self.place.path().join(name)
    }

    fn in_backup(&self, number: usize) -> PathBuf {
        stored_at(&self.path("repository"), &self.messages[number])
    }

    fn pin(&self) -> PathBuf {
        self.path("repository/pins").join(self.report["backup"].as_str().unwrap())
    }

    fn files_here(&self) -> Vec<usize> {
        (0..CONTENTS.len()).filter(|number| stored_at(&self.path("data"), &self.messages[*number]).exists()).collect()
    }

    async fn start(&self) -> (Server, Person) {
        let server = Server::start(Options::plain().data(&self.path("data"))).await;
        let answer = log_in(&server.api(), &self.username, PASSWORD).await.expect(200);
        let owner = Person::from_answer(&server.api(), &answer);
        (server, owner)
    }

    async fn until_finished(&self, owner: &Person) {
        until("the restore ends", async || progress(owner).await.is_null().then_some(())).await;
        assert!(!self.path("data/restoring-files").exists() && !self.pin().exists());
        for code in ["restoring_files", "restoring_files_stalled", "files_missing"] {
            until("its alarms end", async || owner.finding(code).await.is_none().then_some(())).await;
        }
    }

    async fn assert_all_open(&self, owner: &Person) {
        for (message, content) in self.messages.iter().zip(CONTENTS) {
            assert_eq!(read(&owner.api, &self.channel, message).await.text(), content);
        }
    }
}

async fn progress(owner: &Person) -> Value {
    owner.api.get("/admin/overview").await.expect(200)["restoring_files"].clone()
}

/// Whoever reads the file then waits until it is written.
fn hold_back(path: &Path) {
    std::fs::remove_file(path).unwrap();
    assert!(std::process::Command::new("mkfifo").arg(path).status().unwrap().success());
}

#[tokio::test]
async fn a_file_that_is_asked_for_comes_first_and_a_new_backup_is_complete() {
    let restored = Restored::new(false, "--replace-original").await;
    assert!(restored.pin().exists());
    // Both background workers wait for these.
    for number in [3, 4] {
        hold_back(&restored.in_backup(number));
    }
    let (mut server, owner) = restored.start().await;
    owner.say(&restored.channel, "people chat").await;
    assert_eq!(read(&owner.api, &restored.channel, &restored.messages[0]).await.text(), CONTENTS[0]);
    let now = until("it is counted", async || Some(progress(&owner).await).filter(|now| now["files_left"] == 4)).await;
    assert_eq!((restored.files_here(), &now["files_total"], &now["pinned"]), (vec![0], &json!(5), &json!(true)));
    assert_eq!(owner.finding("restoring_files").await.unwrap()["level"], "warning");
    let checked = server.command(&["files", "check"]).run().await;
    assert!(checked.expect(0).stdout.contains("Not restored from the backup yet: 4"), "{checked:?}");
    assert_eq!(owner.finding("files_missing").await, None);
    for (path, body) in [("/admin/pair/invitations", json!({"kind": "standby"})), ("/admin/cluster", json!({}))] {
        assert_eq!(owner.api.post(path, body).await.expect(409)["code"], "restoring_files");
    }
    let pruned = server.command(&["backup", "prune", "disk"]).run().await;
    assert!(pruned.expect(0).stdout.contains("nothing is removed"), "{pruned:?}");

    let other = tempfile::tempdir().unwrap();
    let target = json!({"place": {"kind": "directory", "path": other.path()}});
    owner.api.put("/admin/backups/targets/other", target).await.expect(200);
    let release = async {
        // The backup has to wait for them.
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        [3, 4].into_iter().for_each(|number| std::fs::write(restored.in_backup(number), CONTENTS[number]).unwrap());
    };
    tokio::join!(back_up_on(&owner.api, "other", true), release);
    let drill = Command::new(&["drill", "--json", "--from", other.path().to_str().unwrap()]).run().await.json();
    assert_eq!((&drill["good"], &drill["counts"]["blobs"]), (&json!(true), &json!(5)), "{drill}");
    restored.until_finished(&owner).await;
    restored.assert_all_open(&owner).await;
    server.stop().await;
}

#[tokio::test]
async fn a_lost_target_is_an_alarm_and_the_restore_continues_after_a_kill() {
    let restored = Restored::new(true, "--replace-original").await;
    let (repository, away) = (restored.path("repository"), restored.path("away"));
    std::fs::remove_file(restored.path("key.txt")).unwrap();
    std::fs::rename(&repository, &away).unwrap();
    // Gone, and then the empty mount point of a disk that is not mounted.
    for _ in 0..2 {
        let (mut server, owner) = restored.start().await;
        let alarm = until("the alarm", async || owner.finding("restoring_files_stalled").await).await;
        assert_eq!((&alarm["level"], &alarm["names"]), (&json!("critical"), &json!([repository])));
        let refused = read(&owner.api, &restored.channel, &restored.messages[0]).await;
        assert_eq!(refused.expect(503)["code"], "file_restoring");
        assert_eq!(progress(&owner).await["files_left"], 5);
        let ready = owner.api.try_get("/readyz").await.unwrap().expect(200);
        assert!(ready["warnings"].as_array().unwrap().contains(&json!("restoring_files_stalled")), "{ready}");
        // A missing file is offered for removal, which writes off the copy that a legal hold keeps.
        server.command(&["files", "check"]).run().await.expect(0);
        assert_eq!(owner.api.get("/admin/files").await.expect(200)["missing_count"], 0);
        server.kill9();
        std::fs::create_dir_all(&repository).unwrap();
    }
    let (mut server, owner) = restored.start().await;
    until("the alarm", async || owner.finding("restoring_files_stalled").await).await;
    std::fs::remove_dir_all(&repository).unwrap();
    std::fs::rename(&away, &repository).unwrap();
    restored.until_finished(&owner).await;
    restored.assert_all_open(&owner).await;
    server.stop().await;
}

#[tokio::test]
async fn a_file_that_is_damaged_in_the_backup_is_named_and_keeps_the_pin_until_it_is_removed() {
    let restored = Restored::new(false, "--replace-original").await;
    std::fs::write(restored.in_backup(1), "SECOND").unwrap();
    let (mut server, owner) = restored.start().await;
    let alarm = until("the alarm", async || owner.finding("files_missing").await).await;
    assert!(alarm["names"][0].as_str().unwrap().contains("second.txt") && alarm["names"][1].is_null(), "{alarm}");
    until("the others are back", async || (restored.files_here() == [0, 2, 3, 4]).then_some(())).await;
    assert!(restored.pin().exists() && restored.path("repository/damaged.txt").exists());
    assert_eq!(read(&owner.api, &restored.channel, &restored.messages[1]).await.expect(503)["code"], "file_not_here");
    server
        .command(&["files", "remove", "--yes", restored.messages[1]["files"][0]["id"].as_str().unwrap()])
        .run()
        .await
        .expect(0);
    restored.until_finished(&owner).await;
    server.stop().await;
}

#[tokio::test]
async fn a_copy_that_is_damaged_in_the_backup_is_replaced_once_the_file_is_back() {
    for is_encrypted in [false, true] {
        let restored = Restored::new(is_encrypted, "--replace-original").await;
        let (repository, stored) = (restored.path("repository"), restored.in_backup(1));
        let name = stored.file_name().unwrap().to_str().unwrap();
        let mut copies = std::fs::read_dir(stored.parent().unwrap()).unwrap().map(|entry| entry.unwrap().path());
        let copy = copies.find(|path| path.file_name().unwrap().to_str().unwrap().starts_with(name)).unwrap();
        let mut bytes = std::fs::read(&copy).unwrap();
        *bytes.last_mut().unwrap() ^= 1;
        std::fs::write(&copy, bytes).unwrap();
        let (mut server, owner) = restored.start().await;
        until("the alarm", async || owner.finding("files_missing").await).await;
        until("the others are back", async || (restored.files_here() == [0, 2, 3, 4]).then_some(())).await;

        let from = repository.to_str().unwrap();
        let newest = async || {
            let listed = owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
            listed["backups"].as_array().unwrap().last().unwrap()["files_missing"].clone()
        };
        for _ in 0..2 {
            owner.say(&restored.channel, "work goes on").await;
            back_up_on(&owner.api, "disk", false).await;
            assert_eq!(newest().await, 1);
        }
        let listed = Command::new(&["restore", "--list", "--from", from]).run().await;
        assert!(listed.expect(0).stdout.contains("lacks 1 file"), "{listed:?}");
        let preview = restore(&repository, &restored.path("second")).argument("--dry-run").run().await;
        assert!(preview.stdout.contains("the backup lacks 1 of the files"), "{preview:?}");

        send_file(&owner, &restored.channel, "found.txt", CONTENTS[1].as_bytes()).await;
        back_up_on(&owner.api, "disk", true).await;
        assert_eq!(newest().await, Value::Null);
        let mut drill = Command::new(&["drill", "--json", "--from", from]);
        if is_encrypted {
            drill = drill.argument("--key").argument(restored.path("key.txt").to_str().unwrap());
        }
        let drill = drill.run().await.json();
        assert_eq!((&drill["good"], &drill["counts"]["blobs"]), (&json!(true), &json!(5)), "{drill}");
        server.stop().await;
    }
}

#[tokio::test]
async fn a_damaged_copy_that_a_restore_or_a_repair_has_met_is_not_reused() {
    for is_restored in [true, false] {
        let restored = Restored::new(false, "--replace-original").await;
        let (repository, data) = (restored.path("repository"), restored.path("data"));
        let damage = || std::fs::write(restored.in_backup(1), "SECOND").unwrap();
        if is_restored {
            damage();
            let command = restore(&repository, &data).argument("--force").argument("--replace-original");
            command.argument("--skip-damaged-files").run().await.expect(0);
        }
        let (mut server, owner) = restored.start().await;
        if !is_restored {
            restored.until_finished(&owner).await;
            back_up_on(&owner.api, "disk", true).await;
            damage();
            std::fs::remove_file(stored_at(&data, &restored.messages[1])).unwrap();
            server.command(&["files", "check"]).run().await.expect(1);
        }
        send_file(&owner, &restored.channel, "found.txt", CONTENTS[1].as_bytes()).await;
        back_up_on(&owner.api, "disk", false).await;
        assert_eq!(std::fs::read_to_string(restored.in_backup(1)).unwrap(), CONTENTS[1]);
        let drill = Command::new(&["drill", "--json", "--from", repository.to_str().unwrap()]).run().await.json();
        assert_eq!((&drill["good"], &drill["counts"]["blobs"]), (&json!(true), &json!(5)), "{drill}");
        server.stop().await;
    }
}

#[tokio::test]
async fn a_backup_inside_the_data_directory_is_refused_and_doctor_names_pending_files() {
    let restored = Restored::new(false, "--rehearsal").await;
    let (data, inside) = (restored.path("data"), restored.path("data/backups"));
    let doctor = Command::new(&["doctor", "--data", data.to_str().unwrap()]).run().await;
    assert!(doctor.stdout.contains("still only in the backup"), "{doctor:?}");
    std::fs::rename(restored.path("repository"), &inside).unwrap();
    let refused =
        restore(&inside, &data).argument("--force").argument("--files-later").argument("--rehearsal").run().await;
    assert!(format!("{refused:?}").contains("inside the data directory") && inside.exists(), "{refused:?}");
}

#[tokio::test]
async fn a_rehearsal_pins_nothing() {
    let restored = Restored::new(false, "--rehearsal").await;
    assert!(restored.report["notes"].to_string().contains("is not pinned"), "{}", restored.report);
    let (mut server, owner) = restored.start().await;
    restored.until_finished(&owner).await;
    restored.assert_all_open(&owner).await;
    assert!(!restored.path("repository/pins").exists());
    server.stop().await;
}

#[tokio::test]
async fn a_file_that_cannot_be_read_is_a_stall_and_holds_up_no_other() {
    let restored = Restored::new(false, "--replace-original").await;
    let newest = restored.in_backup(4);
    std::fs::remove_file(&newest).unwrap();
    std::os::unix::fs::symlink(&newest, &newest).unwrap();
    let (mut server, owner) = restored.start().await;
    until("the others are back", async || (restored.files_here() == [0, 1, 2, 3]).then_some(())).await;
    until("the alarm", async || owner.finding("restoring_files_stalled").await).await;
    assert_eq!(owner.finding("files_missing").await, None);
    std::fs::remove_file(&newest).unwrap();
    std::fs::write(&newest, CONTENTS[4]).unwrap();
    restored.until_finished(&owner).await;
    server.stop().await;
}

#[tokio::test]
async fn a_second_restore_takes_the_key_out_of_the_old_data_and_leaves_its_pin() {
    let restored = Restored::new(true, "--replace-original").await;
    let mut again = restore(&restored.path("repository"), &restored.path("data"));
    for argument in
        ["--files-later", "--force", "--replace-original", "--key", restored.path("key.txt").to_str().unwrap()]
    {
        again = again.argument(argument);
    }
    let aside = PathBuf::from(again.run().await.json()["moved_aside"].as_str().unwrap());
    let has_key = |data: &Path| {
        String::from_utf8_lossy(&std::fs::read(data.join("restoring-files")).unwrap()).contains("AGE-SECRET-KEY")
    };
    assert!(has_key(&restored.path("data")) && !has_key(&aside));
    let (mut server, owner) = restored.start().await;
    until("the restore ends", async || progress(&owner).await.is_null().then_some(())).await;
    assert!(restored.pin().exists());
    server.stop().await;
}

#[tokio::test]
async fn another_disk_at_the_same_path_loses_no_file_and_an_export_waits() {
    let restored = Restored::new(false, "--replace-original").await;
    let (repository, away) = (restored.path("repository"), restored.path("away"));
    std::fs::rename(&repository, &away).unwrap();
    std::fs::create_dir(&repository).unwrap();
    let (mut server, owner) = restored.start().await;
    back_up_on(&owner.api, "disk", true).await;
    let is_of_backup =
        |now: &Value| now["stall"]["reason"].as_str().is_some_and(|reason| reason.starts_with("backup "));
    until("the stall names the backup", async || Some(progress(&owner).await).filter(is_of_backup)).await;
    assert_eq!(owner.finding("files_missing").await, None);
    let removal = json!({"ids": [restored.messages[0]["files"][0]["id"]]});
    owner.api.post("/admin/files/removal", removal).await.refused(409, "file_restoring");

    let archive = restored.path("export.zip").display().to_string();
    let reconnect = async {
        tokio::time::sleep(std::time::Duration::from_secs(2)).await;
        std::fs::rename(&repository, restored.path("other")).unwrap();
        std::fs::rename(&away, &repository).unwrap();
    };
    let (exported, ()) = tokio::join!(server.command(&["export", "--json", &archive]).run(), reconnect);
    assert!(exported.json().to_string().contains("\"files\":5"), "{exported:?}");
    restored.until_finished(&owner).await;
    server.stop().await;
}
