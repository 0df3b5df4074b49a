//! What the server makes of files: the real program looks into real files, also into such as were made to do harm.

mod clean;
mod documents;
mod harm;
mod pictures;
mod texts;

use std::fs;
use std::path::{Path, PathBuf};

use holdfast::media::{Looked, Media, MediaOptions};

/// Stands in every file that has something to hide: `make.py` put it there.
const SECRET: &[u8] = b"SECRET-PLACE";

/// A server's folder, and what looks into files for it.
struct Desk {
    dir: tempfile::TempDir,
    media: Media,
}

impl Desk {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let media = Media::open(options(dir.path())).unwrap();
        Self { dir, media }
    }

    /// Looks into a file that was made by `make.py`.
    async fn stored(&self, name: &str) -> Looked {
        self.media.look(&stored(name), name).await
    }

    /// Looks into a file with this content.
    async fn look(&self, name: &str, content: &[u8]) -> Looked {
        let path = self.dir.path().join("upload");
        fs::write(&path, content).unwrap();
        self.media.look(&path, name).await
    }

    /// What lies in the folder for work under way.
    fn left(&self) -> Vec<PathBuf> {
        fs::read_dir(self.dir.path().join("media")).unwrap().map(|entry| entry.unwrap().path()).collect()
    }
}

fn options(dir: &Path) -> MediaOptions {
    MediaOptions { folder: dir.join("media"), at_once: 2, program: env!("CARGO_BIN_EXE_holdfast").into() }
}

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/media").join(name)
}

fn has(content: &[u8], part: &[u8]) -> bool {
    memchr::memmem::find(content, part).is_some()
}
