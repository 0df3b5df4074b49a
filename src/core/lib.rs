//! The rules, as plain synchronous Rust: no tokio, no I/O, no clock, no randomness. Time and ids arrive as inputs, so
//! everything here can be replayed, simulated and model-checked.
//!
//! **Invariant:** imports nothing else of ours but the constants of `limits` and the merge rules of `cells`.
#![deny(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic)]

pub mod access;
pub mod assistants;
pub(crate) mod audit;
pub mod backups;
pub mod broker;
pub mod chat;
pub mod cluster;
pub mod command;
pub mod compliance;
pub mod entry;
pub mod erasure;
pub mod event;
pub mod failover;
pub mod feed;
pub mod ids;
pub mod indexes;
pub mod keys;
pub mod limits;
pub mod machine;
pub mod merge;
pub mod pair;
pub mod records;
pub mod refusal;
pub mod retention;
pub mod rows;
#[cfg(any(test, feature = "test-support"))]
pub mod samples;
pub mod scrub;
pub mod security;
pub mod sites;
pub mod text;
pub mod updates;
pub mod view;
pub mod voice_calls;
