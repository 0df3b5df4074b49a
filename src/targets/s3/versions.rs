//! The object versions of a versioned bucket. Object lock protects versions, but any key that may write can hide them behind a
//! delete marker or a newer version. This module reads what is hidden. It must never write.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use futures_util::TryStreamExt;
use opendal::EntryMode;
use opendal::options::ListOptions;
use tokio::sync::Mutex;
use tokio::time::timeout;

use super::Bucket;
use crate::{Stored, stored};

/// Which version of each file in a versioned bucket is read. The default is the bucket as it is now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct VersionChoice {
    /// Ignores what was written or deleted after this time, in Unix milliseconds by the store's clock.
    pub as_of_ms: Option<u64>,
    /// Ignores delete markers: a deleted file has its last content.
    pub include_deleted: bool,
    /// Files whose paths begin with this are also read if they were first written after that time. They have their first content.
    pub later_prefix: Option<&'static str>,
}

/// What a versioned bucket hides in a folder. Times are Unix milliseconds by the store's clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HiddenFiles {
    /// Files that an ordinary listing shows.
    pub visible: usize,
    /// Deleted files that were written after every visible one. Pruning removes older files, so it leaves none of these.
    pub deleted: usize,
    /// When the last of them was deleted.
    pub deleted_ms: Option<u64>,
    /// Visible files that had other content before.
    pub overwritten: usize,
    /// When the first of them was overwritten.
    pub overwritten_ms: Option<u64>,
    /// If all files were deleted and new ones followed: when the last of the deleted ones was written. Pruning never removes all.
    pub emptied_after_ms: Option<u64>,
}

/// One version of a file, or a delete marker.
#[derive(Clone, Debug)]
pub(crate) struct Version {
    pub(crate) file: Stored,
    pub(crate) id: String,
    etag: String,
    is_marker: bool,
    is_current: bool,
}

/// The versions of each file, by its path.
type Histories = BTreeMap<String, Vec<Version>>;

impl VersionChoice {
    /// The version to read, of those of one file in the order of their listing, which has the newest first.
    fn select(self, history: &[Version]) -> Option<&Version> {
        let counts = |version: &&Version| {
            self.as_of_ms.is_none_or(|limit| version.file.stored_ms <= limit)
                && !(version.is_marker && self.include_deleted)
        };
        // Times may be whole seconds, and opendal lists markers apart from versions. In doubt the file is there.
        let rank = |version: &&Version| (version.is_current, version.file.stored_ms, !version.is_marker);
        history
            .iter()
            .rev()
            .filter(counts)
            .max_by_key(rank)
            .filter(|version| !version.is_marker)
            .or_else(|| self.select_later(history))
    }

    fn select_later(self, history: &[Version]) -> Option<&Version> {
        let (limit, prefix) = self.as_of_ms.zip(self.later_prefix)?;
        let first =
            history.iter().rev().filter(|version| !version.is_marker).min_by_key(|version| version.file.stored_ms);
        first.filter(|first| first.file.stored_ms > limit && first.file.path.starts_with(prefix))
    }
}

impl HiddenFiles {
    fn count(histories: &Histories) -> Self {
        let (now, undeleted) =
            (VersionChoice::default(), VersionChoice { include_deleted: true, ..VersionChoice::default() });
        let visible = histories.values().filter_map(|history| now.select(history));
        let newest_ms = visible.clone().map(|version| version.file.stored_ms).max();
        let mut hidden =
            Self { visible: visible.count(), emptied_after_ms: emptied_after_ms(histories), ..Self::default() };
        for history in histories.values() {
            let Some(last) = undeleted.select(history) else { continue };
            let contents = history.iter().filter(|version| !version.is_marker);
            let first = contents.clone().rev().min_by_key(|version| version.file.stored_ms).unwrap_or(last);
            // A request that is sent again leaves a second version with the same content.
            let changes =
                contents.filter(|version| (&version.etag, version.file.size) != (&first.etag, first.file.size));
            if now.select(history).is_none() {
                if Some(last.file.stored_ms) > newest_ms {
                    hidden.deleted += 1;
                    hidden.deleted_ms = hidden.deleted_ms.max(history.iter().map(|one| one.file.stored_ms).max());
                }
            } else if let Some(at_ms) = changes.map(|version| version.file.stored_ms).min() {
                hidden.overwritten += 1;
                hidden.overwritten_ms = Some(hidden.overwritten_ms.map_or(at_ms, |earlier| earlier.min(at_ms)));
            }
        }
        hidden
    }
}

fn emptied_after_ms(histories: &Histories) -> Option<u64> {
    let lifetime = |history: &Vec<Version>| {
        let times =
            |of_markers| history.iter().filter(move |one| one.is_marker == of_markers).map(|one| one.file.stored_ms);
        let written_ms = times(false).min()?;
        Some((written_ms, times(true).filter(|at_ms| *at_ms >= written_ms).min().unwrap_or(u64::MAX)))
    };
    let mut lifetimes = Vec::from_iter(histories.values().filter_map(lifetime));
    lifetimes.sort_unstable();
    let (mut found, mut previous_ms, mut all_deleted_ms) = (None, None, 0);
    for (written_ms, deleted_ms) in lifetimes {
        if all_deleted_ms < written_ms {
            found = previous_ms;
        }
        (previous_ms, all_deleted_ms) = (Some(written_ms), all_deleted_ms.max(deleted_ms));
    }
    found
}

impl Bucket {
    /// The versions and delete markers of all files whose paths begin with `prefix`.
    async fn histories(&self, prefix: &str) -> opendal::Result<Histories> {
        let options = ListOptions { versions: true, deleted: true, recursive: true, ..Default::default() };
        let mut lister = self.operator().await.lister_options(prefix, options).await?;
        let (mut histories, mut first) = (Histories::new(), None);
        loop {
            let next = timeout(self.page_time, lister.try_next()).await;
            let Some(entry) = next.map_err(|_| self.odd("its listing does not end"))?? else { return Ok(histories) };
            let metadata = entry.metadata();
            let id = metadata.version().unwrap_or_default().to_owned();
            if first.as_ref().is_some_and(|(path, first_id)| path == entry.path() && *first_id == id) {
                return Err(self.odd("its listing of versions starts over instead of going on"));
            }
            first.get_or_insert_with(|| (entry.path().to_owned(), id.clone()));
            if metadata.mode() == EntryMode::FILE {
                histories.entry(entry.path().to_owned()).or_default().push(Version {
                    file: stored(entry.path(), metadata),
                    id,
                    etag: metadata.etag().unwrap_or_default().to_owned(),
                    is_marker: metadata.is_deleted(),
                    is_current: metadata.is_current() == Some(true),
                });
            }
        }
    }

    pub(crate) async fn hidden_files(&self, folder: &str) -> opendal::Result<HiddenFiles> {
        Ok(HiddenFiles::count(&self.histories(&format!("{folder}/")).await?))
    }

    /// The ID of a file's current version; `None` if the bucket would not keep it when the file is overwritten.
    pub(crate) async fn current_version(&self, path: &str) -> opendal::Result<Option<String>> {
        // This needs no permission to list versions, but not every store answers it.
        let mut id = self.operator().await.stat(path).await?.version().map(str::to_owned);
        if id.is_none() {
            let histories = timeout(self.lookup_time, self.histories(path)).await.ok().and_then(Result::ok);
            let history = histories.and_then(|mut histories| histories.remove(path)).unwrap_or_default();
            id = VersionChoice::default().select(&history).map(|version| version.id.clone());
        }
        // The ID of what is written while versioning is off or suspended.
        Ok(id.filter(|id| !id.is_empty() && id != "null"))
    }
}

/// The chosen version of each file, by its path.
type Index = BTreeMap<String, Version>;

/// A bucket with one version of each file.
pub(crate) struct BucketVersions {
    pub(crate) bucket: Arc<Bucket>,
    choice: VersionChoice,
    /// By the first part of a path. Each is listed once, when it is first needed: a list of backups does not wait for `blobs`.
    indexes: Mutex<HashMap<String, Arc<Index>>>,
}

impl BucketVersions {
    pub(crate) fn new(bucket: Arc<Bucket>, choice: VersionChoice) -> Self {
        Self { bucket, choice, indexes: Mutex::default() }
    }

    async fn index_for(&self, path: &str) -> opendal::Result<Arc<Index>> {
        let top = path.split('/').next().unwrap_or(path);
        let mut indexes = self.indexes.lock().await;
        if let Some(index) = indexes.get(top) {
            return Ok(Arc::clone(index));
        }
        let histories = self.bucket.histories(top).await?.into_iter();
        let chosen = histories.filter_map(|(path, history)| Some((path, self.choice.select(&history)?.clone())));
        Ok(Arc::clone(indexes.entry(top.to_owned()).or_insert(Arc::new(chosen.collect()))))
    }

    pub(crate) async fn find(&self, path: &str) -> opendal::Result<Option<Version>> {
        Ok(self.index_for(path).await?.get(path).cloned())
    }

    /// All files under a folder, at any depth.
    pub(crate) async fn list(&self, folder: &str) -> opendal::Result<Vec<Stored>> {
        let (index, start) = (self.index_for(folder).await?, format!("{folder}/"));
        let below = index.range(start.clone()..).take_while(|(path, _)| path.starts_with(&start));
        Ok(below.map(|(_, version)| version.file.clone()).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// From `(content, time)`, the newest first; no content is a delete marker. Markers come last, as opendal lists them.
    fn history(entries: &[(&str, u64)]) -> Vec<Version> {
        let version = |(at, &(content, stored_ms)): (usize, &(&str, u64))| Version {
            file: Stored { path: "retention/1".to_owned(), size: 1, stored_ms },
            id: content.to_owned(),
            etag: content.to_owned(),
            is_marker: content.is_empty(),
            is_current: at == 0,
        };
        let mut versions: Vec<Version> = entries.iter().enumerate().map(version).collect();
        versions.sort_by_key(|version| version.is_marker);
        versions
    }

    #[test]
    fn the_newest_version_up_to_the_time_is_read() {
        let versions = history(&[("", 40), ("d", 40), ("c", 30), ("", 30), ("", 20), ("b", 10), ("a", 10)]);
        let read = |as_of_ms, include_deleted| {
            VersionChoice { as_of_ms, include_deleted, later_prefix: None }
                .select(&versions)
                .map_or("-", |version| &version.id)
        };
        let times = [Some(9), Some(10), Some(20), Some(30), Some(40), None];
        assert_eq!(times.map(|time| read(time, false)), ["-", "b", "-", "c", "-", "-"]);
        assert_eq!(times.map(|time| read(time, true)), ["-", "b", "b", "c", "d", "d"]);
    }

    #[test]
    fn a_later_file_with_the_prefix_has_its_first_content() {
        let versions = history(&[("", 40), ("b", 30), ("", 20), ("a", 10)]);
        let read = |at_ms, prefix| {
            let choice = VersionChoice { as_of_ms: Some(at_ms), include_deleted: false, later_prefix: Some(prefix) };
            choice.select(&versions).map_or("-", |version| &version.id)
        };
        assert_eq!([read(9, "retention"), read(9, "log"), read(20, "retention")], ["a", "-", "-"]);
    }

    #[test]
    fn pruning_and_repeated_requests_hide_nothing() {
        let count = |files: &[&[(&str, u64)]]| {
            HiddenFiles::count(&files.iter().enumerate().map(|(at, file)| (at.to_string(), history(file))).collect())
        };
        let (pruned, repeated): (&[_], &[_]) = (&[("", 50), ("a", 10)], &[("b", 21), ("b", 20)]);
        assert_eq!(count(&[pruned, repeated, &[("", 5)]]), HiddenFiles { visible: 1, ..HiddenFiles::default() });
        let hidden = count(&[pruned, &[("y", 70), ("x", 60), ("b", 20)], &[("", 90), ("c", 80)]]);
        let wanted = HiddenFiles {
            visible: 1,
            deleted: 1,
            deleted_ms: Some(90),
            overwritten: 1,
            overwritten_ms: Some(60),
            emptied_after_ms: None,
        };
        assert_eq!(hidden, wanted);
        assert_eq!(count(&[pruned, &[("", 55), ("b", 20)], &[("c", 60)]]).emptied_after_ms, Some(20));
        assert_eq!((count(&[pruned]).visible, count(&[pruned]).deleted), (0, 1));
    }
}
