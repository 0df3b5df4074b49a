//! The index on the disk. All of it is derived: it may be deleted while the server is stopped. What cannot be trusted is set aside until the new
//! one is complete.
//!
//! | in `search/` | |
//! |---|---|
//! | `index/` | the index, and its running numbers |
//! | `damaged/` | the one before, if something was wrong with it |
//! | `embeddings` | the [vectors](crate::embeddings) of passages, if assistants use any |
//! | `trouble` | why the index stands still, if it does |

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

use holdfast_base::ops::durable_file::{create_private_dir, sync_dir};
use tantivy::{Index, IndexReader, ReloadPolicy, TantivyError};

use super::columns::OpenColumns;
use super::error::SearchError;
use super::fields::{FORMAT, Fields};
use super::numbers::Numbers;
use super::position::Position;
use super::trouble::Trouble;
use super::verification::{self, Verification};

/// An index that can be searched.
pub(super) struct Opened {
    pub(super) index: Index,
    pub(super) reader: IndexReader,
    pub(super) fields: Fields,
    pub(super) numbers: Numbers,
    pub(super) columns: OpenColumns,
    /// Its checksums are right, so its segments may be merged.
    pub(super) is_verified: Arc<AtomicBool>,
}

impl Opened {
    /// From now on searches see what was committed and merged.
    pub(super) fn reload(&self) -> Result<(), TantivyError> {
        self.reader.reload()?;
        self.columns.keep_those_of(&self.reader.searcher());
        Ok(())
    }

    /// How far its last commit is; `None`: it has none yet, or one of another build.
    pub(super) fn position(&self) -> Result<Option<Position>, TantivyError> {
        let payload = self.index.load_metas()?.payload;
        Ok(payload.and_then(|payload| serde_json::from_str(&payload).ok()))
    }
}

/// The folder of the index.
#[derive(Clone, Debug)]
pub(super) struct Folder {
    root: PathBuf,
}

impl Folder {
    pub(super) fn new(data: &Path) -> Self {
        Self { root: data.join("search") }
    }

    pub(super) fn root(&self) -> &Path {
        &self.root
    }

    fn index(&self) -> PathBuf {
        self.root.join("index")
    }

    fn damaged(&self) -> PathBuf {
        self.root.join("damaged")
    }

    /// Opens the index of this cluster that is there, with what remains to be verified of it; `None` when there is none.
    ///
    /// # Errors
    /// Why the one that is there cannot be used.
    pub(super) fn open(&self, cluster: &str) -> Result<Option<(Opened, Option<Verification>)>, SearchError> {
        let dir = self.index();
        if !dir.join("meta.json").exists() {
            return Ok(None);
        }
        let index = Index::open_in_dir(&dir)?;
        if index.load_metas()?.payload.is_none() {
            return Ok(None); // made, and stopped before the first commit
        }
        let remaining = Verification::begin(&index, &dir)?;
        let opened = self.opened(index)?;
        opened.is_verified.store(remaining.is_none(), Ordering::Release);
        let position = opened.position()?.filter(|position| position.format == FORMAT);
        let is_ours = position.is_some_and(|at| at.cluster == cluster && at.numbers <= opened.numbers.len());
        if !is_ours || opened.index.schema() != Fields::schema().0 {
            return Err(SearchError::Broken("it is of another version or another server".to_owned()));
        }
        Ok(Some((opened, remaining)))
    }

    /// Notes that the process ends cleanly.
    pub(super) fn close(&self) {
        verification::remove_marker(&self.index());
    }

    /// Makes an empty index.
    ///
    /// # Errors
    /// When the system refuses.
    pub(super) fn create(&self) -> Result<Opened, SearchError> {
        let dir = self.index();
        // What was begun and has no commit is nothing.
        remove(&dir)?;
        create_private_dir(&dir).map_err(SearchError::file("create", &dir))?;
        sync_dir(&self.root).map_err(SearchError::file("sync", &self.root))?;
        let index = Index::builder().schema(Fields::schema().0).settings(Fields::settings()).create_in_dir(&dir)?;
        self.opened(index)
    }

    fn opened(&self, index: Index) -> Result<Opened, SearchError> {
        let numbers = self.index().join("numbers");
        let numbers = Numbers::open(&numbers).map_err(SearchError::file("open", &numbers))?;
        // We know when there is something new.
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        let (columns, is_verified) = (OpenColumns::default(), Arc::new(AtomicBool::new(true)));
        Ok(Opened { index, reader, fields: Fields::schema().1, numbers, columns, is_verified })
    }

    /// Puts the index aside, in the place of an earlier one.
    ///
    /// # Errors
    /// When the system refuses.
    pub(super) fn set_aside(&self) -> Result<(), SearchError> {
        let (index, damaged) = (self.index(), self.damaged());
        if index.exists() {
            remove(&damaged)?;
            fs::rename(&index, &damaged).map_err(SearchError::file("set aside", &index))?;
        }
        Ok(())
    }

    /// Removes what was set aside.
    ///
    /// # Errors
    /// When the system refuses.
    pub(super) fn forget_damaged(&self) -> Result<(), SearchError> {
        remove(&self.damaged())
    }

    /// Removes all that is in it.
    ///
    /// # Errors
    /// When the system refuses.
    pub(super) fn empty(&self) -> Result<(), SearchError> {
        Trouble::write(&self.root, None);
        // In one step first: half an index would pass for a damaged one.
        self.set_aside()?;
        self.forget_damaged()
    }
}

fn remove(dir: &Path) -> Result<(), SearchError> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(SearchError::file("remove", dir)(error)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::super::fields::Document;
    use super::super::writer::Writer;
    use super::*;
    use holdfast_core::ids::ChannelId;

    fn with_commit(folder: &Folder, cluster: &str) {
        let opened = folder.create().unwrap();
        let mut writer = Writer::open(&opened).unwrap();
        let message = holdfast_core::rows::Message { id: 7, body: "hello".to_owned(), ..Default::default() };
        let document = Document::of((ChannelId(3), (ChannelId(3), 1)), (&message, &[]), &opened.numbers).unwrap();
        writer.add(document).unwrap();
        opened.numbers.save().unwrap();
        let position = Position { format: FORMAT, cluster: cluster.to_owned(), numbers: 2, ..Position::default() };
        writer.commit(&serde_json::to_string(&position).unwrap()).unwrap();
    }

    #[test]
    fn a_large_index_is_verified_later_unless_the_last_process_was_killed_meanwhile() {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder::new(dir.path());
        with_commit(&folder, "aa");
        let mut files = fs::read_dir(folder.index()).unwrap().map(|entry| entry.unwrap().path());
        let postings = files.find(|path| path.extension().is_some_and(|end| end == "idx")).unwrap();
        fs::write(&postings, [vec![0; 5 << 20], fs::read(&postings).unwrap()].concat()).unwrap();
        for _ in 0..2 {
            let (opened, remaining) = folder.open("aa").unwrap().unwrap();
            assert!(!opened.is_verified.load(Ordering::Acquire));
            assert!(remaining.unwrap().run(&opened.index, &AtomicBool::new(false)).is_err());
            assert!(folder.open("aa").is_err());
            folder.close();
        }
    }

    #[test]
    fn only_a_whole_index_of_this_server_is_opened() {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder::new(dir.path());
        assert!(folder.open("aa").unwrap().is_none());
        with_commit(&folder, "aa");
        assert_eq!(folder.open("aa").unwrap().unwrap().0.position().unwrap().unwrap().numbers, 2);
        assert!(folder.open("bb").is_err(), "another server's");

        let numbers = folder.index().join("numbers");
        let whole = fs::read(&numbers).unwrap();
        fs::write(&numbers, &whole[..12]).unwrap();
        assert!(folder.open("aa").is_err(), "a number is missing");
        fs::write(&numbers, whole).unwrap();

        let mut terms = fs::read_dir(folder.index()).unwrap().map(|entry| entry.unwrap().path());
        let terms = terms.find(|path| path.extension().is_some_and(|end| end == "term")).unwrap();
        let mut bytes = fs::read(&terms).unwrap();
        bytes[0] ^= 1;
        fs::write(&terms, bytes).unwrap();
        assert!(folder.open("aa").is_err(), "damaged");
        fs::remove_file(folder.index().join(".managed.json")).unwrap();
        assert!(folder.open("aa").is_err(), "damaged, in a copy without hidden files");

        folder.set_aside().unwrap();
        assert!(folder.open("aa").unwrap().is_none() && folder.damaged().exists());
        with_commit(&folder, "aa");
        folder.forget_damaged().unwrap();
        assert!(folder.open("aa").unwrap().is_some() && !folder.damaged().exists());
    }
}
