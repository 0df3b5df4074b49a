//! Keeps the [retention list](crate::retention_list) current in the data directory and on the targets.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use holdfast_base::clock::now_ms;
use holdfast_core::keys::Key;
use holdfast_core::retention::{self, manifest};
use holdfast_core::rows::{BackupTarget, Reference};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_store::node::Node;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use super::alarms::Alarm;
use super::lost_lists::Standing;
use super::tenure::Tenure;
use super::{BackupService, inventory, look, mounted};
use crate::crypt::Recipient;
use crate::limits::{BACKUP_RETRY_SECONDS, BACKUP_TICK_MS, RETENTION_LIST_REST_FACTOR, RETENTION_LIST_WAIVED_SECONDS};
use crate::manifest::Signer;
use crate::retention_list::{Known, Origin, OwnLists, Placement, RetentionList, Subjects, folder, local_path};

/// What this node has stored.
pub(super) struct Lists {
    /// `None` until the state has been read.
    current: Mutex<Option<Arc<RetentionList>>>,
    /// By target.
    attempts: Mutex<BTreeMap<String, Attempt>>,
    /// The epoch in which this node has led and completed the check of the targets' lists; 0: none.
    checked_epoch: AtomicU64,
    pub(super) tenure: Mutex<Tenure>,
    pub(super) own: Mutex<OwnLists>,
}

impl Lists {
    pub(super) fn new(node: &Node, data: &Path) -> Result<Self, ViewError> {
        let tenure = Tenure::new(role_of(node), retention::state(node.projection())?.as_ref(), now_ms());
        let (current, attempts, checked_epoch) = Default::default();
        Ok(Self { current, attempts, checked_epoch, tenure: Mutex::new(tenure), own: Mutex::new(OwnLists::read(data)) })
    }
}

fn role_of(node: &Node) -> (u64, bool) {
    (node.projection().applied().epoch, node.leads())
}

struct Attempt {
    list: Arc<RetentionList>,
    destination: Destination,
    failed: Option<Instant>,
    is_running: bool,
    /// The epoch of the state and whether this node led, when the target's list was compared with it.
    role: (u64, bool),
    /// The outcome of the last comparison that had one.
    standing: Option<Standing>,
    /// The last epoch in which this node has led and compared the target's list with the state; 0: none.
    compared_epoch: u64,
}

/// Whether the state has been checked against the targets' lists since this node began to lead. It may be a rolled-back copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ListCheck {
    /// Every target has been compared.
    Done,
    /// A target does not answer, lacks its backups as an unmounted disk does, may show a rollback, or was disabled or removed before it was compared.
    Failed,
    /// A target has not been tried yet.
    Pending,
}

/// Where a list goes on a target.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Destination {
    /// The restore whose folder it goes to.
    unconfirmed: Option<u64>,
    /// Otherwise the target's lists are only compared.
    is_stored: bool,
    /// Changes whenever the target may have another list: when its last backup was finished, and how many lost holds it shows.
    seen: (u64, usize),
}

impl Destination {
    /// An empty target gets the list with its first backup, and so does that of an unconfirmed restore.
    fn of(look: &look::Look) -> Self {
        let is_stored = !look.backups.is_empty() && (look.has_history || look.unconfirmed.is_none());
        let finished_ms = look.backups.iter().chain(&look.others).map(|one| one.finished_ms).max().unwrap_or(0);
        // The original of an unconfirmed restore may store a list at any time.
        let seen_ms = if look.unconfirmed.is_some() { look.at_ms } else { finished_ms };
        Self { unconfirmed: look.unconfirmed, is_stored, seen: (seen_ms, look.holds_lost) }
    }
}

impl BackupService {
    /// Follows the state until it is dropped.
    pub(super) async fn keep_list(&self) {
        let mut read_at = 0;
        loop {
            let (begun, applied, service) = (Instant::now(), self.0.options.node.applied_index(), self.clone());
            if applied != read_at
                && matches!(tokio::task::spawn_blocking(move || service.refresh_list()).await, Ok(Ok(true)))
            {
                read_at = applied;
            }
            let rest = (begun.elapsed() * RETENTION_LIST_REST_FACTOR).min(Duration::from_secs(BACKUP_RETRY_SECONDS));
            tokio::time::sleep(rest.max(Duration::from_millis(BACKUP_TICK_MS))).await;
        }
    }

    /// Reads the list from the state. Returns whether the data directory has it.
    fn refresh_list(&self) -> Result<bool, ViewError> {
        let (options, mut current) = (&self.0.options, self.0.lists.current.lock());
        let view = options.node.projection();
        let (applied, manifest) = (view.applied(), manifest::read(view)?);
        let is_unused = manifest.is_empty() && !local_path(&options.data).exists();
        let restore = view.row::<Reference>(Key::LastRestore)?.map_or(0, |row| row.id);
        let origin = Origin { cluster: options.cluster.to_vec(), restore, epoch: applied.epoch, index: applied.index };
        current.take_if(|list| list.manifest != manifest);
        let list = match &mut *current {
            Some(list) => list,
            None => {
                let subjects = Subjects::read(view, &manifest)?;
                current.insert(Arc::new(RetentionList { origin, manifest, subjects, known: Known::default() }))
            }
        };
        let keys = if is_unused { None } else { self.list_keys().ok() };
        let is_remembered =
            keys.is_none_or(|(signer, recipients)| self.0.lists.own.lock().add(&list.digest(&signer, &recipients)));
        let is_written = is_unused
            || RetentionList::read_local(&options.data).is_ok_and(|local| local == **list)
            || list.write_local(&options.data).is_ok();
        Ok(is_written && is_remembered)
    }

    /// The key that signs lists, and those that they are encrypted for.
    fn list_keys(&self) -> Result<(Signer, Vec<Recipient>), Box<dyn std::error::Error>> {
        let settings = self.settings()?;
        let recipients: Vec<Recipient> =
            settings.recipients.iter().map(|text| text.parse()).collect::<Result<_, _>>()?;
        if settings.encrypted && recipients.is_empty() {
            return Err("the settings have no public key".into());
        }
        Ok((Signer::from_pkcs8(&settings.signing_key.unwrap_or_default().bytes)?, recipients))
    }

    /// Stores a changed list in the background, also while a long job runs on the target.
    pub(super) fn store_list_if_changed(&self, target: &BackupTarget) {
        let Some(list) = self.0.lists.current.try_lock().and_then(|current| current.clone()) else { return };
        let look = self.0.held.lock().get(&target.name).and_then(|held| held.look.clone());
        // An unreachable target has its own alarm.
        let Some(destination) = look.as_deref().filter(|look| look.error.is_none()).map(Destination::of) else {
            return;
        };
        let is_waived = self.0.lists.tenure.lock().is_waived;
        let mut attempts = self.0.lists.attempts.lock();
        let last = attempts.get(&target.name);
        let failed = last.and_then(|last| last.failed);
        let (role, standing) = (self.role(), last.and_then(|last| last.standing));
        let is_given_up = is_waived && standing == Some(Standing::Unproven);
        let rest_seconds = if is_given_up { RETENTION_LIST_WAIVED_SECONDS } else { BACKUP_RETRY_SECONDS };
        let is_retry_due = failed.is_some_and(|at| at.elapsed().as_secs() >= rest_seconds);
        let is_paused =
            || retention::state(self.0.options.node.projection()).ok().flatten().is_some_and(|state| state.restored);
        let is_due = is_retry_due || standing == Some(Standing::Unapplied) && role.1 && !is_paused();
        if last.is_none_or(|last| {
            !last.is_running
                && (is_due || !Arc::ptr_eq(&last.list, &list) || (last.destination, last.role) != (destination, role))
        }) {
            let compared_epoch = last.map_or(0, |last| last.compared_epoch);
            let has_changed = last.is_some_and(|last| !Arc::ptr_eq(&last.list, &list));
            let attempt =
                Attempt { list: list.clone(), destination, failed, is_running: true, role, standing, compared_epoch };
            attempts.insert(target.name.clone(), attempt);
            drop(attempts);
            // A look marks each new hold on the target, where that can be read without the key.
            if let Some(held) = self.0.held.lock().get_mut(&target.name) {
                held.is_look_due |= has_changed;
            }
            let (service, target) = (self.clone(), target.clone());
            tokio::task::spawn_blocking(move || {
                service.store_list(&target, (list, destination), &CancellationToken::new())
            });
        }
    }

    /// Checks the target's list as part of a backup, and replaces it if it is old or damaged.
    pub(super) fn store_list_now(&self, target: &BackupTarget, unconfirmed: Option<u64>, cancel: &CancellationToken) {
        if let Some(list) = self.refresh_list().ok().and_then(|_| self.0.lists.current.lock().clone()) {
            self.store_list(target, (list, Destination { unconfirmed, is_stored: true, seen: (0, 0) }), cancel);
        }
    }

    fn store_list(
        &self,
        target: &BackupTarget,
        (list, destination): (Arc<RetentionList>, Destination),
        cancel: &CancellationToken,
    ) {
        let (role, last) = (self.role(), self.standing(&target.name));
        let mut compared_epoch = self.0.lists.attempts.lock().get(&target.name).map_or(0, |last| last.compared_epoch);
        let mut store = || -> Result<Standing, Box<dyn std::error::Error>> {
            let (signer, recipients) = self.list_keys()?;
            mounted::check(target, &self.scratch(&target.name))?;
            let repository = look::open(target, &self.0.options.data, cancel)?;
            let folder = folder(destination.unconfirmed);
            let standing = self.compare_lists((repository.place(), &folder), &signer.fingerprint(), last)?;
            if role.1 {
                compared_epoch = role.0;
            }
            if destination.is_stored && matches!(standing, Standing::Covered | Standing::Superseded) {
                let (chain, supersedes) = (self.chain_at(list.origin.index), standing == Standing::Superseded);
                let placement = Placement { chain, supersedes, known: self.0.lists.own.lock().known() };
                list.store((&repository, &folder), &signer, &recipients, placement)?;
            }
            Ok(standing)
        };
        let stored = store()
            .inspect_err(|error| tracing::warn!(%error, target = target.name, "cannot store the retention list"));
        let standing = stored.as_ref().ok().copied().or(last);
        let is_unproven = standing == Some(Standing::Unproven);
        let failed = (stored.is_err() || is_unproven).then(Instant::now);
        let attempt = Attempt { list, destination, failed, is_running: false, role, standing, compared_epoch };
        self.0.lists.attempts.lock().insert(target.name.clone(), attempt);
        if is_unproven && standing != last {
            self.0.lists.tenure.lock().note_new_doubt();
        }
    }

    /// How far the check of the targets' lists is.
    ///
    /// # Errors
    /// A failing state.
    pub fn list_check(&self) -> Result<ListCheck, ViewError> {
        self.follow_tenure()?;
        let ((epoch, leads), begun_ms) = (self.role(), self.0.lists.tenure.lock().begun_ms);
        let restored_ms = retention::state(self.0.options.node.projection())?.map_or(0, |state| state.restored_ms);
        let look_of = |target: &BackupTarget| self.0.held.lock().get(&target.name).and_then(|held| held.look.clone());
        let of = |target: &BackupTarget| {
            let look = look_of(target);
            match (self.0.lists.attempts.lock().get(&target.name), look) {
                // A new backup on an unmounted disk hides the list that matters.
                (_, Some(look)) if look.lacks_backups || look.backups.is_empty() => ListCheck::Failed,
                (Some(attempt), Some(look)) if attempt.compared_epoch == epoch && look.leader_epoch == Some(epoch) => {
                    ListCheck::Done
                }
                (Some(attempt), _) if attempt.failed.is_some() => ListCheck::Failed,
                (_, Some(look)) if look.error.is_some() => ListCheck::Failed,
                _ if now_ms().abs_diff(begun_ms) > BACKUP_RETRY_SECONDS * 1_000 => ListCheck::Failed,
                _ => ListCheck::Pending,
            }
        };
        let settings = self.settings()?;
        let targets = settings.targets.iter().filter(|target| target.enabled && !self.is_rehearsal());
        let (group, checked_epoch) = (&self.0.options.pair, &self.0.lists.checked_epoch);
        let is_dropped = !group.rollback_doubts().uncompared.is_subset(&self.targets_to_compare()?);
        let is_doubtful = targets.clone().any(|target| {
            self.standing(&target.name) == Some(Standing::Unproven)
                || look_of(target).is_some_and(|look| look.may_show_rollback(restored_ms))
        });
        self.0.lists.tenure.lock().note_doubt(is_doubtful);
        let check = targets.map(of).chain(is_dropped.then_some(ListCheck::Failed)).max().unwrap_or(ListCheck::Done);
        // Also when a rotated disk returns after the check.
        if is_doubtful || self.has_unrecorded_loss()? {
            checked_epoch.store(0, Ordering::Relaxed);
            return Ok(check.max(ListCheck::Failed));
        }
        // A target that is added later has no list of a history that this server has lost.
        if check == ListCheck::Done && leads {
            checked_epoch.store(epoch, Ordering::Relaxed);
        }
        Ok(if leads && checked_epoch.load(Ordering::Relaxed) == epoch { ListCheck::Done } else { check })
    }

    /// The digests of the enabled targets' addresses; none on a server without holds and periods.
    pub(super) fn targets_to_compare(&self) -> Result<BTreeSet<String>, ViewError> {
        let is_needed = retention::state(self.0.options.node.projection())?.is_some() && !self.is_rehearsal();
        let digest = |target: &BackupTarget| blake3::hash(inventory::address(target).as_bytes()).to_hex().to_string();
        Ok(self.settings()?.targets.iter().filter(|target| is_needed && target.enabled).map(digest).collect())
    }

    /// Whether an admin has requested a run since the check became necessary.
    ///
    /// # Errors
    /// A failing state.
    pub fn is_check_waived(&self) -> Result<bool, ViewError> {
        self.follow_tenure()?;
        Ok(self.0.lists.tenure.lock().is_waived)
    }

    /// Has every target compared again if the clock has jumped.
    fn follow_tenure(&self) -> Result<(), ViewError> {
        let mut tenure = self.0.lists.tenure.lock();
        if tenure.follow(self.role(), retention::state(self.0.options.node.projection())?.as_ref(), now_ms()) {
            self.forget_comparisons();
        }
        Ok(())
    }

    pub(super) fn forget_comparisons(&self) {
        for attempt in self.0.lists.attempts.lock().values_mut() {
            (attempt.compared_epoch, attempt.role) = (0, (0, false));
        }
        for look in self.0.held.lock().values_mut().filter_map(|held| held.look.as_mut()) {
            Arc::make_mut(look).leader_epoch = None;
        }
        self.0.lists.checked_epoch.store(0, Ordering::Relaxed);
    }

    fn role(&self) -> (u64, bool) {
        role_of(&self.0.options.node)
    }

    fn standing(&self, target: &str) -> Option<Standing> {
        self.0.lists.attempts.lock().get(target)?.standing
    }

    /// The alarms about lists that this node cannot apply.
    pub(super) fn list_alarms(&self, targets: &[BackupTarget]) -> Vec<Alarm> {
        // A leader soon replaces a list that only a follower does not know.
        let is_unapplied =
            |standing| standing == Standing::Unapplied || standing == Standing::Unproven && self.role().1;
        let unapplied =
            targets.iter().filter(|target| target.enabled && self.standing(&target.name).is_some_and(is_unapplied));
        let alarm = |target: &BackupTarget| Alarm {
            code: "retention_list_unapplied",
            target: Some(target.name.clone()),
            text: format!(
                "{} has a list of legal holds, erasures and periods that this server may have lost, and it could not be applied",
                target.name
            ),
            action: "let the active node reach the target and, if backups are encrypted, name the private key in [backup] drill_key and restart it. \
                     Without the key, repeat the latest holds, erasures and longer periods by hand, then run `holdfast retention run --confirm`",
        };
        unapplied.map(alarm).collect()
    }

    /// Whether the last attempt of this node to store the list on a target failed.
    #[must_use]
    pub fn is_list_failing(&self, target: &str) -> bool {
        let attempts = self.0.lists.attempts.lock();
        attempts.get(target).is_some_and(|attempt| attempt.failed.is_some() && !attempt.list.manifest.is_empty())
    }
}
