//! The pair's part of a data node, from opening to the end. Runs on a thread and a runtime of its own: a heartbeat must not
//! wait behind ten thousand clients.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::Duration;

use arc_swap::ArcSwap;
use futures_util::FutureExt as _;
use holdfast_base::blobs::BlobStore;
use holdfast_base::ops::work::WorkBoard;
use holdfast_cluster::ClusterSeed;
use holdfast_core::failover::{DataMember, Durable, Epoch, LogEnd, Member};
use holdfast_core::keys::Key;
use holdfast_core::view::View as _;
use holdfast_store::node::{Node, NodeEvents, Role};
use tokio::sync::{mpsc, oneshot, watch};
use tokio_util::sync::CancellationToken;

use super::cluster::{self, host::ClusterHost};
use super::contacts::Contacts;
use super::context::{Context, Identity, LagCell, Restart};
use super::copies::Copies;
use super::desk::Desk;
use super::driver::{Driver, DriverEvents, DriverHandle, DriverParts};
use super::durable::DurableFile;
use super::face::Face;
use super::files::Followers;
use super::handler::Handler;
use super::hooks::Hooks;
use super::invite::Invites;
use super::link::{LinkServer, LinkServerOptions, LinkTimes};
use super::net::Net;
use super::notices::Notices;
use super::peer_port::PeerPort;
use super::pki::{PairPki, PeerTls};
use super::pulse::{self, Pulse};
use super::questions::Questions;
use super::rejoin::Place;
use super::renewal::Renewal;
use super::salvage;
use super::settings::SettingsCache;
use super::unproven::Unproven;
use super::watched::Watched;
use super::watcher::Watcher;
use crate::limits;

/// What the pair's part is started with.
pub struct PairOptions {
    /// Who this node is.
    pub identity: Identity,
    /// Where its data is.
    pub place: Place,
    /// The address and port for the other members.
    pub listen: String,
    /// Where the others reach that port.
    pub addresses: Vec<String>,
    /// The network.
    pub net: Arc<dyn Net>,
    /// How links are protected, instead of by the certificates in the pair directory: simulations say so.
    pub tls: Option<PeerTls>,
    /// What clients are told.
    pub face: Face,
    /// Programs that run when the role changes.
    pub hooks: Hooks,
    /// Ends all clients' sessions with `not_active`.
    pub close_sessions: Box<dyn Fn() + Send + Sync>,
    /// Stops the process; called with the reason.
    pub on_fatal: Arc<dyn Fn(&str) + Send + Sync>,
}

/// Why the pair's part cannot be opened.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct PairError(pub String);

fn failed(error: impl std::fmt::Display) -> PairError {
    PairError(error.to_string())
}

/// The pair's part of a node that is not started yet.
pub struct PairService {
    options: PairOptions,
    events: DriverEvents,
    driver: DriverHandle,
    settings: Arc<SettingsCache>,
    watcher: Arc<Watcher>,
    durable: DurableFile,
    state: Option<Durable>,
    tls: Arc<OnceLock<PeerTls>>,
    blobs: BlobStore,
    /// Set on a node of a cluster.
    seed: Option<ClusterSeed>,
}

impl PairService {
    /// Reads what is known of the pair or the cluster. A node of a cluster counts its start.
    ///
    /// # Errors
    /// [`PairError`]: a file of the pair is damaged; the node must not start as if it were alone.
    pub fn open(options: PairOptions) -> Result<Self, PairError> {
        let dir = options.pair_dir();
        let durable = DurableFile::at(&dir).map_err(failed)?;
        let state = match durable.load() {
            // A server that was never in a pair has voted for nobody, and its log has its epoch.
            Err(error)
                if error.kind() == std::io::ErrorKind::InvalidData
                    && matches!(PairPki::load(&dir), Ok(None))
                    && options.tls.is_none() =>
            {
                None
            }
            loaded => loaded.map_err(failed)?,
        };
        let settings = Arc::new(SettingsCache::open(&dir).map_err(failed)?.owned_by(options.identity.member));
        let (driver, events) = DriverHandle::new();
        let seed = ClusterSeed::open(&dir, options.place.origin).map_err(failed)?;
        let consensus = seed.as_ref().map(ClusterSeed::consensus);
        let watcher = Arc::new(Watcher::new(driver.clone(), settings.clone(), options.on_fatal.clone(), consensus));
        let tls = Arc::new(OnceLock::new());
        let allowed = super::context::allowed(&settings.latest());
        if let Some(simulated) = &options.tls {
            simulated.allowed().store(Arc::new(allowed));
            drop(tls.set(simulated.clone()));
        } else if let Some(pki) = PairPki::load(&dir).map_err(failed)? {
            drop(tls.set(pki.tls(Arc::new(ArcSwap::from_pointee(allowed))).map_err(failed)?));
        }
        let blobs = BlobStore::open(&options.place.data.join("blobs")).map_err(failed)?;
        Ok(Self { options, events, driver, settings, watcher, durable, state, tls, blobs, seed })
    }

    /// The node's files.
    pub const fn blobs(&self) -> &BlobStore {
        &self.blobs
    }

    /// Whether everything in the log is committed: there is no other data node, and no cluster.
    #[must_use]
    pub fn is_alone(&self) -> bool {
        self.seed.is_none() && self.settings.latest().others(self.options.identity.member).0.is_none()
    }

    /// Whether there is no other member at all, so that this one is active without asking anybody.
    #[must_use]
    pub fn is_lone(&self) -> bool {
        self.settings.latest().others(self.options.identity.member) == (None, None)
    }

    /// Who must be told what becomes of the node's log.
    #[must_use]
    pub fn node_events(&self) -> Arc<dyn NodeEvents> {
        self.watcher.clone()
    }

    /// Loads the settings, and refuses a node that its state knows as a member, but that has no memory of votes.
    fn check_memory(&self, node: &Node) -> Result<(), PairError> {
        self.settings.ignore_state(self.seed.as_ref().is_some_and(ClusterSeed::is_joining));
        let has_others =
            self.settings.refresh(node).map_err(failed)?.others(self.options.identity.member) != (None, None);
        let is_member = has_others || node.projection().get(&Key::Cluster).map_err(failed)?.is_some();
        if is_member && self.state.is_none() && self.seed.is_none() {
            return Err(PairError(MEMORY_LOST.to_owned()));
        }
        Ok(())
    }

    fn unproven(&self) -> Unproven {
        let peer = self.settings.latest().others(self.options.identity.member).0;
        Unproven::open(&self.options.pair_dir(), peer, self.options.place.execution.now_ms())
    }

    /// Joins the started node with the protocol. The returned part has to be run.
    ///
    /// # Errors
    /// [`PairError`]: the log knows this node as the member of a pair, but its memory of votes is gone.
    pub fn with_node(self, node: Node) -> Result<(PairRuntime, Group), PairError> {
        let end = self.check_memory(&node).map(|()| node.log().last_position())?;
        self.watcher.opened(end);
        let context = Arc::new(Context {
            member: self.options.identity.member,
            client_url: ArcSwap::from_pointee(self.options.identity.client_url.clone()),
            identity: self.options.identity.clone(),
            place: self.options.place.clone(),
            net: self.options.net.clone(),
            unproven: self.unproven(),
            tls: self.tls,
            driver: self.driver.clone(),
            settings: self.settings,
            watcher: self.watcher,
            active_epoch: Watched::new(None),
            committed: Watched::new(node.committed_index()),
            contacts: Contacts::open(&self.options.pair_dir()),
            exchange: Default::default(),
            clones: crate::clones::Clones::new(self.options.place.execution.now_ms()),
            peer_port: self.options.peer_port(),
            hellos: parking_lot::Mutex::default(),
            accepted_level: OnceLock::new(),
            renewal: Renewal::default(),
            lag: LagCell::default(),
            notices: Notices::new(self.options.identity.member),
            pulse: Pulse::default(),
            face: self.options.face.clone(),
            salvage: salvage::Progress::default(),
            work: WorkBoard::default(),
            tell_jobs: OnceLock::new(),
            questions: Questions::default(),
            unmerged: holdfast_store::last_copy::unmerged(&self.options.place.data).unwrap_or_default().into(),
            keepers: crate::keepers::Keepers::open(&self.options.pair_dir()),
            blobs: self.blobs,
            followers: Followers::default(),
            transfers: Default::default(),
            uploads_changed: Default::default(),
            upload_order: Default::default(),
            copies: Copies::default(),
            cluster: OnceLock::new(),
            cluster_files: Arc::default(),
            tunnels: OnceLock::new(),
            snapshots: tokio::sync::Mutex::new(()),
            restarts: watch::Sender::new(None),
            ending: CancellationToken::new(),
            close: self.options.close_sessions,
        });
        ClusterHost::attach(&context, &node, self.seed);
        let (enable, enabled) = mpsc::channel(1);
        let desk = Desk { context: context.clone(), node: node.clone(), invites: Arc::new(Invites::default()) };
        let handle = Group { context: context.clone(), node: node.clone(), desk, enable };
        let parts = DriverParts {
            core: data_member(&context, self.state, LogEnd { epoch: Epoch(end.epoch), index: end.index }),
            context: context.clone(),
            node: node.clone(),
            durable: self.durable,
            events: self.events,
            log: context.watcher.log(),
        };
        let runtime = PairRuntime {
            driver: context.cluster.get().is_none().then(|| Driver::new(parts)),
            handler: Arc::new(Handler { context: context.clone(), node, group: handle.clone() }),
            context,
            hooks: self.options.hooks,
            listen: self.options.listen,
            enabled,
            on_fatal: self.options.on_fatal,
        };
        Ok((runtime, handle))
    }
}

/// The protocol as the node left it.
fn data_member(context: &Context, state: Option<Durable>, log: LogEnd) -> DataMember {
    // A node from before there were pairs: its log says in which epochs it was active.
    let durable = state.unwrap_or(Durable { epoch: log.epoch, was_active: true, ..Durable::default() });
    DataMember::new(context.member, durable, log, context.settings.latest().protocol())
}

/// What to do with a member that does not know any more for whom it has voted.
const MEMORY_LOST: &str = "this node belongs to a pair or a cluster, but the files in pair/ of its data directory are gone, and with them \
                           its memory of votes: empty the data directory and let it join again with a new invitation";

impl PairOptions {
    fn peer_port(&self) -> PeerPort {
        let listen = self.listen.parse().unwrap_or_else(|_| std::net::SocketAddr::from(([0, 0, 0, 0], 0)));
        PeerPort::new(self.addresses.clone(), listen)
    }

    fn pair_dir(&self) -> PathBuf {
        self.place.data.join("pair")
    }
}

/// Who waits to hear whether the peer port is open.
type Enabled = oneshot::Sender<std::io::Result<()>>;

/// The pair's part of a started node.
pub struct PairRuntime {
    /// `None` in a cluster.
    driver: Option<Driver>,
    handler: Arc<Handler>,
    context: Arc<Context>,
    hooks: Hooks,
    listen: String,
    enabled: mpsc::Receiver<Enabled>,
    on_fatal: Arc<dyn Fn(&str) + Send + Sync>,
}

impl PairRuntime {
    /// Runs on a thread of its own until the handle's `end`.
    ///
    /// # Errors
    /// When the system gives no thread.
    pub fn spawn(self) -> std::io::Result<JoinHandle<()>> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let pulse =
            self.driver.as_ref().map(|_| pulse::watch(self.context.clone(), self.handler.node.clone())).transpose()?;
        let run = move || {
            runtime.block_on(self.run());
            runtime.shutdown_background();
            let Some(pulse) = pulse else { return };
            pulse.thread().unpark();
            if pulse.join().is_err() {
                tracing::error!("the thread that looks after the pair's part panicked");
            }
        };
        std::thread::Builder::new().name("pair".to_owned()).spawn(run)
    }

    /// Runs until the handle's `end`, or until the process has to start again.
    pub async fn run(self) {
        let (context, node) = (self.context.clone(), self.handler.node.clone());
        let mut tasks = tokio::task::JoinSet::new();
        let (leads, roles) = watch::channel(Role::Standby);
        let roles = if node.is_clustered() { roles } else { node.watch_role() };
        let (own, kept, hooks) = (context.clone(), node.clone(), self.hooks);
        let keep = move || super::virtual_ip::keep(own.clone(), kept.clone(), hooks.clone(), roles.clone()).boxed();
        tasks.spawn(context.work.tasks().supervise("virtual_ip_and_hooks", &context.ending, keep));
        super::tasks::start(&mut tasks, &self.handler.group, leads);
        let listening = listen(context.clone(), self.handler, (self.listen, self.enabled));
        let fatal = self.on_fatal.clone();
        let listening =
            tokio::spawn(context.work.tasks().vital("peer_port", move |reason| fatal(reason), listening.boxed()));
        if let Some(cluster) = context.cluster.get() {
            tokio::select! {
                biased;
                () = context.ending.cancelled() => node.set_standing(false, false, node.epoch() << 16),
                failure = cluster::run(&context, &node, cluster) => {
                    (self.on_fatal)(&format!("this node cannot take part in the cluster: {failure}"));
                }
            }
        } else if let Some(driver) = self.driver
            && let Err(error) = driver.run().await
        {
            (self.on_fatal)(&format!("the state of the pair cannot be written: {error}"));
        }
        context.ending.cancel();
        tasks.abort_all();
        drop(listening.await);
    }
}

/// Keeps the peer port open, from the start in a pair, else from the first invitation on.
async fn listen(
    context: Arc<Context>,
    handler: Arc<Handler>,
    (address, mut enabled): (String, mpsc::Receiver<Enabled>),
) {
    let mut waiting: Option<Enabled> = None;
    loop {
        if context.tls.get().is_some() {
            match open(&context, &handler, &address).await {
                Ok(server) => {
                    if let Some(waiting) = waiting.take() {
                        drop(waiting.send(Ok(())));
                    }
                    let serving = server.run(context.ending.clone());
                    tokio::pin!(serving);
                    loop {
                        tokio::select! {
                            biased;
                            () = &mut serving => return,
                            asked = enabled.recv() => match asked {
                                Some(asked) => drop(asked.send(Ok(()))),
                                None => break,
                            },
                        }
                    }
                    return serving.await;
                }
                Err(error) => {
                    tracing::error!(address, %error, "the peer port cannot be opened; check pair.listen; trying again");
                    if let Some(waiting) = waiting.take() {
                        drop(waiting.send(Err(error)));
                    }
                }
            }
        }
        tokio::select! {
            biased;
            asked = enabled.recv() => waiting = asked,
            () = tokio::time::sleep(LISTEN_AGAIN) => {}
            () = context.ending.cancelled() => return,
        }
    }
}

/// How soon a port that is taken is tried again.
const LISTEN_AGAIN: std::time::Duration = std::time::Duration::from_secs(1);

async fn open(context: &Context, handler: &Arc<Handler>, address: &str) -> std::io::Result<LinkServer> {
    let Some(tls) = context.tls.get().cloned() else { return Err(std::io::ErrorKind::NotConnected.into()) };
    let options = LinkServerOptions { tls, handler: handler.clone(), times: LinkTimes::default() };
    LinkServer::bind(&*context.net, address, options).await
}

/// How the rest of the program works with the servers that hold its log: this one alone, a pair or a cluster. Clones share it.
#[derive(Clone)]
pub struct Group {
    pub(super) context: Arc<Context>,
    pub(super) node: Node,
    pub(super) desk: Desk,
    enable: mpsc::Sender<Enabled>,
}

impl Group {
    /// Says where clients reach this node from now on. The active takes it into the settings, a standby says it on its next
    /// link.
    pub fn set_client_url(&self, url: String) {
        if *self.context.client_url() == url {
            return;
        }
        tracing::info!(url, "clients reach this node at another address now");
        if self.settings().client_urls().is_empty() {
            self.context.face.set(vec![url.clone()], Some(url.clone()));
        }
        self.context.client_url.store(Arc::new(url));
    }

    /// This node's number.
    #[must_use]
    pub fn member(&self) -> Member {
        self.context.member
    }

    /// Where it is said what works in the background of this node. The pair's part is the first to have something to say.
    #[must_use]
    pub fn work(&self) -> &WorkBoard {
        &self.context.work
    }

    /// What the driver can be told and asked.
    #[must_use]
    pub fn driver(&self) -> &DriverHandle {
        &self.context.driver
    }

    /// Opens the peer port with these certificates, if it is not open yet.
    ///
    /// # Errors
    /// When the port cannot be opened.
    pub async fn enable(&self, tls: PeerTls) -> std::io::Result<()> {
        drop(self.context.tls.set(tls));
        let (sender, answer) = oneshot::channel();
        let gone = || std::io::Error::from(std::io::ErrorKind::NotConnected);
        self.enable.send(sender).await.map_err(|_| gone())?;
        answer.await.map_err(|_| gone())?
    }

    /// Resolves when the process has to start again, with the reason; never otherwise.
    pub async fn restart_wanted(&self) -> Restart {
        let mut restarts = self.context.restarts.subscribe();
        let wanted = restarts.wait_for(Option::is_some).await.map(|restart| *restart);
        match wanted {
            Ok(Some(restart)) => restart,
            _ => std::future::pending().await,
        }
    }

    /// Tells the others that this node is about to stop, so that nobody waits for its acks or for its heartbeats: this node
    /// takes part in nothing from then on. Not for an active that still takes writes.
    pub async fn leave(&self) {
        // A driver that hangs must not keep the process from stopping: then the others wait as for any silent node.
        let patience = Duration::from_millis(limits::LEAVE_MS_MAX * 2);
        drop(tokio::time::timeout(patience, self.driver().leave()).await);
    }

    /// In a cluster: waits a moment for this node's last commands and ends its part, so that the log can be closed.
    pub async fn drain(&self) {
        if let Some(cluster) = self.cluster() {
            cluster.drain().await;
            self.end();
        }
    }

    /// Ends the pair's part: no heartbeats, no links.
    pub fn end(&self) {
        self.context.ending.cancel();
    }
}
