//! Archives as people bring them, and those that are refused.

use std::fs;

use serde_json::json;

use super::*;

fn exports() -> [Files; 2] {
    let message = |ts: &str| json!({"ts": ts, "user": "U1", "text": "你好", "files": [{"id": "F1"}]});
    [mattermost::with_attachment("研发/café.txt"), slack::export(&[message("1.0"), message("2.0")])]
}

fn renamed(files: &Files, rename: impl Fn(&str) -> String) -> Files {
    files.iter().map(|(name, content)| (rename(name), content.clone())).collect()
}

/// Packs files with names in any bytes, without the UTF-8 flag.
fn pack_raw(files: &Files, encode: impl Fn(&str) -> Vec<u8>) -> Vec<u8> {
    let stand_in = |name: &str| blake3::hash(name.as_bytes()).to_hex()[..encode(name).len()].to_owned();
    let mut zip = pack(&renamed(files, stand_in));
    for (name, _) in files {
        let old = stand_in(name);
        while let Some(at) = zip.windows(old.len()).position(|bytes| bytes == old.as_bytes()) {
            zip[at..at + old.len()].copy_from_slice(&encode(name));
        }
    }
    zip
}

/// An export in which a field of the attachment's central header is overwritten.
fn patched(offset: usize, bytes: &[u8]) -> Vec<u8> {
    let mut zip = pack(&exports()[0]);
    let at = zip.windows(4).rposition(|bytes| bytes == b"PK\x01\x02").unwrap() + offset;
    zip[at..at + bytes.len()].copy_from_slice(bytes);
    zip
}

#[test]
fn an_archive_that_was_zipped_again_gives_the_same_result() {
    for files in exports() {
        let mut mac = renamed(&files, |name| format!("a/export 2/{name}").replace('é', "e\u{301}"));
        mac.extend(
            ["__MACOSX/a/._users.json", "a/export 2/._import.jsonl", "a/export 2/.DS_Store", "README.txt"]
                .map(|name| file(name, "x")),
        );
        let mut edited = files.clone();
        for (_, content) in edited.iter_mut().filter(|(name, _)| name.contains(".json")) {
            *content = format!("\u{feff}{}\r\n", content.replace('\n', "\r\n"));
        }
        let variants = [
            pack(&mac),
            pack(&edited),
            pack_with(
                &files,
                SimpleFileOptions::default().large_file(true).compression_method(zip::CompressionMethod::Stored),
            ),
            pack_raw(&files, |name| format!("./{name}").into_bytes()),
            pack_raw(&files, |name| encoding_rs::GBK.encode(&format!("导出/{name}").replace('/', "\\")).0.into_owned()),
        ];
        let clean = read(pack(&files)).unwrap();
        assert!(clean.ledger.messages.failed.is_empty() && !clean.ledger.other.skipped.contains_key("unused_file"));
        for (index, variant) in variants.iter().enumerate() {
            assert_eq!(read(variant).unwrap(), clean, "variant {index}");
        }
        let folder = tempfile::tempdir().unwrap();
        for (name, content) in mac {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        assert_eq!(read_path(folder.path()).unwrap(), clean);
    }
}

#[test]
fn a_western_code_page_is_not_mistaken_for_gbk() {
    let files = vec![
        file("channels.json", json!([{"id": "C1", "name": "büro"}])),
        file("büro/2020-01-01.json", json!([{"ts": "1", "text": "a"}])),
    ];
    let zip = pack_raw(&files, |name| name.chars().map(|c| if c == 'ü' { 0x81 } else { c as u8 }).collect());
    assert_eq!(read(zip).unwrap().outline("C1"), ["1.000000"]);
}

#[test]
fn other_files_are_refused_by_name() {
    assert_refused("", "archive_unknown", "empty");
    assert_refused("name,email", "archive_unknown", "neither");
    assert_refused("{\"a\": 1}", "archive_unknown", "version line");
    assert_refused(pack(&[file("notes.txt", "")]), "archive_unknown", "channels.json");
    assert_refused(pack(&[file("export.zip", "")]), "archive_unsupported", "export.zip");
    assert_refused(b"\x1f\x8b\x08", "archive_unsupported", "tar.gz");
    assert_refused(b"\xff\xfe{\0}\0", "archive_unsupported", "UTF-16");
    assert_refused(patched(8, &[1]), "archive_encrypted", "café.txt");
    assert_refused(patched(10, &[9]), "archive_unsupported", "Deflate64");
}

#[test]
fn damage_is_refused_by_name() {
    let zip = pack(&exports()[0]);
    (4..zip.len()).for_each(|end| assert_refused(&zip[..end], "archive_truncated", "the archive"));
    assert_refused(patched(16, &[0; 4]), "archive_damaged", "café.txt is damaged: its checksum");
    assert_refused(patched(24, &[3]), "archive_damaged", "more than its stated size");
    assert_refused(patched(24, &[9]), "archive_damaged", "less than its stated size");
    assert_refused(patched(27, &[0x7f]), "archive_too_large", "café.txt");
    assert_refused(pack_raw(&exports()[0], |_| b"import.jsonl".into()), "archive_damaged", "import.jsonl twice");
}

#[test]
fn paths_that_leave_the_archive_are_refused() {
    for prefix in ["../", "a\\..\\..\\", "/", "C:\\"] {
        assert_refused(
            pack_raw(&exports()[0], |name| format!("{prefix}{name}").into()),
            "archive_unsafe_path",
            "import.jsonl",
        );
    }
    assert_refused(patched(40, &0o120_777_u16.to_le_bytes()), "archive_unsafe_path", "link");
    let folder = tempfile::tempdir().unwrap();
    std::os::unix::fs::symlink("elsewhere", folder.path().join("import.jsonl")).unwrap();
    assert_eq!(read_path(folder.path()).unwrap_err().code(), "archive_unsafe_path");
}

#[test]
fn reading_can_be_cancelled() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("upload");
    fs::write(&path, pack(&exports()[1])).unwrap();
    assert_eq!(Archive::read(&path, folder.path(), &mut |_, _| false).unwrap_err().code(), "cancelled");
}
