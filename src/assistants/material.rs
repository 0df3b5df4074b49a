//! Messages and files that the model reads in full, as one sequence of bytes.
//!
//! It holds no text: each prompt loads its own, so a waiting request takes little memory.

use std::ops::Range;

use holdfast_api::{ApiError, App};
use holdfast_base::blobs::BlobHash;
use holdfast_core::rows;
use holdfast_media::derived::FileText;
use holdfast_search::SourceHit;

use crate::limits::EXTRACTION_WAIT;
use crate::omission::Omission;
use crate::prompt::Builder;
use crate::retrieval::{self, Place};

const NO_TEXT: &str = "(No text could be read from this file.)";

struct Item {
    place: Place,
    file: Option<rows::File>,
    bytes: Range<usize>,
}

/// An item's position is its number as a source, from 1.
#[derive(Default)]
pub(crate) struct Material {
    items: Vec<Item>,
    unreadable: Vec<String>,
    partial: Vec<String>,
}

fn hash(file: &rows::File) -> Option<BlobHash> {
    file.hash.as_ref().try_into().ok().map(BlobHash)
}

pub(crate) fn file_text(app: &App, file: &rows::File) -> Option<FileText> {
    app.files.derived().file_text(&hash(file)?)
}

/// Extracts the text of files that this node has not read yet, as after an upload through another node.
pub(crate) async fn extract(app: &App, files: &[rows::File]) {
    let all = async {
        for file in files.iter().filter(|file| !file.media_type.starts_with("image/")) {
            let Some(hash) = hash(file) else { continue };
            app.files.derived().read_text(hash, &file.name).await;
        }
    };
    drop(tokio::time::timeout(EXTRACTION_WAIT, all).await);
}

impl Item {
    /// `None`: it was deleted.
    fn load(&self, app: &App) -> Result<Option<SourceHit>, ApiError> {
        let view = app.node.projection();
        let hit = retrieval::read(view, self.place)?;
        let Some(file) = &self.file else { return Ok(hit) };
        let index = retrieval::files(view, self.place)?.files.iter().position(|other| other == file);
        let text = file_text(app, file).map_or_else(|| NO_TEXT.to_owned(), |found| found.text);
        Ok(hit.zip(index).map(|(hit, index)| SourceHit { file: Some((index, file.name.clone())), text, ..hit }))
    }
}

impl Material {
    pub(crate) fn bytes(&self) -> usize {
        self.items.last().map_or(0, |item| item.bytes.end)
    }

    pub(crate) const fn count(&self) -> usize {
        self.items.len()
    }

    /// Whether it has a message or, with `files`, its files.
    pub(crate) fn contains(&self, place: Place, files: bool) -> bool {
        self.items.iter().any(|item| item.place == place && (!files || item.file.is_some()))
    }

    pub(crate) fn push_message(&mut self, hit: &SourceHit) {
        let start = self.bytes();
        self.items.push(Item { place: (hit.stream, hit.seq), file: None, bytes: start..start + hit.text.len() });
    }

    pub(crate) fn push_file(&mut self, app: &App, place: Place, file: &rows::File) {
        let (start, found) = (self.bytes(), file_text(app, file));
        match &found {
            None => self.unreadable.push(file.name.clone()),
            Some(found) => self.partial.extend(found.is_partial.then(|| file.name.clone())),
        }
        let length = found.map_or(NO_TEXT.len(), |found| found.text.len());
        self.items.push(Item { place, file: Some(file.clone()), bytes: start..start + length });
    }

    /// Adds as much as fits, starting at a byte. Returns where the next piece starts.
    pub(crate) fn fill(&self, app: &App, builder: &mut Builder<'_>, from: usize) -> Result<usize, ApiError> {
        for (number, item) in (1..).zip(&self.items).filter(|(_, item)| item.bytes.end > from) {
            let Some(hit) = item.load(app)? else { continue };
            let end = builder.add_from(number, &hit, from.saturating_sub(item.bytes.start))?;
            if end < hit.text.len() {
                return Ok((item.bytes.start + end).min(item.bytes.end));
            }
        }
        Ok(self.bytes())
    }

    /// The messages with files, whose names may be in [`Self::omissions`].
    pub(crate) fn file_places(&self) -> impl Iterator<Item = Place> {
        self.items.iter().filter(|item| item.file.is_some()).map(|item| item.place)
    }

    /// What is missing once it has been read up to a byte.
    pub(crate) fn omissions(&self, read: usize) -> Vec<Omission> {
        let unread = self.items.iter().filter(|item| item.bytes.end > read);
        let files = unread.filter_map(|item| Some(item.file.as_ref()?.name.clone())).collect();
        let all = [
            (!self.unreadable.is_empty()).then(|| Omission::UnreadableFiles(self.unreadable.clone())),
            (!self.partial.is_empty()).then(|| Omission::PartialFiles(self.partial.clone())),
            (read < self.bytes()).then(|| Omission::ReadingLimit { percent: read * 100 / self.bytes(), files }),
        ];
        all.into_iter().flatten().collect()
    }
}
