//! Starts, finds, serves and deletes exports.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::Response;
use data_encoding::HEXLOWER;
use futures_util::{StreamExt as _, stream};
use holdfast_api::serve_file::{Served, serve_range};
use holdfast_api::{ApiError, App};
use holdfast_base::blobs::BlobHash;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::job::JobSlot;
use holdfast_base::ops::work::Work;
use holdfast_base::rate_limit::Buckets;
use holdfast_core::compliance::commands::{Action, ExportNote, ExportScope};
use holdfast_core::compliance::exports;
use holdfast_core::compliance::row::ExportKey;
use holdfast_core::ids::UserId;
use holdfast_core::rows::Secret;
use holdfast_services::actions::Caller;
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::job::{Job, random_bytes};
use super::nodes::Operation;
use super::{ExportJob, ExportState};
use crate::limits::{EXPORT_COUNTED_PEOPLE_MAX, EXPORT_KEEP_MS, EXPORT_OWN_PER_DAY_MAX, EXPORT_PIECE_BYTES};

/// The exports of this node. Clones share them.
#[derive(Clone)]
pub struct Exports(pub(super) Arc<Shared>);

pub(super) struct Shared {
    pub(super) jobs: Mutex<BTreeMap<UserId, Arc<Job>>>,
    own_starts: Mutex<Buckets<UserId>>,
    /// Two queues, so that users and admins never wait for each other.
    own_queue: Semaphore,
    admin_queue: Semaphore,
}

impl Default for Exports {
    fn default() -> Self {
        let rate = (EXPORT_OWN_PER_DAY_MAX, 24 * 3_600_000 / u64::from(EXPORT_OWN_PER_DAY_MAX));
        Self(Arc::new(Shared {
            jobs: Mutex::default(),
            own_starts: Mutex::new(Buckets::new(rate, EXPORT_COUNTED_PEOPLE_MAX)),
            own_queue: Semaphore::new(1),
            admin_queue: Semaphore::new(1),
        }))
    }
}

impl Exports {
    /// Starts an export, which replaces the caller's finished one.
    pub async fn start(
        &self,
        app: &App,
        disk: &Arc<DiskWatch>,
        caller: Caller,
        scope: ExportScope,
        approval: Option<u64>,
    ) -> Result<ExportJob, ApiError> {
        let previous = self.find(app, caller.user()).await;
        self.admit(caller.user(), scope, previous.as_ref().map(|(_, job)| job))?;
        let status = ExportJob {
            id: HEXLOWER.encode(&random_bytes::<16>()?),
            scope,
            approval_id: approval.map(|id| id.to_string()),
            started_ms: now_ms(),
            ..ExportJob::default()
        };
        let seed = Secret { bytes: random_bytes::<32>()?.to_vec().into() };
        let key = exports::key(app.node.projection())?.is_none().then_some(ExportKey { seed });
        app.act(caller, Action::StartExport(ExportNote { key, ..status.note() }).into()).await?;
        if let Some((node, _)) = previous {
            self.ask(app, node, caller.user(), Operation::Delete).await?;
        }
        let cancel = app.stopping.child_token();
        let slot = JobSlot::running(status.clone(), cancel.clone());
        let job = Arc::new(Job { caller, slot, cancel, file: OnceLock::new() });
        if let Some(concurrent) = self.0.jobs.lock().insert(caller.user(), Arc::clone(&job)) {
            concurrent.cancel.cancel();
        }
        tokio::spawn(self.clone().run_and_expire(app.clone(), Arc::clone(disk), job));
        Ok(status)
    }

    fn admit(&self, user: UserId, scope: ExportScope, previous: Option<&ExportJob>) -> Result<(), ApiError> {
        // An approved result cannot be made again, so only an explicit request deletes it.
        if previous
            .is_some_and(|job| job.ended_ms.is_none() || job.state == ExportState::Done && job.approval_id.is_some())
        {
            let title = "Wait for your current export, or delete it first.";
            return Err(ApiError::new(StatusCode::CONFLICT, "export_exists", title));
        }
        if scope == ExportScope::Own {
            let mut starts = self.0.own_starts.lock();
            if let Some(wait_ms) = starts.wait(&user, now_ms()) {
                let title = "You have started too many exports today.";
                return Err(ApiError::new(StatusCode::TOO_MANY_REQUESTS, "too_many_exports", title)
                    .with_retry(wait_ms.div_ceil(1_000)));
            }
            starts.take(user, now_ms());
        }
        Ok(())
    }

    async fn run_and_expire(self, app: App, disk: Arc<DiskWatch>, job: Arc<Job>) {
        let queue = if job.status().scope == ExportScope::Own { &self.0.own_queue } else { &self.0.admin_queue };
        job.run(app, disk, queue).await;
        job.cancel.run_until_cancelled(tokio::time::sleep(Duration::from_millis(EXPORT_KEEP_MS))).await;
        self.0.jobs.lock().retain(|_, other| !Arc::ptr_eq(other, &job));
        // Freeing a large file takes a while.
        tokio::task::spawn_blocking(move || drop(job));
    }

    /// A person's export, on whichever node it is.
    pub async fn status(&self, app: &App, user: UserId) -> Option<ExportJob> {
        self.find(app, user).await.map(|(_, job)| job)
    }

    /// Cancels a person's export, or deletes its result.
    pub async fn delete(&self, app: &App, user: UserId) -> Result<(), ApiError> {
        let (node, _) = self.find(app, user).await.ok_or_else(ApiError::not_found)?;
        self.ask(app, node, user, Operation::Delete).await.map(drop)
    }

    /// Serves the caller's export, after the log has checked the caller's rights again and recorded the download.
    pub async fn download(
        &self,
        app: &App,
        caller: Caller,
        id: String,
        headers: &HeaderMap,
    ) -> Result<Response, ApiError> {
        let found = self.find(app, caller.user()).await.filter(|(_, job)| job.id == id);
        let (node, job) = found.ok_or_else(ApiError::not_found)?;
        let name = &job.result.as_ref().ok_or_else(ApiError::not_found)?.file_name;
        app.act(caller, Action::DownloadExport(job.note()).into()).await?;
        let media_type =
            if job.scope == ExportScope::Discovery { "application/octet-stream" } else { "application/zip" };
        let served = Served { hash: BlobHash::of(id.as_bytes()), name, media_type, download: true };
        let (exports, app) = (self.clone(), app.clone());
        let mut response = serve_range(&served, job.bytes, headers, move |first, count| {
            let end = first + count;
            Body::from_stream(stream::iter((first..end).step_by(EXPORT_PIECE_BYTES)).then(move |offset| {
                let (exports, app, read) =
                    (exports.clone(), app.clone(), Operation::Read { id: id.clone(), offset, end });
                async move {
                    let piece = exports.ask(&app, node, caller.user(), read).await;
                    piece.map_err(|error| std::io::Error::other(error.code().to_owned()))
                }
            }))
        });
        response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        Ok(response)
    }

    /// This node's exports, for the list of background jobs.
    #[must_use]
    pub fn work(&self) -> Vec<Work> {
        self.0.jobs.lock().values().map(|job| job.work()).collect()
    }
}
