//! Looks into files for the server: starts a process for each, waits for it, ends it when it takes too long. Must never fail for people:
//! what cannot be looked into is a plain file.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_base::ops::durable_file::create_private_dir;
use serde::de::DeserializeOwned;
use tokio::io::AsyncReadExt as _;
use tokio::process::Command;
use tokio::sync::Semaphore;

use super::child::{Answer, TEXT_FILE, TOP_FILE};
use super::document::{Expected, PreviewError, Previewed};
use super::kind::{FileType, Kind, OLE, kind_of};
use super::picture::PreviewSize;
use super::text::ole;
use crate::limits;

/// What the folders of single files are called.
const FOLDER: &str = "look-";

/// How files are looked into.
#[derive(Clone, Debug)]
pub struct MediaOptions {
    /// A folder for what is made of files. What an earlier process left there is deleted.
    pub folder: PathBuf,
    /// Files at once; the others wait. Each takes up to [`MEDIA_MEMORY_BYTES_MAX`](limits::MEDIA_MEMORY_BYTES_MAX) and a core, if
    /// nobody else wants it.
    pub at_once: usize,
    /// This program: `/proc/self/exe`, unless something else runs, as in tests.
    pub program: PathBuf,
}

/// Looks into files. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Media {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    options: MediaOptions,
    places: Semaphore,
    count: AtomicU64,
}

/// What was found in a file.
#[derive(Debug)]
pub struct Looked {
    /// What it is.
    pub file_type: FileType,
    /// Width and height of a picture in points, as it is shown: the right way up. Only with previews.
    pub size: Option<(u32, u32)>,
    /// A thumbhash of at most 30 bytes: colours to show until a preview is there.
    pub placeholder: Option<Vec<u8>>,
    /// Previews of a picture; none when it cannot be shown.
    pub previews: Vec<Preview>,
    /// The text inside, for the search: at most [`FILE_TEXT_BYTES_MAX`](limits::FILE_TEXT_BYTES_MAX), a paragraph a line.
    pub text: Option<String>,
    /// The file has more than `text`.
    pub(crate) is_partial: bool,
    /// The top of a long image: its file and media type.
    pub(crate) top: Option<(PathBuf, &'static str)>,
    /// Holds the previews' files.
    _folder: Option<Folder>,
}

/// A smaller picture of a picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preview {
    /// Which one it is.
    pub size: PreviewSize,
    /// Its points.
    pub width: u32,
    /// Its points.
    pub height: u32,
    /// Its file. It is deleted with the [`Looked`]: move or copy it before.
    pub path: PathBuf,
    /// Its media type.
    pub media_type: &'static str,
}

/// A folder that is deleted when nobody needs it.
#[derive(Debug)]
struct Folder(PathBuf);

impl Drop for Folder {
    fn drop(&mut self) {
        // A process that was just ended may still write its last file. What stays all the same is deleted at the next start.
        let _ = (0..3).any(|_| fs::remove_dir_all(&self.0).is_ok());
    }
}

/// A file that is about to be looked into.
struct Opened {
    file: File,
    file_type: FileType,
    folder: Folder,
}

impl Media {
    /// Makes the folder, or empties it.
    ///
    /// # Errors
    /// When that cannot be done.
    pub fn open(options: MediaOptions) -> io::Result<Self> {
        create_private_dir(&options.folder)?;
        for entry in fs::read_dir(&options.folder)? {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with(FOLDER) {
                fs::remove_dir_all(entry.path())?;
            }
        }
        let places = Semaphore::new(options.at_once.max(1));
        Ok(Self { shared: Arc::new(Shared { options, places, count: AtomicU64::new(0) }) })
    }

    /// Looks into a file that people call `name`. Dropping the future ends the work and leaves nothing behind.
    pub async fn look(&self, path: &Path, name: &str) -> Looked {
        let mut looked = Looked {
            file_type: FileType { kind: Kind::Other, media_type: "application/octet-stream", encoding: None },
            size: None,
            placeholder: None,
            previews: Vec::new(),
            text: None,
            is_partial: false,
            top: None,
            _folder: None,
        };
        let Ok(_place) = self.shared.places.acquire().await else { return looked };
        let (shared, from, called) = (Arc::clone(&self.shared), path.to_owned(), name.to_owned());
        let opened = tokio::task::spawn_blocking(move || shared.open(&from, &called)).await;
        let opened = match opened.map_err(io::Error::other).flatten() {
            Ok(opened) => opened,
            Err(error) => {
                tracing::warn!(path = %path.display(), %error, "a file cannot be looked into");
                return looked;
            }
        };
        looked.file_type = opened.file_type;
        if !has_more(opened.file_type) {
            return looked;
        }
        let arguments = [opened.folder.0.as_os_str(), OsStr::new(opened.file_type.media_type)];
        let answer = self.run(opened.file, arguments, limits::MEDIA_ANSWER_BYTES_MAX).await;
        match answer {
            Ok(answer) => looked.take(answer, opened.folder).await,
            // Usual for a damaged file, and for one that was made to do harm.
            Err(error) => tracing::info!(path = %path.display(), %error, "a file stays without preview and text"),
        }
        looked
    }

    /// Makes the preview of a text, document or spreadsheet that people call `name`. Dropping the future ends the work.
    ///
    /// # Errors
    /// Why it has none. A file that takes the process beyond its memory or time counts as too large.
    pub async fn preview_document(&self, file: File, name: &str) -> Previewed {
        let _place = self.shared.places.acquire().await;
        let arguments = ["--preview", Expected::of_file_name(name).as_str()].map(OsStr::new);
        self.run(file, arguments, limits::PREVIEW_JSON_BYTES_MAX).await.unwrap_or_else(|error| {
            tracing::info!(%error, "the preview of a document failed");
            Err(PreviewError::TooLarge)
        })
    }

    /// Runs the process, and waits until it has ended. It also ends with the thread that starts it here: one of the runtime's own, which
    /// live as long as the server.
    async fn run<T: DeserializeOwned>(
        &self,
        file: File,
        arguments: [&OsStr; 2],
        answer_bytes_max: u64,
    ) -> io::Result<T> {
        let mut command = Command::new(&self.shared.options.program);
        command.arg("media").args(arguments).env_clear();
        // Otherwise the allocator takes a gigabyte at once, before the limit is there: it would never be reached.
        command.env("MIMALLOC_ARENA_EAGER_COMMIT", "0");
        command.stdin(Stdio::from(file)).stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true);
        let mut child = command.spawn()?;
        let output = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        let finished = async {
            let mut answer = Vec::new();
            output.take(answer_bytes_max).read_to_end(&mut answer).await?;
            let status = child.wait().await?;
            if status.success() { Ok(answer) } else { Err(io::Error::other(format!("it ended with {status}"))) }
        };
        let finished = tokio::time::timeout(Duration::from_secs(limits::MEDIA_SECONDS_MAX), finished).await;
        let Ok(answer) = finished else {
            child.kill().await?;
            return Err(io::ErrorKind::TimedOut.into());
        };
        Ok(serde_json::from_slice(&answer?)?)
    }
}

/// Whether there can be a preview or a text in such a file.
fn has_more(file_type: FileType) -> bool {
    match file_type.kind {
        Kind::Picture => matches!(
            file_type.media_type,
            "image/jpeg" | "image/png" | "image/webp" | "image/gif" | "image/bmp" | "image/tiff"
        ),
        Kind::Pdf | Kind::Text | Kind::Document => true,
        Kind::Other => file_type.media_type == OLE,
        Kind::Video | Kind::Audio | Kind::Archive => false,
    }
}

impl Shared {
    fn open(&self, path: &Path, name: &str) -> io::Result<Opened> {
        let mut file = File::open(path)?;
        let mut head = Vec::with_capacity(limits::MEDIA_HEAD_BYTES);
        (&mut file).take(limits::MEDIA_HEAD_BYTES as u64).read_to_end(&mut head)?;
        file.rewind()?;
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        let folder = Folder(self.options.folder.join(format!("{FOLDER}{number}")));
        create_private_dir(&folder.0)?;
        Ok(Opened { file, file_type: kind_of(&head, name), folder })
    }
}

impl Looked {
    /// Takes in what the process says, as far as it makes sense.
    async fn take(&mut self, answer: Answer, folder: Folder) {
        let image_type = |named: &str| ["image/jpeg", "image/webp"].into_iter().find(|known| *known == named);
        self.top = answer.top.as_deref().and_then(image_type).map(|media_type| (folder.0.join(TOP_FILE), media_type));
        let mut compound_types = ole::Format::ALL.map(ole::Format::media_type).into_iter();
        if let Some(media_type) = compound_types.find(|known| Some(*known) == answer.media_type.as_deref()) {
            self.file_type = FileType { kind: Kind::Document, media_type, encoding: None };
        }
        for made in answer.previews {
            let Some(media_type) = image_type(&made.media_type) else { continue };
            let path = folder.0.join(made.size.file());
            self.previews.push(Preview { size: made.size, width: made.width, height: made.height, path, media_type });
        }
        if answer.has_text {
            self.is_partial = answer.is_partial;
            self.text = tokio::fs::read_to_string(folder.0.join(TEXT_FILE)).await.ok();
        }
        (self.size, self.placeholder, self._folder) = (answer.size, answer.placeholder, Some(folder));
    }
}
