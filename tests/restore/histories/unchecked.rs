//! Expiry and exports while a rollback cannot be excluded.

use super::*;
use crate::api::discovery::Counsel;
use crate::support::files::{send_file, stored_at};
use crate::support::pair::other;

impl Office {
    async fn with_hold(options: Options) -> Self {
        let office = Self::open_with(options).await;
        run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
        office.back_up(true).await;
        office
    }

    /// Sends a message, backs it up, and puts back a snapshot from before. The server stays stopped.
    async fn lose_a_message(&mut self, before_sending: impl FnOnce()) {
        self.snapshot(false).await;
        before_sending();
        self.say("lost").await;
        self.back_up(false).await;
        self.server.stop().await;
        copy(&self.place.path().join("image"), self.server.data());
    }

    async fn say_many(&self, count: usize) {
        for _ in 0..count {
            self.say("more").await;
        }
    }

    /// Returns the path of the private key.
    async fn encrypt(&self) -> String {
        let (key, file) = (holdfast_backup::crypt::Identity::generate(), self.place.path().join("key"));
        key.write_new(&file, "2027-01-01T00:00:00Z").unwrap();
        run(&self.server, &format!("backup set --recipient {} --encrypted true", key.recipient())).await;
        self.back_up(true).await;
        file.display().to_string()
    }

    async fn preserves_for(&self, days: u32) -> bool {
        self.owner.api.get("/admin/retention").await.json().to_string().contains(&format!(r#""preserve_days":{days}"#))
    }

    fn newest_list(&self) -> Option<std::ffi::OsString> {
        let names = self.folder().join("retention").read_dir().ok()?.map(|entry| entry.unwrap().file_name());
        names.filter(|name| name.len() > 64).max()
    }

    async fn until_list_follows(&self, before: Option<std::ffi::OsString>) {
        until("the list is stored", async || (self.newest_list() != before).then_some(())).await;
    }

    /// Trims the log while the target is away, and brings it back after an admin has resumed expiry.
    async fn trim_without_target(&self) {
        run(&self.server, "backup target remove disk").await;
        self.say_many(30).await;
        crate::support::retention::scrub(&self.server).await;
        run(&self.server, "retention run --confirm").await;
        until("an export is called complete", async || self.complete_from_ms().await).await;
        self.move_target(true);
        run(&self.server, &format!("backup target add disk --directory {}", self.folder().display())).await;
    }

    fn move_target(&self, is_back: bool) {
        let (here, away) = (self.folder(), self.place.path().join("away"));
        if is_back { std::fs::rename(away, here) } else { std::fs::rename(here, away) }.unwrap();
    }

    async fn complete_from_ms(&self) -> Option<u64> {
        complete_from_ms(&self.server, &self.owner).await
    }

    async fn until_paused(&self, reason: &str) {
        let pause = async || self.owner.api.get("/admin/retention").await.json()["paused"].take();
        until("expiry pauses", async || (pause().await == reason).then_some(())).await;
    }
}

async fn complete_from_ms(server: &Server, owner: &Person) -> Option<u64> {
    let export = Counsel::new().await.obtain(server, owner, &[]).await;
    export.records("coverage").iter().find_map(|conversation| conversation["complete_from_ms"].as_u64())
}

#[tokio::test(flavor = "multi_thread")]
async fn disabling_or_removing_an_absent_target_is_no_comparison() {
    let mut office = Office::with_hold(options()).await;
    office.lose_a_message(|| ()).await;
    office.move_target(false);
    office.start().await;
    office.until_paused("backup_target").await;
    for change in [format!("add disk --directory {} --disabled", office.folder().display()), "remove disk".to_owned()] {
        run(&office.server, &format!("backup target {change}")).await;
        assert_eq!(office.complete_from_ms().await, None, "{change}");
        office.server.stop().await;
        office.start().await;
        office.until_paused("backup_target").await;
        assert_eq!(office.complete_from_ms().await, None, "{change}");
    }
    run(&office.server, "retention run --confirm").await;
    until("an export is called complete", async || office.complete_from_ms().await).await;
    let record = office.server.data().join("backup/rollback-doubts.json");
    let is_forgotten = || std::fs::read_to_string(&record).unwrap().contains(r#""uncompared":[]"#);
    until("the target is forgotten", async || is_forgotten().then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_joins_later_knows_of_an_uncompared_target() {
    let pair = PairOptions::alone();
    let mut office = Office::with_hold(pair.server(0)).await;
    office.lose_a_message(|| ()).await;
    office.move_target(false);
    office.start().await;
    office.until_paused("backup_target").await;
    run(&office.server, "backup target remove disk").await;
    let standby = join(&office.server, pair.server(1)).await;
    let record = standby.data().join("backup/rollback-doubts.json");
    until("the standby knows", async || record.exists().then_some(())).await;
    let switches = async || (office.server.command(&["switchover"]).run().await.code == Some(0)).then_some(());
    until("the switchover", switches).await;
    let _former = std::mem::replace(&mut office.server, standby);
    let serves = async || log_in(&office.server.api(), &office.owner.username, PASSWORD).await.status == 200;
    until("the new node serves", async || serves().await.then_some(())).await;
    office.owner = office.sign_in(&office.server).await;
    office.until_paused("backup_target").await;
    assert_eq!(office.complete_from_ms().await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rollback_ahead_of_the_clock_is_recorded_at_once_and_again_when_the_clock_is_corrected() {
    for is_accepted in [false, true] {
        let clock = Clock::new();
        let mut office = Office::with_hold(clock.options(options())).await;
        office.lose_a_message(|| clock.set(1)).await;
        let lost_ms = now_ms() + 86_400_000;
        clock.set(0);
        office.move_target(false);
        office.start().await;
        office.until_paused("backup_target").await;
        run(&office.server, "retention run --confirm").await;
        until("an export is called complete", async || office.complete_from_ms().await).await;
        let returned_ms = now_ms();
        office.move_target(true);
        run(&office.server, "backup now disk").await;
        office.until_paused("restore").await;
        until("none is called complete", async || office.complete_from_ms().await.is_none().then_some(())).await;
        if is_accepted {
            run(&office.server, &accept(&office.history("lost").await)).await;
        }
        run(&office.server, "backup target remove disk").await;
        run(&office.server, "retention run --confirm").await;
        assert!(until("an export is called complete", async || office.complete_from_ms().await).await >= returned_ms);
        office.server.stop().await;
        clock.set(1);
        office.start().await;
        office.until_paused("restore").await;
        assert!(office.complete_from_ms().await.is_none_or(|from_ms| from_ms >= lost_ms));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_accepted_loss_shows_a_second_rollback_to_the_same_snapshot() {
    let mut office = Office::with_hold(options()).await;
    office.lose_a_message(|| ()).await;
    office.start().await;
    office.until_paused("restore").await;
    run(&office.server, &accept(&office.history("lost").await)).await;
    let accepted_ms = now_ms();
    office.snapshot(true).await;
    office.until_paused("restore").await;
    assert!(until("an export is called complete", async || office.complete_from_ms().await).await >= accepted_ms);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loss_cannot_be_accepted_until_the_level_allows_recording_the_rollback() {
    let mut held = options();
    held.env.push(("HOLDFAST_PAIR_LEVEL_MAX".to_owned(), "6".to_owned()));
    let mut office = Office::with_hold(held).await;
    office.lose_a_message(|| ()).await;
    office.start().await;
    office.until_paused("backup_target").await;
    let accept = accept(&office.history("lost").await);
    assert!(refused(&office.server, &accept).await.contains("has not recorded this rollback"));
    office.server.stop().await;
    office.server.change(|options| options.env.clear());
    office.start().await;
    office.until_paused("restore").await;
    run(&office.server, &accept).await;
}

/// The rolled-back log repeats the lost epoch, and passes the position of the lost list before the target returns.
#[tokio::test(flavor = "multi_thread")]
async fn an_encrypted_list_of_the_lost_period_pauses_expiry_once() {
    for (lost, written) in [(0, 30), (30, 0)] {
        let mut office = Office::with_hold(options()).await;
        office.encrypt().await;
        office.snapshot(false).await;
        let before = office.newest_list();
        office.say_many(lost).await;
        crate::api::discovery::erase(&office.owner, &office.owner.invite("member", &[]).await.id, true).await;
        office.until_list_follows(before).await;
        office.server.stop().await;
        office.move_target(false);
        copy(&office.place.path().join("image"), office.server.data());
        office.start().await;
        office.say_many(written).await;
        office.move_target(true);
        run(&office.server, "backup now disk").await;
        office.until_paused("restore").await;
        run(&office.server, "retention run --confirm").await;
        for _ in 0..3 {
            office.back_up(true).await;
            assert_eq!(office.owner.api.get("/admin/retention").await.json()["paused"], Value::Null);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_that_the_trimmed_log_cannot_prove_pauses_expiry_again() {
    let mut office = Office::with_hold(options()).await;
    office.lose_a_message(|| ()).await;
    office.move_target(false);
    office.start().await;
    office.until_paused("backup_target").await;
    office.trim_without_target().await;
    until("the alarm", async || office.owner.finding("backup_other_history").await).await;
    for _ in 0..2 {
        office.back_up(true).await;
    }
    assert_eq!(office.owner.api.get("/admin/retention").await.json()["paused"], "backup_target");
    assert_eq!(office.complete_from_ms().await, None);
}

/// No backup follows the change, so only the target's list has it.
#[tokio::test(flavor = "multi_thread")]
async fn a_longer_period_is_not_lost_when_the_log_is_trimmed_before_the_target_returns() {
    for is_encrypted in [false, true] {
        let mut office = Office::with_hold(options()).await;
        if is_encrypted {
            office.encrypt().await;
        }
        office.snapshot(false).await;
        let before = office.newest_list();
        run(&office.server, "retention set channels --preserve-for 4321").await;
        office.until_list_follows(before).await;
        office.server.stop().await;
        let lost = office.newest_list();
        office.move_target(false);
        copy(&office.place.path().join("image"), office.server.data());
        office.start().await;
        office.trim_without_target().await;
        if is_encrypted {
            office.until_paused("backup_target").await;
            office.back_up(true).await;
            office.until_paused("backup_target").await;
            assert_eq!((office.newest_list(), office.complete_from_ms().await), (lost.clone(), None));
            assert!(office.owner.finding("retention_list_unapplied").await.is_some());
        } else {
            office.until_paused("restore").await;
            assert!(office.preserves_for(4_321).await);
        }
        run(&office.server, "retention run --confirm").await;
        office.back_up(true).await;
        assert_eq!(office.newest_list() != lost, is_encrypted);
        office.server.stop().await;
        office.start().await;
        until("an export is called complete", async || office.complete_from_ms().await).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_list_of_the_servers_own_history_pauses_nothing_after_the_log_is_trimmed() {
    let mut office = Office::with_hold(options()).await;
    office.encrypt().await;
    office.server.stop().await;
    let older = office.newest_list();
    office.move_target(false);
    office.start().await;
    run(&office.server, "retention set channels --preserve-for 4321").await;
    office.server.stop().await;
    office.start().await;
    office.trim_without_target().await;
    office.until_list_follows(older).await;
    assert_eq!(office.owner.api.get("/admin/retention").await.json()["paused"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_list_pauses_expiry_only_if_it_may_be_a_lost_one() {
    let mut office = Office::with_hold(options()).await;
    office.snapshot(false).await;
    for is_lost in [false, true] {
        let before = office.newest_list();
        run(&office.server, &format!("retention set channels --preserve-for {}", 1 + u8::from(is_lost))).await;
        office.until_list_follows(before).await;
        office.server.stop().await;
        let damaged = office.newest_list();
        std::fs::write(office.folder().join("retention").join(damaged.as_ref().unwrap()), "").unwrap();
        if is_lost {
            copy(&office.place.path().join("image"), office.server.data());
        }
        office.start().await;
        if is_lost {
            // The list before it has the first change.
            office.until_paused("restore").await;
            office.back_up(true).await;
            assert_eq!(office.newest_list(), damaged);
            run(&office.server, "retention run --confirm").await;
            office.back_up(true).await;
        }
        office.until_list_follows(damaged).await;
        assert_eq!(office.owner.api.get("/admin/retention").await.json()["paused"], Value::Null);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_list_on_another_target_counts_after_a_restore() {
    for (is_encrypted, replaces) in [(false, true), (false, false), (true, true), (true, false)] {
        let mut office = Office::with_hold(options()).await;
        let key = if is_encrypted { Some(office.encrypt().await) } else { None };
        let usb = office.place.path().join("usb");
        copy(&office.folder(), &usb);
        let before = office.newest_list();
        run(&office.server, &format!("hold place Later --channel {}", office.channel)).await;
        office.until_list_follows(before).await;
        office.server.stop().await;
        let later = office.newest_list();
        std::fs::remove_dir_all(office.server.data()).unwrap();
        let command = restore(&usb, office.server.data());
        let command = if replaces { command.argument("--replace-original") } else { command };
        let command = key.iter().fold(command, |command, key| command.argument("--key").argument(key));
        command.run().await.expect(0);
        office.start().await;
        if is_encrypted {
            until("the alarm", async || office.owner.finding("retention_list_unapplied").await).await;
            assert_eq!(office.newest_list(), later);
            run(&office.server, "retention run --confirm").await;
            for _ in 0..2 {
                office.back_up(true).await;
                assert_eq!(office.owner.api.get("/admin/retention").await.json()["paused"], Value::Null);
            }
        } else {
            until("the hold is back", async || run(&office.server, "hold").await.contains("Later").then_some(())).await;
        }
        assert!(replaces || office.newest_list() == later);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_server_recognizes_an_older_encrypted_list_of_the_original() {
    let mut office = Office::with_hold(options()).await;
    let key = office.encrypt().await;
    let (usb, older) = (office.place.path().join("usb"), office.newest_list());
    copy(&office.folder(), &usb);
    run(&office.server, "retention set channels --preserve-for 9").await;
    office.until_list_follows(older.clone()).await;
    office.server.stop().await;
    std::fs::remove_dir_all(office.server.data()).unwrap();
    let command = restore(&office.folder(), office.server.data()).argument("--replace-original");
    command.argument("--key").argument(&key).run().await.expect(0);
    copy(&usb, &office.folder());
    office.start().await;
    office.until_list_follows(older).await;
    assert!(office.owner.finding("retention_list_unapplied").await.is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_swapped_disk_is_compared_before_its_next_backup() {
    let mut office = Office::with_hold(options()).await;
    let first = office.place.path().join("first");
    copy(&office.folder(), &first);
    run(&office.server, "retention set channels --preserve-for 4321").await;
    office.back_up(false).await;
    office.server.stop().await;
    office.move_target(false);
    copy(&first, &office.folder());
    std::fs::remove_dir_all(office.server.data()).unwrap();
    restore(&office.folder(), office.server.data()).argument("--replace-original").run().await.expect(0);
    office.start().await;
    run(&office.server, "retention run --confirm").await;
    until("the first disk is compared", async || office.complete_from_ms().await).await;
    std::fs::remove_dir_all(office.folder()).unwrap();
    office.move_target(true);
    // The server looks more often at targets whose status is being read.
    let is_back = async || {
        office.alarms().await;
        office.preserves_for(4_321).await.then_some(())
    };
    until("the period is back", is_back).await;
}

/// A machine snapshot with memory is resumed like this.
#[tokio::test(flavor = "multi_thread")]
async fn the_targets_are_compared_again_when_the_clock_jumps() {
    let clock = Clock::new();
    let office = Office::with_hold(clock.options(options())).await;
    until("an export is called complete", async || office.complete_from_ms().await).await;
    let status = async || office.owner.api.get("/admin/retention").await.json();
    let run_ms = until("the first run", async || status().await["last_run_ms"].as_u64().filter(|ms| *ms > 0)).await;
    office.move_target(false);
    clock.set(1);
    office.until_paused("backup_target").await;
    assert_eq!((office.complete_from_ms().await, status().await["last_run_ms"].as_u64()), (None, Some(run_ms)));
    office.move_target(true);
    run(&office.server, "backup now disk").await;
    until("an export is called complete", async || office.complete_from_ms().await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_leader_compares_a_target_during_a_long_job() {
    let mut pair = Pair::start(PairOptions::default()).await;
    let (active, disk) = (pair.protected().await, tempfile::tempdir().unwrap());
    let (owner, standby) = (pair.person(active, &pair.owner), other(active));
    let channel = owner.channel("public", &[]).await;
    let message = send_file(&owner, &channel, "contract.txt", b"the contract").await;
    run(&pair.nodes[active], &format!("hold place Case --channel {channel}")).await;
    owner.add_backup_target(disk.path()).await;
    back_up_on(&owner.api, "disk", true).await;
    // Reading a pipe blocks.
    let stored = stored_at(disk.path(), &message);
    std::fs::remove_file(&stored).unwrap();
    assert!(std::process::Command::new("mkfifo").arg(stored).status().unwrap().success());
    let _verify = tokio::spawn(pair.nodes[standby].command(&["backup", "verify", "disk"]).run());
    let data = pair.nodes[standby].data().to_owned();
    let is_verifying = async || {
        let jobs = admin_get(&data, "/admin/v1/backups/jobs").await.unwrap()["jobs"].take();
        jobs.as_array().unwrap().iter().any(|job| job["work"]["kind"] == "verify" && job["state"] == "running")
    };
    until("the job runs", async || is_verifying().await.then_some(())).await;
    pair.nodes[active].kill9();
    pair.is_active(standby).await;
    let owner = pair.person(standby, &pair.owner);
    until("an export is called complete", async || complete_from_ms(&pair.nodes[standby], &owner).await).await;
    assert!(is_verifying().await);
}
