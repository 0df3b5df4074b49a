//! The rows of an installation that is one of several sites. Shapes only.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast_cells::Cell;

use super::name::Name;
use super::packet::{Fact, FileRequest, Mark, Position};
use crate::broker::Broker;
use crate::rows::Secret;

/// This site and the head of its journal. Every shared change rewrites it, so it is small. Sets of sites are bit masks.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Site {
    /// Its number.
    #[prost(uint32, tag = "1")]
    pub number: u32,
    /// The lowest number of an invited site. IDs with lower site bits belong to the first site.
    #[prost(uint32, tag = "2")]
    pub first_number: u32,
    /// All sites, including removed ones.
    #[prost(uint64, tag = "3")]
    pub known: u64,
    /// The branches.
    #[prost(uint64, tag = "4")]
    pub branches: u64,
    /// The removed sites.
    #[prost(uint64, tag = "5")]
    pub removed: u64,
    /// The last row of the journal.
    #[prost(message, required, tag = "6")]
    pub head: Mark,
    /// The journal lacks changes up to this log index.
    #[prost(uint64, tag = "7")]
    pub trimmed: u64,
    /// The log index at which sites or zones last changed.
    #[prost(uint64, tag = "8")]
    pub rezoned: u64,
    /// The data from before `site init` is still being indexed.
    #[prost(bool, tag = "9")]
    pub indexing: bool,
    /// Restored from a backup: links stay closed until `site resume`.
    #[prost(bool, tag = "10")]
    pub paused: bool,
    /// New or restored: only owners are admitted.
    #[prost(bool, tag = "11")]
    pub catching_up: bool,
    /// Concurrent changes have left no owner who can sign in.
    #[prost(bool, tag = "12")]
    pub no_owner: bool,
}

/// The identity of this site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteKeys {
    /// A random ID that all sites share.
    #[prost(bytes = "bytes", tag = "1")]
    pub organisation: Bytes,
    /// The Ed25519 key, as PKCS #8.
    #[prost(message, required, tag = "2")]
    pub signing: Secret,
    /// The age identity.
    #[prost(message, required, tag = "3")]
    pub decryption: Secret,
}

/// How far `site init` has indexed the existing data.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteIndexing {
    /// Messages come first, then all other rows.
    #[prost(bool, tag = "1")]
    pub messages_done: bool,
    /// The last key that was indexed.
    #[prost(bytes = "bytes", tag = "2")]
    pub after: Bytes,
    /// Rows so far.
    #[prost(uint64, tag = "3")]
    pub rows: u64,
}

/// A stored cell.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteCell {
    /// Its name.
    #[prost(message, required, tag = "1")]
    pub name: Name,
    /// Its state.
    #[prost(message, required, tag = "2")]
    pub cell: Cell,
    /// The log index at which this site first held it.
    #[prost(uint64, tag = "3")]
    pub created: u64,
}

/// The sites that may hold a scope.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Holders {
    /// All trusted sites.
    #[prost(bool, tag = "1")]
    pub trusted: bool,
    /// These sites.
    #[prost(uint64, tag = "2")]
    pub sites: u64,
}

/// The digest of a scope, and the ID index of a channel or thread.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteScope {
    /// The wrapping sum of its cells' hashes.
    #[prost(fixed64, tag = "1")]
    pub digest: u64,
    /// The log index of its last journal row.
    #[prost(uint64, tag = "2")]
    pub changed: u64,
    /// Who may hold it; absent for a thread, which belongs to its channel.
    #[prost(message, optional, tag = "3")]
    pub holders: Option<Holders>,
    /// For each peer, the log index of the last fill.
    #[prost(btree_map = "uint64, uint64", tag = "4")]
    pub filled: BTreeMap<u64, u64>,
    /// Its messages by site of origin.
    #[prost(message, repeated, tag = "5")]
    pub origins: Vec<Origin>,
}

/// The newest message that one site has sent to a channel or thread.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Origin {
    /// The site.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The message's ID.
    #[prost(fixed64, tag = "2")]
    pub id: u64,
    /// Its `seq`.
    #[prost(uint64, tag = "3")]
    pub seq: u64,
    /// The `seq` of the last anchor in the ID index.
    #[prost(uint64, tag = "4")]
    pub anchor: u64,
}

/// What one log entry changed in one lane.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct JournalRow {
    /// The running hash of the journal.
    #[prost(fixed64, tag = "1")]
    pub hash: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// The packet that caused it.
    #[prost(message, optional, tag = "3")]
    pub source: Option<Source>,
    /// The changes.
    #[prost(message, repeated, tag = "4")]
    pub items: Vec<Item>,
}

/// The packet that a journal row came from.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Source {
    /// Its sender.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The head of the sender's journal.
    #[prost(message, required, tag = "2")]
    pub head: Mark,
}

/// A changed cell, a range of messages, or a fill.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Item {
    /// The scope.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// The cell.
    #[prost(fixed64, tag = "2")]
    pub slot: u64,
    /// For messages: their thread, if any.
    #[prost(fixed64, tag = "3")]
    pub thread: u64,
    /// The first `seq`.
    #[prost(uint64, tag = "4")]
    pub first: u64,
    /// How many messages.
    #[prost(uint64, tag = "5")]
    pub count: u64,
    /// The messages are new and have only a text.
    #[prost(bool, tag = "6")]
    pub plain: bool,
    /// The messages existed before.
    #[prost(bool, tag = "7")]
    pub edited: bool,
    /// The row's source has exactly this state.
    #[prost(bool, tag = "8")]
    pub echo: bool,
    /// Everything in the scope, for this peer.
    #[prost(uint32, optional, tag = "9")]
    pub fill_for: Option<u32>,
    /// Unless 0, `slot` is that of a row of this sort of extension. A fill then has only extensions.
    #[prost(uint32, tag = "10")]
    pub sort: u32,
}

/// A fill of extensions.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ExtensionFill {
    /// The request that it answers; 0: none.
    #[prost(fixed64, tag = "1")]
    pub request: u64,
    /// Its row in the journal.
    #[prost(uint64, tag = "2")]
    pub row: u64,
    /// In this site's own: it has refused or discarded evidence since, which a peer may still have.
    #[prost(bool, tag = "3")]
    pub has_gaps: bool,
}

/// How this site reaches a peer. Without a connection, folder or broker, packets are exported and imported by hand.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Link {
    /// A direct connection, which either side may open.
    #[prost(bool, tag = "1")]
    pub direct: bool,
    /// The addresses to dial, as `host:port`.
    #[prost(string, repeated, tag = "2")]
    pub addresses: Vec<String>,
    /// The folder that packets are exchanged in.
    #[prost(string, tag = "3")]
    pub folder: String,
    /// Packets in the folder are only signed, for gateways that inspect content.
    #[prost(bool, tag = "4")]
    pub unencrypted: bool,
    /// Larger files are fetched only on demand.
    #[prost(uint64, optional, tag = "5")]
    pub file_bytes_max: Option<u64>,
    /// The lag in seconds that raises an alarm.
    #[prost(uint64, tag = "6")]
    pub behind_seconds: u64,
    /// The broker that packets are exchanged through.
    #[prost(message, optional, tag = "7")]
    pub broker: Option<Broker>,
    /// The folder in which packets arrive, if it is not `folder`.
    #[prost(string, tag = "8")]
    pub incoming_folder: String,
    /// The folder leads through a one-way gateway.
    #[prost(enumeration = "OneWay", optional, tag = "9")]
    pub one_way: Option<i32>,
    /// On a send-only link: how long after its first copy each packet is repeated.
    #[prost(uint32, repeated, tag = "10")]
    pub repeat_seconds: Vec<u32>,
}

/// This site's end of a one-way gateway.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, serde::Serialize, serde::Deserialize, utoipa::ToSchema,
)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum OneWay {
    /// It only sends.
    Send = 0,
    /// It only receives.
    Receive = 1,
}

impl Link {
    /// `None` if packets travel both ways.
    #[must_use]
    pub fn direction(&self) -> Option<OneWay> {
        self.one_way.map(|_| self.one_way())
    }
}

/// A disaster drill.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteDrill {
    /// The site that was checked.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// It could take over.
    #[prost(bool, tag = "2")]
    pub good: bool,
    /// The signed report, as JSON.
    #[prost(string, tag = "3")]
    pub report: String,
}

/// A position of a peer's journal that this site has applied.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reached {
    /// The position.
    #[prost(message, required, tag = "1")]
    pub position: Position,
    /// Scopes whose facts were dropped on the way there.
    #[prost(fixed64, repeated, tag = "2")]
    pub holes: Vec<u64>,
    /// Counts the positions that were reached.
    #[prost(uint64, tag = "3")]
    pub serial: u64,
    /// The round of the packet; 0 for the position that a round went back to.
    #[prost(fixed64, tag = "4")]
    pub round: u64,
}

/// The state of the exchange with one site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SitePeer {
    /// The link to it.
    #[prost(message, optional, tag = "1")]
    pub link: Option<Link>,
    /// Its positions that this site has applied, oldest first.
    #[prost(message, repeated, tag = "2")]
    pub reached: Vec<Reached>,
    /// The furthest position of this site that it has confirmed.
    #[prost(message, optional, tag = "3")]
    pub acked: Option<Position>,
    /// The log index of the last complete fill for it.
    #[prost(uint64, tag = "4")]
    pub filled: u64,
    /// The round of its last packet, if that could not be applied.
    #[prost(fixed64, tag = "5")]
    pub stuck: u64,
    /// The round of this site's packets that it could not apply.
    #[prost(fixed64, tag = "6")]
    pub peer_stuck: u64,
    /// This site has lost data, and asks for its own facts too.
    #[prost(bool, tag = "7")]
    pub wants_echoes: bool,
    /// Up to this log index, it gets its own facts too.
    #[prost(uint64, tag = "8")]
    pub echo_until: u64,
    /// Scopes whose digests differed at their last comparison.
    #[prost(fixed64, repeated, tag = "9")]
    pub differing: Vec<u64>,
    /// Those that differed again after a repair.
    #[prost(fixed64, repeated, tag = "10")]
    pub unrepaired: Vec<u64>,
    /// Scopes that it is asked to fill.
    #[prost(fixed64, repeated, tag = "11")]
    pub repairs: Vec<u64>,
    /// When digests were last compared, in Unix milliseconds.
    #[prost(uint64, tag = "12")]
    pub compared_ms: u64,
    /// When its last logged packet arrived.
    #[prost(uint64, tag = "13")]
    pub heard_ms: u64,
    /// Facts that it had no right to send.
    #[prost(uint64, tag = "14")]
    pub dropped: u64,
    /// When the last of them arrived.
    #[prost(uint64, tag = "15")]
    pub dropped_ms: u64,
    /// When it last proved that this site had lost part of its journal.
    #[prost(uint64, tag = "16")]
    pub rewound_ms: u64,
    /// The files that it asks for.
    #[prost(message, repeated, tag = "17")]
    pub files: Vec<FileRequest>,
    /// What is wrong with the link.
    #[prost(message, optional, tag = "18")]
    pub fault: Option<Fault>,
    /// Facts received from it.
    #[prost(uint64, tag = "19")]
    pub facts: u64,
    /// At a trusted site: this branch is asked for all that it holds, and is believed. At a branch: it has been asked. 0: neither.
    #[prost(fixed64, tag = "20")]
    pub recovery: u64,
    /// On a send-only link: the newest round. `acked` is then what has been sent.
    #[prost(fixed64, tag = "21")]
    pub sent_round: u64,
}

/// A problem with a link.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Fault {
    /// A stable code.
    #[prost(string, tag = "1")]
    pub code: String,
    /// A description.
    #[prost(string, tag = "2")]
    pub text: String,
}

/// A file that messages refer to, and whose content has not arrived yet.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AwaitedFile {
    /// Its hash.
    #[prost(bytes = "bytes", tag = "1")]
    pub hash: Bytes,
    /// Its size.
    #[prost(uint64, tag = "2")]
    pub bytes: u64,
    /// How many references it has.
    #[prost(uint64, tag = "3")]
    pub uses: u64,
    /// The latest cells that refer to it.
    #[prost(message, repeated, tag = "4")]
    pub cells: Vec<Name>,
    /// A user has tried to open it.
    #[prost(bool, tag = "5")]
    pub demanded: bool,
    /// The virus scanner has rejected it, so it is not fetched again until a user tries to open it.
    #[prost(bool, tag = "6")]
    pub rejected: bool,
    /// The peer that first referred to it.
    #[prost(uint32, tag = "7")]
    pub site: u32,
    /// The row of that peer's journal from which a resend brings it.
    #[prost(uint64, tag = "8")]
    pub row: u64,
}

/// The last time that all sessions of a user were ended here.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SignOut {
    /// The ID of that log entry.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// The session that was kept.
    #[prost(fixed64, tag = "2")]
    pub spared: u64,
}

impl From<&SiteCell> for Fact {
    fn from(row: &SiteCell) -> Self {
        Self { name: row.name.clone(), cell: row.cell.clone(), begins_fill: false }
    }
}
