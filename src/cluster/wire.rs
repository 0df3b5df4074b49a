//! The messages between the nodes of a cluster. They are our own types, so the engine's version never shows on the wire. A field or a
//! kind is only ever added; an unknown kind is skipped.
#![allow(clippy::too_many_arguments, reason = "functions that prost derives for a oneof have five")]

use bytes::{Bytes, BytesMut};
use holdfast_core::cluster::Leaving;
use holdfast_core::entry::{Entry, EntryKind, Origin};
use holdfast_core::failover::Member;
use holdfast_core::ids::Hlc;
use holdfast_peer::wire::{Class, Wire, WireError};
use prost::Message as _;

use crate::NodeTrouble;

/// A request or a one-way message, or the answer to the request with the same `id`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Frame {
    #[prost(uint64, tag = "1")]
    pub(crate) id: u64,
    #[prost(oneof = "Body", tags = "2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19")]
    pub(crate) body: Option<Body>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
pub(crate) enum Body {
    /// The first message in each direction.
    #[prost(message, tag = "2")]
    Greeting(Greeting),
    /// The answer to a greeting that is not accepted.
    #[prost(message, tag = "3")]
    Rejection(Rejection),
    /// Records. From the first of these on, the link carries nothing else.
    #[prost(message, tag = "4")]
    Append(Append),
    #[prost(message, tag = "5")]
    Heartbeat(Append),
    #[prost(message, tag = "6")]
    Appended(Appended),
    #[prost(message, tag = "7")]
    Canvass(Canvass),
    #[prost(message, tag = "8")]
    Voted(Voted),
    /// The leader hands over to `to`.
    #[prost(message, tag = "9")]
    Transfer(Directive),
    /// The follower needs a snapshot that reaches `position`; answered by `Voted` once it has one.
    #[prost(message, tag = "10")]
    Fill(Directive),
    #[prost(message, tag = "11")]
    AskReadIndex(()),
    #[prost(uint64, tag = "12")]
    ReadIndex(u64),
    #[prost(message, tag = "13")]
    Forward(Forward),
    /// Answered by the other node's own.
    #[prost(message, tag = "14")]
    Report(Report),
    #[prost(bytes = "bytes", tag = "15")]
    Gossip(Bytes),
    #[prost(message, tag = "16")]
    Order(Order),
    /// The answer to anything else: 0, or the number of an `OrderRefusal`.
    #[prost(int32, tag = "17")]
    Outcome(i32),
    /// A read replica asks for committed records. They come as `Append`; an `Outcome` says that only a snapshot helps.
    #[prost(message, tag = "18")]
    Follow(Follow),
    /// `AskReadIndex` on its way from a read replica to the leader, with the hops that it has taken.
    #[prost(uint32, tag = "19")]
    RelayReadIndex(u32),
}

/// A record's place in the log. Positions are ordered as Raft orders logs: by epoch, then by index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub(crate) struct Position {
    #[prost(uint64, tag = "1")]
    pub(crate) epoch: u64,
    #[prost(uint64, tag = "2")]
    pub(crate) index: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(crate) struct Vote {
    #[prost(uint64, tag = "1")]
    pub(crate) epoch: u64,
    #[prost(bool, tag = "2")]
    pub(crate) committed: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Greeting {
    /// How often the node has started.
    #[prost(uint64, tag = "1")]
    pub(crate) starts: u64,
    /// Random for each start.
    #[prost(fixed64, tag = "2")]
    pub(crate) nonce: u64,
    /// The end of its log, or the end that it knows it has lost.
    #[prost(uint64, tag = "3")]
    pub(crate) last_index: u64,
    #[prost(bytes = "bytes", tag = "4")]
    pub(crate) settings: Bytes,
    /// The epoch at `last_index`.
    #[prost(uint64, tag = "40")]
    pub(crate) last_epoch: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(crate) struct Rejection {
    /// The node has lost what it acknowledged. If not: another process with its number is running.
    #[prost(bool, tag = "1")]
    pub(crate) rolled_back: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Append {
    #[prost(message, required, tag = "1")]
    pub(crate) vote: Vote,
    #[prost(message, optional, tag = "2")]
    pub(crate) previous: Option<Position>,
    #[prost(message, optional, tag = "3")]
    pub(crate) committed: Option<Position>,
    #[prost(message, repeated, tag = "4")]
    pub(crate) records: Vec<Record>,
}

/// With neither of the last two, the records are durable up to `matching`.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Appended {
    #[prost(message, optional, tag = "1")]
    pub(crate) matching: Option<Position>,
    #[prost(message, optional, tag = "2")]
    pub(crate) conflict: Option<Position>,
    #[prost(message, optional, tag = "3")]
    pub(crate) higher_vote: Option<Vote>,
}

/// Everything of a record that goes into the chain hash.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Record {
    #[prost(uint64, tag = "1")]
    index: u64,
    #[prost(uint64, tag = "2")]
    epoch: u64,
    #[prost(fixed64, tag = "3")]
    hlc: u64,
    /// Site in the high half, node in the low one.
    #[prost(uint32, tag = "4")]
    origin: u32,
    #[prost(uint32, tag = "5")]
    kind: u32,
    #[prost(bytes = "bytes", tag = "6")]
    payload: Bytes,
}

/// The end of a read replica's log.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Follow {
    #[prost(uint64, tag = "1")]
    pub(crate) index: u64,
    #[prost(bytes = "bytes", tag = "2")]
    pub(crate) chain: Bytes,
}

/// A request for a vote.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Canvass {
    #[prost(message, required, tag = "1")]
    pub(crate) vote: Vote,
    #[prost(message, optional, tag = "2")]
    pub(crate) last: Option<Position>,
    #[prost(bool, tag = "3")]
    pub(crate) is_transfer: bool,
    #[prost(bool, tag = "4")]
    pub(crate) is_pre_vote: bool,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Voted {
    #[prost(message, required, tag = "1")]
    pub(crate) vote: Vote,
    #[prost(message, optional, tag = "2")]
    pub(crate) last: Option<Position>,
    #[prost(bool, tag = "3")]
    pub(crate) granted: bool,
}

/// Something that a leader tells a follower to do.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub(crate) struct Directive {
    #[prost(message, required, tag = "1")]
    pub(crate) vote: Vote,
    #[prost(message, optional, tag = "2")]
    pub(crate) position: Option<Position>,
    #[prost(uint64, tag = "3")]
    pub(crate) to: u64,
}

/// Commands for the leader of `epoch`, and for no other, in the order of their tickets.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Forward {
    #[prost(uint64, tag = "1")]
    pub(crate) epoch: u64,
    #[prost(message, repeated, tag = "2")]
    pub(crate) commands: Vec<Ticketed>,
    /// The read replica whose commands they are; 0: they are the sender's, and it is no replica.
    #[prost(uint32, tag = "3")]
    pub(crate) replica: u32,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Ticketed {
    #[prost(uint64, tag = "1")]
    pub(crate) ticket: u64,
    /// How many ids the command needs.
    #[prost(uint64, tag = "2")]
    pub(crate) ids: u64,
    /// The envelope, with `Via` behind it.
    #[prost(bytes = "bytes", tag = "3")]
    pub(crate) payload: Bytes,
}

/// What a node says of itself.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Report {
    #[prost(uint64, tag = "1")]
    pub(crate) applied: u64,
    #[prost(enumeration = "NodeTrouble", optional, tag = "2")]
    pub(crate) trouble: Option<i32>,
    /// The epoch at `applied`.
    #[prost(uint64, tag = "40")]
    pub(crate) applied_epoch: u64,
    /// The end of its log if it is a voter, otherwise 0.
    #[prost(message, optional, tag = "41")]
    pub(crate) last: Option<Position>,
    /// The end that its log had before it lost records.
    #[prost(message, optional, tag = "42")]
    pub(crate) lost_end: Option<Position>,
    #[prost(uint64, tag = "3")]
    pub(crate) files_missing: u64,
    #[prost(bool, tag = "4")]
    pub(crate) is_full: bool,
    /// A record that it has applied lately, and the chain hash after it.
    #[prost(uint64, tag = "5")]
    pub(crate) chain_index: u64,
    #[prost(bytes = "bytes", tag = "6")]
    pub(crate) chain: Bytes,
    #[prost(uint64, tag = "7")]
    pub(crate) connections: u64,
    /// Of a read replica: its upstream, that one's, and so on to a voter or learner. Empty: it has none.
    #[prost(uint32, repeated, tag = "8")]
    pub(crate) path: Vec<u32>,
    /// The version of the layout that `trouble` and `files_missing` refer to.
    #[prost(uint64, tag = "9")]
    pub(crate) layout: u64,
    #[prost(uint64, tag = "10")]
    pub(crate) disk_mib: u64,
    /// Its share of the files.
    #[prost(uint64, tag = "11")]
    pub(crate) files: u64,
    #[prost(uint64, tag = "12")]
    pub(crate) file_bytes: u64,
    #[prost(bool, tag = "13")]
    pub(crate) is_replica: bool,
    #[prost(uint64, tag = "14")]
    pub(crate) files_lost: u64,
    #[prost(uint64, tag = "15")]
    pub(crate) files_unavailable: u64,
    /// The members to which it has no working link. Version 0.2.0 names none.
    #[prost(uint32, repeated, tag = "16")]
    pub(crate) unreached: Vec<u32>,
    /// Calls are on, and it cannot open their port.
    #[prost(bool, tag = "17")]
    pub(crate) lacks_media_port: bool,
}

/// What an operator asks of the leader: the first of the optional fields that is set, or else to mark `nodes` as leaving.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Order {
    /// 0: to any node.
    #[prost(uint32, optional, tag = "1")]
    pub(crate) transfer_to: Option<u32>,
    #[prost(uint32, repeated, tag = "2")]
    pub(crate) nodes: Vec<u32>,
    #[prost(enumeration = "Leaving", tag = "3")]
    pub(crate) leaving: i32,
    #[prost(string, optional, tag = "4")]
    pub(crate) zone: Option<String>,
    #[prost(string, optional, tag = "5")]
    pub(crate) preferred_zone: Option<String>,
    #[prost(bool, optional, tag = "6")]
    pub(crate) drained: Option<bool>,
    #[prost(uint32, optional, tag = "7")]
    pub(crate) copies: Option<u32>,
    /// Whether the member that is about to get this number is a read replica.
    #[prost(bool, optional, tag = "8")]
    pub(crate) joins_as_replica: Option<bool>,
    /// Sets the upstreams of a read replica.
    #[prost(bool, tag = "9")]
    pub(crate) follows: bool,
    /// For the last two.
    #[prost(uint32, repeated, tag = "10")]
    pub(crate) upstreams: Vec<u32>,
}

impl Order {
    pub(crate) fn about(nodes: &[Member]) -> Self {
        Self { nodes: nodes.iter().copied().map(u32::from).collect(), ..Self::default() }
    }
}

impl From<Body> for Frame {
    fn from(body: Body) -> Self {
        Self { id: 0, body: Some(body) }
    }
}

impl Wire for Frame {
    const CLASS: Class = Class::Cluster;

    fn encode(&self, out: &mut BytesMut) -> Option<Bytes> {
        out.reserve(self.encoded_len());
        self.encode_raw(out);
        None
    }

    fn decode(bytes: Bytes) -> Result<Option<Self>, WireError> {
        Ok(Some(<Self as prost::Message>::decode(bytes)?).filter(|frame| frame.body.is_some()))
    }
}

impl From<Entry> for Record {
    fn from(Entry { index, epoch, hlc, origin, kind, payload, .. }: Entry) -> Self {
        let origin = u32::from(origin.site) << 16 | u32::from(origin.node);
        Self { index, epoch, hlc: hlc.0, origin, kind: kind as u32, payload }
    }
}

impl Record {
    pub(crate) const fn position(&self) -> Position {
        Position { epoch: self.epoch, index: self.index }
    }

    /// `None`: it is of a kind that this build does not know.
    pub(crate) fn into_entry(self) -> Option<Entry> {
        let Self { index, epoch, hlc, origin, kind, payload } = self;
        let kind = EntryKind::from_number(u8::try_from(kind).ok()?)?;
        let origin = Origin { site: (origin >> 16) as u16, node: origin as u16 };
        Some(Entry { index, epoch, hlc: Hlc(hlc), origin, kind, payload, erased: false })
    }
}

impl Position {
    pub(crate) const fn of(entry: &Entry) -> Self {
        Self { epoch: entry.epoch, index: entry.index }
    }
}

#[cfg(test)]
mod tests;
