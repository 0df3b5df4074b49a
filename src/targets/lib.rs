//! Where a repository lies: a place that stores whole files under names. Its calls block; they are made from threads that may.
//!
//! Must never leave a file that is there in part under its own name, and never follow a name out of its place.

mod error;
mod fault;
mod filesystem;
mod folder;
mod http;
pub mod limits;
mod path;
mod probe;
mod s3;
mod sftp;
mod source;
mod walk;
mod webdav;
mod xml;

use std::fmt;
use std::io::Read;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use foldhash::HashSet;
use holdfast_base::workers;
use opendal::layers::{RetryLayer, TimeoutLayer};
use opendal::{ErrorKind, Operator, blocking, options, services};
use tokio::runtime::{Handle, Runtime};

pub use error::{TargetError, is_bad_sector};
pub use fault::Patience;
pub use filesystem::{is_same_disk, mount_of};
pub use path::is_safe_path;
pub use probe::{Finding, Level, Report};
pub use s3::{HiddenFiles, S3Settings, VersionChoice};

pub use sftp::SftpSettings;

pub use webdav::WebdavSettings;

use crate::limits::{BACKUP_COPY_BYTES, BACKUP_NICE, BACKUP_PART_BYTES, BACKUP_PARTS_IN_FLIGHT, BACKUP_TARGET_THREADS};
use folder::Folder;
use s3::{Bucket, BucketVersions};
use sftp::{Sftp, SftpRead};
use source::Pieces;
use webdav::{Webdav, WebdavRead};

/// Where files grow until they have their name.
const UNFINISHED: &str = ".unfinished";

/// A name under [`UNFINISHED`] that nobody else has.
fn unfinished_name() -> String {
    uuid::Uuid::new_v4().simple().to_string()
}

/// The runtime on which targets are waited for. Not the one of the server: that ends while a thread may still wait for a target
/// that is silent, and tokio panics in such a thread.
fn own_runtime() -> Handle {
    static OWN: OnceLock<Option<Runtime>> = OnceLock::new();
    let own = OWN.get_or_init(|| {
        let mut builder = tokio::runtime::Builder::new_multi_thread();
        let builder = builder.worker_threads(BACKUP_TARGET_THREADS).thread_name("targets").enable_all();
        builder.on_thread_start(|| workers::step_back(BACKUP_NICE)).build().ok()
    });
    own.as_ref().map_or_else(Handle::current, |own| own.handle().clone())
}

/// One file of a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stored {
    /// Its path in the repository.
    pub path: String,
    /// Its length, in bytes.
    pub size: u64,
    /// When it was stored, in Unix milliseconds; 0 when the target does not say.
    pub stored_ms: u64,
}

/// A place that holds a repository. Cheap to clone; its clones may be used by several threads at once.
#[derive(Clone)]
pub struct Target {
    place: Place,
    runtime: Handle,
    /// Nothing is removed.
    append_only: bool,
}

#[derive(Clone)]
enum Place {
    Directory { operator: Operator, folder: Folder },
    S3(Arc<Bucket>),
    S3Versions(Arc<BucketVersions>),
    Webdav(Arc<Webdav>),
    Sftp(Arc<Sftp>),
}

impl fmt::Debug for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Place::Directory { folder, .. } => write!(f, "Target({})", folder.path.display()),
            Place::S3(bucket) => write!(f, "Target({bucket:?})"),
            Place::S3Versions(versions) => write!(f, "Target(versions of {:?})", versions.bucket),
            Place::Webdav(webdav) => write!(f, "Target({webdav:?})"),
            Place::Sftp(sftp) => write!(f, "Target({sftp:?})"),
        }
    }
}

impl Target {
    /// A folder of this machine: a disk, a mounted share, a USB stick. It has to be there. Called within a tokio runtime.
    ///
    /// # Errors
    /// [`TargetError`] when it is not there or not a folder.
    pub fn directory(path: &Path) -> Result<Self, TargetError> {
        if !path.is_dir() {
            return Err(TargetError::NotThere(path.display().to_string()));
        }
        let root = path.to_str().ok_or_else(|| TargetError::NotThere(path.display().to_string()))?;
        // It looks up and removes; listing, reading and writing are ours (`folder`).
        let operator =
            Operator::new(services::Fs::default().root(root)).map_err(|e| TargetError::from_opendal("open", "", &e))?;
        let patience = Patience::default();
        let waiting = TimeoutLayer::new().with_timeout(patience.timeout).with_io_timeout(patience.timeout);
        let retrying = RetryLayer::new().with_max_times(patience.retries).with_jitter();
        let operator = operator.layer(waiting).layer(retrying);
        Ok(Self::at(Place::Directory { operator, folder: Folder::new(path) }))
    }

    /// A bucket of an S3-compatible store. Nothing is sent yet. Called within a tokio runtime.
    ///
    /// # Errors
    /// [`TargetError::BadSettings`].
    pub fn s3(settings: &S3Settings) -> Result<Self, TargetError> {
        Ok(Self::at(Place::S3(Arc::new(Bucket::new(settings)?))))
    }

    /// A folder on a WebDAV server. Nothing is sent yet. Called within a tokio runtime.
    ///
    /// # Errors
    /// [`TargetError::BadSettings`].
    pub fn webdav(settings: &WebdavSettings) -> Result<Self, TargetError> {
        Ok(Self::at(Place::Webdav(Arc::new(Webdav::new(settings)?))))
    }

    /// A folder on an SSH server. Nothing is sent yet. Called within a tokio runtime.
    ///
    /// # Errors
    /// [`TargetError::BadSettings`].
    pub fn sftp(settings: &SftpSettings) -> Result<Self, TargetError> {
        Ok(Self::at(Place::Sftp(Arc::new(Sftp::new(settings)?))))
    }

    fn at(place: Place) -> Self {
        Self { place, runtime: own_runtime(), append_only: false }
    }

    /// The same place, from which nothing is removed when `append_only`.
    #[must_use]
    pub fn append_only(mut self, append_only: bool) -> Self {
        self.append_only = append_only;
        self
    }

    /// The same place for a server whose data is in `data`: a folder on another disk is written to with less care for it.
    #[must_use]
    pub fn beside(mut self, data: &Path) -> Self {
        if let Place::Directory { folder, .. } = &mut self.place {
            folder.beside(data);
        }
        self
    }

    /// The same bucket with the chosen version of each file, also of deleted and overwritten ones. It can only be read.
    ///
    /// # Errors
    /// [`TargetError::BadSettings`] when this is no S3 bucket.
    pub fn versions(self, choice: VersionChoice) -> Result<Self, TargetError> {
        let Place::S3(bucket) = self.place else {
            return Err(TargetError::BadSettings("only an S3 bucket has object versions".to_owned()));
        };
        Ok(Self { place: Place::S3Versions(Arc::new(BucketVersions::new(bucket, choice))), ..self })
    }

    /// Whether it is the result of [`Self::versions`].
    #[must_use]
    pub const fn reads_versions(&self) -> bool {
        matches!(self.place, Place::S3Versions(_))
    }

    /// What a versioned bucket hides under the folder `prefix`. `None`: this is no bucket, or it did not answer within seconds.
    ///
    /// # Errors
    /// [`TargetError::Denied`] when the key may not list versions; [`TargetError`] when the store fails.
    pub fn hidden_files(&self, prefix: &str) -> Result<Option<HiddenFiles>, TargetError> {
        let (Place::S3(bucket), prefix) = (&self.place, checked(prefix)?) else { return Ok(None) };
        let look = async { tokio::time::timeout(bucket.lookup_time, bucket.hidden_files(prefix)).await.ok() };
        self.runtime.block_on(look).transpose().map_err(|error| versions_error(prefix, &error))
    }

    /// Stores all of `source` under `path`, whole or not at all; gives the number of bytes. A file of that name is replaced.
    ///
    /// # Errors
    /// [`TargetError`]; nothing is left under `path` that was not there before.
    pub fn put(&self, path: &str, source: &mut dyn Read) -> Result<u64, TargetError> {
        let path = checked(path)?;
        match &self.place {
            Place::Directory { folder, .. } => folder.put(self.waiting(), path, source),
            Place::S3(bucket) => self.put_to_store(bucket, path, &mut Pieces::new(source, BACKUP_PART_BYTES)),
            Place::S3Versions(_) => Err(versions_are_read_only()),
            // What is sent as one piece is also sent again as one piece.
            Place::Webdav(webdav) => webdav.put(path, &mut Pieces::new(source, BACKUP_PART_BYTES)),
            Place::Sftp(sftp) => sftp.put(&self.runtime, path, &mut Pieces::new(source, BACKUP_COPY_BYTES)),
        }
    }

    /// How the disk of a folder is waited for.
    fn waiting(&self) -> (&Handle, std::time::Duration) {
        (&self.runtime, Patience::default().timeout)
    }

    fn put_to_store(&self, bucket: &Bucket, path: &str, source: &mut Pieces<'_>) -> Result<u64, TargetError> {
        let failed = |e: &opendal::Error| TargetError::from_opendal("write", path, e);
        let options = options::WriteOptions {
            chunk: Some(BACKUP_PART_BYTES),
            concurrent: BACKUP_PARTS_IN_FLIGHT,
            ..Default::default()
        };
        // The first piece before anything else: a source that cannot be read leaves no trace.
        let mut piece = source.next()?;
        let operator = self.runtime.block_on(bucket.operator());
        let mut writer = self.runtime.block_on(operator.writer_options(path, options)).map_err(|e| failed(&e))?;
        let mut total = 0;
        let outcome = loop {
            if piece.is_empty() {
                break Ok(());
            }
            total += piece.len() as u64;
            if let Err(error) = self.runtime.block_on(writer.write(piece)) {
                break Err(failed(&error));
            }
            match source.next() {
                Ok(next) => piece = next,
                Err(error) => break Err(error),
            }
        };
        let outcome = outcome.and_then(|()| self.runtime.block_on(writer.close()).map_err(|e| failed(&e)));
        if let Err(error) = outcome {
            // Parts of an upload that is not ended cost room until somebody looks for them.
            if let Err(error) = self.runtime.block_on(writer.abort()) {
                tracing::debug!(%error, path, "an upload that failed could not be taken back");
            }
            return Err(error);
        }
        Ok(total)
    }

    /// Opens a file for reading from its beginning.
    ///
    /// # Errors
    /// [`TargetError::NotFound`]; [`TargetError`] when the target does not answer. Reading may fail later with an
    /// [`std::io::Error`].
    pub fn open(&self, path: &str) -> Result<Box<dyn Read + Send>, TargetError> {
        let path = checked(path)?;
        let (bucket, version) = match &self.place {
            Place::Directory { folder, .. } => {
                let opened = folder.open(self.waiting(), path);
                if matches!(opened, Err(TargetError::NotFound(_))) {
                    folder.still_there(self.waiting())?;
                }
                return Ok(Box::new(opened?));
            }
            Place::Webdav(webdav) => return Ok(Box::new(WebdavRead::open(webdav, path)?)),
            Place::Sftp(sftp) => return Ok(Box::new(SftpRead::open(sftp, &self.runtime, path)?)),
            Place::S3(bucket) => (bucket, None),
            Place::S3Versions(versions) => {
                let found = self.runtime.block_on(versions.find(path)).map_err(|error| versions_error(path, &error))?;
                (&versions.bucket, Some(found.ok_or_else(|| TargetError::NotFound(path.to_owned()))?))
            }
        };
        let failed = |e: &opendal::Error| TargetError::from_opendal("read", path, e);
        let operator = self.runtime.block_on(bucket.operator());
        let version = version.map(|version| version.id);
        let stat = operator.stat_options(path, options::StatOptions { version: version.clone(), ..Default::default() });
        let length = self.runtime.block_on(stat).map_err(|e| failed(&e))?.content_length();
        let _within = self.runtime.enter();
        let operator = blocking::Operator::new(operator.clone()).map_err(|e| failed(&e))?;
        let options = options::ReaderOptions { version, chunk: Some(BACKUP_PART_BYTES), ..Default::default() };
        let reader = operator.reader_options(path, options).map_err(|e| failed(&e))?;
        Ok(Box::new(reader.into_std_read(..length).map_err(|e| failed(&e))?))
    }

    /// The length of a file in bytes; `None` when there is none.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer.
    pub fn size(&self, path: &str) -> Result<Option<u64>, TargetError> {
        let path = checked(path)?;
        let operator = match &self.place {
            Place::Directory { operator, .. } => operator,
            Place::S3(bucket) => self.runtime.block_on(bucket.operator()),
            Place::S3Versions(versions) => {
                let found = self.runtime.block_on(versions.find(path)).map_err(|error| versions_error(path, &error))?;
                return Ok(found.map(|version| version.file.size));
            }
            Place::Webdav(webdav) => return webdav.size(path),
            Place::Sftp(sftp) => return sftp.size(&self.runtime, path),
        };
        match self.runtime.block_on(operator.stat(path)) {
            Ok(found) => Ok(Some(found.content_length())),
            Err(error) if error.kind() == ErrorKind::NotFound => self.still_there().map(|()| None),
            Err(error) => Err(TargetError::from_opendal("look up", path, &error)),
        }
    }

    /// What is missing in a folder whose disk was taken away is not missing.
    fn still_there(&self) -> Result<(), TargetError> {
        match &self.place {
            Place::Directory { folder, .. } => folder.still_there(self.waiting()),
            _ => Ok(()),
        }
    }

    /// All files under the folder `prefix` (without a slash at the end), at any depth, in the order of their paths.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer. A folder that is not there is empty.
    pub fn list(&self, prefix: &str) -> Result<Vec<Stored>, TargetError> {
        let prefix = checked(prefix)?;
        let mut found = match &self.place {
            Place::Directory { folder, .. } => folder.list(self.waiting(), prefix, &mut HashSet::default())?,
            Place::S3(bucket) => {
                let listed = self.runtime.block_on(bucket.list(prefix));
                listed.map_err(|error| TargetError::from_opendal("list", prefix, &error))?
            }
            Place::S3Versions(versions) => {
                self.runtime.block_on(versions.list(prefix)).map_err(|error| versions_error(prefix, &error))?
            }
            Place::Webdav(webdav) => webdav.list(prefix)?,
            Place::Sftp(sftp) => sftp.list(&self.runtime, prefix)?,
        };
        found.sort_by(|a, b| a.path.cmp(&b.path));
        Ok(found)
    }

    /// The files below `prefix` that are not in `known`, in no order. The others are taken out of `known`, so what stays there is gone.
    ///
    /// # Errors
    /// As [`list`](Self::list).
    pub fn list_new(&self, prefix: &str, known: &mut HashSet<String>) -> Result<Vec<Stored>, TargetError> {
        match &self.place {
            Place::Directory { folder, .. } => folder.list(self.waiting(), checked(prefix)?, known),
            _ => Ok(self.list(prefix)?.into_iter().filter(|file| !known.remove(&file.path)).collect()),
        }
    }

    /// Removes a file. Fine when it is gone already.
    ///
    /// # Errors
    /// [`TargetError::AppendOnly`]; [`TargetError`] when the target refuses.
    pub fn remove(&self, path: &str) -> Result<(), TargetError> {
        let path = checked(path)?;
        if self.append_only {
            return Err(TargetError::AppendOnly(path.to_owned()));
        }
        self.remove_anyway(path)
    }

    fn remove_anyway(&self, path: &str) -> Result<(), TargetError> {
        let failed = |error: opendal::Error| TargetError::from_opendal("remove", path, &error);
        match &self.place {
            Place::Directory { operator, folder } => {
                let removed = self.runtime.block_on(operator.delete(path));
                folder.removed();
                removed.map_err(|error| folder.explained(failed(error)))?;
                folder.still_there(self.waiting())
            }
            Place::S3(bucket) => {
                self.runtime.block_on(async { bucket.operator().await.delete(path).await }).map_err(failed)
            }
            Place::S3Versions(_) => Err(versions_are_read_only()),
            Place::Webdav(webdav) => webdav.remove(path),
            Place::Sftp(sftp) => sftp.remove(&self.runtime, path),
        }
    }

    /// Bytes that still fit, where that can be known.
    #[must_use]
    pub fn room(&self) -> Option<u64> {
        match &self.place {
            Place::Directory { folder, .. } => folder.room(self.waiting()).ok(),
            _ => None,
        }
    }

    /// Returns when everything stored or removed so far survives a power cut of this machine. What a remote target confirmed
    /// is the remote's promise.
    ///
    /// # Errors
    /// [`TargetError::Io`] when the disk refuses.
    pub fn settle(&self) -> Result<(), TargetError> {
        let Place::Directory { folder, .. } = &self.place else { return Ok(()) };
        let path = || folder.path.display().to_string();
        folder.settle().map_err(|source| TargetError::Io { op: "sync", path: path(), source })
    }
}

fn stored(path: &str, metadata: &opendal::Metadata) -> Stored {
    let stored_ms = metadata.last_modified().map_or(0, |at| at.into_inner().as_millisecond());
    let stored_ms = u64::try_from(stored_ms).unwrap_or(0);
    Stored { path: path.to_owned(), size: metadata.content_length(), stored_ms }
}

fn versions_error(path: &str, error: &opendal::Error) -> TargetError {
    TargetError::from_opendal("list the versions of", path, error)
}

fn versions_are_read_only() -> TargetError {
    TargetError::ReadOnly { place: "an earlier state of a bucket".to_owned() }
}

fn checked(path: &str) -> Result<&str, TargetError> {
    if is_safe_path(path) { Ok(path) } else { Err(TargetError::BadPath(path.to_owned())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn runtime() -> tokio::runtime::Runtime {
        tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap()
    }

    #[test]
    fn a_directory_stores_lists_and_gives_back() {
        let (runtime, place) = (runtime(), tempfile::tempdir().unwrap());
        let _entered = runtime.enter();
        let target = Target::directory(place.path()).unwrap();
        let content = vec![7_u8; 3 * BACKUP_COPY_BYTES + 5];
        assert_eq!(target.put("log/b.zst", &mut &content[..]).unwrap(), content.len() as u64);
        target.put("log/a.zst", &mut &b"small"[..]).unwrap();
        target.settle().unwrap();
        let listed: Vec<_> = target.list("log").unwrap().into_iter().map(|file| (file.path, file.size)).collect();
        assert_eq!(listed, [("log/a.zst".to_owned(), 5), ("log/b.zst".to_owned(), content.len() as u64)]);
        let mut read = Vec::new();
        target.open("log/b.zst").unwrap().read_to_end(&mut read).unwrap();
        assert_eq!(read, content);
        target.remove("log/a.zst").unwrap();
        target.remove("log/a.zst").unwrap();
        assert_eq!(target.size("log/a.zst").unwrap(), None);
        assert_eq!(target.open("log/a.zst").err().unwrap().code(), "target_file_missing");
        assert_eq!(target.list("nothing").unwrap(), []);
    }

    #[test]
    fn a_source_that_breaks_leaves_nothing_under_the_name() {
        struct Breaks;
        impl Read for Breaks {
            fn read(&mut self, _: &mut [u8]) -> std::io::Result<usize> {
                Err(std::io::Error::other("gone"))
            }
        }
        let (runtime, place) = (runtime(), tempfile::tempdir().unwrap());
        let _entered = runtime.enter();
        let target = Target::directory(place.path()).unwrap();
        let mut source = (&b"first"[..]).chain(Breaks);
        assert_eq!(target.put("log/a.zst", &mut source).unwrap_err().code(), "backup_source");
        // The same after some pieces were written.
        let begun = vec![1; 5 * BACKUP_COPY_BYTES];
        assert_eq!(target.put("log/a.zst", &mut (&begun[..]).chain(Breaks)).unwrap_err().code(), "backup_source");
        assert_eq!(target.size("log/a.zst").unwrap(), None);
        assert_eq!(std::fs::read_dir(place.path().join(UNFINISHED)).unwrap().count(), 0);
    }

    #[test]
    fn a_path_that_leads_out_is_refused_and_a_missing_folder_is_named() {
        let (runtime, place) = (runtime(), tempfile::tempdir().unwrap());
        let _entered = runtime.enter();
        let target = Target::directory(place.path()).unwrap();
        assert_eq!(target.put("../x", &mut &b""[..]).unwrap_err().code(), "target_bad_path");
        let missing = Target::directory(&place.path().join("usb")).unwrap_err();
        assert!(missing.to_string().contains("usb"), "{missing}");
    }

    #[test]
    fn a_folder_whose_disk_was_taken_away_is_missing_and_nothing_goes_to_where_it_was() {
        let (runtime, dir) = (runtime(), tempfile::tempdir().unwrap());
        let _entered = runtime.enter();
        let place = dir.path().join("usb");
        std::fs::create_dir(&place).unwrap();
        let target = Target::directory(&place).unwrap();
        target.put("log/a.zst", &mut &b"small"[..]).unwrap();
        // What is mounted somewhere leaves an empty folder behind.
        std::fs::rename(&place, dir.path().join("away")).unwrap();
        std::fs::create_dir(&place).unwrap();
        let errors = [
            target.put("log/b.zst", &mut &b"small"[..]).unwrap_err(),
            target.list("log").unwrap_err(),
            target.size("log/a.zst").unwrap_err(),
            target.open("log/a.zst").err().unwrap(),
            target.remove("log/a.zst").unwrap_err(),
        ];
        for error in errors {
            assert!(error.code() == "target_not_there" && error.to_string().contains("usb"), "{error}");
        }
        assert_eq!(std::fs::read_dir(&place).unwrap().count(), 0);
    }
}
