//! The HTTP API: routers, extractors, errors, OpenAPI. Thin: rules live in core.

pub(crate) mod audit_notes;
mod contract;
mod elsewhere;
mod extract;
mod layers;
mod overview;
mod page;
mod routes;
mod serve_file;
mod turns;

use std::sync::Arc;
use std::time::Instant;

use axum::Router;
use bytes::Bytes;
use tokio::sync::Semaphore;
use utoipa::openapi::security::{HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::{PartialSchema as _, ToSchema as _};
use utoipa_axum::router::OpenApiRouter;

pub(crate) use crate::acts::{ApiError, Problem};
pub(crate) use elsewhere::answer_questions;
pub(crate) use extract::{AtMachine, ClientAddress, ThroughProxy};
pub(crate) use overview::{FindingCode, StartNotice, unnamed_hosts};

use crate::acts::Caller;
use crate::address::{Reach, WebAddress};
use crate::auth::codes::Codes;
use crate::auth::names::SignInNames;
use crate::auth::passwords::{PasswordPolicy, Passwords};
use crate::auth::rate_limit::{LoginLimiter, SendLimiter};
use crate::auth::setup_link::SetupLink;
use crate::backup::restore::desk::RestoreDesk;
use crate::backup::restore::first_run::FirstRun;
use crate::backup::restore::live::LiveReport;
use crate::backup::service::BackupService;
use crate::core::chat::Reply;
use crate::core::command::{Command, NoteBotUse, Plan};
use crate::core::keys::Key;
use crate::core::refusal::{Refusal, RefusalCode};
use crate::core::rows;
use crate::core::view::ViewExt as _;
use crate::directory::Directories;
use crate::figures::FigureKeeper;
use crate::files::Files;
use crate::limits;
use crate::node::{Answer, Node, now_ms};
use crate::notices::mail::Mailer;
use crate::notices::{Notifier, Phones};
use crate::ops::disk::DiskWatch;
use crate::ops::insight::Insight;
use crate::ops::metrics::Metrics;
use crate::ops::request_id::{self, RequestIds};
use crate::realtime::{Hub, LiveEvent, ReadMarks, SessionContext};
use crate::replication::{Face, PairHandle};
use crate::search::SearchIndex;
use crate::tls::ServerTls;
use crate::update::Updates;

/// What the handlers work with. Clones share it.
#[derive(Clone)]
pub(crate) struct App(Arc<AppParts>);

/// The parts of an [`App`].
pub(crate) struct AppParts {
    /// The node.
    pub node: Node,
    /// The hub.
    pub hub: Hub,
    /// The read marks.
    pub read_marks: ReadMarks,
    /// The password hasher.
    pub passwords: Passwords,
    /// What a new password must be like.
    pub password_policy: PasswordPolicy,
    /// The login rate limits.
    pub limiter: LoginLimiter,
    /// What each user and each address may take of the server.
    pub shares: crate::auth::shares::Shares,
    /// Audit records that are not in the log yet.
    pub audit_notes: audit_notes::AuditNotes,
    /// The sender of the audit log.
    pub syslog: crate::syslog::Sender,
    /// How much each user may have written.
    pub sends: Arc<SendLimiter>,
    /// Whose sign-in name it is.
    pub names: SignInNames,
    /// The company's directories.
    pub directories: Directories,
    /// The judge of second factors.
    pub codes: Codes,
    /// The phones that listen.
    pub phones: Phones,
    /// The sender of mails.
    pub mailer: Mailer,
    /// The set-up link.
    pub setup: SetupLink,
    /// The certificate; none when TLS is somebody else's affair.
    pub tls: Option<ServerTls>,
    /// The addresses at which people reach this server.
    pub reach: Reach,
    /// What clients are told of the pair.
    pub face: Face,
    /// The pair.
    pub pair: PairHandle,
    /// The backups.
    pub backups: BackupService,
    /// Updates of the program.
    pub updates: Updates,
    /// People's files.
    pub files: Files,
    /// The file check.
    pub file_check: crate::upkeep::file_check::FileCheck,
    /// The disk watch.
    pub disk: Arc<DiskWatch>,
    /// The metrics.
    pub metrics: Metrics,
    /// When the process started.
    pub started: Instant,
    /// Names requests.
    pub request_ids: RequestIds,
    /// What an operator should know, shown on the status page.
    pub notices: Arc<parking_lot::Mutex<Vec<String>>>,
    /// Texts of messages that are being put back from a backup.
    pub restores: RestoreDesk<LiveReport>,
    /// The restore of the whole server: from the set-up page, or of one that is in use.
    pub first_run: FirstRun,
    /// The data directory.
    pub data: std::path::PathBuf,
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// Where backups are opened for that.
    pub scratch: std::path::PathBuf,
    /// The history of figures.
    pub figures: FigureKeeper,
    /// The full-text search.
    pub search: SearchIndex,
    /// What the start has found.
    pub started_with: Vec<StartNotice>,
    /// What the server can tell of itself beside its data.
    pub insight: Insight,
    /// Set while the server shuts down.
    pub stopping: tokio_util::sync::CancellationToken,
}

impl std::ops::Deref for App {
    type Target = AppParts;
    fn deref(&self) -> &AppParts {
        &self.0
    }
}

impl App {
    /// An application from its parts.
    #[must_use]
    pub(crate) fn new(parts: AppParts) -> Self {
        Self(Arc::new(parts))
    }

    /// Carries out a command.
    pub(crate) async fn act(&self, caller: Caller, command: Command) -> Result<Reply, ApiError> {
        // Neither the operator nor a stranger is a user: strangers need an invitation, or they are counted as they sign in.
        if caller.user().0 != 0 {
            // A scheduled message counts when it is scheduled.
            if matches!(command, Command::SendMessage(_) | Command::Plan(Plan { seq: 0, .. })) {
                let pace = (self.hub.messages_per_minute(), now_ms());
                self.sends.take_message(caller.user(), pace).map_err(ApiError::too_many_changes)?;
            }
            self.sends.take(caller.user(), now_ms()).map_err(ApiError::too_many_changes)?;
        }
        let Answer { outcome, .. } = self.node.propose(&caller.asks(command)).await?;
        Ok(outcome?)
    }

    /// Changes settings, and gives them as they are `shown` afterwards; so does the refusal of a stale version.
    pub(crate) async fn change<T: serde::Serialize + Send + 'static>(
        &self,
        (caller, command): (Caller, Command),
        shown: impl FnOnce(&Self) -> Result<axum::Json<T>, ApiError> + Send + 'static,
    ) -> Result<axum::Json<T>, ApiError> {
        match self.act(caller, command).await {
            Ok(_) => self.look(shown).await,
            Err(error) if error.code() == RefusalCode::StaleVersion.as_str() => {
                Err(error.with_current(serde_json::to_value(self.look(shown).await?.0).ok()))
            }
            Err(error) => Err(error),
        }
    }

    /// Notes that a bot's token is in use, once an hour: nobody waits for it.
    pub(crate) fn note_bot(&self, caller: Caller) {
        if self.node.role() != crate::node::Role::Active || !self.sends.takes_note(caller.user(), now_ms()) {
            return;
        }
        let app = self.clone();
        // What is not noted now is noted with the next request after an hour.
        tokio::spawn(async move { app.act(caller, Command::NoteBotUse(NoteBotUse {})).await.map(drop) });
    }

    /// The address that the organisation says people use; empty when it says none.
    pub(crate) fn said_url(&self) -> String {
        // A state that cannot be read stops the node by itself.
        let welcome = self.node.projection().row::<rows::Welcome>(Key::Welcome).ok().flatten();
        welcome.map(|welcome| welcome.public_url.clone()).unwrap_or_default()
    }

    /// Makes the account `name` by a command, unless that name is one with another's.
    pub(crate) async fn make_account(&self, caller: Caller, name: &str, command: Command) -> Result<Reply, ApiError> {
        let claimed = self.names.claim(self.node.projection(), name).await?;
        if claimed.is_none() {
            return Err(Refusal::from(RefusalCode::UsernameTaken).into());
        }
        self.act(caller, command).await
    }

    /// Looks at much of the state, on a thread where nobody waits: those that serve everybody are as few as the processors.
    pub(crate) async fn look<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, ApiError> + Send + 'static,
    ) -> Result<T, ApiError> {
        static PLACES: Semaphore = Semaphore::const_new(limits::LOOKS_MAX);
        let turn = turns::for_long_read().await;
        let place = PLACES.acquire().await.map_err(ApiError::internal)?;
        let (app, id) = (self.clone(), request_id::current());
        // The place goes along: a client that hangs up must not let one more begin.
        let looked = tokio::task::spawn_blocking(move || {
            let (_held, begun) = (place, std::time::Instant::now());
            let done = request_id::within(id, || work(&app));
            if let Some(turn) = turn {
                turn.end_read(begun.elapsed());
            }
            done
        });
        looked.await.map_err(ApiError::internal)?
    }

    /// Encodes an answer that may be large on such a thread.
    pub(crate) async fn encode<T: serde::Serialize + Send + 'static>(
        &self,
        answer: T,
    ) -> Result<axum::response::Response, ApiError> {
        self.look(move |_| Ok(axum::response::IntoResponse::into_response(axum::Json(answer)))).await
    }

    /// What phones and mail work with. `asked` is the address by which a phone came here.
    pub(crate) fn notifier(&self, asked: Option<&WebAddress>) -> Notifier {
        let site = asked.cloned().unwrap_or_else(|| self.reach.for_people(None)).to_string().into();
        Notifier { node: self.node.clone(), hub: self.hub.clone(), phones: self.phones.clone(), site }
    }

    /// What a WebSocket session works with.
    #[must_use]
    pub(crate) fn session_context(&self) -> SessionContext {
        SessionContext {
            node: self.node.clone(),
            hub: self.hub.clone(),
            read_marks: self.read_marks.clone(),
            face: self.face.clone(),
            names: self.names.clone(),
            sends: Arc::clone(&self.sends),
            shares: self.shares.clone(),
        }
    }
}

/// A reply of another kind than the rule gives: a defect, not an answer.
pub(crate) fn unexpected<T>(reply: &Reply) -> Result<T, ApiError> {
    Err(ApiError::internal(format!("unexpected reply {reply:?}")))
}

/// Takes the expected kind out of a reply.
macro_rules! expect_reply {
    ($reply:expr, $pattern:pat => $value:expr) => {
        match $reply {
            $pattern => Ok($value),
            other => crate::api::unexpected(&other),
        }
    };
}
pub(crate) use expect_reply;

/// The API's description, from its handlers. The server hands out the copy that `make fix` writes and a test compares, so that the
/// code for it is not in the program.
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    let mut api = OpenApiRouter::new().nest("/api/v1", routes::all::<true>()).into_openapi();
    api.info = utoipa::openapi::InfoBuilder::new()
        .title("Holdfast")
        .version("v1")
        .description(Some(
            "Ids are strings of decimal digits. Times are Unix milliseconds. Errors are RFC 9457 problem+json with a \
             stable code. Unknown fields are refused. The WebSocket is described in docs/API.md.",
        ))
        .license(Some(utoipa::openapi::License::new("Apache-2.0")))
        .build();
    for (path, item) in &mut api.paths.paths {
        name_operations(path, item);
    }
    let scheme = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).build();
    let mut live = vec![(LiveEvent::name().into_owned(), LiveEvent::schema())];
    LiveEvent::schemas(&mut live);
    let components = api.components.get_or_insert_default();
    components.schemas.extend(live);
    components.add_security_scheme("bearer", SecurityScheme::Http(scheme));
    contract::complete(&mut api);
    api
}

/// Gives each operation an id of its own, from its method and path: handlers of different records share names.
fn name_operations(path: &str, item: &mut utoipa::openapi::PathItem) {
    let words = path.trim_start_matches("/api/v1/").replace(['{', '}'], "").replace(['/', '.'], "_");
    let operations = [
        ("get", &mut item.get),
        ("post", &mut item.post),
        ("put", &mut item.put),
        ("patch", &mut item.patch),
        ("delete", &mut item.delete),
    ];
    for (method, operation) in operations {
        if let Some(operation) = operation {
            operation.operation_id = Some(format!("{method}_{words}"));
        }
    }
}

/// What a server answers, by the way a request came.
pub(crate) struct Routers {
    /// Over TCP: API, health, metrics and the web client.
    pub public: Router,
    /// Through the admin socket: the same without the web client, and the paths that the socket had before.
    pub socket: Router,
    /// For the other node of the pair: the public routes, and the one that takes its audit records.
    pub peer: Router,
}

/// The whole service.
#[must_use]
pub(crate) fn routers(app: &App) -> Routers {
    let api = Router::new().nest("/api/v1", routes::all::<false>().into());
    let document = Bytes::from_static(include_bytes!(concat!(env!("OUT_DIR"), "/openapi.json")));
    let shared = api.merge(routes::plain(document)).method_not_allowed_fallback(routes::method_not_allowed);
    let socket = shared.clone().merge(routes::released()).fallback(routes::no_such_path);
    let finish = |router| layers::around(router, app).with_state(app.clone());
    let peer = shared.clone().route(audit_notes::PEER_PATH, axum::routing::post(audit_notes::take_from_peer));
    Routers {
        public: finish(shared.fallback(routes::fallback)),
        socket: finish(socket),
        peer: finish(peer.fallback(routes::fallback)),
    }
}
