//! Whoever finds damage while reading a backup passes it on, so that the next backup does not depend on it.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::in_use::{ORGANISATION, back_again, ended};
use super::restore;
use crate::support::backup::{back_up, back_up_on};
use crate::support::files::{send_file, stored_at};
use crate::support::people::log_in;
use crate::support::server::free_port;
use crate::support::{Command, Finished, Options, PASSWORD, Person, Server, until};

const CONTENT: &str = "the contract";

/// A server whose target `disk` has a backup with one file.
struct BackedUp {
    server: Server,
    owner: Person,
    channel: String,
    message: Value,
    backup: String,
    /// A time at which the message is in the backup.
    then: String,
    place: tempfile::TempDir,
}

impl BackedUp {
    async fn new() -> Self {
        let mut options = Options::plain();
        // It keeps its port when it starts again.
        options.site.port = free_port();
        let (server, owner) = Server::start_set_up(options).await;
        let (place, channel) = (tempfile::tempdir().unwrap(), owner.channel("public", &[]).await);
        let message = send_file(&owner, &channel, "contract.txt", CONTENT.as_bytes()).await;
        std::fs::create_dir(place.path().join("disk")).unwrap();
        owner.add_backup_target(&place.path().join("disk")).await;
        let backup = back_up_on(&owner.api, "disk", true).await["outcome"]["backup"].as_str().unwrap().to_owned();
        Self { server, owner, channel, message, backup, then: jiff::Timestamp::now().to_string(), place }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.place.path().join(name)
    }

    fn copy(&self) -> PathBuf {
        stored_at(&self.path("disk"), &self.message)
    }

    fn damage_copy(&self) {
        std::fs::write(self.copy(), CONTENT.to_uppercase()).unwrap();
    }

    fn is_noted(&self) -> bool {
        self.path("disk/damaged.txt").exists()
    }

    /// Loses the server's file, and has it repaired from the targets.
    async fn repair(&self) -> Finished {
        std::fs::remove_file(stored_at(self.server.data(), &self.message)).unwrap();
        self.server.command(&["files", "check"]).run().await
    }

    async fn delete_file(&self) {
        self.owner.change(&self.message, None).await;
        self.owner.api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
        assert!(!stored_at(self.server.data(), &self.message).exists());
    }

    fn message_restore(&self) -> Command {
        let arguments = ["restore", "--live", "--json", "--target", "disk", "--channel", &self.channel];
        self.server.command(&arguments).argument("--to-time").argument(&self.then)
    }

    fn merge(&self) -> Command {
        self.server.command(&["merge", "--json", "--target", "disk", "--backup", &self.backup])
    }

    async fn restart(&mut self) {
        self.server.restart().await;
        let answer = log_in(&self.server.api(), &self.owner.username, PASSWORD).await.expect(200);
        self.owner = Person::from_answer(&self.server.api(), &answer);
    }

    /// Sends the file again, and checks that the next backup restores.
    async fn assert_next_backup_restores(mut self) {
        send_file(&self.owner, &self.channel, "again.txt", CONTENT.as_bytes()).await;
        back_up_on(&self.owner.api, "disk", false).await;
        let drill = Command::new(&["drill", "--json", "--from", self.path("disk").to_str().unwrap()]).run().await;
        assert_eq!((&drill.json()["good"], &drill.json()["counts"]["blobs"]), (&json!(true), &json!(1)), "{drill:?}");
        self.server.stop().await;
    }
}

/// Unlike permissions, this stops root too.
pub(super) fn refuse_notes(repository: &Path) {
    std::fs::create_dir_all(repository.join("damaged.txt/in the way")).unwrap();
}

/// Changes a byte in each snapshot part below `dir`.
pub(super) fn damage_snapshots(dir: &Path) {
    for path in std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            damage_snapshots(&path);
        } else {
            let mut bytes = std::fs::read(&path).unwrap();
            *bytes.last_mut().unwrap() ^= 1;
            std::fs::write(&path, bytes).unwrap();
        }
    }
}

#[tokio::test]
async fn a_dry_run_of_a_message_restore_notes_a_damaged_or_missing_copy() {
    for is_missing in [false, true] {
        let backed_up = BackedUp::new().await;
        backed_up.delete_file().await;
        match is_missing {
            true => std::fs::remove_file(backed_up.copy()).unwrap(),
            false => backed_up.damage_copy(),
        }
        let dry_run = backed_up.message_restore().argument("--dry-run").run().await;
        assert!(dry_run.stdout.contains("file_missing") && backed_up.is_noted(), "{dry_run:?}");
        backed_up.assert_next_backup_restores().await;
    }
}

#[tokio::test]
async fn a_file_that_the_backup_never_had_is_not_noted_as_damage() {
    let mut backed_up = BackedUp::new().await;
    backed_up.server.stop().await;
    std::fs::remove_file(stored_at(backed_up.server.data(), &backed_up.message)).unwrap();
    std::fs::remove_dir_all(backed_up.path("disk")).unwrap();
    back_up(backed_up.server.data(), &backed_up.path("other")).await;
    backed_up.restart().await;
    backed_up.delete_file().await;
    let other = backed_up.path("other");
    let arguments = ["restore", "--live", "--json", "--from", other.to_str().unwrap(), "--channel", &backed_up.channel];
    let signer = restore(&other, &backed_up.path("unused")).argument("--dry-run").run().await;
    let signer: Value = serde_json::from_str(&signer.stdout).unwrap();
    let command =
        backed_up.server.command(&arguments).argument("--signer").argument(signer["signer"].as_str().unwrap());
    let restored = command.argument("--to-time").argument(&jiff::Timestamp::now().to_string()).run().await;
    assert!(restored.stdout.contains("file_missing") && !other.join("damaged.txt").exists(), "{restored:?}");
    backed_up.server.stop().await;
}

#[tokio::test]
async fn a_message_restore_or_a_merge_that_fails_on_damage_notes_it() {
    for command in [BackedUp::message_restore, BackedUp::merge] {
        let backed_up = BackedUp::new().await;
        damage_snapshots(&backed_up.path("disk/snapshots"));
        let failed = command(&backed_up).run().await;
        assert!(failed.expect(1).stderr.contains("part_damaged"), "{failed:?}");
        backed_up.assert_next_backup_restores().await;
    }
}

#[tokio::test]
async fn a_restore_that_fails_on_damage_notes_it_unless_it_is_a_rehearsal() {
    let backed_up = BackedUp::new().await;
    backed_up.damage_copy();
    for (purpose, advice, is_noted) in
        [("--rehearsal", "holdfast backup verify", false), ("--replace-original", "noted on the target", true)]
    {
        let failed = restore(&backed_up.path("disk"), &backed_up.path("restored")).argument(purpose).run().await;
        assert!(failed.expect(1).stderr.contains(advice) && backed_up.is_noted() == is_noted, "{failed:?}");
    }
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_restore_that_cannot_note_damage_records_it_in_the_data_that_it_was_to_replace() {
    let mut backed_up = BackedUp::new().await;
    backed_up.server.stop().await;
    backed_up.damage_copy();
    refuse_notes(&backed_up.path("disk"));
    let command = restore(&backed_up.path("disk"), backed_up.server.data());
    let failed = command.argument("--force").argument("--replace-original").run().await;
    assert!(failed.expect(1).stderr.contains("recorded in the data directory"), "{failed:?}");
    std::fs::remove_dir_all(backed_up.path("disk/damaged.txt")).unwrap();
    backed_up.restart().await;
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_restore_of_a_server_in_use_that_fails_on_damage_notes_it() {
    let backed_up = BackedUp::new().await;
    backed_up.damage_copy();
    let asked = json!({"target": "disk", "organisation": ORGANISATION});
    backed_up.owner.api.post("/admin/restore/server", asked).await.expect(202);
    assert_eq!(ended(&backed_up.owner.api).await["failure"]["code"], "part_damaged");
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_preview_of_a_restore_notes_a_missing_copy() {
    let backed_up = BackedUp::new().await;
    std::fs::remove_file(backed_up.copy()).unwrap();
    let dry_run = || restore(&backed_up.path("disk"), &backed_up.path("restored")).argument("--dry-run");
    let rehearsal = dry_run().argument("--rehearsal").run().await;
    assert!(rehearsal.expect(1).stderr.contains("holdfast backup verify") && !backed_up.is_noted(), "{rehearsal:?}");
    let failed = dry_run().run().await;
    assert!(failed.expect(1).stderr.contains("noted on the target") && backed_up.is_noted(), "{failed:?}");
    std::fs::remove_file(backed_up.path("disk/damaged.txt")).unwrap();
    backed_up
        .owner
        .api
        .post("/admin/restore/server/look", json!({"target": "disk"}))
        .await
        .refused(409, "part_missing");
    assert!(backed_up.is_noted());
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_bad_sector_is_damage() {
    let backed_up = BackedUp::new().await;
    std::fs::remove_file(backed_up.copy()).unwrap();
    // Reading it at offset 0 gives EIO.
    std::os::unix::fs::symlink("/proc/self/mem", backed_up.copy()).unwrap();
    let failed = backed_up.server.command(&["backup", "verify", "disk"]).run().await;
    assert!(format!("{:?}", failed.expect(1)).contains("it cannot be read"), "{failed:?}");
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_missing_manifest_or_marker_stops_no_backup() {
    let backed_up = BackedUp::new().await;
    backed_up.owner.say(&backed_up.channel, "later").await;
    back_up_on(&backed_up.owner.api, "disk", false).await;
    let marker = std::fs::read_dir(backed_up.path("disk/markers")).unwrap().next().unwrap().unwrap().path();
    for path in [backed_up.path(&format!("disk/manifests/{}.json", backed_up.backup)), marker] {
        std::fs::remove_file(path).unwrap();
    }
    let failed = backed_up.server.command(&["backup", "verify", "disk"]).run().await;
    assert!(format!("{:?}", failed.expect(1)).contains("part_damaged"), "{failed:?}");
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_flipped_digit_in_a_manifests_format_is_damage() {
    let backed_up = BackedUp::new().await;
    let manifest = backed_up.path(&format!("disk/manifests/{}.json", backed_up.backup));
    let (mut bytes, modified) = (std::fs::read(&manifest).unwrap(), manifest.metadata().unwrap().modified().unwrap());
    let key = bytes.windows(8).position(|word| word == b"\"format\"").unwrap();
    *bytes[key..].iter_mut().find(|byte| byte.is_ascii_digit()).unwrap() = b'9';
    std::fs::write(&manifest, bytes).unwrap();
    std::fs::File::open(&manifest).unwrap().set_modified(modified).unwrap();
    let failed = restore(&backed_up.path("disk"), &backed_up.path("restored")).argument("--dry-run").run().await;
    assert!(failed.expect(1).stderr.contains("manifest_bad_signature") && backed_up.is_noted(), "{failed:?}");
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn a_damaged_manifest_or_list_is_noted_and_hides_no_damaged_file() {
    for folder in ["manifests", "blob-lists"] {
        let backed_up = BackedUp::new().await;
        let entries = std::fs::read_dir(backed_up.path("disk").join(folder)).unwrap().map(Result::unwrap);
        let of_full = entries.max_by_key(|entry| entry.metadata().unwrap().modified().unwrap()).unwrap().path();
        backed_up.owner.say(&backed_up.channel, "later").await;
        back_up_on(&backed_up.owner.api, "disk", false).await;
        backed_up.damage_copy();
        // Bit rot changes neither length nor time.
        let (mut bytes, modified) = (std::fs::read(&of_full).unwrap(), of_full.metadata().unwrap().modified().unwrap());
        bytes[0] ^= 1;
        std::fs::write(&of_full, bytes).unwrap();
        std::fs::File::open(&of_full).unwrap().set_modified(modified).unwrap();
        let failed = restore(&backed_up.path("disk"), &backed_up.path("restored")).argument("--dry-run").run().await;
        assert!(failed.expect(1).stderr.contains("noted on the target"), "{failed:?}");
        backed_up.assert_next_backup_restores().await;
    }
}

#[tokio::test]
async fn a_repair_notes_damage_until_a_backup_has_avoided_it() {
    let backed_up = BackedUp::new().await;
    backed_up.damage_copy();
    backed_up.repair().await.expect(1);
    assert!(backed_up.is_noted());
    backed_up.owner.say(&backed_up.channel, "later").await;
    back_up_on(&backed_up.owner.api, "disk", false).await;
    std::fs::remove_file(backed_up.path("disk/damaged.txt")).unwrap();
    backed_up.server.command(&["files", "check"]).run().await.expect(1);
    assert!(!backed_up.is_noted());
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test]
async fn unreported_damage_stays_with_its_disk_when_disks_are_rotated() {
    let backed_up = BackedUp::new().await;
    let [disk, away, clone] = ["disk", "away", "clone"].map(|name| backed_up.path(name));
    // The second disk began as a copy, so it has the same backups.
    assert!(std::process::Command::new("cp").arg("-a").args([&disk, &clone]).status().unwrap().success());
    backed_up.damage_copy();
    refuse_notes(&backed_up.path("disk"));
    backed_up.repair().await.expect(1);
    std::fs::rename(&disk, &away).unwrap();
    std::fs::remove_dir_all(away.join("damaged.txt")).unwrap();
    std::fs::rename(&clone, &disk).unwrap();
    send_file(&backed_up.owner, &backed_up.channel, "found.txt", CONTENT.as_bytes()).await;
    back_up_on(&backed_up.owner.api, "disk", false).await;
    std::fs::remove_dir_all(&disk).unwrap();
    // Only the data directory may tell of the damage.
    drop(std::fs::remove_dir_all(away.join("markers")));
    std::fs::rename(&away, &disk).unwrap();
    backed_up.assert_next_backup_restores().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_from_another_target_keeps_unreported_damage() {
    for is_in_use in [true, false] {
        let mut backed_up = BackedUp::new().await;
        let (other, data) = (backed_up.path("other"), backed_up.server.data().to_owned());
        std::fs::create_dir(&other).unwrap();
        let target = json!({"place": {"kind": "directory", "path": other}});
        backed_up.owner.api.put("/admin/backups/targets/other", target).await.expect(200);
        back_up_on(&backed_up.owner.api, "other", true).await;
        backed_up.damage_copy();
        refuse_notes(&backed_up.path("disk"));
        backed_up.repair().await.expect(0);
        std::fs::rename(backed_up.path("disk"), backed_up.path("away")).unwrap();
        if is_in_use {
            let asked = json!({"target": "other", "organisation": ORGANISATION});
            backed_up.owner.api.post("/admin/restore/server", asked).await.expect(202);
            backed_up.owner = back_again(&backed_up.server, &backed_up.owner).await;
        } else {
            backed_up.server.stop().await;
            restore(&other, &data).argument("--force").argument("--replace-original").run().await.expect(0);
            backed_up.restart().await;
        }
        std::fs::remove_dir_all(backed_up.path("away/damaged.txt")).unwrap();
        std::fs::rename(backed_up.path("away"), backed_up.path("disk")).unwrap();
        backed_up.assert_next_backup_restores().await;
    }
}

#[tokio::test]
async fn the_alarm_ends_when_a_restore_is_confirmed_after_its_first_backup() {
    let mut backed_up = BackedUp::new().await;
    backed_up.server.stop().await;
    backed_up.damage_copy();
    let command = restore(&backed_up.path("disk"), backed_up.server.data());
    command.argument("--force").argument("--skip-damaged-files").run().await.expect(0);
    backed_up.restart().await;
    let owner = &backed_up.owner;
    back_up_on(&owner.api, "disk", false).await;
    until("the alarm", async || owner.finding("backup_damaged").await).await;
    backed_up.server.command(&["backup", "confirm-replacement"]).run().await.expect(0);
    back_up_on(&owner.api, "disk", true).await;
    until("the alarm ends", async || owner.finding("backup_damaged").await.is_none().then_some(())).await;
    backed_up.server.stop().await;
}
