//! Sends the audit log to a syslog server over TLS, at least once and in order. The active node does it, and the chat never waits for it.
//!
//! Syslog has no acknowledgements. So each batch has a connection of its own, and counts as delivered only when the server has closed that in
//! an orderly way: it has then read everything. How far that has come is noted in the log, where the next active node finds it.

mod message;

use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_base::clock::now_ms;
use holdfast_base::tls::trust::{HandshakeFailure, exclusive_tls_config};
use holdfast_core::chat::audit_log;
use holdfast_core::command::{Actor, Command, Envelope, NoteSyslog};
use holdfast_core::event::Audit;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Syslog};
use holdfast_core::view::{Direction, ViewError, ViewExt as _};
use holdfast_replication::host_name;
use holdfast_store::node::Node;
use parking_lot::Mutex;
use rustls::pki_types::ServerName;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use utoipa::ToSchema;

use crate::limits;
use message::Header;

/// How often the audit log is looked at.
const TICK: Duration = Duration::from_secs(1);
/// How long a reset is waited for after the server's close. It shows that the server closed before it had read everything.
const RESET_WAIT: Duration = Duration::from_millis(100);

/// Why the syslog server does not take messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SyslogError {
    /// `syslog_unreachable`, `syslog_tls` or `syslog_interrupted`.
    pub(crate) code: String,
    /// The cause, in English.
    pub detail: String,
    /// Since when, in Unix milliseconds.
    pub since_ms: u64,
}

/// The sender of the audit log.
#[derive(Default)]
pub struct Sender {
    error: Mutex<Option<SyslogError>>,
    /// On a follower of a cluster: what the leader has reported.
    leader_error: Mutex<Option<SyslogError>>,
}

/// How far this node has come under one version of the settings.
#[derive(Default)]
struct Progress {
    version: u64,
    index: u64,
    chain_sent: Option<Instant>,
}

impl Sender {
    /// Why the last attempt failed, if it did.
    pub fn error(&self) -> Option<SyslogError> {
        self.own_error().or_else(|| self.leader_error.lock().clone())
    }

    /// The same, only if this node sends the audit log.
    pub fn own_error(&self) -> Option<SyslogError> {
        self.error.lock().clone()
    }

    /// Notes what the leader of a cluster reports.
    pub fn set_leader_error(&self, error: Option<SyslogError>) {
        *self.leader_error.lock() = error;
    }

    /// Sends while this node is active, until it is dropped. A state that cannot be read stops the node by itself.
    pub async fn keep(&self, node: &Node) {
        let (mut progress, mut pause) = (Progress::default(), TICK);
        loop {
            tokio::time::sleep(pause).await;
            let Ok(next) = self.step(node, &mut progress).await else { return };
            pause = next;
        }
    }

    /// Sends one batch. Returns how long to wait before the next.
    async fn step(&self, node: &Node, progress: &mut Progress) -> Result<Duration, ViewError> {
        let settings = audit_log::syslog(node.projection())?;
        if !node.leads() || !settings.on || progress.version != settings.version {
            *self.error.lock() = None;
            *progress = Progress { version: settings.version, ..Progress::default() };
            return Ok(TICK);
        }
        let noted = audit_log::delivered(node.projection())?;
        // Read first: the batch then has every record up to the hash.
        let applied = node.applied_index();
        let (mut batch, indexes) = records(node, progress.index.max(noted))?;
        let is_all = indexes.len() < limits::SYSLOG_BATCH_RECORDS;
        let with_chain =
            is_all && progress.chain_sent.is_none_or(|at| at.elapsed().as_secs() >= limits::SYSLOG_CHAIN_SECONDS);
        if with_chain && let Ok(chain) = node.log().chain_hash_at(applied) {
            let body = json!({ "index": applied, "chain": data_encoding::HEXLOWER.encode(&chain) });
            message::append(&mut batch, &Header { host: &host_name(), id: "log.chain", at_ms: now_ms() }, body);
        }
        if batch.is_empty() {
            return Ok(TICK);
        }
        if let Err(mut error) = deliver(&settings, &batch).await {
            let mut known = self.error.lock();
            match &*known {
                Some(before) => error.since_ms = before.since_ms,
                None => tracing::warn!(
                    code = error.code,
                    cause = error.detail,
                    "the audit log cannot be sent to the syslog server"
                ),
            }
            *known = Some(error);
            return Ok(Duration::from_secs(limits::SYSLOG_RETRY_SECONDS));
        }
        *self.error.lock() = None;
        progress.index = indexes.last().copied().unwrap_or(progress.index);
        progress.chain_sent = if with_chain { Some(Instant::now()) } else { progress.chain_sent };
        if progress.index > noted {
            let command = Command::NoteSyslog(NoteSyslog { version: settings.version, index: progress.index });
            // If it is not logged, the next active node sends these records again.
            drop(node.propose(&Envelope { actor: Some(Actor::system()), command: Some(command) }).await);
        }
        Ok(if is_all { TICK } else { Duration::ZERO })
    }
}

/// The next audit records after a log index as messages, and their indexes.
fn records(node: &Node, after: u64) -> Result<(String, Vec<u64>), ViewError> {
    let state = node.projection();
    let found = state.rows::<rows::Audit>(
        Key::Audit(after + 1)..=Key::Audit(u64::MAX),
        Direction::Up,
        limits::SYSLOG_BATCH_RECORDS,
    )?;
    let (mut batch, mut indexes) = (String::new(), Vec::new());
    let host = if found.is_empty() { String::new() } else { host_name() };
    for (key, row) in found {
        let Key::Audit(index) = key else { continue };
        // As an auditor who is in no private channel sees it.
        let mut body = json!(Audit::of(index, &*audit_log::visible(state, &row, UserId(0))?));
        body["actor_username"] =
            json!(state.row::<rows::User>(Key::User(UserId(row.actor)))?.map(|user| user.username.clone()));
        message::append(&mut batch, &Header { host: &host, id: &row.action, at_ms: row.at_ms }, body);
        indexes.push(index);
    }
    Ok((batch, indexes))
}

/// Sends one message that says it is a test.
///
/// # Errors
/// Why the server did not take it.
pub async fn test(settings: &Syslog) -> Result<(), SyslogError> {
    let mut batch = String::new();
    message::append(
        &mut batch,
        &Header { host: &host_name(), id: "syslog.test", at_ms: now_ms() },
        json!({ "test": true }),
    );
    deliver(settings, &batch).await
}

fn failure<E: std::fmt::Display>(code: &'static str) -> impl Fn(E) -> SyslogError {
    move |cause| SyslogError { code: code.to_owned(), detail: cause.to_string(), since_ms: now_ms() }
}

/// Sends messages over a connection of their own, and waits until the server has read them all.
async fn deliver(settings: &Syslog, batch: &str) -> Result<(), SyslogError> {
    let ca_pem = settings.ca_pem.clone();
    // It may read the machine's CA certificates from the disk.
    let config = tokio::task::spawn_blocking(move || exclusive_tls_config(&ca_pem)).await;
    let config = config.map_err(failure("syslog_tls"))?.map_err(failure("syslog_tls"))?;
    let name = ServerName::try_from(settings.host.clone()).map_err(failure("syslog_unreachable"))?;
    let port = u16::try_from(settings.port).map_err(failure("syslog_unreachable"))?;
    let sending = async {
        let socket = TcpStream::connect((settings.host.as_str(), port)).await.map_err(failure("syslog_unreachable"))?;
        let connector = tokio_rustls::TlsConnector::from(Arc::new(config));
        let mut stream = connector
            .connect(name, socket)
            .await
            .map_err(|error| failure("syslog_tls")(HandshakeFailure::of(&error)))?;
        stream.write_all(batch.as_bytes()).await.map_err(failure("syslog_interrupted"))?;
        stream.shutdown().await.map_err(failure("syslog_interrupted"))?;
        match stream.read(&mut [0]).await {
            // Some servers close the socket without TLS's own goodbye.
            Err(error) if error.kind() != std::io::ErrorKind::UnexpectedEof => {
                return Err(failure("syslog_interrupted")(error));
            }
            Ok(1..) => return Err(failure("syslog_interrupted")("it answers, so it is no syslog server")),
            _ => {}
        }
        tokio::time::sleep(RESET_WAIT).await;
        let reset = stream.get_ref().0.take_error().map_err(failure("syslog_interrupted"))?;
        reset.map_or(Ok(()), |error| Err(failure("syslog_interrupted")(error)))
    };
    let sent = tokio::time::timeout(Duration::from_secs(limits::SYSLOG_SECONDS_MAX), sending).await;
    sent.unwrap_or_else(|_| Err(failure("syslog_unreachable")("it does not answer in time")))
}
