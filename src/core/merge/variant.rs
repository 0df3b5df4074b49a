//! An item of a merge, with what [`admit`](super::admit()) needs to adapt it to the current state. None of that enters the log.

use bytes::Bytes;
use prost::Message as _;

use super::plan::sealed;
use crate::chat::apps;
use crate::command::target::Target;
use crate::command::{Actor, Command, MarkRead, Salvage};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::Value;
use crate::{assistants, feed};

/// One step of a merge.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Item {
    /// What is proposed unless the variant applies.
    pub salvage: Salvage,
    /// The rest.
    pub hints: Hints,
}

/// Encoded as further fields of a [`Salvage`], which version 0.2 skips.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Hints {
    #[prost(message, optional, tag = "100")]
    pub(super) variant: Option<Variant>,
    /// The item's record, if it follows a gap in its log. No fork is proven then: the active may have the same record.
    #[prost(message, optional, tag = "101")]
    pub after_gap: Option<Record>,
    #[prost(message, repeated, tag = "102")]
    pub(super) offers: Vec<super::offers::Offer>,
}

/// Identifies a record of a log.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Record {
    /// Its index.
    #[prost(uint64, tag = "1")]
    pub index: u64,
    /// Its epoch.
    #[prost(uint64, tag = "2")]
    pub epoch: u64,
    /// Its clock reading.
    #[prost(fixed64, tag = "3")]
    pub hlc: u64,
}

/// A command that replaces the item's own if its preconditions hold.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Variant {
    #[prost(bytes = "bytes", tag = "1")]
    pub(super) envelope: Bytes,
    /// The [`fingerprint`] that the command's [`subject`] must have.
    #[prost(bytes = "bytes", tag = "2")]
    pub(super) base: Bytes,
    /// If the command's [`target`] is a message of the tail: its sender's ID, followed by its client ID.
    #[prost(bytes = "bytes", tag = "3")]
    pub(super) origin: Bytes,
    /// The last `seq` of the target's conversation at the fork.
    #[prost(uint64, tag = "4")]
    pub(super) seq_at_fork: u64,
    /// When the tail changed the target.
    #[prost(uint64, repeated, tag = "5")]
    pub(super) changed_ms: Vec<u64>,
}

impl Item {
    /// Its bytes in `items.bin` and between nodes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        [self.salvage.encode_to_vec(), self.hints.encode_to_vec()].concat()
    }

    /// Reads an item, or a bare [`Salvage`].
    #[must_use]
    pub fn decode(bytes: Bytes) -> Option<Self> {
        Some(Self { salvage: Salvage::decode(bytes.clone()).ok()?, hints: Hints::decode(bytes).ok()? })
    }

    /// Whether it can be admitted only after all earlier items are applied.
    #[must_use]
    pub fn depends_on_earlier(&self) -> bool {
        let command = || super::inner(&self.salvage).and_then(|envelope| envelope.command);
        self.hints.variant.is_some()
            || !self.hints.offers.is_empty()
            || matches!(command(), Some(Command::SetPassword(_)))
    }
}

/// An item that only takes up its ordinal.
#[must_use]
pub fn placeholder(item: &Salvage) -> Salvage {
    Salvage { tail: item.tail, ordinal: item.ordinal, envelope: no_change(), ..Salvage::default() }
}

/// Whether an item is a [`placeholder`].
#[must_use]
pub fn is_placeholder(item: &Salvage) -> bool {
    item.envelope == no_change()
}

pub(super) fn no_change() -> Bytes {
    sealed(Actor::system(), Command::MarkRead(MarkRead::default()))
}

/// The row that a command replaces, for commands that are replayed one by one as long as the active has not changed that row.
pub(super) fn subject(command: &Command) -> Option<Key> {
    Some(match command {
        Command::UpdateUser(c) => Key::User(UserId(c.user)),
        Command::SetPassword(c) => Key::User(UserId(c.user)),
        Command::UpdateChannel(c) => Key::Channel(ChannelId(c.channel)),
        Command::UpdateSettings(_) => Key::Settings,
        Command::UpdateWelcome(_) => Key::Welcome,
        Command::UpdateFileRules(_) => Key::FileRules,
        Command::UpdateChatRules(_) => Key::ChatRules,
        Command::UpdateCardRules(_) => Key::CardRules,
        Command::UpdateFactorRules(_) => Key::FactorRules,
        Command::UpdatePhoneRules(_) => Key::PhoneRules,
        Command::UpdateMailRules(_) => Key::MailRules,
        Command::UpdateAddressRules(_) => Key::AddressRules,
        Command::UpdateSyslog(_) => Key::Syslog,
        Command::UpdateBackups(_) => Key::Backups,
        Command::App(c) if matches!(c.action, Some(apps::commands::Action::Update(_))) => Key::App(c.app),
        Command::Assistant(c) if matches!(c.action, Some(assistants::commands::Action::UpdateSettings(_))) => {
            Key::AiSettings
        }
        Command::Feed(c) if matches!(c.action, Some(feed::row::Action::Update(_) | feed::row::Action::SetToken(_))) => {
            Key::Feed
        }
        _ => return None,
    })
}

/// A hash of a row, without the positions that it holds in its own log.
pub(super) fn fingerprint(row: Option<&Value>) -> Bytes {
    let hash = match row {
        Some(Value::Feed(feed)) => blake3::hash(&[&feed.settings.encode_to_vec()[..], &feed.token_hash].concat()),
        Some(row) => blake3::hash(&row.encode()),
        None => return Bytes::new(),
    };
    Bytes::copy_from_slice(hash.as_bytes())
}

/// The conversation and message that a command names, where its rule does not translate them for a late command.
pub(super) fn target(command: &mut Command) -> Option<(&mut u64, Option<&mut u64>)> {
    match command.target() {
        Target::Message(channel, seq) | Target::Source(channel, seq) => Some((channel, Some(seq))),
        Target::Conversation(channel) => Some((channel, None)),
        Target::None | Target::PutOn(..) | Target::Files(_) | Target::Special => None,
    }
}
