//! `pair/unproven.json`: this node became active without proof that it had every acknowledged record. The file stays until the other
//! node has compared its log, or is no longer a member.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::remove_durably;
use holdfast_core::failover::{Member, Status};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::rejoin::{read_json, write_json};
use crate::service::Group;

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Promotion {
    /// Unix milliseconds.
    at_ms: u64,
    /// The node that may have more.
    peer: Member,
    /// An admin has seen what may be lost, and confirmed it.
    forced: bool,
}

pub(super) struct Unproven {
    path: PathBuf,
    promotion: Mutex<Option<Promotion>>,
}

impl Unproven {
    /// A file that cannot be read still says that there was such a promotion.
    pub(super) fn open(pair_dir: &Path, peer: Option<Member>, now_ms: u64) -> Self {
        let path = pair_dir.join("unproven.json");
        let promotion = read_json(&path).unwrap_or_else(|error| {
            tracing::warn!(%error, "cannot read when this node was promoted");
            Some(Promotion { at_ms: now_ms, peer: peer.unwrap_or_default(), forced: false })
        });
        Self { path, promotion: promotion.into() }
    }

    /// Records a promotion durably. The time of an earlier one stays.
    pub(super) fn begin(&self, peer: Member, forced: bool, now_ms: u64) -> io::Result<()> {
        let at_ms = self.promotion.lock().map_or(now_ms, |earlier| earlier.at_ms);
        let promotion = Promotion { at_ms, peer, forced };
        write_json(&self.path, &promotion)?;
        *self.promotion.lock() = Some(promotion);
        Ok(())
    }

    /// When the promotion was, unless this status settles it.
    pub(super) fn since_ms(&self, status: &Status) -> Option<u64> {
        let promotion = (*self.promotion.lock())?;
        let is_member = status.peer.is_some_and(|peer| peer.member == promotion.peer);
        let is_back = status.protected && status.active.is_some();
        (is_member && !is_back).then_some(promotion.at_ms)
    }

    /// Removes the record once it is settled.
    pub(super) fn review(&self, status: &Status) {
        if self.promotion.lock().is_none() || self.since_ms(status).is_some() {
            return;
        }
        match remove_durably(&self.path) {
            Ok(()) => *self.promotion.lock() = None,
            Err(error) => tracing::debug!(%error, "cannot remove the record of a promotion yet"),
        }
    }

    /// Whether there was one that no admin has confirmed.
    pub(super) fn is_unconfirmed(&self) -> bool {
        self.promotion.lock().is_some_and(|promotion| !promotion.forced)
    }
}

impl Group {
    /// When this node was promoted although the other one may have records that it lacks, in Unix milliseconds.
    #[must_use]
    pub fn unproven_promotion_ms(&self) -> Option<u64> {
        self.context.unproven.since_ms(&self.driver().latest()?)
    }
}
