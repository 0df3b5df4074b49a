//! What admins say of the company's directories, and what the node has concluded from them.

use bytes::Bytes;

use crate::command::Late;
use crate::command::facts::{Facts, facts, highest, makes, moot};
use crate::refusal::RefusalCode;
use crate::rows::{ConflictKind, DirectorySettings, GroupRule, Secret, Told};

/// Add a directory, change it, or remove it. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetDirectory {
    /// Which; 0: a new one.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// The version that this is based on.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// How it is to be; absent: it is removed.
    #[prost(message, optional, tag = "3")]
    pub settings: Option<DirectorySettings>,
    /// Absent: the one that is there.
    #[prost(message, optional, tag = "4")]
    pub secret: Option<Secret>,
    /// The node itself updates the names of groups that were moved or renamed. Level 5.
    #[prost(bool, tag = "5")]
    pub by_sync: bool,
}

/// Make the account of somebody whom a directory vouches for, unless there is one. Only the node itself does. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EnterByDirectory {
    /// Which directory.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// Who it is there.
    #[prost(bytes = "bytes", tag = "2")]
    pub person: Bytes,
    /// What it says.
    #[prost(message, required, tag = "3")]
    pub told: Told,
}

/// A directory says something new of somebody.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Retold {
    /// The account.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The version of its link before the directory was asked.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// What it says now.
    #[prost(message, required, tag = "3")]
    pub told: Told,
}

/// Make accounts follow their directory. Only the node itself does. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SyncDirectory {
    /// Which directory.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// Those of whom it says something new.
    #[prost(message, repeated, tag = "2")]
    pub people: Vec<Retold>,
}

/// Whose an account is.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Linking {
    /// The account.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// Who it is in the directory; empty: it becomes a local one.
    #[prost(bytes = "bytes", tag = "2")]
    pub person: Bytes,
}

/// Give accounts to people of a directory, or take them back. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct LinkAccounts {
    /// Which directory.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// The accounts.
    #[prost(message, repeated, tag = "2")]
    pub accounts: Vec<Linking>,
    /// Accounts that first give up their usernames. Level 7.
    #[prost(message, repeated, tag = "3")]
    pub renamed: Vec<Renaming>,
    /// Why the links change. Level 7, unless it is an ordinary decision.
    #[prost(enumeration = "LinkPurpose", tag = "4")]
    pub purpose: i32,
}

/// A new username for an account whose own belongs to another person in the directory.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Renaming {
    /// The account.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// A free username.
    #[prost(string, tag = "2")]
    pub username: String,
}

/// Why links change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
pub enum LinkPurpose {
    /// An admin has decided it.
    Decision = 0,
    /// The link was wrong. The account also loses its devices, and what the directory and the wrong person gave it.
    Undo = 1,
    /// The person for whose email address the account was reserved has signed in. Only the node itself says so.
    FirstSignIn = 2,
}

/// What is known of [`SetDirectory`].
#[rustfmt::skip]
pub(crate) fn set(SetDirectory { directory, version: _, settings, secret: _, by_sync }: &SetDirectory) -> Facts {
    let level = highest(settings, |DirectorySettings {
        name: _, kind: _, urls: _, ca_pem: _, account: _, base: _, people_filter: _, disabled_filter: _, groups_base: _,
        groups_filter: _, id_attribute: _, username_attribute: _, display_name_attribute: _, member_attribute: _,
        group_name_attribute: _, domains: _, scopes: _, sign_in_group: _, groups, sync_seconds: _, tries: _, tries_minutes: _,
        mail_attribute: _, accounts,
    }| highest(groups, |GroupRule { group: _, role: _, channel_ids: _ }| 4).max(highest(accounts, |_| 7)));
    if *by_sync {
        return facts("set_directory", 5.max(level), Late::Gone);
    }
    facts("set_directory", 4.max(level), moot(ConflictKind::Other, *directory, RefusalCode::DirectoryNotFound))
}

/// What is known of [`EnterByDirectory`].
pub(crate) const fn enter(EnterByDirectory { directory: _, person: _, told }: &EnterByDirectory) -> Facts {
    facts("enter_by_directory", level_of(told), makes(ConflictKind::User))
}

/// What is known of [`SyncDirectory`]: the active reads the directory itself.
pub(crate) fn sync(SyncDirectory { directory: _, people }: &SyncDirectory) -> Facts {
    facts("sync_directory", 4.max(highest(people, |Retold { user: _, version: _, told }| level_of(told))), Late::Gone)
}

/// What is known of [`LinkAccounts`].
pub(crate) fn link(LinkAccounts { directory, accounts, renamed, purpose }: &LinkAccounts) -> Facts {
    let late = moot(ConflictKind::Other, *directory, RefusalCode::DirectoryNotFound);
    let level = if renamed.is_empty() && *purpose == 0 { 4 } else { 7 };
    facts("link_accounts", level.max(highest(accounts, |Linking { user: _, person: _ }| 4)), late)
}

const fn level_of(told: &Told) -> u32 {
    let Told { username: _, display_name: _, role: _, channels: _, out: _, mail: _, title, department, phone } = told;
    if title.is_empty() && department.is_empty() && phone.is_empty() { 4 } else { 5 }
}
