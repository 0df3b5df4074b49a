//! Damaged and vanished backups raise alarms, and no new backup depends on them.

use super::*;
use crate::support::files::{send_file, stored_at};

#[tokio::test(flavor = "multi_thread")]
async fn vanished_backups_and_a_failed_drill_stay_alarms_after_a_new_backup() {
    let office = Office::open().await;
    let chunk =
        office.folder().join("snapshots").read_dir().unwrap().next().unwrap().unwrap().path().join("000001.zst");
    let mut bytes = std::fs::read(&chunk).unwrap();
    bytes[20] ^= 1;
    std::fs::write(&chunk, bytes).unwrap();
    refused(&office.server, "backup drill disk").await;
    office.back_up(false).await;
    run(&office.server, "backup prune disk").await;
    assert_eq!(office.alarms().await, ["drill_failed"]);
    run(&office.server, "backup drill disk").await;
    assert_eq!(office.alarms().await, [""; 0]);

    for file in Vec::from_iter(office.folder().join("manifests").read_dir().unwrap()) {
        let path = file.unwrap().path();
        std::fs::rename(&path, path.with_extension("locked")).unwrap();
    }
    office.back_up(false).await;
    assert_eq!(office.owner.finding("backups_vanished").await.unwrap()["level"], "critical");
    refused(&office.server, "backup accept-loss disk --vanished 9").await;
    run(&office.server, "backup accept-loss disk --vanished 1").await;
    assert_eq!(office.alarms().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_log_stops_no_backup() {
    let mut office = Office::open().await;
    for text in ["a sector goes bad here", "last"] {
        office.say(text).await;
    }
    office.server.stop().await;
    let segments = office.server.data().join("log").read_dir().unwrap().map(|file| file.unwrap().path());
    let segment = segments.filter(|path| path.extension().is_some_and(|end| end == "seg")).max().unwrap();
    let at = std::fs::read(&segment).unwrap().windows(8).position(|bytes| bytes == b"a sector").unwrap();
    let file = std::fs::OpenOptions::new().write(true).open(&segment).unwrap();
    std::os::unix::fs::FileExt::write_all_at(&file, b"A", at as u64).unwrap();
    office.server.start_again().await;
    office.owner = office.sign_in(&office.server).await;

    assert!(run(&office.server, "backup now").await.contains("the log cannot be read"));
    office.say("afterwards").await;
    assert!(run(&office.server, "backup now").await.contains("it goes on from"), "the damage is behind it");
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "a sector goes bad here", "last", "afterwards"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pinned_backup_that_is_gone_and_one_that_lacks_a_part_have_vanished() {
    let office = Office::open().await;
    let pinned = office.back_up(true).await;
    run(&office.server, &format!("backup pin disk {pinned}")).await;
    run(&office.server, "backup set --keep-last 2").await;
    for text in ["second", "third"] {
        office.say(text).await;
        office.back_up(true).await;
    }
    run(&office.server, "backup prune disk").await;
    std::fs::remove_file(office.folder().join(format!("manifests/{pinned}.json"))).unwrap();
    std::fs::remove_dir_all(office.folder().join("snapshots")).unwrap();
    run(&office.server, "backup set --keep-last 3").await;
    office.back_up(false).await;
    assert_eq!(office.alarms().await, ["backups_vanished"]);
    run(&office.server, "backup accept-loss disk --vanished 3").await;
    assert_eq!(office.alarms().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_drill_is_an_alarm_when_the_target_does_not_take_its_report() {
    let office = Office::open().await;
    let chunk =
        office.folder().join("snapshots").read_dir().unwrap().next().unwrap().unwrap().path().join("000001.zst");
    std::fs::write(&chunk, vec![0; chunk.metadata().unwrap().len() as usize]).unwrap();
    let drills = office.folder().join("drills");
    std::os::unix::fs::symlink("nowhere", &drills).unwrap();
    assert!(refused(&office.server, "backup drill disk").await.contains("could not be stored"));
    std::fs::remove_file(drills).unwrap();
    office.back_up(false).await;
    run(&office.server, "backup prune disk").await;
    assert_eq!(office.alarms().await, ["drill_failed"]);
    run(&office.server, "backup drill disk").await;
    assert_eq!(office.alarms().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_that_one_node_finds_is_avoided_by_the_other_and_stays_an_alarm() {
    let pair = PairOptions::alone();
    let office = Office::open_with(pair.server(0)).await;
    run(&office.server, "backup set --keep-last 9").await;
    let chunk =
        office.folder().join("snapshots").read_dir().unwrap().next().unwrap().unwrap().path().join("000001.zst");
    let standby = join(&office.server, pair.server(1)).await;
    until("it is filled", async || (pair_status(office.server.data()).await?["protected"] == true).then_some(())).await;
    run(&standby, "backup now").await;
    std::fs::write(&chunk, vec![0; chunk.metadata().unwrap().len() as usize]).unwrap();
    refused(&office.server, "backup verify disk").await;
    assert!(run(&standby, "backup now").await.contains("the newest backup is damaged"));
    assert_eq!(office.restored(&[]).await.unwrap(), ["first"]);
    let status = admin_get(standby.data(), "/api/v1/admin/backups").await.unwrap();
    assert_eq!(status["alarms"][0]["code"], "backups_vanished", "{status}");
    run(&office.server, "backup prune disk").await;
    assert!(!office.alarms().await.contains(&"backup_damaged".to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_is_repaired_when_its_disk_returns() {
    let office = Office::open().await;
    let chunk =
        office.folder().join("snapshots").read_dir().unwrap().next().unwrap().unwrap().path().join("000001.zst");
    std::fs::write(&chunk, vec![0; chunk.metadata().unwrap().len() as usize]).unwrap();
    refused(&office.server, "backup verify disk").await;
    let away = office.place.path().join("away");
    std::fs::rename(office.folder(), &away).unwrap();
    std::fs::create_dir(office.folder()).unwrap();
    office.back_up(false).await;
    copy(&away, &office.folder());
    office.say("second").await;
    office.back_up(false).await;
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "second"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_server_avoids_the_damage_that_the_original_has_found() {
    let mut office = Office::open().await;
    let last = office.back_up(true).await;
    let spare = office.place.path().join("spare");
    restore(&office.folder(), &spare).argument("--backup").argument(&last).run().await.expect(0);
    for folder in office.folder().join("snapshots").read_dir().unwrap() {
        std::fs::write(folder.unwrap().path().join("000001.zst"), "damaged").unwrap();
    }
    refused(&office.server, "backup verify disk").await;
    office.server.stop().await;
    let server = Server::start(options().data(&spare)).await;
    run(&server, "backup now").await;
    assert!(office.sign_in(&server).await.finding("backup_damaged").await.is_some());
    assert_eq!(office.restored(&[]).await.unwrap(), ["first"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_backup_avoids_damage_that_was_found_without_the_server() {
    let office = Office::open().await;
    let file = send_file(&office.owner, &office.channel, "contract.txt", b"signed").await;
    office.back_up(true).await;
    let stored = stored_at(&office.folder(), &file);
    for check in ["backup verify", "drill"] {
        std::fs::write(&stored, "ruined").unwrap();
        let said = refused(&office.server, &format!("{check} --from {}", office.folder().display())).await;
        assert!(said.contains("noted on the target: the server raises an alarm"), "{said}");
        run(&office.server, "backup prune disk").await;
        assert_eq!(office.alarms().await, ["backup_damaged"]);
        office.back_up(true).await;
        assert_eq!((std::fs::read(&stored).unwrap(), office.alarms().await), (b"signed".to_vec(), vec![]));
    }
}
