//! Writes an export as a zip64, one part after the other. Only the parts' names and hashes stay in memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};

use zip::write::{SimpleFileOptions, StreamWriter};
use zip::{CompressionMethod, ZipWriter};

use super::{Counts, FORMAT, MANIFEST, Manifest, Missing, Provenance, SCHEMA, SIGNATURE, SigningKey, VERSION, schema};

/// An export that is being written.
pub struct Writer {
    zip: Zip,
    parts: BTreeMap<String, String>,
    open_part: Option<(String, blake3::Hasher)>,
}

fn options(is_compressed: bool) -> SimpleFileOptions {
    let options = SimpleFileOptions::default().large_file(true).unix_permissions(0o600);
    if is_compressed {
        options.compression_method(CompressionMethod::Deflated).compression_level(Some(2))
    } else {
        options.compression_method(CompressionMethod::Stored)
    }
}

enum Zip {
    Plain(Box<ZipWriter<BufWriter<File>>>),
    Encrypted(Box<ZipWriter<StreamWriter<age::stream::StreamWriter<File>>>>),
}

impl Zip {
    /// Attachments are not compressed, because most already are. An encrypted zip states each size after the entry, which some tools
    /// accept only for compressed entries.
    fn start_file(&mut self, name: &str) -> io::Result<()> {
        match self {
            Self::Plain(zip) => zip.start_file(name, options(!name.starts_with("files/")))?,
            Self::Encrypted(zip) => zip.start_file(name, options(true))?,
        }
        Ok(())
    }

    fn write_all(&mut self, bytes: &[u8]) -> io::Result<()> {
        match self {
            Self::Plain(zip) => zip.write_all(bytes),
            Self::Encrypted(zip) => zip.write_all(bytes),
        }
    }

    fn finish(self) -> io::Result<()> {
        match self {
            Self::Plain(zip) => zip.finish()?.flush(),
            Self::Encrypted(zip) => zip.finish()?.into_inner().finish()?.flush(),
        }
    }
}

impl Writer {
    /// Writes into an empty file.
    #[must_use]
    pub fn new(file: File) -> Self {
        Self {
            zip: Zip::Plain(Box::new(ZipWriter::new(BufWriter::new(file)))),
            parts: BTreeMap::new(),
            open_part: None,
        }
    }

    /// Writes into an `age` stream, and ends it.
    #[must_use]
    pub fn encrypted(stream: age::stream::StreamWriter<File>) -> Self {
        Self { zip: Zip::Encrypted(Box::new(ZipWriter::new_stream(stream))), parts: BTreeMap::new(), open_part: None }
    }

    /// Whether a part with this name has been started.
    #[must_use]
    pub fn has_part(&self, name: &str) -> bool {
        self.parts.contains_key(name) || self.open_part.as_ref().is_some_and(|(open, _)| open == name)
    }

    /// Ends the current part and starts another.
    pub fn start_part(&mut self, name: &str) -> io::Result<()> {
        self.end_part();
        self.zip.start_file(name)?;
        self.open_part = Some((name.to_owned(), blake3::Hasher::new()));
        Ok(())
    }

    /// Appends to the current part.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Some((_, hasher)) = &mut self.open_part {
            hasher.update(bytes);
        }
        self.zip.write_all(bytes)
    }

    fn end_part(&mut self) {
        self.parts.extend(self.open_part.take().map(|(name, hasher)| (name, hasher.finalize().to_string())));
    }

    /// Adds the schema and the signed manifest. Returns the manifest's BLAKE3.
    pub fn finish(
        mut self,
        provenance: Provenance,
        counts: Counts,
        missing: Missing,
        key: &SigningKey,
    ) -> io::Result<blake3::Hash> {
        self.start_part(SCHEMA)?;
        self.append(schema::document().as_bytes())?;
        self.end_part();
        let Self { mut zip, parts, .. } = self;
        let manifest = Manifest { format: FORMAT.to_owned(), version: VERSION, provenance, counts, missing, parts };
        let manifest = serde_json::to_vec_pretty(&manifest)?;
        for (name, bytes) in [(MANIFEST, &manifest), (SIGNATURE, &serde_json::to_vec(&key.sign(&manifest))?)] {
            zip.start_file(name)?;
            zip.write_all(bytes)?;
        }
        zip.finish()?;
        Ok(blake3::hash(&manifest))
    }
}
