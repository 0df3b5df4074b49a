//! Reading the log for damage that nobody has met yet. By checksums alone: that is cheap, and finds what disks do. On demand also by
//! the hash chain, which finds what somebody did. Must never call something damage that is only being written.

use std::fs::File;
use std::path::Path;
use std::time::SystemTime;

use holdfast_base::ops::page_cache;

use super::cursor::{Cursor, is_bad_block};
use super::damage::Gap;
use super::error::LogError;
use super::frame::{Depth, FrameDecoder, FrameHeader, LogPosition, Tracker};
use super::reader::LogReader;
use super::recovery::read_header;
use super::segment::{SegmentFooter, SegmentMeta};
use crate::limits::LOG_DAMAGE_PLACES_MAX;

/// A piece of the log that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passed {
    /// Its bytes.
    pub bytes: u64,
    /// The records in it.
    pub records: u64,
}

/// What a reading of the whole log found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadThrough {
    /// What the disk damaged.
    pub damaged: Vec<Gap>,
    /// Records whose checksums hold and that were written by somebody else all the same: the hash chain or the order is broken there.
    /// The first `LOG_DAMAGE_PLACES_MAX` places.
    pub broken: Vec<Gap>,
}

impl LogReader {
    /// Reads everything that is durable, from the disk and not from the system's memory. What is damaged is told to whoever looks at
    /// [`LogReader::damage`], as soon as it is found. `passed` learns of each piece, and says whether to go on; false when it did not.
    ///
    /// # Errors
    /// [`LogError::Io`], when a file cannot be read at all.
    pub fn read_through(&self, passed: &mut dyn FnMut(Passed) -> bool) -> Result<bool, LogError> {
        Ok(self.walk(None, None, passed)?.is_some())
    }

    /// The same, and follows the hash chain over all records; `None` when `passed` said to stop. A broken chain is told here alone: it is
    /// no work of the disk, and to fill the log anew would wipe the traces.
    ///
    /// # Errors
    /// As [`LogReader::read_through`].
    pub fn verify_through(&self, passed: &mut dyn FnMut(Passed) -> bool) -> Result<Option<ReadThrough>, LogError> {
        let decoder = FrameDecoder::new(Depth::Chain);
        let decoder = decoder.map_err(|e| LogError::io("start decompressor for", Path::new("log"), e))?;
        let mut chain = Chain { decoder, tracker: None, broken: Vec::new() };
        let damaged = self.walk(Some(&mut chain), None, passed)?;
        Ok(damaged.map(|damaged| ReadThrough { damaged, broken: chain.broken }))
    }

    /// As [`LogReader::read_through`], but only the segments whose files were modified at or after `since`.
    ///
    /// # Errors
    /// As [`LogReader::read_through`].
    pub fn read_modified(&self, since: SystemTime, passed: &mut dyn FnMut(Passed) -> bool) -> Result<bool, LogError> {
        Ok(self.walk(None, Some(since), passed)?.is_some())
    }

    fn walk(
        &self,
        mut chain: Option<&mut Chain>,
        since: Option<SystemTime>,
        passed: &mut dyn FnMut(Passed) -> bool,
    ) -> Result<Option<Vec<Gap>>, LogError> {
        let (mut found, mut upto) = (Vec::new(), 0);
        let truncations = self.damage().truncations();
        for meta in self.metas() {
            if meta.name.path.metadata().and_then(|file| file.modified()).is_ok_and(|at| Some(at) < since) {
                continue;
            }
            let Some(gaps) = walk_segment(&meta, true, (chain.as_deref_mut(), &mut *passed))? else { return Ok(None) };
            if self.damage().truncations() != truncations && !gaps.is_empty() {
                return Ok(None);
            }
            self.damage().met(gaps.clone());
            found.extend(gaps);
            upto = meta.after.index;
        }
        if since.is_none() {
            self.damage().read_up_to(upto, &found);
        }
        Ok(Some(found))
    }

    /// Looks now at all that holds the records from `from` on, before something depends on it.
    ///
    /// # Errors
    /// As [`LogReader::read_through`].
    pub fn examine(&self, from: u64) -> Result<(), LogError> {
        for meta in self.metas().into_iter().filter(|meta| meta.after.index >= from) {
            self.damage().met(check_segment(&meta, false, &mut |_| true)?.unwrap_or_default());
        }
        Ok(())
    }
}

/// Everything that is damaged in a segment; `None` when `passed` said to stop. With `from_disk` what the system remembers of the file does
/// not count, as that may be better than what the disk still has.
pub(super) fn check_segment(
    meta: &SegmentMeta,
    from_disk: bool,
    passed: &mut dyn FnMut(Passed) -> bool,
) -> Result<Option<Vec<Gap>>, LogError> {
    walk_segment(meta, from_disk, (None, passed))
}

/// Who follows the hash chain, if somebody does, and who learns how far it is.
type Followers<'a> = (Option<&'a mut Chain>, &'a mut dyn FnMut(Passed) -> bool);

fn walk_segment(
    meta: &SegmentMeta,
    from_disk: bool,
    (mut chain, passed): Followers<'_>,
) -> Result<Option<Vec<Gap>>, LogError> {
    let file = match File::open(&meta.name.path) {
        // Trimmed meanwhile.
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Some(Vec::new())),
        opened => opened.map_err(|e| LogError::io("open", &meta.name.path, e))?,
    };
    if from_disk {
        page_cache::forget(&file);
    }
    let mut gaps = damaged_ends(&file, meta)?;
    let mut cursor = Cursor::new(file, meta.clone());
    let mut next = meta.before.index + 1;
    if let Some(chain) = &mut chain {
        chain.enter(meta);
    }
    loop {
        let offset = cursor.offset;
        let frame = cursor.frame(next).map(|frame| {
            frame.map(|(header, bytes)| {
                if let Some(chain) = &mut chain {
                    chain.follow((&header, bytes), (meta, offset));
                }
                header
            })
        });
        match frame {
            Ok(None) => break,
            Ok(Some(header)) => {
                cursor.offset += header.length as u64;
                next = header.last_index() + 1;
                if !passed(Passed { bytes: header.length as u64, records: header.entries as u64 }) {
                    return Ok(None);
                }
            }
            Err(LogError::Corrupt { place, what }) => {
                if let Some(chain) = &mut chain {
                    chain.tracker = None;
                }
                let behind = cursor.pass_damage(next)?;
                let last = behind.map_or(meta.after.index, |before| before.index);
                gaps.push(Gap { path: place.path, offset: place.offset, first: next, last, what });
                if behind.is_none() {
                    break;
                }
                next = last + 1;
            }
            Err(error) => return Err(error),
        }
    }
    if from_disk {
        page_cache::forget(cursor.file());
    }
    if let Some(chain) = &mut chain {
        chain.leave(meta);
    }
    Ok(Some(gaps))
}

/// Follows the hash chain through the whole log.
struct Chain {
    decoder: FrameDecoder,
    /// Up to where it was followed; `None` behind damage, until a good frame says where the log is.
    tracker: Option<Tracker>,
    broken: Vec<Gap>,
}

impl Chain {
    /// Goes on with the next segment. It has to continue what was read before it; its own header counts only where that is not known.
    fn enter(&mut self, meta: &SegmentMeta) {
        let end = self.tracker.take().map(|tracker| tracker.at).filter(|end| end.index == meta.before.index);
        self.tracker = Some(Tracker::new(end.unwrap_or(meta.before)));
    }

    /// Follows it over a frame whose checksum holds.
    fn follow(&mut self, (header, frame): (&FrameHeader, &[u8]), (meta, offset): (&SegmentMeta, u64)) {
        let fits = self.tracker.as_mut().map(|tracker| self.decoder.decode(header, frame, tracker).map(|_| ()));
        if let Some(Ok(())) = fits {
            return;
        }
        // What follows is held against what this one says, so that one break is told once.
        let at = LogPosition { index: header.last_index(), chain: header.chain_after, ..LogPosition::default() };
        self.tracker = Some(Tracker::new(at));
        if let Some(Err(what)) = fits {
            self.broken((meta, offset), (header.first_index, header.last_index()), what);
        }
    }

    /// Ends a segment. The writer remembers how it ended, whatever its last frame says now.
    fn leave(&mut self, meta: &SegmentMeta) {
        let end = self.tracker.as_ref().map(|tracker| tracker.at).filter(|end| end.index == meta.after.index);
        if end.is_some_and(|end| end.chain != meta.after.chain) {
            let what = "the segment ends with other records than were written".to_owned();
            self.broken((meta, meta.frames_end), (meta.after.index + 1, meta.after.index), what);
        }
    }

    fn broken(&mut self, (meta, offset): (&SegmentMeta, u64), (first, last): (u64, u64), what: String) {
        if self.broken.len() < LOG_DAMAGE_PLACES_MAX {
            self.broken.push(Gap { path: meta.name.path.clone(), offset, first, last, what });
        }
    }
}

/// Damage to what stands around the frames: no record is missing, but a start of the server needs it.
fn damaged_ends(file: &File, meta: &SegmentMeta) -> Result<Vec<Gap>, LogError> {
    let name = &meta.name;
    let mut looks = vec![read_header(file, name).map(|_| ())];
    if meta.sealed {
        let lost =
            || LogError::corrupt(&name.path, meta.frames_end, name.first_index, "the segment has no footer any more");
        looks.push(
            SegmentFooter::read(file, meta.file_bytes, name).and_then(|found| found.map(|_| ()).ok_or_else(lost)),
        );
    }
    let mut gaps = Vec::new();
    for look in looks {
        match look {
            Ok(()) => {}
            Err(LogError::Corrupt { place, what }) => gaps.push(Gap::beside((place, what), name.first_index)),
            Err(error) if matches!(&error, LogError::Io { source, .. } if !is_bad_block(source)) => return Err(error),
            // A block that is gone, or a format that it did not have when the log was opened.
            Err(error) => {
                let (path, first) = (name.path.clone(), name.first_index);
                gaps.push(Gap { path, offset: 0, first, last: first - 1, what: error.to_string() });
            }
        }
    }
    Ok(gaps)
}
