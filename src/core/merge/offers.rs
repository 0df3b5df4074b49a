//! Evidence from before the fork that only a hold or period of the tail covers, or keeps from expiring. The active node did not know that, and may have removed some.
//! So the returning node offers all of it, and [`admit`](super::admit()) takes what is no longer in the chat.

use std::sync::Arc;

use bytes::Bytes;
use prost::Message as _;

use super::plan::sealed;
use super::variant::{Hints, Item, no_change, placeholder};
use crate::command::{Actor, Salvage};
use crate::ids::{ChannelId, Hlc};
use crate::keys::Key;
use crate::limits::SALVAGE_OFFER_BYTES;
use crate::machine::has_fifth_rules;
use crate::retention::commands::{Action, Evidence};
use crate::retention::coverage::Coverage;
use crate::retention::policy::Chain;
use crate::retention::row::{Preserved, Removal};
use crate::retention::{self, clock, evidence_in, scan};
use crate::rows::{Channel, Message};
use crate::sites::Read;
use crate::view::{View, ViewError, ViewExt};

/// One version of a message, or a vote, press or reaction.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Offer {
    #[prost(fixed64, tag = "1")]
    channel: u64,
    #[prost(fixed64, tag = "2")]
    stream: u64,
    /// 0 for a row that was already preserved.
    #[prost(uint64, tag = "3")]
    seq: u64,
    #[prost(message, required, tag = "4")]
    row: Preserved,
    /// Only the tail's period of expiry covers it, so it is not wanted if a user has removed it.
    #[prost(bool, tag = "5")]
    is_only_unexpired: bool,
}

/// What a tail has added to the coverage of a conversation.
#[derive(Clone, Debug, PartialEq)]
struct Widened {
    channel: ChannelId,
    added: Option<Coverage>,
    held_members: Vec<u64>,
    /// If it has lengthened the period of expiry, or cancelled a shorter one: messages from this time on are within it.
    cutoff_ms: Option<u64>,
}

fn lengthened([fork, end]: [&dyn View; 2], channel: ChannelId, now_ms: u64) -> Read<Option<u64>> {
    let (old, new) = (Chain::of(fork, channel.0)?, Chain::of(end, channel.0)?);
    let is_longer =
        [now_ms, u64::MAX].into_iter().any(|ms| new.at(ms).cutoff_ms(u64::MAX) < old.at(ms).cutoff_ms(u64::MAX));
    let cutoff_ms = new.at(now_ms).cutoff_ms(clock::trusted_ms(end, now_ms)?);
    Ok((is_longer && has_fifth_rules(fork)?).then_some(cutoff_ms))
}

/// The conversations whose coverage a tail has widened.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Offers {
    /// The tail ID and time of their items.
    header: Salvage,
    channels: Vec<Widened>,
}

impl Offers {
    pub(super) fn find([fork, end]: [&dyn View; 2], header: Salvage) -> Read<Self> {
        let (now_ms, mut channels) = (Hlc(header.hlc).unix_ms(), Vec::new());
        if retention::state(end)?.is_some() {
            for found in scan::by_id::<Channel>(end, |id| Key::Channel(ChannelId(id))) {
                let channel = ChannelId(found?.0);
                let added = Coverage::of(end, channel, now_ms)?.added_to(&Coverage::of(fork, channel, now_ms)?);
                let held_members = added.as_ref().map_or(Ok(Vec::new()), |added| added.held_members(end, channel))?;
                let cutoff_ms = lengthened([fork, end], channel, now_ms)?;
                if added.is_some() || cutoff_ms.is_some() {
                    channels.push(Widened { channel, added, held_members, cutoff_ms });
                }
            }
        }
        Ok(Self { header, channels })
    }

    /// Produces their items one by one, because a hold may cover all history. They follow the other items of the merge.
    ///
    /// # Errors
    /// A failing state, or the error of `emit`.
    pub fn for_each<E: From<ViewError>>(
        &self,
        fork: &dyn View,
        mut emit: impl FnMut(Item) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut ordinal = 0;
        let mut next = |envelope, offers| {
            ordinal += 1;
            emit(Item {
                salvage: Salvage { ordinal, envelope, ..self.header.clone() },
                hints: Hints { offers, ..Hints::default() },
            })
        };
        let takes_all = has_fifth_rules(fork)?;
        for &Widened { channel: id @ ChannelId(channel), ref added, held_members: ref members, cutoff_ms } in
            &self.channels
        {
            if !members.is_empty() {
                next(preserving(Evidence { channel, rows: Vec::new(), held_members: members.clone() }), Vec::new())?;
            }
            let (mut batch, mut bytes) = (Vec::new(), 0);
            let mut offer = |(ChannelId(stream), seq), mut row: Preserved| -> Result<(), E> {
                let is_covered = added.as_ref().is_some_and(|added| added.covers(&row));
                let is_unexpired = seq > 0 && cutoff_ms.is_some_and(|cutoff_ms| row.created_ms >= cutoff_ms);
                row.is_early |= is_unexpired;
                if (is_covered || is_unexpired) && (takes_all || !row.needs_fifth_rules()) {
                    bytes += row.encoded_len();
                    if bytes > SALVAGE_OFFER_BYTES {
                        bytes = row.encoded_len();
                        next(no_change(), std::mem::take(&mut batch))?;
                    }
                    batch.push(Offer { channel, stream, seq, row, is_only_unexpired: !is_covered });
                }
                Ok(())
            };
            for found in scan::by_id::<Preserved>(fork, |slot| Key::Preserved(id, slot)) {
                offer((id, 0), Arc::unwrap_or_clone(found?.1))?;
            }
            scan::messages::<E>(fork, id, |place, message| {
                evidence_in(fork, place, message)?.into_iter().try_for_each(|row| offer(place, row))
            })?;
            if !batch.is_empty() {
                next(no_change(), batch)?;
            }
        }
        Ok(())
    }
}

fn preserving(evidence: Evidence) -> Bytes {
    sealed(Actor::system(), Action::Preserve(evidence).into())
}

/// The item that preserves those offers of one channel that the chat no longer has. The rule skips what is preserved already.
pub(super) fn admit(view: &dyn View, item: Salvage, offers: &[Offer]) -> Read<Salvage> {
    let mut missing = Evidence::default();
    for run in offers.chunk_by(|one, next| (one.stream, one.seq) == (next.stream, next.seq)) {
        let Some(&Offer { channel, stream, seq, .. }) = run.first() else { continue };
        let (removal, present) =
            match view.row::<Message>(Key::Message(ChannelId(stream), seq))?.filter(|row| !row.is_stub()) {
                None => ((seq > 0).then_some(Removal::Expired), Vec::new()),
                Some(row) if row.deleted_ms > 0 => (Some(Removal::Deleted), Vec::new()),
                Some(row) => (None, evidence_in(view, (ChannelId(stream), seq), &row)?),
            };
        let may_be_early = seq == 0 || removal == Some(Removal::Expired);
        let wanted = run.iter().filter(|offer| may_be_early || !offer.is_only_unexpired).map(|offer| &offer.row);
        missing.rows.extend(wanted.filter(|offered| !present.iter().any(|row| row.includes(offered))).map(|row| {
            Preserved {
                removal: removal.map_or(row.removal, i32::from),
                is_early: row.is_early && may_be_early,
                ..row.clone()
            }
        }));
        missing.channel = channel;
    }
    Ok(if missing.rows.is_empty() { placeholder(&item) } else { Salvage { envelope: preserving(missing), ..item } })
}
