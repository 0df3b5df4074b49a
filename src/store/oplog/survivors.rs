//! Reading a log to its end whatever is damaged in it: for people, and to keep what only this log still has. Must never pass over in
//! silence what is missing, and never hand out a record whose checksum does not hold.

use std::collections::VecDeque;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;

use holdfast_core::entry::{Digest, Entry};

use super::cursor::{is_bad_block, read_around};

use super::damage::Gap;
use super::error::LogError;
use super::frame::{Depth, FrameDecoder, FrameHeader, INDEX_MAX, LogPosition, Tracker, Verified};
use super::recovery::read_header;
use super::scan::{Tail, classify, good_frame_behind, read_segment, used_bytes};
use super::segment::{SEGMENT_HEADER_BYTES, SegmentFooter, SegmentName, list};

/// What is met on the way through a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Met {
    /// A record.
    Record(Entry),
    /// Damage: records that cannot be read any more, or none, when it is beside them.
    Missing(Gap),
}

/// The same with all that is known of a record.
pub(super) enum Step {
    Record(Verified),
    Missing(Gap),
}

/// Everything that can still be read of a log directory from `from` on (or from its first record, if that is later), in order, and between
/// it what cannot. Takes no lock: for `log dump` and for logs that nobody writes. A write that did not finish is left out.
///
/// # Errors
/// [`LogError::Io`]. The records end with an error where a segment is of a newer format, and with [`LogError::NotInLog`] when `from` is
/// more than one beyond the end.
pub fn survivors(dir: &Path, from: u64) -> Result<Survivors, LogError> {
    let mut names = list(dir)?.segments;
    let below = names.partition_point(|name| name.first_index <= from).saturating_sub(1);
    names.drain(..below);
    let first = names.first().map_or(1, |name| name.first_index);
    let decoder = FrameDecoder::new(Depth::Chain).map_err(|e| LogError::io("start decompressor for", dir, e))?;
    Ok(Survivors {
        names: names.into_iter(),
        here: None,
        decoder,
        tracker: Tracker::new(LogPosition { index: first - 1, ..LogPosition::default() }),
        chained: false,
        after_gap: None,
        lost: None,
        is_torn: false,
        ready: VecDeque::new(),
        from,
        first,
    })
}

/// The chain hash after the record with this index, computed from the records. `None`: the record is not there, or is behind damage.
///
/// # Errors
/// As [`survivors`].
pub fn chain_hash_after(dir: &Path, index: u64) -> Result<Option<Digest>, LogError> {
    let mut records = survivors(dir, index)?;
    Ok(match records.next_step()? {
        Some(Step::Record(record)) if record.entry.index == index && records.chained => match records.after_gap {
            Some(end) if index <= end.index => (index == end.index).then_some(end.chain),
            _ => Some(record.chain),
        },
        _ => None,
    })
}

/// The cluster of a log directory, by its first intact segment header.
///
/// # Errors
/// [`LogError::Io`].
pub fn cluster_of(dir: &Path) -> Result<Option<[u8; 16]>, LogError> {
    let header = |name: &SegmentName| read_header(&File::open(&name.path).ok()?, name).ok();
    Ok(list(dir)?.segments.iter().find_map(header).map(|header| header.cluster))
}

/// See [`survivors`].
pub struct Survivors {
    /// The segments that were not opened yet.
    names: std::vec::IntoIter<SegmentName>,
    here: Option<Segment>,
    decoder: FrameDecoder,
    /// The position after the last good record.
    tracker: Tracker,
    /// Its chain hash is known.
    chained: bool,
    /// The end of the latest frame that was read without its predecessor. Of its records, only the last has a known chain hash.
    after_gap: Option<LogPosition>,
    /// The damage that was met since.
    lost: Option<Gap>,
    is_torn: bool,
    ready: VecDeque<Step>,
    from: u64,
    first: u64,
}

/// The segment that is being read.
struct Segment {
    name: SegmentName,
    file: File,
    /// Its bytes, up to its footer.
    bytes: Vec<u8>,
    offset: usize,
    /// The position after its last record, if its footer says so.
    after: Option<LogPosition>,
    /// It is the last one, and may be being written.
    grows: bool,
    /// It was read again since its last good frame: what seems wrong now is wrong.
    again: bool,
}

impl Segment {
    fn gap(&self, first: u64, what: impl Into<String>) -> Gap {
        Gap { path: self.name.path.clone(), offset: self.offset as u64, first, last: first - 1, what: what.into() }
    }
}

impl Survivors {
    /// Whether the log has ended in an unreadable frame. It may be a write that never finished, or damage to the last records.
    #[must_use]
    pub const fn is_torn(&self) -> bool {
        self.is_torn
    }

    /// The next thing that is met; `None` at the end.
    pub(super) fn next_step(&mut self) -> Result<Option<Step>, LogError> {
        loop {
            match self.ready.pop_front() {
                Some(Step::Record(verified)) if verified.entry.index < self.from => {}
                Some(Step::Missing(gap)) if gap.first.max(gap.last) < self.from => {}
                Some(step) => return Ok(Some(step)),
                None if self.go_on()? => {}
                None => return self.end(),
            }
        }
    }

    fn end(&mut self) -> Result<Option<Step>, LogError> {
        let last = self.tracker.at.index;
        if let Some(lost) = self.lost.take() {
            return Ok(Some(Step::Missing(lost)));
        }
        let wanted = std::mem::take(&mut self.from);
        if wanted > last + 1 { Err(LogError::NotInLog { wanted, first: self.first, last }) } else { Ok(None) }
    }

    /// Reads on; false at the end of the last segment.
    fn go_on(&mut self) -> Result<bool, LogError> {
        let Some(mut here) = self.here.take() else { return self.open_next() };
        if self.take_frame(&mut here)? {
            self.here = Some(here);
        } else if let Some(after) = here.after
            && (after.index > self.tracker.at.index || self.lost.is_some())
        {
            let gap = here.gap(self.tracker.at.index + 1, "the sealed segment ends before its last record");
            self.lost.get_or_insert(gap);
            self.tell_missing(after.index);
            (self.tracker, self.chained) = (Tracker::new(after), true);
        }
        Ok(true)
    }

    fn open_next(&mut self) -> Result<bool, LogError> {
        let Some(name) = self.names.next() else { return Ok(false) };
        let file = File::open(&name.path).map_err(|e| LogError::io("open", &name.path, e))?;
        let file_bytes = file.metadata().map_err(|e| LogError::io("stat", &name.path, e))?.len();
        let header = read_header(&file, &name);
        let footer = match SegmentFooter::read(&file, file_bytes, &name) {
            // The frames are read all the same.
            Err(LogError::Corrupt { .. }) => None,
            footer => footer?,
        };
        let mut bytes = read_all(&file, &name)?;
        if let Some(footer) = &footer {
            bytes.truncate(footer.offset as usize);
        }
        let grows = footer.is_none() && self.names.len() == 0;
        let after = footer.map(|footer| footer.after);
        let here = Segment { name, file, bytes, offset: SEGMENT_HEADER_BYTES, after, grows, again: false };
        self.enter(&here, header.map(|header| header.before))?;
        self.here = Some(here);
        Ok(true)
    }

    /// Compares where a segment begins with where the one before it ended.
    fn enter(&mut self, here: &Segment, before: Result<LogPosition, LogError>) -> Result<(), LogError> {
        let (end, start) = (self.tracker.at, here.name.first_index - 1);
        if start > end.index {
            let gap = Gap { offset: 0, ..here.gap(end.index + 1, "the records before this segment are not there") };
            self.lost.get_or_insert(gap);
            self.tell_missing(start);
            (self.tracker, self.chained) = (Tracker::new(LogPosition { index: start, ..end }), false);
        }
        let beside = |what: String| Step::Missing(Gap { offset: 0, ..here.gap(start + 1, what) });
        match before {
            Ok(before) => {
                if self.chained && before.chain != self.tracker.at.chain {
                    let what = "the hash chain does not continue the segment before";
                    self.ready.push_back(beside(what.to_owned()));
                }
                if start == self.tracker.at.index {
                    (self.tracker, self.chained) = (Tracker::new(before), true);
                }
            }
            Err(LogError::Corrupt { what, .. }) => self.ready.push_back(beside(what)),
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Takes the next frame of a segment, or goes to the next good one. Returns false at the end.
    fn take_frame(&mut self, here: &mut Segment) -> Result<bool, LogError> {
        let next = self.tracker.at.index + 1;
        let rest = here.bytes.get(here.offset..).unwrap_or_default();
        let what = match FrameHeader::parse_whole(rest) {
            Ok((header, _)) if header.first_index < next => "a record is there for the second time".to_owned(),
            Ok((header, frame)) => {
                if header.first_index > next && self.lost.is_none() {
                    self.lost = Some(here.gap(next, "records are missing before this place"));
                }
                match self.decode(&header, frame) {
                    Ok(()) => {
                        here.offset += header.length;
                        here.again = false;
                        return Ok(true);
                    }
                    Err(what) => what,
                }
            }
            Err(what) => what.to_owned(),
        };
        if used_bytes(rest) == 0 {
            return Ok(false);
        }
        if here.grows {
            if !matches!(classify(rest, here.offset as u64, next, ""), Tail::Damaged { .. }) {
                self.is_torn = true;
                return Ok(false);
            }
            if !std::mem::replace(&mut here.again, true) {
                // A read can overtake a write half way.
                here.bytes = read_all(&here.file, &here.name)?;
                return Ok(true);
            }
        }
        let behind = good_frame_behind(rest, (next - 1, INDEX_MAX)).map(|(at, _)| at);
        let gap = here.gap(next, what);
        self.lost.get_or_insert(gap);
        here.offset += behind.unwrap_or(rest.len());
        Ok(behind.is_some())
    }

    /// Takes the records of a frame whose checksum holds.
    fn decode(&mut self, header: &FrameHeader, frame: &[u8]) -> Result<(), String> {
        let end = LogPosition { index: header.last_index(), chain: header.chain_after, ..LogPosition::default() };
        if end.index < self.from {
            // Nobody asks for it. Nor for what is missing before it.
            (self.tracker, self.chained, self.lost) = (Tracker::new(end), true, None);
            return Ok(());
        }
        let verified = if self.chained && self.lost.is_none() {
            self.decoder.decode(header, frame, &mut self.tracker)?
        } else {
            let verified = self.decoder.decode_alone(header, frame)?;
            self.tell_missing(header.first_index - 1);
            self.after_gap = Some(end);
            let epoch = verified.last().map_or(0, |last| last.entry.epoch);
            (self.tracker, self.chained) = (Tracker::new(LogPosition { epoch, ..end }), true);
            verified
        };
        self.ready.extend(verified.into_iter().map(Step::Record));
        Ok(())
    }

    /// The damage that was met last has cost the records up to `last`.
    fn tell_missing(&mut self, last: u64) {
        if let Some(gap) = self.lost.take() {
            self.ready.push_back(Step::Missing(Gap { last: last.max(gap.last), ..gap }));
        }
    }
}

impl Iterator for Survivors {
    type Item = Result<Met, LogError>;

    fn next(&mut self) -> Option<Self::Item> {
        let step = self.next_step().transpose()?;
        if step.is_err() {
            // Nothing comes after an error.
            (self.names, self.here, self.from) = (Vec::new().into_iter(), None, 0);
        }
        Some(step.map(|step| match step {
            Step::Record(verified) => Met::Record(verified.entry),
            Step::Missing(gap) => Met::Missing(gap),
        }))
    }
}

/// All bytes of a segment, with zeros where the disk cannot read it any more.
fn read_all(file: &File, name: &SegmentName) -> Result<Vec<u8>, LogError> {
    let io = |e| LogError::io("read segment", &name.path, e);
    match read_segment(file, name) {
        Err(LogError::Io { source, .. }) if is_bad_block(&source) => {
            let mut bytes = vec![0; file.metadata().map_err(io)?.len() as usize];
            read_around(&mut bytes, 0, |part, at| file.read_exact_at(part, at)).map_err(io)?;
            Ok(bytes)
        }
        read => read,
    }
}

/// Records that can be read, without a gap between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Piece {
    /// Index of the first one.
    pub first: u64,
    /// The end of the last one; its clock and chain hash are not known.
    pub end: LogPosition,
}

/// What a damaged log still has from `from` on, as pieces without gaps, and what is missing.
///
/// # Errors
/// As [`survivors`].
pub fn pieces(dir: &Path, from: u64) -> Result<(Vec<Piece>, Vec<Gap>), LogError> {
    let (mut found, mut gaps) = (Vec::<Piece>::new(), Vec::new());
    for met in survivors(dir, from)? {
        match met? {
            Met::Missing(gap) => gaps.push(gap),
            Met::Record(Entry { index, epoch, .. }) => {
                let end = LogPosition { index, epoch, ..LogPosition::default() };
                match found.last_mut().filter(|piece| piece.end.index + 1 == index) {
                    Some(piece) => piece.end = end,
                    None => found.push(Piece { first: index, end }),
                }
            }
        }
    }
    Ok((found, gaps))
}
