//! How long a restore would take. Must never call a time measured unless a drill of a comparable size supports it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::drill::DrillReport;
use crate::limits::{RESTORE_DRILL_SCALE_MAX, RESTORE_FILE_BYTES_PER_MS, RESTORE_FIXED_MS, RESTORE_STATE_BYTES_PER_MS};
use crate::repository::Contents;

/// The expected time of a restore, without rebuilding the search index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct RestoreEstimate {
    /// The time, in milliseconds.
    pub duration_ms: u64,
    /// It is scaled from the last successful drill. False: it assumes typical hardware, as no drill had a comparable size.
    pub measured: bool,
}

/// The time on typical hardware for `bytes` stored bytes, of which `file_bytes` are files.
const fn assumed_ms(bytes: u64, file_bytes: u64) -> u64 {
    RESTORE_FIXED_MS
        + bytes.saturating_sub(file_bytes) / RESTORE_STATE_BYTES_PER_MS
        + file_bytes / RESTORE_FILE_BYTES_PER_MS
}

impl RestoreEstimate {
    pub(super) fn new(bytes: u64, file_bytes: u64, drill: Option<&DrillReport>) -> Self {
        let assumed = assumed_ms(bytes, file_bytes);
        let scaled = drill.and_then(|drill| {
            let drilled = assumed_ms(drill.bytes, drill.counts.blob_bytes);
            (assumed <= drilled * RESTORE_DRILL_SCALE_MAX).then(|| drill.took_ms.saturating_mul(assumed) / drilled)
        });
        Self { duration_ms: scaled.unwrap_or(assumed), measured: scaled.is_some() }
    }

    /// For one backup; `None` if its chain is broken.
    pub(crate) fn of(contents: &Contents, name: &str, drill: Option<&DrillReport>) -> Option<Self> {
        let (mut bytes, mut file_bytes) = (0, 0);
        for manifest in contents.chain(name).ok()? {
            bytes += manifest.parts.iter().map(|part| part.size).sum::<u64>();
            file_bytes += manifest.blob_bytes;
        }
        Some(Self::new(bytes + file_bytes, file_bytes, drill))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_is_scaled_by_kind_of_data_until_it_is_outgrown() {
        const GB: u64 = 1_000_000_000;
        let drill = DrillReport { bytes: GB, took_ms: 100_000, ..DrillReport::begin(None) };
        let seconds = |bytes, file_bytes, drill| {
            let estimate = RestoreEstimate::new(bytes, file_bytes, drill);
            (estimate.duration_ms.div_ceil(1_000), estimate.measured)
        };
        assert_eq!(seconds(GB, 0, None), (201, false));
        assert_eq!(seconds(GB, 0, Some(&drill)), (100, true));
        assert_eq!(seconds(2 * GB, 0, Some(&drill)), (200, true));
        assert_eq!(seconds(2 * GB, GB, Some(&drill)), (110, true));
        assert_eq!(seconds(11 * GB, 0, Some(&drill)), (2_201, false));
    }
}
