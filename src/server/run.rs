//! The life of an open server: it serves until it is told to stop, then ends in order.

use std::time::Duration;

use futures_util::FutureExt as _;
use holdfast_admin::maintenance::file_check::FileCheckParts;
use holdfast_admin::{AdminState, Routers, routers};
use holdfast_api::{answer_questions, audit_notes};
use holdfast_backup::restore::later::FetcherParts;
use holdfast_base::ops::durable_file::write_private;
use holdfast_services::realtime::CloseReason;
use holdfast_store::node::Role;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::listener::Listener;
use super::pair::hand_over;
use super::tasks::{Background, spawn_vital};
use super::{Ended, Service, ServiceError, addresses, failed, tunnels};
use crate::limits;

impl Service {
    /// Serves until `shutdown`, then ends in order: no new connections, sessions told to reconnect, everything logged
    /// and checkpointed.
    ///
    /// # Errors
    /// [`ServiceError`] when the address cannot be written to the data directory.
    pub(crate) async fn run(self, shutdown: CancellationToken) -> Result<Ended, ServiceError> {
        let address = self.data.join("run").join("address");
        write_private(&address, format!("{}\n", self.app.reach.local()).as_bytes()).map_err(failed)?;
        let urls = addresses::write(&self.app);
        let stop_listening = CancellationToken::new();
        let Routers { public, socket, peer } = routers(&self.app, &crate::web::client());
        let answering =
            spawn_vital(&self.app, "peer_requests", answer_questions(peer, self.app.group.questions()).boxed());
        let listener =
            Listener::new(public, stop_listening.clone(), &self.admission).for_clients(&self.app, &self.admission);
        let operator = Listener::new(socket, stop_listening.clone(), &self.admission);
        let (tasks, operator_tasks) = (listener.tasks().clone(), operator.tasks().clone());
        restore_files(&self.app).map_err(failed)?;
        let Background { chores, workers, search, services } =
            Background::start(&self.app, &self.data, self.site, urls);
        let high_ms = self.app.insight.connections_high_ms.clone();
        let accepting = [
            spawn_vital(&self.app, "peer_tunnels", tunnels::accept(self.app.app.clone(), listener.clone()).boxed()),
            spawn_vital(&self.app, "client_port", listener.run(self.listen, high_ms).boxed()),
            spawn_vital(&self.app, "admin_socket", operator.run_local(self.local).boxed()),
        ];
        check_files(&self.app).map_err(failed)?;
        let ended = end_wanted(&self.app, &shutdown).await;
        if ended == Ended::Stopped {
            audit_notes::flush_before_stop(&self.app).await;
            hand_over(&self.app).await;
        }
        if self.app.node.role() != Role::Active {
            // Whoever is active need not wait for this node's acks.
            self.app.group.leave().await;
        }

        self.app.stopping.cancel();
        stop_listening.cancel();
        self.app.hub.close_all(CloseReason::ShuttingDown);
        tasks.close();
        operator_tasks.close();
        let deadline = tokio::time::Instant::now() + Duration::from_secs(limits::SHUTDOWN_CONNECTIONS_SECONDS_MAX);
        if tokio::time::timeout_at(deadline, tasks.wait()).await.is_err() {
            tracing::warn!(connections = tasks.len(), "some connections did not close in time");
        }
        chores.iter().chain([&answering]).for_each(JoinHandle::abort);
        // The indexer has the lowest priority, so a busy machine can starve it. It resumes at the next start.
        tokio::time::timeout_at(deadline, search).await.unwrap_or(Ok(())).map_err(failed)?;
        for worker in workers {
            worker.await.map_err(failed)?;
        }
        accepting.iter().chain(&services).for_each(JoinHandle::abort);
        self.app.read_marks.flush(&self.app.node);
        self.app.group.drain().await;
        let node = self.app.node.clone();
        let stopped = tokio::task::spawn_blocking(move || node.stop(Duration::from_millis(limits::SHUTDOWN_COMMIT_MS)));
        stopped.await.map_err(failed)?;
        // An active that nobody took over from: whoever can, does it now.
        self.app.group.leave().await;
        self.app.group.end();
        let pair_thread = self.pair_thread;
        tokio::task::spawn_blocking(move || pair_thread.join().is_ok()).await.map_err(failed)?;
        // Gone already when somebody cleaned up: then there is nothing to remove.
        drop(std::fs::remove_file(&address));
        drop(std::fs::remove_file(addresses::file(&self.data)));
        Ok(ended)
    }
}

/// Waits until the server is to end, and says how.
async fn end_wanted(app: &AdminState, shutdown: &CancellationToken) -> Ended {
    tokio::select! {
        () = shutdown.cancelled() => Ended::Stopped,
        restart = app.group.restart_wanted() => {
            tracing::info!(?restart, "restarting to change the log");
            Ended::StartAgain
        }
        () = app.join_gate.joined() => {
            tracing::info!("restarting as a member of the pair");
            Ended::StartAgain
        }
        () = app.first_run.placed() => {
            tracing::info!("restarting with the restored data");
            Ended::StartAgain
        }
    }
}

/// Starts to fetch the files that a restore has left in its backup, if there are any.
fn restore_files(app: &AdminState) -> std::io::Result<()> {
    app.file_check.pending().spawn(FetcherParts {
        node: app.node.clone(),
        group: app.group.clone(),
        blobs: app.files.blobs().clone(),
        data: app.data.to_path_buf(),
        disk: app.disk.clone(),
        tasks: app.group.work().tasks().clone(),
        stop: app.stopping.clone(),
    })
}

/// Starts the file check, which ends when the server stops.
fn check_files(app: &AdminState) -> std::io::Result<()> {
    let (node, group, backups) = (app.node.clone(), app.group.clone(), app.backups.clone());
    app.file_check.clone().spawn(FileCheckParts {
        node,
        group,
        backups,
        sites: app.sites.clone(),
        blobs: app.files.blobs().clone(),
        stop: app.stopping.clone(),
    })
}
