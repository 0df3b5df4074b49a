//! Holdfast: private team chat that keeps running. The module map; `ARCHITECTURE.md` says how the parts meet.

mod acts;
mod address;
pub mod api;
mod appliance;
mod auth;
pub mod backup;
pub mod bench;
pub mod blobs;
pub mod cli;
mod config;
pub mod core;
mod directory;
mod figures;
mod files;
pub mod limits;
pub mod media;
pub mod node;
mod notices;
pub mod oplog;
pub mod ops;
mod outgoing;
mod posted;
pub mod projection;
mod realtime;
pub mod replication;
mod search;
mod server;
mod syslog;
mod tls;
mod typed;
mod update;
mod upkeep;
pub mod version;
mod web;

pub use version::BUILD;
