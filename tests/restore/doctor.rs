//! After a disaster, an admin who does only what `holdfast doctor` prints gets a healthy server with all data that could be saved.

use std::path::{Path, PathBuf};

use crate::support::backup::back_up_on;
use crate::support::damage::{flip, lose_end_later};
use crate::support::files::{send_file, stored_at};
use crate::support::people::log_in;
use crate::support::raft::with_fixed_port;
use crate::support::retention::NO_INDEX;
use crate::support::{Command, Options, PASSWORD, Person, Server, until};

/// A server with the message "first", which is in a full backup.
struct Office {
    server: Server,
    owner: Person,
    channel: String,
    place: tempfile::TempDir,
}

fn copy(from: &Path, to: &Path) {
    drop(std::fs::remove_dir_all(to));
    assert!(std::process::Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

/// Damages the record with this text.
pub(super) fn rot(segment: &Path, text: &str) {
    let mut bytes = std::fs::read(segment).unwrap();
    let at = bytes.windows(text.len()).position(|window| window == text.as_bytes()).unwrap();
    bytes[at] ^= 1;
    std::fs::write(segment, bytes).unwrap();
}

impl Office {
    async fn open() -> Self {
        let (server, owner) = Server::start_set_up(with_fixed_port(Options::plain().config(NO_INDEX))).await;
        let (channel, place) = (owner.channel("public", &[]).await, tempfile::tempdir().unwrap());
        owner.say(&channel, "first").await;
        std::fs::create_dir(place.path().join("backups")).unwrap();
        owner.add_backup_target(&place.path().join("backups")).await;
        Self { server, owner, channel, place }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.server.data().join(name)
    }

    async fn say(&self, texts: &[&str]) {
        for text in texts {
            self.owner.say(&self.channel, text).await;
        }
    }

    fn rot(&self, text: &str) {
        rot(&self.path(&format!("log/{:020}.seg", 1)), text);
    }

    async fn run(&self, line: &str) {
        let mut words = Vec::from_iter(line.split(' ').skip(1));
        words.extend(line.contains("log mend").then_some("--yes"));
        let command = if line.contains(" --data ") { Command::new(&words) } else { self.server.command(&words) };
        command.run().await.expect(0);
    }

    /// Follows the doctor until it has only its advice for a new server. Returns the commands' names and the channel's texts.
    async fn follow_doctor(mut self) -> (Vec<String>, Vec<String>) {
        let mut done = Vec::new();
        loop {
            let doctor = self.server.command(&["doctor"]).run().await;
            let step = doctor.stdout.rsplit_once("Next step: ").unwrap_or_else(|| panic!("{doctor:?}")).1;
            assert!(done.len() < 8, "{done:?} {doctor:?}");
            let step = step.replace("--from DIR", &format!("--from {}", self.place.path().join("backups").display()));
            let commands = Vec::from_iter(step.split('`').filter(|part| part.starts_with("holdfast ")));
            if step.starts_with("Start the server") {
                self.server.restart().await;
                done.push("start".to_owned());
                // The first comparison with the targets follows the start.
                self.server.command(&["backup", "verify", "disk"]).run().await;
            } else if commands.is_empty() || step.contains("holdfast pair") {
                doctor.expect(0);
                break;
            }
            for line in commands.into_iter().filter(|line| !line.contains("doctor") && !line.contains("log messages")) {
                if line.contains("log mend") && self.server.runs() {
                    self.server.stop().await;
                }
                // A preview is followed by the merge itself.
                self.run(line.trim_end_matches(" --dry-run")).await;
                done.push(
                    Vec::from_iter(line.split(' ').skip(1).take_while(|word| !word.starts_with('-')).take(2)).join(" "),
                );
            }
            if step.contains("then move that directory out") {
                std::fs::rename(self.path("quarantine"), self.place.path().join("quarantine")).unwrap();
                until("the alarm ends", async || self.owner.finding("records_unmerged").await.is_none().then_some(()))
                    .await;
            }
        }
        let api = self.server.api();
        let owner = Person::from_answer(&api, &log_in(&api, &self.owner.username, PASSWORD).await.json());
        let texts = owner.history(&self.channel).await.into_iter().map(|one| one["body"].as_str().unwrap().to_owned());
        (done, texts.collect())
    }

    async fn assert_recovers(self, steps: &[&str], texts: &[&str]) {
        let (done, found) = self.follow_doctor().await;
        assert_eq!(done, steps);
        assert_eq!(found, texts);
    }
}

#[tokio::test]
async fn a_damaged_state() {
    let mut office = Office::open().await;
    office.say(&["second"]).await;
    office.server.stop().await;
    let files = office.path("state").read_dir().unwrap().map(|entry| entry.unwrap().path());
    files
        .filter(|path| path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0))
        .for_each(|path| flip(&path));
    office.assert_recovers(&["start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_missing_log() {
    let mut office = Office::open().await;
    office.say(&["second"]).await;
    office.server.stop().await;
    std::fs::remove_dir_all(office.path("log")).unwrap();
    office.assert_recovers(&["log mend", "start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_log_that_lost_its_end() {
    let mut office = Office::open().await;
    let lose_end = lose_end_later(office.server.data());
    office.say(&["second"]).await;
    office.server.stop().await;
    lose_end();
    office.assert_recovers(&["log mend", "start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_damaged_log_whose_records_a_backup_has() {
    let mut office = Office::open().await;
    office.say(&["zqdamaged", "third"]).await;
    back_up_on(&office.owner.api, "disk", false).await;
    office.say(&["after the backup"]).await;
    office.server.stop().await;
    office.rot("zqdamaged");
    std::fs::remove_dir_all(office.path("state")).unwrap();
    office.assert_recovers(&["log mend", "start"], &["first", "zqdamaged", "third", "after the backup"]).await;
}

#[tokio::test]
async fn a_damaged_log_with_records_that_no_backup_has() {
    let mut office = Office::open().await;
    office.say(&["zqdamaged", "third"]).await;
    office.server.stop().await;
    office.rot("zqdamaged");
    std::fs::remove_dir_all(office.path("state")).unwrap();
    office.assert_recovers(&["log mend", "start"], &["first", "third"]).await;
}

#[tokio::test]
async fn two_gaps_of_which_a_backup_has_the_first() {
    let mut office = Office::open().await;
    office.say(&["zqsaved", "third"]).await;
    back_up_on(&office.owner.api, "disk", false).await;
    office.say(&["fourth", "zqlost", "sixth"]).await;
    office.server.stop().await;
    ["zqsaved", "zqlost"].iter().for_each(|text| office.rot(text));
    ["state", "snapshots"].iter().for_each(|name| std::fs::remove_dir_all(office.path(name)).unwrap());
    office.assert_recovers(&["log mend", "start"], &["first", "zqsaved", "third", "fourth", "sixth"]).await;
}

#[tokio::test]
async fn a_backup_that_is_newer_than_all_that_is_left() {
    let mut office = Office::open().await;
    let snapshots = office.place.path().join("snapshots");
    copy(&office.path("snapshots"), &snapshots);
    office.say(&["second"]).await;
    back_up_on(&office.owner.api, "disk", false).await;
    office.server.stop().await;
    ["state", "log", "pair"].iter().for_each(|name| std::fs::remove_dir_all(office.path(name)).unwrap());
    copy(&snapshots, &office.path("snapshots"));
    office.assert_recovers(&["log mend", "start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_short_log_without_a_state_while_the_backup_disk_is_away() {
    let mut office = Office::open().await;
    let lose_end = lose_end_later(office.server.data());
    office.say(&["second"]).await;
    back_up_on(&office.owner.api, "disk", false).await;
    office.server.stop().await;
    lose_end();
    std::fs::remove_dir_all(office.path("state")).unwrap();
    let [backups, away] = ["backups", "away"].map(|name| office.place.path().join(name));
    std::fs::rename(&backups, &away).unwrap();
    std::fs::create_dir(&backups).unwrap();
    assert!(
        office.server.command(&["doctor"]).run().await.expect(1).stdout.contains("Next step: Mount the backup disk")
    );
    std::fs::rename(&away, &backups).unwrap();
    office.assert_recovers(&["log mend", "start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_gap_that_a_later_channel_depends_on() {
    let mut office = Office::open().await;
    let channel =
        office.owner.api.post("/channels", serde_json::json!({"kind": "public", "name": "zqlost"})).await.expect(201);
    office.owner.say(channel["channel"]["id"].as_str().unwrap(), "in the lost channel").await;
    office.owner.invite("member", &[]).await;
    office.say(&["second"]).await;
    office.server.stop().await;
    office.rot("zqlost");
    std::fs::remove_dir_all(office.path("state")).unwrap();
    office.assert_recovers(&["log mend", "start", "merge"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_trimmed_log_without_state_and_snapshots() {
    let mut office = Office::open().await;
    office.server.stop().await;
    std::fs::remove_dir_all(office.path("log")).unwrap();
    office.run("holdfast log mend").await;
    office.server.restart().await;
    back_up_on(&office.owner.api, "disk", true).await;
    office.say(&["second"]).await;
    office.server.stop().await;
    ["state", "snapshots"].iter().for_each(|name| std::fs::remove_dir_all(office.path(name)).unwrap());
    office.assert_recovers(&["log mend", "start"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_damaged_log_whose_records_the_state_has() {
    let mut office = Office::open().await;
    office.say(&["zqdamaged", "third"]).await;
    office.server.stop().await;
    office.rot("zqdamaged");
    office.assert_recovers(&["start", "backup now", "log mend", "start"], &["first", "zqdamaged", "third"]).await;
}

#[tokio::test]
async fn a_damaged_identity_or_segment_header() {
    for (name, steps) in [("node.toml", 0), ("log/00000000000000000001.seg", 0), ("pair/durable.bin", 1)] {
        let mut office = Office::open().await;
        office.server.stop().await;
        let mut bytes = std::fs::read(office.path(name)).unwrap();
        bytes[..16].fill(0);
        std::fs::write(office.path(name), bytes).unwrap();
        office.assert_recovers(&["log mend", "start"][steps..], &["first"]).await;
    }
}

#[tokio::test]
async fn a_shorter_log_of_another_history() {
    let mut office = Office::open().await;
    let (image, other) = (office.place.path().join("image"), office.place.path().join("other"));
    for (texts, to) in [(&[][..], &image), (&["copied"], &other)] {
        office.say(texts).await;
        office.server.stop().await;
        copy(office.server.data(), to);
        copy(&image, office.server.data());
        office.server.restart().await;
    }
    office.say(&["second", "third"]).await;
    office.server.stop().await;
    copy(&other.join("log"), &office.path("log"));
    office.assert_recovers(&["log mend", "start", "merge"], &["first", "second", "third", "copied"]).await;
}

/// With small limits, it is verified in the background.
#[tokio::test]
async fn a_state_of_another_history_without_a_chain_hash() {
    use holdfast::projection::{self, Applied, Projection};
    for is_large in [false, true] {
        let mut office = Office::open().await;
        office.server.stop().await;
        ["state", "snapshots"].iter().for_each(|name| std::fs::remove_dir_all(office.path(name)).unwrap());
        let end = holdfast::oplog::read_last_position(&office.path("log")).unwrap();
        let cluster = holdfast::oplog::cluster_of(&office.path("log")).unwrap().unwrap();
        let options = projection::Options::new(office.server.data(), cluster, std::sync::Arc::new(|_| {}));
        let state = Projection::open(&options).unwrap().projection;
        state.commit(Applied { epoch: end.epoch, index: end.index }, &[]).unwrap();
        state.close().unwrap();
        if is_large {
            office.server.change(|options| options.env.push(("HOLDFAST_TEST_SMALL_LIMITS".into(), "1".into())));
            office.server.spawn();
            assert_eq!(office.server.wait_exit(crate::support::wait::PATIENCE).await, Some(70));
        }
        office.assert_recovers(&["start", "merge"], &["first"]).await;
    }
}

#[tokio::test]
async fn a_server_that_does_not_answer_or_cannot_reach_its_files() {
    let mut office = Office::open().await;
    let failure = async |office: &Office| office.server.command(&["doctor"]).run().await.expect(1).stdout.clone();
    std::fs::remove_file(office.path("run/admin.sock")).unwrap();
    assert!(failure(&office).await.contains("Next step: Restart the server"));
    office.server.stop().await;
    std::fs::remove_dir_all(office.path("blobs")).unwrap();
    std::os::unix::fs::symlink(office.place.path().join("disk"), office.path("blobs")).unwrap();
    assert!(failure(&office).await.contains("Next step: Mount the disk"));
    std::fs::create_dir(office.place.path().join("disk")).unwrap();
    std::os::unix::fs::chown(office.path("node.toml"), Some(21_000), None).unwrap();
    assert!(failure(&office).await.contains("is closed to the server's user 21000"));
}

#[tokio::test]
async fn a_machine_that_was_rolled_back() {
    let mut office = Office::open().await;
    let image = office.place.path().join("image");
    office.server.stop().await;
    copy(office.server.data(), &image);
    office.server.restart().await;
    let api = office.server.api();
    office.owner = Person::from_answer(&api, &log_in(&api, &office.owner.username, PASSWORD).await.json());
    office.say(&["second"]).await;
    back_up_on(&office.owner.api, "disk", false).await;
    office.server.stop().await;
    copy(&image, office.server.data());
    office.assert_recovers(&["start", "merge", "backup accept-loss"], &["first", "second"]).await;
}

#[tokio::test]
async fn a_damaged_backup() {
    let office = Office::open().await;
    let file = send_file(&office.owner, &office.channel, "contract.txt", b"signed").await;
    back_up_on(&office.owner.api, "disk", false).await;
    flip(&stored_at(&office.place.path().join("backups"), &file));
    office.server.command(&["backup", "verify", "disk"]).run().await.expect(1);
    office.assert_recovers(&["backup now"], &["first", file["body"].as_str().unwrap()]).await;
}

#[tokio::test]
async fn the_cause_of_any_failed_start_is_named() {
    let mut office = Office::open().await;
    office.server.stop().await;
    std::fs::remove_dir_all(office.path("backup")).unwrap();
    std::fs::write(office.path("backup"), "no directory").unwrap();
    office.server.command(&["serve", "--no-tls"]).run().await.expect(1);
    assert!(office.server.command(&["doctor"]).run().await.expect(1).stdout.contains("the last start failed"));
    std::fs::remove_file(office.path("backup")).unwrap();
    office.assert_recovers(&["start"], &["first"]).await;
}
