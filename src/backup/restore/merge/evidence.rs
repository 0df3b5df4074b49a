//! The evidence of one conversation that the running server lacks: what the source had preserved, and what does not come back into the chat.
//! Only what the server's own holds and periods cover is taken, because its retention job would discard the rest.

use std::collections::BTreeSet;
use std::sync::Arc;

use holdfast_base::clock::now_ms;
use holdfast_core::erasure::{self, progress::FormerIdentity};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::machine::has_fifth_rules;
use holdfast_core::retention::commands::PolicyChange;
use holdfast_core::retention::coverage::Coverage;
use holdfast_core::retention::lineage::{self, has_been_member};
use holdfast_core::retention::row::{Preserved, Removal};
use holdfast_core::retention::{evidence_in, holds, is_preserved, policy, scan};
use holdfast_core::rows::{Channel, Message, Reference};
use holdfast_core::view::{Changes, View};

use super::compare::Place;
use super::history::History;
use super::{Job, MergeCounts, MergeReason, Result};

type Sides<'a> = (&'a Job<'a>, &'a History<'a>);
type Placed<'a> = (Place, &'a Message);

pub(super) struct Evidence {
    /// The conversation in the source, and on the server.
    lost: ChannelId,
    target: ChannelId,
    there: Coverage,
    here: Coverage,
    /// Held people and former members who were in the conversation only in the source. That keeps it covered.
    pub(super) held_members: Vec<u64>,
    /// The conversations whose imported history it holds only in the source.
    pub(super) continues: Vec<u64>,
    pub(super) rows: Vec<Preserved>,
    /// The names of erased people, by their IDs.
    pub(super) identities: Vec<(u64, FormerIdentity)>,
}

impl Evidence {
    pub(super) fn new(
        history: &History<'_>,
        live: &dyn View,
        (row, existing): (&Channel, Option<ChannelId>),
    ) -> Result<Self> {
        let (lost, target) = (ChannelId(row.id), existing.unwrap_or(ChannelId(row.id)));
        // The server as it will be after the merge.
        let mut merged = Changes::new(live);
        if existing.is_none() {
            merged.put(Key::Channel(target), row.clone())?;
            let periods = history.policies.of_lost((history.state, live), row)?;
            merged.put(Key::Policy(target.0), policy::immediate(&PolicyChange { target: target.0, periods }, 0))?;
        }
        let mut held: BTreeSet<u64> = holds::active(live)?.iter().flat_map(|(_, hold)| hold.users.clone()).collect();
        let (mut known, mut continues) = (Arc::unwrap_or_clone(lineage::of(live, target)?), Vec::new());
        if has_fifth_rules(live)? {
            for user in lineage::people(history.state, lost)? {
                held.extend(history.state.get(&Key::Member(lost, UserId(user)))?.is_none().then_some(user));
            }
            continues
                .extend(lineage::of(history.state, lost)?.continues.iter().filter(|id| !known.continues.contains(id)));
            known.continues.extend(&continues);
            merged.put(Key::Lineage(target), known)?;
        }
        let mut held_members = Vec::new();
        for user in held.into_iter().map(UserId) {
            if has_been_member(history.state, lost, user)? && !has_been_member(live, target, user)? {
                merged.put(Key::HeldMember(target, user), Reference::default())?;
                held_members.push(user.0);
            }
        }
        let (there, here) = (Coverage::of(history.state, lost, now_ms())?, Coverage::of(&merged, target, now_ms())?);
        Ok(Self { lost, target, there, here, held_members, continues, rows: Vec::new(), identities: Vec::new() })
    }

    /// Offers all that the source has preserved.
    pub(super) fn offer_preserved(&mut self, sides: Sides<'_>, counts: &mut MergeCounts) -> Result<()> {
        let lost = self.lost;
        for found in scan::by_id::<Preserved>(sides.1.state, |slot| Key::Preserved(lost, slot)) {
            let is_covered = self.offer(sides, Arc::unwrap_or_clone(found?.1), counts)?;
            counts.leave_out(MergeReason::EvidenceReleased, (!is_covered).into());
        }
        Ok(())
    }

    /// Offers the names of the erased people who were in the conversation, or are among `people`.
    pub(super) fn offer_names(
        &mut self,
        (job, history): Sides<'_>,
        people: &BTreeSet<u64>,
        counts: &mut MergeCounts,
    ) -> Result<()> {
        let is_preserving = |coverage: &Coverage| coverage.preserved_until_ms(&Preserved::default()) > 0;
        for (id, identity) in &history.identities {
            if !identity.channels.contains(&self.lost.0) && !people.contains(id) {
                continue;
            }
            let (user, live) = (UserId(*id), job.live.projection());
            let kept = erasure::progress_of(live, user)?.identity;
            if kept.is_some_and(|kept| kept.channels.contains(&self.target.0)) {
                continue;
            }
            if self.here.may_hold(user) || is_preserving(&self.here) {
                counts.evidence += 1;
                self.identities.push((*id, FormerIdentity { channels: vec![self.target.0], ..identity.clone() }));
            } else if history.holds_missing > 0 && self.there.may_hold(user) || is_preserving(&self.there) {
                counts.leave_out(MergeReason::EvidenceUncovered, 1);
            }
        }
        Ok(())
    }

    /// Offers the parts of a message that the server's message, if it has one, lacks.
    pub(super) fn offer_message(
        &mut self,
        sides: Sides<'_>,
        (lost, here, removal): (Placed<'_>, Option<Placed<'_>>, Removal),
        counts: &mut MergeCounts,
    ) -> Result<()> {
        if self.here.is_empty() && self.there.is_empty() {
            return Ok(());
        }
        let (source, live) = (sides.1.state, sides.0.live.projection());
        let present = here.map(|(place, row)| evidence_in(live, place, row)).transpose()?.unwrap_or_default();
        for row in evidence_in(source, lost.0, lost.1)? {
            if !present.iter().any(|other| other.includes(&row)) && !is_preserved(source, self.lost, &row)? {
                // An earlier version has its own reason and remover.
                let removal = if row.removed_by == 0 { removal.into() } else { row.removal };
                self.offer(sides, Preserved { removal, ..row }, counts)?;
            }
        }
        Ok(())
    }

    /// False if the server lacks it, and neither side covers it.
    fn offer(&mut self, (job, history): Sides<'_>, mut row: Preserved, counts: &mut MergeCounts) -> Result<bool> {
        let live = job.live.projection();
        if is_preserved(live, self.target, &row)? {
            return Ok(true);
        }
        if !self.here.covers(&row) {
            // A hold that the server knows in its newest form was released on purpose.
            let is_covered_there =
                history.holds_missing > 0 && self.there.is_held(&row) || self.there.preserved_until_ms(&row) > now_ms();
            counts.leave_out(MergeReason::EvidenceUncovered, is_covered_there.into());
            return Ok(is_covered_there);
        }
        for file in std::mem::take(&mut row.files) {
            if history.fetch(job, &file)? {
                row.files.push(file);
            } else {
                let is_skipped = job.options.skip_damaged_files;
                counts.leave_out(if is_skipped { MergeReason::FileSkipped } else { MergeReason::FileMissing }, 1);
                row.absent_files.push(file);
            }
        }
        if !is_preserved(live, self.target, &row)? {
            counts.evidence += 1;
            self.rows.push(row);
        }
        Ok(true)
    }
}
