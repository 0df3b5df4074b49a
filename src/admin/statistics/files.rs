//! The history on disk: for each member a file of minutes and one of hours, in which every record has its place.
//!
//! A header, then the records of 80 bytes each. One is written where it belongs, without a sync: a crash costs some minutes of
//! figures, and never more. What cannot be read is put aside and begun anew. Must never keep a server from starting.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::{FILE_MODE, create_private_dir};
use holdfast_core::failover::Member;

use super::history::{Changed, History};
use super::record::{RECORD_BYTES, Record};
use super::ring::Step;

/// What the files begin with.
const MAGIC: [u8; 8] = *b"HFFIGURE";
/// The version of the format.
const FORMAT: u32 = 1;
/// Magic, format, seconds from one record to the next, places, bytes of a record, a checksum over all of them.
const HEADER_BYTES: usize = 8 + 4 * 5;

/// How the name ends of a file that was put aside; of each there is one.
const ASIDE: &str = "aside";

const STEPS: [Step; 2] = [Step::Minute, Step::Hour];

const fn name(step: Step) -> &'static str {
    match step {
        Step::Minute => "minutes",
        Step::Hour => "hours",
    }
}

/// Whose a file is.
fn member_of(file: &str) -> Option<Member> {
    let (member, of) = file.split_once('-')?;
    STEPS.iter().any(|step| name(*step) == of).then(|| member.parse().ok())?
}

fn header(step: Step) -> [u8; HEADER_BYTES] {
    let numbers = [FORMAT, (step.ms() / 1_000) as u32, step.kept() as u32, RECORD_BYTES as u32];
    let mut header = [0; HEADER_BYTES];
    let (head, sum) = header.split_at_mut(HEADER_BYTES - 4);
    head[..8].copy_from_slice(&MAGIC);
    head[8..].as_chunks_mut::<4>().0.iter_mut().zip(numbers).for_each(|(place, number)| *place = number.to_le_bytes());
    sum.copy_from_slice(&crc32c::crc32c(head).to_le_bytes());
    header
}

/// The files of all members.
pub(super) struct Files {
    dir: PathBuf,
    /// Those that were written to.
    open: BTreeMap<PathBuf, File>,
    /// The last write failed, and the log was told.
    failing: bool,
}

impl Files {
    /// The files in `dir`, which need not be there.
    pub(super) fn new(dir: PathBuf) -> Self {
        Self { dir, open: BTreeMap::new(), failing: false }
    }

    fn path(&self, member: Member, step: Step) -> PathBuf {
        self.dir.join(format!("{member}-{}", name(step)))
    }

    /// What they hold, by member. Blocks.
    pub(super) fn read(&self) -> BTreeMap<Member, History> {
        let names = fs::read_dir(&self.dir).into_iter().flatten().flatten().map(|entry| entry.file_name());
        let members: BTreeSet<Member> = names.filter_map(|name| member_of(name.to_str()?)).collect();
        let of = |member| {
            let [minutes, hours] = STEPS.map(|step| read(&self.path(member, step), step));
            (member, History::new(&minutes, &hours))
        };
        members.into_iter().map(of).collect()
    }

    /// Writes records where they belong. What cannot be written is told once, and is only in memory then. Blocks.
    pub(super) fn write(&mut self, member: Member, changed: &[Changed]) {
        let written = changed.iter().try_for_each(|(step, record)| self.write_one((member, *step), record));
        let failed = written.is_err();
        if let Err(error) = written {
            self.open.clear();
            if !self.failing {
                tracing::warn!(%error, "the history of figures cannot be written; it goes on in memory");
            }
        }
        self.failing = failed;
    }

    fn write_one(&mut self, (member, step): (Member, Step), record: &Record) -> io::Result<()> {
        let path = self.path(member, step);
        if !self.open.contains_key(&path) {
            create_private_dir(&self.dir)?;
            self.open.insert(path.clone(), open(&path, step)?);
        }
        let Some(file) = self.open.get(&path) else { return Ok(()) };
        let place = HEADER_BYTES + step.place(record.at_ms) * RECORD_BYTES;
        file.write_all_at(&record.encode(), place as u64)
    }

    /// Removes what is there of a member.
    pub(super) fn remove(&mut self, member: Member) {
        for step in STEPS {
            let path = self.path(member, step);
            self.open.remove(&path);
            // Left behind it is read at the next start, and goes then.
            drop(fs::remove_file(path));
        }
    }
}

/// Opens a file to write to; a new one gets its header.
fn open(path: &Path, step: Step) -> io::Result<File> {
    let file = OpenOptions::new().write(true).create(true).truncate(false).mode(FILE_MODE).open(path)?;
    if file.metadata()?.len() < HEADER_BYTES as u64 {
        file.write_all_at(&header(step), 0)?;
    }
    Ok(file)
}

/// The records of a file; none when it is not there. One that is damaged or of a newer version is put aside.
fn read(path: &Path, step: Step) -> Vec<Record> {
    match try_read(path, step) {
        Ok(Some(records)) => records,
        Ok(None) => {
            let aside = path.with_extension(ASIDE);
            tracing::warn!(path = %path.display(), aside = %aside.display(),
                "this file of the history of figures is damaged, or of another version: it is put aside, and another one begun");
            if let Err(error) = fs::rename(path, &aside) {
                tracing::warn!(%error, path = %path.display(), "it could not be put aside");
            }
            Vec::new()
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        Err(error) => {
            tracing::warn!(%error, path = %path.display(), "this file of the history of figures cannot be read");
            Vec::new()
        }
    }
}

/// `None`: it does not begin as it must. A damaged record is one that is not there.
fn try_read(path: &Path, step: Step) -> io::Result<Option<Vec<Record>>> {
    let bytes_max = HEADER_BYTES + step.kept() * RECORD_BYTES;
    let mut bytes = Vec::new();
    File::open(path)?.take(bytes_max as u64).read_to_end(&mut bytes)?;
    let Some(records) = bytes.strip_prefix(&header(step)) else { return Ok(None) };
    Ok(Some(records.as_chunks::<RECORD_BYTES>().0.iter().filter_map(Record::decode).collect()))
}

#[cfg(test)]
mod tests {
    use super::super::record::Figure;
    use super::super::ring::MINUTE_MS;
    use super::*;
    use holdfast_base::ops::durable_file::mode_of;

    const NOW: u64 = 1_795_176_000_000;

    fn minutes(count: u64) -> Vec<Record> {
        let record = |number| Record::new(NOW + number * MINUTE_MS, 1).with(Figure::Messages, Some(number));
        (0..count).map(record).collect()
    }

    fn write(dir: &Path, count: u64) {
        let changed = History::new(&[], &[]).add_minutes(&minutes(count));
        Files::new(dir.to_owned()).write(1, &changed);
    }

    fn known(dir: &Path) -> Vec<Record> {
        let all = Files::new(dir.to_owned()).read();
        all.get(&1).map_or_else(Vec::new, |history| history.between(Step::Minute, &(0..u64::MAX)))
    }

    #[test]
    fn what_was_written_is_there_after_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().join("figures");
        assert!(known(&folder).is_empty() && !folder.exists(), "reading makes nothing");
        write(&folder, 100);
        assert_eq!(known(&folder), minutes(100));
        assert_eq!(mode_of(&folder.join("1-minutes")).unwrap(), FILE_MODE);
        write(&folder, 3_000);
        assert_eq!(known(&folder), minutes(3_000)[3_000 - Step::Minute.kept()..]);
        let size = |name: &str| fs::metadata(folder.join(name)).unwrap().len();
        assert!(size("1-minutes") <= 120_000 && size("1-hours") <= 710_000, "they are bounded");
        assert_eq!(header(Step::Minute)[..16], *b"HFFIGURE\x01\0\0\0\x3c\0\0\0");
        let mut files = Files::new(folder.clone());
        files.remove(1);
        assert!(files.read().is_empty());
    }

    #[test]
    fn a_damaged_record_is_missing_and_a_damaged_file_is_put_aside() {
        let dir = tempfile::tempdir().unwrap();
        write(dir.path(), 10);
        let path = dir.path().join("1-minutes");
        let good = fs::read(&path).unwrap();
        let first = HEADER_BYTES + Step::Minute.place(NOW) * RECORD_BYTES;
        let changed = |at: usize| {
            let mut bytes = good.clone();
            bytes[at] ^= 1;
            bytes
        };
        fs::write(&path, changed(first + 9)).unwrap();
        assert_eq!(known(dir.path()), minutes(10)[1..], "a torn write costs one minute");
        fs::write(&path, &good[..good.len() - 7]).unwrap();
        assert_eq!(known(dir.path()), minutes(10)[..9], "and so does a file that ends early");
        // Another format, damage to the header, an empty file, something else.
        for bytes in [changed(8), changed(HEADER_BYTES - 1), Vec::new(), vec![b'x'; 300_000]] {
            fs::write(&path, &bytes).unwrap();
            assert!(known(dir.path()).is_empty());
            assert!(!path.exists() && fs::read(dir.path().join("1-minutes.aside")).unwrap() == bytes);
            write(dir.path(), 2);
            assert_eq!(known(dir.path()), minutes(2), "begun anew");
        }
    }

    #[test]
    fn a_folder_that_cannot_be_written_to_costs_nothing_but_the_history() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("figures"), "in the way").unwrap();
        let mut files = Files::new(dir.path().join("figures"));
        let changed = History::new(&[], &[]).add_minutes(&minutes(1));
        files.write(1, &changed);
        assert!(files.failing && files.read().is_empty());
        fs::remove_file(dir.path().join("figures")).unwrap();
        files.write(1, &changed);
        assert!(!files.failing && files.read().len() == 1, "it goes on by itself");
    }
}
