//! The command of erasures. An administrator's order is an approval instead.

use bytes::Bytes;

use crate::command::Command;
use crate::command::facts::{Facts, Late, facts, moot};
use crate::refusal::RefusalCode;
use crate::rows::{ConflictKind, Place};

/// A step of the erasure job, or an app's order.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ErasureCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4")]
    pub action: Option<Action>,
}

/// What an [`ErasureCommand`] does.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// An app erases one of its users.
    #[prost(message, tag = "1")]
    Order(AppOrder),
    /// Clear the account of an erased user. From a diverged tail, whose approvals are dropped, it also brings the order.
    #[prost(message, tag = "2")]
    ClearAccount(ErasureTerms),
    /// Remove erased users from messages.
    #[prost(message, tag = "3")]
    ClearMessages(ClearMessages),
    /// Mark erasures as complete, and drop the names that no evidence needs.
    #[prost(message, tag = "4")]
    Conclude(Conclude),
}

/// What an approval of an erasure orders.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ErasureTerms {
    /// The person.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// Their messages and files are deleted too.
    #[prost(bool, tag = "2")]
    pub delete_messages: bool,
}

/// An app's order.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AppOrder {
    /// The hash of the app's key.
    #[prost(bytes = "bytes", tag = "1")]
    pub key_hash: Bytes,
    /// What it orders.
    #[prost(message, required, tag = "2")]
    pub terms: ErasureTerms,
}

/// A batch of messages. The rule decides again what to remove from each.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ClearMessages {
    /// The messages.
    #[prost(message, repeated, tag = "1")]
    pub places: Vec<Place>,
    /// Additions to [`super::progress::FormerIdentity::channels`].
    #[prost(message, repeated, tag = "2")]
    pub appearances: Vec<Appearance>,
    /// For a batch of the scan: its row when the batch was read.
    #[prost(message, optional, tag = "3")]
    pub scan: Option<super::progress::ErasureScan>,
    /// The last key that was read; empty at the end of a round.
    #[prost(bytes = "bytes", tag = "4")]
    pub reached: Bytes,
}

/// A conversation refers to an erased person.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Appearance {
    /// The person.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The conversation.
    #[prost(fixed64, tag = "2")]
    pub channel: u64,
}

/// The erasures to conclude.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Conclude {
    /// Their users.
    #[prost(fixed64, repeated, tag = "1")]
    pub users: Vec<u64>,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Erasure(Box::new(ErasureCommand { action: Some(action) }))
    }
}

impl ErasureCommand {
    pub(crate) const fn facts(&self) -> Facts {
        let late = match &self.action {
            Some(Action::Order(AppOrder { key_hash: _, terms }) | Action::ClearAccount(terms)) => {
                let ErasureTerms { user, delete_messages: _ } = terms;
                moot(ConflictKind::Other, *user, RefusalCode::UserNotFound)
            }
            None | Some(Action::ClearMessages(_) | Action::Conclude(_)) => {
                Late::Overruled("the active node runs its own erasure job")
            }
        };
        facts("erasure", 6, late)
    }
}
