//! A restore into the data directory of the running server: from the set-up page while it is still empty, or of one that is in use
//! ([`super::in_use`]). It is built inside the directory, and put in the place of what is there when the server starts again. Must
//! never delete what it finds, and never take a directory that neither of the two has built.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_base::ops::durable_file::{create_private_dir, sync_dir, write_private};
use holdfast_replication::Group;
use tokio_util::sync::CancellationToken;

use super::desk::{JobState, RestoreDesk, RestoreJob};
use super::in_use::{ASIDE, NOTE, OURS, read_note};
use super::stage::Staging;
use super::{Choices, RestoreError, RestoreOptions, RestoreReport};
use crate::findings;
use crate::limits::{RESTORE_LINGER_MS, RESTORE_RESUME_SECONDS_MAX};

/// Where it is built, in the data directory: the parent may not be ours to write to.
const DIR: &str = "restored";
/// Of this process and of the file system, not of what was restored.
const STAYS: [&str; 3] = ["logs", RUN, "lost+found"];
/// What the new machine has counts, where it has it.
const IF_ABSENT: [&str; 1] = ["holdfast.toml"];
/// Of the new machine until something takes its place.
const CERTIFICATES: &str = "tls";
/// In the directory that was built: nothing of the server before is at its place any more.
const CLEARED: &str = "cleared";
/// In the directory that was built: `holdfast restore` built it to replace everything ([`super::mounted`]).
pub(super) const REPLACES: &str = "replaces";
/// Makes the directory a data directory: goes last.
pub(super) const IDENTITY: &str = "node.toml";
/// What a server has as long as nobody has set it up.
const SETUP_LINK: &str = "setup-link.txt";
/// Where the server keeps what only concerns its running.
const RUN: &str = "run";

/// The one restore that may be begun in this process. Clones share it.
#[derive(Clone, Default)]
pub struct FirstRun {
    desk: RestoreDesk<RestoreReport>,
    placed: CancellationToken,
    /// The one that this server came from, if it was in use then: for the notice alone.
    last: Option<Arc<RestoreJob<RestoreReport>>>,
    /// The nodes that must learn of damage.
    group: Option<Group>,
}

impl FirstRun {
    /// For the server on the data directory `root`, which remembers where it came from.
    #[must_use]
    pub fn at(root: &Path) -> Self {
        Self { last: read_note(&root.join(RUN)).map(Arc::new), ..Self::default() }
    }

    /// For a server that may have a standby.
    #[must_use]
    pub fn in_group(self, group: Group) -> Self {
        Self { group: Some(group), ..self }
    }

    /// Where `restore` has to build within the data directory `root`.
    #[must_use]
    pub fn destination(root: &Path) -> PathBuf {
        root.join(DIR)
    }

    /// The newest job of this process.
    #[must_use]
    pub fn look(&self) -> Option<RestoreJob<RestoreReport>> {
        self.desk.look()
    }

    /// What an operator should know as long as the data from before a restore is there: nobody else takes it away.
    #[must_use]
    pub fn notice(&self) -> Option<String> {
        let report = self.last.as_deref()?.report.as_ref()?;
        let aside = report.moved_aside.as_ref().filter(|aside| aside.exists())?;
        Some(format!(
            "this server was brought back to backup {}, record {}; what was here before lies in {}: remove it when nobody needs it",
            report.backup,
            report.index,
            aside.display()
        ))
    }

    /// Whether nothing may be set up or restored any more: a restore runs, or has been done.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.desk.look().is_some_and(|job| job.state != JobState::Failed)
    }

    /// Ends the job that runs, if one does.
    pub fn cancel(&self) {
        self.desk.cancel();
    }

    /// Reports `error` if it is damage that a restore or its preview has found. Blocks.
    pub fn report_failure(&self, error: &RestoreError, options: &RestoreOptions, is_rehearsal: bool) {
        if let Some(root) = options.destination.parent().filter(|_| error.is_damage()) {
            findings::report(root, &options.repository, is_rehearsal);
            self.group.iter().for_each(Group::share_findings);
        }
    }

    /// Begins to restore; `None` when one runs already, or is done. When it is done, [`FirstRun::placed`] says so: the server
    /// has to start again. Called within a tokio runtime.
    pub fn begin(&self, options: RestoreOptions, cancel: CancellationToken) -> Option<RestoreJob<RestoreReport>> {
        self.begin_for(options, Choices::default(), cancel)
    }

    /// The same with further choices.
    pub fn begin_for(
        &self,
        options: RestoreOptions,
        choices: Choices,
        cancel: CancellationToken,
    ) -> Option<RestoreJob<RestoreReport>> {
        if self.is_busy() {
            return None;
        }
        let (first_run, placed) = (self.clone(), self.placed.clone());
        let runtime = tokio::runtime::Handle::current();
        self.desk.begin((false, cancel), move |tell, cancel| {
            let report = super::restore_for(&options, &choices, tell, cancel)
                .inspect_err(|error| first_run.report_failure(error, &options, choices.is_rehearsal()))?;
            // The page that waits for it should see the end before the connection goes.
            let patience = std::time::Duration::from_millis(RESTORE_LINGER_MS);
            runtime.spawn(async move {
                tokio::time::sleep(patience).await;
                placed.cancel();
            });
            Ok(report)
        })
    }

    /// Waits until a restore is done.
    pub async fn placed(&self) {
        self.placed.cancelled().await;
    }
}

/// Removes what an interrupted restore has left in the data directory `root`: after a day, or at once if `needs_space`.
///
/// # Errors
/// [`RestoreError::Io`].
pub fn expire_unfinished(root: &Path, needs_space: bool) -> Result<(), RestoreError> {
    let built = root.join(DIR);
    match Staging::age(&built) {
        Some(age) if needs_space || age.as_secs() >= RESTORE_RESUME_SECONDS_MAX => Staging::sweep(&built),
        _ => Ok(()),
    }
}

/// Puts a restore that is done in the place of what the data directory at `root` holds, which is moved aside. Called under the
/// lock of `root`, before anything in it is open. Ended at any point, it goes on at the next call. Returns where the old is
/// now; `None` when there was nothing to do.
///
/// # Errors
/// When the system refuses; what was done stays and the next call goes on.
pub fn take_place(root: &Path, now_ms: u64) -> Result<Option<PathBuf>, RestoreError> {
    take_place_by_steps(root, now_ms, &mut || Ok(()))
}

/// Asked before every change on the disk. Tests end it there, as a power cut would.
type Step<'a> = &'a mut dyn FnMut() -> Result<(), RestoreError>;

fn take_place_by_steps(root: &Path, now_ms: u64, step: Step<'_>) -> Result<Option<PathBuf>, RestoreError> {
    let built = root.join(DIR);
    // A server that is not set up has no other use for the space, so its restore can resume.
    if !root.join(SETUP_LINK).exists() {
        Staging::sweep(&built)?;
    }
    let io = RestoreError::io;
    if !is_meant(root, &built) {
        return Ok(None);
    }
    if !built.join(IDENTITY).exists() {
        // Everything has its place: the last call only came no further than this.
        remove(&built, root, step)?;
        return Ok(None);
    }
    let in_use = built.join(NOTE).exists();
    let said = read_note(&built).and_then(|job| job.report?.moved_aside?.file_name().map(OsStr::to_owned));
    let aside = root.join(said.unwrap_or_else(|| format!("{ASIDE}{now_ms}").into()));
    step()?;
    create_private_dir(&aside).map_err(io("create", &aside))?;
    if !built.join(CLEARED).exists() {
        findings::inherit(&built, root);
        clear(root, (&aside, in_use), step)?;
        step()?;
        write_private(&built.join(CLEARED), b"").map_err(io("write into", &built))?;
    }
    super::later::forget_keys(&aside);
    let link = root.join(SETUP_LINK);
    if link.exists() {
        step()?;
        move_aside(&link, &aside)?;
    }
    let mut names = names_in(&built)?;
    // What says that there is something to do goes last.
    names.sort_by_key(|name| name == IDENTITY);
    for name in names {
        let (new, old) = (built.join(&name), root.join(&name));
        let keeps = !built.join(REPLACES).exists() && (is_any(&name, &IF_ABSENT) || is_bare(&new));
        if is_any(&name, &[CLEARED, NOTE, REPLACES]) || is_any(&name, &STAYS) || (keeps && old.exists()) {
            continue;
        }
        if name == IDENTITY {
            remember(&built, root, step)?;
        }
        step()?;
        if name == IDENTITY && old.exists() {
            // Replaced in one step: without it the directory would be nobody's.
            fs::read(&old)
                .and_then(|bytes| write_private(&aside.join(&name), &bytes))
                .map_err(io("copy aside", &old))?;
        } else if old.exists() {
            move_aside(&old, &aside)?;
        }
        step()?;
        fs::rename(&new, &old).map_err(io("give its place to", &old))?;
        sync_dir(root).map_err(io("sync", root))?;
    }
    remove(&built, root, step)?;
    Ok(Some(aside))
}

/// A new name for what [`set_aside`] moves.
#[must_use]
pub fn aside_name(now_ms: u64) -> String {
    format!("{ASIDE}{now_ms}")
}

/// Moves a stopped server's own data into the directory `name` in `root`, as a restore does. Safe to repeat after a crash.
///
/// # Errors
/// When the system refuses.
pub fn set_aside(root: &Path, name: &str) -> Result<(), RestoreError> {
    let (aside, io) = (root.join(name), RestoreError::io);
    create_private_dir(&aside).map_err(io("create", &aside))?;
    if !aside.join(IDENTITY).exists() {
        let copied = fs::read(root.join(IDENTITY)).and_then(|bytes| write_private(&aside.join(IDENTITY), &bytes));
        copied.map_err(io("write into", &aside))?;
    }
    clear(root, (&aside, true), &mut || Ok(()))?;
    sync_dir(&aside).map_err(io("sync", &aside))
}

/// Whether `built` is to take the place of what is in `root`: a server in use has left its word, an empty one has a set-up link, and
/// what was begun is ended. Anything else is a directory of somebody who wanted to look at a backup.
fn is_meant(root: &Path, built: &Path) -> bool {
    let whole = built.join(IDENTITY).exists() && root.join(SETUP_LINK).exists();
    built.is_dir() && (whole || [NOTE, REPLACES, CLEARED].iter().any(|marker| built.join(marker).exists()))
}

/// Moves aside what the server had: also what the restored one has nothing for, such as the memory of its votes. Of a server in use
/// only what is its own: an administrator may keep other things there.
fn clear(root: &Path, (aside, in_use): (&Path, bool), step: Step<'_>) -> Result<(), RestoreError> {
    for name in names_in(root)? {
        let stays = is_any(&name, &STAYS) || is_any(&name, &IF_ABSENT) || is_any(&name, &[DIR, CERTIFICATES, IDENTITY]);
        let goes = if in_use { is_any(&name, &OURS) } else { !stays && !name.to_string_lossy().starts_with(ASIDE) };
        // The link of an empty server says that this is to go on: it goes once that is written down.
        if goes && name != SETUP_LINK {
            step()?;
            move_aside(&root.join(&name), aside)?;
        }
    }
    sync_dir(root).map_err(RestoreError::io("sync", root))
}

/// Moves `old` into `aside`. Each start makes some directories anew, before it comes here: where one was moved already, the empty one
/// goes, and anything else gets a number.
fn move_aside(old: &Path, aside: &Path) -> Result<(), RestoreError> {
    let name = old.file_name().unwrap_or_default();
    let mut place = aside.join(name);
    if place.exists() {
        if fs::remove_dir(old).is_ok() {
            return Ok(());
        }
        let numbered = |number: u32| aside.join(format!("{}.{number}", name.to_string_lossy()));
        place = (2..).map(numbered).find(|place| !place.exists()).unwrap_or(place);
    }
    fs::rename(old, &place).map_err(RestoreError::io("move aside", old))
}

/// Keeps what a restore of a server in use said of itself, for whoever asks the new one.
fn remember(built: &Path, root: &Path, step: Step<'_>) -> Result<(), RestoreError> {
    let Ok(text) = fs::read(built.join(NOTE)) else { return Ok(()) };
    let run = root.join(RUN);
    step()?;
    create_private_dir(&run).map_err(RestoreError::io("create", &run))?;
    write_private(&run.join(NOTE), &text).map_err(RestoreError::io("write into", &run))
}

/// Removes what is left of the directory that was built. What tells that it is ours goes last.
fn remove(built: &Path, root: &Path, step: Step<'_>) -> Result<(), RestoreError> {
    let io = RestoreError::io;
    for name in names_in(built)?.into_iter().filter(|name| name != CLEARED) {
        let path = built.join(&name);
        step()?;
        let removed = if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
        removed.map_err(io("remove", &path))?;
    }
    step()?;
    fs::remove_dir_all(built).map_err(io("remove", built))?;
    sync_dir(root).map_err(io("sync", root))
}

pub(super) fn names_in(dir: &Path) -> Result<Vec<OsString>, RestoreError> {
    let names = fs::read_dir(dir).and_then(|entries| entries.map(|entry| Ok(entry?.file_name())).collect());
    names.map_err(RestoreError::io("read", dir))
}

fn is_any(name: &OsStr, names: &[&str]) -> bool {
    names.iter().any(|one| name == *one)
}

/// A directory of certificates with nothing in it: the backup had none, and those of this machine stay.
fn is_bare(dir: &Path) -> bool {
    dir.ends_with(CERTIFICATES) && fs::read_dir(dir).is_ok_and(|mut entries| entries.next().is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fill(root: &Path, files: &[&str]) {
        for file in files {
            let path = root.join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, format!("{} {file}", root.file_name().unwrap().display())).unwrap();
        }
    }

    fn text(path: &Path) -> String {
        fs::read_to_string(path).unwrap_or_else(|_| "-".to_owned())
    }

    #[test]
    fn an_unfinished_restore_stays_until_its_space_is_needed() {
        let dir = tempfile::tempdir().unwrap();
        let (root, staging) = (dir.path(), dir.path().join("restored.restoring"));
        let is_kept_after = |step: &dyn Fn()| {
            fill(&staging, &["restoring.json", "blobs/1"]);
            step();
            staging.join("blobs/1").exists()
        };
        assert!(is_kept_after(&|| expire_unfinished(root, false).unwrap()));
        assert!(!is_kept_after(&|| expire_unfinished(root, true).unwrap()));
        assert!(!is_kept_after(&|| {
            fs::File::open(&staging).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
            expire_unfinished(root, false).unwrap();
        }));
        assert!(!is_kept_after(&|| drop(take_place(root, 1).unwrap())));
        fill(root, &[SETUP_LINK]);
        assert!(is_kept_after(&|| drop(take_place(root, 1).unwrap())));
    }

    /// Stopped before any of its steps and begun again, it ends the same.
    #[test]
    fn whatever_was_done_already_it_ends_the_same() {
        let steps = ["log", "state", "tls", "holdfast.toml", IDENTITY];
        for done in 0..=steps.len() {
            let dir = tempfile::tempdir().unwrap();
            let root = dir.path().join("data");
            let built = root.join(DIR);
            fill(&built, &["log/1", "state/db", "tls/ca.pem", "logs/1", "node.toml", "holdfast.toml"]);
            fill(&root, &["log/1", "log/2", "state/db", "tls/ca.pem", "logs/1", "run/lock", "node.toml", "pair/votes"]);
            fill(&root, &[SETUP_LINK]);
            let earlier = root.join("before-restore-6");
            fs::create_dir(&earlier).unwrap();
            if done > 0 {
                clear(&root, (&earlier, false), &mut || Ok(())).unwrap();
                fs::write(built.join(CLEARED), "").unwrap();
                fs::create_dir(root.join("log")).unwrap(); // as every start does
            }
            for name in &steps[..done] {
                if *name == IDENTITY {
                    fs::copy(root.join(name), earlier.join(name)).unwrap();
                } else if root.join(name).exists() {
                    let again = root.join(format!("before-restore-6-{name}"));
                    fs::rename(root.join(name), again).unwrap();
                }
                // The last step of these was only half done.
                if *name != steps[done - 1] || done % 2 == 0 {
                    fs::rename(built.join(name), root.join(name)).unwrap();
                }
            }
            take_place(&root, 7).unwrap().unwrap();
            for file in ["log/1", "state/db", "tls/ca.pem", "node.toml", "holdfast.toml"] {
                assert_eq!(text(&root.join(file)), format!("{DIR} {file}"), "after {done} steps");
            }
            assert_eq!(text(&root.join("logs/1")), "data logs/1");
            assert!(root.join("run/lock").exists() && !root.join("log/2").exists() && !built.exists());
            assert!(!root.join("pair").exists(), "nothing of the empty server is mixed with it");
            let aside = |file: &str| text(&earlier.join(file)) + &text(&root.join("before-restore-7").join(file));
            for file in ["log/2", "pair/votes", SETUP_LINK] {
                assert!(aside(file).contains(&format!("data {file}")), "moved aside, not deleted");
            }
            assert!(take_place(&root, 8).unwrap().is_none() && !root.join("before-restore-8").exists());
        }
    }

    #[test]
    fn what_this_machine_has_and_the_backup_not_stays() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("data");
        fill(&root.join(DIR), &["log/1", "node.toml", "holdfast.toml"]);
        fs::create_dir(root.join(DIR).join("tls")).unwrap();
        fill(&root, &["log/1", "tls/ca.pem", "holdfast.toml", "node.toml", SETUP_LINK]);
        take_place(&root, 1).unwrap().unwrap();
        assert_eq!(text(&root.join("tls/ca.pem")), "data tls/ca.pem");
        assert_eq!(text(&root.join("holdfast.toml")), "data holdfast.toml");
        assert_eq!(text(&root.join("log/1")), "restored log/1");
    }

    /// The word that a server in use leaves with what was built for it.
    fn leave_word(built: &Path, root: &Path) {
        let said = serde_json::json!({
            "state": "done", "dry_run": false, "started_ms": 1, "ended_ms": 2, "stage": "placing", "bytes_done": 3, "bytes_total": 3,
            "failure": null, "report": {
                "backup": "b", "signer": "s", "organisation": "o", "cluster": "c", "index": 9, "at_ms": 1, "users": 1, "channels": 1,
                "messages": 1, "blobs": 0, "blob_bytes": 0, "state_hash": "", "hashes_compared": 0, "bytes_read": 3, "took_ms": 1,
                "node": 1, "epoch": 1, "moved_aside": root.join("before-restore-5"),
            },
        });
        fs::write(built.join(NOTE), said.to_string()).unwrap();
    }

    /// Ends it before its change number `steps`, and begins again as the next start does. Says whether it was through the first time.
    fn ended_and_begun_again(root: &Path, steps: usize) -> bool {
        let mut left = steps;
        let mut step = || -> Result<(), RestoreError> {
            left = left.checked_sub(1).ok_or(RestoreError::Cancelled)?;
            Ok(())
        };
        let done = take_place_by_steps(root, 7, &mut step).is_ok();
        for made in ["log", "blobs", "snapshots", "tls", "logs", "run"] {
            fs::create_dir_all(root.join(made)).unwrap();
        }
        take_place(root, 8).unwrap();
        done
    }

    #[test]
    fn a_server_in_use_is_never_left_with_a_part_and_the_old_lies_where_it_was_said() {
        for steps in 0.. {
            let dir = tempfile::tempdir().unwrap();
            let root = dir.path().join("data");
            let built = root.join(DIR);
            fill(&built, &["log/1", "state/db", "blobs/aa/1", "logs/1", "node.toml"]);
            leave_word(&built, &root);
            let (old, kept) = (
                ["log/1", "log/2", "state/db", "pair/votes", "node.toml"],
                ["tls/ca.pem", "holdfast.toml", "logs/1", "run/lock", "usb/manifests/1", "drill.key"],
            );
            fill(&root, &old);
            fill(&root, &kept);
            let done = ended_and_begun_again(&root, steps);
            for file in ["log/1", "state/db", "blobs/aa/1", "node.toml"] {
                assert_eq!(text(&root.join(file)), format!("{DIR} {file}"), "ended before step {steps}");
            }
            for file in kept {
                assert_eq!(text(&root.join(file)), format!("data {file}"), "it is of the machine, or somebody else's");
            }
            assert!(!root.join("log/2").exists() && !root.join("pair").exists() && !built.exists(), "step {steps}");
            let aside = root.join("before-restore-5");
            for file in old {
                assert_eq!(text(&aside.join(file)), format!("data {file}"), "ended before step {steps}");
            }
            let after = FirstRun::at(&root);
            assert!(!after.is_busy() && after.look().is_none(), "that job is over");
            assert!(after.notice().unwrap().contains("before-restore-5"));
            fs::remove_dir_all(&aside).unwrap();
            assert_eq!(after.notice(), None, "somebody has taken it away");
            if done {
                assert!(steps > 10);
                break;
            }
        }
    }

    #[test]
    fn an_empty_server_is_never_left_with_a_part_either() {
        for steps in 0.. {
            let dir = tempfile::tempdir().unwrap();
            let root = dir.path().join("data");
            let built = root.join(DIR);
            fill(&built, &["log/1", "state/db", "tls/ca.pem", "node.toml"]);
            fill(&root, &["log/1", "log/2", "state/db", "tls/ca.pem", "node.toml", "pair/votes", SETUP_LINK]);
            let done = ended_and_begun_again(&root, steps);
            for file in ["log/1", "state/db", "tls/ca.pem", "node.toml"] {
                assert_eq!(text(&root.join(file)), format!("{DIR} {file}"), "ended before step {steps}");
            }
            let left = ["log/2", "pair", SETUP_LINK, DIR].map(|name| root.join(name).exists());
            assert_eq!(left, [false; 4], "ended before step {steps}");
            assert_eq!(FirstRun::at(&root).notice(), None, "what an empty server had is nobody's loss");
            if done {
                break;
            }
        }
    }

    #[test]
    fn a_backup_that_somebody_only_wanted_to_look_at_takes_nobodys_place() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("data");
        fill(&root.join(DIR), &["log/1", "node.toml"]);
        fill(&root, &["log/1", "node.toml"]);
        assert!(take_place(&root, 1).unwrap().is_none());
        assert_eq!(
            (text(&root.join("log/1")), text(&root.join(DIR).join("log/1"))),
            ("data log/1".into(), "restored log/1".into())
        );
    }
}
