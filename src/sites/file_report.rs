//! Keeps the report that tells a peer which of its files have arrived.

use std::time::Instant;

use holdfast_core::sites::packet::FileRequest;
use holdfast_core::sites::safe::{self, FileReport};
use tokio::task::JoinSet;

use crate::{Result, Sites, failed};

/// The last report for one peer.
#[derive(Default)]
pub(crate) struct Reporter {
    report: FileReport,
    /// The log index plus the version of the missing files that it reflects.
    applied: u64,
    /// A scan of many awaited files must not keep a core busy, so the next one waits until then.
    due: Option<Instant>,
    /// The running scan, which only a link's first packet waits for. It also returns the next `due`.
    scan: JoinSet<(Result<FileReport>, Instant)>,
}

impl Sites {
    pub(crate) fn file_report(&self, peer: u32) -> Result<FileReport> {
        let site = self.own()?;
        Ok(FileReport::for_peer(self.view(), &site, peer)?.without(&site, peer, &self.missing().files))
    }
}

impl Reporter {
    /// The newest finished report, as it goes into a receipt.
    pub(crate) async fn current(&mut self, sites: &Sites, peer: u32) -> Result<FileRequest> {
        let missing = sites.missing();
        let (applied, started, is_first) =
            (sites.node.applied_index() + missing.version, Instant::now(), self.applied == 0);
        if applied != self.applied && self.scan.is_empty() {
            if missing.files.is_empty() && safe::awaited_files(sites.view(), 1)?.is_empty() {
                (self.report, self.applied) = (sites.file_report(peer)?, applied);
            } else if self.due.is_none_or(|due| started >= due) {
                let sites = sites.clone();
                self.applied = applied;
                self.scan.spawn(async move {
                    let report = sites.blocking(move |sites| sites.file_report(peer)).await;
                    (report, started + started.elapsed() * 20)
                });
            }
        }
        let finished = if is_first { self.scan.join_next().await } else { self.scan.try_join_next() };
        if let Some((report, due)) = finished.transpose().map_err(failed)? {
            (self.report, self.due) = (report?, Some(due));
        }
        Ok(self.report.into())
    }
}
