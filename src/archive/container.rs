//! The files of an archive, however it was packed. Nothing is extracted, and nothing outside the archive is read.

mod folder;
pub(crate) mod paths;
mod zip_file;

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use crate::{ArchiveError, limits};

/// The name of the only entry of a bare JSON Lines file: the one that Mattermost gives it.
pub(crate) const BARE_NAME: &str = "import.jsonl";
/// Stands for the whole archive in errors.
pub(crate) const WHOLE: &str = "the archive";

/// Other ways to pack files: the offset of the signature, the signature, and the name.
const OTHER_PACKAGINGS: [(usize, &[u8], &str); 8] = [
    (0, b"\x1f\x8b", "gzip (tar.gz)"),
    (0, b"7z\xbc\xaf", "7z"),
    (0, b"Rar!", "rar"),
    (0, b"BZh", "bzip2"),
    (0, b"\xfd7zXZ", "xz"),
    (0, b"\x28\xb5\x2f\xfd", "zstd"),
    (0, b"PK\x07\x08", "split zip"),
    (257, b"ustar", "tar"),
];

/// A zip file, a folder or a bare JSON Lines file.
///
/// Names use `/` and Unicode NFC. They omit top folders, and the metadata files of macOS and Windows.
#[derive(Debug)]
pub struct Container {
    path: PathBuf,
    /// Sorted by name.
    entries: Vec<Entry>,
}

#[derive(Debug)]
struct Entry {
    name: String,
    size: u64,
    content: Content,
}

#[derive(Debug)]
enum Content {
    File(Box<Path>),
    Zipped(zip_file::Extent),
}

/// Counts the entries of an archive against the limits.
#[derive(Default)]
struct Budget {
    entries: usize,
    path_bytes: usize,
}

impl Budget {
    fn charge(&mut self, name: &str, size: u64) -> Result<(), ArchiveError> {
        self.entries += 1;
        self.path_bytes += name.len();
        let checks = [
            (WHOLE, self.entries as u64, limits::ARCHIVE_ENTRIES_MAX as u64, "entries"),
            (WHOLE, self.path_bytes as u64, limits::ARCHIVE_PATHS_BYTES_MAX as u64, "bytes of paths"),
            (name, size, limits::ARCHIVE_ENTRY_BYTES_MAX, "bytes"),
        ];
        let exceeded = checks.into_iter().find(|(_, value, limit, _)| value > limit);
        exceeded.map_or(Ok(()), |(entry, _, limit, unit)| Err(ArchiveError::too_large(entry, limit, unit)))
    }
}

impl Container {
    /// Lists the archive at `path`, whose type is recognised by its content.
    pub fn open(path: &Path) -> Result<Self, ArchiveError> {
        let metadata = path.metadata().map_err(|error| with_path(path, &error))?;
        let mut entries = match metadata.file_type() {
            kind if kind.is_dir() => folder::list(path, "")?,
            kind if kind.is_file() => list_file(path, metadata.len())?,
            _ => return Err(ArchiveError::Unknown("it is neither a file nor a folder".into())),
        };
        entries.retain(|entry| !paths::is_system_file(&entry.name));
        entries.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        if let Some(pair) = entries.windows(2).find(|pair| pair[0].name == pair[1].name) {
            return Err(ArchiveError::damaged(WHOLE, format_args!("it contains {} twice", pair[0].name)));
        }
        let top = paths::top_folder(entries.iter().map(|entry| entry.name.as_str()))?.to_owned();
        entries.retain(|entry| entry.name.starts_with(&top));
        for entry in &mut entries {
            entry.name.drain(..top.len());
        }
        Ok(Self { path: path.to_owned(), entries })
    }

    /// The names of all files, sorted.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|entry| entry.name.as_str())
    }

    /// The names that start with `prefix`, sorted.
    pub(crate) fn names_with_prefix<'a>(&'a self, prefix: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let rest = &self.entries[self.entries.partition_point(|entry| entry.name.as_str() < prefix)..];
        rest[..rest.partition_point(|entry| entry.name.starts_with(prefix))].iter().map(|entry| entry.name.as_str())
    }

    /// The position of a file in [`Self::names`].
    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        self.entries.binary_search_by(|entry| entry.name.as_str().cmp(name)).ok()
    }

    /// The unpacked size of a file in bytes, if the archive has it.
    pub fn size(&self, name: &str) -> Option<u64> {
        self.position(name).map(|position| self.entries[position].size)
    }

    /// Opens a file. Reading fails if its size or checksum is wrong; that [`io::Error`] converts to the [`ArchiveError`].
    pub fn read(&mut self, name: &str) -> Result<Box<dyn Read + '_>, ArchiveError> {
        self.open_entry(name)
    }

    /// Like [`Self::read`], but several files can be open at once.
    pub(crate) fn open_entry(&self, name: &str) -> Result<Box<dyn Read>, ArchiveError> {
        let entry = &self.entries[self.position(name).ok_or_else(|| ArchiveError::Missing(name.to_owned()))?];
        Ok(match &entry.content {
            Content::File(path) => Box::new(open_file(path)?.take(entry.size)),
            Content::Zipped(extent) => Box::new(zip_file::EntryReader::open(open_file(&self.path)?, entry, extent)?),
        })
    }
}

fn list_file(path: &Path, size: u64) -> Result<Vec<Entry>, ArchiveError> {
    let (file, mut start) = (open_file(path)?, Vec::new());
    (&file).take(limits::ARCHIVE_SIGNATURE_BYTES).read_to_end(&mut start)?;
    if start.starts_with(zip_file::ENTRY_SIGNATURE) || start.starts_with(zip_file::END_SIGNATURE) {
        return zip_file::list(file, size);
    }
    // The NULs are those of UTF-16.
    if encoding_rs::UTF_8.decode(&start).0.trim_start_matches(['\0', ' ', '\t', '\r', '\n']).starts_with('{') {
        Budget::default().charge(WHOLE, size)?;
        // Mattermost's files are beside it. A folder with `state` is this server's own.
        let data = path.with_file_name("data");
        let is_export = path.extension().is_some_and(|extension| extension == "jsonl")
            && data.symlink_metadata().is_ok_and(|found| found.is_dir())
            && !data.join("state").exists();
        let mut entries = if is_export { folder::list(&data, "data/")? } else { Vec::new() };
        entries.push(Entry { name: BARE_NAME.to_owned(), size, content: Content::File(path.into()) });
        return Ok(entries);
    }
    let has = |offset: usize, signature| start.get(offset..).is_some_and(|rest| rest.starts_with(signature));
    if start.starts_with(b"age-encryption.org/") {
        return Err(ArchiveError::Unsupported("the file is encrypted; run `holdfast hold decrypt` first".into()));
    }
    Err(match OTHER_PACKAGINGS.into_iter().find(|(offset, signature, _)| has(*offset, *signature)) {
        Some((_, _, name)) => ArchiveError::Unsupported(format!(
            "{name} files are not supported; unpack the file, then import the folder or a zip file of it"
        )),
        None if size == 0 => ArchiveError::Unknown("the file is empty".into()),
        None => ArchiveError::Unknown("the file is neither a zip file nor JSON Lines".into()),
    })
}

fn open_file(path: &Path) -> io::Result<File> {
    File::open(path).map_err(|error| with_path(path, &error))
}

fn with_path(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("cannot read {}: {error}", path.display()))
}
