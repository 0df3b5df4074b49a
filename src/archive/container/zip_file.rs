//! Lists and unpacks a zip file. `zip::ZipArchive` would hide duplicate names and keep far more memory per entry.

use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read, Seek, SeekFrom};

use flate2::CrcReader;
use flate2::bufread::DeflateDecoder;
use zip::CompressionMethod;
use zip::read::{Config, ZipFileEntry};
use zip::result::ZipError;
use zip::unstable::read::ZipIterable;

use super::{Budget, Content, Entry, WHOLE, paths};
use crate::{ArchiveError, limits};

pub(super) const ENTRY_SIGNATURE: &[u8] = b"PK\x03\x04";
pub(super) const END_SIGNATURE: &[u8] = b"PK\x05\x06";
/// The fixed part of a local header. It ends with the lengths of the name and of the extra field (APPNOTE 4.3.7).
const LOCAL_HEADER_BYTES: usize = 30;
/// The name is UTF-8 (APPNOTE 4.4.4).
const UTF8_FLAG: u16 = 1 << 11;

/// Where and how an entry is stored.
#[derive(Debug)]
pub(super) struct Extent {
    header_offset: u64,
    packed_bytes: u64,
    crc: u32,
    is_deflated: bool,
}

pub(super) fn list(file: File, file_bytes: u64) -> Result<Vec<Entry>, ArchiveError> {
    let mut zip = ZipIterable::try_new(BufReader::new(file), Config::default()).map_err(|error| match error {
        // The directory is at the end of the file.
        ZipError::InvalidArchive(_) => ArchiveError::Truncated(WHOLE.into()),
        other => convert_error(other),
    })?;
    let has_gbk =
        zip.files().map_err(convert_error)?.map_while(Result::ok).any(|entry| paths::is_gbk(entry.name_raw()));
    let (mut entries, mut budget) = (Vec::new(), Budget::default());
    let (mut packed_bytes, mut first_offset) = (0_u64, u64::MAX);
    for entry in zip.files().map_err(convert_error)? {
        let entry = entry.map_err(convert_error)?;
        let written = decode_name(&entry, has_gbk)?;
        let name = paths::normalize(&written)?;
        budget.charge(&name, entry.size())?;
        packed_bytes = packed_bytes.saturating_add(entry.compressed_size());
        first_offset = first_offset.min(entry.header_start());
        if entry.is_symlink() {
            return Err(paths::link_error(name));
        }
        if !written.ends_with(['/', '\\']) && !name.is_empty() {
            entries.push(Entry { content: Content::Zipped(extent(&entry, &name)?), name, size: entry.size() });
        }
    }
    // A truncated archive can end with the directory of an attached zip file.
    if !entries.is_empty() && first_offset > 0 {
        return Err(ArchiveError::Truncated(WHOLE.into()));
    }
    if packed_bytes > file_bytes {
        return Err(ArchiveError::damaged(WHOLE, "its entries overlap"));
    }
    let bytes_max = file_bytes.saturating_mul(limits::ARCHIVE_EXPANSION_MAX).max(limits::ARCHIVE_EXPANSION_FREE_BYTES);
    match entries.iter().max_by_key(|entry| entry.size) {
        Some(largest) if entries.iter().map(|entry| entry.size).sum::<u64>() > bytes_max => {
            let entry = format_args!("{WHOLE}, whose largest entry is {},", largest.name);
            Err(ArchiveError::too_large(entry, bytes_max, "unpacked bytes for a zip file of its size"))
        }
        _ => Ok(entries),
    }
}

fn decode_name(entry: &ZipFileEntry<'_>, has_gbk: bool) -> Result<String, ArchiveError> {
    let utf8 = str::from_utf8(entry.name_raw()).ok();
    // Some GBK characters are valid two-byte sequences of UTF-8.
    let is_utf8 =
        utf8.is_some_and(|name| entry.flags().as_u16() & UTF8_FLAG != 0 || name.contains(|c: char| c.len_utf8() > 2));
    let gbk = (has_gbk && !is_utf8).then(|| paths::decode_gbk(entry.name_raw())).flatten();
    match gbk.or_else(|| utf8.map(str::to_owned)) {
        Some(name) => Ok(name),
        None => entry.name().map(Into::into).map_err(convert_error),
    }
}

fn extent(entry: &ZipFileEntry<'_>, name: &str) -> Result<Extent, ArchiveError> {
    if entry.encrypted() {
        return Err(ArchiveError::Encrypted(name.to_owned()));
    }
    let method = entry.compression();
    let is_deflated = method == CompressionMethod::DEFLATE;
    if !is_deflated && method != CompressionMethod::STORE {
        let method = if method == CompressionMethod::DEFLATE64 { "Deflate64" } else { "a method other than Deflate" };
        return Err(ArchiveError::Unsupported(format!(
            "{name} is compressed with {method}; import the original export or the unpacked folder, or zip it with Deflate"
        )));
    }
    Ok(Extent {
        header_offset: entry.header_start(),
        packed_bytes: entry.compressed_size(),
        crc: entry.crc32(),
        is_deflated,
    })
}

fn convert_error(error: ZipError) -> ArchiveError {
    match error {
        ZipError::Io(error) => read_error(WHOLE, error),
        ZipError::UnsupportedArchive(cause) => ArchiveError::Unsupported(format!("unsupported zip file: {cause}")),
        other => ArchiveError::damaged(WHOLE, other),
    }
}

fn read_error(name: &str, error: io::Error) -> ArchiveError {
    match error.kind() {
        ErrorKind::UnexpectedEof => ArchiveError::Truncated(name.to_owned()),
        ErrorKind::InvalidInput | ErrorKind::InvalidData => ArchiveError::damaged(name, error),
        _ => ArchiveError::Io(error),
    }
}

/// Unpacks an entry, and checks its size and CRC.
pub(super) struct EntryReader {
    name: String,
    content: CrcReader<Box<dyn Read>>,
    bytes_left: u64,
    crc: u32,
}

impl EntryReader {
    pub(super) fn open(mut file: File, entry: &Entry, extent: &Extent) -> Result<Self, ArchiveError> {
        let mut header = [0; LOCAL_HEADER_BYTES];
        file.seek(SeekFrom::Start(extent.header_offset))
            .and_then(|_| file.read_exact(&mut header))
            .map_err(|error| read_error(&entry.name, error))?;
        if !header.starts_with(ENTRY_SIGNATURE) {
            return Err(ArchiveError::damaged(&entry.name, "its header is missing"));
        }
        let [.., name_low, name_high, extra_low, extra_high] = header;
        let lengths = [[name_low, name_high], [extra_low, extra_high]].map(u16::from_le_bytes).map(i64::from);
        file.seek_relative(lengths.iter().sum())?;
        let packed = file.take(extent.packed_bytes);
        let content: Box<dyn Read> = if extent.is_deflated && extent.packed_bytes > 0 {
            Box::new(DeflateDecoder::new(BufReader::with_capacity(limits::ARCHIVE_BUFFER_BYTES, packed)))
        } else {
            Box::new(packed)
        };
        Ok(Self { name: entry.name.clone(), content: CrcReader::new(content), bytes_left: entry.size, crc: extent.crc })
    }
}

impl Read for EntryReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if buffer.is_empty() {
            return Ok(0);
        }
        let count = self.content.read(buffer).map_err(|error| io::Error::other(read_error(&self.name, error)))?;
        let cause = match self.bytes_left.checked_sub(count as u64) {
            None => "it unpacks to more than its stated size",
            Some(1..) if count == 0 => "it unpacks to less than its stated size",
            Some(0) if self.content.crc().sum() != self.crc => "its checksum is wrong",
            Some(left) => {
                self.bytes_left = left;
                return Ok(count);
            }
        };
        Err(io::Error::other(ArchiveError::damaged(&self.name, cause)))
    }
}
