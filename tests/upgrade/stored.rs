//! Data directories as a version left them: `tests/fixtures/data-<version>/` has each as `NAME.tar.zst`, what that version
//! answered about it as `NAME.json.zst`, what its state was as a line of `expected.txt`, and the version's command line in
//! `commands.txt`. From 0.2 on it also has invitations, reports and site packets. None of it is ever changed.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use holdfast::core::command::Envelope;
use holdfast::core::entry::EntryKind;
use holdfast::projection::snapshot::{self, Manifest, SnapshotInfo, write_snapshot};
use serde_json::Value;

use crate::support::pair::open_offline;

/// How hard the fixtures are pressed: they are written once.
const ZSTD_LEVEL: i32 = 19;

/// Where the fixtures of a version are.
pub(crate) fn folder(version: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(format!("data-{version}"))
}

/// The versions that left fixtures.
pub(crate) fn versions() -> Vec<String> {
    let folders = std::fs::read_dir(folder("0").parent().unwrap()).unwrap();
    let names = folders.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut versions: Vec<String> = names.filter_map(|name| Some(name.strip_prefix("data-")?.to_owned())).collect();
    versions.sort();
    versions
}

/// Stores a data directory that nobody uses. The empty rest of a segment of the log becomes a hole, which costs nothing to
/// unpack.
pub(crate) fn pack(data: &Path, file: &Path) {
    let scratch = tempfile::tempdir().unwrap();
    let copied = Command::new("cp").args(["-a", "--sparse=always"]).arg(data).arg(scratch.path().join("data")).status();
    assert!(copied.unwrap().success());
    let mut tar = Command::new("tar");
    tar.args(["--create", "--sparse", "--numeric-owner", "--owner=0", "--group=0", "--directory"]);
    tar.arg(scratch.path().join("data"));
    // Logs for people name the machine, and what is in `run` is of the process.
    tar.args(["--exclude=./logs/*", "--exclude=./run/*", "."]);
    let made = tar.stdin(Stdio::null()).output().unwrap();
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    std::fs::write(file, zstd::encode_all(&made.stdout[..], ZSTD_LEVEL).unwrap()).unwrap();
}

/// Makes the data directory again.
pub(crate) fn unpack(file: &Path, data: &Path) {
    std::fs::create_dir_all(data).unwrap();
    let archive = zstd::decode_all(std::fs::File::open(file).unwrap()).unwrap();
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--no-same-owner", "--directory"]).arg(data).stdin(Stdio::piped());
    let mut running = tar.spawn().unwrap();
    running.stdin.take().unwrap().write_all(&archive).unwrap();
    assert!(running.wait().unwrap().success());
}

/// Stores JSON.
pub(crate) fn write_json(value: &Value, file: &Path) {
    std::fs::write(file, zstd::encode_all(value.to_string().as_bytes(), ZSTD_LEVEL).unwrap()).unwrap();
}

/// Reads it again.
pub(crate) fn read_json(file: &Path) -> Value {
    let text = zstd::decode_all(std::fs::File::open(file).unwrap()).unwrap();
    serde_json::from_slice(&text).unwrap()
}

/// What a state is, in one line: its last record, its hash, how many rows of each kind.
pub(crate) fn line(manifest: &Manifest) -> String {
    let counts = manifest.counts.iter().map(|(kind, count)| format!(" {kind}={count}"));
    format!("index={} state_hash={}{}", manifest.index, manifest.state_hash, counts.collect::<String>())
}

/// The newest of the snapshots that a data directory has.
pub(crate) fn newest_snapshot(data: &Path) -> Manifest {
    let newest = snapshot::list_snapshots(&data.join("snapshots")).unwrap().pop().expect("a snapshot");
    snapshot::read_manifest(&newest).unwrap()
}

/// Opens the data directory of a server that does not run with this version's rules, as its start does, and says what the state
/// is after the last record.
pub(crate) fn state(data: &Path) -> Manifest {
    let node = open_offline(data);
    let projection = node.projection();
    let (applied, hash) = projection.full_state_hash().unwrap();
    assert_eq!((applied, hash), projection.state_hash(), "the running hash is that of all rows");
    projection.checkpoint().unwrap();
    let hold = projection.hold_checkpoints();
    let chain = node.log().position_at(hold.stored().index).unwrap().chain;
    let scratch = tempfile::tempdir().unwrap();
    let written = write_snapshot(&hold, scratch.path(), SnapshotInfo { site: 0, chain }, |_| {}).unwrap();
    let manifest = snapshot::read_manifest(&written).unwrap();
    drop(hold);
    node.stop(Duration::ZERO);
    manifest
}

/// What a log holds.
#[derive(Default)]
pub(crate) struct Contents {
    /// The names of the commands, also of those of a diverged tail.
    pub(crate) commands: BTreeSet<String>,
    /// How many hashes of the state are in it.
    pub(crate) state_hashes: usize,
    /// Its first record.
    pub(crate) first: u64,
    /// Its last one.
    pub(crate) last: u64,
}

/// Reads the log of a data directory.
pub(crate) fn contents(data: &Path) -> Contents {
    let mut found = Contents::default();
    for entry in holdfast::oplog::dump(&data.join("log"), 0).unwrap() {
        let entry = entry.unwrap();
        found.first = if found.first == 0 { entry.index } else { found.first };
        found.last = entry.index;
        match entry.kind {
            EntryKind::EpochStarted | EntryKind::Elected | EntryKind::Members => {}
            EntryKind::StateHash => found.state_hashes += 1,
            EntryKind::Command => {
                let envelope = Envelope::read(&entry.payload).unwrap();
                found
                    .commands
                    .insert(envelope.command.expect("a command that this version knows").facts().name.to_owned());
            }
        }
    }
    found
}

/// The lines of `expected.txt`, by the fixture's name.
pub(crate) fn expected(version: &str) -> BTreeMap<String, String> {
    let text = std::fs::read_to_string(folder(version).join("expected.txt")).unwrap_or_default();
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines.map(|(name, state)| (name.to_owned(), state.to_owned())).collect()
}
