//! Exports chat history in the background. `holdfast_core::compliance` decides who may, and writes the audit records.
//!
//! - An export reads the live state, so it has all changes from before its start and perhaps later ones.
//! - Each person has one job, which stays on the node that started it. Its file has no name, so a crash leaves nothing behind.

mod channels;
mod content;
mod discovery;
mod exporter;
mod job;
mod links;
mod messages;
mod nodes;
mod output;
mod people;
mod provenance;
mod service;
mod spool;

pub use job::{ExportJob, ExportResult, ExportState};
pub use nodes::NodeRequest;
pub use provenance::signing_key;
pub use service::Exports;
