//! The limits of this crate, each with its unit and reason.

// ---- the export format ----

/// Bytes of a manifest, which is read whole: three million parts.
pub const EXPORT_MANIFEST_BYTES_MAX: u64 = 512 << 20;

// ---- reading archives ----

/// Files and folders of an archive. The list is kept in memory, at about 100 bytes plus the name for each.
pub const ARCHIVE_ENTRIES_MAX: usize = 5_000_000;
/// Bytes of a path in an archive: the limit of Linux.
pub const ARCHIVE_PATH_BYTES_MAX: usize = 4_096;
/// Bytes of all paths of an archive.
pub const ARCHIVE_PATHS_BYTES_MAX: usize = 512 << 20;
/// Unpacked bytes of one entry: a billion messages.
pub const ARCHIVE_ENTRY_BYTES_MAX: u64 = 1 << 40;
/// How many times its size a zip file may unpack to. Chat history compresses 5 to 30 times, and a zip bomb 1,000 times.
pub const ARCHIVE_EXPANSION_MAX: u64 = 200;
/// Unpacked bytes up to which [`ARCHIVE_EXPANSION_MAX`] does not apply.
pub const ARCHIVE_EXPANSION_FREE_BYTES: u64 = 1 << 30;
/// Bytes at the start of a file from which its type is recognised: one tar header.
pub const ARCHIVE_SIGNATURE_BYTES: u64 = 512;
/// Bytes of a read or write buffer.
pub const ARCHIVE_BUFFER_BYTES: usize = 64 << 10;
