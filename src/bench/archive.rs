//! What a benchmark of backups is made of: the files that are backed up, the room that it needs, the proof that everything
//! came back, and its figures.
//!
//! Must never call a backup verified of which anything that was stored is missing.

use std::io::{self, Read};
use std::path::Path;

use holdfast_base::ops::page_cache;
use serde::Serialize;
use serde_json::Value;

use super::text::Picker;
use crate::limits::{BENCH_FILE_SIZES, BENCH_MESSAGE_COPIES, BENCH_MESSAGE_OVERHEAD_BYTES};

/// What only `backup` finds; all `null` in other scenarios. MB are 10^6 bytes.
#[derive(Clone, Debug, Default, Serialize, PartialEq)]
pub struct BackupFigures {
    /// Stored bytes of the full backup (snapshot, log, files, as they are in the repository) over the job's time.
    pub backup_mb_per_s: Option<f64>,
    /// Stored bytes that the restore read over the time of the whole command.
    pub restore_mb_per_s: Option<f64>,
    /// The latency that 99 % of the sends stayed below before the backup.
    pub send_p99_ms_before: Option<f64>,
    /// The same of sends that were due while the backup was made.
    pub send_p99_ms_during: Option<f64>,
    /// Every part was read back, the restored state has the hash that the backup recorded, and all messages and files are in it.
    pub verified: Option<bool>,
    /// Stored bytes of the backup.
    pub backup_bytes: Option<u64>,
    /// How long the backup took.
    pub backup_ms: Option<f64>,
    /// How long the restore took, without the start of the server.
    pub restore_ms: Option<f64>,
    /// Files that were backed up.
    pub files: Option<u64>,
    /// Their bytes.
    pub file_bytes: Option<u64>,
}

/// MB per second.
#[must_use]
pub(crate) fn mb_per_s(bytes: u64, ms: f64) -> f64 {
    bytes as f64 / 1e3 / ms.max(1.0)
}

impl BackupFigures {
    /// Name and value of each figure that is known, for people.
    #[must_use]
    pub fn lines(&self) -> Vec<(&'static str, String)> {
        let ms = |value: Option<f64>| value.map(|ms| format!("{ms:.2}"));
        let whole = |value: Option<f64>| value.map(|value| format!("{value:.0}"));
        let mb = |value: Option<u64>| value.map(|bytes| format!("{:.1}", bytes as f64 / 1e6));
        let figures = [
            ("backup MB/s", whole(self.backup_mb_per_s)),
            ("restore MB/s", whole(self.restore_mb_per_s)),
            ("p99 ms before", ms(self.send_p99_ms_before)),
            ("p99 ms during", ms(self.send_p99_ms_during)),
            ("verified", self.verified.map(|yes| if yes { "yes" } else { "no" }.to_owned())),
            ("backup MB", mb(self.backup_bytes)),
            ("backup ms", whole(self.backup_ms)),
            ("restore ms", whole(self.restore_ms)),
            ("files", self.files.map(|count| count.to_string())),
            ("files MB", mb(self.file_bytes)),
        ];
        figures.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }
}

/// Bytes that a run has on the disk at its worst. While the backup is there, either the server's own data is, too, or the restored
/// data, for which a restore wants half as much again.
#[must_use]
pub(crate) fn room_bytes(messages: u64, body_bytes: u64, file_bytes: u64) -> u64 {
    let message_bytes = (body_bytes + BENCH_MESSAGE_OVERHEAD_BYTES) * BENCH_MESSAGE_COPIES;
    messages.saturating_mul(message_bytes).saturating_add(file_bytes.saturating_mul(5) / 2)
}

/// The sizes of files that have `bytes` together.
pub(crate) fn file_sizes(bytes: u64) -> impl Iterator<Item = u64> {
    let mut left = bytes;
    BENCH_FILE_SIZES.into_iter().cycle().map_while(move |size| {
        let size = size.min(left);
        left -= size;
        (size > 0).then_some(size)
    })
}

/// A file's content: nothing can compress it, and no other seed gives the same.
#[derive(Debug)]
pub(crate) struct Noise {
    picker: Picker,
    left: u64,
}

impl Noise {
    /// `bytes` of it.
    #[must_use]
    pub(crate) const fn new(seed: u64, bytes: u64) -> Self {
        Self { picker: Picker::new(seed), left: bytes }
    }
}

impl Read for Noise {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let count = usize::try_from(self.left).unwrap_or(usize::MAX).min(out.len());
        for piece in out[..count].chunks_mut(8) {
            piece.copy_from_slice(&self.picker.next().to_le_bytes()[..piece.len()]);
        }
        self.left -= count as u64;
        Ok(count)
    }
}

/// Takes the files below `path` out of the system's memory, so that whoever reads them next reads the disk. What was not synced
/// stays, and so does what cannot be opened.
pub(crate) fn forget_cached(path: &Path) {
    for entry in std::fs::read_dir(path).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() {
            forget_cached(&path);
        } else if let Ok(file) = std::fs::File::open(&path) {
            page_cache::forget(&file);
        }
    }
}

/// What a command printed as JSON, after lines of progress.
#[must_use]
pub(crate) fn printed(output: &str) -> Option<Value> {
    let start = if output.starts_with("{\n") { 0 } else { output.find("\n{\n")? + 1 };
    serde_json::from_str(&output[start..]).ok()
}

/// Compares the manifest of a backup, the report of its restore, and the number and bytes of the files that were there. Gives what
/// does not fit.
#[must_use]
pub(crate) fn differences(manifest: &Value, restored: &Value, (files, file_bytes): (u64, u64)) -> Vec<String> {
    let state_hash = &manifest["state_hash"];
    let facts = [
        ("the restored state's hash", &restored["state_hash"], state_hash.clone()),
        ("the last record restored", &restored["index"], manifest["until"]["index"].clone()),
        ("files in the backup", &manifest["blobs"], files.into()),
        ("bytes of files in the backup", &manifest["blob_bytes"], file_bytes.into()),
        ("files restored", &restored["blobs"], files.into()),
        ("bytes of files restored", &restored["blob_bytes"], file_bytes.into()),
    ];
    let differ = facts.into_iter().filter(|(_, found, wanted)| **found != *wanted || found.is_null());
    differ.map(|(what, found, wanted)| format!("{what}: {found} instead of {wanted}")).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn files_have_the_bytes_asked_for_in_a_mix_of_sizes() {
        for bytes in [0, 1, 40_000, 3_000_000, 200_000_001] {
            assert_eq!(file_sizes(bytes).sum::<u64>(), bytes);
            assert!(file_sizes(bytes).all(|size| size > 0));
        }
        let sizes: std::collections::BTreeSet<u64> = file_sizes(200_000_000).collect();
        assert!(sizes.len() >= 5, "{sizes:?}");
    }

    #[test]
    fn a_files_content_is_its_own_and_does_not_compress() {
        let read = |seed, bytes| {
            let mut content = Vec::new();
            Noise::new(seed, bytes).read_to_end(&mut content).unwrap();
            content
        };
        let content = read(1, 100_003);
        assert_eq!(content.len(), 100_003);
        assert_eq!(content, read(1, 100_003));
        assert_ne!(content, read(2, 100_003));
        assert!(zstd::encode_all(&content[..], 3).unwrap().len() >= 100_003);
    }

    #[test]
    fn the_room_is_that_of_all_copies() {
        assert_eq!(room_bytes(0, 150, 1_000), 2_500);
        // 10 M messages and 10 GB: below 40 GB.
        let full = room_bytes(10_000_000, 150, 10_000_000_000);
        assert!((25_000_000_000..40_000_000_000).contains(&full), "{full}");
        assert_eq!(room_bytes(u64::MAX, 150, u64::MAX), u64::MAX);
    }

    #[test]
    fn a_report_is_found_behind_progress() {
        let report = "{\n  \"index\": 7\n}\n";
        for text in [report.to_owned(), format!("1 of 2 MB read, 3 MB/s\napplying {{\n{report}")] {
            assert_eq!(printed(&text), Some(json!({"index": 7})), "{text}");
        }
        assert_eq!(printed("holdfast: no backups\n"), None);
    }

    #[test]
    fn anything_that_did_not_come_back_is_named() {
        let manifest = json!({"state_hash": "ab", "until": {"index": 9}, "blobs": 2, "blob_bytes": 30});
        let restored = json!({"state_hash": "ab", "index": 9, "blobs": 2, "blob_bytes": 30});
        assert_eq!(differences(&manifest, &restored, (2, 30)), Vec::<String>::new());
        assert_eq!(differences(&manifest, &restored, (3, 31)).len(), 4);
        for name in ["state_hash", "index", "blobs", "blob_bytes"] {
            let mut other = restored.clone();
            other[name] = json!(8);
            assert_eq!(differences(&manifest, &other, (2, 30)).len(), 1, "{name}");
        }
        assert_eq!(differences(&json!({}), &json!({}), (0, 0)).len(), 6, "what nobody says is not proven");
    }

    #[test]
    fn the_fixed_names_are_in_the_json_of_every_report() {
        let json = serde_json::to_value(BackupFigures::default()).unwrap();
        let names = ["backup_mb_per_s", "restore_mb_per_s", "send_p99_ms_before", "send_p99_ms_during", "verified"];
        for name in names {
            assert!(json.get(name).is_some_and(Value::is_null), "{name}");
        }
        assert_eq!(mb_per_s(150_000_000, 1_000.0), 150.0);
        let figures = BackupFigures { verified: Some(true), ..BackupFigures::default() };
        assert_eq!(figures.lines(), [("verified", "yes".to_owned())]);
    }
}
