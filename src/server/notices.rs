//! What starting found that an operator should know, in sentences.

use holdfast_admin::overview::{FindingCode, StartNotice};
use holdfast_store::node::StartReport;
use holdfast_store::projection::OpenOutcome;

use super::ServiceOptions;

/// The sentences; `rejoined` are those of a node that has returned to its pair.
pub(super) fn notices(report: &StartReport, rejoined: Vec<String>, options: &ServiceOptions) -> Vec<StartNotice> {
    let mut notices: Vec<StartNotice> =
        rejoined.into_iter().map(|text| StartNotice { code: FindingCode::RecordsSetAside, text }).collect();
    notices.extend(options.is_rehearsal.then(StartNotice::rehearsal));
    let mut tell = |code, text| notices.push(StartNotice { code, text });
    if let Some(cut) = report.log.cut_tail.as_ref().filter(|_| report.lost.is_none()) {
        let text = format!(
            "{} bytes of an unfinished, never acknowledged write were cut off {} at the last start",
            cut.bytes,
            cut.path.display()
        );
        tell(FindingCode::WriteCutOff, text);
    }
    if let Some((log_end, state_end)) = report.lost {
        let text = format!(
            "the disk damaged the end of the log: the acknowledged records {} to {state_end} were missing at the last start; check the \
             disk. They come back if another node has them, so start it. If a quarantine or a backup has them, another alarm names the \
             command that brings them back. Otherwise they are lost. Either way, a restart then ends this alarm",
            log_end + 1
        );
        tell(FindingCode::RecordsLost, text);
    }
    if let OpenOutcome::Rebuilt { moved_to, snapshot, .. } = &report.state {
        let from = snapshot.map_or_else(|| "the log".to_owned(), |index| format!("snapshot {index} and the log"));
        let old = moved_to.as_ref().map(|path| format!("; the old one is in {}", path.display())).unwrap_or_default();
        let text = format!("the state could not be used at the last start and was rebuilt from {from}{old}");
        tell(FindingCode::StateRebuilt, text);
    }
    notices
}
