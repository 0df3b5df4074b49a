//! The embeddings of the channels that an admin names, in `search/embeddings`. The caller talks to the model: it asks for a batch of
//! texts and stores their vectors.
//!
//! - The file is derived, holds no text and is not in backups.
//! - It has no log position. A passage is identified by its place and a fingerprint of its text, and after each start all passages are
//!   compared with the state. So a restart, a restore and a crash take the same path, and only what differs is embedded again.
//! - When the file is full, further passages are found by their words alone until there is room again.

mod backfill;
mod changes;
mod file;
mod reconcile;
mod record;
#[cfg(test)]
mod tests;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_base::ops::durable_file::remove_durably;
use holdfast_core::ids::ChannelId;
use holdfast_core::view::View;
use parking_lot::{Mutex, RwLock};

use crate::limits::{EMBEDDING_DIMENSIONS_MAX, EMBEDDING_PASSAGES_MAX};
use crate::{Accept, SearchError, SearchIndex};
use changes::Changes;
use file::VectorFile;
use reconcile::{Progress, Reconciler};
pub(crate) use record::PassageKey;
use record::Quantised;

/// What is to be embedded.
pub struct EmbeddingPlan<'a> {
    /// The identity of the model. When it changes, everything is embedded again.
    pub model: &'a str,
    /// The channels, in a stable order; their threads count too. Without any, the file is removed.
    pub channels: &'a [ChannelId],
    /// Which messages may be sources.
    pub accept: Accept<'a>,
}

/// Passages that lack an embedding.
pub struct EmbeddingBatch {
    /// Their texts; at least one.
    pub texts: Vec<String>,
    keys: Vec<PassageKey>,
    model: String,
}

/// How far the embeddings of this node are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EmbeddingStatus {
    /// Passages that have a vector.
    pub passages: usize,
    /// Nothing waits to be embedded.
    pub is_complete: bool,
    /// The limit was reached, and further passages are left out.
    pub is_full: bool,
}

/// The embeddings of this node.
pub(crate) struct Embeddings {
    path: PathBuf,
    /// The most passages.
    capacity: usize,
    pub(crate) changes: Changes,
    /// Held by whoever writes; questions never wait for it. `None`: everything has to be compared.
    progress: Mutex<Option<Progress>>,
    file: Mutex<Option<Arc<RwLock<VectorFile>>>>,
    /// A question found the file unreadable, or of other dimensions than the model now has.
    is_unusable: AtomicBool,
    status: Mutex<EmbeddingStatus>,
}

impl Embeddings {
    pub(crate) fn new(folder: &Path) -> Self {
        Self {
            path: folder.join("embeddings"),
            capacity: EMBEDDING_PASSAGES_MAX,
            changes: Changes::default(),
            progress: Mutex::default(),
            file: Mutex::default(),
            is_unusable: AtomicBool::new(false),
            status: Mutex::default(),
        }
    }

    /// The passages of these channels that are most similar to `vector`, the best first; none if the file cannot tell.
    pub(crate) fn nearest(&self, model: &str, vector: &[f32], channels: &[ChannelId]) -> Vec<PassageKey> {
        let (Some(file), Some(quantised)) = (self.file_of(model), Quantised::of(vector)) else { return Vec::new() };
        let file = file.read();
        let found = match file.dimensions {
            0 => Ok(Vec::new()),
            dimensions if dimensions == vector.len() => file.nearest(&quantised, channels),
            _ => Err(io::Error::other("the model's dimensions have changed")),
        };
        found.unwrap_or_else(|error| {
            tracing::warn!(%error, "the embeddings cannot be used: rebuilding them");
            self.is_unusable.store(true, Ordering::Release);
            Vec::new()
        })
    }

    fn file_of(&self, model: &str) -> Option<Arc<RwLock<VectorFile>>> {
        let file = self.file.lock().clone();
        file.filter(|file| file.read().model == model)
    }

    /// Opens the file of this model, or replaces what is there.
    fn open(&self, model: &str) -> Result<Arc<RwLock<VectorFile>>, SearchError> {
        *self.file.lock() = None;
        let file = VectorFile::open(&self.path, model).or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::info!(%error, "rebuilding the embeddings");
            }
            VectorFile::create(&self.path, model, 0)
        });
        let file = Arc::new(RwLock::new(file.map_err(self.error("create"))?));
        *self.file.lock() = Some(Arc::clone(&file));
        Ok(file)
    }

    fn remove(&self) -> Result<(), SearchError> {
        self.changes.watch(&[]);
        *self.file.lock() = None;
        *self.status.lock() = EmbeddingStatus::default();
        remove_durably(&self.path).map_err(self.error("remove"))
    }

    /// Starts a file of other dimensions. Passages that were skipped before the first vector stay skipped.
    fn resize(&self, file: &mut VectorFile, dimensions: usize) -> io::Result<()> {
        let old = std::mem::replace(file, VectorFile::create(&self.path, &file.model, dimensions)?);
        self.is_unusable.store(false, Ordering::Release);
        old.keys(..).filter(|_| old.dimensions == 0).try_for_each(|key| file.insert(key, &[]))
    }

    fn error(&self, op: &'static str) -> impl FnOnce(io::Error) -> SearchError + use<> {
        SearchError::file(op, &self.path)
    }
}

impl SearchIndex {
    /// Erases embeddings that are out of date, and returns up to `max` passages that lack one; `None` if there are none for now. A batch
    /// that is not stored comes again. Blocks for a bounded time, so it has to be called regularly; an idle call reads nothing.
    ///
    /// # Errors
    /// A failing state or disk. The next call starts over.
    pub fn next_embedding_batch(
        &self,
        view: &impl View,
        plan: &EmbeddingPlan<'_>,
        max: usize,
    ) -> Result<Option<EmbeddingBatch>, SearchError> {
        let embeddings = &self.0.embeddings;
        let mut kept = embeddings.progress.lock();
        let earlier =
            kept.take().filter(|progress| progress.channels == plan.channels && embeddings.changes.is_watching());
        if !embeddings.changes.is_empty() {
            embeddings.status.lock().is_complete = false;
        }
        if embeddings.is_unusable.swap(false, Ordering::AcqRel) || plan.channels.is_empty() {
            embeddings.remove()?;
        }
        if plan.channels.is_empty() {
            embeddings.status.lock().is_complete = true;
            return Ok(None);
        }
        let (file, mut progress) = match (embeddings.file_of(plan.model), earlier) {
            (Some(file), Some(progress)) => (file, progress),
            (file, _) => {
                embeddings.status.lock().is_complete = false;
                // Before the state is read, so that no change falls in between.
                embeddings.changes.watch(plan.channels);
                (file.map_or_else(|| embeddings.open(plan.model), Ok)?, Progress::new(view, plan.channels)?)
            }
        };
        let reconciler = Reconciler { view, plan, embeddings, attachments: &self.0.attachments, file: &file };
        let (keys, texts): (Vec<_>, Vec<_>) = reconciler.step(&mut progress, max)?.into_iter().unzip();
        let passages = file.read().vectors;
        *embeddings.status.lock() =
            EmbeddingStatus { passages, is_complete: progress.is_complete(), is_full: progress.is_full };
        *kept = Some(progress);
        Ok((!keys.is_empty()).then(|| EmbeddingBatch { texts, keys, model: plan.model.to_owned() }))
    }

    /// Stores a vector for each text of a batch. An empty one skips its passage until the text or the model changes. Vectors of other
    /// dimensions than before have everything embedded again. Blocks.
    ///
    /// # Errors
    /// [`SearchError::Vectors`]; a failing disk.
    pub fn store_embeddings(&self, batch: EmbeddingBatch, vectors: &[Vec<f32>]) -> Result<(), SearchError> {
        let dimensions = vectors.iter().map(Vec::len).max().unwrap_or_default();
        let is_uniform = vectors.iter().all(|vector| vector.is_empty() || vector.len() == dimensions);
        if vectors.len() != batch.keys.len() || !is_uniform || dimensions > EMBEDDING_DIMENSIONS_MAX {
            return Err(SearchError::Vectors);
        }
        let embeddings = &self.0.embeddings;
        let mut progress = embeddings.progress.lock();
        let Some(file) = embeddings.file_of(&batch.model) else { return Ok(()) };
        let mut file = file.write();
        if dimensions > 0 && dimensions != file.dimensions {
            *progress = None;
            embeddings.resize(&mut file, dimensions).map_err(embeddings.error("create"))?;
        }
        let room = embeddings.capacity.saturating_sub(file.len());
        for (key, vector) in batch.keys.into_iter().zip(vectors).take(room) {
            file.insert(key, vector).map_err(embeddings.error("write"))?;
        }
        embeddings.status.lock().passages = file.vectors;
        Ok(())
    }

    /// Erases the vectors of all texts that the state no longer has. A file that no model uses is removed. Blocks.
    ///
    /// # Errors
    /// A failing state or disk.
    pub fn scrub_embeddings(&self, view: &impl View) -> Result<(), SearchError> {
        let embeddings = &self.0.embeddings;
        let _writer = embeddings.progress.lock();
        let Some(file) = embeddings.file.lock().clone() else {
            return if embeddings.path.exists() { embeddings.remove() } else { Ok(()) };
        };
        let mut messages = Vec::from_iter(file.read().keys(..).map(|key| (key.channel, key.place)));
        messages.dedup();
        for (channel, place) in messages {
            let plan = EmbeddingPlan { model: "", channels: &[channel], accept: &|_, _| true };
            Reconciler { view, plan: &plan, embeddings, attachments: &self.0.attachments, file: &file }
                .reconcile(channel, place, 0)?;
        }
        std::fs::File::open(&embeddings.path).and_then(|file| file.sync_data()).map_err(embeddings.error("sync"))
    }

    /// How far the embeddings are. Does not block.
    #[must_use]
    pub fn embedding_status(&self) -> EmbeddingStatus {
        let Embeddings { status, changes, .. } = &self.0.embeddings;
        let (is_unchanged, status) = (changes.is_empty(), *status.lock());
        EmbeddingStatus { is_complete: status.is_complete && is_unchanged, ..status }
    }
}
