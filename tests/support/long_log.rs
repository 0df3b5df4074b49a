//! Logs that are long enough to be trimmed. The trimming is the server's own, on its own schedule: it takes up to a minute.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast::core::command::{Actor, Command, Envelope, NoteCertificate};
use holdfast::limits::{LOG_SEGMENT_BYTES, UPKEEP_EVERY_SECONDS};
use holdfast::node::{Node, Role};
use holdfast::projection::snapshot::{SnapshotInfo, write_snapshot};

use super::append::append_to_logs;
use super::pair::open_offline;
use super::server::Server;
use super::wait::PATIENCE;

/// Bytes of one record.
const RECORD_BYTES: usize = 400 << 10;
/// So many records are more than a segment.
const RECORDS: u64 = LOG_SEGMENT_BYTES * 5 / 4 / RECORD_BYTES as u64;

impl Server {
    /// Puts more than a segment of records into the log of a server that is stopped and in no pair, and two snapshots behind it.
    pub(crate) async fn make_log_long(&mut self) {
        if self.is_follower() {
            self.stop_other_nodes().await;
            let directories: Vec<PathBuf> = self.nodes().map(|node| node.data().to_owned()).collect();
            return tokio::task::spawn_blocking(move || make_logs_long(&directories)).await.unwrap();
        }
        let data = self.data().to_owned();
        tokio::task::spawn_blocking(move || make_long(&data)).await.unwrap();
    }

    /// The first record that the log still has.
    pub(crate) fn log_begins(&self) -> u64 {
        let names = std::fs::read_dir(self.data().join("log")).unwrap().map(|entry| entry.unwrap().file_name());
        let first = |name: std::ffi::OsString| name.to_str()?.strip_suffix(".seg")?.parse().ok();
        names.filter_map(first).min().expect("a segment")
    }

    /// Waits until the server has trimmed its log.
    pub(crate) async fn trims_its_log(&self) {
        let deadline = Instant::now() + Duration::from_secs(3 * UPKEEP_EVERY_SECONDS);
        while self.log_begins() == 1 {
            assert!(Instant::now() < deadline, "the log was not trimmed");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

fn make_long(data: &Path) {
    let node = open_offline(data);
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    node.activate(node.log().last_position().epoch + (1 << 16)).unwrap();
    let mut role = node.watch_role();
    runtime.block_on(role.wait_for(|role| *role == Role::Active)).unwrap();
    let mut noise = blake3::Hasher::new().finalize_xof();
    let mut record = || runtime.block_on(node.propose(&large_record(&mut noise))).unwrap().outcome.unwrap();
    (0..RECORDS).for_each(|_| drop(record()));
    snapshot(&node, &data.join("snapshots"));
    record();
    snapshot(&node, &data.join("snapshots"));
    node.stop(PATIENCE);
    // The node was active without the pair's part. Without its memory the log alone says in which epoch, as after a restore.
    std::fs::remove_dir_all(data.join("pair")).unwrap();
}

/// The same for the data directories of stopped nodes of a cluster, which must be a majority.
pub(crate) fn make_logs_long(directories: &[PathBuf]) {
    let mut noise = blake3::Hasher::new().finalize_xof();
    for records in [RECORDS, 1] {
        append_to_logs(directories, &(0..records).map(|_| large_record(&mut noise)).collect::<Vec<_>>());
        for data in directories {
            let node = open_offline(data);
            snapshot(&node, &data.join("snapshots"));
            node.stop(PATIENCE);
        }
    }
}

fn large_record(noise: &mut blake3::OutputReader) -> Envelope {
    let mut bytes = vec![0; RECORD_BYTES];
    noise.fill(&mut bytes);
    // It takes no room in the state: the audit trail keeps only JSON.
    let note = NoteCertificate { before: data_encoding::BASE64.encode(&bytes), after: String::new() };
    Envelope { actor: Some(Actor::operator()), command: Some(Command::NoteCertificate(note)) }
}

fn snapshot(node: &Node, snapshots: &Path) {
    node.projection().checkpoint().unwrap();
    let hold = node.projection().hold_checkpoints();
    let chain = node.log().position_at(hold.stored().index).unwrap().chain;
    write_snapshot(&hold, snapshots, SnapshotInfo { site: 0, chain }, |_| {}).unwrap();
}
