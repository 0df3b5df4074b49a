//! Reading the whole log now, because somebody asked: every checksum, the order of all records, the hash chain. Faster than the weekly
//! reading, but behind everybody who writes messages. Must never run twice at once.

use std::io;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::job::{self, JobSlot};
use holdfast_store::oplog::{Found, Gap, LogError, LogReader, Passed, ReadThrough};
use serde::Serialize;
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::pieces::{Pieces, size_of};
use crate::limits::{BACKUP_NICE, LOG_CHECK_BYTES_PER_SECOND};

/// Whether the log is being read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LogCheckState {
    /// Nobody has asked since the server started.
    #[default]
    Never,
    /// It is being read.
    Running,
    /// It was read.
    Done,
}

/// The last reading of the whole log that somebody asked for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct LogCheck {
    /// How it stands.
    #[schema(inline)]
    pub state: LogCheckState,
    /// Whether every record is as it was written; null: not known yet.
    #[schema(required = true)]
    pub whole: Option<bool>,
    /// Records that were read.
    pub records: u64,
    /// Bytes that were read.
    pub bytes_done: u64,
    /// Bytes to read in all, about.
    pub bytes_total: u64,
    /// When it began, in Unix milliseconds.
    pub started_ms: Option<u64>,
    /// When it ended.
    #[schema(required = true)]
    pub ended_ms: Option<u64>,
    /// What is damaged, and what to do; null: nothing that is known.
    #[schema(required = true)]
    pub found: Option<String>,
}

/// The desk for such readings. Clones share it.
#[derive(Clone, Default)]
pub struct LogChecks(JobSlot<LogCheck>);

impl LogChecks {
    /// The newest one.
    #[must_use]
    pub(crate) fn look(&self) -> LogCheck {
        self.0.status().unwrap_or_default()
    }

    /// Begins to read `log`, unless somebody does already: then that reading is given. `stop` ends it.
    ///
    /// # Errors
    /// When the system gives no thread.
    pub(crate) fn begin(&self, log: &LogReader, stop: CancellationToken) -> io::Result<LogCheck> {
        let begun = LogCheck {
            state: LogCheckState::Running,
            bytes_total: size_of(log),
            started_ms: Some(now_ms()),
            ..LogCheck::default()
        };
        if !self.0.begin(begun.clone(), stop.clone()) {
            return Ok(self.look());
        }
        let (reader, ender) = ((self.clone(), log.clone()), (self.clone(), log.clone()));
        let read = move || reader.0.read(&reader.1, &stop).map_err(|error| error.to_string());
        let end = move |read: Option<_>| ender.0.end(&ender.1, read.unwrap_or_else(|| Err(job::PANICKED.to_owned())));
        job::spawn("log-check", BACKUP_NICE, read, end).inspect_err(|error| self.end(log, Err(error.to_string())))?;
        Ok(begun)
    }

    fn end(&self, log: &LogReader, read: Result<Option<ReadThrough>, String>) {
        let (whole, found) = match read {
            Ok(Some(read)) => {
                log.damage().was_read(now_ms());
                let found = told(&read);
                (found.is_none(), found)
            }
            Ok(None) => (false, Some("the check was stopped before it finished".to_owned())),
            Err(why) => (false, Some(format!("the log could not be read to its end: {why}"))),
        };
        match &found {
            None => tracing::info!("log check finished: the log is intact"),
            Some(found) => tracing::error!("log check finished: {found}"),
        }
        self.0.end(|check| {
            check.state = LogCheckState::Done;
            (check.whole, check.found, check.ended_ms) = (Some(whole), found, Some(now_ms()));
        });
    }

    fn read(&self, log: &LogReader, stop: &CancellationToken) -> Result<Option<ReadThrough>, LogError> {
        let tell = |all: Passed| {
            self.0.update(|check| {
                (check.records, check.bytes_done) = (all.records, all.bytes);
                // Records come meanwhile.
                check.bytes_total = check.bytes_total.max(all.bytes);
            });
        };
        let mut pieces = Pieces::new((log, LOG_CHECK_BYTES_PER_SECOND), stop, &tell);
        let read = log.verify_through(&mut |piece| pieces.passed(piece))?;
        tell(pieces.all());
        if read.is_some() {
            self.0.update(|check| check.bytes_total = check.bytes_done);
        }
        Ok(read)
    }
}

/// What a reading found, for people; `None`: the log is whole.
fn told(read: &ReadThrough) -> Option<String> {
    let mut sentences = Vec::new();
    if !read.damaged.is_empty() {
        let found = Found { gaps: read.damaged.clone() };
        sentences.push(format!(
            "{found}. Check the disk. In a pair, this node resyncs from the other one once it is the standby; in a cluster, from the other nodes; on a single node, make a full backup now"
        ));
    }
    if let Some(first) = read.broken.first() {
        let more = read.broken.len() - 1;
        let more = if more > 0 { format!(", and at {more} more places") } else { String::new() };
        sentences.push(format!(
            "the hash chain is broken at {}{more}: the log differs from what this server wrote, and a disk fault cannot explain it. Keep a copy \
             of the data directory as it is, and compare it with a backup or with the other node",
            place(first)
        ));
    }
    (!sentences.is_empty()).then(|| sentences.join(". "))
}

fn place(gap: &Gap) -> String {
    match gap.records() {
        0 => gap.to_string(),
        _ => format!("record {} ({} at byte {}: {})", gap.first, gap.path.display(), gap.offset, gap.what),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::FileExt as _;
    use std::time::{Duration, Instant};

    use super::*;
    use holdfast_core::entry::{Entry, EntryKind, Origin};
    use holdfast_core::ids::Hlc;
    use holdfast_store::oplog::{LogOptions, LogWriter};

    fn entry(index: u64) -> Entry {
        Entry {
            index,
            epoch: 1 << 16,
            hlc: Hlc(index << 16),
            origin: Origin { site: 0, node: 1 },
            kind: EntryKind::Command,
            payload: vec![b'x'; 300].into(),
            erased: false,
        }
    }

    fn ended(checks: &LogChecks) -> LogCheck {
        let until = Instant::now() + Duration::from_secs(20);
        while checks.look().state != LogCheckState::Done {
            assert!(Instant::now() < until, "{:?}", checks.look());
            std::thread::yield_now();
        }
        checks.look()
    }

    #[test]
    fn a_reading_tells_how_far_it_is_and_what_is_damaged() {
        let dir = tempfile::tempdir().unwrap();
        let (mut log, _) = LogWriter::open(LogOptions::new(dir.path().join("log"), [1; 16])).unwrap();
        let mut ends = Vec::new();
        for index in 1..=9 {
            log.append(&[entry(index)]).unwrap();
            ends.push(log.segments()[0].bytes);
        }
        let checks = LogChecks::default();
        assert_eq!(checks.look(), LogCheck::default());
        let begun = checks.begin(&log.reader(), CancellationToken::new()).unwrap();
        assert!(begun.state == LogCheckState::Running && begun.whole.is_none() && begun.bytes_total > 0);
        let whole = ended(&checks);
        assert_eq!((whole.whole, whole.records, whole.found), (Some(true), 9, None));
        assert!(whole.bytes_done == whole.bytes_total && whole.ended_ms >= whole.started_ms);
        assert!(log.reader().damage().read_ms().is_some(), "the status tells of it too");

        let file = std::fs::File::options().write(true).open(&log.segments()[0].path).unwrap();
        file.write_all_at(b"rot", ends[3] + 40).unwrap();
        checks.begin(&log.reader(), CancellationToken::new()).unwrap();
        let damaged = ended(&checks);
        assert_eq!((damaged.whole, damaged.records), (Some(false), 8));
        assert!(damaged.found.as_ref().is_some_and(|found| found.contains("record 5")), "{damaged:?}");

        let stop = CancellationToken::new();
        stop.cancel();
        checks.begin(&log.reader(), stop).unwrap();
        assert!(ended(&checks).found.unwrap().contains("stopped"));
    }

    #[test]
    fn who_asks_while_it_reads_gets_the_same_reading() {
        let checks = LogChecks::default();
        let running = LogCheck { state: LogCheckState::Running, records: 7, ..LogCheck::default() };
        assert!(checks.0.begin(running, CancellationToken::new()));
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = LogWriter::open(LogOptions::new(dir.path().join("log"), [1; 16])).unwrap();
        assert_eq!(checks.begin(&log.reader(), CancellationToken::new()).unwrap().records, 7);
    }

    #[test]
    fn a_broken_chain_is_told_as_what_it_is() {
        let gap = Gap {
            path: "log/1.seg".into(),
            offset: 9,
            first: 5,
            last: 5,
            what: "the hash chain does not match".to_owned(),
        };
        assert_eq!(told(&ReadThrough::default()), None);
        let said = told(&ReadThrough { damaged: Vec::new(), broken: vec![gap.clone(), gap] }).unwrap();
        assert!(said.contains("broken at record 5 (log/1.seg at byte 9") && said.contains("1 more places"), "{said}");
    }
}
