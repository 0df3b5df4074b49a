//! The bounds of files.

/// Files of one message: a page of photos, not a folder.
pub const FILES_PER_MESSAGE_MAX: usize = 20;
/// Bytes of one file, as long as nobody says otherwise.
pub const FILE_BYTES_DEFAULT: u64 = 1 << 30;
/// Bytes of a file's name: what file systems take.
pub const FILE_NAME_BYTES_MAX: usize = 255;
/// Bytes of a media type; the longest that is registered has 84.
pub const MEDIA_TYPE_BYTES_MAX: usize = 127;
/// Bytes of what stands for a picture until it has arrived.
pub const PLACEHOLDER_BYTES_MAX: usize = 64;
/// Uploads of one person that are not complete yet.
pub const UPLOADS_PER_USER_MAX: usize = 100;
/// Pieces of an upload that wait for the disk: 1 MiB in memory, whatever the file has.
pub const UPLOAD_PIECES_MAX: usize = 4;
/// How long a piece of an upload is gathered before what there is of it is written, in milliseconds: a break loses no more.
pub const UPLOAD_GATHER_MS: u64 = 20;
/// Uploads whose hash goes on in memory (2 KiB each); others are read again at their end.
pub const UPLOAD_HASHERS_MAX: usize = 1_000;
/// After so many hours without a byte an upload is forgotten: a weekend, and the day after.
pub const UPLOAD_IDLE_HOURS: u64 = 72;
/// For so many hours a complete upload can be sent, and be sent again after a lost answer.
pub const UPLOAD_DONE_HOURS: u64 = 24;
/// For so many hours a content stays that nothing refers to: longer than an upload can still be sent.
pub const FILE_KEEP_HOURS: u64 = 25;
/// Between two looks for contents that nothing refers to.
pub const FILE_SWEEP_SECONDS: u64 = 3_600;
/// People, and channels, whose files take the most and are named: whoever looks for room finds it among these.
pub const FILE_USAGE_SHOWN_MAX: usize = 50;
/// How long a virus scanner may take for one file; clamd itself gives up after two minutes.
pub const SCAN_SECONDS_MAX: u64 = 300;
/// Bytes of its answer: one line.
pub const SCAN_ANSWER_BYTES_MAX: u64 = 4_096;
/// Files with a virus that administrators are shown; the log has all.
pub const SCAN_CAUGHT_MAX: usize = 20;
/// For so long they are shown such a file.
pub const SCAN_CAUGHT_SHOWN_MS: u64 = 3 * 24 * 3_600_000;
/// Contents that are looked at in one go.
pub const FILE_SWEEP_PAGE: usize = 4_096;
/// How long a standby may take for the files of one message.
pub const FILE_TAKE_SECONDS_MAX: u64 = 600;
/// How long one part of an upload may take: an hour, at 300 KB/s a file of the largest size.
pub const UPLOAD_SECONDS_MAX: u64 = 3_600;
/// Bytes that are read from the disk at once for somebody who downloads, and written for somebody who uploads.
pub const FILE_PIECE_BYTES: usize = 256 << 10;
/// Such pieces that wait for a slow reader: 1 MiB in memory, whatever the file has.
pub const FILE_READ_AHEAD: usize = 4;
/// Contents of which is remembered that they are whole (50 bytes each), so that they are read once and not for each part.
pub const BLOBS_CHECKED_MAX: usize = 100_000;
/// Files that are looked into at once: each takes up to 256 MiB and a core, if nobody else wants it.
pub const MEDIA_AT_ONCE: usize = 2;

/// Uploads of one user that were not sent yet, complete or not.
pub const UPLOADS_UNSENT_MAX: usize = 200;
/// Messages and pictures that one command removes files from.
pub const FILE_PLACES_REMOVED_MAX: usize = 500;
/// Files in the admin's list of the largest ones, in that of the missing ones, and in one removal.
pub const STORED_FILES_LISTED_MAX: usize = 100;
/// Newly referenced contents that wait for the comparison with the other node (40 bytes each). Beyond that, everything is compared again.
pub const NEW_CONTENTS_MAX: usize = 65_536;
/// Contents that failed to open and wait for the file check.
pub const BLOB_SUSPECTS_MAX: usize = 10_000;
/// Between two rounds of the file check.
pub const FILE_CHECK_SECONDS: u64 = 3_600;
/// A round reads one of this many slices of the contents, so each file is read once a week. Prime, so that a server that is off every night
/// skips other slices each week.
pub const FILE_CHECK_SLICES: u64 = 167;
/// Bytes a second that a round reads at most. A check that an admin starts is only held back for the chat.
pub const FILE_CHECK_BYTES_PER_SECOND: u64 = 20 << 20;
/// Between two attempts to fetch missing files from the backups.
pub const FILE_REPAIR_SECONDS: u64 = 300;
/// Between two complete comparisons of the files of a pair.
pub const FILE_COMPARE_SECONDS: u64 = 300;
/// How long a switchover or a removal waits for the files of a pair before it is refused, in milliseconds.
pub const FILE_COMPARE_WAIT_MS: u64 = 2_000;
