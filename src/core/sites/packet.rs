//! What sites send each other, before it is compressed, signed and encrypted. Shapes only.

use bytes::Bytes;
use holdfast_cells::Cell;

use super::name::Name;

/// A row of a journal. The hash tells it from a row with the same index in another history.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub struct Mark {
    /// The log index.
    #[prost(uint64, tag = "1")]
    pub index: u64,
    /// The running hash.
    #[prost(fixed64, tag = "2")]
    pub hash: u64,
}

/// The next thing to send in a lane.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub struct Cursor {
    /// The journal row.
    #[prost(uint64, tag = "1")]
    pub row: u64,
    /// The item in the row.
    #[prost(uint32, tag = "2")]
    pub item: u32,
    /// In a fill: the scope.
    #[prost(fixed64, tag = "3")]
    pub scope: u64,
    /// The message; in the control lane, 1 once the fill of the scope has begun.
    #[prost(uint64, tag = "4")]
    pub seq: u64,
    /// In a fill: the reply to that message.
    #[prost(uint64, tag = "5")]
    pub reply: u64,
    /// In a fill: the cell.
    #[prost(fixed64, tag = "6")]
    pub slot: u64,
}

/// How far a journal has been sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub struct Position {
    /// The chat lane.
    #[prost(message, required, tag = "1")]
    pub chat: Cursor,
    /// The control lane.
    #[prost(message, required, tag = "2")]
    pub control: Cursor,
    /// The head of the journal at that time.
    #[prost(message, required, tag = "3")]
    pub head: Mark,
}

impl Cursor {
    /// The start of a row.
    #[must_use]
    pub fn at(row: u64) -> Self {
        Self { row, ..Self::default() }
    }
}

impl Position {
    /// The start of a row in both lanes.
    #[must_use]
    pub fn at(row: u64) -> Self {
        Self { chat: Cursor::at(row), control: Cursor::at(row), head: Mark::default() }
    }

    /// The first row that it has not passed in both lanes.
    #[must_use]
    pub fn first_row(&self) -> u64 {
        self.chat.row.min(self.control.row)
    }

    /// Whether it comes from a resend code, and not from a packet. The receiver has vouched for everything before it.
    #[must_use]
    pub const fn is_unanchored(&self) -> bool {
        self.head.index == 0 && self.chat.row > 0
    }

    /// Whether everything up to and including a journal row lies before it.
    #[must_use]
    pub const fn covers(&self, row: u64) -> bool {
        self.chat.row > row && self.control.row > row
    }
}

/// The current state of a cell, or the start of a fill.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Fact {
    /// The cell's name.
    #[prost(message, required, tag = "1")]
    pub name: Name,
    /// Its state.
    #[prost(message, required, tag = "2")]
    pub cell: Cell,
    /// Everything in the name's scope follows.
    #[prost(bool, tag = "3")]
    pub begins_fill: bool,
}

/// The digest of a scope.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ScopeDigest {
    /// The scope.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// Its digest.
    #[prost(fixed64, tag = "2")]
    pub digest: u64,
}

/// Asks for the content of a file.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FileRequest {
    /// Its hash.
    #[prost(bytes = "bytes", tag = "1")]
    pub hash: Bytes,
    /// A cell that refers to it, which shows that the site may have it.
    #[prost(message, required, tag = "2")]
    pub cell: Name,
    /// Where the first missing part begins.
    #[prost(uint64, tag = "3")]
    pub offset: u64,
    /// One bit for each part from `offset` on, set if it has arrived.
    #[prost(bytes = "bytes", tag = "4")]
    pub have: Bytes,
}

/// What the sender has received from the receiver, and what it needs.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Receipt {
    /// Some applied positions, the latest first.
    #[prost(message, repeated, tag = "1")]
    pub reached: Vec<Position>,
    /// Scopes to fill.
    #[prost(fixed64, repeated, tag = "2")]
    pub fills: Vec<u64>,
    /// The round of a packet that could not be applied.
    #[prost(fixed64, tag = "3")]
    pub stuck: u64,
    /// The sender has lost data, so nothing may be left out.
    #[prost(bool, tag = "4")]
    pub wants_echoes: bool,
    /// Files to send, and a [`super::safe::FileReport`].
    #[prost(message, repeated, tag = "5")]
    pub files: Vec<FileRequest>,
    /// To a branch: asks for all that it holds. From a branch: the packet answers that request. 0: neither.
    #[prost(fixed64, tag = "6")]
    pub recovery: u64,
}

/// A range of a journal with the current state of its cells.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Packet {
    /// Changes whenever the sender goes back to an earlier position.
    #[prost(fixed64, tag = "1")]
    pub round: u64,
    /// Where it starts; absent if it needs no earlier packet.
    #[prost(message, optional, tag = "2")]
    pub after: Option<Position>,
    /// Where it ends.
    #[prost(message, required, tag = "3")]
    pub upto: Position,
    /// Control facts, then chat facts.
    #[prost(message, repeated, tag = "4")]
    pub facts: Vec<Fact>,
    /// Rows of the receiver's journal whose facts are not sent back.
    #[prost(message, repeated, tag = "5")]
    pub left_out: Vec<Mark>,
    /// The receipt for the other direction.
    #[prost(message, required, tag = "6")]
    pub receipt: Receipt,
    /// Digests of scopes that were sent completely.
    #[prost(message, repeated, tag = "7")]
    pub digests: Vec<ScopeDigest>,
    /// The facts of the kind `Extension`. They are applied after the others, and versions before 0.4 skip them.
    #[prost(message, repeated, tag = "8")]
    pub extensions: Vec<Fact>,
}
