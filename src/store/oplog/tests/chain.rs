//! Reading the whole log by its hash chain: what a disk damaged and what somebody wrote into it are told apart.

use super::*;

fn read(reader: &LogReader) -> (ReadThrough, Passed) {
    let mut all = Passed { bytes: 0, records: 0 };
    let found = reader.verify_through(&mut |piece| {
        (all.bytes, all.records) = (all.bytes + piece.bytes, all.records + piece.records);
        true
    });
    (found.unwrap().expect("nobody stopped it"), all)
}

/// Changes a byte of a frame and gives it the checksum that fits, as somebody would who wants it not to be seen.
fn forge(path: &Path, frame: std::ops::Range<u64>) {
    let file = OpenOptions::new().read(true).write(true).open(path).unwrap();
    let mut bytes = vec![0; (frame.end - frame.start) as usize];
    file.read_exact_at(&mut bytes, frame.start).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    let crc = crc32c::crc32c(&bytes[8..]);
    bytes[4..8].copy_from_slice(&crc.to_le_bytes());
    file.write_all_at(&bytes, frame.start).unwrap();
}

#[test]
fn a_whole_log_is_whole_over_all_its_segments_and_after_a_start() {
    let dir = tempfile::tempdir().unwrap();
    let all = fill(dir.path(), 60);
    let (mut writer, _) = open(dir.path());
    assert!(writer.segments().len() > 3);
    writer.append(&entries(181..=190, 200)).unwrap();
    let (found, passed) = read(&writer.reader());
    assert_eq!((found, passed.records), (ReadThrough::default(), all.len() as u64 + 10));
    let stored: u64 = writer.segments().iter().map(|segment| segment.bytes).sum();
    assert!(passed.bytes < stored && passed.bytes > stored / 2, "{} of {stored}", passed.bytes);
    assert_eq!(writer.reader().verify_through(&mut |_| false).unwrap(), None, "somebody wants it to stop");
}

#[test]
fn a_record_that_was_changed_with_its_checksum_is_found_by_the_chain_alone() {
    let dir = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(dir.path());
    let mut ends = vec![];
    for index in 1..=9 {
        // Too short to be compressed: its last byte is one of its text.
        writer.append(&entries(index..=index, 20)).unwrap();
        ends.push(writer.segments()[0].bytes);
    }
    let (path, reader) = (writer.segments()[0].path.clone(), writer.reader());
    forge(&path, ends[3]..ends[4]);
    assert!(reader.read_through(&mut |_| true).unwrap());
    assert_eq!(reader.damage().known(), None, "the checksums hold");
    let (found, _) = read(&reader);
    let [gap] = &found.broken[..] else { panic!("{found:?}") };
    assert_eq!((gap.first, gap.last, gap.offset, &gap.path), (5, 5, ends[3], &path));
    assert_eq!((found.damaged.len(), reader.damage().known()), (0, None), "it is no work of the disk");
    forge(&path, ends[3]..ends[4]);
    assert_eq!(read(&reader).0, ReadThrough::default(), "it is as it was");
}

#[test]
fn a_last_record_that_was_exchanged_as_a_whole_is_not_what_the_writer_remembers() {
    let dir = tempfile::tempdir().unwrap();
    let (mut writer, _) = open(dir.path());
    let all = entries(1..=3, 20);
    writer.append(&all[..2]).unwrap();
    let start = writer.segments()[0].bytes;
    writer.append(&all[2..]).unwrap();
    let mut tracker = frame::Tracker::new(positions(&all)[2]);
    let other = Entry { payload: Bytes::from(vec![b'x'; 20]), ..entry(3, 20) };
    let mut encoder = frame::FrameEncoder::new().unwrap();
    encoder.encode(&[other], frame::FrameStyle::default(), &mut tracker).unwrap();
    let segment = writer.segments()[0].clone();
    let forged = encoder.take();
    assert_eq!(start + forged.len() as u64, segment.bytes, "it fits into its place");
    File::options().write(true).open(&segment.path).unwrap().write_all_at(&forged, start).unwrap();
    let (found, _) = read(&writer.reader());
    assert_eq!((found.broken.len(), found.broken[0].first, found.broken[0].records()), (1, 4, 0), "{found:?}");
}

#[test]
fn damage_by_the_disk_is_damage_and_breaks_no_chain() {
    let dir = tempfile::tempdir().unwrap();
    fill(dir.path(), 60);
    let (writer, _) = open(dir.path());
    let victim = writer.segments()[1].clone();
    flip(&victim.path, victim.bytes / 2);
    let (found, passed) = read(&writer.reader());
    assert_eq!((found.damaged.len(), found.broken.len()), (1, 0), "{found:?}");
    assert_eq!(passed.records, 180 - found.damaged[0].records());
    assert_eq!(writer.reader().damage().known().unwrap().gaps, found.damaged);
}
