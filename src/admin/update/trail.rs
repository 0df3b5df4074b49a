//! What became of updates, written into the audit trail by the node that is active: of its own, and of the other one, which cannot write.
//!
//! Whoever is active looks again and again; an act that the trail has already is not written a second time, whoever wrote it.

use holdfast_core::command::{Actor, Command, NoteUpdate, UpdateAct};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_replication::{Question, one_line};
use holdfast_store::node::ProposeError;
use parking_lot::Mutex;
use serde_json::Value;
use tokio_util::sync::CancellationToken;

use super::desk::Updates;
use super::files::{Run, RunState};
use super::limits::TRAIL_ROWS_MAX;
use super::places::Installed;
use crate::limits::{PAGE_CHUNK_ROWS, PAIR_NOTE_BYTES_MAX};

/// What the other data node says of itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Peer {
    pub(super) member: u16,
    pub(super) version: String,
}

/// Ends of runs that are known to be in the trail: the node and when the run began.
#[derive(Default)]
pub(super) struct Trail(Mutex<Vec<(u16, u64)>>);

impl Updates {
    /// Looks until the server stops.
    pub async fn keep_trail(self, stopping: CancellationToken) {
        let mut role = self.parts.node.watch_role();
        loop {
            self.keep_level_held().await;
            if matches!(self.installed, Installed::Managed(_)) && self.parts.node.serves() {
                if let Some(state) = self.state() {
                    self.tell(self.parts.group.member(), &state.run).await;
                }
                if let Some((member, run)) = self.ask_peer().await {
                    self.tell(member, &run).await;
                }
            }
            tokio::select! {
                () = stopping.cancelled() => return,
                () = tokio::time::sleep(Self::pause()) => {}
                Ok(()) = role.changed() => {}
            }
        }
    }

    /// Asks the other data node which version it runs; gives its latest update.
    pub(super) async fn ask_peer(&self) -> Option<(u16, Run)> {
        let member = self.parts.group.other_data()?;
        let question = Question::of_node("/api/v1/admin/update".to_owned());
        let answer = self.parts.group.ask(member, question).await.ok();
        let said: Value = answer.and_then(|answer| serde_json::from_slice(&answer.body).ok()).unwrap_or_default();
        *self.peer.lock() = said["version"].as_str().map(|version| Peer { member, version: version.to_owned() });
        // A later version may have other steps.
        serde_json::from_value(said["run"].clone()).ok().map(|run| (member, run))
    }

    /// Writes the end of a run down, once.
    pub(super) async fn tell(&self, member: u16, run: &Run) {
        let what = match run.state {
            RunState::Running => return,
            RunState::Done => UpdateAct::Done,
            RunState::Failed => UpdateAct::Failed,
            RunState::WentBack => UpdateAct::WentBack,
        };
        let end = (member, run.started_ms);
        if self.trail.0.lock().contains(&end) {
            return;
        }
        if !self.is_told((member, what), run.started_ms)
            && let Err(error) = self.note(&Actor::system(), (what, member), run).await
        {
            // A member of the pair may be too old for it; later it is not.
            tracing::debug!(?error, "the end of an update is not in the audit trail yet");
            return;
        }
        self.trail.0.lock().push(end);
    }

    /// Whether the trail has it already.
    fn is_told(&self, (member, what): (u16, UpdateAct), run: u64) -> bool {
        let (mut before, mut looked) = (u64::MAX, 0);
        while looked < TRAIL_ROWS_MAX {
            let range = Key::Audit(0)..=Key::Audit(before);
            let rows = self.parts.node.projection().rows::<rows::Audit>(range, Direction::Down, PAGE_CHUNK_ROWS);
            let Some(rows) = rows.ok().filter(|rows| !rows.is_empty()) else { return false };
            looked += rows.len();
            for (key, row) in rows {
                let Key::Audit(index) = key else { continue };
                let Some(next) = index.checked_sub(1) else { return false };
                before = next;
                let is_same = row.action == what.action() && row.target == u64::from(member);
                if is_same && row.after.contains(&format!("\"run\":{run},")) {
                    return true;
                }
            }
        }
        false
    }

    /// Writes an act into the trail.
    pub(super) async fn note(
        &self,
        actor: &Actor,
        (what, member): (UpdateAct, u16),
        run: &Run,
    ) -> Result<(), ProposeError> {
        let text = run.error.as_ref().map(|trouble| one_line(&trouble.text, PAIR_NOTE_BYTES_MAX)).unwrap_or_default();
        let (from, to) = (run.from.clone(), run.to.clone());
        let note = NoteUpdate { what: what.into(), member: member.into(), run: run.started_ms, from, to, text };
        self.propose(actor, Command::NoteUpdate(note)).await
    }
}
