//! Truncating an open log in place, for a Raft follower whose last records were never committed. Must never remove a record at or
//! below the cut: an intent file makes the steps repeatable, and recovery repeats them before it reads the log.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::Path;

use bytes::{Buf as _, BufMut as _};

use super::cut::split_frame;
use super::disk::{Disk, is_no_room, no_room, remove_durably, rename_durably, write_zeros};
use super::error::LogError;
use super::frame::{Depth, FrameHeader, Tracker};
use super::recovery::Active;
use super::scan::{ScanStart, add_point, read_segment, scan};
use super::segment::{SEGMENT_HEADER_BYTES, SegmentMeta, SegmentName, list};

const INTENT_FILE: &str = "truncate.intent";
/// Three offsets and the checksum.
const INTENT_FIXED_BYTES: usize = 28;

/// A truncation that is decided. On disk: the three numbers, the frame, and the CRC32C of both.
pub(super) struct Intent {
    /// The first index of the segment that becomes the last.
    segment: u64,
    /// Where the first frame that changes begins.
    offset: u64,
    /// Up to where the segment is overwritten with zeros.
    end: u64,
    /// The records that stay of the frame that is cut through; empty if the cut lies between two frames.
    frame: Vec<u8>,
}

/// Works out how to cut this segment after `index`, and how it is then. Changes nothing.
pub(super) fn plan(meta: &SegmentMeta, index: u64) -> Result<(Intent, Active), LogError> {
    let path = &meta.name.path;
    let file = OpenOptions::new().read(true).write(true).open(path).map_err(|e| LogError::io("open", path, e))?;
    let bytes = read_segment(&file, &meta.name)?;
    let corrupt = |offset: usize, what: &str| LogError::corrupt(path, offset as u64, index, what);
    let (mut offset, mut reached, mut split) = (SEGMENT_HEADER_BYTES, meta.before.index, None);
    while reached < index && split.is_none() {
        let rest = bytes.get(offset..).unwrap_or_default();
        let (header, frame) = FrameHeader::parse_whole(rest).map_err(|what| corrupt(offset, what))?;
        if header.last_index() > index {
            split = Some((header, frame));
        } else {
            (offset, reached) = (offset + header.length, header.last_index());
        }
    }
    let start = ScanStart::of_segment(meta.before, Depth::Order);
    let kept = scan(&bytes[..offset], start).map_err(|e| LogError::io("start decompressor for", path, e))?;
    if kept.after.index != reached {
        return Err(corrupt(kept.frames_end as usize, "the records before the cut are out of order"));
    }
    let (mut tracker, mut points, mut frame) = (Tracker::new(kept.after), kept.points, Vec::new());
    if let Some((header, whole)) = split {
        add_point(&mut points, offset as u64, &kept.after);
        frame = split_frame((&header, whole), index, &mut tracker).map_err(|what| corrupt(offset, &what))?.to_vec();
    }
    let (offset, end) = (offset as u64, if meta.sealed { meta.file_bytes } else { meta.frames_end });
    let frames_end = offset + frame.len() as u64;
    let active = Active {
        file,
        name: meta.name.clone(),
        before: meta.before,
        last: tracker.at,
        frames_end,
        reserved_bytes: meta.file_bytes.max(frames_end),
        written_end: end.max(frames_end),
        points,
    };
    Ok((Intent { segment: meta.name.first_index, offset, end, frame }, active))
}

impl Intent {
    /// Makes it durable. On a full disk nothing has changed.
    pub(super) fn record(&self, dir: &Path, disk: &dyn Disk) -> Result<(), LogError> {
        let mut bytes = Vec::with_capacity(INTENT_FIXED_BYTES + self.frame.len());
        [self.segment, self.offset, self.end].into_iter().for_each(|number| bytes.put_u64_le(number));
        bytes.extend_from_slice(&self.frame);
        bytes.put_u32_le(crc32c::crc32c(&bytes));
        let (path, temporary) = (dir.join(INTENT_FILE), dir.join(INTENT_FILE).with_extension("new"));
        let written = File::create(&temporary)
            .and_then(|file| disk.write_at(&file, &bytes, 0).and_then(|()| disk.sync_data(&file)));
        match written {
            Ok(()) => rename_durably(disk, &temporary, &path),
            Err(e) if is_no_room(&e) => Err(no_room(&SegmentName::new(dir, self.segment), bytes.len() as u64)),
            Err(e) => Err(LogError::io("write", &temporary, e)),
        }
    }

    /// Does it, and removes its file.
    pub(super) fn carry_out(&self, dir: &Path, disk: &dyn Disk) -> Result<(), LogError> {
        for later in list(dir)?.segments.iter().rev().filter(|name| name.first_index > self.segment) {
            remove_durably(disk, &later.path)?;
        }
        let path = SegmentName::new(dir, self.segment).path;
        let overwrite = || {
            let file = OpenOptions::new().write(true).open(&path)?;
            write_zeros(&file, self.offset + self.frame.len() as u64, self.end)?;
            disk.write_at(&file, &self.frame, self.offset)?;
            disk.sync_data(&file)
        };
        overwrite().map_err(|e| LogError::io("truncate", &path, e))?;
        remove_durably(disk, &dir.join(INTENT_FILE))
    }
}

/// Completes a truncation that a crash has interrupted.
pub(super) fn resume(dir: &Path, disk: &dyn Disk) -> Result<(), LogError> {
    let path = dir.join(INTENT_FILE);
    let bytes = match std::fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        read => read.map_err(|e| LogError::io("read", &path, e))?,
    };
    let checked = bytes.split_last_chunk().filter(|(body, sum)| crc32c::crc32c(body) == u32::from_le_bytes(**sum));
    let Some((mut body, _)) = checked.filter(|_| bytes.len() >= INTENT_FIXED_BYTES) else {
        return Err(LogError::corrupt(&path, 0, 0, "the record of an interrupted truncation is damaged"));
    };
    let (segment, offset, end) = (body.get_u64_le(), body.get_u64_le(), body.get_u64_le());
    Intent { segment, offset, end, frame: body.to_vec() }.carry_out(dir, disk)
}
