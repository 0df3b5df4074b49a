//! Searches files for what should have been erased.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use memchr::memmem;
use tantivy::directory::{CompositeFile, Directory as _};
use tantivy::termdict::TermDictionary;

const ZSTD_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];

/// A word that occurs nowhere else, and that the search index keeps as one term.
pub(crate) fn word() -> String {
    uuid::Uuid::new_v4().as_bytes().iter().map(|byte| char::from(b'a' + byte % 26)).collect()
}

/// The files below `dir` that have this word: as it is, in a zstd frame at any offset, or as a term of a search index. The paths are
/// relative. A file that a running server removes meanwhile counts as clean.
pub(crate) fn find(dir: &Path, word: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in dir.read_dir().into_iter().flatten().flatten() {
        let (path, name) = (entry.path(), PathBuf::from(entry.file_name()));
        if path.is_dir() {
            found.extend(find(&path, word).into_iter().map(|inner| name.join(inner)));
        } else if path.is_file()
            && !is_program(&path)
            && (has_term(dir, &name, word) == Some(true)
                || std::fs::read(&path).is_ok_and(|bytes| contains(&bytes, word)))
        {
            found.push(name);
        }
    }
    found
}

/// Fails if any file below `dir` has the word.
#[track_caller]
pub(crate) fn assert_erased(dir: &Path, word: &str) {
    assert!(dir.is_dir(), "{} is missing", dir.display());
    assert_eq!(find(dir, word), [] as [PathBuf; 0], "{word} is still in {}", dir.display());
}

/// The large copy of the binary next to backups.
fn is_program(path: &Path) -> bool {
    path.ends_with("holdfast")
}

fn contains(bytes: &[u8], word: &str) -> bool {
    // Most of a log segment is reserved space.
    static ZEROS: [u8; 4_096] = [0; 4_096];
    let unused = bytes.rchunks(ZEROS.len()).take_while(|chunk| **chunk == ZEROS).count().saturating_sub(1);
    let bytes = &bytes[..bytes.len() - unused * ZEROS.len()];
    memmem::find(bytes, word.as_bytes()).is_some()
        || memmem::find_iter(bytes, &ZSTD_MAGIC).any(|start| {
            let mut unpacked = Vec::new();
            // A frame that was partly overwritten still gives its first blocks.
            drop(zstd::Decoder::with_buffer(&bytes[start..]).unwrap().single_frame().read_to_end(&mut unpacked));
            contains(&unpacked, word)
        })
}

/// Reads a term dictionary, also one of a segment that the index no longer lists.
fn has_term(dir: &Path, name: &Path, word: &str) -> Option<bool> {
    name.extension().filter(|end| *end == "term")?;
    let index = tantivy::Index::open_in_dir(dir).ok()?;
    let file = CompositeFile::open(&index.directory().open_read(name).ok()?).ok()?;
    let terms = TermDictionary::open(file.open_read(index.schema().get_field("text").unwrap())?).ok()?;
    Some(terms.get(word).ok()?.is_some())
}
