//! The life of an open server: it serves until it is told to stop, then ends in order.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_admin::maintenance::Upkeep;
use holdfast_admin::maintenance::file_check::FileCheckParts;
use holdfast_admin::statistics::Sources;
use holdfast_admin::{AdminState, Routers, routers};
use holdfast_api::pass_through::Upstream;
use holdfast_api::{App, answer_questions, audit_notes};
use holdfast_base::ops::durable_file::write_private;
use holdfast_compliance::scrub::Scrubber;
use holdfast_services::realtime::CloseReason;
use holdfast_store::node::Role;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::chores::chores;
use super::listener::Listener;
use super::open::keep_setup_link;
use super::pair::hand_over;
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
        let answering = tokio::spawn(answer_questions(peer, self.app.group.questions()));
        let listener = Listener::new(public, stop_listening.clone(), &self.admission).for_clients(&self.app);
        let operator = Listener::new(socket, stop_listening.clone(), &self.admission);
        let (tasks, operator_tasks) = (listener.tasks().clone(), operator.tasks().clone());
        let configured = spawn_configured(&self.app);
        let accepting = [
            tokio::spawn(tunnels::accept(self.app.app.clone(), listener.clone())),
            tokio::spawn(listener.run(self.listen, self.app.insight.connections_high_ms.clone())),
            tokio::spawn(operator.run_local(self.local)),
        ];
        let chores = tokio::spawn(chores(self.app.clone()));
        let flushes = tokio::spawn(self.app.hub.clone().flush_deferred());
        let truth = tokio::spawn(addresses::keep_true(self.app.clone(), urls));
        let backups = tokio::spawn(self.app.backups.clone().run(self.app.stopping.clone()));
        let files = tokio::spawn(self.app.files.clone().keep_tidy());
        check_files(&self.app).map_err(failed)?;
        let upkeep = tokio::spawn(maintain(self.app.clone(), upkeep(&self.app, &self.data, self.site)));
        let figures = tokio::spawn(keep_figures(&self.app));
        let search = tokio::spawn(keep_search(&self.app));
        tokio::spawn(self.app.updates.clone().keep_trail(self.app.stopping.clone()));
        tokio::spawn(self.app.updates.clone().keep_rolling(self.app.files.blobs().clone(), self.app.stopping.clone()));
        tokio::spawn(keep_setup_link(self.app.clone(), self.data.clone()));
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
        [chores, flushes, truth, answering, files].iter().for_each(JoinHandle::abort);
        figures.await.map_err(failed)?;
        // The indexer has the lowest priority, so a busy machine can starve it. It resumes at the next start.
        tokio::time::timeout_at(deadline, search).await.unwrap_or(Ok(())).map_err(failed)?;
        backups.await.map_err(failed)?;
        upkeep.await.map_err(failed)?;
        accepting.iter().chain(&configured).for_each(JoinHandle::abort);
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

/// Reads the history of figures, and goes on with it until the server stops.
fn keep_figures(app: &AdminState) -> impl Future<Output = ()> + use<> {
    app.figures.load();
    let (node, group, hub) = (app.node.clone(), app.group.clone(), app.hub.clone());
    app.figures.clone().keep(Sources { node, group, hub, disk: app.disk.clone() }, app.stopping.clone())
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

/// Keeps the search index up to date until the server stops.
fn keep_search(app: &App) -> impl Future<Output = ()> + use<> {
    app.search.clone().run((app.node.clone(), app.group.work().clone()), app.stopping.clone())
}

/// Runs maintenance and scrubs until the server stops.
async fn maintain(app: AdminState, upkeep: Upkeep) {
    let scrubber = Scrubber {
        app: app.app.clone(),
        backups: app.backups.clone(),
        disk: app.disk.clone(),
        log: Arc::new(upkeep.clone()),
    };
    tokio::join!(upkeep.run(app.stopping.clone()), Box::pin(scrubber.run()));
}

fn upkeep(app: &AdminState, data: &Path, site: u16) -> Upkeep {
    Upkeep {
        node: app.node.clone(),
        group: app.group.clone(),
        backups: app.backups.clone(),
        disk: app.disk.clone(),
        snapshots: data.join("snapshots"),
        site,
        verified: Arc::default(),
        ahead_of_backups: Arc::default(),
        work: app.group.work().clone(),
    }
}

/// Starts the tasks that have settings in the configuration file.
fn spawn_configured(app: &AdminState) -> Vec<JoinHandle<()>> {
    let config = &app.insight.loaded.config;
    let mut tasks = vec![
        tokio::spawn(holdfast_api::staleness::Staleness::keep(app.app.clone())),
        tokio::spawn(Upstream::keep(app.app.clone(), config.pair.pass_through)),
        tokio::spawn(app.files.clone().keep_cache(config.files.cache_mib.saturating_mul(1 << 20))),
        tokio::spawn(app.calls.clone().run()),
    ];
    tasks.extend((!app.is_rehearsal).then(|| tokio::spawn(app.sites.clone().run(config.sites.listen.clone()))));
    tasks
}
