//! One running node: the write pipeline, its role, the event bus. Only this folder appends to the log.
//!
//! queue → log thread (one write, one fdatasync for all that waits) → gate (committed) → apply thread (rules, state,
//! events, answers). Nothing flows back: the threads are joined by bounded channels in one direction. On the active the
//! queue holds proposals, on a standby what the active sent. Who is active and what is committed is decided elsewhere
//! (`core::failover`); a node that is alone commits what is durable. In a cluster the Raft engine feeds both threads: see
//! [`Consensus`].

mod apply;
mod burst;
mod consensus;
mod contents;
mod disk;
mod fence;
mod gate;
mod history;
mod loss;
mod queue;
mod start;
mod unbound;
mod watermark;
mod writer;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::task::Waker;
use std::thread::JoinHandle;

use holdfast_core::chat::Reply;
use holdfast_core::command::{Command, Envelope, EpochRecord, rules_at};
use holdfast_core::entry::{Entry, EntryKind};
use holdfast_core::event::Event;
use holdfast_core::machine;
use holdfast_core::pair;
use holdfast_core::refusal::{Refusal, RuleError};
use parking_lot::{Mutex, RwLock};
use prost::Message as _;
use tokio::sync::oneshot;

pub use burst::Burst;
pub use consensus::{Consensus, LogTask, TaskDone};
pub use history::quarantine_other_history;
pub use loss::set_state_aside;
pub use queue::{QueueState, Received, dated};
pub use start::{Execution, NodeOptions, StartError, StartReport, applied_on_disk};
pub use unbound::take_unverified;
pub use watermark::{forget_watermark, last_applied};

use crate::limits;
use crate::oplog::{LogError, LogPosition, LogReader};
use crate::projection::Projection;
use fence::{Fence, Mode};
use gate::Gate;
pub use holdfast_base::clock::{now_ms, now_seconds};

/// What a node is to its clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = NodeRole)]
pub enum Role {
    /// Takes writes.
    Active,
    /// Follows the active node, ready to take over.
    Standby,
}

/// The answer to a command that was logged and applied.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// What the rules said.
    pub outcome: Result<Reply, Refusal>,
    /// The log index of the command.
    pub pos: u64,
}

/// Why a command was not logged, or what became of it is not known.
#[derive(Debug)]
pub enum ProposeError {
    /// The rules refuse it already now; nothing was logged.
    Refused(Refusal),
    /// The proposal queue is full; nothing was logged.
    Busy,
    /// This node does not take writes. When it stepped down meanwhile, the command may have been logged: a resend with
    /// the same client id, to the active, is safe.
    NotActive,
    /// The disk is nearly full; nothing was logged.
    DiskFull,
    /// The node stops. The command may or may not have been logged: a resend with the same client id is safe.
    Stopping,
    /// The state cannot be read; the node is about to stop.
    State(holdfast_core::view::ViewError),
}

/// Somebody who waits for many answers and is told by tag: a WebSocket session.
pub trait AnswerSink: Send + Sync {
    /// Takes the answer to the request `tag`. Returns a waker to be woken once the whole batch has been delivered, so
    /// that a session wakes once per batch and not once per answer.
    fn answer(&self, tag: &str, result: Result<&Answer, &ProposeError>) -> Option<Waker>;
}

/// Where an answer goes.
pub enum ReplyTo {
    /// To nobody.
    Nobody,
    /// To one waiting task.
    Task(oneshot::Sender<Result<Answer, ProposeError>>),
    /// To a session, under the request's tag.
    Sink {
        /// The session.
        sink: Arc<dyn AnswerSink>,
        /// The request's tag.
        tag: Box<str>,
    },
}

impl ReplyTo {
    /// Delivers an answer; wakers to be woken later go to `wakes`.
    pub fn deliver(self, result: Result<Answer, ProposeError>, wakes: &mut Vec<Waker>) {
        match self {
            Self::Nobody => {}
            // The task may have given up waiting (its client is gone): then nobody misses the answer.
            Self::Task(sender) => drop(sender.send(result)),
            Self::Sink { sink, tag } => wakes.extend(sink.answer(&tag, result.as_ref())),
        }
    }
}

/// One event with its log position.
#[derive(Debug)]
pub struct Published {
    /// The log index of the command that caused it.
    pub pos: u64,
    /// When that was, in Unix milliseconds.
    pub at_ms: u64,
    /// What happened.
    pub event: Event,
}

/// Where events go: the hub. Called by the apply thread, in log order; must not block.
pub trait EventSink: Send + Sync {
    /// The state is at log index `pos`; the events of later entries follow. Called once, before the replay at start.
    fn start_from(&self, pos: u64);

    /// Takes the events of a batch, which ends at log index `pos` (also when it has no events). Wakers to be woken once
    /// everything of the batch was delivered go to `wakes`.
    fn publish(&self, events: &[Published], pos: u64, wakes: &mut Vec<Waker>);
}

/// Who is told what becomes of the log. Called by the log thread, in the log's order; must neither block nor call back.
pub trait NodeEvents: Send + Sync {
    /// Records of the active are durable here. Called before `appended` tells how far the log is.
    fn received(&self, entries: &[Entry]);
    /// The log is durable up to here.
    fn appended(&self, after: &LogPosition);
    /// The record that begins the epoch of this node is durable.
    fn started(&self, epoch: u64, index: u64);
    /// What came from the active of this epoch does not continue the log; nothing was written.
    fn refused(&self, epoch: u64, error: &LogError);
    /// In a cluster: who takes the proposals. Nothing else of this trait is called then.
    fn consensus(&self) -> Option<Arc<dyn Consensus>> {
        None
    }
    /// Whether the node keeps `pair/watermark`. A node that is opened only to be read or restored does not.
    fn keeps_watermark(&self) -> bool {
        false
    }
}

/// Nobody wants to know: a node that is alone.
impl NodeEvents for () {
    fn received(&self, _entries: &[Entry]) {}
    fn appended(&self, _after: &LogPosition) {}
    fn started(&self, _epoch: u64, _index: u64) {}
    fn refused(&self, _epoch: u64, _error: &LogError) {}
}

/// What the threads share with the handles.
struct Shared {
    queue: queue::Queue,
    fence: Fence,
    gate: Gate,
    projection: Projection,
    reader: LogReader,
    role: RwLock<Role>,
    role_changed: tokio::sync::watch::Sender<Role>,
    /// The epoch this node was last active in; 0 when it never was.
    epoch: AtomicU64,
    applied: AtomicU64,
    accepting: AtomicBool,
    new_contents: contents::Contents,
    released_contents: contents::Contents,
    isolated: AtomicBool,
    /// The pair's part of this node does not move.
    stuck: AtomicBool,
    /// The level of commands that every member of the pair understands.
    level: AtomicU32,
    /// How often the state differed from a recorded state hash.
    mismatches: AtomicU64,
    /// There is no other data node: what is durable here is committed.
    alone: AtomicBool,
    /// The node was told to be active, and not since to step down.
    taking: AtomicBool,
    /// What the log thread waits for from the disk.
    disk: disk::DiskWait,
    on_fatal: Arc<dyn Fn(&str) + Send + Sync>,
    /// Set in a cluster.
    consensus: Option<Arc<dyn Consensus>>,
    /// In a cluster: this node is the leader, and has its majority.
    leading: AtomicBool,
    /// In a cluster: the way to the apply thread, until the node stops.
    committed: Mutex<Option<std::sync::mpsc::SyncSender<writer::Batch>>>,
    /// Tells the time.
    execution: Execution,
    watermark: watermark::Watermark,
}

impl Shared {
    /// Stops the process, loudly. Returns only in tests.
    fn fatal(&self, reason: &str) {
        self.queue.close();
        self.gate.stop_at(std::time::Instant::now());
        (self.on_fatal)(reason);
    }

    fn is_alone(&self) -> bool {
        self.alone.load(Ordering::Relaxed)
    }

    /// For how long the log has waited for its last write.
    fn waits_for_disk(&self) -> std::time::Duration {
        match self.execution {
            Execution::Inline { disk_waits, .. } => disk_waits(),
            Execution::Threads => self.disk.so_far(),
        }
    }

    /// What clients are told while the node's own role is this.
    fn told_role(&self, role: Role) -> Role {
        let away = self.isolated.load(Ordering::Relaxed) || self.stuck.load(Ordering::Relaxed);
        if away { Role::Standby } else { role }
    }

    /// Tells who watches the role, if it is another one to them. The caller holds the lock on it.
    fn tell_role(&self, role: Role) {
        let told = self.told_role(role);
        self.role_changed.send_if_modified(|before| std::mem::replace(before, told) != told);
    }

    /// The apply thread has reached the record that begins an epoch. If it is ours, the state has everything that was
    /// acknowledged before: from now on clients are answered.
    fn epoch_applied(&self, epoch: u64) {
        let mut role = self.role.write();
        if epoch == self.epoch.load(Ordering::Acquire) && self.taking.load(Ordering::Acquire) {
            *role = Role::Active;
            self.tell_role(*role);
        }
    }
}

/// What is written even when the disk is nearly full: notes on the pair, which say why the node stopped, and the few bytes that
/// it takes to sign in, to free space and to revoke access.
fn fits_the_reserve(envelope: &Envelope) -> bool {
    if let Some(Command::Assistant(command)) = &envelope.command {
        return command.fits_the_reserve();
    }
    if let Some(Command::Retention(command)) = &envelope.command {
        use holdfast_core::retention::commands::Action;
        // Deletions and notice periods go on while the disk is full, so holds and longer periods must too.
        return matches!(command.action, Some(Action::Hold(_) | Action::SetPolicy(_)));
    }
    if let Some(Command::App(app)) = &envelope.command {
        return app.revokes() || app.signs_in();
    }
    if let Some(Command::Site(site)) = &envelope.command {
        use holdfast_core::sites::commands::Action;
        return matches!(site.action, Some(Action::Remove(_) | Action::SetLink(_) | Action::NoteFault(_)));
    }
    matches!(
        envelope.command,
        Some(
            Command::NotePair(_)
                | Command::UpdateCluster(_)
                | Command::DeleteMessage(_)
                | Command::DecideReport(_)
                | Command::RemoveFiles(_)
                | Command::ResolveConflict(_)
                | Command::UpdateFileRules(_)
                | Command::CreateSession(_)
                | Command::RevokeSession(_)
                | Command::UpdateUser(_)
                | Command::RemoveMember(_)
                | Command::SetBotToken(_)
                | Command::EnterByDirectory(_)
                | Command::UseFactor(_)
                | Command::NoteAudit(_)
                | Command::Scrub(_)
                | Command::VoiceCall(_)
                | Command::Feed(_)
        )
    )
}

/// A handle on the running node; clones share it.
#[derive(Clone)]
pub struct Node {
    shared: Arc<Shared>,
    threads: Arc<Mutex<Vec<JoinHandle<()>>>>,
    /// The two threads' work, when it is done by whoever calls: for simulations.
    inline: Option<Arc<start::Inline>>,
}

impl Node {
    /// Proposes a change and waits until it is durable and applied.
    ///
    /// # Errors
    /// [`ProposeError`]: the change was refused, could not be taken, or the node stops.
    pub async fn propose(&self, envelope: &Envelope) -> Result<Answer, ProposeError> {
        let (sender, mut receiver) = oneshot::channel();
        self.propose_into(envelope, ReplyTo::Task(sender))?;
        tokio::select! {
            biased;
            answer = &mut receiver => return answer.unwrap_or(Err(ProposeError::Stopping)),
            () = self.sends_away() => {}
        }
        // Who steps down answers what waits. Who can only wait itself, for a disk or for the others, answers nobody.
        let last_word = std::time::Duration::from_millis(limits::LAST_WORD_MS_MAX);
        match tokio::time::timeout(last_word, receiver).await {
            Ok(answer) => answer.unwrap_or(Err(ProposeError::Stopping)),
            Err(_) => Err(ProposeError::NotActive),
        }
    }

    /// Resolves when the node is not active to its clients.
    async fn sends_away(&self) {
        let mut role = self.watch_role();
        // The other end lives as long as this handle.
        drop(role.wait_for(|role| *role == Role::Standby).await);
    }

    /// For how long the log has waited for the disk to take its last write; zero when it does not.
    #[must_use]
    pub fn waits_for_disk(&self) -> std::time::Duration {
        self.shared.waits_for_disk()
    }

    /// Whether whoever calls the node does its work, as in a simulation.
    #[must_use]
    pub fn is_inline(&self) -> bool {
        self.inline.is_some()
    }

    /// Proposes a change; the answer goes to `reply`.
    ///
    /// # Errors
    /// As [`Node::propose`], for everything that is known at once; `reply` is then dropped unused.
    pub fn propose_into(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError> {
        if self.role() != Role::Active {
            return Err(ProposeError::NotActive);
        }
        let consensus = self.shared.consensus.as_deref();
        let majority_has_room = consensus.map(Consensus::has_room);
        if (!self.accepting() || majority_has_room == Some(false)) && !fits_the_reserve(envelope) {
            // While a cluster has room, another node takes the write.
            return Err(if majority_has_room == Some(true) { ProposeError::NotActive } else { ProposeError::DiskFull });
        }
        if let Some(command) = &envelope.command {
            let level = self.shared.level.load(Ordering::Relaxed);
            pair::allowed(command, level).map_err(ProposeError::Refused)?;
        }
        let now_ms = self.shared.execution.now_ms();
        match (self.check(envelope, now_ms), consensus) {
            (Ok(()), Some(consensus)) => return consensus.submit(envelope, reply),
            (Err(ProposeError::Refused(_)), Some(consensus)) => return consensus.check_again(envelope, reply),
            (checked, _) => checked?,
        }
        let pushed = self.shared.queue.push(queue::Proposal::command(envelope, self.level(), reply), now_ms);
        self.kick();
        pushed
    }

    /// Checks a command against the state as it is now. Logs nothing.
    ///
    /// # Errors
    /// [`ProposeError::Refused`], [`ProposeError::State`].
    pub fn check(&self, envelope: &Envelope, now_ms: u64) -> Result<(), ProposeError> {
        machine::check(&self.shared.projection, envelope, now_ms).map_err(|error| match error {
            RuleError::Refused(refusal) => ProposeError::Refused(refusal),
            RuleError::View(error) => {
                self.shared.fatal(&error.to_string());
                ProposeError::State(error)
            }
        })
    }

    /// Makes this node the active one of `epoch`: logs the record that begins it, then takes writes. Clients are answered
    /// as soon as that record is committed and applied.
    ///
    /// # Errors
    /// [`ProposeError::Stopping`].
    pub fn activate(&self, epoch: u64) -> Result<(), ProposeError> {
        let shared = &self.shared;
        shared.epoch.store(epoch, Ordering::Release);
        shared.taking.store(true, Ordering::Release);
        shared.isolated.store(false, Ordering::Relaxed);
        shared.fence.set(Mode::Active(epoch));
        let record = EpochRecord { rules: Some(rules_at(self.level())) };
        let first = queue::Proposal::internal(EntryKind::EpochStarted, record.encode_to_vec().into(), ReplyTo::Nobody);
        let opened = shared.queue.open(shared.reader.last_position().hlc, first, shared.execution.now_ms());
        self.kick();
        opened
    }

    /// Moves the log's clock forward, so that no ID from before this time is handed out any more.
    pub fn advance_clock(&self, unix_ms: u64) {
        self.shared.queue.advance(unix_ms);
    }

    /// Takes no writes any more. When this returns nothing of this node's own is appended any more; whoever waits for an
    /// answer is told `not_active`. Blocks while an append is on its way.
    pub fn step_down(&self) {
        let shared = &self.shared;
        shared.fence.set(Mode::Idle);
        {
            let mut role = shared.role.write();
            shared.taking.store(false, Ordering::Release);
            *role = Role::Standby;
            shared.tell_role(*role);
        }
        let waiting = shared.queue.shut();
        shared.gate.step_down();
        writer::refuse_all(waiting.into_iter().map(|proposal| proposal.reply), || ProposeError::NotActive);
        self.kick();
    }

    /// Takes records of the active of `epoch` from now on, and of no other.
    pub fn follow(&self, epoch: u64) {
        self.shared.fence.set(Mode::Following(epoch));
    }

    /// Takes records of nobody any more, unless this node is the active.
    pub fn unfollow(&self) {
        self.shared.fence.unfollow();
    }

    /// Hands over what the active sent. It is appended when it continues the log; [`NodeEvents`] tells. False when the
    /// node stops.
    #[must_use]
    pub fn receive(&self, received: Received) -> bool {
        let taken = self.shared.queue.push_received(received);
        self.kick();
        taken
    }

    /// Removes the segments of the log whose records are all below `index`, soon. What may go is up to the caller: see
    /// `holdfast_admin::maintenance`. Blocks while their lineage is stored.
    pub fn trim_log(&self, index: u64) {
        // Trimming must still free a full disk. A gap in the lineage only means that less can be proven.
        if let Err(error) = self.log().keep_lineage(index) {
            tracing::warn!(%error, "cannot store the lineage of the trimmed records");
        }
        self.shared.queue.push_trim(index);
        self.kick();
    }

    /// Starts a new log segment, soon. Does nothing on a full disk.
    pub fn seal_log(&self) {
        self.shared.queue.push_seal();
        self.kick();
    }

    /// Everything up to `index` is committed: it is applied and acknowledged.
    pub fn commit(&self, index: u64) {
        self.shared.gate.commit(index);
        self.kick();
    }

    /// Up to where records are known to be committed.
    #[must_use]
    pub fn committed_index(&self) -> u64 {
        self.shared.gate.committed()
    }

    /// Lets writes wait (`true`) or go on. When this returns none is on its way to the log. Blocks for an append.
    pub fn hold_writes(&self, held: bool) {
        self.shared.fence.hold(held);
        self.kick();
    }

    /// Refuses writes with `not_active` while the active can acknowledge nothing (`true`), or takes them again. To its clients
    /// it is a standby for so long.
    pub fn set_isolated(&self, isolated: bool) {
        self.set_away(&self.shared.isolated, isolated);
    }

    /// The same while the pair's part of this node does not move, so that the others go on without it.
    pub fn set_stuck(&self, stuck: bool) {
        self.set_away(&self.shared.stuck, stuck);
    }

    fn set_away(&self, why: &AtomicBool, away: bool) {
        let role = self.shared.role.write();
        why.store(away, Ordering::Relaxed);
        self.shared.tell_role(*role);
    }

    /// Whether there is no other data node, so that what is durable here is committed.
    pub fn set_alone(&self, alone: bool) {
        let mut fenced = self.shared.fence.lock();
        fenced.alone = alone;
        self.shared.alone.store(alone, Ordering::Relaxed);
        if alone {
            self.shared.gate.commit(self.shared.reader.last_durable_index());
        }
        drop(fenced);
        self.kick();
    }

    /// Refuses commands above this level from now on: some member would not understand them.
    pub fn set_level(&self, level: u32) {
        self.shared.level.store(level, Ordering::Relaxed);
    }

    /// The level of commands that every member of the pair understands.
    #[must_use]
    pub fn level(&self) -> u32 {
        self.shared.level.load(Ordering::Relaxed)
    }

    /// How often the state differed from a recorded state hash since the start. Anything but 0 is an alarm.
    #[must_use]
    pub fn state_mismatches(&self) -> u64 {
        self.shared.mismatches.load(Ordering::Relaxed)
    }

    /// Tells when the role changes.
    #[must_use]
    pub fn watch_role(&self) -> tokio::sync::watch::Receiver<Role> {
        self.shared.role_changed.subscribe()
    }

    /// Does the threads' work on the caller's, where there are none.
    fn kick(&self) {
        if let Some(inline) = &self.inline {
            inline.pump(&self.shared);
        }
    }

    /// The applied state.
    #[must_use]
    pub fn projection(&self) -> &Projection {
        &self.shared.projection
    }

    /// The log, for readers.
    #[must_use]
    pub fn log(&self) -> &LogReader {
        &self.shared.reader
    }

    /// What the node is to its clients: an active that can acknowledge nothing is none to them.
    #[must_use]
    pub fn role(&self) -> Role {
        self.shared.told_role(*self.shared.role.read())
    }

    /// The epoch's number.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.shared.epoch.load(Ordering::Relaxed) >> 16
    }

    /// The index of the last applied entry.
    #[must_use]
    pub fn applied_index(&self) -> u64 {
        self.shared.applied.load(Ordering::Acquire)
    }

    /// The contents that the state has come to refer to since the last call; `None`: too many to list.
    pub fn take_new_contents(&self) -> Option<Vec<holdfast_core::chat::contents::Content>> {
        self.shared.new_contents.take()
    }

    /// The contents that the state has stopped referring to since the last call; `None`: too many to list.
    pub fn take_released_contents(&self) -> Option<Vec<holdfast_core::chat::contents::Content>> {
        self.shared.released_contents.take()
    }

    /// How full the proposal queue is.
    #[must_use]
    pub fn queue_state(&self) -> QueueState {
        self.shared.queue.state()
    }

    /// Whether writes are taken; false when the disk is nearly full.
    #[must_use]
    pub fn accepting(&self) -> bool {
        self.shared.accepting.load(Ordering::Relaxed)
    }

    /// Takes writes, or refuses them with `disk_full` until told otherwise.
    pub fn set_accepting(&self, accepting: bool) {
        self.shared.accepting.store(accepting, Ordering::Relaxed);
    }

    /// Stops the node: what was proposed is logged, and answered if it is committed within `patience`; the state is
    /// checkpointed. Blocks.
    pub fn stop(&self, patience: std::time::Duration) {
        let shared = &self.shared;
        shared.queue.close();
        shared.committed.lock().take();
        shared.fence.hold(false);
        let active = *shared.role.read() == Role::Active;
        let now = std::time::Instant::now();
        shared.gate.stop_at(if active { now + patience } else { now });
        self.kick();
        for thread in std::mem::take(&mut *self.threads.lock()) {
            if thread.join().is_err() {
                tracing::error!("a node thread panicked");
            }
        }
    }
}

#[cfg(test)]
mod tests;
