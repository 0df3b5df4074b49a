//! What was made of contents: their kind, previews, the text inside. Each node makes its own, and it may be deleted at any time: it is made
//! again when somebody needs it.

use std::fs;
use std::io;
use std::path::PathBuf;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};
use serde::{Deserialize, Serialize};

use crate::kind::kind_named;
use crate::limits;
use crate::{Kind, Looked, Media, MediaOptions, PreviewSize};

/// Grows when more text is found in PDFs or documents: those read before are read again. The search's `FORMAT` must grow with it.
const TEXT_VERSION: u32 = 1;

/// What is known of a content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Known {
    /// Its media type, as found in it.
    pub media_type: String,
    /// Of a picture: its size as it is shown.
    pub size: Option<(u32, u32)>,
    /// Of a picture: what stands there until it has arrived.
    pub placeholder: Vec<u8>,
    /// The previews with their media types.
    previews: Vec<(PreviewSize, String)>,
    has_text: bool,
    #[serde(default)]
    text_version: u32,
}

/// A preview: its file and its media type.
pub type Preview = (PathBuf, String);

/// The folder, and who looks into contents.
#[derive(Clone, Debug)]
pub struct Derived {
    root: PathBuf,
    media: Media,
    blobs: BlobStore,
}

impl Derived {
    /// Opens what an earlier process has made.
    ///
    /// # Errors
    /// The disk's.
    pub fn open(root: PathBuf, blobs: BlobStore) -> io::Result<Self> {
        create_private_dir(&root)?;
        let program = PathBuf::from("/proc/self/exe");
        let media = Media::open(MediaOptions { folder: root.join("tmp"), at_once: limits::MEDIA_AT_ONCE, program })?;
        Ok(Self { root, media, blobs })
    }

    fn path(&self, hash: &BlobHash, end: &str) -> PathBuf {
        let name = hash.to_string();
        self.root.join(name.get(..2).unwrap_or_default()).join(format!("{name}.{end}"))
    }

    fn end(size: PreviewSize) -> String {
        size.points().to_string()
    }

    /// What is known already.
    fn known(&self, hash: &BlobHash) -> Option<Known> {
        let known: Known = serde_json::from_slice(&fs::read(self.path(hash, "json")).ok()?).ok()?;
        let is_document = matches!(kind_named(&known.media_type), Kind::Pdf | Kind::Document);
        (!is_document || known.text_version >= TEXT_VERSION).then_some(known)
    }

    /// What a content is: looks into it, unless somebody did before. `name` tells kinds of text apart.
    pub async fn look(&self, hash: BlobHash, name: &str) -> Known {
        if let Some(known) = self.known(&hash) {
            return known;
        }
        let unknown = || Known { media_type: "application/octet-stream".to_owned(), ..Known::default() };
        if !self.blobs.exists(&hash).unwrap_or(false) {
            return unknown(); // a standby may get it later
        }
        let looked = self.media.look(&self.blobs.path(&hash), name).await;
        let this = self.clone();
        let kept = tokio::task::spawn_blocking(move || this.keep(&hash, &looked)).await;
        kept.map_err(io::Error::other).flatten().unwrap_or_else(|error| {
            tracing::warn!(%error, "what was found in a file could not be kept; it is looked into again when somebody needs it");
            unknown()
        })
    }

    fn keep(&self, hash: &BlobHash, looked: &Looked) -> io::Result<Known> {
        let place = self.path(hash, "json");
        create_private_dir(place.parent().unwrap_or(&self.root))?;
        let mut known = Known {
            media_type: looked.file_type.media_type.to_owned(),
            size: looked.size,
            placeholder: looked.placeholder.clone().unwrap_or_default(),
            previews: Vec::new(),
            has_text: looked.text.is_some(),
            text_version: TEXT_VERSION,
        };
        for preview in &looked.previews {
            fs::rename(&preview.path, self.path(hash, &Self::end(preview.size)))?;
            known.previews.push((preview.size, preview.media_type.to_owned()));
        }
        if let Some(text) = &looked.text {
            write_private(&self.path(hash, "txt"), text.as_bytes())?;
        }
        // Last: with it everything else is there.
        write_private(&place, &serde_json::to_vec(&known).map_err(io::Error::other)?)?;
        Ok(known)
    }

    /// The preview whose longer side has so many points, or the largest one below it.
    pub async fn preview(&self, hash: BlobHash, name: &str, points: u32) -> Option<Preview> {
        let known = self.look(hash, name).await;
        let fits = known.previews.into_iter().filter(|(size, _)| match size {
            PreviewSize::Square => points <= size.points(),
            _ => size.points() <= points.max(PreviewSize::Small.points()) && points > PreviewSize::Square.points(),
        });
        let (size, media_type) = fits.max_by_key(|(size, _)| size.points())?;
        Some((self.path(&hash, &Self::end(size)), media_type))
    }

    /// The text inside. `Err`: nobody has looked into it yet.
    pub fn text(&self, hash: &BlobHash) -> Result<Option<String>, NotLooked> {
        let known = self.known(hash).ok_or(NotLooked)?;
        Ok(if known.has_text { fs::read_to_string(self.path(hash, "txt")).ok() } else { None })
    }

    /// Forgets a content that is gone.
    pub fn forget(&self, hash: &BlobHash) -> io::Result<()> {
        let ends = [PreviewSize::Square, PreviewSize::Small, PreviewSize::Large].map(Self::end);
        for end in ends.iter().map(String::as_str).chain(["json", "txt"]) {
            remove_durably(&self.path(hash, end))?;
        }
        Ok(())
    }
}

/// Nobody has looked into a content yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotLooked;
