//! History archives: any input is refused with a cause, or gives consistent records that add up to the input.

use std::fs;
use std::io::{Cursor, Write};
use std::sync::LazyLock;

use zip::write::SimpleFileOptions;

use crate::{Archive, ArchiveError};

#[path = "../../src/archive/reader/tests/invariants.rs"]
mod invariants;

/// The input is a whole archive.
pub(crate) fn run_container(input: &[u8]) {
    static SCRATCH: LazyLock<std::path::PathBuf> = LazyLock::new(|| {
        let folder = std::env::temp_dir().join(format!("holdfast-fuzz-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        folder
    });
    let path = SCRATCH.join("upload");
    fs::write(&path, input).unwrap();
    match Archive::read(&path, &SCRATCH, &mut |_, _| true) {
        Ok(archive) => drop(invariants::check(&archive)),
        Err(error) => assert!(!matches!(error, ArchiveError::Io(_)), "{error:?}"),
    }
    fs::remove_file(path).unwrap();
}

/// The input is the lines after the version.
pub(crate) fn run_mattermost(input: &[u8]) {
    run_container(&[b"{\"type\":\"version\",\"version\":1}\n", input].concat());
}

/// The input is the contents of several files, separated by form feeds. A fuzzer cannot guess the checksums of a zip file.
pub(crate) fn run_slack(input: &[u8]) {
    let names =
        ["channels.json", "C1/2016-02-07.json", "users.json", "__uploads/F1/a", "dms.json", "teams/a/channels.json"];
    let options = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in names.into_iter().zip(input.split(|byte| *byte == 0x0c)) {
        zip.start_file(name, options).unwrap();
        zip.write_all(content).unwrap();
    }
    run_container(&zip.finish().unwrap().into_inner());
}
