//! The rows of user groups and membership rules. Shapes only.

use bytes::Bytes;

/// A named set of people. Its members have rows of their own.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UserGroup {
    /// What follows the `@` of a mention.
    #[prost(string, tag = "1")]
    pub name: String,
    /// What the group is for.
    #[prost(string, tag = "2")]
    pub description: String,
}

/// The LDAP group whose members a user group has.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GroupLink {
    /// The directory.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// The group's distinguished name.
    #[prost(string, tag = "2")]
    pub dn: String,
    /// Its ID in the directory, which survives a rename. Empty until the first sync.
    #[prost(bytes = "bytes", tag = "3")]
    pub key: Bytes,
    /// The last sync found it, with members.
    #[prost(bool, tag = "4")]
    pub synced: bool,
}

/// The departments and user groups that a channel follows: its *sources*.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MemberRule {
    /// The ID of the entry that set it.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Paths of departments.
    #[prost(string, repeated, tag = "2")]
    pub departments: Vec<String>,
    /// IDs of user groups.
    #[prost(fixed64, repeated, tag = "3")]
    pub groups: Vec<u64>,
}
