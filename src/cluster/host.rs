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

    /// Files that the state refers to and this node has yet to fetch; `None` until it has looked.
    fn files_missing(&self) -> Option<u64>;

    /// Closes all clients' sessions with `not_active`.
    fn close_sessions(&self);

    /// The wall clock, Unix milliseconds.
    fn now_ms(&self) -> u64;
}
