//! The sending side of one link: where it stands in the journal, and when it goes back. It is not stored, because a new one starts at
//! the peer's last receipt.

use super::pack::{self, Request, Room};
use super::packet::{Packet, Position};
use super::{Read, peer};
use crate::view::View;

/// Produces consecutive packets for one peer.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Sender {
    /// The receiver.
    #[prost(uint32, tag = "1")]
    pub peer: u32,
    /// Changes whenever the sender goes back. Never 0.
    #[prost(uint64, tag = "2")]
    pub round: u64,
    /// The end of the last packet.
    #[prost(message, optional, tag = "3")]
    pub sent: Option<Position>,
    /// The scope whose digest is sent next.
    #[prost(uint64, tag = "4")]
    pub next_digest: u64,
}

impl Sender {
    /// Starts at the peer's last receipt. `random` tells this sender from earlier ones.
    pub fn new(view: &dyn View, site: u32, random: u64) -> Read<Self> {
        Ok(Self { peer: site, round: (random >> 1).max(1), sent: peer(view, site)?.acked, next_digest: 0 })
    }

    /// Goes back to the last receipt if the peer could not apply a packet of this round. Returns whether it did.
    pub fn rewind_if_stuck(&mut self, view: &dyn View) -> Read<bool> {
        let state = peer(view, self.peer)?;
        let is_stuck = state.peer_stuck == self.round;
        if is_stuck {
            (self.round, self.sent) = (self.round + 1, state.acked);
        }
        Ok(is_stuck)
    }

    /// The next packet. `None` if a fill has to be logged first.
    pub fn next(&mut self, view: &dyn View, room: Room, with_digests: bool) -> Read<Option<Packet>> {
        let Some(mut packet) = pack::pack(view, Request { peer: self.peer, after: self.sent, room })? else {
            return Ok(None);
        };
        if with_digests {
            self.next_digest = pack::add_digests(view, self.peer, self.next_digest, &mut packet)?;
        }
        (packet.round, self.sent) = (self.round, Some(packet.upto));
        Ok(Some(packet))
    }
}
