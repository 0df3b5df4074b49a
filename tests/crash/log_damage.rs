//! Damage to the log itself. It holds what was acknowledged, so nothing may be guessed: it is found and named, and people go on
//! working as long as the state has what is missing. A server that would need it refuses to start, says what to do, and changes nothing.

use std::collections::BTreeMap;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use holdfast::core::entry::Entry;
use holdfast::oplog::{LogOptions, LogWriter};
use holdfast::ops::datadir;
use serde_json::Value;

use crate::crash::check::Extent;
use crate::crash::havoc::SEGMENT_HEADER_BYTES;
use crate::crash::process::{Server, holdfast, said};
use crate::crash::world::{Load, World, on_one_thread};

/// Segments of this size instead of 64 MiB: some of them are sealed after a few hundred messages.
const SEGMENT_BYTES: u64 = 14 << 10;
/// Entries of one append when the log is written again.
const APPEND_ENTRIES: usize = 16;

/// A frame, as the format puts it on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Frame {
    offset: u64,
    length: u64,
    first_index: u64,
}

/// The frames of a segment, sealed or not: what follows them, zeros or a footer, has no possible length.
fn frames(path: &Path) -> Vec<Frame> {
    let content = std::fs::read(path).expect("the segment is read");
    let number = |at: u64, bytes: usize| {
        let mut wide = [0; 8];
        wide[..bytes].copy_from_slice(&content[at as usize..at as usize + bytes]);
        u64::from_le_bytes(wide)
    };
    let (mut frames, mut offset) = (Vec::new(), SEGMENT_HEADER_BYTES);
    while offset + 16 <= content.len() as u64 {
        let length = number(offset, 4);
        if length == 0 || offset + length > content.len() as u64 {
            break;
        }
        frames.push(Frame { offset, length, first_index: number(offset + 8, 8) });
        offset += length;
    }
    frames
}

fn segments(log: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = std::fs::read_dir(log).expect("log/ is listed").flatten().map(|i| i.path()).collect();
    paths.sort();
    paths
}

/// Writes the same entries again in small segments.
fn cut_into_small_segments(data: &Path) {
    let cluster = datadir::read_identity(data).expect("node.toml").cluster_id_bytes().expect("a cluster id");
    let (old, new) = (data.join("log"), data.join("log.new"));
    let (from, _) = LogWriter::open(LogOptions::new(old.clone(), cluster)).expect("the log opens");
    let entries: Result<Vec<Entry>, _> = from.reader().read_from(1).expect("the first entry").collect();
    let entries = entries.expect("the log is whole");
    let write = |options, entries: &[Entry]| {
        let (mut to, _) = LogWriter::open(options).expect("the new log opens");
        for some in entries.chunks(APPEND_ENTRIES) {
            to.append(some).expect("the entries are appended");
        }
        to.position()
    };
    // However many there are, the last segment has messages behind its first frame.
    let (most, last) = entries.split_at(entries.len() - 2 * APPEND_ENTRIES);
    write(LogOptions { dir: new.clone(), cluster, segment_bytes: SEGMENT_BYTES }, most);
    let end = write(LogOptions::new(new.clone(), cluster), last);
    assert_eq!(from.position(), end, "the same entries, the same chain");
    drop(from);
    std::fs::remove_dir_all(&old).expect("the old log goes");
    std::fs::rename(&new, &old).expect("the new one takes its place");
}

/// All files but those of the running process and its log files.
fn contents(dir: &Path, without: &[&str]) -> BTreeMap<PathBuf, String> {
    let (mut files, mut dirs) = (BTreeMap::new(), vec![dir.to_owned()]);
    while let Some(next) = dirs.pop() {
        for item in std::fs::read_dir(&next).expect("a directory is listed").flatten() {
            let path = item.path();
            let name = path.strip_prefix(dir).expect("it is inside").to_owned();
            if without.iter().any(|without| name.starts_with(without)) {
                continue;
            }
            if path.is_dir() {
                dirs.push(path);
            } else {
                let hash = blake3::hash(&std::fs::read(&path).expect("a file is read")).to_hex().to_string();
                files.insert(name, hash);
            }
        }
    }
    files
}

/// An organisation with some history, stopped, its log in small segments.
async fn stopped_world() -> World {
    let (world, server, endpoint) = World::new().await;
    let crew = world.put_to_work(&endpoint, Load { gap: Duration::ZERO, quota: 120, seed: 7 });
    let deadline = Instant::now() + Duration::from_secs(60);
    while world.oracle.borrow().messages.iter().filter(|message| message.acknowledged).count() < 500 {
        assert!(Instant::now() < deadline, "the messages are not acknowledged");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    server.terminate().await;
    crew.join().await;
    cut_into_small_segments(&world.data());
    // Once on the new files, so that the last segment has its reservation; and it is the same to the server.
    let (server, endpoint) = Server::start(world.scratch()).await;
    world.check(&endpoint, Extent::All).await.expect("the server answers");
    server.terminate().await;
    world.verify_log_by_command();
    world
}

fn flip(path: &Path, at: u64) {
    let file = std::fs::File::options().read(true).write(true).open(path).expect("the segment opens");
    let mut byte = [0];
    file.read_exact_at(&mut byte, at).expect("the byte is read");
    file.write_all_at(&[byte[0] ^ 0x10], at).expect("the byte is flipped");
}

/// `log verify` must find exactly this one place, in both of its forms.
fn assert_found(data: &Path, path: &Path, frame: Frame) {
    let plain = holdfast(data, &["log", "verify"]);
    assert_eq!(plain.status.code(), Some(1), "{}", said(&plain));
    let place = format!("{} at byte {}, index {}", path.display(), frame.offset, frame.first_index);
    assert!(said(&plain).contains(&place), "{place} is not in:\n{}", said(&plain));
    let report = holdfast(data, &["log", "verify", "--json"]);
    assert_eq!(report.status.code(), Some(1));
    let report: Value = serde_json::from_slice(&report.stdout).expect("JSON");
    assert_eq!(report["clean"], false);
    let findings = report["findings"].as_array().expect("findings");
    let here = findings.iter().find(|finding| finding["offset"] == frame.offset).expect("the damaged place");
    assert_eq!(here["segment"], path.to_str().expect("a path in UTF-8"));
    assert_eq!(here["index"], frame.first_index);
}

/// The server must not start; it names the place and what to do.
async fn assert_refused(world: &World, path: &Path, frame: Frame) {
    let mut server = Server::spawn(world.scratch());
    let not_ready = server.ready().await.err().expect("it must not start on a damaged log");
    let output = not_ready.output;
    assert_eq!(not_ready.status.and_then(|status| status.code()), Some(1), "{output}");
    let place = format!("{} at byte {}, index {}", path.display(), frame.offset, frame.first_index);
    for words in [place.as_str(), "the operation log is damaged", "holdfast log verify", "holdfast restore"] {
        assert!(output.contains(words), "{words:?} is not in:\n{output}");
    }
}

#[test]
fn a_flipped_byte_in_a_sealed_segment_is_named_and_stops_a_rebuild() {
    on_one_thread(async {
        let world = stopped_world().await;
        let (data, all) = (world.data(), segments(&world.data().join("log")));
        assert!(all.len() > 3, "only {} segments", all.len());
        let path = &all[1];
        let frame = frames(path)[1];
        flip(path, frame.offset + frame.length - 3);
        assert_found(&data, path, frame);

        // What is damaged is in the state already: the server works, and nothing is lost yet.
        let (server, endpoint) = Server::start(world.scratch()).await;
        world.check(&endpoint, Extent::All).await.expect("the server answers");
        server.terminate().await;
        assert_dumped_but_for(&data, frame);

        std::fs::remove_dir_all(data.join("state")).expect("state/ is deleted");
        let before = contents(&data, &["run", "logs", "state"]);
        for _ in 0..2 {
            assert_refused(&world, path, frame).await;
            assert_eq!(contents(&data, &["run", "logs", "state"]), before, "a refusal changes nothing");
        }

        flip(path, frame.offset + frame.length - 3);
        world.verify_log_by_command();
        let (server, endpoint) = Server::start(world.scratch()).await;
        world.check(&endpoint, Extent::All).await.expect("with the byte as it was, everything is there");
        server.terminate().await;
    });
}

#[test]
fn a_flipped_byte_in_the_segment_being_written_stops_nobody_whose_state_has_the_record() {
    on_one_thread(async {
        let world = stopped_world().await;
        let data = world.data();
        // Starts and stops add writes of their own behind it: what is damaged is not the last write.
        let path = segments(&data.join("log")).pop().expect("a segment");
        let all = frames(&path);
        assert!(all.len() >= 2, "{all:?}");
        let frame = all[all.len() - 2];
        let places = [2, 5, 60].map(|at| frame.offset + at.min(frame.length - 1));
        flip(&path, places[2]);
        assert_found(&data, &path, frame);
        let (server, endpoint) = Server::start(world.scratch()).await;
        world.check(&endpoint, Extent::All).await.expect("the server answers");
        let status = holdfast(&data, &["status"]);
        for words in ["! the log of this node is damaged", "People miss nothing", "holdfast backup now --full"] {
            assert!(said(&status).contains(words), "{words:?} is not in:\n{}", said(&status));
        }
        server.terminate().await;
        assert_dumped_but_for(&data, frame);
        flip(&path, places[2]);

        // Without the state the record is needed.
        for kept in ["state", "snapshots"] {
            drop(std::fs::remove_dir_all(data.join(kept)));
        }
        for place in places {
            flip(&path, place);
            let before = contents(&data, &["run", "logs"]);
            assert_found(&data, &path, frame);
            assert_refused(&world, &path, frame).await;
            assert_eq!(contents(&data, &["run", "logs"]), before, "a refusal changes nothing");
            flip(&path, place);
        }
        let (server, endpoint) = Server::start(world.scratch()).await;
        world.check(&endpoint, Extent::All).await.expect("with the bytes as they were, everything is there");
        server.terminate().await;
        mend(&world, &path, all[0]).await;
    });
}

/// Nobody has the records of this frame any more: only they are given up.
async fn mend(world: &World, path: &Path, frame: Frame) {
    let data = world.data();
    let mended = || holdfast(&data, &["log", "mend", "--yes", "--json"]);
    flip(path, frame.offset + 60);
    for kept in ["state", "snapshots"] {
        drop(std::fs::remove_dir_all(data.join(kept)));
    }
    assert_refused(world, path, frame).await;
    let loss: Value = serde_json::from_slice(&mended().stdout).expect("JSON");
    assert_eq!(loss["lost"][0]["first"], frame.first_index, "{loss}");
    assert!(loss["kept"].as_u64() > Some(0), "{loss}");
    let (server, _) = Server::start(world.scratch()).await;
    let deadline = Instant::now() + crate::support::PATIENCE;
    let done = loop {
        let tails = std::fs::read_dir(data.join("quarantine")).expect("what was behind it is kept").flatten();
        let done = tails.filter_map(|tail| std::fs::read(tail.path().join("done.json")).ok()).next();
        if let Some(done) = done {
            break serde_json::from_slice::<Value>(&done).expect("JSON");
        }
        assert!(Instant::now() < deadline, "what was behind it is not put back");
        tokio::time::sleep(Duration::from_millis(20)).await;
    };
    assert!(done["proposed"].as_u64() > Some(0), "{done}");
    assert_eq!(done["refused"], serde_json::json!([]), "{done}");
    server.terminate().await;
    world.verify_log_by_command();
}

/// `log dump` prints all records but those of this frame, and says that they are missing.
fn assert_dumped_but_for(data: &Path, frame: Frame) {
    let dumped = holdfast(data, &["log", "dump", "--json"]);
    assert_eq!(dumped.status.code(), Some(1), "{}", said(&dumped));
    let lines = String::from_utf8(dumped.stdout).expect("text");
    let lines: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    let mut next = 1;
    for line in &lines {
        if let Some(gap) = line.get("missing") {
            assert_eq!((&gap["first"], &gap["offset"]), (&frame.first_index.into(), &frame.offset.into()), "{gap}");
            next += gap["records"].as_u64().expect("a number");
        } else {
            assert_eq!(line["index"], next);
            next += 1;
        }
    }
    assert_eq!(lines.iter().filter(|line| line.get("missing").is_some()).count(), 1);
}
