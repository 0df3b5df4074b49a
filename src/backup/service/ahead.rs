//! Asks the targets whether they have records that a node lacks, before an admin forces it to lead. Must never wait long for a target,
//! which may have gone down with the other nodes, and never take silence for a no.

use std::path::Path;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use holdfast_core::keys::Key;
use holdfast_core::rows::{BackupTarget, Backups};
use holdfast_core::view::ViewExt as _;
use holdfast_store::oplog;
use holdfast_store::projection::{Applied, Options, Projection};
use tokio_util::sync::CancellationToken;

use super::{BackupService, look};
use crate::limits::{BACKUP_ASK_MS_MAX, BACKUP_ASKED_MANIFESTS};
use crate::manifest::Manifest;
use crate::repository::Listed;
use crate::repository::histories::generation;
use crate::target::TargetError;

/// What the targets have beyond a node's log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordsAhead {
    /// The most records that one backup has and the node lacks.
    pub records: u64,
    /// That backup, and the targets that did not answer, in sentences; empty if there is nothing to say.
    pub text: String,
}

impl BackupService {
    /// What the enabled targets have beyond this node's log. Takes a few seconds at most.
    pub async fn records_ahead(&self) -> RecordsAhead {
        let (service, settings) = (self.clone(), self.settings().unwrap_or_default());
        let ask = move || {
            let options = &service.0.options;
            RecordsAhead::ask(settings, (&options.data, options.cluster), options.node.log().last_position().into())
        };
        tokio::task::spawn_blocking(ask).await.unwrap_or_default()
    }
}

impl RecordsAhead {
    /// Adds this to a report of what a forced step loses.
    pub fn add_to(&self, records_lost: &mut u64, text: &mut String) {
        *records_lost = self.records.max(*records_lost);
        if !self.text.is_empty() {
            *text = format!("{}. {}", text.trim_end_matches('.'), self.text);
        }
    }

    /// The same for the data directory of a stopped node. Blocks; called within a tokio runtime's context.
    #[must_use]
    pub fn of_stopped(data: &Path, cluster: [u8; 16]) -> Self {
        let state =
            data.join("state").exists().then(|| Projection::open(&Options::new(data, cluster, Arc::new(|_| {}))));
        let settings = state.and_then(|state| state.ok()?.projection.row::<Backups>(Key::Backups).ok());
        match (settings, oplog::read_last_position(&data.join("log"))) {
            (Some(settings), Ok(end)) => {
                Self::ask(settings.map(Arc::unwrap_or_clone).unwrap_or_default(), (data, cluster), end.into())
            }
            _ => Self {
                records: 0,
                text: "The backup targets were not asked, because this node's data cannot be read.".to_owned(),
            },
        }
    }

    fn ask(settings: Backups, (data, cluster): (&Path, [u8; 16]), end: Applied) -> Self {
        let (mut most, mut silent) = (None, Vec::new());
        for (target, backups) in newest_backups(settings, data, cluster) {
            match backups {
                Some(backups) => {
                    most = most.max(furthest(&backups, end).map(|(records, backup)| (records, backup, target.name)))
                }
                None => silent.push(target.name),
            }
        }
        let found = most.as_ref().map(|(records, backup, target)| {
            format!(
                "Backup {backup} on {target} has {records} records that this node lacks. It will be pinned; `holdfast merge --target \
                 {target} --backup {backup}` brings its messages back afterwards."
            )
        });
        let silent = (!silent.is_empty())
            .then(|| format!("These backup targets did not answer, and may have more records: {}.", silent.join(", ")));
        let text = Vec::from_iter(found.into_iter().chain(silent)).join(" ");
        Self { records: most.map_or(0, |(records, ..)| records), text }
    }
}

/// Each enabled target with the newest backups of this installation, the oldest of them first; `None`: it did not answer within a few
/// seconds. Blocks.
#[must_use]
pub fn newest_backups(settings: Backups, data: &Path, cluster: [u8; 16]) -> Vec<(BackupTarget, Option<Vec<Manifest>>)> {
    let (deadline, stop) = (Instant::now() + Duration::from_millis(BACKUP_ASK_MS_MAX), CancellationToken::new());
    let _stop_waiting = stop.clone().drop_guard();
    let begin = |target: BackupTarget| {
        let ((answer, answered), asked) = (mpsc::sync_channel(1), target.clone());
        let (data, stop, runtime) = (data.to_owned(), stop.clone(), tokio::runtime::Handle::try_current().ok());
        // Not joined: a disk that hangs holds its thread.
        std::thread::spawn(move || {
            let _entered = runtime.as_ref().map(tokio::runtime::Handle::enter);
            let newest =
                look::open(&asked, &data, &stop).and_then(|repository| repository.newest(BACKUP_ASKED_MANIFESTS));
            drop(answer.send(newest));
        });
        (target, answered)
    };
    let (asked, cluster) = (
        Vec::from_iter(settings.targets.into_iter().filter(|target| target.enabled).map(begin)),
        HEXLOWER.encode(&cluster),
    );
    let own = |newest: Vec<Listed>| {
        newest.into_iter().filter_map(|item| item.manifest.ok()).filter(|one| one.cluster == cluster).collect()
    };
    let wait = |(target, answered): (BackupTarget, mpsc::Receiver<Result<_, TargetError>>)| {
        let newest = answered.recv_timeout(deadline.saturating_duration_since(Instant::now()));
        (target, newest.ok().and_then(Result::ok).map(own))
    };
    asked.into_iter().map(wait).collect()
}

/// The count and the name of the backup that is furthest beyond `end`.
fn furthest(backups: &[Manifest], end: Applied) -> Option<(u64, String)> {
    let beyond = backups.iter().filter_map(|manifest| {
        let until = &manifest.until;
        let is_later = generation(until.epoch) == generation(end.epoch)
            && Applied { epoch: until.epoch, index: until.index } > end;
        is_later.then(|| (until.index.saturating_sub(end.index).max(1), manifest.name()))
    });
    beyond.max()
}
