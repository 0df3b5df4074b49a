//! Histories after the log was trimmed, in repositories that version 0.3 has mixed, and a run that finds its chain broken.

use jiff::tz::TimeZone;

use super::*;
use crate::manifest::Manifest;
use crate::repository::markers::Marker;
use crate::repository::survey::{Server, Survey, Verdict};
use crate::repository::{Keep, Policy, PruneOptions};

const LAST_ONE: Keep = Keep::Counts(Policy { last: 1, hourly: 0, daily: 0, weekly: 0, monthly: 0 });

impl Rig {
    fn full(&self) -> Manifest {
        self.back_up(BackupKind::Full, &[]).unwrap().made.unwrap().manifest
    }

    /// Another machine with the same first records, whose later ones differ.
    fn copy(&self, shared: u64, name: &str) -> Self {
        let mut copy = Self::new();
        (copy.repository, copy.source.signer) = (self.repository.clone(), self.source.signer.clone());
        copy.traffic(shared);
        name.clone_into(&mut copy.salt);
        copy
    }

    fn trim(&mut self) {
        self.source.projection.checkpoint().unwrap();
        self.writer.trim_below(self.writer.last_index()).unwrap();
    }

    fn survey(&self) -> Survey {
        let Source { facts, projection, log, scratch, .. } = &self.source;
        let server = Server { leads: true, ..Server::new((&facts.cluster, facts.node), projection, log).unwrap() };
        Survey::new(self.repository.contents(None).unwrap(), server, scratch)
    }

    /// The last records of the backups that are left after this server has pruned, or with `alone` the storage's owner.
    fn prune_to_one(&self, alone: bool) -> Vec<u64> {
        let options = PruneOptions { keep: LAST_ONE, zone: TimeZone::UTC, now_ms: 0, dry_run: false };
        let watch = Watch { progress: &|_| {}, cancel: &CancellationToken::new(), pace: None };
        match alone {
            true => self.repository.prune(&options, watch).unwrap(),
            false => self.repository.prune_for(&self.survey(), &options, watch).unwrap(),
        };
        assert_eq!(verify(&self.repository).findings, []);
        self.repository.list(None).unwrap().into_iter().map(|item| item.manifest.unwrap().until.index).collect()
    }

    /// Makes a full backup as version 0.3 did: in the root of `shared`, after its newest manifest whatever that is.
    fn full_of_0_3(&self, shared: &Self, second: u64) {
        let folder = tempfile::tempdir().unwrap();
        let _entered = self.runtime.enter();
        let own = Repository::new(Target::directory(folder.path()).unwrap(), false);
        let scratch = Source { scratch: folder.path().join("scratch"), ..self.source.clone() };
        let job = Job { kind: BackupKind::Full, recipients: Vec::new() };
        let mut manifest = back_up(&scratch, &own, &job).unwrap().made.unwrap().manifest;
        let place = shared.repository.place();
        for part in &manifest.parts {
            place.put(&part.path, &mut own.place().open(&part.path).unwrap()).unwrap();
        }
        let newest = shared.repository.list(None).unwrap().pop();
        manifest.previous = newest.map(|item| crate::manifest::Previous { name: item.name, blake3: item.blake3 });
        (manifest.program, manifest.started_ms) = ("0.3.0".to_owned(), 1_790_000_000_000 + second * 1_000);
        let bytes = manifest.signed_bytes(&self.source.signer).unwrap();
        place.put(&manifest.path(), &mut &bytes[..]).unwrap();
    }
}

#[test]
fn a_disk_that_returns_after_the_log_was_trimmed_continues_its_history() {
    let mut rig = Rig::new();
    rig.traffic(20);
    rig.full();
    rig.traffic(200);
    rig.trim();
    assert_eq!(rig.survey().verdicts, [Verdict::Own]);
    let outcome = rig.back_up(BackupKind::Incremental, &[]).unwrap();
    assert_eq!(outcome.reason, "the log that would join the newest backup was trimmed");
    assert_eq!((rig.survey().contents.histories.all.len(), rig.prune_to_one(false)), (1, vec![220]));
}

#[test]
fn a_disk_that_was_away_during_a_rollback_keeps_its_last_copy_after_the_log_was_trimmed() {
    let mut rig = Rig::new();
    rig.traffic(30);
    rig.full();
    // In the same epoch, as after a snapshot of the machine's memory.
    let mut rolled_back = rig.copy(20, "rolled back");
    rolled_back.traffic(200);
    rolled_back.trim();
    assert_eq!(rolled_back.survey().verdicts, [Verdict::Unproven]);
    rolled_back.full();
    rolled_back.traffic(1);
    rolled_back.full();
    assert_eq!([rolled_back.prune_to_one(false), rolled_back.prune_to_one(true)], [[30, 221]; 2]);
}

#[test]
fn a_repository_that_version_0_3_has_mixed_is_adopted_and_loses_nothing() {
    let mut rig = Rig::new();
    let (mut rolled_back, mut stranger) = (rig.copy(10, "rolled back"), rig.copy(0, "stranger"));
    (stranger.source.facts.cluster, stranger.source.signer) = ([7; 16], Arc::new(Signer::generate().unwrap()));
    rig.traffic(10);
    rig.full_of_0_3(&rig, 1);
    stranger.traffic(5);
    stranger.full_of_0_3(&rig, 2);
    rig.traffic(10);
    rig.full_of_0_3(&rig, 3);
    // By chance its snapshot ends where the lost history does, so the manifests seem to join.
    rolled_back.traffic(10);
    let lost = rig.repository.list(None).unwrap().pop().unwrap().manifest.unwrap();
    let (mut moved, place) = (lost.clone(), rig.repository.place());
    for part in &mut moved.parts {
        let path = part.path.replace("20/", "20-lost/");
        place.put(&path, &mut place.open(&part.path).unwrap()).unwrap();
        part.path = path;
    }
    place.put(&lost.path(), &mut &moved.signed_bytes(&rig.source.signer).unwrap()[..]).unwrap();
    rolled_back.full_of_0_3(&rig, 4);

    assert_eq!(rolled_back.survey().verdicts, [Verdict::Own, Verdict::Foreign, Verdict::Lacking, Verdict::Own]);
    rolled_back.traffic(1);
    let next = rolled_back.back_up(BackupKind::Incremental, &[]).unwrap().made.unwrap().manifest;
    assert_eq!((next.kind, next.history_folder()), (BackupKind::Incremental, None));
    rolled_back.traffic(1);
    rolled_back.full();
    assert_eq!([rolled_back.prune_to_one(true), rolled_back.prune_to_one(false)], [[5, 20, 22]; 2]);
}

#[test]
fn a_backup_of_version_0_3_that_pruning_has_cut_off_is_kept_unless_it_was_proven_before() {
    let mut rig = Rig::new();
    rig.traffic(30);
    rig.full_of_0_3(&rig, 1);
    let mut rolled_back = rig.copy(20, "rolled back");
    for second in 2..=3 {
        rolled_back.traffic(100);
        rolled_back.full_of_0_3(&rig, second);
    }
    let remove = |at: usize| {
        let manifest = rig.repository.list(None).unwrap().remove(at).manifest.unwrap();
        rig.repository.place().remove(&manifest.path()).unwrap();
    };
    // The first backup after the rollback.
    remove(1);
    rolled_back.trim();
    for _ in 0..2 {
        rolled_back.traffic(100);
        rolled_back.full();
    }
    rolled_back.trim();
    let survey = rolled_back.survey();
    assert_eq!(survey.verdicts, [Verdict::Unproven, Verdict::Own, Verdict::Own, Verdict::Own]);
    Marker::store(rig.repository.place(), (&survey.server.cluster, &rig.source.signer), survey.to_adopt().unwrap())
        .unwrap();
    remove(2);
    let survey = rolled_back.survey();
    assert_eq!((survey.to_adopt(), survey.verdicts), (None, vec![Verdict::Unproven, Verdict::Own, Verdict::Own]));
    assert_eq!(rolled_back.prune_to_one(false), [30, 420]);
}

#[test]
fn a_run_whose_chain_lacks_a_part_or_a_file_becomes_a_full_backup() {
    for (folder, records) in [("log/", 5), ("snapshots/", 5), ("blobs/", 5), ("blob-lists/", 0)] {
        let mut rig = Rig::new();
        rig.traffic(5);
        rig.blob(b"a file");
        rig.full();
        rig.traffic(5);
        rig.back_up(BackupKind::Incremental, &[]).unwrap();
        let lost = files_below(&rig.place()).into_iter().find(|path| path.starts_with(folder)).unwrap();
        std::fs::remove_file(rig.place().join(&lost)).unwrap();
        rig.traffic(records);
        let outcome = rig.back_up(BackupKind::Incremental, &[]).unwrap();
        assert!(outcome.reason.contains(&lost), "{}", outcome.reason);
        let made = outcome.made.unwrap();
        assert!(
            made.manifest.kind == BackupKind::Full && verify(&rig.repository).good.contains(&made.name),
            "{folder}"
        );
    }
}

#[test]
fn verify_refuses_a_manifest_that_a_restore_would_refuse() {
    let mut rig = Rig::new();
    rig.traffic(5);
    rig.full();
    rig.traffic(5);
    let mut manifest = rig.back_up(BackupKind::Incremental, &[]).unwrap().made.unwrap().manifest;
    std::fs::rename(rig.place().join(&manifest.parts[0].path), rig.place().join("log/6-10.zst")).unwrap();
    "log/6-10.zst".clone_into(&mut manifest.parts[0].path);
    std::fs::write(rig.place().join(manifest.path()), manifest.signed_bytes(&rig.source.signer).unwrap()).unwrap();
    assert_eq!(verify(&rig.repository).findings[0].backups, [manifest.name()]);
}
