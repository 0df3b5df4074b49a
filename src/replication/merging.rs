//! Whether a node of the pair still has a diverged tail to merge. Until it has, only that node has those records.

use holdfast_core::failover::{Epoch, Member, Status};
use holdfast_store::last_copy::{self, Evidence};
use parking_lot::Mutex;

use crate::desk::DeskError;
use crate::quarantine;
use crate::service::Group;

pub(super) const MERGING_PATH: &str = "/node/merging";

/// What the other node has answered last, and under which epoch and version of the pairing. A tail appears only before its node
/// catches up, so "none" holds until one of the two changes.
#[derive(Default)]
pub(super) struct PeerTail(Mutex<Option<Answer>>);

#[derive(Clone, Copy, PartialEq, Eq)]
struct Answer {
    peer: Member,
    pairing: (Epoch, u64),
    has_tail: bool,
}

impl PeerTail {
    /// Whether the present peer had one when it answered last.
    fn was_reported(&self, status: &Status) -> bool {
        self.0.lock().is_some_and(|last| last.has_tail && status.peer.is_some_and(|peer| peer.member == last.peer))
    }
}

impl Group {
    /// Whether this node has a tail that is not merged yet.
    pub(super) fn has_tail(&self) -> bool {
        quarantine::unsalvaged(&self.context.place.data).map_or(true, |tails| !tails.is_empty())
    }

    /// Refuses to remove the other node while it may have acknowledged records that this one lacks, unless an admin has accepted that.
    pub(super) async fn refuse_to_drop_records(&self) -> Result<(), DeskError> {
        let Some(status) = self.status_with_tail().await else { return Ok(()) };
        let has_tail = self.peer_may_have_tail(&status) || self.context.exchange.peer_tail.was_reported(&status);
        let may_have_more = has_tail || self.context.unproven.is_unconfirmed();
        last_copy::guard("the other node", Evidence::Compared { without_copy: may_have_more.into() }).map_err(|_| {
            let text = "the other data node may have records that this one lacks: start it and wait until `holdfast status` says \
                        protected; if it is lost for good, `holdfast pair leave --force` removes it without them";
            DeskError::new("pair_refused", text)
        })
    }

    /// The protocol's status, after the other node was asked for its tail if that is due.
    pub(super) async fn status_with_tail(&self) -> Option<Status> {
        let status = self.driver().status().await?;
        let Some(none) = self.awaited_answer(&status) else { return Some(status) };
        // A node that was away gets what was found meanwhile before the pair is called protected.
        let (has_tail, ()) = tokio::join!(
            self.ask_node::<bool>(none.peer, MERGING_PATH),
            self.exchange_findings(vec![none.peer], false)
        );
        if let Some(has_tail) = has_tail {
            *self.context.exchange.peer_tail.0.lock() = Some(Answer { has_tail, ..none });
        }
        self.driver().status().await
    }

    /// Whether the other node has a tail, or is heard and has not said.
    pub(super) fn peer_may_have_tail(&self, status: &Status) -> bool {
        let is_possible =
            |none: Answer| self.context.is_reached(none.peer) || self.context.exchange.peer_tail.was_reported(status);
        self.awaited_answer(status).is_some_and(is_possible)
    }

    /// The answer that is still needed to call the pair protected. An older version is not asked.
    fn awaited_answer(&self, status: &Status) -> Option<Answer> {
        let peer = status.peer?.member;
        let none = Answer { peer, pairing: (status.epoch, status.pairing.version), has_tail: false };
        let is_due = status.protected && self.context.clones.is_identified(peer);
        (is_due && *self.context.exchange.peer_tail.0.lock() != Some(none)).then_some(none)
    }
}
