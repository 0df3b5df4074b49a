//! The import as a background job. It hashes passwords on one low-priority thread and creates the accounts in small batches, so that
//! neither sign-ins nor messages wait for it.
//!
//! Generated passwords exist only in this process's memory, for the admin who started the job, until that admin has saved them. They
//! must never reach a disk or a log. If the process ends first, the import is repeated with `existing: "new_password"`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::job::{JobSlot, PANICKED, guard_async};
use holdfast_base::ops::work::{Work, WorkName, WorkProgress, WorkState, WorkUnit};
use holdfast_core::command::{Command, SetPassword};
use holdfast_core::ids::UserId;
use holdfast_core::rows::Role;
use holdfast_services::actions::Caller;
use holdfast_services::actions::import::{Listed, Person};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::{Hashed, Import, ImportReport, initial_passwords, role_of};
use crate::limits;

/// The state of an import job.
#[derive(Clone, Serialize, ToSchema)]
pub(crate) struct ImportJob {
    /// `running`, `done`, `failed` or `cancelled`.
    #[schema(inline)]
    state: WorkState,
    /// The file's name.
    file: String,
    /// People who have been processed.
    done: u64,
    /// People who are to get an account or a new password.
    total: u64,
    /// When it started, in Unix milliseconds.
    started_ms: u64,
    /// When it ended.
    #[schema(required = true)]
    ended_ms: Option<u64>,
    /// The error code, if it failed.
    #[schema(required = true)]
    code: Option<String>,
    /// Its result can be fetched.
    has_result: bool,
}

struct Job {
    status: ImportJob,
    /// The role with which it was started. The passwords of admins must not go to somebody who is no longer an owner.
    role: Role,
    created: u64,
    result: Option<ImportReport>,
}

impl Job {
    fn forget_result(&mut self) {
        (self.result, self.status.has_result) = (None, false);
    }
}

/// The jobs of one node, as they concern one admin.
#[derive(Serialize, Deserialize)]
pub(crate) struct JobSummary {
    /// When the admin's latest job started, in Unix milliseconds.
    pub(super) started_ms: Option<u64>,
    /// A job of any admin is running.
    pub(crate) is_running: bool,
    has_unsaved_passwords: bool,
}

impl JobSummary {
    fn of(jobs: &BTreeMap<UserId, JobSlot<Job>>, user: UserId, role: Role) -> Self {
        let own = jobs.get(&user);
        let has_passwords = |job: &Job| job.role <= role && job.result.iter().any(ImportReport::has_passwords);
        Self {
            started_ms: own.and_then(|slot| slot.read(|job| job.status.started_ms)),
            is_running: jobs.values().any(JobSlot::is_running),
            has_unsaved_passwords: own.and_then(|slot| slot.read(has_passwords)).unwrap_or(false),
        }
    }

    /// Refuses if these jobs stand in the way of a new one.
    pub(crate) fn admit_new(&self) -> Result<(), ApiError> {
        if self.is_running {
            return Err(ApiError::new(StatusCode::CONFLICT, "import_running", "Another import is running."));
        }
        if self.has_unsaved_passwords {
            let title = "The initial passwords of your last import have not been saved.";
            return Err(ApiError::new(StatusCode::CONFLICT, "import_passwords_unsaved", title)
                .with_hint("open the import page, or run `holdfast user import --result`"));
        }
        Ok(())
    }
}

/// The latest import of each admin on this node. One runs at a time. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct ImportJobs(Arc<Mutex<BTreeMap<UserId, JobSlot<Job>>>>);

impl ImportJobs {
    /// Starts the import of a list without problems.
    pub(crate) fn start(&self, app: &App, import: Import, listed: Listed) -> Result<(), ApiError> {
        let (user, role) = (import.caller.user(), role_of(app, import.caller)?);
        let result = Some(ImportReport::empty(&listed));
        let people: Vec<Person> = listed.people.into_iter().filter(|one| !one.exists || one.new_password).collect();
        let passwords = initial_passwords(app, &people)?;
        let mut jobs = self.0.lock();
        JobSummary::of(&jobs, user, role).admit_new()?;
        let status = ImportJob {
            state: WorkState::Running,
            file: import.file.clone(),
            done: 0,
            total: people.len() as u64,
            started_ms: now_ms(),
            ended_ms: None,
            code: None,
            has_result: false,
        };
        let cancel = app.stopping.child_token();
        let slot = JobSlot::running(Job { status, role, created: 0, result }, cancel.clone());
        jobs.insert(user, slot.clone());
        tokio::spawn(Run { app: app.clone(), slot, import, people, passwords, cancel }.run());
        Ok(())
    }

    /// This node's jobs, as they concern an admin with this role.
    pub(super) fn summary(&self, user: UserId, role: Role) -> JobSummary {
        JobSummary::of(&self.0.lock(), user, role)
    }

    /// The caller's latest import.
    pub(crate) fn status(&self, caller: Caller) -> Option<ImportJob> {
        self.0.lock().get(&caller.user())?.read(|job| job.status.clone())
    }

    /// Stops the running import after its current batch; `false` if none runs.
    pub(crate) fn cancel(&self) -> bool {
        self.0.lock().values().find(|slot| slot.is_running()).map(JobSlot::cancel).is_some()
    }

    /// The result of the caller's latest import, once it has ended.
    pub(crate) fn result(&self, app: &App, caller: Caller) -> Result<ImportReport, ApiError> {
        let role = role_of(app, caller)?;
        let result = |job: &Job| job.result.clone().filter(|_| job.role <= role);
        self.with_result(caller)
            .and_then(|slot| slot.read(result))
            .ok_or_else(ApiError::not_found)?
            .ok_or_else(ApiError::forbidden)
    }

    fn with_result(&self, caller: Caller) -> Option<JobSlot<Job>> {
        self.0.lock().get(&caller.user()).filter(|slot| slot.read(|job| job.status.has_result) == Some(true)).cloned()
    }

    /// Discards that result; `false` if there is none.
    pub(crate) fn forget_result(&self, caller: Caller) -> bool {
        self.with_result(caller).map(|slot| slot.update(Job::forget_result)).is_some()
    }

    /// The imports for the list of jobs.
    pub(crate) fn work(&self) -> Vec<Work> {
        let work = |user: &UserId, job: &Job| {
            let (status, is_running) = (&job.status, job.status.state == WorkState::Running);
            Work {
                id: format!("{}-{user}", WorkName::PeopleImport.code()),
                about: Some(status.file.clone()),
                progress: is_running.then_some(WorkProgress {
                    done: status.done,
                    total: status.total,
                    unit: WorkUnit::Items,
                }),
                started_ms: Some(status.started_ms),
                ended_ms: status.ended_ms,
                outcome: (!is_running).then(|| format!("accounts created: {}", job.created)),
                value: (!is_running).then_some(job.created),
                code: status.code.clone(),
                cancellable: is_running,
                ..Work::new(WorkName::PeopleImport, status.state)
            }
        };
        self.0.lock().iter().filter_map(|(user, slot)| slot.read(|job| work(user, job))).collect()
    }
}

/// A running import.
struct Run {
    app: App,
    slot: JobSlot<Job>,
    import: Import,
    people: Vec<Person>,
    /// In the order of `people`.
    passwords: Vec<String>,
    cancel: CancellationToken,
}

impl Run {
    async fn run(self) {
        let outcome = guard_async(self.import_all()).await.unwrap_or_else(|| Err(ApiError::internal(PANICKED)));
        if let Err(error) = &outcome {
            tracing::error!(code = error.code(), detail = error.detail(), "the import of people failed");
        }
        let Self { app, slot, people, passwords, .. } = self;
        drop((people, passwords));
        slot.end(|Job { status, .. }| {
            status.code = outcome.as_ref().err().map(|error| error.code().to_owned());
            (status.state, status.ended_ms, status.has_result) =
                (outcome.unwrap_or(WorkState::Failed), Some(now_ms()), true);
        });
        let kept = tokio::time::sleep(Duration::from_secs(limits::IMPORT_RESULT_KEPT_SECONDS));
        app.stopping.run_until_cancelled(kept).await;
        slot.update(Job::forget_result);
    }

    async fn import_all(&self) -> Result<WorkState, ApiError> {
        let mut hashes = self.app.passwords.hash_in_background(self.passwords.clone())?;
        let (mut batch, mut since) = (Vec::new(), Instant::now());
        for at in 0..self.people.len() {
            let hash = tokio::select! {
                biased;
                () = self.cancel.cancelled() => return Ok(WorkState::Cancelled),
                hash = hashes.recv() => hash.ok_or_else(|| ApiError::internal("password hashing stopped"))??,
            };
            batch.push((at, hash));
            let is_due = since.elapsed() >= Duration::from_millis(limits::IMPORT_BATCH_MS_MAX);
            if is_due || batch.len() >= limits::IMPORT_BATCH_PEOPLE_MAX || at + 1 == self.people.len() {
                self.store_with_retries(&mut batch).await?;
                self.slot.update(|job| job.status.done = at as u64 + 1);
                since = Instant::now();
            }
        }
        Ok(WorkState::Done)
    }

    /// Waits while the server is busy or the admin's rate limit is reached; neither has logged anything.
    async fn store_with_retries(&self, batch: &mut Vec<(usize, String)>) -> Result<(), ApiError> {
        loop {
            let error = match self.store(batch).await {
                Err(error) if matches!(error.code(), "busy" | "rate_limited") => error,
                outcome => return outcome,
            };
            let pause = tokio::time::sleep(Duration::from_secs(error.retry_after_seconds().unwrap_or(1)));
            self.cancel.run_until_cancelled(pause).await.ok_or(error)?;
        }
    }

    /// Stores a batch of password hashes, by their place in `people`, and removes what is done from it.
    async fn store(&self, batch: &mut Vec<(usize, String)>) -> Result<(), ApiError> {
        let view = self.app.node.projection();
        while let Some(place) = batch.iter().position(|(at, _)| self.people[*at].exists) {
            let (at, hash) = &batch[place];
            // The person may have chosen a password since the preview.
            let user = self.app.names.find(view, &self.people[*at].username)?.filter(|user| user.must_change_password);
            if let Some(user) = user {
                let set =
                    SetPassword { user: user.id, password_hash: hash.clone(), must_change: true, ..Default::default() };
                self.app.act(self.import.caller, Command::SetPassword(set)).await?;
                self.record(*at);
            }
            batch.remove(place);
        }
        let hashed = |(at, hash): &(usize, String)| Hashed { person: &self.people[*at], password_hash: hash.clone() };
        let people: Vec<Hashed<'_>> = batch.iter().map(hashed).collect();
        if !people.is_empty() {
            self.import.create(&self.app, &people).await?;
        }
        batch.drain(..).for_each(|(at, _)| self.record(at));
        Ok(())
    }

    fn record(&self, at: usize) {
        self.slot.update(|job| {
            if let Some(result) = &mut job.result {
                result.add(&self.people[at], &self.passwords[at]);
                job.created = result.created;
            }
        });
    }
}
