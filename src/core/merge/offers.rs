//! Evidence from before the fork that only a hold or period of the tail covers. The active node did not know that, and may have removed some.
//! So the returning node offers all of it, and [`admit`](super::admit()) takes what is no longer in the chat.

use prost::Message as _;

use super::plan::sealed;
use super::variant::{Hints, Item, placeholder};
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
    /// Each with its coverage at the fork and at the end of the tail.
    channels: Vec<(ChannelId, Coverage, Coverage)>,
}

impl Offers {
    pub(super) fn find([fork, end]: [&dyn View; 2], header: Salvage) -> Read<Self> {
        let (now_ms, mut channels) = (Hlc(header.hlc).unix_ms(), Vec::new());
        if retention::state(end)?.is_some() {
            for found in scan::by_id::<Channel>(fork, |id| Key::Channel(ChannelId(id))) {
                let channel = ChannelId(found?.0);
                let (old, new) = (Coverage::of(fork, channel, now_ms)?, Coverage::of(end, channel, now_ms)?);
                channels.extend(new.exceeds(&old).then_some((channel, old, new)));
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
        let mut flush = |offers: Vec<Offer>| {
            if offers.is_empty() {
                return Ok(());
            }
            ordinal += 1;
            emit(Item {
                salvage: Salvage { ordinal, ..self.header.clone() },
                hints: Hints { offers, ..Hints::default() },
            })
        };
        for (channel, old, new) in &self.channels {
            let (mut batch, mut bytes) = (Vec::new(), 0);
            scan::messages::<E>(fork, *channel, |(stream, seq), message| {
                if !new.may_cover(message.sender) {
                    return Ok(());
                }
                let rows = preserve::evidence_in(fork, (stream, seq), message)?;
                for row in rows.into_iter().filter(|row| new.covers(row) && !old.covers(row)) {
                    bytes += row.encoded_len();
                    if bytes > SALVAGE_OFFER_BYTES {
                        bytes = row.encoded_len();
                        flush(std::mem::take(&mut batch))?;
                    }
                    batch.push(Offer { channel: channel.0, stream: stream.0, seq, row });
                }
                Ok(())
            })?;
            flush(batch)?;
        }
        Ok(())
    }
}

/// The item that preserves those offers of one channel that the chat no longer has.
pub(super) fn admit(view: &dyn View, item: Salvage, offers: &[Offer]) -> Read<Salvage> {
    let mut missing = Evidence::default();
    for run in offers.chunk_by(|one, next| one.row.message == next.row.message) {
        let Some(&Offer { channel, stream, seq, .. }) = run.first() else { continue };
        let (removal, present) =
            match view.row::<Message>(Key::Message(ChannelId(stream), seq))?.filter(|row| !row.is_stub()) {
                None => (Removal::Expired, Vec::new()),
                Some(row) if row.deleted_ms > 0 => (Removal::Deleted, Vec::new()),
                Some(row) => (Removal::Edited, preserve::evidence_in(view, (ChannelId(stream), seq), &row)?),
            };
        let lost = run.iter().filter(|offer| !present.iter().any(|row| row.includes(&offer.row)));
        missing.rows.extend(lost.map(|offer| Preserved { removal: removal.into(), ..offer.row.clone() }));
        missing.channel = channel;
    }
    if missing.rows.is_empty() {
        return Ok(placeholder(&item));
    }
    Ok(Salvage { envelope: sealed(Actor::system(), Action::Preserve(missing).into()), ..item })
}
