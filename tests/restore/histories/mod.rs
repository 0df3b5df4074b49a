//! The life of a repository: what is reported as done restores, and no last copy is pruned.

mod damage;
mod holds;
mod spares;
mod unchecked;

use std::path::{Path, PathBuf};

use holdfast_base::clock::now_ms;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::restore;
use crate::support::backup::back_up_on;
use crate::support::pair::{admin_get, join, pair_status};
use crate::support::people::log_in;
use crate::support::retention::{Clock, NO_INDEX};
use crate::support::{Options, PASSWORD, Pair, PairOptions, Person, Server, until};

/// A server with one channel and the target `disk`, which keeps only the newest backup.
struct Office {
    server: Server,
    owner: Person,
    channel: String,
    place: TempDir,
}

fn options() -> Options {
    Options::plain().config(NO_INDEX)
}

fn copy(from: &Path, to: &Path) {
    drop(std::fs::remove_dir_all(to));
    assert!(std::process::Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

async fn run(server: &Server, line: &str) -> String {
    server.command(&Vec::from_iter(line.split(' '))).run().await.expect(0).stdout.clone()
}

async fn refused(server: &Server, line: &str) -> String {
    let finished = server.command(&Vec::from_iter(line.split(' '))).run().await;
    format!("{}{}", finished.expect(1).stdout, finished.stderr)
}

/// A time after all that has happened, and before all that will.
async fn moment() -> String {
    let next =
        async |after: u64| until("the clock goes on", async || Some(now_ms()).filter(|now| *now > after + 2)).await;
    let at_ms = next(now_ms()).await;
    next(at_ms).await;
    jiff::Timestamp::from_millisecond(at_ms as i64).unwrap().to_string()
}

async fn texts(person: &Person, channel: &str) -> Vec<String> {
    let bodies =
        person.history(channel).await.into_iter().filter_map(|message| Some(message["body"].as_str()?.to_owned()));
    bodies.filter(|body| !body.is_empty()).collect()
}

impl Office {
    async fn open() -> Self {
        Self::open_with(options()).await
    }

    async fn open_with(options: Options) -> Self {
        let (server, owner) = Server::start_set_up(options).await;
        let (channel, place) = (owner.channel("public", &[]).await, tempfile::tempdir().unwrap());
        let office = Self { server, owner, channel, place };
        std::fs::create_dir(office.folder()).unwrap();
        office.say("first").await;
        run(&office.server, "backup set --keep-last 1 --keep-hourly 0 --keep-daily 0 --keep-weekly 0 --keep-monthly 0")
            .await;
        office.owner.add_backup_target(&office.folder()).await;
        office
    }

    fn folder(&self) -> PathBuf {
        self.place.path().join("backups")
    }

    async fn say(&self, text: &str) {
        self.owner.say(&self.channel, text).await;
    }

    async fn back_up(&self, full: bool) -> String {
        back_up_on(&self.owner.api, "disk", full).await["outcome"]["backup"].as_str().unwrap().to_owned()
    }

    async fn listing(&self) -> Value {
        self.owner.api.get("/admin/backups/targets/disk/backups").await.expect(200)
    }

    /// Prunes, and says whether a backup is still there.
    async fn keeps(&self, backup: &str) -> bool {
        run(&self.server, "backup prune disk").await;
        self.listing().await["backups"].as_array().unwrap().iter().any(|one| one["name"] == backup)
    }

    async fn alarms(&self) -> Vec<String> {
        let status = self.owner.api.get("/admin/backups").await.expect(200);
        status["alarms"].as_array().unwrap().iter().map(|alarm| alarm["code"].as_str().unwrap().to_owned()).collect()
    }

    async fn sign_in(&self, server: &Server) -> Person {
        Person::from_answer(&server.api(), &log_in(&server.api(), &self.owner.username, PASSWORD).await.json())
    }

    async fn start(&mut self) {
        self.server.start_again().await;
        self.owner = self.sign_in(&self.server).await;
    }

    /// Stops the server for a copy of its machine, or to put that back.
    async fn snapshot(&mut self, put_back: bool) {
        let (image, data) = (self.place.path().join("image"), self.server.data().to_owned());
        self.server.stop().await;
        if put_back {
            copy(&image, &data)
        } else {
            copy(&data, &image)
        }
        self.start().await;
    }

    /// Restores over the server's own data.
    async fn go_back(&mut self, more: &[&str]) {
        self.server.stop().await;
        let command = restore(&self.folder(), self.server.data()).argument("--force");
        more.iter().fold(command, |command, word| command.argument(word)).run().await.expect(0);
        self.start().await;
    }

    /// What the channel reads after a restore on another machine, or why that is refused.
    async fn restored(&self, more: &[&str]) -> Result<Vec<String>, String> {
        let scratch = tempfile::tempdir().unwrap();
        let data = scratch.path().join("data");
        let command = restore(&self.folder(), &data).argument("--rehearsal");
        let finished = more.iter().fold(command, |command, word| command.argument(word)).run().await;
        if !data.exists() {
            return Err(finished.expect(1).stderr.clone());
        }
        let server = Server::start(options().data(&data)).await;
        Ok(texts(&self.sign_in(&server).await, &self.channel).await)
    }

    /// The first history with this relation to the server.
    async fn history(&self, relation: &str) -> Value {
        let listing = self.listing().await;
        let found = listing["histories"].as_array().unwrap().iter().find(|one| one["relation"] == relation);
        found.unwrap_or_else(|| panic!("none is {relation}: {listing}")).clone()
    }
}

fn accept(history: &Value) -> String {
    format!(
        "backup accept-loss disk --history {} --records {}",
        history["id"].as_str().unwrap(),
        history["records_lacking"]
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rolled_back_machine_keeps_the_last_copy_until_an_admin_confirms_the_count() {
    let mut office = Office::open().await;
    office.snapshot(false).await;
    office.say("lost").await;
    let during = moment().await;
    let last = office.back_up(false).await;
    office.snapshot(true).await;

    let alarm = until("the alarm at the start", async || office.owner.finding("backup_last_copy").await).await;
    assert_eq!(alarm["level"], "critical");
    for _ in 0..4 {
        office.say("since").await;
        office.back_up(true).await;
    }
    assert!(office.keeps(&last).await);
    assert_eq!(office.restored(&["--to-time", &during]).await.unwrap(), ["first", "lost"]);
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "since", "since", "since", "since"]);
    assert!(refused(&office.server, &format!("backup unpin disk {last}")).await.contains("accept-loss"));
    // The storage's owner keeps it too.
    run(&office.server, &format!("backup prune --from {} --keep-last 1", office.folder().display())).await;
    assert!(office.keeps(&last).await);

    let lost = office.history("lost").await;
    assert!(alarm["detail"].as_str().unwrap().contains(&accept(&lost)), "{alarm} {lost}");
    assert!(refused(&office.server, &format!("{}0", accept(&lost))).await.contains("that this server lacks, not"));
    run(&office.server, &accept(&lost)).await;
    assert!(!office.keeps(&last).await);
    assert_eq!(office.alarms().await, [""; 0]);
    assert_eq!(office.owner.audited("backups.unpin").await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_with_held_evidence_stay_after_a_restore_even_when_they_are_given_up() {
    let mut office = Office::open().await;
    run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
    let earlier = office.back_up(true).await;
    office.owner.change(&office.owner.say(&office.channel, "evidence").await, None).await;
    let last = office.back_up(true).await;
    office.go_back(&["--backup", &earlier]).await;
    office.back_up(false).await;
    assert!(office.keeps(&earlier).await, "the original may still be running");
    let lost = office.history("lost").await;
    assert!(refused(&office.server, &accept(&lost)).await.contains("confirm-replacement"));
    run(&office.server, "backup confirm-replacement").await;
    run(&office.server, &accept(&lost)).await;
    assert!(office.keeps(&last).await && !office.keeps(&earlier).await);
    assert_eq!((office.alarms().await, &office.history("held").await["id"]), (vec![], &lost["id"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn another_installation_is_refused_and_changes_nothing() {
    let office = Office::open().await;
    let files =
        || std::process::Command::new("find").arg(office.folder()).args(["-printf", "%p %T@\n"]).output().unwrap();
    let (before, (stranger, admin)) = (files(), Server::start_set_up(options()).await);
    let added = run(&stranger, &format!("backup target add nas --directory {}", office.folder().display())).await;
    assert!(added.contains("another installation") && added.contains("holdfast restore"), "{added}");
    for line in ["backup now", "backup prune nas", "backup drill nas"] {
        assert!(refused(&stranger, line).await.contains("another installation"), "{line}");
    }
    until("the alarm", async || admin.finding("repository_foreign").await).await;
    assert_eq!(admin.api.get("/admin/backups").await.expect(200)["targets"][0]["backups"], 0);
    assert_eq!(files(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn listed_times_restore_behind_gaps_and_restores_whole_or_as_deleted_messages() {
    let mut office = Office::open().await;
    let message = office.owner.say(&office.channel, "contract").await;
    let early = moment().await;
    let pinned = office.back_up(false).await;
    run(&office.server, &format!("backup pin disk {pinned}")).await;
    // Past the second to which a listing rounds the end of the pinned backup.
    let end_ms = office.listing().await["histories"][0]["spans"][0]["to_ms"].as_u64().unwrap();
    let started_ms =
        office.listing().await["backups"].as_array().unwrap().last().unwrap()["started_ms"].as_u64().unwrap();
    until("that second is over", async || (now_ms() > started_ms.max(end_ms + 1_000)).then_some(())).await;
    let in_gap = moment().await;
    office.back_up(true).await;
    let base = office.back_up(true).await;
    assert!(office.keeps(&pinned).await);
    office.say("undone").await;
    let late = moment().await;
    office.back_up(false).await;
    office.go_back(&["--backup", &base, "--replace-original"]).await;
    office.owner.change(&message, None).await;
    office.back_up(false).await;

    assert_eq!(office.restored(&["--to-time", &early]).await.unwrap(), ["first", "contract"]);
    assert_eq!(office.restored(&["--to-time", &late]).await.unwrap(), ["first", "contract", "undone"]);
    assert!(office.restored(&["--to-time", &in_gap]).await.unwrap_err().contains("moment_not_covered"));
    assert_eq!(office.restored(&[]).await.unwrap(), ["first"]);
    for time in [&early, &late] {
        let line = format!("restore --live --target disk --channel {} --to-time {time} --dry-run", office.channel);
        assert!(run(&office.server, &line).await.starts_with("Would restore 1 of"), "{time}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_admin_chooses_between_two_servers_that_wrote_at_the_same_time() {
    let mut office = Office::open().await;
    let data = office.place.path().join("clone");
    office.server.stop().await;
    copy(office.server.data(), &data);
    office.server.start_again().await;
    office.owner = office.sign_in(&office.server).await;
    let clone = Server::start(options().data(&data)).await;
    let twin = office.sign_in(&clone).await;
    office.say("here").await;
    twin.say(&office.channel, "there").await;
    let both = moment().await;
    office.back_up(false).await;
    back_up_on(&twin.api, "disk", false).await;
    office.back_up(false).await;

    assert!(office.restored(&["--to-time", &both]).await.unwrap_err().contains("history_ambiguous"));
    for (relation, text) in [("current", "here"), ("lost", "there")] {
        let id = office.history(relation).await["id"].as_str().unwrap().to_owned();
        assert_eq!(office.restored(&["--to-time", &both, "--history", &id]).await.unwrap(), ["first", text]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn promote_counts_the_records_that_a_target_has_and_names_one_that_is_gone() {
    let (mut pair, place) = (Pair::start(PairOptions::default()).await, tempfile::tempdir().unwrap());
    let active = pair.protected().await;
    let (owner, standby) = (pair.person(active, &pair.owner), 1 - active);
    let channel = owner.channel("public", &[]).await;
    owner.add_backup_target(place.path()).await;
    let gone = json!({"place": {"kind": "directory", "path": place.path().join("unplugged")}});
    owner.api.put("/admin/backups/targets/usb", gone).await.expect(200);
    pair.equal_logs().await;
    pair.nodes[standby].stop().await;
    for _ in 0..7 {
        owner.say(&channel, "alone").await;
    }
    let backup = back_up_on(&owner.api, "disk", false).await["outcome"]["backup"].as_str().unwrap().to_owned();
    pair.nodes[active].kill9();
    pair.nodes[standby].spawn();

    let path = "/api/v1/admin/pair/promotion";
    let report = until("it answers", async || admin_get(pair.nodes[standby].data(), path).await).await;
    let text = report["text"].as_str().unwrap();
    assert!(report["records_lost"].as_u64().unwrap() >= 7 && text.contains(&backup), "{report}");
    assert!(
        text.contains("did not answer, and may have more records: usb") && !text.contains("have 0 records"),
        "{report}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_of_a_standby_that_was_filled_from_a_snapshot_joins_those_of_the_active_node() {
    let pair = PairOptions::alone();
    let office = Office::open_with(pair.server(0)).await;
    office.say("after the snapshot").await;
    office.back_up(false).await;
    office.say("before the standby").await;
    let standby = join(&office.server, pair.server(1)).await;
    until("it is filled", async || (pair_status(office.server.data()).await?["protected"] == true).then_some(())).await;
    assert!(run(&standby, "backup now").await.contains("it goes on from"));
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "after the snapshot", "before the standby"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replacement_that_was_given_up_is_not_restored_even_if_its_clock_was_ahead() {
    let (clock, mut office) = (Clock::new(), Office::open().await);
    let data = office.place.path().join("replacement");
    office.server.stop().await;
    restore(&office.folder(), &data).argument("--replace-original").run().await.expect(0);
    clock.set(365);
    let replacement = Server::start(clock.options(options().data(&data))).await;
    run(&replacement, "backup set --keep-last 9").await;
    run(&replacement, "backup now").await;
    drop(replacement);

    office.server.start_again().await;
    office.owner = office.sign_in(&office.server).await;
    run(&office.server, &accept(&office.history("lost").await)).await;
    office.say("the original again").await;
    office.back_up(false).await;
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "the original again"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn daily_backups_are_kept_after_one_with_a_clock_that_was_ahead() {
    let clock = Clock::new();
    let mut office = Office::open_with(clock.options(options())).await;
    run(&office.server, "backup set --keep-daily 7").await;
    let mut made = Vec::new();
    for days in [365, 1, 2, 3] {
        clock.set(days);
        office.owner = office.sign_in(&office.server).await;
        made.push(office.back_up(true).await);
    }
    for backup in &made {
        assert!(office.keeps(backup).await, "{backup} of {made:?}");
    }
    assert_eq!(office.alarms().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_standby_that_returns_does_not_miss_what_the_active_node_has_pruned() {
    let pair = PairOptions::alone();
    let office = Office::open_with(pair.server(0)).await;
    let mut standby = join(&office.server, pair.server(1)).await;
    let is_protected = async || (pair_status(office.server.data()).await?["protected"] == true).then_some(());
    until("it is filled", is_protected).await;
    let pinned = office.back_up(true).await;
    run(&office.server, &format!("backup pin disk {pinned}")).await;
    run(&standby, "backup now --full").await;
    standby.stop().await;
    run(&office.server, &format!("backup unpin disk {pinned}")).await;
    office.say("alone").await;
    office.back_up(true).await;
    run(&office.server, "backup prune disk").await;
    standby.start_again().await;
    until("it is back", is_protected).await;
    run(&standby, "backup now").await;
    assert_eq!(admin_get(standby.data(), "/api/v1/admin/backups").await.unwrap()["alarms"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn times_restore_after_a_clock_that_was_ahead() {
    let clock = Clock::new();
    let mut office = Office::open_with(clock.options(options())).await;
    run(&office.server, "backup set --keep-last 9").await;
    let before = moment().await;
    clock.set(3);
    office.owner = office.sign_in(&office.server).await;
    office.say("ahead").await;
    office.back_up(true).await;
    clock.set(0);
    office.say("corrected").await;
    let after = moment().await;
    for full in [false, true] {
        office.say("later").await;
        office.back_up(full).await;
    }
    assert_eq!(office.restored(&["--to-time", &before]).await.unwrap(), ["first"]);
    assert_eq!(office.restored(&["--to-time", &after]).await.unwrap(), ["first", "ahead", "corrected"]);
    assert!(office.history("current").await["spans"][0]["to_ms"].as_u64().unwrap() <= now_ms());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_leaves_the_history_that_its_clone_is_writing_to() {
    let office = Office::open().await;
    office.say("second").await;
    let manifest = office.folder().join(format!("manifests/{}.json", office.back_up(false).await));
    let manifest: Value = serde_json::from_slice(&std::fs::read(manifest).unwrap()).unwrap();
    let claim = format!("writers/{:.8}-{}-root-0", manifest["cluster"].as_str().unwrap(), manifest["node"]);
    std::fs::create_dir_all(office.folder().join("writers")).unwrap();
    std::fs::write(office.folder().join(claim), "").unwrap();
    office.say("third").await;
    assert!(run(&office.server, "backup now").await.contains("a clone of this server"));
    assert!(office.folder().join("histories").exists());
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "second", "third"]);
    assert_eq!(office.alarms().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_retention_only_the_storages_owner_may_remove_a_backup_also_from_a_disk_that_is_away() {
    let office = Office::open().await;
    run(&office.server, "backup set --keep-last 0").await;
    let mut made = Vec::new();
    for _ in 0..3 {
        office.say("more").await;
        made.push(office.back_up(true).await);
    }
    run(&office.server, &format!("backup prune --from {} --keep-last 2", office.folder().display())).await;
    office.back_up(true).await;
    assert_eq!(office.alarms().await, [""; 0]);

    let manifest = |folder: &Path| folder.join(format!("manifests/{}.json", made[1]));
    let away = office.place.path().join("away");
    std::fs::rename(office.folder(), &away).unwrap();
    std::fs::create_dir(office.folder()).unwrap();
    office.back_up(true).await;
    std::fs::remove_file(manifest(&away)).unwrap();
    copy(&away, &office.folder());
    office.back_up(true).await;
    let alarm = office.owner.finding("backups_vanished").await.unwrap();
    assert!(alarm["detail"].as_str().unwrap().contains(&format!("the newest is {}", made[1])), "{alarm}");
}

#[tokio::test(flavor = "multi_thread")]
async fn times_restore_after_a_clock_that_was_behind() {
    let clock = Clock::new();
    let mut office = Office::open_with(clock.options(options())).await;
    run(&office.server, "backup set --keep-last 9").await;
    let mut times = Vec::new();
    for day in [1, 2, 3, 4, 1, 5] {
        clock.set(day);
        office.owner = office.sign_in(&office.server).await;
        office.say(&day.to_string()).await;
        office.back_up(true).await;
        times.push(jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * day + 1));
    }
    assert_eq!(office.restored(&["--to-time", &times[0].to_string()]).await.unwrap(), ["first", "1"]);
    assert_eq!(office.restored(&["--to-time", &times[2].to_string()]).await.unwrap(), ["first", "1", "2", "3"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_history_whose_end_was_given_up_is_the_default_until_the_server_has_another() {
    let mut office = Office::open().await;
    run(&office.server, "backup set --keep-last 9").await;
    office.back_up(false).await;
    office.go_back(&["--replace-original"]).await;
    office.say("kept").await;
    office.back_up(false).await;
    office.snapshot(false).await;
    office.say("lost").await;
    office.back_up(false).await;
    office.snapshot(true).await;
    run(&office.server, &accept(&office.history("lost").await)).await;
    assert!(office.restored(&[]).await.unwrap().contains(&"kept".to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_older_backups_of_a_replaced_history_stay_the_servers_own_when_its_newest_is_pruned() {
    let mut office = Office::open().await;
    let old = office.back_up(true).await;
    run(&office.server, &format!("backup pin disk {old}")).await;
    for _ in 0..2 {
        office.say("more").await;
        office.back_up(true).await;
        run(&office.server, "backup prune disk").await;
    }
    office.go_back(&["--replace-original"]).await;
    office.back_up(false).await;
    run(&office.server, "backup prune disk").await;
    // As on a node that joins later.
    std::fs::remove_file(office.server.data().join("backup/targets/disk/remembered.json")).unwrap();
    office.back_up(true).await;
    assert_eq!((office.alarms().await, &office.history("past").await["newest"]), (vec![], &json!(old)));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_standby_of_a_pair_that_was_rolled_back_goes_on_making_backups() {
    let pair = PairOptions::alone();
    let mut office = Office::open_with(pair.server(0)).await;
    let mut standby = join(&office.server, pair.server(1)).await;
    let (active, image) = (office.server.data().to_owned(), office.place.path().join("standby"));
    let is_protected = async || (pair_status(&active).await?["protected"] == true).then_some(());
    until("it is filled", is_protected).await;
    for (put_back, count) in [(false, 40), (true, 1)] {
        standby.stop().await;
        // After a write of its own, only this node can be active at the next start.
        office.say("alone").await;
        office.server.stop().await;
        for (data, image) in [(active.as_path(), &office.place.path().join("image")), (standby.data(), &image)] {
            if put_back { copy(image, data) } else { copy(data, image) }
        }
        office.server.start_again().await;
        standby.start_again().await;
        until("it is a pair again", is_protected).await;
        office.owner = office.sign_in(&office.server).await;
        for _ in 0..count {
            office.say("text").await;
        }
        assert!(run(&standby, "backup now").await.contains("stored up to"), "{put_back}");
    }
}
