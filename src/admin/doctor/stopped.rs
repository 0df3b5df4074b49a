//! The checks of a server that does not run: its log, its state, its backups and its last start. Must never change its data: the state
//! is opened as a copy.

use std::path::Path;
use std::sync::Arc;

use holdfast_backup::manifest::Manifest;
use holdfast_backup::service::newest_backups;
use holdfast_base::ops::check::Check;
use holdfast_base::ops::datadir::read_identity;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::ops::startup;
use holdfast_base::ops::tree::{bytes_in, copy_tree};
use holdfast_core::keys::Key;
use holdfast_core::rows::{BackupPlace, BackupTarget, Backups};
use holdfast_core::view::ViewExt as _;
use holdfast_store::node::last_applied;
use holdfast_store::oplog::{self, VerifyReport};
use holdfast_store::projection::{Applied, Options, Projection, snapshot};

use crate::limits::{DOCTOR_STATE_BYTES_MAX, DOCTOR_STATE_ROOM_FACTOR};
use crate::overview::shell_word;

pub(super) fn checks(data: &Path) -> Vec<Check> {
    // Another check says what is wrong with the directory.
    let Ok((node, Ok(cluster))) = read_identity(data).map(|identity| (identity.node, identity.cluster_id_bytes()))
    else {
        return Vec::new();
    };
    let failure = startup::last_failure(data).map(|reason| {
        Check::fail("start", format!("the last start failed: {reason}"), "Correct that, then start the server.")
    });
    if holdfast_replication::is_repair_pending(data) {
        return [Check::ok("log", "the next start repairs it")].into_iter().chain(failure).collect();
    }
    let log = match oplog::verify(&data.join("log"), &mut drop) {
        Err(error) if data.join("log").exists() => {
            return vec![Check::fail("log", error.to_string(), "Check the disk, and the owner of the data directory.")];
        }
        log => log.unwrap_or_default(),
    };
    let state = State::read(data, cluster, failure.is_some() || !log.is_clean() || log.segments == 0);
    let backups = state.backups.clone().map(|settings| newest_backups(settings, data, cluster)).unwrap_or_default();
    let repair = Repair { data, has_other_node: holdfast_replication::has_other_node(data, node), backups: &backups };
    let mut checks = vec![repair.check_log(&log, state.index), state.check];
    let pending = holdfast_backup::restore::later::is_pending(data).then(|| {
        let advice = "Keep that backup connected, and start the server.";
        Check::warn(
            "restoring_files",
            "some files are still only in the backup that this server was restored from",
            advice,
        )
    });
    checks.extend(check_backups(&backups).into_iter().chain(pending).chain(failure));
    checks
}

/// What a start would begin with: the stored state, or else the newest intact snapshot.
struct State {
    check: Check,
    /// Its last record; `None`: it was not read.
    index: Option<u64>,
    backups: Option<Backups>,
}

impl State {
    /// A large one is read only if `is_needed`.
    fn read(data: &Path, cluster: [u8; 16], is_needed: bool) -> Self {
        let (dir, scratch) = (data.join("state"), data.join("run").join(format!(".doctor-{}", std::process::id())));
        let snapshots = snapshot::list_snapshots(&data.join("snapshots")).unwrap_or_default();
        let bytes = snapshots.iter().chain([&dir]).map(|dir| bytes_in(dir)).max().unwrap_or(0);
        let unread = |check| Self { check, index: None, backups: None };
        if bytes > DOCTOR_STATE_BYTES_MAX && !is_needed {
            return unread(Check::ok("state", "large, so not read here; the server verifies it"));
        }
        if free_bytes(data).is_ok_and(|free| free / DOCTOR_STATE_ROOM_FACTOR < bytes) {
            return unread(Check::warn("state", "not read: there is no space for a copy", "Free disk space."));
        }
        let options = Options::new(&scratch, cluster, Arc::new(|_| {}));
        let open = |snapshot: Option<&Path>| -> Result<_, Box<dyn std::error::Error>> {
            drop(std::fs::remove_dir_all(&scratch));
            create_private_dir(&scratch)?;
            let opened = match snapshot {
                Some(snapshot) => Projection::open_from_snapshot(&options, snapshot)?,
                None => {
                    copy_tree(&dir, &scratch.join("state"))?;
                    Projection::open(&options)?
                }
            };
            Ok((opened.applied.index, opened.projection.row::<Backups>(Key::Backups)?.map(Arc::unwrap_or_clone)))
        };
        let stored = open(None);
        let check = match &stored {
            Ok((index, _)) => Check::ok("state", format!("intact up to record {index}")),
            Err(_) if !dir.exists() => Check::ok("state", "none: the next start builds it"),
            Err(error) => Check::warn("state", error.to_string(), "The next start rebuilds it. Check the disk."),
        };
        let found = stored.ok().or_else(|| snapshots.iter().rev().find_map(|snapshot| open(Some(snapshot)).ok()));
        drop(std::fs::remove_dir_all(&scratch));
        let (index, backups) = found.unwrap_or_default();
        Self { check, index: Some(index), backups }
    }
}

/// Each enabled target with this installation's newest backups; `None`: it did not answer.
type Targets = [(BackupTarget, Option<Vec<Manifest>>)];

fn check_backups(targets: &Targets) -> Option<Check> {
    let describe = |(target, backups): &(BackupTarget, Option<Vec<Manifest>>)| match backups.as_deref() {
        Some([.., newest]) => format!("{}: {} up to record {}", target.name, newest.name(), newest.until.index),
        Some([]) => format!("{}: no backup", target.name),
        None => format!("{}: no answer", target.name),
    };
    let found = Vec::from_iter(targets.iter().map(describe)).join("; ");
    let is_good = targets.iter().all(|(_, backups)| backups.as_ref().is_some_and(|backups| !backups.is_empty()));
    (!targets.is_empty()).then(|| match is_good {
        true => Check::ok("backups", found),
        false => Check::warn("backups", found, "Mount the disk, or check the network."),
    })
}

/// Chooses the repair of a log that saves the most.
struct Repair<'a> {
    data: &'a Path,
    has_other_node: bool,
    backups: &'a Targets,
}

impl Repair<'_> {
    /// `applied` is the last record that the state has.
    fn check_log(&self, log: &VerifyReport, applied: Option<u64>) -> Check {
        const NAME: &str = "log";
        let behind_damage = || Some(oplog::pieces(&self.data.join("log"), 0).ok()?.0.pop()?.end);
        let end = if log.is_clean() { log.last } else { behind_damage() };
        let (first, last) = (log.first_index.unwrap_or(1), end.map(|end| end.index));
        let damage = log.findings.first().map(|first| {
            format!("the log is damaged at record {} ({}: {})", first.index, first.path.display(), first.what)
        });
        let Some(applied) = applied else {
            let advice = "Free disk space, then run `holdfast doctor` again.";
            return damage.map_or_else(|| Check::ok(NAME, "intact"), |found| Check::fail(NAME, found, advice));
        };
        let from_state =
            format!("Run `holdfast log mend {}`: it continues from the state or a snapshot.", self.data_flag());
        let mend = self.mend_from_backup(applied + 1).unwrap_or(from_state);
        if log.segments == 0 && applied > 0 {
            return Check::fail(NAME, "the log is missing", mend);
        }
        if log.segments == 0 && self.data.join("pair/watermark").exists() && !self.has_other_node {
            return Check::fail(NAME, "the log, the state and the snapshots are missing", self.restore_by_hand());
        }
        if first > applied + 1 {
            let found = format!("the log begins at record {first}, and no state or snapshot has the records before it");
            return Check::fail(NAME, found, self.refill(first - 1).unwrap_or_else(|| self.mend_by_hand()));
        }
        let lost_end = last
            .filter(|last| *last < applied)
            .map(|last| format!("the log has lost records {} to {applied}", last + 1));
        if let Some(found) = damage.filter(|_| lost_end.is_none() || self.has_other_node) {
            let (_, gaps) = oplog::pieces(&self.data.join("log"), applied + 1).unwrap_or_default();
            let Some(lost) = gaps.iter().find(|gap| gap.records() > 0) else {
                // A start does not get past a damaged header.
                if log.findings.iter().any(|finding| finding.offset == 0) && !self.has_other_node {
                    return Check::fail(NAME, found, mend);
                }
                let advice = "The state has those records. Start the server, run `holdfast backup now --full`, and check the disk.";
                return Check::warn(NAME, found, advice);
            };
            let mend = || match self.may_have_unseen_backups() {
                true => self.mend_by_hand(),
                false => format!(
                    "No backup has its records. Run `holdfast log mend {}`: it shows what is lost, and asks.",
                    self.data_flag()
                ),
            };
            return Check::fail(NAME, found, self.refill(lost.last).unwrap_or_else(mend));
        }
        match lost_end {
            Some(found) if self.has_other_node => Check::warn(NAME, found, "Start the server: another node has them."),
            Some(found) => Check::fail(NAME, found, mend),
            None => self.check_end(end.map(Applied::from).unwrap_or_default(), log.entries),
        }
    }

    /// Without a state, only the watermark shows that an intact log is too short. A start would go on without the rest.
    fn check_end(&self, end: Applied, records: u64) -> Check {
        let applied = last_applied(&self.data.join("pair"));
        let found = format!("the log has lost records {} to {}", end.index + 1, applied.index);
        let by_hand = || self.may_have_unseen_backups().then(|| self.mend_by_hand());
        match self.mend_from_backup(end.index + 1).or_else(by_hand) {
            Some(advice) if applied > end && applied.index > end.index && !self.has_other_node => {
                Check::fail("log", found, advice)
            }
            _ => Check::ok("log", format!("intact, {records} records")),
        }
    }

    fn data_flag(&self) -> String {
        format!("--data {}", path_word(&self.data.to_string_lossy()))
    }

    /// Where the data comes from instead: another node, or the furthest backup if it has the record `needed`.
    fn refill(&self, needed: u64) -> Option<String> {
        if self.has_other_node && !holdfast_replication::is_cluster_node(self.data) {
            return Some(format!(
                "The other node has these records. Run `holdfast pair leave` and `holdfast pair invite` there, then `holdfast pair join \
                 --set-data-aside INVITATION {}` here. If that node is permanently lost, use holdfast log mend instead.",
                self.data_flag()
            ));
        }
        if self.has_other_node {
            let text = "Another node has these records. Keep this data directory, and join again with an empty one, as under \"A machine \
                        is replaced\" in the manual. If no other node is left, run `holdfast log mend`.";
            return Some(text.to_owned());
        }
        self.mend_from_backup(needed)
    }

    /// Without a state, only their folders show that there are targets.
    fn may_have_unseen_backups(&self) -> bool {
        let has_folders = self.data.join("backup/targets").read_dir().is_ok_and(|mut folders| folders.next().is_some());
        self.backups.iter().any(|(_, found)| found.as_ref().is_none_or(Vec::is_empty))
            || self.backups.is_empty() && has_folders
    }

    fn mend_from_backup(&self, needed: u64) -> Option<String> {
        let all = self
            .backups
            .iter()
            .filter(|_| !self.has_other_node)
            .flat_map(|(target, all)| all.iter().flatten().map(move |one| (target, one)));
        let (target, backup) = all.max_by_key(|(_, one)| (one.until.epoch, one.until.index))?;
        if backup.until.index < needed {
            return None;
        }
        let from = match &target.place {
            Some(BackupPlace::Directory(place)) => format!("--from {}", path_word(&place.path)),
            _ => "--target-file FILE".to_owned(),
        };
        let (key, name) = (if backup.is_encrypted() { " --key KEY_FILE" } else { "" }, backup.name());
        Some(format!(
            "Take the missing records from {}, and keep all later ones: `holdfast log mend {from} --backup {name}{key} {}`. \
             If that backup is damaged or of another history, name an earlier one, or none.",
            target.name,
            self.data_flag()
        ))
    }

    fn mend_by_hand(&self) -> String {
        format!(
            "Mount the backup disk, take the missing records from it, and keep all later ones: `holdfast log mend --from DIR {}`. \
             Only if there is no backup, run it without --from, and start the server.",
            self.data_flag()
        )
    }

    fn restore_by_hand(&self) -> String {
        format!("Restore a backup: `holdfast restore --from DIR --force --replace-original {}`.", self.data_flag())
    }
}

/// A path as a shell needs it.
pub(super) fn path_word(path: &str) -> String {
    Vec::from_iter(path.split('/').map(shell_word)).join("/")
}
