//! Opening what a stopped (or killed) process left: loads and checks all segments, cuts a torn tail. Must never cut anything
//! that could have been acknowledged; what is not clearly a torn tail refuses to open.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;

use holdfast_base::ops::page_cache::sync_and_forget;

use super::check::check_segment;
use super::damage::Gap;
use super::disk::{Disk, is_no_room, sync_dir, write_zeros};
use super::error::LogError;
use super::frame::{Depth, LogPosition};
use super::scan::{Scan, ScanStart, Tail, read_segment, scan, scan_growing};
use super::segment::{
    SEGMENT_HEADER_BYTES, SegmentFooter, SegmentHeader, SegmentMeta, SegmentName, SparsePoint, footer_bytes, list,
};
use super::writer::LogOptions;

/// A write that did not finish and was cut off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutTail {
    /// The segment file.
    pub path: PathBuf,
    /// Offset from which the bytes were cut.
    pub offset: u64,
    /// How many.
    pub bytes: u64,
    /// What was wrong with them.
    pub what: &'static str,
}

/// What opening the log found and did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecoveryReport {
    /// There was no log; an empty one was created.
    pub created: bool,
    /// Segments present, with the one being written.
    pub segments: usize,
    /// Entries of the last segment, each verified.
    pub entries_scanned: u64,
    /// The torn tail that was cut, if there was one.
    pub cut_tail: Option<CutTail>,
    /// The process ended while it sealed the last segment; the segment was opened for writing again.
    pub unfinished_seal: bool,
    /// Segments that were still being prepared and were removed.
    pub temporaries_removed: usize,
    /// Damage that did not keep the log from being opened.
    pub damage: Vec<Gap>,
}

/// All segments of a directory, checked against each other.
#[derive(Debug, Default)]
pub(super) struct Loaded {
    pub(super) segments: Vec<SegmentMeta>,
    /// The scan of the last segment.
    pub(super) last: Option<Scan>,
    /// Damage that does not matter for opening.
    pub(super) damage: Vec<Gap>,
}

/// Loads all segments: headers, footers and their continuity; the last one frame by frame. Reads only. All records up to `known` were
/// durable once, for certain: that some of them are damaged is no reason to refuse.
pub(super) fn load(names: &[SegmentName], cluster: Option<[u8; 16]>, known: u64) -> Result<Loaded, LogError> {
    let mut loaded = Loaded::default();
    let mut cluster = cluster;
    for (position, name) in names.iter().enumerate() {
        let file = File::open(&name.path).map_err(|e| LogError::io("open", &name.path, e))?;
        let header = loaded.header_of(&file, name, cluster)?;
        if *cluster.get_or_insert(header.cluster) != header.cluster {
            return Err(LogError::WrongCluster { path: name.path.clone(), found: header.cluster });
        }
        if let Some(previous) = loaded.segments.last() {
            check_follows(&previous.after, &header.before)
                .map_err(|what| LogError::corrupt(&name.path, 0, name.first_index, what))?;
        }
        let meta = if let Some(next) = names.get(position + 1) {
            loaded.sealed_segment(&file, name, (&header, next))?
        } else {
            loaded.last_segment(&file, name, (&header, known))?
        };
        loaded.segments.push(meta);
    }
    Ok(loaded)
}

impl Loaded {
    /// The header of the next segment. A damaged one says nothing that the segment before it does not say too.
    fn header_of(
        &mut self,
        file: &File,
        name: &SegmentName,
        cluster: Option<[u8; 16]>,
    ) -> Result<SegmentHeader, LogError> {
        let before = self.segments.last().map(|meta| meta.after).filter(|end| end.index + 1 == name.first_index);
        match (read_header(file, name), before, cluster) {
            (Err(LogError::Corrupt { place, what }), Some(before), Some(cluster)) => {
                self.damage.push(Gap::beside((place, what), name.first_index));
                Ok(SegmentHeader::new(cluster, before))
            }
            (header, ..) => header,
        }
    }

    /// A segment behind which there is another one. Without a good footer, that one's header says where it ended.
    fn sealed_segment(
        &mut self,
        file: &File,
        name: &SegmentName,
        (header, next): (&SegmentHeader, &SegmentName),
    ) -> Result<SegmentMeta, LogError> {
        let (place, what) = match load_sealed(file, name, header) {
            Err(LogError::Corrupt { place, what }) => (place, what),
            loaded => return loaded,
        };
        let following = File::open(&next.path).map_err(|e| LogError::io("open", &next.path, e))?;
        let found = scan(&read_segment(file, name)?, ScanStart::of_segment(header.before, Depth::Order))
            .map_err(|e| LogError::io("start decompressor for", &name.path, e))?;
        match read_header(&following, next) {
            Ok(next) if next.before == found.after => {
                self.damage.push(Gap::beside((place, what), name.first_index));
                let file_bytes = file_length(file, name)?;
                let (before, after) = (header.before, found.after);
                let name = name.clone();
                Ok(SegmentMeta { name, before, after, frames_end: found.frames_end, file_bytes, sealed: true })
            }
            _ => Err(LogError::Corrupt { place, what }),
        }
    }
}

pub(super) fn read_header(file: &File, name: &SegmentName) -> Result<SegmentHeader, LogError> {
    let mut bytes = [0; SEGMENT_HEADER_BYTES];
    match file.read_exact_at(&mut bytes, 0) {
        Ok(()) => SegmentHeader::decode(&bytes, &name.path),
        // Too short: let the decoder say so.
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => SegmentHeader::decode(&[], &name.path),
        Err(error) => Err(LogError::io("read header", &name.path, error)),
    }
}

/// Whether a segment that starts after `start` follows one that ended at `end`; if not, why.
pub(super) fn check_follows(end: &LogPosition, start: &LogPosition) -> Result<(), String> {
    if start.index > end.index {
        return Err(format!(
            "the segment with index {} is missing before this one (up to {})",
            end.index + 1,
            start.index
        ));
    }
    if start.index < end.index {
        return Err(format!("the segment before this one already holds indexes up to {}", end.index));
    }
    if start.chain != end.chain {
        return Err("the hash chain does not continue the segment before".to_owned());
    }
    if start != end {
        return Err("epoch or clock do not continue the segment before".to_owned());
    }
    Ok(())
}

fn file_length(file: &File, name: &SegmentName) -> Result<u64, LogError> {
    Ok(file.metadata().map_err(|e| LogError::io("stat", &name.path, e))?.len())
}

fn sealed_meta(name: &SegmentName, header: &SegmentHeader, footer: &SegmentFooter, file_bytes: u64) -> SegmentMeta {
    SegmentMeta {
        name: name.clone(),
        before: header.before,
        after: footer.after,
        frames_end: footer.offset,
        file_bytes,
        sealed: true,
    }
}

fn load_sealed(file: &File, name: &SegmentName, header: &SegmentHeader) -> Result<SegmentMeta, LogError> {
    let file_bytes = file_length(file, name)?;
    let Some(footer) = SegmentFooter::read(file, file_bytes, name)? else {
        let what = "the segment has no footer though a later one exists";
        return Err(LogError::corrupt(&name.path, file_bytes, name.first_index, what));
    };
    Ok(sealed_meta(name, header, &footer, file_bytes))
}

impl Loaded {
    /// The last segment, sealed or not.
    fn last_segment(
        &mut self,
        file: &File,
        name: &SegmentName,
        (header, known): (&SegmentHeader, u64),
    ) -> Result<SegmentMeta, LogError> {
        let file_bytes = file_length(file, name)?;
        let start = ScanStart::of_segment(header.before, Depth::Order);
        // A footer that does not verify is an unfinished seal: the scan tells, and the entries are verified either way.
        let footer = match SegmentFooter::read(file, file_bytes, name) {
            Err(LogError::Corrupt { .. }) => None,
            other => other?,
        };
        if let Some(footer) = footer {
            let meta = sealed_meta(name, header, &footer, file_bytes);
            let bytes = read_segment(file, name)?;
            let frames = bytes.get(..footer.offset as usize).unwrap_or(&bytes);
            let found = scan(frames, start).map_err(|e| LogError::io("start decompressor for", &name.path, e))?;
            if let Err(what) = check_sealed(&found, &footer) {
                let gaps = check_segment(&meta, false, &mut |_| true)?.unwrap_or_default();
                // Without any of these, the footer tells of other records than there are.
                let are_lost = gaps.iter().any(|gap| gap.records() > 0);
                if !are_lost || gaps.iter().any(|gap| gap.last > known) {
                    return Err(LogError::corrupt(&name.path, found.frames_end, found.after.index + 1, what));
                }
                self.damage.extend(gaps);
            }
            self.last = Some(found);
            return Ok(meta);
        }
        let found = self.behind_damage(file, name, (scan_growing(file, name, start)?, known))?;
        let (before, after, frames_end) = (header.before, found.after, found.frames_end);
        self.last = Some(found);
        Ok(SegmentMeta { name: name.clone(), before, after, frames_end, file_bytes, sealed: false })
    }

    /// Goes on with a scan as long as it ends at damage to records that are known to have been durable.
    fn behind_damage(
        &mut self,
        file: &File,
        name: &SegmentName,
        (mut found, known): (Scan, u64),
    ) -> Result<Scan, LogError> {
        while let Tail::Damaged { what, resumes } = &found.tail {
            let (offset, first) = (found.frames_end, found.after.index + 1);
            let behind = found.behind_damage(&read_segment(file, name)?, known);
            let Some(behind) = behind.map_err(|e| LogError::io("start decompressor for", &name.path, e))? else {
                let what = resumes.map_or_else(
                    || what.clone(),
                    |at| format!("{what}; good entries follow at byte {}, index {}", at.offset, at.index),
                );
                return Err(LogError::corrupt(&name.path, offset, first, what));
            };
            let missing = (behind.after.index - found.after.index) - (behind.entries - found.entries);
            let last = found.after.index + missing;
            self.damage.push(Gap { path: name.path.clone(), offset, first, last, what: what.clone() });
            found = behind;
        }
        Ok(found)
    }
}

/// Whether the frames of a sealed segment are what its footer says.
pub(super) fn check_sealed(found: &Scan, footer: &SegmentFooter) -> Result<(), String> {
    match &found.tail {
        Tail::Clean if found.frames_end == footer.offset => {}
        Tail::Clean => return Err("the sealed segment has zeros instead of frames".to_owned()),
        Tail::Damaged { what, .. } => return Err(what.clone()),
        Tail::Torn { what, .. } => return Err((*what).to_owned()),
        Tail::UnfinishedSeal { .. } => return Err("there is a second footer inside the sealed segment".to_owned()),
    }
    if found.entries != footer.entries || found.after != footer.after {
        return Err("the footer's totals do not match the entries".to_owned());
    }
    if found.points != footer.points {
        return Err("the footer's sparse index does not match the frames".to_owned());
    }
    Ok(())
}

/// The segment that is being written.
#[derive(Debug)]
pub(super) struct Active {
    pub(super) file: File,
    pub(super) name: SegmentName,
    /// The position before its first entry.
    pub(super) before: LogPosition,
    /// The position after its last entry.
    pub(super) last: LogPosition,
    /// Where the next frame goes.
    pub(super) frames_end: u64,
    /// Allocated bytes of the file: writing below this cannot meet a full disk.
    pub(super) reserved_bytes: u64,
    /// Up to where the file system knows the file as written, with frames or with zeros.
    pub(super) written_end: u64,
    pub(super) points: Vec<SparsePoint>,
}

impl Active {
    /// How readers see it.
    pub(super) fn meta(&self) -> SegmentMeta {
        SegmentMeta {
            name: self.name.clone(),
            before: self.before,
            after: self.last,
            frames_end: self.frames_end,
            file_bytes: self.reserved_bytes,
            sealed: false,
        }
    }

    /// Bytes that still fit in front of the footer, which must keep its place (with one more point than now).
    pub(super) fn room_bytes(&self) -> u64 {
        self.reserved_bytes.saturating_sub(self.frames_end + footer_bytes(self.points.len() + 1) as u64)
    }
}

/// What the writer starts from.
pub(super) struct Recovered {
    pub(super) sealed: Vec<SegmentMeta>,
    /// The last segment if it is not sealed.
    pub(super) active: Option<Active>,
    pub(super) report: RecoveryReport,
}

/// Brings a log directory into order after a stop of any kind. The caller holds the directory's lock. `known` as for [`load`].
pub(super) fn recover(options: &LogOptions, known: u64, disk: &dyn Disk) -> Result<Recovered, LogError> {
    super::truncate::resume(&options.dir, disk)?;
    let listing = list(&options.dir)?;
    if let Some(SegmentName { path, .. }) = listing.segments.last() {
        // Only records that the disk has may count.
        File::open(path).and_then(|file| sync_and_forget(&file)).map_err(|e| LogError::io("fdatasync", path, e))?;
    }
    // Everything is checked before anything is changed.
    let mut loaded = load(&listing.segments, Some(options.cluster), known)?;
    let damage = std::mem::take(&mut loaded.damage);
    let mut report = RecoveryReport { segments: listing.segments.len(), damage, ..RecoveryReport::default() };
    for path in &listing.temporaries {
        std::fs::remove_file(path).map_err(|e| LogError::io("remove leftover", path, e))?;
        report.temporaries_removed += 1;
    }
    // Also when nothing was removed: a rename may have happened just before the process was killed.
    sync_dir(disk, &options.dir)?;
    let Some(scan) = loaded.last else {
        return Ok(Recovered { sealed: Vec::new(), active: None, report });
    };
    report.entries_scanned = scan.entries;
    let active = match loaded.segments.pop_if(|last| !last.sealed) {
        Some(last) => Some(reopen(last, scan, &mut report)?.reserve(options.segment_bytes, disk)?),
        None => None,
    };
    Ok(Recovered { sealed: loaded.segments, active, report })
}

/// Opens the last segment for writing and cuts what does not belong to it.
fn reopen(meta: SegmentMeta, scan: Scan, report: &mut RecoveryReport) -> Result<Active, LogError> {
    let path = &meta.name.path;
    let file = OpenOptions::new().read(true).write(true).open(path).map_err(|e| LogError::io("open", path, e))?;
    let cut_bytes = match scan.tail {
        Tail::Torn { bytes, what } => {
            report.cut_tail = Some(CutTail { path: path.clone(), offset: scan.frames_end, bytes, what });
            bytes
        }
        Tail::UnfinishedSeal { bytes } => {
            report.unfinished_seal = true;
            bytes
        }
        Tail::Clean | Tail::Damaged { .. } => 0,
    };
    let cut_end = (scan.frames_end + cut_bytes).min(meta.file_bytes);
    write_zeros(&file, scan.frames_end, cut_end).map_err(|e| LogError::io("cut torn tail of", path, e))?;
    file.sync_all().map_err(|e| LogError::io("fsync", path, e))?;
    Ok(Active {
        file,
        before: meta.before,
        last: scan.after,
        frames_end: scan.frames_end,
        reserved_bytes: meta.file_bytes,
        written_end: scan.frames_end,
        points: scan.points,
        name: meta.name,
    })
}

impl Active {
    /// Takes the room for a whole segment if it is not taken yet. A full disk is no reason not to open: the log can be
    /// read, and the writer asks again when it needs room.
    fn reserve(mut self, segment_bytes: u64, disk: &dyn Disk) -> Result<Self, LogError> {
        let length = segment_bytes.max(self.reserved_bytes);
        match disk.reserve(&self.file, length).and_then(|()| self.file.sync_all()) {
            Ok(()) => self.reserved_bytes = length,
            Err(error) if is_no_room(&error) => {}
            Err(error) => return Err(LogError::io("reserve", &self.name.path, error)),
        }
        Ok(self)
    }
}
