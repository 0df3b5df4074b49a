//! Reading on behind damage: whatever rots, everything else can still be read, and what is missing is named.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use proptest::prelude::*;
use proptest::sample::Index;

use super::frame::FrameHeader;
use super::ship::{batches, build, check_copy};
use super::*;

/// A frame on disk.
#[derive(Clone, Debug)]
struct Stored {
    path: PathBuf,
    offset: u64,
    length: u64,
    records: RangeInclusive<u64>,
}

/// All frames of a log, in order.
fn frames(dir: &Path) -> Vec<Stored> {
    let mut found = Vec::new();
    for path in files(dir) {
        let (bytes, mut at) = (std::fs::read(&path).unwrap(), segment::SEGMENT_HEADER_BYTES);
        while let Ok((header, frame)) = FrameHeader::parse_whole(&bytes[at..]) {
            let (offset, length) = (at as u64, frame.len() as u64);
            let records = header.first_index..=header.last_index();
            found.push(Stored { path: path.clone(), offset, length, records });
            at += frame.len();
        }
    }
    found
}

/// Flips a byte in some frames, but not in the last one, which would look like a write that did not finish. Returns their numbers.
fn rot(frames: &[Stored], places: &[(Index, Index)]) -> BTreeMap<usize, u64> {
    let victims: BTreeMap<usize, u64> = places
        .iter()
        .map(|(frame, byte)| (frame.index(frames.len() - 1), *byte))
        .map(|(number, byte)| (number, byte.index(frames[number].length as usize) as u64))
        .collect();
    for (number, byte) in &victims {
        flip(&frames[*number].path, frames[*number].offset + byte);
    }
    victims
}

/// What can still be read, and the indexes of what is said to be missing.
fn survived(dir: &Path, from: u64) -> (Vec<Entry>, Vec<u64>) {
    let (mut records, mut missing) = (Vec::new(), Vec::new());
    for met in survivors(dir, from).unwrap() {
        match met.unwrap() {
            Met::Record(entry) => records.push(entry),
            Met::Missing(gap) => missing.extend(gap.first..=gap.last),
        }
    }
    (records, missing)
}

/// Everything that pieces of this log say when they were archived and read back.
fn archived(dir: &Path) -> Vec<Entry> {
    let (pieces, _) = pieces(dir, 1).unwrap();
    let mut all = Vec::new();
    for piece in pieces {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        let header = archive_piece(dir, (CLUSTER, &piece), file.as_file_mut()).unwrap();
        assert_eq!((header.fork, header.last), (piece.first, piece.end.index));
        all.extend(read_archive(file.path()).unwrap().map(Result::unwrap));
    }
    all
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    #[test]
    fn all_that_is_good_is_read_and_the_rest_is_named(
        batches in batches(40),
        places in prop::collection::vec((any::<Index>(), any::<Index>()), 1..4),
        from in any::<Index>(),
    ) {
        let dir = tempfile::tempdir().unwrap();
        let (reader, all) = build(dir.path(), &batches);
        let frames = frames(dir.path());
        prop_assume!(frames.len() > 1);
        let victims = rot(&frames, &places);
        let lost: Vec<u64> = victims.keys().flat_map(|number| frames[*number].records.clone()).collect();
        let good: Vec<Entry> = all.iter().filter(|entry| !lost.contains(&entry.index)).cloned().collect();

        prop_assert_eq!(survived(dir.path(), 1), (good.clone(), lost.clone()));
        prop_assert_eq!(archived(dir.path()), good.clone());
        let from = from.index(all.len()) as u64 + 1;
        let (some, missing) = survived(dir.path(), from);
        prop_assert_eq!(&some[..], &good[good.partition_point(|entry| entry.index < from)..]);
        prop_assert!(missing.iter().all(|index| lost.contains(index)));
        prop_assert!(lost.iter().all(|index| *index < from || missing.contains(index)));

        // Who must be able to prove each record reads them too, but for one frame behind the damage at most. Nothing is ever wrong.
        let positions = positions(&all);
        for (number, frame) in frames.iter().enumerate() {
            for index in frame.records.clone() {
                match reader.position_at(index) {
                    Ok(at) => prop_assert_eq!((at.epoch, at.chain), {
                        let right = positions[index as usize];
                        (right.epoch, right.chain)
                    }),
                    Err(error) => {
                        prop_assert_eq!(error.code(), "log_corrupt");
                        let near = victims.contains_key(&number) || number > 0 && victims.contains_key(&(number - 1));
                        prop_assert!(near, "record {} in frame {}: {}", index, number, error);
                    }
                }
            }
        }
        prop_assert!(reader.read_through(&mut |_| true).unwrap());
        let found = reader.damage().known().unwrap();
        prop_assert_eq!(found.gaps.iter().flat_map(|gap| gap.first..=gap.last).collect::<Vec<_>>(), lost.clone());
        prop_assert_eq!(reader.whole_from(), lost.last().unwrap() + 1);
        check_copy((&reader, &all), reader.whole_from(), (1_000, 2));
    }
}

#[test]
fn reading_through_finds_rot_anywhere_and_forgets_what_was_mended() {
    let dir = tempfile::tempdir().unwrap();
    fill(dir.path(), 40);
    let (writer, _) = open(dir.path());
    let reader = writer.reader();
    for segment in writer.segments() {
        for offset in (0..segment.bytes).step_by(211).chain([9, segment.bytes - 1]) {
            flip(&segment.path, offset);
            assert!(reader.read_through(&mut |_| true).unwrap());
            let found = reader.damage().known().unwrap_or_else(|| panic!("byte {offset} is not found"));
            assert_eq!((found.gaps.len(), &found.gaps[0].path), (1, &segment.path), "byte {offset}: {found}");
            flip(&segment.path, offset);
        }
    }
    assert!(!reader.read_through(&mut |_| false).unwrap(), "somebody wants it to stop");
    assert!(reader.damage().known().is_some());
    assert!(reader.read_through(&mut |_| true).unwrap());
    assert_eq!(reader.damage().known(), None);
}

#[test]
fn whoever_meets_damage_tells_it() {
    let dir = tempfile::tempdir().unwrap();
    let all = fill(dir.path(), 40);
    let (writer, _) = open(dir.path());
    let frames = frames(dir.path());
    let victim = &frames[5];
    flip(&victim.path, victim.offset + 60);
    let reader = writer.reader();
    let read: Vec<Entry> = reader.read_from(1).unwrap().map_while(Result::ok).collect();
    assert_eq!(read, all[..*victim.records.start() as usize - 1]);
    let found = reader.damage().known().unwrap();
    assert_eq!((found.gaps[0].first..=found.gaps[0].last, found.records()), (victim.records.clone(), 3));
    assert_eq!(found.gaps[0].offset, victim.offset);
}

/// A log of one segment with two records in each of eight writes, of which the third, fourth and sixth are damaged.
fn damaged_while_open(dir: &Path) -> (LogPosition, Vec<Stored>) {
    let (mut writer, _) = open(dir);
    for number in 0..8 {
        writer.append(&entries(number * 2 + 1..=number * 2 + 2, 60)).unwrap();
    }
    assert_eq!(writer.segments().len(), 1);
    let end = writer.position();
    drop(writer);
    let frames = frames(dir);
    for number in [2, 3, 5] {
        flip(&frames[number].path, frames[number].offset + 70);
    }
    (end, frames)
}

#[test]
fn a_log_is_opened_behind_damage_when_all_that_is_missing_was_durable_for_certain() {
    let dir = tempfile::tempdir().unwrap();
    let (end, frames) = damaged_while_open(dir.path());
    for known in [0, 4, 8, 11] {
        let error = LogWriter::open_behind_damage(options(dir.path()), known).err().unwrap();
        assert_eq!(error.code(), "log_corrupt", "{known}");
    }
    open_err(dir.path());
    let (mut writer, report) = LogWriter::open_behind_damage(options(dir.path()), 12).unwrap();
    let gaps: Vec<_> = report.damage.iter().map(|gap| (gap.first..=gap.last, gap.offset)).collect();
    assert_eq!(gaps, [(5..=8, frames[2].offset), (11..=12, frames[5].offset)]);
    assert_eq!((writer.position(), writer.reader().whole_from()), (end, 13));
    assert_eq!(writer.reader().damage().known().unwrap().gaps, report.damage);

    // It goes on as ever, through a start and into the next segments.
    let more = entries(17..=80, 200);
    writer.append(&more[..2]).unwrap();
    drop(writer);
    let (mut writer, _) = LogWriter::open_behind_damage(options(dir.path()), 12).unwrap();
    for batch in more[2..].chunks(2) {
        writer.append(batch).unwrap();
    }
    assert!(writer.segments().len() > 1);
    let last: Vec<Entry> = writer.reader().read_from(13).unwrap().collect::<Result<_, _>>().unwrap();
    assert_eq!(last, [entries(13..=16, 60), more].concat());
    drop(writer);
    assert_eq!(open(dir.path()).0.last_index(), 80, "behind a sealed segment nobody needs to know anything");
    assert_eq!(survived(dir.path(), 1).1, [5, 6, 7, 8, 11, 12]);
    assert_eq!(verified(dir.path()).findings.len(), 2);
}

#[test]
fn damage_above_a_cut_goes_with_it() {
    let dir = tempfile::tempdir().unwrap();
    damaged_while_open(dir.path());
    assert_eq!(cut_after(&options(dir.path()), 6).unwrap_err().code(), "log_corrupt", "it would stay");
    assert_eq!(cut_after(&options(dir.path()), 3).unwrap().after.index, 3);
    assert_eq!(read_all(&open(dir.path()).0.reader()), entries(1..=3, 60));
}

#[test]
fn a_missing_segment_is_named_and_the_others_are_read() {
    let dir = tempfile::tempdir().unwrap();
    let all = fill(dir.path(), 60);
    let names = segment::list(dir.path()).unwrap().segments;
    std::fs::remove_file(&names[1].path).unwrap();
    let missing: Vec<u64> = (names[1].first_index..names[2].first_index).collect();
    let good: Vec<Entry> = all.iter().filter(|entry| !missing.contains(&entry.index)).cloned().collect();
    assert_eq!(survived(dir.path(), 1), (good, missing));
    let end = all.len() as u64;
    assert_eq!(survived(dir.path(), end + 1), (Vec::new(), Vec::new()));
    let beyond = survivors(dir.path(), end + 2).unwrap().next().unwrap().unwrap_err();
    assert_eq!(beyond.code(), "log_index_not_present");
}
