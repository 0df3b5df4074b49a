//! Holdfast: private team chat that keeps running. This crate has the server's start-up, the command line and the web client, and
//! re-exports the public paths of the workspace's other crates. `ARCHITECTURE.md` has the crate map.
//!
//! Only the paths of releases up to 0.3.0 are stable; `tests/public_paths` lists them. Items added since are internal, even where a
//! re-exported module makes them reachable, and may change in any version. No further crate is re-exported.

pub mod cli;
mod first_release;
// The folder `limits` is the crate of the shared limits.
#[path = "all_limits.rs"]
pub mod limits;
mod server;
mod web;

/// The HTTP API.
pub mod api {
    pub use holdfast_admin::openapi;
}

pub use first_release::{auth, config, realtime, tls, upkeep};
pub use holdfast_backup as backup;
pub use holdfast_base::version::BUILD;
pub use holdfast_base::{blobs, ops, version};
pub use holdfast_bench as bench;
pub use holdfast_core as core;
pub use holdfast_media as media;
pub use holdfast_replication as replication;
pub use holdfast_store::{node, oplog, projection};
