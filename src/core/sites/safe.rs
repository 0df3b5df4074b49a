//! The safe position: up to when this site's changes, with their files, are at another site. Status, alarms, metrics and clients all
//! read it here. No rule depends on it.

use std::collections::VecDeque;

use prost::Message as _;

use super::packet::{FileRequest, Position};
use super::row::{AwaitedFile, Site, SitePeer};
use super::{Read, bit, extension, files, journal, numbers, peer, takeover, zones};
use crate::keys::Key;
use crate::limits::SITE_AWAITED_SCAN_ROWS;
use crate::view::{Direction, View, ViewExt};

/// Which of a peer's files a site has. It stays true when more changes arrive, so it may be older than its receipt.
///
/// It travels in the receipt as a request without a hash, which version 0.2 stores alike and never answers.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct FileReport {
    /// The files that came with the peer's journal before this row have arrived.
    #[prost(uint64, tag = "1")]
    pub before_row: u64,
    /// The time of the peer's oldest message whose file is awaited through a relay, or was lost here.
    #[prost(uint64, optional, tag = "2")]
    pub relayed_ms: Option<u64>,
    /// Files that are on their way, counted up to 10,000.
    #[prost(uint64, tag = "3")]
    pub pending: u64,
    /// Files that are not fetched, because of the link's size limit or the virus scanner. They do not hold the position back.
    #[prost(uint64, tag = "4")]
    pub skipped: u64,
}

impl FileReport {
    /// This site's report for a peer.
    pub fn for_peer(view: &dyn View, site: &Site, sender: u32) -> Read<Self> {
        // The position is read before the files, because packets may be applied in between.
        let state = peer(view, sender)?;
        let before_row = state.reached.last().map_or(0, |last| last.position.first_row());
        let bytes_max = state.link.as_ref().and_then(|link| link.file_bytes_max).unwrap_or(u64::MAX);
        let (mut report, gone) = (Self { before_row, ..Self::default() }, gone(view, site)? & !bit(sender));
        let mut page = VecDeque::from(files::page(view, &[0; 32])?);
        while let Some(file) = &page.pop_front() {
            if report.pending == SITE_AWAITED_SCAN_ROWS as u64 {
                // Any of the remaining files may be the oldest.
                return Ok(Self { before_row: 0, ..report });
            }
            if page.is_empty() {
                page.extend(files::page(view, &file.hash)?.into_iter().filter(|next| next.hash != file.hash));
            }
            let sent_ms = first_sent_ms(site, file, sender);
            if file.site != sender && sent_ms.is_none() || files::is_only_from(site, file, gone) {
                continue;
            }
            if file.rejected || file.bytes > bytes_max {
                report.skipped += 1;
            } else if files::request(view, site, sender, file)?.is_some() {
                report.pending += 1;
                if file.site == sender {
                    report.before_row = report.before_row.min(file.row);
                } else {
                    report.relayed_ms = report.relayed_ms.into_iter().chain(sent_ms).min();
                }
            }
        }
        Ok(report)
    }

    /// The report of a site that has lost these files since they arrived.
    #[must_use]
    pub fn without(mut self, site: &Site, sender: u32, missing: &[std::sync::Arc<AwaitedFile>]) -> Self {
        for sent_ms in missing.iter().filter_map(|file| first_sent_ms(site, file, sender)) {
            self.pending += 1;
            self.relayed_ms = self.relayed_ms.into_iter().chain([sent_ms]).min();
        }
        self
    }

    /// The last report of a peer. Version 0.2 sends none, and none crosses a one-way link.
    #[must_use]
    pub fn last_of(state: &SitePeer) -> Option<Self> {
        let request = state.files.iter().rfind(|request| request.hash.is_empty() && !is_one_way(state))?;
        Self::decode(request.have.clone()).ok()
    }
}

fn first_sent_ms(site: &Site, file: &AwaitedFile, sender: u32) -> Option<u64> {
    files::origins(site, file).filter(|(origin, _)| *origin == sender).map(|(_, ms)| ms).min()
}

impl From<FileReport> for FileRequest {
    fn from(report: FileReport) -> Self {
        Self { have: report.encode_to_vec().into(), ..Self::default() }
    }
}

/// The first files whose content has not arrived, in the order of their hashes.
pub fn awaited_files(view: &dyn View, limit: usize) -> Read<Vec<std::sync::Arc<AwaitedFile>>> {
    let rows = view.rows(Key::AwaitedFile([0; 16])..=Key::AwaitedFile([0xff; 16]), Direction::Up, limit)?;
    Ok(rows.into_iter().map(|(_, file)| file).collect())
}

/// The mask of the sites that are removed or marked as lost.
pub fn gone(view: &dyn View, site: &Site) -> Read<u64> {
    numbers(site.known).try_fold(site.removed, |mask, number| {
        Ok(if takeover::successor(view, number)?.is_some() { mask | bit(number) } else { mask })
    })
}

fn is_one_way(state: &SitePeer) -> bool {
    state.link.as_ref().is_some_and(|link| link.one_way.is_some())
}

/// The time of the oldest change that a peer has not confirmed with its files, in Unix milliseconds.
pub fn unconfirmed_since_ms(view: &dyn View, site: &Site, state: &SitePeer) -> Read<Option<u64>> {
    let changes = journal::oldest_ms(view, site, &state.acked.unwrap_or(Position::at(state.filled)))?;
    let Some(report) = FileReport::last_of(state) else { return Ok(changes) };
    let files = journal::oldest_ms(view, site, &Position::at(report.before_row.max(state.filled)))?;
    Ok([changes, files, report.relayed_ms].into_iter().flatten().min())
}

/// How far this site's data would survive its loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SafePosition {
    /// Changes from before this time are at another site of their zone. 0: none are known to be.
    pub before_ms: u64,
    /// The time of the oldest change in the journal that is not.
    pub at_risk_since_ms: Option<u64>,
}

/// The position in the zone that is furthest behind, where each zone counts its best site of `among`. Zones without such a site are
/// left out; `None` if all are.
pub fn position(view: &dyn View, site: &Site, among: u64) -> Read<Option<SafePosition>> {
    let (mut confirmed, gone) = (Vec::new(), gone(view, site)?);
    let has_evidence = crate::retention::state(view)?.is_some_and(|state| state.preserved > 0);
    for number in numbers(among & site.peers()) {
        let state = peer(view, number)?;
        let is_filled = state.acked.is_some_and(|acked| acked.covers(state.filled))
            && FileReport::last_of(&state).is_none_or(|report| report.before_row > state.filled);
        let counts = is_filled
            && !is_one_way(&state)
            && gone & bit(number) == 0
            && (!has_evidence || extension::fills::is_confirmed(view, site, number)?);
        confirmed
            .push((number, if counts { unconfirmed_since_ms(view, site, &state)?.unwrap_or(u64::MAX) } else { 0 }));
    }
    let best = |zone: u64| confirmed.iter().filter(|(number, _)| zone & bit(*number) != 0).map(|(_, ms)| *ms).max();
    let zones = zones::all(view)?.into_iter().map(|zone| zone.sites).chain([!site.branches]);
    let time_of = |row| journal::oldest_ms(view, site, &Position::at(row));
    Ok(Some(match zones.filter(|zone| zone & bit(site.number) != 0).filter_map(best).min() {
        None => return Ok(None),
        Some(0) => SafePosition { before_ms: 0, at_risk_since_ms: time_of(0)? },
        Some(u64::MAX) => {
            SafePosition { before_ms: time_of(site.head.index)?.map_or(0, |ms| ms + 1), at_risk_since_ms: None }
        }
        Some(ms) => SafePosition { before_ms: ms, at_risk_since_ms: Some(ms) },
    }))
}
