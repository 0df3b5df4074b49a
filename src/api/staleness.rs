//! Whether a node that does not serve may still answer reads from its own state. It may not if that state could be older than one it has
//! shown, or after too long without contact: it no longer learns of disabled users and deleted messages.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_store::node::Node;

use crate::{ApiError, App, limits};

/// The time of this node's last contact, and the limit for reads after it. Clones share it.
#[derive(Clone, Debug)]
pub struct Staleness {
    contact_ms: Arc<AtomicU64>,
    seconds_max: u64,
}

impl Staleness {
    /// `seconds_max` is the setting `pair.stale_read_seconds_max`. A restart does not extend the limit.
    #[must_use]
    pub fn new(node: &Node, seconds_max: u64) -> Self {
        let contact_ms = node.contact_before_start_ms().unwrap_or_else(now_ms);
        Self { contact_ms: Arc::new(contact_ms.into()), seconds_max }
    }

    /// Keeps the time of the last contact, in memory and on disk, until it is dropped.
    pub async fn keep(app: App) {
        loop {
            if app.group.is_in_contact() {
                app.staleness.contact_ms.store(now_ms(), Ordering::Relaxed);
            }
            // A single server is always in contact, and its disk may stay idle.
            if !app.group.peers().is_empty() {
                let (node, contact_ms) = (app.node.clone(), app.staleness.contact_ms.load(Ordering::Relaxed));
                drop(tokio::task::spawn_blocking(move || node.note_contact(contact_ms)).await);
            }
            tokio::time::sleep(Duration::from_millis(limits::CONTACT_NOTE_MS)).await;
        }
    }

    /// Says that reads are refused, and why; `None` while they are answered.
    #[must_use]
    pub fn notice(&self, app: &App) -> Option<String> {
        self.check(app).err().map(|refusal| format!("reads are refused: {}", refusal.detail()))
    }

    /// Refuses with `not_active` if the node may not answer from its state.
    pub(crate) fn check(&self, app: &App) -> Result<(), ApiError> {
        if app.node.serves() {
            return Ok(());
        }
        // A clock that was set back must not extend the limit.
        let silent_seconds = now_ms().abs_diff(self.contact_ms.load(Ordering::Relaxed)) / 1_000;
        let detail = if app.node.is_behind_shown() {
            "this node has restarted, and answers when another node has confirmed its last records"
        } else if (1..=silent_seconds).contains(&self.seconds_max) && !app.group.is_in_contact() {
            "this node has been without contact for longer than pair.stale_read_seconds_max"
        } else {
            return Ok(());
        };
        let refusal = ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "not_active", "This node does not answer reads.");
        Err(refusal.with_retry(1).with_detail(detail))
    }
}
