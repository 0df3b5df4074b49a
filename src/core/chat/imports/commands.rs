//! The command that imports users.

use crate::command::NewUser;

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
}
