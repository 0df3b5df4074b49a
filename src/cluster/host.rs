//! What a cluster needs of the server that it runs in.

use bytes::Bytes;
use holdfast_core::failover::Member;
use holdfast_peer::link::{Link, LinkError};
use holdfast_peer::net::BoxFuture;

/// A member as the shared settings list it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// Its number.
    pub number: Member,
    /// Its name.
    pub name: String,
    /// Where clients reach it.
    pub client_url: String,
    /// Its program version; empty until it is heard.
    pub version: String,
}

/// How a node stands with the files that it is to hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FileShare {
    /// The version of the layout by which it has counted; 0: it has not yet.
    pub layout: u64,
    /// Files in its share.
    pub files: u64,
    /// Their bytes.
    pub bytes: u64,
    /// Those of them that it has yet to fetch.
    pub missing: u64,
    /// Those of the missing ones that no responding node has.
    pub unavailable: u64,
    /// Those of them that no node has.
    pub lost: u64,
    /// The size of its disk in MiB; 0: not known yet.
    pub disk_mib: u64,
}

/// The parts that a cluster shares with a pair: certificates, addresses, snapshots and files.
pub trait Host: Send + Sync + 'static {
    /// Opens a link of class `Cluster`.
    fn dial(&self, member: Member) -> BoxFuture<'_, Result<Link, LinkError>>;

    /// All members, this one included.
    fn members(&self) -> Vec<Listed>;

    /// Whether this number was removed from the settings.
    fn is_retired(&self, member: Member) -> bool;

    /// Removes a member from the settings. A failure is logged, and tried again by the caller.
    fn retire(&self, member: Member) -> BoxFuture<'_, ()>;

    /// The settings, for a node that may have older ones.
    fn settings(&self) -> Bytes;

    /// Takes another node's settings if they are newer.
    fn learn_settings(&self, settings: Bytes) -> BoxFuture<'_, ()>;

    /// Fetches a snapshot from this member and restarts the process with it. Returns only if that failed.
    fn fill(&self, from: Member) -> BoxFuture<'_, ()>;

    /// This node's share of the files.
    fn file_share(&self) -> FileShare;

    /// Closes all clients' sessions with `not_active`.
    fn close_sessions(&self);

    /// The wall clock, Unix milliseconds.
    fn now_ms(&self) -> u64;
}
