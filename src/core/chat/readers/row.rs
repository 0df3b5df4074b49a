//! The rows about who reads a channel.

/// What can read a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, serde::Serialize, utoipa::ToSchema)]
#[repr(i32)]
#[serde(rename_all = "snake_case")]
pub enum ReaderKind {
    /// A member: a person or a bot.
    User = 0,
    /// An outgoing webhook.
    Webhook = 1,
    /// An assistant that answers from the channel.
    Assistant = 2,
    /// A member whose account was enabled or disabled.
    Account = 3,
    /// A user who was added and removed, or enabled and disabled, at another site before this one learnt of it.
    Visitor = 4,
    /// A bot among the members whose token has started or stopped working.
    Token = 5,
}

/// A reader of a channel.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reader {
    /// What it is.
    #[prost(enumeration = "ReaderKind", tag = "1")]
    pub kind: i32,
    /// Its ID.
    #[prost(fixed64, tag = "2")]
    pub id: u64,
    /// The name of a webhook, whose row may be deleted later.
    #[prost(string, tag = "3")]
    pub name: String,
}

/// Some readers.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Readers {
    /// The first of them.
    #[prost(message, repeated, tag = "1")]
    pub listed: Vec<Reader>,
    /// How many they are.
    #[prost(uint32, tag = "2")]
    pub count: u32,
}

/// A line in a private channel: who has gained or lost access.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ReaderChange {
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// The channel's last message when this site applied the change.
    #[prost(uint64, tag = "2")]
    pub after_seq: u64,
    /// Who made it; 0 for a sync, an invitation or the operator.
    #[prost(fixed64, tag = "3")]
    pub actor: u64,
    /// Who has gained access.
    #[prost(message, required, tag = "4")]
    pub added: Readers,
    /// Who has lost it.
    #[prost(message, required, tag = "5")]
    pub removed: Readers,
}

/// A user was added to a private channel, and has not opened it yet.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Newcomer {
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// The channel's last message at that time.
    #[prost(uint64, tag = "2")]
    pub after_seq: u64,
    /// Who added the user; 0 for a sync or the operator.
    #[prost(fixed64, tag = "3")]
    pub actor: u64,
}
