//! The chat and account API, and the extractors and layers that the admin API shares. Thin: the rules are in `holdfast-core`.

pub mod admin_access;
mod any_site;
pub mod audit_notes;
mod consistency;
pub mod cors;
pub mod csv;
pub mod disclosures;
pub mod extract;
mod file_access;
pub mod layers;
pub mod limits;
pub mod message_id;
pub mod page;
pub mod pass_through;
pub mod peer_forwarding;
mod rehearsal;
pub mod routes;
pub mod serve_file;
pub mod staleness;
mod state_parts;
pub(crate) mod turns;

use std::borrow::Borrow;
use std::sync::Arc;

use holdfast_base::address::{Reach, WebAddress};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::request_id::{self, RequestIds};
use holdfast_base::tls::ServerTls;
use holdfast_core::chat::Reply;
use holdfast_core::command::{Command, NoteBotUse, Plan};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_replication::{Face, Group};
use holdfast_search::SearchIndex;
use holdfast_services::actions::Caller;
use holdfast_services::actions::sign_in_rules;
use holdfast_services::auth::codes::Codes;
use holdfast_services::auth::names::SignInNames;
use holdfast_services::auth::passwords::{PasswordPolicy, Passwords};
use holdfast_services::auth::send_limit::SendLimiter;
use holdfast_services::auth::setup_link::SetupLink;
use holdfast_services::auth::shares::long_read;
use holdfast_services::auth::sign_in_limit::SignInLimiter;
use holdfast_services::directory::Directories;
use holdfast_services::files::{Files, ThreadFiles};
use holdfast_services::gossip::{self, Gossip};
use holdfast_services::notifications::{Notifier, Phones};
use holdfast_services::realtime::{Hub, ReadMarks, SessionContext};
use holdfast_store::node::{Answer, Node};

pub use extract::{AtMachine, ClientAddress, ThroughProxy};
pub use holdfast_services::actions::{ApiError, Problem};
pub use peer_forwarding::answer_questions;

/// What the handlers work with. Clones share it.
// A trait object, or the compiler would prove again for every handler and task that all fields of all parts are `Send` and `Sync`.
#[derive(Clone)]
pub struct App(Arc<dyn Borrow<AppParts> + Send + Sync>);

/// The parts of an [`App`].
pub struct AppParts {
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
    pub limiter: SignInLimiter,
    /// What each user and each address may take of the server.
    pub shares: holdfast_services::auth::shares::Shares,
    /// Audit records that are not in the log yet.
    pub audit_notes: audit_notes::AuditNotes,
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
    /// The set-up link.
    pub setup: SetupLink,
    /// The certificate; none when TLS is somebody else's affair.
    pub tls: Option<ServerTls>,
    /// The addresses at which people reach this server.
    pub reach: Reach,
    /// What clients are told of the pair.
    pub face: Face,
    /// The servers that hold the same log: this one alone, a pair or a cluster.
    pub group: Group,
    /// Reaches the other nodes of a cluster outside the log.
    pub gossip: Gossip,
    /// Passes requests to another node while this one cannot answer them.
    pub upstream: pass_through::Upstream,
    /// Whether this node may answer reads without contact.
    pub staleness: staleness::Staleness,
    /// People's files.
    pub files: Files,
    /// The replies that have files.
    pub thread_files: ThreadFiles,
    /// Names requests.
    pub request_ids: RequestIds,
    /// The full-text search.
    pub search: SearchIndex,
    /// The data directory is a rehearsal: the server contacts no other system.
    pub is_rehearsal: bool,
    /// Set while the server shuts down.
    pub stopping: tokio_util::sync::CancellationToken,
}

impl std::ops::Deref for App {
    type Target = AppParts;
    fn deref(&self) -> &AppParts {
        (*self.0).borrow()
    }
}

state_parts!(App: node: Node, group: Group, files: Files);

impl AsRef<Self> for App {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl App {
    /// An application from its parts.
    #[must_use]
    pub fn new(parts: AppParts) -> Self {
        Self(Arc::new(parts))
    }

    /// Carries out a command.
    pub async fn act(&self, caller: Caller, command: Command) -> Result<Reply, ApiError> {
        // Neither the operator nor a stranger is a user: strangers need an invitation, or they are counted as they sign in.
        if caller.user().0 != 0 {
            // An unattended page marks messages as read.
            if !matches!(command, Command::MarkRead(_)) {
                sign_in_rules::note_activity(&self.node, caller.session());
            }
            // A scheduled message counts when it is scheduled.
            if matches!(
                command,
                Command::SendMessage(_)
                    | Command::SendAndCopy(_)
                    | Command::SendTranscript(_)
                    | Command::ScheduleMessage(_)
                    | Command::Plan(Plan { seq: 0, .. })
            ) {
                let pace = (self.hub.messages_per_minute(), now_ms());
                self.sends.take_message(caller.user(), pace).map_err(ApiError::too_many_changes)?;
            }
            self.sends.take(caller.user(), now_ms()).map_err(ApiError::too_many_changes)?;
        }
        let Answer { outcome, .. } = self.node.propose(&caller.asks(command)).await?;
        Ok(outcome?)
    }

    /// Changes settings, and gives them as they are `shown` afterwards; so does the refusal of a stale version.
    pub async fn change<T: serde::Serialize + Send + 'static>(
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
        if !self.node.serves() || !self.sends.takes_note(caller.user(), now_ms()) {
            return;
        }
        let app = self.clone();
        // What is not noted now is noted with the next request after an hour.
        tokio::spawn(async move { app.act(caller, Command::NoteBotUse(NoteBotUse {})).await.map(drop) });
    }

    /// Closes this node's connections whose sessions a change to their app has made void.
    pub async fn close_void_app_sessions(&self) {
        if let Err(error) = self.look(|app| Ok(app.hub.close_void_app_sessions(app.node.projection(), now_ms())?)).await
        {
            tracing::warn!(code = error.code(), "cannot check the sessions of apps");
        }
    }

    /// The address that the organisation says people use; empty when it says none.
    pub fn said_url(&self) -> String {
        // A state that cannot be read stops the node by itself.
        let welcome = self.node.projection().row::<rows::Welcome>(Key::Welcome).ok().flatten();
        welcome.map(|welcome| welcome.public_url.clone()).unwrap_or_default()
    }

    /// Makes the account `name` by a command, unless that name is one with another's.
    pub async fn make_account(&self, caller: Caller, name: &str, command: Command) -> Result<Reply, ApiError> {
        let claimed = self.names.claim(self.node.projection(), name).await?;
        if claimed.is_none() {
            return Err(Refusal::from(RefusalCode::UsernameTaken).into());
        }
        self.act(caller, command).await
    }

    /// Looks at much of the state, on a thread where nobody waits: those that serve everybody are as few as the processors.
    pub async fn look<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, ApiError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let (app, id) = (self.clone(), request_id::current());
        long_read(turns::for_long_read().await, move || request_id::within(id, || work(&app)))
            .await
            .map_err(ApiError::internal)?
    }

    /// Encodes an answer that may be large on such a thread.
    pub(crate) async fn encode<T: serde::Serialize + Send + 'static>(
        &self,
        answer: T,
    ) -> Result<axum::response::Response, ApiError> {
        self.look(move |_| page::json(&answer)).await
    }

    /// What phones and mail work with. `asked` is the address by which a phone came here.
    pub fn notifier(&self, asked: Option<&WebAddress>) -> Notifier {
        let site = asked.cloned().unwrap_or_else(|| self.reach.for_people(None)).to_string().into();
        Notifier {
            node: self.node.clone(),
            hub: self.hub.clone(),
            phones: self.phones.clone(),
            names: self.names.clone(),
            site,
        }
    }

    /// The origins of the data nodes, and the public URL.
    #[must_use]
    pub fn addresses(&self) -> Vec<WebAddress> {
        let mut all: Vec<WebAddress> = self.face.nodes().iter().filter_map(|node| node.parse().ok()).collect();
        all.extend(self.reach.told().filter(|told| !all.contains(told)));
        all.dedup();
        all
    }

    /// The built-in CA in PEM form, unless the certificate comes from elsewhere.
    #[must_use]
    pub fn own_ca(&self) -> Option<String> {
        self.tls.as_ref().filter(|tls| tls.info().own_ca).map(ServerTls::ca_pem)
    }

    /// Has the phones of one user, or all, look again on every node after their settings have changed.
    pub(crate) fn wake_phones(&self, user: Option<UserId>) {
        self.phones.wake(user);
        self.gossip.tell(|| gossip::Message::WakePhones { user, position: self.node.position() });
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
            gossip: self.gossip.clone(),
        }
    }
}

/// A reply of another kind than the rule gives: a defect, not an answer.
pub fn unexpected<T>(reply: &Reply) -> Result<T, ApiError> {
    Err(ApiError::internal(format!("unexpected reply {reply:?}")))
}

/// Takes the expected kind out of a reply.
#[macro_export]
macro_rules! expect_reply {
    ($reply:expr, $pattern:pat => $value:expr) => {
        match $reply {
            $pattern => Ok($value),
            other => $crate::unexpected(&other),
        }
    };
}
