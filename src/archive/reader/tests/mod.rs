//! Tests of the readers, through real files.

mod holdfast;
mod invariants;
mod mattermost;
mod packaging;
mod slack;

use std::collections::BTreeMap;
use std::io::{Cursor, Write};
use std::path::Path;

use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::Value;
use zip::write::SimpleFileOptions;

use super::sorter::{Sorter, fields};
use crate::model::{Channel, Message, Person};
use crate::{Archive, ArchiveError, Finding, Item, Ledger};

type Files = Vec<(String, String)>;

/// Everything that an archive delivers, by ID.
#[derive(Debug, PartialEq)]
struct Contents {
    source: String,
    people: BTreeMap<String, Person>,
    channels: BTreeMap<String, Channel>,
    items: BTreeMap<String, Vec<Item>>,
    ledger: Ledger,
}

impl Contents {
    fn messages(&self, channel: &str) -> Vec<&Message> {
        self.items[channel].iter().map(|item| &item.message).collect()
    }

    /// Each message as `ID`, `ID<ROOT` or, for a placeholder, `(ID)`.
    fn outline(&self, channel: &str) -> Vec<String> {
        let show = |Item { message, placeholder }: &Item| match &message.thread {
            Some(root) => format!("{}<{root}", message.id),
            None if *placeholder => format!("({})", message.id),
            None => message.id.clone(),
        };
        self.items[channel].iter().map(show).collect()
    }
}

fn read_path(path: &Path) -> Result<Contents, ArchiveError> {
    let archive = Archive::read(path, tempfile::tempdir().unwrap().path(), &mut |done, total| done <= total)?;
    Ok(Contents {
        items: archive.channels.iter().map(|channel| channel.id.clone()).zip(invariants::check(&archive)).collect(),
        people: archive.people.into_iter().map(|person| (person.id.clone(), person)).collect(),
        channels: archive.channels.into_iter().map(|channel| (channel.id.clone(), channel)).collect(),
        source: archive.source,
        ledger: archive.ledger,
    })
}

fn read(bytes: impl AsRef<[u8]>) -> Result<Contents, ArchiveError> {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(bytes.as_ref()).unwrap();
    read_path(file.path())
}

#[track_caller]
fn assert_refused(bytes: impl AsRef<[u8]>, code: &str, named: &str) {
    let error = read(bytes).unwrap_err();
    assert!(error.code() == code && error.to_string().contains(named), "{}: {error}", error.code());
}

fn file(name: &str, content: impl ToString) -> (String, String) {
    (name.to_owned(), content.to_string())
}

fn lines(records: &[Value]) -> String {
    records.iter().map(|record| record.to_string() + "\n").collect()
}

fn pack(files: &[(String, String)]) -> Vec<u8> {
    pack_with(files, SimpleFileOptions::default())
}

fn pack_with(files: &[(String, String)], options: SimpleFileOptions) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(name, options).unwrap();
        zip.write_all(content.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn counts(findings: &BTreeMap<String, Finding>) -> Vec<(&str, u64)> {
    findings.iter().map(|(rule, finding)| (rule.as_str(), finding.count)).collect()
}

proptest! {
    #[test]
    fn sorting_on_disk_equals_sorting_in_memory(mut rows in vec((0..9_u8, vec(any::<u8>(), 0..9)), 0..60), memory in 1..900_usize) {
        let mut sorter = Sorter::new(tempfile::tempdir().unwrap().path(), memory).unwrap();
        rows.iter().for_each(|(key, value)| sorter.push(&[&[*key], value]).unwrap());
        let mut sorted = Vec::new();
        sorter.drain(|row| {
            let [key, value] = fields(row);
            sorted.push((key[0], value.to_vec()));
            Ok(())
        }).unwrap();
        rows.sort_by_key(|(key, value)| (*key, value.len(), value.clone()));
        prop_assert_eq!(sorted, rows);
    }
}
