//! The import service of a node: one archive, and one job at a time on its own thread.

use std::sync::Arc;

use axum::http::StatusCode;
use holdfast_api::{ApiError, App};
use holdfast_archive::Archive;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::{DiskReserve, DiskState, DiskWatch};
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::ops::job::{self, JobSlot, PANICKED};
use holdfast_base::ops::work::{Work, WorkName, WorkProgress, WorkState, WorkUnit};
use holdfast_core::chat::history;
use holdfast_core::keys::Key;
use holdfast_core::view::View as _;
use holdfast_services::actions::Caller;
use parking_lot::{Mutex, MutexGuard};

use super::run::{self, Input};
use super::target::{Progress, Target, interrupted, refused};
use super::upload::{Folder, IMPORTED, io_failure};
use super::{
    HistoryImportJob, HistoryImportOptions, HistoryImportReport, HistoryImportStatus, HistoryUpload,
    HistoryUploadCreate, ImportPhase, ImportTask, JobState, Result, finish, limits,
};

const JOB_FILE: &str = "job.json";

/// The import service. Clones share it. Its methods block, and must be called on a blocking thread of the runtime.
#[derive(Clone)]
pub struct Imports(Arc<Shared>);

struct Shared {
    app: App,
    folder: Folder,
    disk: DiskWatch,
    state: Mutex<State>,
}

struct State {
    slot: JobSlot<HistoryImportJob>,
    /// Of the running job.
    progress: Option<Arc<Mutex<Progress>>>,
    /// The archive as a dry run has read it, so that the next run need not read it again.
    read: Option<Archive>,
}

impl HistoryImportJob {
    fn fail(&mut self, error: &ApiError) {
        (self.state, self.code, self.detail) =
            (JobState::Failed, Some(error.code().to_owned()), Some(error.detail().to_owned()));
    }
}

impl State {
    fn current_job(&self) -> Option<HistoryImportJob> {
        let job = self.slot.status()?;
        let Some(progress) = self.progress.as_ref().map(|progress| *progress.lock()) else { return Some(job) };
        let Progress { phase, done, total, .. } = progress;
        Some(HistoryImportJob { phase, done: done.min(total), total, seconds_left: progress.seconds_left(), ..job })
    }
}

impl Imports {
    /// Opens what an earlier process left in the data directory.
    #[must_use]
    pub fn open(app: App, data: &std::path::Path, reserve: DiskReserve) -> Self {
        let (folder, disk) = (Folder::new(data), DiskWatch::new(data, reserve));
        folder.clear_scratch();
        let mut job = folder.load::<Option<HistoryImportJob>>(JOB_FILE).flatten();
        if let Some(job) = job.as_mut().filter(|job| job.state == JobState::Running) {
            job.fail(&interrupted());
        }
        let state = Mutex::new(State { slot: JobSlot::ended(job), progress: None, read: None });
        let imports = Self(Arc::new(Shared { app, folder, disk, state }));
        tokio::spawn(imports.0.app.stopping.clone().run_until_cancelled_owned(imports.clone().watch_finish()));
        imports
    }

    async fn watch_finish(self) {
        loop {
            tokio::time::sleep(std::time::Duration::from_secs(limits::FINISH_CHECK_SECONDS)).await;
            let this = self.clone();
            if let Ok(Err(error)) = tokio::task::spawn_blocking(move || this.remove_finished()).await {
                tracing::warn!(code = error.code(), "cannot remove the archive of a finished import");
            }
        }
    }

    /// Deletes the archive of an import that was finished on another node or site.
    fn remove_finished(&self) -> Result<()> {
        let Ok(state) = self.idle() else { return Ok(()) };
        let is_imported = self.0.folder.load(IMPORTED) == Some(true);
        if is_imported && self.0.app.node.projection().get(&Key::ImportSite)?.is_none() {
            self.remove(state)
        } else {
            Ok(())
        }
    }

    fn disk(&self) -> Result<DiskState> {
        self.0.disk.check().map_err(io_failure)
    }

    fn idle(&self) -> Result<MutexGuard<'_, State>> {
        let busy = || ApiError::new(StatusCode::CONFLICT, "import_running", "Another import is running.");
        Some(self.0.state.lock()).filter(|state| !state.slot.is_running()).ok_or_else(busy)
    }

    /// The archive, the latest job, and whether an import waits to be finished.
    pub fn status(&self) -> Result<HistoryImportStatus> {
        self.remove_finished()?;
        let (job, view) = (self.0.state.lock().current_job(), self.0.app.node.projection());
        let is_running = job.as_ref().is_some_and(|job| job.state == JobState::Running);
        let read_only_channels = if is_running { 0 } else { history::importing(view)?.len() as u64 };
        let is_open = read_only_channels > 0 || view.get(&Key::ImportSite)?.is_some();
        let finish_risk = if is_open && !is_running { finish::risk(&self.0.app)? } else { None };
        Ok(HistoryImportStatus { upload: self.0.folder.upload(), job, is_open, finish_risk, read_only_channels })
    }

    /// The latest job for the list of jobs.
    #[must_use]
    pub fn work(&self) -> Option<Work> {
        let job = self
            .0
            .state
            .lock()
            .current_job()
            .filter(|job| job.task != ImportTask::DryRun || job.state == JobState::Running)?;
        let unit = if job.phase == ImportPhase::Reading { WorkUnit::Bytes } else { WorkUnit::Items };
        let state = match job.state {
            JobState::Running => WorkState::Running,
            JobState::Done => WorkState::Done,
            JobState::Failed => WorkState::Failed,
            JobState::Cancelled => WorkState::Cancelled,
        };
        Some(Work {
            about: Some(job.file).filter(|name| !name.is_empty()),
            progress: (state == WorkState::Running).then_some(WorkProgress { done: job.done, total: job.total, unit }),
            started_ms: Some(job.started_ms),
            ended_ms: job.ended_ms,
            outcome: job.detail,
            code: job.code,
            ..Work::new(WorkName::HistoryImport, state)
        })
    }

    /// Starts the upload of an archive, or finds the same one to resume.
    pub fn begin_upload(&self, request: &HistoryUploadCreate) -> Result<HistoryUpload> {
        history::check_ready(self.0.app.node.projection())?;
        if [&request.name, &request.fingerprint].iter().any(|text| text.chars().count() > limits::NAME_CHARS_MAX) {
            return Err(ApiError::invalid_body(format!(
                "name and fingerprint take at most {} characters",
                limits::NAME_CHARS_MAX
            )));
        }
        let (mut state, folder) = (self.idle()?, &self.0.folder);
        if folder.upload().is_none() || folder.request().as_ref() != Some(request) {
            folder.begin(request, self.disk()?)?;
            (state.slot, state.read) = (JobSlot::default(), None);
            self.save(&state);
        }
        folder.upload().ok_or_else(|| ApiError::internal("the upload cannot be read"))
    }

    /// Appends a part to the upload.
    pub fn append(&self, id: &str, offset: u64, part: &[u8]) -> Result<HistoryUpload> {
        let _state = self.idle()?;
        self.0.folder.append(id, offset, part, self.disk()?)
    }

    /// Deletes the archive and its report. What was imported stays.
    pub fn remove_upload(&self) -> Result<()> {
        self.remove(self.idle()?)
    }

    fn remove(&self, mut state: MutexGuard<'_, State>) -> Result<()> {
        (state.slot, state.read) = (JobSlot::default(), None);
        self.0.folder.remove()?;
        self.save(&state);
        Ok(())
    }

    /// Starts a dry run or an import.
    pub fn start(&self, caller: Caller, options: HistoryImportOptions) -> Result<()> {
        history::check_ready(self.0.app.node.projection())?;
        let state = self.idle()?;
        let upload = self.0.folder.find(&options.upload)?;
        if upload.received < upload.bytes {
            return Err(ApiError::new(
                StatusCode::CONFLICT,
                "import_upload_incomplete",
                "The archive is not completely uploaded.",
            ));
        }
        let task = if options.dry_run { ImportTask::DryRun } else { ImportTask::Import };
        self.spawn(state, caller, task, upload.name, options)
    }

    /// Starts the job that opens the imported conversations and deletes the archive. `force` accepts its risk.
    pub fn finish(&self, caller: Caller, force: bool) -> Result<()> {
        let (status, state) = (self.status()?, self.idle()?);
        if !status.is_open {
            return Err(ApiError::new(StatusCode::CONFLICT, "import_not_open", "No import waits to be finished."));
        }
        if let Some(risk) = finish::risk(&self.0.app)?.filter(|_| !force) {
            return Err(risk.error());
        }
        self.spawn(state, caller, ImportTask::Finish, String::new(), HistoryImportOptions::default())
    }

    /// Stops the running job after its current batch.
    pub fn cancel(&self) -> Result<()> {
        let state = self.0.state.lock();
        let none = || ApiError::new(StatusCode::NOT_FOUND, "not_found", "No import is running.");
        state.slot.is_running().then(|| state.slot.cancel()).ok_or_else(none)
    }

    fn save(&self, state: &State) {
        if let Err(error) = self.0.folder.save(JOB_FILE, &state.slot.status()) {
            tracing::warn!(%error, "cannot save the status of the import");
        }
    }

    fn spawn(
        &self,
        mut state: MutexGuard<'_, State>,
        caller: Caller,
        task: ImportTask,
        file: String,
        options: HistoryImportOptions,
    ) -> Result<()> {
        let phase = if task == ImportTask::Finish { ImportPhase::Finishing } else { ImportPhase::Reading };
        let target = Target {
            app: self.0.app.clone(),
            caller,
            runtime: tokio::runtime::Handle::current(),
            cancel: self.0.app.stopping.child_token(),
            progress: Arc::new(Mutex::new(Progress::new(phase, 0))),
            zone: String::new(),
            is_dry: false,
        };
        let (done, total, seconds_left, ended_ms, code, detail, report) = Default::default();
        let started_ms = now_ms();
        let job = HistoryImportJob {
            task,
            state: JobState::Running,
            file,
            options,
            phase,
            done,
            total,
            seconds_left,
            started_ms,
            ended_ms,
            code,
            detail,
            report,
        };
        let (runner, ender) = ((self.clone(), target.clone(), job.clone()), (self.clone(), target.clone()));
        let end = move |outcome: Option<_>| {
            ender.0.end(&ender.1, outcome.unwrap_or_else(|| Err(ApiError::internal(PANICKED))))
        };
        job::spawn("import", limits::NICE, move || runner.0.execute(&runner.1, &runner.2), end)
            .map_err(ApiError::internal)?;
        (state.slot, state.progress) = (JobSlot::running(job, target.cancel), Some(target.progress));
        self.save(&state);
        Ok(())
    }

    fn execute(&self, target: &Target, job: &HistoryImportJob) -> Result<Option<HistoryImportReport>> {
        let read = self.0.state.lock().read.take();
        // The last commands of an interrupted run must be in the state.
        target.runtime.block_on(target.app.node.barrier())?;
        if job.task == ImportTask::Finish {
            finish::finish(target)?;
            return self.0.folder.remove().map(|()| None);
        }
        let (archive, path) = (read.map_or_else(|| self.read(target), Ok)?, self.0.folder.archive());
        let on_begin = &|| self.0.folder.save(IMPORTED, &true).map_err(io_failure);
        let report = run::run(
            target,
            Input {
                archive: &archive,
                path: &path,
                name: &job.file,
                options: &job.options,
                disk: self.disk()?,
                on_begin,
            },
        );
        if report.as_ref().map_or(job.options.dry_run, |report| report.is_preview) {
            self.0.state.lock().read = Some(archive);
        }
        report.map(Some)
    }

    fn read(&self, target: &Target) -> Result<Archive> {
        let (folder, mut stopped) = (&self.0.folder, Ok(()));
        folder.clear_scratch();
        create_private_dir(&folder.scratch()).map_err(io_failure)?;
        let archive = Archive::read(&folder.archive(), &folder.scratch(), &mut |done, total| {
            let mut progress = target.progress.lock();
            (progress.done, progress.total) = (done, total);
            drop(progress);
            // Sorting must not take the reserve from the chat.
            let is_full = !target.app.node.accepting();
            stopped = if is_full { Err(io_failure(std::io::ErrorKind::StorageFull.into())) } else { target.advance(0) };
            stopped.is_ok()
        });
        stopped.and(archive.map_err(refused))
    }

    fn end(&self, target: &Target, outcome: Result<Option<HistoryImportReport>>) {
        let mut state = self.0.state.lock();
        let Some(mut job) = state.current_job() else { return };
        (job.state, job.seconds_left, job.ended_ms) = (JobState::Done, None, Some(now_ms()));
        match outcome {
            Ok(report) => {
                if let Some(error) =
                    report.as_ref().and_then(HistoryImportReport::obstacle).filter(|_| job.task == ImportTask::Import)
                {
                    job.fail(&error);
                }
                job.report = report;
            }
            Err(_) if target.cancel.is_cancelled() && !self.0.app.stopping.is_cancelled() => {
                job.state = JobState::Cancelled
            }
            Err(error) => {
                tracing::warn!(code = error.code(), "the import of history stopped");
                job.fail(&error);
            }
        }
        if state.read.is_none() {
            self.0.folder.clear_scratch();
        }
        state.progress = None;
        state.slot.end(|status| *status = job);
        self.save(&state);
    }
}
