//! The rows of what this server tells programs: outgoing webhooks, slash commands, where they may lead. Shapes only.

use crate::rows::Secret;

/// What a webhook may hear.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    prost::Enumeration,
    serde::Serialize,
    serde::Deserialize,
    utoipa::ToSchema,
)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum Hears {
    /// New messages.
    Messages = 1,
    /// That messages were edited or deleted.
    Changes = 2,
    /// Messages with files, whatever they say.
    Files = 3,
    /// Who joins and who leaves.
    Members = 4,
}

/// What an admin says of an outgoing webhook.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct OutgoingSpec {
    /// Its name, for people.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Where events are posted to. What is behind the host may be a secret.
    #[prost(string, tag = "2")]
    pub url: String,
    /// The channels that it hears.
    #[prost(fixed64, repeated, tag = "3")]
    pub channels: Vec<u64>,
    /// What of them.
    #[prost(enumeration = "Hears", repeated, tag = "4")]
    pub hears: Vec<i32>,
    /// Of new messages only those that have one of these words; none: all.
    #[prost(string, repeated, tag = "5")]
    pub words: Vec<String>,
    /// Likewise those that call this person or bot; 0: nobody.
    #[prost(fixed64, tag = "6")]
    pub calls: u64,
}

impl std::fmt::Debug for OutgoingSpec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { name, url, channels, hears, words, calls } = self;
        let url = crate::chat::outgoing::origin(url);
        write!(f, "OutgoingSpec {{ name: {name:?}, url: {url:?}, channels: {channels:?}, ")?;
        write!(f, "hears: {hears:?}, words: {words:?}, calls: {calls} }}")
    }
}

/// An outgoing webhook: what happens in some channels is posted to an address.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Outgoing {
    /// Its id.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// What an admin says of it.
    #[prost(message, optional, tag = "2")]
    pub spec: Option<OutgoingSpec>,
    /// What its posts are signed with.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
    /// Nothing is posted.
    #[prost(bool, tag = "4")]
    pub off: bool,
    /// When it was switched off because nobody took its posts for days, in Unix milliseconds; 0: it was not.
    #[prost(uint64, tag = "5")]
    pub gave_up_ms: u64,
    /// Who made it; 0: the operator.
    #[prost(fixed64, tag = "6")]
    pub creator: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "7")]
    pub created_ms: u64,
    /// When it was last changed, in Unix milliseconds.
    #[prost(uint64, tag = "8")]
    pub changed_ms: u64,
}

/// How far an outgoing webhook has come.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Delivery {
    /// The log index of the last event that was delivered, or was not for it.
    #[prost(uint64, tag = "1")]
    pub index: u64,
    /// Which of that record's events.
    #[prost(uint64, tag = "2")]
    pub place: u64,
    /// How often an admin has set it elsewhere: what was noted before that is not true any more.
    #[prost(uint32, tag = "3")]
    pub turn: u32,
    /// What was last answered: a status of HTTP, or a word for why there was no answer. Empty: nothing was posted yet.
    #[prost(string, tag = "4")]
    pub answer: String,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "5")]
    pub answered_ms: u64,
    /// Since when nothing is taken, in Unix milliseconds; 0: it is.
    #[prost(uint64, tag = "6")]
    pub failing_since_ms: u64,
}

/// The channels that some outgoing webhook hears, in order.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Hearing {
    /// Their ids.
    #[prost(fixed64, repeated, tag = "1")]
    pub channels: Vec<u64>,
}

/// What happened in a channel that an outgoing webhook hears.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, prost::Enumeration)]
#[repr(i32)]
pub enum Happened {
    /// A message was sent.
    Sent = 1,
    /// It was edited.
    Edited = 2,
    /// It was deleted.
    Deleted = 3,
    /// Somebody came.
    Joined = 4,
    /// Somebody left.
    Left = 5,
}

/// An event that outgoing webhooks may have to deliver: which, not what. The rest is in the state.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Heard {
    /// What happened.
    #[prost(enumeration = "Happened", tag = "1")]
    pub what: i32,
    /// In which channel.
    #[prost(fixed64, tag = "2")]
    pub channel: u64,
    /// Of a message in a thread: the thread.
    #[prost(fixed64, tag = "3")]
    pub thread: u64,
    /// The message's place.
    #[prost(uint64, tag = "4")]
    pub seq: u64,
    /// The message's version.
    #[prost(uint32, tag = "5")]
    pub version: u32,
    /// Who came or left.
    #[prost(fixed64, tag = "6")]
    pub user: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "7")]
    pub at_ms: u64,
}

/// Where outgoing webhooks and slash commands may lead.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AddressRules {
    /// Grows with every change.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Hosts and networks, each perhaps with a port; none: nowhere.
    #[prost(string, repeated, tag = "2")]
    pub allowed: Vec<String>,
    /// Certificates of authorities that are trusted beside those of the machine, as PEM.
    #[prost(string, tag = "3")]
    pub ca_pem: String,
}

/// What an admin says of a slash command.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct SlashSpec {
    /// What people type behind the `/`, in lower case.
    #[prost(string, tag = "1")]
    pub name: String,
    /// What it does, in a few words.
    #[prost(string, tag = "2")]
    pub description: String,
    /// What may stand behind it, such as `[server]`.
    #[prost(string, tag = "3")]
    pub hint: String,
    /// Which address answers it. What is behind the host may be a secret.
    #[prost(string, tag = "4")]
    pub url: String,
}

impl std::fmt::Debug for SlashSpec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { name, description, hint, url } = self;
        let url = crate::chat::outgoing::origin(url);
        write!(f, "SlashSpec {{ name: {name:?}, description: {description:?}, hint: {hint:?}, url: {url:?} }}")
    }
}

/// A slash command: a program answers what people type. What it says to all has it as its sender, so its row stays.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Slash {
    /// Its id.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// What an admin says of it.
    #[prost(message, optional, tag = "2")]
    pub spec: Option<SlashSpec>,
    /// What its posts are signed with; none: it is ended.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
    /// Who made it; 0: the operator.
    #[prost(fixed64, tag = "4")]
    pub creator: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When it was last changed, in Unix milliseconds.
    #[prost(uint64, tag = "6")]
    pub changed_ms: u64,
}
