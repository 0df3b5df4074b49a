//! A place in one segment, from which its frames are read one after the other. Must never hand out a frame whose checksum does not hold,
//! nor one that is not durable.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

use holdfast_core::entry::Digest;
use rustix::io::Errno;

use super::error::LogError;
use super::frame::{FrameHeader, HEADER_BYTES, LogPosition};
use super::scan::good_frame_behind;
use super::segment::{SEGMENT_HEADER_BYTES, SegmentFooter, SegmentMeta, SegmentName, SparsePoint, point_before};
use crate::limits::LOG_READ_AHEAD_BYTES;

/// A place in one segment, with a window of bytes read ahead.
pub(super) struct Cursor {
    file: File,
    meta: SegmentMeta,
    /// Where the next frame begins.
    pub(super) offset: u64,
    window: Vec<u8>,
    window_at: u64,
}

impl Cursor {
    /// At the first frame of a segment.
    pub(super) const fn new(file: File, meta: SegmentMeta) -> Self {
        Self { file, meta, offset: SEGMENT_HEADER_BYTES as u64, window: Vec::new(), window_at: 0 }
    }

    /// The segment.
    pub(super) const fn meta(&self) -> &SegmentMeta {
        &self.meta
    }

    /// Its file.
    pub(super) const fn file(&self) -> &File {
        &self.file
    }

    /// The file, its name, and the place.
    pub(super) fn into_parts(self) -> (File, SegmentName, u64) {
        (self.file, self.meta.name, self.offset)
    }

    /// The sparse point of a sealed segment to look for `index` from. Without a good footer that is the segment's start.
    pub(super) fn sealed_point(&self, index: u64) -> Result<Option<SparsePoint>, LogError> {
        match SegmentFooter::read(&self.file, self.meta.file_bytes, &self.meta.name) {
            Err(LogError::Corrupt { .. }) => Ok(None),
            footer => Ok(footer?.and_then(|footer| point_before(&footer.points, index))),
        }
    }

    pub(super) fn corrupt(&self, expected_index: u64, what: impl Into<String>) -> LogError {
        LogError::corrupt(&self.meta.name.path, self.offset, expected_index, what)
    }

    /// The frame at the cursor, which has to begin with the record `expected`; `None` at the end of the segment.
    pub(super) fn frame(&mut self, expected: u64) -> Result<Option<(FrameHeader, &[u8])>, LogError> {
        let Some(header) = self.peek(expected)? else { return Ok(None) };
        let whole = FrameHeader::parse_whole(self.bytes(header.length, expected)?).map(|_| ());
        whole.map_err(|what| self.corrupt(expected, what))?;
        if header.first_index != expected {
            let what = format!("the frame starts at index {}, expected is {expected}", header.first_index);
            return Err(self.corrupt(expected, what));
        }
        let frame = self.bytes(header.length, expected)?;
        Ok(Some((header, frame)))
    }

    /// The header of the frame at the cursor, `None` at the end of the segment.
    fn peek(&mut self, expected: u64) -> Result<Option<FrameHeader>, LogError> {
        if self.offset >= self.meta.frames_end {
            let last = self.meta.after.index;
            if expected != last + 1 {
                return Err(self.corrupt(expected, format!("the segment ends before index {last}")));
            }
            return Ok(None);
        }
        let header = FrameHeader::parse(self.bytes(HEADER_BYTES, expected)?);
        header.map(Some).map_err(|what| self.corrupt(expected, what))
    }

    /// `count` bytes at the cursor.
    fn bytes(&mut self, count: usize, expected: u64) -> Result<&[u8], LogError> {
        let left = self.meta.frames_end.saturating_sub(self.offset);
        if left < count as u64 {
            return Err(self.corrupt(expected, "a frame goes beyond the end of its segment"));
        }
        let inside =
            self.offset >= self.window_at && self.offset + count as u64 <= self.window_at + self.window.len() as u64;
        if !inside {
            self.window.resize((count.max(LOG_READ_AHEAD_BYTES) as u64).min(left) as usize, 0);
            self.window_at = self.offset;
            let file = &self.file;
            let read = read_around(&mut self.window, self.offset, |bytes, at| file.read_exact_at(bytes, at));
            if let Err(error) = read {
                self.window.clear();
                return Err(LogError::io("read", &self.meta.name.path, error));
            }
        }
        let start = (self.offset - self.window_at) as usize;
        Ok(&self.window[start..start + count])
    }

    /// Goes to the first good frame behind the damage at the cursor, where the record `expected` should be. Gives the position before that
    /// frame; its chain hash is what the damaged frame says, and proves itself or not when the good one is decoded. `None`: nothing
    /// behind the damage is good.
    pub(super) fn pass_damage(&mut self, expected: u64) -> Result<Option<LogPosition>, LogError> {
        let mut rest = vec![0; self.meta.frames_end.saturating_sub(self.offset) as usize];
        let file = &self.file;
        read_around(&mut rest, self.offset, |bytes, at| file.read_exact_at(bytes, at))
            .map_err(|e| LogError::io("read", &self.meta.name.path, e))?;
        let Some((at, header)) = good_frame_behind(&rest, (expected, self.meta.after.index)) else { return Ok(None) };
        self.offset += at as u64;
        let said = rest.get(HEADER_BYTES - size_of::<Digest>()..HEADER_BYTES);
        let chain = said.and_then(|bytes| Digest::try_from(bytes).ok()).unwrap_or_default();
        Ok(Some(LogPosition { index: header.first_index - 1, chain, ..LogPosition::default() }))
    }
}

/// What disks read at once, and lose at once.
const BLOCK_BYTES: usize = 4_096;

/// Whether the disk says that it cannot read this place any more.
pub(super) fn is_bad_block(error: &io::Error) -> bool {
    Errno::from_io_error(error) == Some(Errno::IO)
}

/// Fills `bytes` from `offset` on. Blocks that the disk cannot read any more stay zeros, which no checksum takes for records: so one bad
/// block hides no more than itself.
pub(super) fn read_around(
    bytes: &mut [u8],
    offset: u64,
    read: impl Fn(&mut [u8], u64) -> io::Result<()>,
) -> io::Result<()> {
    match read(bytes, offset) {
        Err(error) if is_bad_block(&error) => {}
        done => return done,
    }
    let (mut rest, mut at) = (bytes, offset);
    while !rest.is_empty() {
        let count = (BLOCK_BYTES - (at % BLOCK_BYTES as u64) as usize).min(rest.len());
        let (block, behind) = rest.split_at_mut(count);
        match read(block, at) {
            Err(error) if is_bad_block(&error) => block.fill(0),
            done => done?,
        }
        (rest, at) = (behind, at + count as u64);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_block_hides_no_more_than_itself() {
        let disk: Vec<u8> = (0..40_000_u32).map(|at| (at % 251) as u8 + 1).collect();
        let bad = 8_192..12_288;
        let read = |bytes: &mut [u8], at: u64| -> io::Result<()> {
            let range = at as usize..at as usize + bytes.len();
            if range.start < bad.end && bad.start < range.end {
                return Err(Errno::IO.into());
            }
            bytes.copy_from_slice(&disk[range]);
            Ok(())
        };
        for from in [0, 1, 5_000, 8_192, 9_000, 12_287, 12_288] {
            let mut bytes = vec![7; 20_000];
            read_around(&mut bytes, from as u64, read).unwrap();
            for (place, byte) in bytes.iter().enumerate() {
                let at = from + place;
                assert_eq!(*byte, if bad.contains(&at) { 0 } else { disk[at] }, "byte {at}, read from {from}");
            }
        }
        let full = |_: &mut [u8], _: u64| -> io::Result<()> { Err(Errno::NOSPC.into()) };
        assert!(read_around(&mut [0; 9], 0, full).is_err(), "any other error is one");
    }
}
