//! The command that imports users.

use crate::command::{FieldText, NewUser};

/// Make many users: all of them, or none. Each has an id of its own; the last one has the entry's.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateUsers {
    /// Who.
    #[prost(message, repeated, tag = "1")]
    pub people: Vec<NewUser>,
    /// Channels that all of them join.
    #[prost(fixed64, repeated, tag = "2")]
    pub channels: Vec<u64>,
    /// The name of the file that they are from, for the audit trail.
    #[prost(string, tag = "3")]
    pub file: String,
    /// The details of `people`, in the same order; empty if nobody has any. Level 5.
    #[prost(message, repeated, tag = "4")]
    pub details: Vec<UserDetails>,
    /// The import may be run again after a failover. If this command then arrives from a diverged tail, a user whose username and
    /// display name already exist is not created a second time. Level 5.
    #[prost(bool, tag = "5")]
    pub repeatable: bool,
}

/// What an import stores beside the account.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UserDetails {
    /// Profile fields.
    #[prost(message, repeated, tag = "1")]
    pub card: Vec<FieldText>,
    /// The address for email notifications; empty: none.
    #[prost(string, tag = "2")]
    pub email: String,
}
