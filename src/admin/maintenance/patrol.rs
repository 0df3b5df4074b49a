//! Reads the log through again and again, so that damage is known while somebody still has a whole copy. Must never be felt by people, and
//! never keep the server from stopping.

use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::{remove_durably, write_private};
use holdfast_base::ops::work::{WorkBoard, WorkName};
use holdfast_store::oplog::{LogError, LogReader, Passed};
use holdfast_store::test_limits::scaled;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use super::pieces::{Pieces, progress, size_of};
use crate::limits::{LOG_READ_AFTER_SECONDS, LOG_READ_BYTES_PER_SECOND, LOG_READ_EVERY_SECONDS};

/// In the log's directory, so that it is replaced with the log. It exists only while no damage is known.
const FILE: &str = ".scrubbed";

const PERIOD: Duration = Duration::from_secs(LOG_READ_EVERY_SECONDS);

/// What earlier scrubs have covered.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Scrubbed {
    /// When the last scrub of the whole log ended, in Unix milliseconds.
    whole_ms: u64,
    /// When the last scrub of either kind began.
    begun_ms: u64,
}

impl Scrubbed {
    /// The time until the whole log is due. `None`: it is, or the clock was set back.
    fn remaining(&self) -> Option<Duration> {
        now_ms().checked_sub(self.begun_ms)?;
        PERIOD.checked_sub(Duration::from_millis(now_ms().checked_sub(self.whole_ms)?))
    }
}

/// Reads until `shutdown`: the whole log every week, and a minute after the start the segments that were modified since the last
/// scrub. What is found is told by [`LogReader::damage`].
pub(super) async fn run(log: LogReader, dir: PathBuf, work: WorkBoard, shutdown: CancellationToken) {
    let path = dir.join(FILE);
    // Damage is known only in memory, so the next start must find it again.
    let forget_on_damage = async {
        let mut damage = log.damage().watch();
        damage.mark_changed();
        while shutdown.run_until_cancelled(damage.changed()).await.is_some() {
            forget_if_damaged(&log, &path);
        }
        forget_if_damaged(&log, &path);
    };
    tokio::join!(keep_scrubbing(&log, &path, &work, &shutdown), forget_on_damage);
}

fn forget_if_damaged(log: &LogReader, path: &Path) {
    if log.damage().known().is_some()
        && let Err(error) = remove_durably(path)
    {
        tracing::warn!(%error, "cannot remove the record of the last log scrub");
    }
}

async fn keep_scrubbing(log: &LogReader, path: &Path, work: &WorkBoard, shutdown: &CancellationToken) {
    let mut stored: Option<Scrubbed> = std::fs::read(path).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    if let Some(stored) = stored {
        log.damage().was_read(stored.whole_ms);
    }
    let mut pause = Duration::from_secs(scaled(LOG_READ_AFTER_SECONDS, 1));
    loop {
        work.comes_again(WorkName::LogReading, Some(now_ms() + pause.as_millis() as u64));
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(pause) => {}
        }
        let earlier = stored.take().filter(|stored| stored.remaining().is_some() && log.damage().known().is_none());
        let (reader, file, board, stop) = (log.clone(), path.to_owned(), work.clone(), shutdown.clone());
        match tokio::task::spawn_blocking(move || scrub(&reader, &file, earlier, &board, &stop)).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::error!(%error, "log scrub failed; trying again within a week"),
            Err(error) => tracing::error!(%error, "log scrub was interrupted; trying again within a week"),
        }
        pause = earlier.map_or(PERIOD, |earlier| earlier.remaining().unwrap_or_default());
    }
}

/// Reads what `earlier` does not cover, and records that at `path`.
fn scrub(
    log: &LogReader,
    path: &Path,
    earlier: Option<Scrubbed>,
    work: &WorkBoard,
    stop: &CancellationToken,
) -> Result<(), LogError> {
    let (at_work, total, begun_ms) = (work.begin(WorkName::LogReading), size_of(log), now_ms());
    let tell = |all: Passed| at_work.tell(progress(all.bytes, total));
    let mut pieces = Pieces::new((log, LOG_READ_BYTES_PER_SECOND), stop, &tell);
    let done = match earlier.map(|earlier| UNIX_EPOCH + Duration::from_millis(earlier.begun_ms)) {
        Some(since) => log.read_modified(since, &mut |piece| pieces.passed(piece))?,
        None => log.read_through(&mut |piece| pieces.passed(piece))?,
    };
    if !done {
        return Ok(());
    }
    let scrubbed = Scrubbed { whole_ms: earlier.map_or_else(now_ms, |earlier| earlier.whole_ms), begun_ms };
    if let Err(error) = write_private(path, &serde_json::to_vec(&scrubbed).unwrap_or_default()) {
        tracing::warn!(%error, "cannot record the log scrub");
    }
    forget_if_damaged(log, path);
    if earlier.is_none() {
        log.damage().was_read(scrubbed.whole_ms);
    }
    let found = log.damage().known();
    tracing::info!(damaged = found.is_some(), bytes = pieces.all().bytes, "log scrub finished");
    match found {
        Some(found) => at_work.failed("log_damaged", found.to_string()),
        None => at_work.done(None),
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::FileExt as _;

    use super::*;
    use holdfast_core::entry::{Entry, EntryKind, Origin};
    use holdfast_core::ids::Hlc;
    use holdfast_store::oplog::{LogOptions, LogWriter};

    #[tokio::test(start_paused = true)]
    async fn the_log_is_read_after_the_first_minute_and_every_week() {
        let dir = tempfile::tempdir().unwrap();
        let (mut log, _) = LogWriter::open(LogOptions::new(dir.path().join("log"), [1; 16])).unwrap();
        let entry = |index: u64| Entry {
            index,
            epoch: 1 << 16,
            hlc: Hlc(index << 16),
            origin: Origin { site: 0, node: 1 },
            kind: EntryKind::Command,
            payload: vec![b'x'; 300].into(),
            erased: false,
        };
        let mut ends = Vec::new();
        for index in 1..=9 {
            log.append(&[entry(index)]).unwrap();
            ends.push(log.segments()[0].bytes);
        }
        let (reader, shutdown) = (log.reader(), CancellationToken::new());
        let work = WorkBoard::default();
        let patrol = tokio::spawn(run(reader.clone(), dir.path().join("log"), work.clone(), shutdown.clone()));
        tokio::time::sleep(Duration::from_secs(LOG_READ_AFTER_SECONDS - 1)).await;
        assert_eq!(reader.damage().read_ms(), None, "people come back first");
        tokio::time::sleep(Duration::from_secs(2)).await;
        // The clock of the test does not know of the thread that reads.
        while reader.damage().read_ms().is_none() {
            tokio::task::yield_now().await;
        }
        assert_eq!(reader.damage().known(), None);

        let file = std::fs::File::options().write(true).open(&log.segments()[0].path).unwrap();
        file.write_all_at(b"rot", ends[3] + 40).unwrap();
        tokio::time::sleep(Duration::from_secs(LOG_READ_EVERY_SECONDS)).await;
        let mut damage = reader.damage().watch();
        let found = damage.wait_for(Option::is_some).await.unwrap().clone().unwrap();
        assert_eq!((found.gaps[0].first, found.gaps[0].last, found.gaps.len()), (5, 5, 1));
        while work.list()[0].code.as_deref() != Some("log_damaged") {
            tokio::task::yield_now().await;
        }
        shutdown.cancel();
        patrol.await.unwrap();
        assert!(!dir.path().join("log").join(FILE).exists(), "the next start reads everything");
    }
}
