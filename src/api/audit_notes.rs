//! Audit records of what changes no state: failed sign-ins, exports, support bundles. A standby hands its records to the active node. What
//! cannot be logged at once waits in memory and is tried again every second.

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::StatusCode;
use bytes::Bytes;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::readers::commands::{Action, ReaderCommand};
use holdfast_core::command::{Actor, AuditEvent, Command, Envelope, FailedSignIns, NoteAudit};
use holdfast_core::refusal::RefusalCode;
use holdfast_services::actions::Caller;
use holdfast_store::node::ProposeError;
use parking_lot::Mutex;
use prost::Message as _;

use super::peer_forwarding::{self, Post};
use super::{ApiError, App};
use crate::limits;

/// Where the active node takes the records of its standby. Only the pair's links lead there.
pub const PEER_PATH: &str = "/pair/audit";

/// Refused sign-ins since the last record.
#[derive(Default)]
struct Sum {
    since_ms: u64,
    count: u64,
    attempts: BTreeMap<(u64, IpAddr), u64>,
    written: Option<Instant>,
}

/// The records that are not in the log yet.
#[derive(Default)]
pub struct AuditNotes {
    failed: Mutex<Sum>,
    locked_out: Mutex<Sum>,
    waiting: Mutex<VecDeque<Envelope>>,
    pub(crate) disclosures: crate::disclosures::Recent,
}

impl AuditNotes {
    /// Counts a refused sign-in to an account (0: there is none of that name).
    pub(crate) fn sign_in_failed(&self, who: (u64, IpAddr), is_locked_out: bool) {
        let mut sum = if is_locked_out { self.locked_out.lock() } else { self.failed.lock() };
        if sum.count == 0 {
            sum.since_ms = now_ms();
        }
        sum.count += 1;
        if sum.attempts.len() < limits::SIGN_IN_FAILURES_LISTED_MAX || sum.attempts.contains_key(&who) {
            *sum.attempts.entry(who).or_default() += 1;
        }
    }

    /// Has a command logged as soon as a node is active.
    pub(crate) fn queue(&self, envelope: Envelope) {
        let mut waiting = self.waiting.lock();
        if waiting.len() < limits::AUDIT_NOTES_WAITING_MAX {
            waiting.push_back(envelope);
        } else {
            tracing::error!("an audit record is lost: too many wait for an active node");
        }
    }

    /// Turns the sums into records: the first failure after a quiet minute at once, the others once a minute.
    fn close_sums(&self, node: u16, is_last: bool) {
        for (sum, event) in [(&self.failed, AuditEvent::SignInsFailed), (&self.locked_out, AuditEvent::LockedOut)] {
            let mut sum = sum.lock();
            let is_due =
                is_last || sum.written.is_none_or(|at| at.elapsed().as_secs() >= limits::SIGN_IN_FAILURES_SECONDS);
            if sum.count == 0 || !is_due {
                continue;
            }
            let Sum { since_ms, count, attempts, .. } =
                std::mem::replace(&mut *sum, Sum { written: Some(Instant::now()), ..Sum::default() });
            let attempts: Vec<_> = attempts
                .into_iter()
                .map(|((user, address), count)| FailedSignIns { user, address: address.to_string(), count })
                .collect();
            tracing::warn!(
                ?event,
                count,
                first_address = attempts.first().map(|one| one.address.as_str()),
                "sign-ins were refused"
            );
            let note = NoteAudit {
                event: event.into(),
                node: node.into(),
                at_ms: since_ms,
                detail: String::new(),
                count,
                attempts,
            };
            self.queue(Envelope { actor: Some(Actor::system()), command: Some(Command::NoteAudit(note)) });
        }
    }
}

/// Records that a caller did something on this node.
pub async fn record(app: &App, caller: Caller, event: AuditEvent, detail: &str) {
    let detail = detail[..detail.floor_char_boundary(limits::AUDIT_DETAIL_BYTES_MAX)].to_owned();
    let note = NoteAudit {
        event: event.into(),
        node: app.group.member().into(),
        at_ms: now_ms(),
        detail,
        ..NoteAudit::default()
    };
    let envelope = caller.asks(Command::NoteAudit(note));
    if !write(app, &envelope).await {
        app.audit_notes.queue(envelope);
    }
}

/// Logs a command here or through the active node. Returns false if it has to be tried again.
async fn write(app: &App, envelope: &Envelope) -> bool {
    let writing = async {
        if app.node.serves() {
            return propose(app, envelope).await;
        }
        let post = Post {
            target: PEER_PATH,
            content_type: "application/x-protobuf",
            body: envelope.encode_to_vec().into(),
            address: None,
        };
        peer_forwarding::pass_on(app, post).await.is_some_and(|answer| answer.status() == StatusCode::NO_CONTENT)
    };
    tokio::time::timeout(Duration::from_millis(limits::AUDIT_NOTE_MS_MAX), writing).await.unwrap_or(false)
}

async fn propose(app: &App, envelope: &Envelope) -> bool {
    match app.node.propose(envelope).await {
        Ok(_) => true,
        // Every other refusal would be the same the next time.
        Err(ProposeError::Refused(refusal)) => refusal.code != RefusalCode::UpgradePending,
        Err(_) => false,
    }
}

/// Takes a record of the other node, which has proven by its certificate that it is one.
pub async fn take_from_peer(State(app): State<App>, body: Bytes) -> Result<StatusCode, ApiError> {
    let envelope = Envelope::read(&body).map_err(|error| ApiError::invalid_body(error.to_string()))?;
    let is_disclosure =
        matches!(envelope.command, Some(Command::Readers(ReaderCommand { action: Some(Action::Disclose(_)), .. })));
    if !is_disclosure && !matches!(envelope.command, Some(Command::NoteAudit(_) | Command::UseFactor(_))) {
        return Err(ApiError::forbidden());
    }
    Ok(if propose(&app, &envelope).await { StatusCode::NO_CONTENT } else { StatusCode::CONFLICT })
}

async fn flush(app: &App, is_last: bool) {
    app.audit_notes.close_sums(app.group.member(), is_last);
    let waiting = std::mem::take(&mut *app.audit_notes.waiting.lock());
    let mut is_taken = true;
    for envelope in waiting {
        is_taken = is_taken && write(app, &envelope).await;
        if !is_taken {
            app.audit_notes.queue(envelope);
        }
    }
}

/// Writes what waits, every second, until it is dropped.
pub async fn keep(app: &App) {
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        flush(app, false).await;
    }
}

/// Writes the sums of the minute that has begun.
pub async fn flush_before_stop(app: &App) {
    flush(app, true).await;
}
