//! Opens everything that a server works with, in the order in which one needs the other.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::task::Waker;
use std::time::Instant;

use holdfast_admin::maintenance::file_check::FileCheck;
use holdfast_admin::overview::StartNotice;
use holdfast_admin::statistics::FigureKeeper;
use holdfast_admin::update::{UpdateParts, Updates};
use holdfast_admin::{AdminParts, AdminState};
use holdfast_api::staleness::Staleness;
use holdfast_api::{App, AppParts};
use holdfast_backup::restore::desk::RestoreDesk;
use holdfast_backup::restore::first_run::FirstRun;
use holdfast_backup::service::{BackupOptions, BackupService};
use holdfast_base::address::{Reach, ReachOptions};
use holdfast_base::blobs::BlobStore;
use holdfast_base::clock::now_seconds;
use holdfast_base::ops::datadir::DataDir;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::metrics::Metrics;
use holdfast_base::ops::request_id::RequestIds;
use holdfast_base::tls::{ServerTls, TlsOptions};
use holdfast_core::chat::habits;
use holdfast_core::entry::Origin;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::ViewExt;
use holdfast_media::derived::Derived;
use holdfast_replication::pki::install_web_ca;
use holdfast_replication::{Face, Group, PairRuntime, PairService};
use holdfast_search::SearchIndex;
use holdfast_services::auth::codes::Codes;
use holdfast_services::auth::names::SignInNames;
use holdfast_services::auth::passwords::Passwords;
use holdfast_services::auth::send_limit::SendLimiter;
use holdfast_services::auth::setup_link::SetupLink;
use holdfast_services::auth::sign_in_limit::SignInLimiter;
use holdfast_services::directory::Directories;
use holdfast_services::files::{Files, ThreadFiles};
use holdfast_services::gossip::Gossip;
use holdfast_services::notifications::Phones;
use holdfast_services::notifications::mail::Mailer;
use holdfast_services::realtime::{Hub, ReadMarks};
use holdfast_store::node::{EventSink, Execution, Node, NodeOptions, Published, Role, StartReport};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::addresses::joined;
use super::chores::watch_disk;
use super::fatal::stop_loudly;
use super::listener::{Admission, bind_socket};
use super::notices::notices;
use super::pair::{pair_options, place_of, settle_log};
use super::{Service, ServiceError, ServiceOptions, failed};

impl Service {
    /// Opens everything. When this returns the state is up to date and the sockets are bound.
    ///
    /// # Errors
    /// [`ServiceError`], with what to do about it.
    pub(crate) async fn open(options: ServiceOptions) -> Result<Self, ServiceError> {
        let data = options.dir.root().to_owned();
        options.pair.hooks.declare_virtual_ip();
        let opened = tokio::select! {
            opened = Box::pin(Self::open_parts(options)) => opened,
            never = Box::pin(holdfast_replication::announce_start(&data)) => match never {},
        };
        holdfast_base::ops::startup::finish(&data);
        opened.inspect(|service| watch_disk(&service.app))
    }

    async fn open_parts(options: ServiceOptions) -> Result<Self, ServiceError> {
        let (metrics, listen, hub) = (Metrics::install().map_err(failed)?, listen(&options)?, Hub::default());
        let (reach, place) = (reach_of(&options, listen.local_addr().map_err(failed)?), place_of(&options.dir)?);
        let (cluster, rejoined, url) = (place.cluster, settle_log(place.clone()).await?, reach.of_node().to_string());
        let (tls, face, data) = (open_tls(&options, &reach)?, Face::alone(url.clone()), options.dir.root().to_owned());
        let pair = PairService::open(pair_options(&options, (place, url), (&hub, &face))).map_err(failed)?;
        let (blobs, alone, lone) = (pair.blobs().clone(), pair.is_alone(), pair.is_lone());
        let ((told, derived), site) = (told(&options, hub, (cluster, blobs.clone()))?, options.dir.identity().site);
        let (node, report) = start_node(&options.dir, &pair, told.clone()).await?;
        let ((runtime, group), socket) = (pair.with_node(node.clone()).map_err(failed)?, options.dir.admin_socket());
        let (backups, admission) = (open_backups(&options, (&node, &group), blobs.clone())?, admission(&options));
        let (pair_thread, gossip) = (start_pair(runtime, &node, lone).await?, Gossip::new(&group));
        let (setup, started_with) = (setup_link(&data, &node, alone)?, notices(&report, rejoined, &options));
        let app = App::new(AppParts {
            phones: told.phones,
            directories: Directories::new(node.clone(), told.names.clone(), gossip.clone()),
            codes: Codes::new(&gossip),
            shares: holdfast_services::auth::shares::Shares::default(),
            audit_notes: holdfast_api::audit_notes::AuditNotes::default(),
            files: Files::open((&node, &group), blobs, (derived, options.virus_scanner.clone())).map_err(failed)?,
            staleness: Staleness::new(&node, options.insight.loaded.config.pair.stale_read_seconds_max),
            node,
            hub: told.hub,
            thread_files: told.thread_files,
            read_marks: ReadMarks::default(),
            passwords: Passwords::new(options.password_load).map_err(failed)?,
            password_policy: options.password_policy,
            limiter: SignInLimiter::new(options.login_limits, gossip.clone()),
            gossip,
            upstream: holdfast_api::pass_through::Upstream::default(),
            sends: Arc::new(SendLimiter::new(options.sends_per_second)),
            names: told.names,
            setup,
            tls,
            face,
            group,
            reach,
            request_ids: RequestIds::new(),
            search: told.search,
            is_rehearsal: options.is_rehearsal,
            stopping: CancellationToken::new(),
        });
        let app = AdminState::new(AdminParts {
            updates: updates(&options, (&app.node, &app.group, &backups)),
            mailer: Mailer::default(),
            sites: holdfast_sites::Sites::new(app.node.clone(), app.files.clone(), app.hub.clone(), app.gossip.clone()),
            assistants: holdfast_assistants::Assistants::new(app.clone()),
            calls: holdfast_calls::Calls::new(app.clone(), &options.insight.loaded.config),
            file_check: FileCheck::open(&data),
            syslog: holdfast_services::syslog::Sender::default(),
            backups,
            history_imports: holdfast_transfer::import::Imports::open(app.clone(), &data, options.disk_reserve),
            disk: Arc::new(DiskWatch::new(&data, options.disk_reserve)),
            metrics,
            started: Instant::now(),
            notices: Arc::new(parking_lot::Mutex::new(texts(&started_with))),
            started_with,
            figures: told.figures,
            restores: RestoreDesk::default(),
            first_run: FirstRun::at(&data).in_group(app.group.clone()),
            join_gate: holdfast_admin::joining::JoinGate::default(),
            data: data.clone(),
            cluster,
            scratch: swept_scratch(&data),
            insight: options.insight,
            app,
        });
        Ok(Self { app, listen, local: bind_socket(&socket)?, data, site, admission, pair_thread, _lock: options.lock })
    }
}

/// Starts the replication thread. A node without a peer serves only once it is active.
async fn start_pair(
    runtime: PairRuntime,
    node: &Node,
    lone: bool,
) -> Result<std::thread::JoinHandle<()>, ServiceError> {
    let thread = runtime.spawn().map_err(failed)?;
    if lone {
        node.watch_role().wait_for(|role| *role == Role::Active).await.map_err(failed)?;
    }
    Ok(thread)
}

fn updates(options: &ServiceOptions, (node, group, backups): (&Node, &Group, &BackupService)) -> Updates {
    let config = &options.insight.loaded.config;
    Updates::new(UpdateParts {
        node: node.clone(),
        group: group.clone(),
        backups: backups.clone(),
        mirror: config.update.mirror.clone(),
        mirror_ca_file: config.update.mirror_ca_file.clone(),
        level_max: config.pair.level_max,
        data: options.dir.root().to_owned(),
    })
}

fn admission(options: &ServiceOptions) -> Admission {
    Admission {
        connections_max: options.connections_max,
        trusted_proxies: options.trusted_proxies.clone(),
        offers_http2: options.offers_http2,
    }
}

fn texts(notices: &[StartNotice]) -> Vec<String> {
    notices.iter().map(|notice| notice.text.clone()).collect()
}

/// The addresses of a server that listens at `listen`.
fn reach_of(options: &ServiceOptions, listen: SocketAddr) -> Reach {
    Reach::new(ReachOptions {
        public_url: options.public_url.clone().or_else(|| joined(options.dir.root())),
        listen,
        tls: options.tls,
        behind_proxy: options.behind_proxy,
        pair_addresses: options.pair.addresses.clone(),
    })
}

fn open_tls(options: &ServiceOptions, reach: &Reach) -> Result<Option<ServerTls>, ServiceError> {
    install_web_ca(&options.dir.path("pair"), &options.dir.path("tls")).map_err(failed)?;
    let tls = TlsOptions { dir: options.dir.path("tls"), names: options.names.clone(), hosts: reach.hosts() };
    options.tls.then(|| ServerTls::open(tls, now_seconds()).map_err(failed)).transpose()
}

fn open_backups(
    options: &ServiceOptions,
    (node, group): (&Node, &Group),
    blobs: BlobStore,
) -> Result<BackupService, ServiceError> {
    let (dir, identity) = (&options.dir, options.dir.identity());
    BackupService::open(BackupOptions {
        node: node.clone(),
        pair: group.clone(),
        blobs,
        data: dir.root().to_owned(),
        cluster: identity.cluster_id_bytes().map_err(failed)?,
        site: identity.site,
        member: identity.node,
        drill_key: options.drill_key.clone(),
    })
    .map_err(failed)
}

fn listen(options: &ServiceOptions) -> Result<TcpListener, ServiceError> {
    let taken = |e| ServiceError(format!("cannot listen on {}: {e}; is the port already in use?", options.listen));
    holdfast_base::net::listen(options.listen, crate::limits::LISTEN_BACKLOG).map_err(taken)
}

/// Who is told what happens.
#[derive(Clone)]
struct Told {
    phones: Phones,
    hub: Hub,
    names: SignInNames,
    figures: FigureKeeper,
    search: SearchIndex,
    thread_files: ThreadFiles,
}

impl EventSink for Told {
    fn start_from(&self, pos: u64) {
        self.search.start_from(pos);
        self.hub.start_from(pos);
    }

    fn publish(&self, events: &[Published], pos: u64, wakes: &mut Vec<Waker>) {
        self.names.follow(events);
        self.figures.follow(events);
        self.thread_files.follow(events);
        self.search.follow(events, pos);
        self.hub.publish(events, pos, wakes);
        // After the hub, which notes whom `@online` means.
        self.phones.follow(events);
    }
}

/// The other nodes have everything, and a restore or a repair would cut this one off from them.
const REPLACE_NODE: &str = "this node belongs to a cluster: while the others have a majority, do not restore it or discard records. Run \
                            `holdfast cluster replace` on one of them, keep this data directory, and join with an empty one. It cannot start because ";

async fn start_node(dir: &DataDir, pair: &PairService, told: Told) -> Result<(Node, StartReport), ServiceError> {
    let (identity, names, search) = (dir.identity(), told.names.clone(), told.search.clone());
    let (hub, thread_files) = (told.hub.clone(), told.thread_files.clone());
    let node_options = NodeOptions {
        data: dir.root().to_owned(),
        cluster: identity.cluster_id_bytes().map_err(failed)?,
        origin: Origin { site: identity.site, node: identity.node },
        alone: pair.is_alone(),
        events: pair.node_events(),
        sink: Arc::new(told),
        execution: Execution::Threads,
        on_fatal: Arc::new(stop_loudly),
    };
    let advice = if holdfast_replication::is_cluster_node(dir.root()) { REPLACE_NODE } else { "" };
    let started = tokio::task::spawn_blocking(move || {
        let (node, report) = Node::start(node_options).map_err(|error| ServiceError(format!("{advice}{error}")))?;
        names.learn(node.projection()).map_err(failed)?;
        search.learn(node.projection()).map_err(failed)?;
        thread_files.learn(node.projection()).map_err(failed)?;
        Ok::<_, ServiceError>((node, report))
    });
    let (node, report) = started.await.map_err(failed)??;
    // Without a log, the only node of a cluster has no membership and would wait for a leader forever.
    if pair.is_lone() && node.is_clustered() && matches!(report.lost, Some((0, _))) {
        return Err(ServiceError("the log is missing: run `holdfast log mend`, or restore from a backup".to_owned()));
    }
    hub.learn_rules(&(&habits::rules(node.projection()).map_err(failed)?).into());
    tracing::info!(
        replayed = report.replayed,
        milliseconds = report.took.as_millis() as u64,
        segments = report.log.segments,
        "the state is up to date"
    );
    Ok((node, report))
}

/// Where backups are opened to put texts back; what an interrupted job has left there is removed.
fn swept_scratch(data: &Path) -> PathBuf {
    let scratch = data.join("scratch");
    if let Err(error) =
        holdfast_backup::restore::live::sweep(&scratch).and(holdfast_backup::restore::merge::sweep(&scratch))
    {
        tracing::warn!(%error, "cannot remove the leftover files of an interrupted job");
    }
    scratch
}

/// Whether the server has been set up, or has joined as a site and gets its owner from there.
fn is_claimed(node: &Node) -> Result<bool, holdfast_core::view::ViewError> {
    let view = node.projection();
    Ok(view.row::<rows::Settings>(Key::Settings)?.is_some() || holdfast_core::sites::own(view)?.is_some())
}

/// The set-up link, as long as there is no owner. A crash after the set-up may have left it: then it is removed.
fn setup_link(data: &Path, node: &Node, alone: bool) -> Result<SetupLink, ServiceError> {
    let set_up = is_claimed(node).map_err(failed)?;
    // A standby gets its owner from the active node.
    if set_up || !(alone || node.is_clustered()) {
        let link = SetupLink::at(data);
        link.consume().map_err(failed)?;
        return Ok(link);
    }
    // A node of a cluster knows only once it is current that nobody has done the set-up.
    if node.serves() || alone { SetupLink::create_or_load(data).map_err(failed) } else { Ok(SetupLink::at(data)) }
}

/// Until a cluster is set up, each of its nodes has a link; the set-up on one of them ends all.
pub(super) async fn keep_setup_link(app: AdminState, data: PathBuf) {
    while app.node.is_clustered() && !app.stopping.is_cancelled() {
        let set_up = is_claimed(&app.node).unwrap_or(false);
        if set_up == app.setup.is_open()
            && let Err(error) = setup_link(&data, &app.node, false)
        {
            tracing::warn!(%error, "cannot update the set-up link");
        }
        if set_up {
            return;
        }
        tokio::time::sleep(std::time::Duration::from_millis(crate::limits::CLUSTER_HEALTH_MS)).await;
    }
}

/// Everything that follows the node's events, and the store of previews that the search index shares.
fn told(
    options: &ServiceOptions,
    hub: Hub,
    (cluster, blobs): ([u8; 16], BlobStore),
) -> Result<(Told, Derived), ServiceError> {
    let data = options.dir.root();
    let derived = Derived::open(options.dir.path("previews"), blobs).map_err(failed)?;
    let told = Told {
        hub,
        names: SignInNames::default(),
        figures: FigureKeeper::new(data, options.dir.identity().node),
        search: SearchIndex::new(data, cluster, derived.clone(), options.search_index),
        phones: Phones::default(),
        thread_files: ThreadFiles::default(),
    };
    Ok((told, derived))
}
