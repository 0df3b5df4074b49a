//! What is at the destination is never lost, and what an interrupted restore left is found.

use holdfast_core::command::RestoredBy;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};

use super::super::in_use::{InUse, MayGoOn};
use super::super::loss::Loss;
use super::*;

fn simple() -> Rig {
    let mut rig = Rig::new();
    rig.say("kept");
    rig.file(&vec![5; 3 << 20]);
    drop(rig.back_up(BackupKind::Full, &[]));
    rig
}

#[test]
fn a_destination_that_holds_something_is_refused_or_moved_aside() {
    let rig = simple();
    let destination = rig.destination();
    std::fs::create_dir(&destination).unwrap();
    std::fs::write(destination.join("thesis.txt"), "years of work").unwrap();
    let refused = rig.restore(&rig.options(Moment::Latest)).unwrap_err();
    assert_eq!(refused.code(), "destination_not_empty", "{refused}");
    assert_eq!(std::fs::read_dir(&destination).unwrap().count(), 1);
    let forced = RestoreOptions { force: true, ..rig.options(Moment::Latest) };
    let aside = rig.restore(&forced).unwrap().moved_aside.unwrap();
    assert_eq!(std::fs::read_to_string(aside.join("thesis.txt")).unwrap(), "years of work");
    rig.open_restored(|_, _| {});
}

#[test]
fn an_empty_destination_is_taken_and_a_running_server_is_not_disturbed() {
    let rig = simple();
    std::fs::create_dir(rig.destination()).unwrap();
    rig.restore(&rig.options(Moment::Latest)).unwrap();
    let running = holdfast_base::ops::lockfile::DataLock::acquire(&rig.destination()).unwrap();
    let forced = RestoreOptions { force: true, ..rig.options(Moment::Latest) };
    let refused = rig.restore(&forced).unwrap_err();
    assert_eq!(refused.code(), "destination_busy", "{refused}");
    drop(running);
    rig.restore(&forced).unwrap();
}

#[test]
fn a_leftover_of_a_killed_restore_is_removed_and_nothing_else_is() {
    let rig = simple();
    let staging = rig.dir.path().join("restored.restoring");
    std::fs::create_dir_all(staging.join("log")).unwrap();
    std::fs::write(staging.join("log/1.seg"), "half").unwrap();
    let refused = rig.restore(&rig.options(Moment::Latest)).unwrap_err();
    assert_eq!(refused.code(), "staging_not_ours", "{refused}");
    assert!(staging.join("log/1.seg").exists());
    std::fs::write(staging.join("restoring.json"), "").unwrap();
    rig.restore(&rig.options(Moment::Latest)).unwrap();
    assert!(!staging.exists());
}

#[test]
fn a_cancelled_restore_leaves_nothing() {
    let rig = simple();
    for after in [0, 1, 2, 5, 9] {
        let cancel = CancellationToken::new();
        let told = std::sync::atomic::AtomicU64::new(0);
        let _entered = rig.runtime.enter();
        let tell = |_: super::super::Progress| {
            if told.fetch_add(1, std::sync::atomic::Ordering::Relaxed) == after {
                cancel.cancel();
            }
        };
        let error = super::super::restore(&rig.options(Moment::Latest), &tell, &cancel).unwrap_err();
        assert_eq!(error.code(), "cancelled", "{error}");
        rig.assert_untouched("cancelled");
    }
}

#[test]
fn a_preview_says_what_would_come_back_and_writes_nothing() {
    let mut rig = simple();
    rig.say("later");
    drop(rig.back_up(BackupKind::Incremental, &[]));
    let _entered = rig.runtime.enter();
    let preview = super::super::preview(&rig.options(Moment::Latest), &|_| {}, &CancellationToken::new()).unwrap();
    assert_eq!((preview.counts.users, preview.counts.messages, preview.counts.blobs), (1, 1, 1));
    assert_eq!((preview.records, preview.encrypted, preview.estimate_ms), (1, false, None));
    assert!(matches!(&preview.warnings[..], [only] if only.contains("a new CA")), "{:?}", preview.warnings);
    rig.assert_untouched("a preview");
}

#[test]
fn for_a_server_in_use_the_log_says_who_wanted_it_and_the_machine_keeps_its_own() {
    let (key, recipients) = identity();
    let mut rig = Rig::new();
    rig.say("kept");
    drop(rig.back_up(BackupKind::Full, &recipients));
    let actor = Actor { user: rig.owner, session: 7, address: "192.0.2.1".to_owned() };
    let options = |spare_bytes, may_go_on: MayGoOn| {
        let by = RestoredBy { actor: Some(actor.clone()), name: "anna".to_owned() };
        let in_use = Some(InUse { by, spare_bytes, may_go_on });
        RestoreOptions { keys: vec![key.clone()], in_use, ..rig.options(Moment::Latest) }
    };
    let full = rig.restore(&options(1 << 60, Arc::new(|| Ok(())))).unwrap_err();
    assert_eq!(full.code(), "no_room", "people need the rest of the disk");
    rig.assert_untouched("no room");
    let joined = rig.restore(&options(0, Arc::new(|| Err(RestoreError::InPair)))).unwrap_err();
    assert_eq!(joined.code(), "restore_in_pair", "somebody joined meanwhile");
    rig.assert_untouched("in a pair");

    let report = rig.restore(&options(0, Arc::new(|| Ok(())))).unwrap();
    let aside = report.moved_aside.unwrap();
    assert!(aside.parent() == Some(rig.dir.path()) && !aside.exists(), "it is said before it is done");
    assert!(!rig.destination().join("tls").exists() && rig.destination().join("restored.json").exists());
    rig.open_restored(|node, _| {
        let audit = Key::Audit(0)..=Key::Audit(u64::MAX);
        let (_, row) = &node.projection().rows::<rows::Audit>(audit, Direction::Down, 1).unwrap()[0];
        assert_eq!((row.action.as_str(), row.actor, row.session), ("server.restore", rig.owner, 7));
        assert!(row.after.contains("\"by\":\"anna\""), "{}", row.after);
    });
}

#[test]
fn what_came_after_a_moment_is_counted() {
    let mut rig = Rig::new();
    rig.say("before");
    let (index, (_, at_ms)) = rig.hashes.last_key_value().map(|(index, known)| (*index, *known)).unwrap();
    while holdfast_base::clock::now_ms() <= at_ms {
        std::hint::spin_loop();
    }
    rig.say("after");
    rig.say("and after that");
    let new = NewUser { username: "ben".to_owned(), display_name: "Ben".to_owned(), role: 3, ..NewUser::default() };
    rig.act(Command::CreateUser(new));
    let since = |at_ms, index| Loss::since(&rig.node, (at_ms, index)).unwrap();
    assert_eq!(since(at_ms, u64::MAX), Loss { since_ms: at_ms, records: 3, messages: 2, people: 1 });
    assert_eq!(since(at_ms, index - 1).records, 4, "the backup knows better than a log that is trimmed");
    let all = since(0, u64::MAX);
    assert!(all.messages == 3 && all.people == 2 && all.records > 5, "{all:?}");
    assert!(since(u64::MAX, u64::MAX).is_none());
}
