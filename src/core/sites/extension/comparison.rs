//! A summary of the evidence that two sites must both have, which a drill compares.
//!
//! It counts contents, not rows: sites may store one version in different rows, and differ in when and by whom it was removed.

use std::collections::BTreeSet;

use prost::Message as _;
use serde::{Deserialize, Serialize};

use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::retention::coverage::Coverage;
use crate::retention::preserve::Coverages;
use crate::retention::row::Preserved;
use crate::retention::{self, edit_history, holds, jobs, scan};
use crate::sites::mutation::Mutation;
use crate::sites::name::{hash, hash_numbers};
use crate::sites::row::Site;
use crate::sites::{Read, bit, unix_ms, zones};
use crate::view::View;

/// New evidence changes few of these during a drill, so the others can be compared exactly.
const BUCKETS: u64 = 64;

/// For each bucket: the number of its items, and the sum of their hashes. Empty if there are none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceSummary(Vec<(u64, u64)>);

/// Whether this site has preserved all that it is going to: no edit history waits to be collected, and no messages wait for a purge.
pub fn is_settled(view: &dyn View) -> Read<bool> {
    Ok(edit_history::due(view)?.is_empty() && jobs::due(view)?.is_empty())
}

impl EvidenceSummary {
    /// Reads what is covered at a time in the conversations that this site and a peer both hold.
    pub fn read(view: &dyn View, site: &Site, peer: u32, at_ms: u64) -> Read<Self> {
        let mut summary = Self::default();
        if retention::state(view)?.is_none() || Mutation::LocalEvidence.is_on() {
            return Ok(summary);
        }
        let both = bit(site.number) | bit(peer);
        let is_common = |channel: ChannelId| Read::Ok(zones::holders(view, site, channel.0)? & both == both);
        // The rows of a message are among those of one millisecond.
        let (mut coverages, mut group, mut seen) = (Coverages::new(Coverage::at, at_ms), None, BTreeSet::new());
        for found in scan::preserved(view) {
            let (Key::Preserved(channel, _), row) = found? else { continue };
            if group.replace((channel, unix_ms(row.message))) != group {
                seen.clear();
            }
            if is_common(channel)? && coverages.of(view, channel)?.covers(&row) {
                contents(channel, &row).filter(|item| seen.insert(*item)).for_each(|item| summary.add(item));
            }
        }
        let held: BTreeSet<u64> = holds::active(view)?.iter().flat_map(|(_, hold)| hold.users.clone()).collect();
        for found in scan::values(view, scan::kind_of(Key::HeldMember(ChannelId(0), UserId(0)))) {
            if let (Key::HeldMember(channel, user), _) = found?
                && held.contains(&user.0)
                && is_common(channel)?
            {
                summary.add(hash_numbers([channel.0, user.0]));
            }
        }
        for user in held {
            let identity = crate::erasure::progress_of(view, UserId(user))?.identity;
            identity.into_iter().for_each(|_| summary.add(hash_numbers([user])));
        }
        Ok(summary)
    }

    fn add(&mut self, item: u64) {
        self.0.resize(BUCKETS as usize, (0, 0));
        if let Some((count, sum)) = self.0.get_mut((item % BUCKETS) as usize) {
            (*count, *sum) = (*count + 1, sum.wrapping_add(item));
        }
    }

    /// Whether a peer's summary has all that this site had `before` it asked. The answer follows the peer's own new evidence, so it has
    /// nothing beyond what this site has `after` it.
    #[must_use]
    pub fn includes(&self, before: &Self, after: &Self) -> bool {
        (0..BUCKETS as usize).all(|at| {
            let [theirs, before, after] = [self, before, after].map(|one| one.0.get(at).copied().unwrap_or_default());
            before.0 == 0 || theirs == before || theirs == after || before.0 < theirs.0 && theirs.0 < after.0
        })
    }
}

/// The hashes of a row's text, and of each thing that it has beside.
fn contents(channel: ChannelId, row: &Preserved) -> impl Iterator<Item = u64> {
    let text = hash_numbers([channel.0, hash(&row.text().encode_to_vec())]);
    let parts = (row.files.iter().map(prost::Message::encode_to_vec))
        .chain(row.extras.iter().map(prost::Message::encode_to_vec))
        .chain(row.transcript.iter().map(prost::Message::encode_to_vec))
        .chain(row.press.iter().map(prost::Message::encode_to_vec));
    parts.map(move |part| hash_numbers([text, hash(&part)])).chain([text])
}
