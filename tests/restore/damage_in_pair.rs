//! Damage that one node finds on a read-only target stays known when that node fails.

use std::path::{Path, PathBuf};

use serde_json::json;

use super::damage::{damage_snapshots, refuse_notes};
use super::in_use::{ORGANISATION, ended};
use super::restore;
use crate::support::backup::back_up_on;
use crate::support::files::{send_file, stored_at};
use crate::support::pair::other;
use crate::support::{Command, Pair, PairOptions, Person, until};

/// A pair whose target `disk` has a damaged backup.
struct Damaged {
    pair: Pair,
    active: usize,
    owner: Person,
    channel: String,
    backup: String,
    /// A time that the backup covers.
    then: String,
    disk: tempfile::TempDir,
}

impl Damaged {
    async fn new() -> Self {
        Self::by(|disk, _| damage_snapshots(&disk.join("snapshots"))).await
    }

    /// `damage` gets the target's folder and the copy of a file there.
    async fn by(damage: impl FnOnce(&Path, &Path)) -> Self {
        let pair = Pair::start(PairOptions::default()).await;
        let active = pair.protected().await;
        let (owner, disk) = (pair.person(active, &pair.owner), tempfile::tempdir().unwrap());
        let channel = owner.channel("public", &[]).await;
        let message = send_file(&owner, &channel, "contract.txt", b"the contract").await;
        owner.add_backup_target(disk.path()).await;
        let backup = back_up_on(&owner.api, "disk", true).await["outcome"]["backup"].as_str().unwrap().to_owned();
        damage(disk.path(), &stored_at(disk.path(), &message));
        Self { pair, active, owner, channel, backup, then: jiff::Timestamp::now().to_string(), disk }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.disk.path().join(name)
    }

    /// Refuses notes and markers, also those of root.
    fn make_read_only(&self) {
        refuse_notes(self.disk.path());
        std::fs::rename(self.path("markers"), self.path("markers.away")).unwrap();
        std::os::unix::fs::symlink("nowhere", self.path("markers")).unwrap();
    }

    fn make_writable(&self) {
        std::fs::remove_dir_all(self.path("damaged.txt")).unwrap();
        std::fs::remove_file(self.path("markers")).unwrap();
        std::fs::rename(self.path("markers.away"), self.path("markers")).unwrap();
    }

    async fn fail(&self, node: usize, line: &str) {
        let failed = self.pair.nodes[node].command(&Vec::from_iter(line.split(' '))).run().await;
        assert!((failed.expect(1).stdout.clone() + &failed.stderr).contains("damaged"), "{failed:?}");
    }

    async fn fail_to_merge(&self) {
        self.fail(self.active, &format!("merge --dry-run --target disk --backup {}", self.backup)).await;
    }

    async fn assert_backup_restores(&self, node: usize) {
        self.pair.nodes[node].command(&["backup", "now", "disk"]).run().await.expect(0);
        Command::new(&["drill", "--from", self.disk.path().to_str().unwrap()]).run().await.expect(0);
    }

    async fn assert_backup_restores_without(&mut self, node: usize) {
        self.pair.nodes[node].kill9();
        self.pair.is_active(other(node)).await;
        self.make_writable();
        self.assert_backup_restores(other(node)).await;
    }

    async fn until_alarm(&self, node: usize, is_wanted: bool) {
        let status = async || self.pair.nodes[node].command(&["--json", "backup", "status"]).run().await.stdout;
        until("the alarm changes", async || (status().await.contains("backup_damaged") == is_wanted).then_some(()))
            .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_standby_knows_of_damage_when_a_merge_or_a_restore_reports_it() {
    for job in ["merge", "messages", "server"] {
        let mut damaged = Damaged::new().await;
        damaged.make_read_only();
        match job {
            "merge" => damaged.fail_to_merge().await,
            "messages" => {
                let (channel, then) = (&damaged.channel, &damaged.then);
                let line = format!("restore --live --target disk --channel {channel} --to-time {then}");
                damaged.fail(damaged.active, &line).await;
            }
            _ => {
                let asked = json!({"target": "disk", "organisation": ORGANISATION, "remove_standby": true});
                damaged.owner.api.post("/admin/restore/server", asked).await.expect(202);
                assert_eq!(ended(&damaged.owner.api).await["failure"]["code"], "part_damaged");
            }
        }
        damaged.assert_backup_restores_without(damaged.active).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_active_node_knows_of_damage_when_the_standbys_verification_reports_it() {
    let mut damaged = Damaged::new().await;
    let standby = other(damaged.active);
    damaged.make_read_only();
    damaged.fail(standby, "backup verify disk").await;
    damaged.assert_backup_restores_without(standby).await;
    damaged.pair.nodes[standby].start_again().await;
    damaged.until_alarm(standby, false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_that_was_away_knows_of_damage_when_the_pair_is_protected() {
    let mut damaged = Damaged::new().await;
    let standby = other(damaged.active);
    damaged.pair.nodes[standby].stop().await;
    damaged.make_read_only();
    damaged.fail_to_merge().await;
    damaged.pair.nodes[standby].start_again().await;
    damaged.pair.protected().await;
    damaged.assert_backup_restores_without(damaged.active).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_standbys_backup_ends_the_alarm_of_damage_that_was_found_twice() {
    let damaged = Damaged::new().await;
    damaged.make_read_only();
    damaged.fail(damaged.active, "backup verify disk").await;
    // The second finding replaces the first.
    damaged.fail_to_merge().await;
    damaged.until_alarm(damaged.active, true).await;
    damaged.make_writable();
    damaged.assert_backup_restores(other(damaged.active)).await;
    damaged.until_alarm(damaged.active, false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_finding_still_counts_when_the_backups_of_its_time_are_pruned() {
    let mut damaged = Damaged::by(|_, copy| std::fs::write(copy, "THE CONTRACT").unwrap()).await;
    let (active, standby) = (damaged.active, other(damaged.active));
    damaged.pair.nodes[standby].stop().await;
    refuse_notes(damaged.disk.path());
    let command = restore(damaged.disk.path(), damaged.pair.nodes[standby].data());
    let failed = command.argument("--force").argument("--replace-original").run().await;
    assert!(failed.expect(1).stderr.contains("recorded in the data directory"), "{failed:?}");
    std::fs::remove_dir_all(damaged.path("damaged.txt")).unwrap();
    let keep = "backup set --keep-last 1 --keep-hourly 0 --keep-daily 0 --keep-weekly 0 --keep-monthly 0";
    for line in [keep, "backup now disk --full", "backup prune disk"] {
        damaged.pair.nodes[active].command(&Vec::from_iter(line.split(' '))).run().await.expect(0);
    }
    assert!(!damaged.path(&format!("manifests/{}.json", damaged.backup)).exists());
    damaged.pair.nodes[standby].start_again().await;
    damaged.pair.protected().await;
    damaged.assert_backup_restores(active).await;
}
