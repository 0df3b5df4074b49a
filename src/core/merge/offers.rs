//! Evidence from before the fork that only a hold or period of the tail covers. The active node did not know that, and may have removed some.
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
use crate::retention::commands::{Action, Evidence};
use crate::retention::coverage::Coverage;
use crate::retention::row::{Preserved, Removal};
use crate::retention::{self, preserve, scan};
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
}

/// The conversations whose coverage a tail has widened.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Offers {
    /// The tail ID and time of their items.
    header: Salvage,
    /// Each with the added coverage, and its held members.
    channels: Vec<(ChannelId, Coverage, Vec<u64>)>,
}

impl Offers {
    pub(super) fn find([fork, end]: [&dyn View; 2], header: Salvage) -> Read<Self> {
        let (now_ms, mut channels) = (Hlc(header.hlc).unix_ms(), Vec::new());
        if retention::state(end)?.is_some() {
            for found in scan::by_id::<Channel>(end, |id| Key::Channel(ChannelId(id))) {
                let channel = ChannelId(found?.0);
                if let Some(added) = Coverage::of(end, channel, now_ms)?.added_to(&Coverage::of(fork, channel, now_ms)?)
                {
                    let members = added.held_members(end, channel)?;
                    channels.push((channel, added, members));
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
        for &(id @ ChannelId(channel), ref added, ref members) in &self.channels {
            if !members.is_empty() {
                next(preserving(Evidence { channel, rows: Vec::new(), held_members: members.clone() }), Vec::new())?;
            }
            let (mut batch, mut bytes) = (Vec::new(), 0);
            let mut offer = |(ChannelId(stream), seq), row: Preserved| -> Result<(), E> {
                if added.covers(&row) {
                    bytes += row.encoded_len();
                    if bytes > SALVAGE_OFFER_BYTES {
                        bytes = row.encoded_len();
                        next(no_change(), std::mem::take(&mut batch))?;
                    }
                    batch.push(Offer { channel, stream, seq, row });
                }
                Ok(())
            };
            for found in scan::by_id::<Preserved>(fork, |slot| Key::Preserved(id, slot)) {
                offer((id, 0), Arc::unwrap_or_clone(found?.1))?;
            }
            scan::messages::<E>(fork, id, |place, message| {
                preserve::evidence_in(fork, place, message)?.into_iter().try_for_each(|row| offer(place, row))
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
                Some(row) => (None, preserve::evidence_in(view, (ChannelId(stream), seq), &row)?),
            };
        let lost =
            run.iter().map(|offer| &offer.row).filter(|offered| !present.iter().any(|row| row.includes(offered)));
        missing
            .rows
            .extend(lost.map(|row| Preserved { removal: removal.map_or(row.removal, i32::from), ..row.clone() }));
        missing.channel = channel;
    }
    Ok(if missing.rows.is_empty() { placeholder(&item) } else { Salvage { envelope: preserving(missing), ..item } })
}
