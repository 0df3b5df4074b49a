//! The part of a node that makes backups: looks at the targets, begins what is due, carries out jobs one at a time on each
//! target, tells what is wrong. Must never work beside the other node of a pair by itself, and never hold up the chat.
//!
//! - What is due is decided by what the repositories hold, so it survives restarts and failovers.
//! - What somebody asks for runs on the node that was asked; two that meet in one repository end with
//!   `repository_changed`, and nothing is lost.

mod ahead;
mod alarms;
mod coming;
mod damage;
mod drills;
mod due;
mod duty;
mod failing;
mod guard;
mod histories;
mod inventory;
mod jobs;
mod look;
mod lost;
mod lost_lists;
mod mounted;
mod others;
mod preview;
mod repair;
mod retention_lists;
mod scrub;
mod stand_in;
mod status;
mod tenure;
mod work;

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use holdfast_base::blobs::BlobStore;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::ops::job::{PANICKED, guard};
use holdfast_base::ops::metrics;
use holdfast_core::backups::defaults;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, BackupTarget, Backups};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_replication::Group;
use holdfast_store::node::Node;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

pub use ahead::{RecordsAhead, newest_backups};
pub use alarms::Alarm;
pub use coming::{Coming, ComingKind};
pub use histories::{HistorySummary, Origin, Relation};
pub use jobs::{Job, JobKind, JobOutcome, JobState};
pub use look::{Seen, SeenDrill};
pub use others::AllJobs;
pub use preview::Kept;
pub use retention_lists::ListCheck;
pub use scrub::OlderBackups;
pub use status::BackupStatus;
pub use status::TargetStatus;
pub use work::{pruned, verified};

use super::BackupError;
use super::crypt::Identity;
use super::manifest::Signer;
use super::repository::survey::Survey;
use super::repository::{Memory, Repository};
use super::target::{Finding, Report};
use crate::limits::{
    BACKUP_LOOK_AGAIN_MS_MAX, BACKUP_LOOK_SECONDS, BACKUP_PRUNE_SECONDS, BACKUP_STOP_MS_MAX, BACKUP_TICK_MS,
    BACKUP_WATCHED_SECONDS,
};
use due::{Done, Plan};
use duty::{Duty, PairFacts};
use failing::LastFailure;
use jobs::Board;
use look::Look;
use stand_in::Overdue;
use work::{Ended, Work};

/// What the service is started with.
pub struct BackupOptions {
    /// The node whose state is backed up.
    pub node: Node,
    /// The pair, which says who does the work.
    pub pair: Group,
    /// The node's files.
    pub blobs: BlobStore,
    /// The data directory.
    pub data: PathBuf,
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// The site.
    pub site: u16,
    /// This node's number.
    pub member: u16,
    /// The file with the private key for drills.
    pub drill_key: Option<PathBuf>,
}

/// What is remembered of a target while the node runs.
#[derive(Clone, Default)]
struct Held {
    look: Option<Arc<Look>>,
    /// What the repository had when it was read last.
    memory: Memory,
    /// A look is under way.
    looking: bool,
    /// The next one does not wait for its time.
    is_look_due: bool,
    looked_ms: u64,
    failures: u32,
    failed_ms: u64,
    full_failures: u32,
    full_failed_ms: u64,
    failure: Option<LastFailure>,
    overdue: Overdue,
    pruned_ms: u64,
    /// Held by whoever works in the repository's folder of copies.
    lane: Arc<Mutex<()>>,
}

impl Held {
    fn done(&self, now_ms: u64) -> Done {
        let (full_ms, any_ms) = self.look.as_ref().map_or((0, 0), |look| look.newest_ms(now_ms));
        let past = |ms: u64| if ms <= now_ms { ms } else { 0 };
        Done {
            full_ms,
            any_ms,
            // What happened while the clock was ahead holds nothing back now that it is right.
            looked_ms: past(self.looked_ms),
            drill_ms: past(self.look.as_ref().map_or(0, |look| look.drills.newest_ms)),
            failures: self.failures,
            failed_ms: past(self.failed_ms),
            full_failures: self.full_failures,
            full_failed_ms: past(self.full_failed_ms),
        }
    }
}

struct Inner {
    options: BackupOptions,
    board: Board,
    lists: retention_lists::Lists,
    held: Mutex<HashMap<String, Held>>,
    duty: Mutex<Duty>,
    /// What the log was told last: alarms are told once.
    told: Mutex<Vec<(&'static str, Option<String>)>>,
    started_ms: u64,
    /// When somebody asked for the status last.
    asked_ms: AtomicU64,
    /// The log had to be trimmed before the backups had it.
    trimmed_ahead: AtomicBool,
    /// Private keys that came with a job, by its number. They are gone when it begins, and never on a disk.
    keys: Mutex<HashMap<u64, Vec<Identity>>>,
}

/// A handle on the service; clones share it.
#[derive(Clone)]
pub struct BackupService(Arc<Inner>);

/// Why something that was asked for is not done.
#[derive(Debug)]
pub enum ServiceError {
    /// There is no target of this name.
    NoTarget(String),
    /// Too many jobs wait.
    Busy,
    /// There is no such job, or it has ended.
    NoJob,
    /// There is no report of a drill of this name.
    NoDrill(String),
    /// The repository or the target refused.
    Backup(BackupError),
    /// A target was tried out and does not do what backups need.
    Unfit(Finding),
    /// It would put a backup at risk, or does not apply.
    Refused {
        /// Stable, for programs.
        code: &'static str,
        /// For people.
        text: String,
    },
    /// The state cannot be read.
    State(ViewError),
    /// The work ended unexpectedly.
    Broken(String),
}

impl ServiceError {
    /// Stable, for programs.
    #[must_use]
    pub fn code(&self) -> &'static str {
        match self {
            Self::NoTarget(_) => "backup_target_not_found",
            Self::Busy => "backup_busy",
            Self::NoJob => "backup_job_not_found",
            Self::NoDrill(_) => "backup_drill_not_found",
            Self::Backup(error) => error.code(),
            // What was tried has a short word; what the target said has a code of its own.
            Self::Unfit(found) if found.code.starts_with("target_") => found.code,
            Self::Unfit(_) => "target_unfit",
            Self::Refused { code, .. } => code,
            Self::State(_) | Self::Broken(_) => "internal",
        }
    }
}

impl std::fmt::Display for ServiceError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::NoTarget(name) => write!(f, "there is no backup target {name:?}"),
            Self::Busy => f.write_str("too many backup jobs are queued"),
            Self::NoJob => f.write_str("there is no such job, or it has ended"),
            Self::NoDrill(name) => write!(f, "there is no drill report {name:?} on this target"),
            Self::Backup(error) => error.fmt(f),
            Self::Unfit(found) => f.write_str(&found.text),
            Self::State(error) => error.fmt(f),
            Self::Broken(text) | Self::Refused { text, .. } => f.write_str(text),
        }
    }
}

impl std::error::Error for ServiceError {}

impl BackupService {
    /// Reads what is remembered of earlier jobs. Nothing is begun before [`run`](Self::run).
    ///
    /// # Errors
    /// When the folder `backup` cannot be made, or the state cannot be read.
    pub fn open(options: BackupOptions) -> Result<Self, std::io::Error> {
        let dir = options.data.join("backup");
        create_private_dir(&dir)?;
        drills::sweep(&options.data);
        let board = Board::open(&dir.join("jobs.json"), options.member);
        let told = board.clone();
        options.pair.tell_jobs(Box::new(move || told.list().into_iter().map(others::tell).collect()));
        let lists = retention_lists::Lists::new(&options.node, &options.data).map_err(std::io::Error::other)?;
        Ok(Self(Arc::new(Inner {
            options,
            board,
            lists,
            held: Mutex::default(),
            duty: Mutex::new(Duty::Elsewhere("the pair's state is not known yet")),
            told: Mutex::default(),
            started_ms: now_ms(),
            asked_ms: AtomicU64::new(0),
            trimmed_ahead: AtomicBool::new(false),
            keys: Mutex::default(),
        })))
    }

    /// The settings as they are now; those of a fresh installation when nobody has changed them.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn settings(&self) -> Result<Backups, ViewError> {
        let row = self.0.options.node.projection().row::<Backups>(Key::Backups)?;
        Ok(row.map_or_else(defaults, |row| (*row).clone()))
    }

    /// Gives settings that name a target the key that backups are signed with, unless they have one.
    ///
    /// # Errors
    /// [`ServiceError::Broken`] when the system has no randomness to give.
    pub fn ensure_signing_key(settings: &mut Backups) -> Result<(), ServiceError> {
        if settings.signing_key.is_none() && !settings.targets.is_empty() {
            let signer = Signer::generate().map_err(|error| ServiceError::Broken(error.to_string()))?;
            settings.signing_key = Some(rows::Secret { bytes: signer.pkcs8().to_vec().into() });
        }
        Ok(())
    }

    fn organisation(&self) -> Result<Arc<rows::Settings>, ViewError> {
        let row = self.0.options.node.projection().row::<rows::Settings>(Key::Settings)?;
        Ok(row.unwrap_or_else(|| Arc::new(rows::Settings { time_zone: "UTC".to_owned(), ..rows::Settings::default() })))
    }

    /// Up to which record every enabled target has a backup, as far as this node has seen; `None` when there is no target.
    #[must_use]
    pub fn shipped_index(&self) -> Option<u64> {
        // A state that cannot be read stops the node; until then nothing is given away.
        let Ok(settings) = self.settings() else { return Some(0) };
        let held = self.0.held.lock();
        let of = |target: &BackupTarget| {
            let look = held.get(&target.name).and_then(|held| held.look.as_ref());
            look.and_then(|look| look.backups.last()).map_or(0, |newest| newest.index)
        };
        settings.targets.iter().filter(|target| target.enabled).map(of).min().filter(|_| !self.is_rehearsal())
    }

    /// Notes that the log had to be trimmed before the backups had it, or that this is over.
    pub fn set_log_trimmed_ahead(&self, ahead: bool) {
        self.0.trimmed_ahead.store(ahead, Ordering::Relaxed);
    }

    /// The fingerprint of the key that signs; `None` before the first settings with a target.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn signer(&self) -> Result<Option<String>, ViewError> {
        Ok(status::signer(&self.settings()?))
    }

    /// The time zone of schedules.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn time_zone(&self) -> Result<String, ViewError> {
        Ok(self.organisation()?.time_zone.clone())
    }

    /// A target by name.
    ///
    /// # Errors
    /// [`ServiceError::NoTarget`].
    pub fn target(&self, name: &str) -> Result<BackupTarget, ServiceError> {
        let settings = self.settings().map_err(ServiceError::State)?;
        let found = settings.targets.into_iter().find(|target| target.name == name);
        found.ok_or_else(|| ServiceError::NoTarget(name.to_owned()))
    }

    /// Begins a job that somebody asked for, on this node.
    ///
    /// # Errors
    /// [`ServiceError::NoTarget`], [`ServiceError::Busy`].
    pub fn start(
        &self,
        work: JobKind,
        (target, cause): (&str, &str),
        keys: Vec<Identity>,
    ) -> Result<Job, ServiceError> {
        let target = self.target(target)?;
        if !matches!(work, JobKind::Verify { .. }) {
            self.require_no_rehearsal()?;
        }
        // Held until the keys are there: the job may begin at once.
        let mut given = self.0.keys.lock();
        let job = self.0.board.add(work, (&target.name, cause), now_ms()).map_err(|_| ServiceError::Busy)?;
        if !keys.is_empty() {
            given.insert(job.id, keys);
        }
        Ok(job)
    }

    /// All jobs of this node, the newest first.
    #[must_use]
    pub fn jobs(&self) -> Vec<Job> {
        self.0.board.list()
    }

    /// One job.
    ///
    /// # Errors
    /// [`ServiceError::NoJob`].
    pub fn job(&self, id: u64) -> Result<Job, ServiceError> {
        self.0.board.one(id).ok_or(ServiceError::NoJob)
    }

    /// Stops a job.
    ///
    /// # Errors
    /// [`ServiceError::NoJob`].
    pub fn cancel(&self, id: u64) -> Result<Job, ServiceError> {
        self.0.board.cancel(id, now_ms()).map_err(|_| ServiceError::NoJob)?;
        self.0.keys.lock().remove(&id);
        self.job(id)
    }

    /// Does something with the repository on a target, on a thread that may block.
    async fn with_repository<T: Send + 'static>(
        &self,
        target: &str,
        work: impl FnOnce(&Repository) -> Result<T, BackupError> + Send + 'static,
    ) -> Result<T, ServiceError> {
        let (target, data) = (self.target(target)?, self.0.options.data.clone());
        let done = tokio::task::spawn_blocking(move || {
            let repository = look::open(&target, &data, &CancellationToken::new())?;
            work(&repository)
        });
        done.await.map_err(|error| ServiceError::Broken(error.to_string()))?.map_err(ServiceError::Backup)
    }

    /// The same with a survey of the repository. It does not wait for a job that runs there.
    async fn with_survey<T: Send + 'static>(
        &self,
        target: &str,
        work: impl FnOnce(&Repository, &Survey) -> Result<T, ServiceError> + Send + 'static,
    ) -> Result<T, ServiceError> {
        let (service, name, memory) = (self.clone(), target.to_owned(), self.memory(target).fork());
        self.with_repository(target, move |repository| {
            let contents = repository.clone().with_memory(memory).contents(None)?;
            Ok(work(repository, &service.survey(&name, contents)?))
        })
        .await?
    }

    fn memory(&self, target: &str) -> Memory {
        self.0.held.lock().get(target).map(|held| held.memory.clone()).unwrap_or_default()
    }

    /// The backups on a target, the oldest first, also those that are not to be believed.
    ///
    /// # Errors
    /// [`ServiceError`].
    pub async fn list(&self, target: &str) -> Result<Vec<Seen>, ServiceError> {
        Ok(self.list_with_histories(target).await?.0)
    }

    /// The same with the histories that they form.
    ///
    /// # Errors
    /// [`ServiceError`].
    pub async fn list_with_histories(&self, target: &str) -> Result<(Vec<Seen>, Vec<HistorySummary>), ServiceError> {
        let settings = self.target(target)?;
        self.with_survey(target, move |_, survey| Ok((look::seen(survey, &settings), HistorySummary::surveyed(survey))))
            .await
    }

    /// The drills whose reports lie on a target, the newest first.
    ///
    /// # Errors
    /// [`ServiceError`].
    pub async fn drills(&self, target: &str) -> Result<Vec<SeenDrill>, ServiceError> {
        let signers = status::signer(&self.settings().map_err(ServiceError::State)?).into_iter().collect();
        let look = move |repository: &Repository| {
            Ok(repository.drills(None)?.iter().rev().map(|drill| SeenDrill::new(drill, &signers)).collect())
        };
        self.with_repository(target, look).await
    }

    /// The report of a drill, byte for byte as it lies on the target.
    ///
    /// # Errors
    /// [`ServiceError::NoDrill`]; other [`ServiceError`]s.
    pub async fn drill_report(&self, target: &str, name: String) -> Result<Vec<u8>, ServiceError> {
        let wanted = name.clone();
        let read = self.with_repository(target, move |repository| Ok(repository.drill_report(&wanted)?));
        read.await?.ok_or(ServiceError::NoDrill(name))
    }

    /// Pins a backup, or takes the pin away.
    ///
    /// # Errors
    /// [`ServiceError`].
    pub async fn pin(&self, target: &str, (backup, pinned): (String, bool)) -> Result<(), ServiceError> {
        self.require_no_rehearsal()?;
        if !pinned && crate::restore::later::is_pending(&self.0.options.data) {
            let text = "no backup is unpinned until the files of the restore are back".to_owned();
            return Err(ServiceError::Refused { code: "restoring_files", text });
        }
        self.with_survey(target, move |repository, survey| {
            Self::check_pin(survey, &backup, pinned)?;
            if pinned { repository.pin(&backup) } else { repository.unpin(&backup) }.map_err(ServiceError::Backup)
        })
        .await?;
        let (service, target) = (self.clone(), self.target(target)?);
        tokio::task::spawn_blocking(move || service.look(&target));
        Ok(())
    }

    /// Stores, reads, lists and removes a small file on a target, and looks at what holds it: whether backups can be made
    /// there, and what somebody should know of it.
    ///
    /// # Errors
    /// [`ServiceError::Unfit`] when backups cannot be made there; other [`ServiceError`]s.
    pub async fn test(&self, target: &BackupTarget) -> Result<Report, ServiceError> {
        self.require_no_rehearsal()?;
        let (service, target) = (self.clone(), target.clone());
        let tried = tokio::task::spawn_blocking(move || service.try_target(&target));
        tried.await.map_err(|error| ServiceError::Broken(error.to_string()))?
    }

    /// Works until `shutdown`, then stops the jobs that run.
    pub async fn run(self, shutdown: CancellationToken) {
        tokio::join!(shutdown.run_until_cancelled(self.keep_list()), self.keep_ticking(&shutdown));
    }

    /// Has the targets checked more often for a while, because an admin is waiting for news.
    pub fn watch(&self) {
        self.0.asked_ms.store(now_ms(), Ordering::Relaxed);
    }

    async fn keep_ticking(&self, shutdown: &CancellationToken) {
        let mut tick = tokio::time::interval(Duration::from_millis(BACKUP_TICK_MS));
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = shutdown.cancelled() => break,
                _ = tick.tick() => {}
            }
            if let Err(error) = self.tick().await {
                tracing::error!(%error, "the backup settings cannot be read");
            }
        }
        self.0.board.cancel_all();
        let patience = tokio::time::Instant::now() + Duration::from_millis(BACKUP_STOP_MS_MAX);
        while self.0.board.running() > 0 && tokio::time::Instant::now() < patience {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    async fn tick(&self) -> Result<(), ViewError> {
        let now = now_ms();
        let Some(pair) = self.0.options.pair.status().await else { return Ok(()) };
        let duty = match self.0.options.pair.cluster() {
            Some(cluster) if cluster.makes_backups() => Duty::Here("the leader has named this node"),
            Some(_) => Duty::Elsewhere("another node of the cluster makes the backups"),
            None => PairFacts::of(&pair, now).duty(),
        };
        self.take_duty(duty);
        let (settings, organisation) = (self.settings()?, self.organisation()?);
        let (plan, _) = Plan::new(&settings, &organisation.time_zone);
        self.0.held.lock().retain(|name, _| settings.targets.iter().any(|target| target.name == *name));
        self.report_targets();
        self.0.options.pair.track_rollback_doubts(self.targets_to_compare()?).await;
        self.note_lost_history().await?;
        for target in settings.targets.iter().filter(|target| target.enabled) {
            self.look_if_old(target, now);
            if self.is_rehearsal() {
                continue;
            }
            if duty.is_here() || self.stands_in(target, (&plan, now)).await {
                self.begin_for_scrub(&plan, target, now)?;
                self.begin_due(&plan, target, now);
            }
            if duty.is_here() || self.0.options.node.leads() || self.is_list_failing(&target.name) {
                self.store_list_if_changed(target);
            }
        }
        self.list_check()?;
        let taken = self.taken_elsewhere().await;
        while let Some((job, cancel)) = self.0.board.begin(now, &taken) {
            let service = self.clone();
            tokio::task::spawn_blocking(move || service.carry_out(&job, &cancel));
        }
        self.tell_alarms(&settings, now);
        Ok(())
    }

    /// Notes who does the work; what was begun by itself stops where the work goes elsewhere.
    fn take_duty(&self, duty: Duty) {
        let before = std::mem::replace(&mut *self.0.duty.lock(), duty);
        if before.is_here() == duty.is_here() {
            return;
        }
        tracing::info!(here = duty.is_here(), reason = duty.reason(), "backup node changed");
        if !duty.is_here() {
            self.0.board.cancel_automatic();
        }
    }

    fn look_if_old(&self, target: &BackupTarget, now: u64) {
        // Who looks at the status, on either node, should see soon what the other one has stored.
        let watched = now.saturating_sub(self.0.asked_ms.load(Ordering::Relaxed)) < BACKUP_LOOK_SECONDS * 1_000;
        let seconds = if watched { BACKUP_WATCHED_SECONDS } else { BACKUP_LOOK_SECONDS };
        let mut held = self.0.held.lock();
        let entry = held.entry(target.name.clone()).or_default();
        let node = &self.0.options.node;
        let leader_epoch = node.leads().then(|| node.projection().applied().epoch);
        let is_of_another_leader =
            |look: &Arc<Look>| look.error.is_none() && leader_epoch.is_some() && look.leader_epoch != leader_epoch;
        let is_outdated = entry.look.as_ref().map_or(leader_epoch.is_some(), is_of_another_leader);
        let fresh = entry.look.as_ref().is_some_and(|look| look.at_ms <= now && now - look.at_ms < seconds * 1_000);
        let is_busy = self.0.board.is_busy(&target.name);
        if entry.looking || !is_outdated && (fresh && !entry.is_look_due || is_busy) {
            return;
        }
        entry.looking = true;
        entry.is_look_due &= is_busy;
        let (service, target) = (self.clone(), target.clone());
        drop(held);
        if is_busy {
            tokio::spawn(service.look_for_losses(target.name));
        } else {
            tokio::task::spawn_blocking(move || service.look(&target));
        }
    }

    /// Looks at a target, unless a job is at work there.
    fn look(&self, target: &BackupTarget) {
        let lane = self.0.held.lock().get(&target.name).map(|held| held.lane.clone()).unwrap_or_default();
        if let Some(_lane) = lane.try_lock() {
            self.look_in_lane(target);
        }
        if let Some(held) = self.0.held.lock().get_mut(&target.name) {
            held.looking = false;
        }
    }

    /// Does something in a target's lane, and then looks at the target. If a job or the target takes long, both go on in the background, and
    /// this returns [`ServiceError::Busy`].
    async fn look_again(
        &self,
        target: &str,
        first: impl FnOnce(&CancellationToken) -> Result<(), ServiceError> + Send + 'static,
    ) -> Result<(), ServiceError> {
        let (service, target) = (self.clone(), self.target(target)?);
        let looked = tokio::task::spawn_blocking(move || {
            let lane = service.0.held.lock().entry(target.name.clone()).or_default().lane.clone();
            let _lane = lane.lock();
            first(&CancellationToken::new()).map(|()| service.look_in_lane(&target))
        });
        match tokio::time::timeout(Duration::from_millis(BACKUP_LOOK_AGAIN_MS_MAX), looked).await {
            Ok(looked) => looked.map_err(|error| ServiceError::Broken(error.to_string()))?,
            Err(_late) => Err(ServiceError::Busy),
        }
    }

    fn look_in_lane(&self, target: &BackupTarget) {
        let opened = self.open_in_lane(target, &CancellationToken::new());
        self.note_look(target, opened.as_ref().map(|(repository, survey)| (repository, survey)));
    }

    fn note_look(&self, target: &BackupTarget, opened: Result<(&Repository, &Survey), &BackupError>) {
        let look = match opened {
            Ok((repository, survey)) => {
                // Settings that cannot be read stop the node; until then no drill counts.
                let signer = self.signer().ok().flatten();
                let on_data_disk = matches!(&target.place, Some(rows::BackupPlace::Directory(place))
                    if super::target::is_same_disk(place.path.as_ref(), &self.0.options.data));
                let look = Look::of(survey, self.observe(target, repository, survey), signer.as_deref());
                Look { at_ms: now_ms(), on_data_disk, ..look }
            }
            Err(error) => {
                let before = self.0.held.lock().get(&target.name).and_then(|held| held.look.clone());
                Arc::unwrap_or_clone(before.unwrap_or_default()).failed(error, now_ms())
            }
        };
        if let Some(held) = self.0.held.lock().get_mut(&target.name) {
            held.look = Some(Arc::new(look));
        }
    }

    fn scratch(&self, target: &str) -> PathBuf {
        self.0.options.data.join("backup").join("targets").join(target)
    }

    fn begin_due(&self, plan: &Plan, target: &BackupTarget, now: u64) {
        if self.0.board.is_busy(&target.name) {
            return;
        }
        let Some(held) = self.0.held.lock().get(&target.name).cloned() else { return };
        // What is not known yet, or does not answer, waits for the next look.
        if held.look.as_ref().is_none_or(|look| look.error.is_some()) {
            return;
        }
        let Some(due) = plan.due(&target.name, &held.done(now), now) else { return };
        let cause = match due.schedule.as_str() {
            "" => jobs::CONTINUOUS.to_owned(),
            name => format!("{}{name}", jobs::SCHEDULE),
        };
        // Refused only when many wait: then it is due at the next tick as well.
        drop(self.0.board.add(JobKind::Backup { full: due.full }, (&target.name, &cause), now));
    }

    fn carry_out(&self, job: &Job, cancel: &CancellationToken) {
        tracing::info!(job = job.id, target = job.target, cause = job.cause, work = ?job.work, "backup job started");
        let ended = guard(|| self.try_carry_out(job, cancel));
        let ended = ended.unwrap_or_else(|| Ended::failed("internal", PANICKED.to_owned()));
        self.note(job, &ended);
        let (state, quiet) = (ended.state, ended.idle && job.cause == jobs::CONTINUOUS);
        match &ended.outcome.code {
            Some(code) => tracing::warn!(
                job = job.id,
                target = job.target,
                code,
                text = ended.outcome.text,
                "a backup job failed"
            ),
            None => tracing::info!(job = job.id, target = job.target, text = ended.outcome.text, "backup job finished"),
        }
        self.0.board.end(job.id, (state, ended.outcome), (now_ms(), quiet));
    }

    fn try_carry_out(&self, job: &Job, cancel: &CancellationToken) -> Ended {
        let keys = Mutex::new(self.0.keys.lock().remove(&job.id).unwrap_or_default());
        let read = || Ok::<_, ViewError>((self.settings()?, self.organisation()?));
        let (settings, organisation) = match read() {
            Ok(read) => read,
            Err(error) => return Ended::failed("internal", error.to_string()),
        };
        let Some(target) = settings.targets.iter().find(|target| target.name == job.target) else {
            return Ended::failed("backup_target_not_found", "the target was removed".to_owned());
        };
        if matches!(job.work, JobKind::Backup { .. }) && !settings.recipients.is_empty() {
            // A certificate may have been installed on another node a moment ago.
            tokio::runtime::Handle::current().block_on(self.0.options.pair.exchange_reports());
        }
        if matches!(job.work, JobKind::Backup { .. }) {
            // This node may have returned only a moment ago.
            self.0.options.pair.share_findings();
        }
        let lane = self.0.held.lock().entry(target.name.clone()).or_default().lane.clone();
        // A look at a silent target holds the lane for minutes.
        let _lane = loop {
            match lane.try_lock_for(Duration::from_millis(BACKUP_TICK_MS)) {
                Some(held) => break held,
                None if cancel.is_cancelled() => return BackupError::Cancelled.into(),
                None => {}
            }
        };
        let (repository, survey) = match self.open_in_lane(target, cancel) {
            Ok(opened) => opened,
            // Whoever stops a job may do so because its target does not answer.
            Err(_) if cancel.is_cancelled() => return BackupError::Cancelled.into(),
            Err(error) => {
                self.note_look(target, Err(&error));
                return error.into();
            }
        };
        // Before the job changes anything: it may cover up what has vanished.
        self.observe(target, &repository, &survey);
        let work = Work {
            service: self,
            options: &self.0.options,
            settings: &settings,
            target,
            survey: &survey,
            organisation: organisation.organisation.clone(),
            scratch: self.scratch(&target.name),
            keys,
        };
        let tell = |progress| self.0.board.progress(job.id, progress);
        let ended = work.carry_out((job, &repository), (&tell, cancel));
        if matches!(job.work, JobKind::Backup { .. }) && ended.state == JobState::Done {
            self.store_list_now(target, survey.is_unconfirmed().then_some(survey.server.restore), cancel);
            // The run has just read the repository.
            let after = self.survey(&target.name, self.memory(&target.name).latest());
            self.note_look(target, after.as_ref().map(|after| (&repository, after)));
        } else if !cancel.is_cancelled() {
            self.look_in_lane(target);
        }
        ended
    }

    /// What the end of a job means for what is due.
    fn note(&self, job: &Job, ended: &Ended) {
        let now = now_ms();
        let mut prune = false;
        if let Some(held) = self.0.held.lock().get_mut(&job.target) {
            let does_not_fit = held.note_backup(job, ended, now);
            match ended.state {
                // What the retention lets go makes room; the small ones go on.
                JobState::Failed if does_not_fit => {
                    prune = now >= held.pruned_ms + BACKUP_PRUNE_SECONDS * 1_000;
                    if prune {
                        held.pruned_ms = now;
                    }
                }
                // Somebody else stored a backup: not this target's fault, and the next tick looks again.
                JobState::Failed if ended.outcome.code.as_deref() == Some("repository_changed") => {}
                JobState::Failed => {
                    held.failures = held.failures.saturating_add(1);
                    held.failed_ms = now;
                }
                JobState::Done => {
                    held.failures = 0;
                    if ended.idle {
                        held.looked_ms = now;
                    }
                    prune = ended.made
                        && jobs::is_automatic(&job.cause)
                        && now >= held.pruned_ms + BACKUP_PRUNE_SECONDS * 1_000;
                    if prune {
                        held.pruned_ms = now;
                    }
                }
                _ => {}
            }
        }
        if ended.state == JobState::Failed {
            ::metrics::counter!(metrics::BACKUP_FAILURES_TOTAL).increment(1);
        }
        if prune && self.target(&job.target).is_ok_and(|target| !target.append_only) {
            drop(self.0.board.add(JobKind::Prune { dry_run: false }, (&job.target, jobs::RETENTION), now));
        }
    }
}
