//! Proposing a diverged tail to the active again, in the order of the tail. Every record has its place in the list, and the
//! active remembers in its log how far it is: sending again what was sent does nothing.
//!
//! A batch is proposed as a whole before the first answer is waited for, so that its records share syncs and journeys to
//! the standby. They stay in order all the same: the queue before the log keeps it, and nothing is proposed behind a record
//! that the queue did not take. Must never hold more of a tail in memory than one batch.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_core::command::{self, Actor, Command, Envelope, NotePair, PairEvent};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::merge;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::view::ViewError;
use holdfast_store::last_copy;
use holdfast_store::node::{Answer, Node, ProposeError, ReplyTo};
use holdfast_store::oplog::Lineage;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::context::Context;
use super::link::{Link, LinkError};
use super::quarantine::{self, Items, Tail};
use super::wire::{Class, Salvage, SalvageRefusal};
use crate::limits;

/// The command level of [`command::Salvage::keeps_newer_sends`].
const KEEPS_NEWER_SENDS_LEVEL: u32 = 7;

/// How far the tail is that is being proposed now, for the status.
#[derive(Debug, Default)]
pub(super) struct Progress(Mutex<Option<(PathBuf, Salvaged)>>);

/// How much of a tail the active has had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Salvaged {
    /// Records that are dealt with.
    pub(super) done: u64,
    /// All that have to be proposed.
    pub(super) records: u64,
}

impl Progress {
    fn set(&self, tail: &Tail, salvaged: Salvaged) {
        *self.0.lock() = Some((tail.dir.clone(), salvaged));
    }

    /// How far the tail in this directory is; `None` when it is not its turn.
    pub(super) fn of(&self, dir: &Path) -> Option<Salvaged> {
        self.0.lock().as_ref().filter(|(at, _)| at == dir).map(|(_, salvaged)| *salvaged)
    }
}

/// Sends what is in quarantine and not yet proposed to whoever is active, as long as the node runs: to the other node, or
/// to itself, when it was promoted before the other one had taken everything.
pub(super) async fn keep_sending(context: Arc<Context>, node: Node) {
    let mut look = tokio::time::interval(Duration::from_millis(limits::SALVAGE_LOOK_MS));
    look.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        look.tick().await;
        let tails = quarantine::unsalvaged(&context.place.data).unwrap_or_default();
        if tails.is_empty() {
            continue;
        }
        // A node of a cluster proposes by itself, once it has joined.
        let active = if node.is_clustered() { node.serves().then_some(context.member) } else { context.leader().await };
        // Only a log that continues the active node's proves that the fork is part of its history.
        let last_writer = Epoch(node.log().last_position().epoch).member();
        let Some(active) = active.filter(|active| [context.member, last_writer].contains(active)) else { continue };
        for tail in tails {
            let sent = if active == context.member {
                propose_all(&context, &node, &tail).await
            } else {
                send(&context, active, &tail).await
            };
            if let Err(error) = sent {
                tracing::warn!(tail = %tail.dir.display(), %error, "the tail could not be proposed yet; trying again");
                break;
            }
        }
    }
}

/// One tail on its way: what of it is dealt with, and the records that come next.
struct Sending<'a> {
    context: &'a Context,
    tail: &'a Tail,
    items: Items,
    salvaged: Salvaged,
    /// The records from `salvaged.done` on that were read already.
    ahead: VecDeque<Bytes>,
    refusals: BTreeMap<u64, SalvageRefusal>,
    /// When the log was told last how far it is.
    said: Instant,
}

impl<'a> Sending<'a> {
    fn begin(context: &'a Context, tail: &'a Tail) -> std::io::Result<Self> {
        let salvaged = Salvaged { done: 0, records: tail.items()?.count_all()? };
        context.salvage.set(tail, salvaged);
        let (items, ahead) = (tail.items()?, VecDeque::new());
        Ok(Self { context, tail, items, salvaged, ahead, refusals: BTreeMap::new(), said: Instant::now() })
    }

    const fn is_done(&self) -> bool {
        self.salvaged.done >= self.salvaged.records
    }

    /// The next records, as many as fit into one message.
    fn batch(&mut self) -> std::io::Result<Vec<Bytes>> {
        let mut bytes: usize = self.ahead.iter().map(Bytes::len).sum();
        while self.ahead.len() < limits::SALVAGE_BATCH_ITEMS && bytes < limits::PEER_SALVAGE_BYTES_MAX / 2 {
            let Some(item) = self.items.next_item()? else { break };
            bytes += item.len();
            self.ahead.push_back(item);
        }
        let mut within = 0;
        let fits = |item: &&Bytes| {
            let first = within == 0;
            within += item.len();
            first || within <= limits::PEER_SALVAGE_BYTES_MAX / 2
        };
        Ok(self.ahead.iter().take_while(fits).cloned().collect())
    }

    /// Everything before `upto` is dealt with. Fails when that is nothing new: whoever is active cannot take any now.
    fn answered(&mut self, upto: u64, refused: Vec<SalvageRefusal>) -> std::io::Result<()> {
        let upto = upto.min(self.salvaged.records);
        if upto <= self.salvaged.done {
            return Err(std::io::Error::other("the active took none of the records"));
        }
        for _ in self.salvaged.done..upto {
            if self.ahead.pop_front().is_none() {
                self.items.skip_item()?; // it had that one before this node was started
            }
        }
        self.salvaged.done = upto;
        self.context.salvage.set(self.tail, self.salvaged);
        self.refusals.extend(refused.into_iter().map(|refusal| (refusal.ordinal, refusal)));
        if self.said.elapsed() >= Duration::from_millis(limits::SALVAGE_TELL_MS) {
            self.said = Instant::now();
            let Salvaged { done, records } = self.salvaged;
            tracing::info!(tail = %self.tail.dir.display(), done, records, "the tail is being proposed again");
        }
        Ok(())
    }

    /// Notes that everything was proposed.
    fn finish(self) -> std::io::Result<()> {
        let (proposed, refusals) = (self.salvaged.records, self.refusals);
        let tail = self.tail.dir.display();
        tracing::info!(%tail, proposed, refused = refusals.len(), "the tail was proposed again");
        let refused: Vec<String> =
            refusals.values().map(|one| format!("{}: {} ({})", one.ordinal, one.text, one.code)).collect();
        if let Some(first) = refusals.values().next() {
            let (count, archive) = (refusals.len(), self.tail.archive());
            let reason = format!("{count} records of {} were not merged: {}", archive.display(), first.text);
            let name = format!("refused-{}-{}", self.tail.fork, self.tail.epoch);
            last_copy::quarantine(&self.context.place.data, &name, &reason, &[])?;
        }
        self.tail.salvaged(proposed, &refused)
    }
}

/// Sends one tail from its beginning; what the active has had already it passes over.
async fn send(context: &Context, active: Member, tail: &Tail) -> std::io::Result<()> {
    let mut sending = Sending::begin(context, tail)?;
    if !sending.is_done() {
        let (_, mut link) = context.dial(active, Class::Salvage).await.map_err(std::io::Error::other)?;
        link.receiver().set_silence_max(Some(Duration::from_millis(limits::LOG_LINK_IDLE_MS)));
        while !sending.is_done() {
            let (first_ordinal, items) = (sending.salvaged.done, sending.batch()?);
            let message = Salvage::Batch { tail: tail.id(), first_ordinal, items };
            link.sender().send(&message).await.map_err(std::io::Error::other)?;
            let answer = link.receiver().receive().await.map_err(std::io::Error::other)?;
            let Salvage::Answer { upto, refused } = answer else { continue };
            sending.answered(upto, refused)?;
        }
    }
    sending.finish()
}

/// Proposes one tail here, where this node is the active.
async fn propose_all(context: &Context, node: &Node, tail: &Tail) -> std::io::Result<()> {
    let mut sending = Sending::begin(context, tail)?;
    let mut taking = Taking::new(context, node);
    while !sending.is_done() {
        let (first_ordinal, items) = (sending.salvaged.done, sending.batch()?);
        let (upto, refused) = taking.take(&tail.id(), (first_ordinal, &items)).await;
        sending.answered(upto, refused)?;
    }
    sending.finish()
}

/// The active's side: proposes each batch and tells what became of it.
pub(super) async fn serve(context: &Arc<Context>, node: &Node, mut link: Link) -> Result<(), LinkError> {
    let mut taking = Taking::new(context, node);
    loop {
        let Salvage::Batch { tail, first_ordinal, items } = link.receiver().receive().await? else { continue };
        let (upto, refused) = taking.take(&tail, (first_ordinal, &items)).await;
        link.sender().send(&Salvage::Answer { upto, refused }).await?;
    }
}

/// Takes the records of one tail on the active. When it is dropped, people are told how many were new.
struct Taking<'a> {
    context: &'a Context,
    node: &'a Node,
    tail: Bytes,
    new_records: u64,
    /// A record was refused for good, so that those behind it are out of their order for ever.
    broken: bool,
    admission: Arc<Mutex<Admission>>,
}

/// Checks the items of one tail against this node's log and state.
#[derive(Default)]
struct Admission {
    arrived: merge::Arrived,
    /// A record was found that this log does not have, so it has none of the later ones.
    has_diverged: bool,
    lineage: Option<Lineage>,
}

/// An item of a tail after that check.
enum Admitted {
    New(Box<command::Salvage>),
    /// It was applied before.
    Known,
    /// With the reason.
    Rejected(&'static str),
}

impl Admission {
    /// Checks items up to the first that can be judged only once those before it are applied. Blocks.
    fn check(&mut self, node: &Node, items: Vec<Bytes>) -> Result<Vec<Admitted>, ViewError> {
        let (mut admitted, mut has_new) = (Vec::with_capacity(items.len()), false);
        for bytes in items {
            let Some(item) = merge::Item::decode(bytes) else {
                admitted.push(Admitted::Rejected("it cannot be read"));
                continue;
            };
            if item.salvage.ordinal < merge::next_ordinal(node.projection(), &item.salvage.tail.unwrap_or_default())? {
                admitted.push(Admitted::Known);
                continue;
            }
            if has_new && item.depends_on_earlier() {
                break;
            }
            let salvage = match self.is_logged(node, &item) {
                Some(true) => merge::placeholder(&item.salvage),
                Some(false) => merge::admit(node.projection(), &mut self.arrived, item)?,
                None => {
                    admitted.push(Admitted::Rejected("the log is trimmed, so it is unknown whether they were applied"));
                    continue;
                }
            };
            has_new |= !merge::is_placeholder(&salvage);
            let keeps_newer_sends = node.level() >= KEEPS_NEWER_SENDS_LEVEL;
            admitted.push(Admitted::New(Box::new(command::Salvage { keeps_newer_sends, ..salvage })));
        }
        Ok(admitted)
    }

    /// Whether this history has the item's own record, as when the other node has mended its log. `None` if that is unknown.
    fn is_logged(&mut self, node: &Node, item: &merge::Item) -> Option<bool> {
        let command::Salvage { index, epoch, hlc, .. } = item.salvage;
        let record = item.hints.after_gap.unwrap_or(merge::Record { index, epoch, hlc });
        if self.has_diverged || record.index == 0 {
            return Some(false);
        }
        let log = node.log();
        let is_logged = match log.read_from(record.index).ok().and_then(|mut entries| entries.next()?.ok()) {
            Some(own) => (own.epoch, own.hlc.0) == (record.epoch, record.hlc),
            None if item.hints.after_gap.is_some() && record.index <= log.last_durable_index() => {
                self.lineage.get_or_insert_with(|| log.lineage()).epoch_at(record.index)? == record.epoch
            }
            None => false,
        };
        self.has_diverged = !is_logged;
        Some(is_logged)
    }
}

impl Drop for Taking<'_> {
    fn drop(&mut self) {
        if self.new_records == 0 {
            return;
        }
        let text = format!("tail {}", data_encoding::HEXLOWER.encode(&self.tail));
        let note =
            NotePair { what: PairEvent::Salvaged.into(), records: self.new_records, text, ..NotePair::default() };
        self.context.notices.write_later(note);
        let text = format!("{} records that only one node had were proposed again", self.new_records);
        self.context.notices.say(text, self.context.now_ms());
    }
}

/// What became of one record.
enum Proposed {
    /// It is in the log.
    New {
        answer: oneshot::Receiver<Result<Answer, ProposeError>>,
        is_placeholder: bool,
    },
    /// It was there before.
    Known,
    Refused(SalvageRefusal),
}

impl<'a> Taking<'a> {
    fn new(context: &'a Context, node: &'a Node) -> Self {
        Self { context, node, tail: Bytes::new(), new_records: 0, broken: false, admission: Arc::default() }
    }

    /// Proposes records, the first of them with this number. Gives up to where all are dealt with, and what was refused.
    async fn take(&mut self, tail: &Bytes, (first, items): (u64, &[Bytes])) -> (u64, Vec<SalvageRefusal>) {
        self.tail.clone_from(tail);
        let (admission, node, items) = (self.admission.clone(), self.node.clone(), items.to_vec());
        // Only the state of a node that serves has everything. One that cannot be read stops the node by itself.
        let check =
            move || if node.serves() { admission.lock().check(&node, items).unwrap_or_default() } else { Vec::new() };
        let admitted = super::bootstrap::blocking(self.context, check).await;
        let (proposed, mut upto) = (self.propose(first, admitted), first);
        let mut refused = Vec::new();
        for (number, one) in (first..).zip(proposed) {
            let refusal = match one {
                Proposed::Known => None,
                Proposed::Refused(refusal) => Some(refusal),
                Proposed::New { answer, is_placeholder } => match answer.await.unwrap_or(Err(ProposeError::Stopping)) {
                    Ok(Answer { outcome: Err(refusal), .. }) | Err(ProposeError::Refused(refusal)) => {
                        let Some(told) = self.refused(number, &refusal) else { break };
                        Some(told)
                    }
                    Ok(_) => {
                        self.new_records += u64::from(!is_placeholder);
                        None
                    }
                    // Not now: the sender tries again from here. What was proposed behind it is known then, if it got in.
                    Err(_) => break,
                },
            };
            refused.extend(refusal);
            upto = upto.max(number + 1);
        }
        (upto, refused)
    }

    /// Puts records into the queue as far as it takes them. Gives what became of each.
    fn propose(&mut self, first: u64, items: Vec<Admitted>) -> Vec<Proposed> {
        let mut proposed = Vec::with_capacity(items.len());
        for (number, item) in (first..).zip(items) {
            let salvage = match item {
                Admitted::New(salvage) => *salvage,
                Admitted::Known => {
                    proposed.push(Proposed::Known);
                    continue;
                }
                Admitted::Rejected(reason) => {
                    self.broken = true;
                    let (code, text) = ("invalid_command".to_owned(), reason.to_owned());
                    proposed.push(Proposed::Refused(SalvageRefusal { ordinal: number, code, text }));
                    continue;
                }
            };
            let is_placeholder = merge::is_placeholder(&salvage);
            let envelope = Envelope { actor: Some(Actor::system()), command: Some(Command::Salvage(salvage)) };
            let (sender, answer) = oneshot::channel();
            match self.node.propose_into(&envelope, ReplyTo::Task(sender)) {
                Ok(()) => proposed.push(Proposed::New { answer, is_placeholder }),
                Err(ProposeError::Refused(refusal)) => match self.refused(number, &refusal) {
                    Some(told) => proposed.push(Proposed::Refused(told)),
                    None => break,
                },
                Err(_) => break,
            }
        }
        proposed
    }

    /// How a refusal is told. `None` when it is not for ever: a record before it has to come first, or the other node has
    /// to be upgraded.
    fn refused(&mut self, ordinal: u64, refusal: &Refusal) -> Option<SalvageRefusal> {
        let waits = match refusal.code {
            RefusalCode::UpgradePending => true,
            RefusalCode::SalvageGap => !self.broken,
            _ => false,
        };
        if waits {
            return None;
        }
        self.broken = true;
        let (code, text) = (refusal.code.as_str().to_owned(), super::desk::refusal_text(refusal));
        Some(SalvageRefusal { ordinal, code, text })
    }
}
