//! Reads the log through again and again, so that damage is known while somebody still has a whole copy. Must never be felt by people, and
//! never keep the server from stopping.

use std::time::Duration;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::work::{WorkBoard, WorkName};
use holdfast_store::oplog::{LogError, LogReader, Passed};
use holdfast_store::test_limits::scaled;
use tokio_util::sync::CancellationToken;

use super::pieces::{Pieces, progress, size_of};
use crate::limits::{LOG_READ_AFTER_SECONDS, LOG_READ_BYTES_PER_SECOND, LOG_READ_EVERY_SECONDS};

/// Reads until `shutdown`: once when the first minute is over, then every week. What is found is told by [`LogReader::damage`].
pub(super) async fn run(log: LogReader, work: WorkBoard, shutdown: CancellationToken) {
    let mut pause = Duration::from_secs(scaled(LOG_READ_AFTER_SECONDS, 1));
    loop {
        work.comes_again(WorkName::LogReading, Some(now_ms() + pause.as_millis() as u64));
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(pause) => {}
        }
        let (reader, board, stop) = (log.clone(), work.clone(), shutdown.clone());
        match tokio::task::spawn_blocking(move || read_through(&reader, &board, &stop)).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::error!(%error, "log scrub failed; trying again in a week"),
            Err(error) => tracing::error!(%error, "log scrub was interrupted; trying again in a week"),
        }
        pause = Duration::from_secs(LOG_READ_EVERY_SECONDS);
    }
}

fn read_through(log: &LogReader, work: &WorkBoard, stop: &CancellationToken) -> Result<(), LogError> {
    let (at_work, total) = (work.begin(WorkName::LogReading), size_of(log));
    let tell = |all: Passed| at_work.tell(progress(all.bytes, total));
    let mut pieces = Pieces::new((log, LOG_READ_BYTES_PER_SECOND), stop, &tell);
    let done = log.read_through(&mut |piece| pieces.passed(piece))?;
    if done {
        log.damage().was_read(now_ms());
        let found = log.damage().known();
        tracing::info!(damaged = found.is_some(), "log scrub finished");
        match found {
            Some(found) => at_work.failed("log_damaged", found.to_string()),
            None => at_work.done(None),
        }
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
        let patrol = tokio::spawn(run(reader.clone(), work.clone(), shutdown.clone()));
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
    }
}
