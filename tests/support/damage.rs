//! Bit flips in logs and files, and where a log begins after its node was filled again.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// Changes one bit in the middle of the newest segment's records, while the node may be writing behind them.
pub(crate) fn rot(data: &Path) {
    rot_later(data)();
}

/// The same at the place that is the middle now.
pub(crate) fn rot_later(data: &Path) -> impl FnOnce() + use<> {
    let list = std::fs::read_dir(data.join("log")).unwrap().map(|entry| entry.unwrap().path());
    let newest = list.filter(|path| path.extension().is_some_and(|ending| ending == "seg")).max().expect("a segment");
    let bytes = std::fs::read(&newest).unwrap();
    let place = bytes.iter().rposition(|byte| *byte != 0).unwrap() / 2;
    move || {
        File::options().write(true).open(&newest).unwrap().write_all_at(&[bytes[place] ^ 0x10], place as u64).unwrap()
    }
}

/// The first record that a log has; `None` while another log takes its place.
pub(crate) fn begins(data: &Path) -> Option<u64> {
    let names = std::fs::read_dir(data.join("log")).ok()?.flatten().map(|entry| entry.file_name());
    names.filter_map(|name| name.to_str()?.strip_suffix(".seg")?.parse().ok()).min()
}

/// Flips one bit in the middle of a file.
pub(crate) fn flip(path: &Path) {
    let mut bytes = std::fs::read(path).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x10;
    std::fs::write(path, bytes).unwrap();
}

/// Notes where the log of a stopped or idle node ends. The result erases everything after that, as a failing disk does.
pub(crate) fn lose_end_later(data: &Path) -> impl FnOnce() + use<> {
    let list = std::fs::read_dir(data.join("log")).unwrap().map(|entry| entry.unwrap().path());
    let newest = list.filter(|path| path.extension().is_some_and(|ending| ending == "seg")).max().expect("a segment");
    let mut head = vec![0; 1 << 20];
    File::open(&newest).unwrap().read_exact_at(&mut head, 0).unwrap();
    move || File::options().write(true).open(&newest).unwrap().write_all_at(&head, 0).unwrap()
}
