//! People's files on their way: uploads that go on after a break, sending them with a message, and removing what nobody refers to.
//! What is in them and who may read them is decided elsewhere.
//!
//! Must never name a content to the rules before it is durable on every node that has to have it.

mod derived;
mod error;
mod receive;
mod scanner;
mod sweep;
mod uploads;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;

pub(crate) use derived::{Derived, Preview};
pub(crate) use error::FileError;
pub(crate) use scanner::{Scans, answers};
pub(crate) use uploads::{Upload, Wish};

use crate::blobs::{BlobHash, BlobStore};
use crate::core::chat::files;
use crate::core::ids::UserId;
use crate::core::keys::Key;
use crate::core::rows;
use crate::core::view::ViewExt as _;
use crate::limits;
use crate::node::Node;
use crate::replication::PairHandle;
use crate::replication::wire::ListedBlob;
use scanner::Scanner;
use uploads::{Complete, Uploads};

/// Uploads and what becomes of them. Clones share it.
#[derive(Clone)]
pub(crate) struct Files {
    node: Node,
    pair: PairHandle,
    blobs: BlobStore,
    uploads: Arc<Uploads>,
    derived: Derived,
    scanner: Option<Scanner>,
}

impl Files {
    /// Opens the uploads that an earlier process has left.
    ///
    /// # Errors
    /// The disk's.
    pub(crate) fn open(
        (node, pair): (&Node, &PairHandle),
        blobs: BlobStore,
        (derived, scanner): (Derived, Option<PathBuf>),
    ) -> std::io::Result<Self> {
        let uploads = Arc::new(Uploads::open(&blobs.uploads())?);
        Ok(Self { node: node.clone(), pair: pair.clone(), blobs, uploads, derived, scanner: scanner.map(Scanner::new) })
    }

    /// What is made of contents.
    pub(crate) fn derived(&self) -> &Derived {
        &self.derived
    }

    /// What the virus scanner has found, if there is one.
    pub(crate) fn scans(&self) -> Scans {
        self.scanner.as_ref().map(Scanner::scans).unwrap_or_default()
    }

    /// Where the contents are.
    pub(crate) fn blobs(&self) -> &BlobStore {
        &self.blobs
    }

    /// Begins an upload. What is too large is told now, not at its end.
    pub(crate) async fn begin(&self, owner: UserId, wish: Wish) -> Result<Upload, FileError> {
        let rules = files::rules(self.node.projection()).map_err(FileError::internal)?;
        if rules.file_bytes_max > 0 && wish.bytes > rules.file_bytes_max {
            return Err(FileError::TooLarge(rules.file_bytes_max));
        }
        let used = files::usage(self.node.projection(), owner.0).map_err(FileError::internal)?;
        if rules.person_bytes_max > 0 && used.bytes.saturating_add(wish.bytes) > rules.person_bytes_max {
            return Err(FileError::QuotaReached);
        }
        if !self.node.accepting() {
            return Err(FileError::DiskFull);
        }
        let this = self.clone();
        let upload = blocking(move || this.uploads()?.begin(owner, wish)).await?;
        // A file without a byte is complete.
        if upload.bytes == 0 { self.complete(upload).await } else { Ok(upload) }
    }

    /// The uploads that are here, also those that another node began.
    fn uploads(&self) -> Result<&Arc<Uploads>, FileError> {
        self.uploads.follow(self.pair.uploads_taken())?;
        Ok(&self.uploads)
    }

    /// An upload of somebody, as far as it is.
    pub(crate) fn find(&self, owner: UserId, id: &str) -> Result<Upload, FileError> {
        self.uploads()?.find(owner, id)
    }

    /// Takes the next part of an upload. What came before a break stays.
    pub(crate) async fn append(&self, (owner, id): (UserId, String), at: u64, body: Body) -> Result<Upload, FileError> {
        let this = self.clone();
        let writer = blocking(move || this.uploads()?.writer((owner, &id), at)).await?;
        let upload = receive::receive(body, writer).await?;
        if upload.received == upload.bytes { self.complete(upload).await } else { Ok(upload) }
    }

    /// Gives an upload up.
    pub(crate) async fn remove(&self, owner: UserId, id: String) -> Result<(), FileError> {
        let this = self.clone();
        blocking(move || this.uploads()?.remove((owner, &id))).await
    }

    /// Makes a file of an upload that has all its bytes, on a task that a client cannot interrupt.
    async fn complete(&self, upload: Upload) -> Result<Upload, FileError> {
        let this = self.clone();
        tokio::spawn(async move { this.completed(upload).await }).await.map_err(FileError::internal)?
    }

    async fn completed(&self, upload: Upload) -> Result<Upload, FileError> {
        let (uploads, blobs) = (self.uploads.clone(), self.blobs.clone());
        let strip = files::rules(self.node.projection()).map_err(FileError::internal)?.strip_originals;
        let upload = blocking(move || uploads.complete(&upload, &blobs, strip)).await?;
        let Some(file) = upload.file.clone().filter(|file| !file.is_known()) else { return Ok(upload) };
        self.pass(&upload, file.hash()).await?;
        let row = [file.row()];
        let (known, taken) = tokio::join!(self.derived.look(file.hash(), &upload.name), self.both_have(&row));
        taken?;
        let uploads = self.uploads.clone();
        blocking(move || uploads.know(&upload, &known)).await
    }

    /// Lets the virus scanner look at a file, if there is one. What it refuses is not kept.
    async fn pass(&self, upload: &Upload, hash: BlobHash) -> Result<(), FileError> {
        let Some(scanner) = self.scanner.clone() else { return Ok(()) };
        let (path, name, owner) = (self.blobs.path(&hash), upload.name.clone(), UserId(upload.owner));
        let sender = self.node.projection().row::<rows::User>(Key::User(owner)).map_err(FileError::internal)?;
        let sender = sender.map_or_else(String::new, |row| row.username.clone());
        let passed = blocking(move || scanner.pass(&path, (&name, &sender))).await;
        if matches!(passed, Err(FileError::Infected { .. })) {
            self.remove(owner, upload.id.clone()).await?;
            let this = self.clone();
            blocking(move || sweep::remove(&this, &hash)).await?;
        }
        passed
    }

    /// The files of these uploads, for a message that is to be sent now: every node that has to have them has them.
    pub(crate) async fn take(&self, owner: UserId, ids: &[String]) -> Result<Vec<rows::File>, FileError> {
        if ids.len() > limits::FILES_PER_MESSAGE_MAX {
            return Err(FileError::TooMany);
        }
        let mut files = Vec::with_capacity(ids.len());
        for id in ids {
            let mut upload = self.find(owner, id)?;
            // Its last part has come, and the server ended before it was complete.
            let is_whole = upload.file.as_ref().is_some_and(Complete::is_known);
            if !is_whole && upload.received == upload.bytes {
                upload = self.complete(upload).await?;
            }
            let file = upload.file.ok_or(FileError::NotComplete(upload.name))?;
            files.push(file.row());
        }
        self.both_have(&files).await?;
        Ok(files)
    }

    async fn both_have(&self, files: &[rows::File]) -> Result<(), FileError> {
        let listed = files.iter().filter_map(|file| {
            let hash = BlobHash(file.hash.as_ref().try_into().ok()?);
            Some(ListedBlob { hash, size: file.bytes })
        });
        self.pair.both_have(&listed.collect::<Vec<_>>()).await.map_err(FileError::NotOnBoth)
    }

    /// Removes now and then what nobody needs any more, until it is dropped.
    pub(crate) async fn keep_tidy(self) {
        loop {
            let this = self.clone();
            if let Err(error) = blocking(move || sweep::sweep(&this)).await {
                tracing::warn!(%error, "files that nobody refers to could not be removed; it is tried again");
            }
            tokio::time::sleep(Duration::from_secs(limits::FILE_SWEEP_SECONDS)).await;
        }
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, FileError> + Send + 'static,
) -> Result<T, FileError> {
    tokio::task::spawn_blocking(work).await.map_err(FileError::internal)?
}
