//! What administrators ask for bots that have a token instead of a password.

use bytes::Bytes;

/// Give a bot a token that does not expire. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetBotToken {
    /// Which bot.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The lookup hash of the token, 16 bytes; the one before ends. Empty: the bot has none any more.
    #[prost(bytes = "bytes", tag = "2")]
    pub token_hash: Bytes,
    /// Channels that it joins.
    #[prost(fixed64, repeated, tag = "3")]
    pub channels: Vec<u64>,
}

/// Note that a bot's token is in use. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct NoteBotUse {}

/// Let people write to a bot and add it, or stop that. Level 5.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct OpenBot {
    /// Which bot.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// False: only admins may.
    #[prost(bool, tag = "2")]
    pub open: bool,
}

/// Let a bot start a direct conversation with anyone, or stop that. Level 6.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SetBotReach {
    /// Which bot.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// False leaves it in its conversations.
    #[prost(bool, tag = "2")]
    pub anyone: bool,
}
