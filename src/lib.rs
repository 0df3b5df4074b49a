//! Holdfast: private team chat that keeps running. This crate has the server's start-up, the command line and the web client, and
//! re-exports the public paths of the workspace's other crates. `ARCHITECTURE.md` has the crate map.

pub mod cli;
// The folder `limits` is the crate of the shared limits.
#[path = "all_limits.rs"]
pub mod limits;
mod server;
mod web;

/// The HTTP API.
pub mod api {
    pub use holdfast_admin::openapi;
}

pub use holdfast_backup as backup;
pub use holdfast_base::version::BUILD;
pub use holdfast_base::{blobs, ops, version};
pub use holdfast_bench as bench;
pub use holdfast_core as core;
pub use holdfast_media as media;
pub use holdfast_replication as replication;
pub use holdfast_store::{node, oplog, projection};
