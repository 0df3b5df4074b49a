//! What a running server can tell of itself beside its data: how it was started, what it logged, what it found in its log.

use std::sync::Arc;

use holdfast_backup::restore::desk::RestoreDesk;
use holdfast_backup::restore::merge::MergeReport;
use holdfast_base::config::Loaded;
use holdfast_base::ops::log_ring::LogRing;
use holdfast_transfer::export::Exports;

use crate::maintenance::LogChecks;
use crate::people_import::ImportJobs;

/// See the module. Clones share it.
#[derive(Clone)]
pub struct Insight {
    /// The latest lines of its own log.
    pub logs: LogRing,
    /// The configuration in force, and where each setting comes from.
    pub loaded: Arc<Loaded>,
    /// Readings of the operation log that somebody asked for.
    pub log_checks: LogChecks,
    /// Exports of chat history.
    pub(crate) exports: Exports,
    /// When the connections were last near their limit, in Unix milliseconds; 0: never.
    pub connections_high_ms: Arc<std::sync::atomic::AtomicU64>,
    /// Imports of people.
    pub(crate) imports: ImportJobs,
    /// Merges of lost messages.
    pub(crate) merges: RestoreDesk<MergeReport>,
}

impl Insight {
    /// Of a server that is about to start.
    #[must_use]
    pub fn new(logs: LogRing, loaded: Loaded) -> Self {
        Self {
            logs,
            loaded: Arc::new(loaded),
            log_checks: LogChecks::default(),
            exports: Exports::default(),
            connections_high_ms: Arc::default(),
            imports: ImportJobs::default(),
            merges: RestoreDesk::default(),
        }
    }
}
