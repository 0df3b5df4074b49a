//! Reads Mattermost's bulk export, as `server/channels/app/imports/import_types.go` defines it.
//!
//! The file is read twice, first for people and channels and then for posts, so the order of its lines does not matter.

mod directory;
mod fields;
mod members;
mod posts;
mod references;

use self::directory::Directory;
use super::collector::{Collector, count_malformed};
use super::json::Object;
use super::ordering::Queue;
use super::records::Layout;
use crate::container::{BARE_NAME, paths};
use crate::model::File;
use crate::{ArchiveError, Container};

pub(super) fn read(collector: &mut Collector<'_>, queue: &mut Queue) -> Result<(), ArchiveError> {
    let file = find_export(collector.container)?;
    collector.total_bytes += collector.container.size(file).unwrap_or_default();
    let mut directory = Directory::default();
    collector.read_records(file, Layout::Lines, |collector, record, location| {
        if is_post(record) { Ok(()) } else { directory.read_line(collector, record, location) }
    })?;
    directory.add_channels(collector, file)?;
    directory.qualify_names(collector);
    collector.read_records(file, Layout::Lines, |collector, record, location| {
        if !is_post(record) {
            return Ok(());
        }
        let line = Object::from_bytes(record).unwrap_or_default();
        let kind = line.text("type");
        let json = line.raw(&kind);
        let Some(post) = Object::parse(json) else {
            count_malformed(&mut collector.ledger.messages, record, location);
            return Ok(());
        };
        let channel = match &*kind {
            "post" => directory.find_channel(collector, &post, location),
            _ => directory::find_direct_channel(collector, &post, location),
        };
        posts::Thread { collector, queue, location, json, team: &post.text("team") }.read(&post, channel)
    })?;
    // Posts may have added channels. Names that have their team already are no longer shared.
    directory.qualify_names(collector);
    Ok(())
}

fn find_export(container: &Container) -> Result<&str, ArchiveError> {
    let mut files = container.names().filter(|name| name.ends_with(".jsonl") && !name.contains('/'));
    match (files.next(), files.next()) {
        (Some(file), None) => Ok(file),
        (Some(first), Some(second)) => Err(ArchiveError::Unsupported(format!(
            "the archive contains both {first} and {second}; import one export at a time"
        ))),
        (None, _) => Err(ArchiveError::Unknown(format!(
            "expected a single export with manifest.json and people.jsonl, {BARE_NAME} or channels.json"
        ))),
    }
}

/// Lines as Mattermost writes them are recognised without parsing.
fn is_post(record: &[u8]) -> bool {
    record.starts_with(br#"{"type":"post","#)
        || record.starts_with(br#"{"type":"direct_post","#)
        || Object::from_bytes(record).is_some_and(|line| matches!(&*line.text("type"), "post" | "direct_post"))
}

/// An attachment or profile picture. Its path is relative to `data/`, or to the export in files of other tools.
fn read_file(collector: &mut Collector<'_>, path: &str) -> Result<File, ArchiveError> {
    let is_url = path.starts_with("http://") || path.starts_with("https://");
    let path = paths::normalize(path.split_once('?').filter(|_| is_url).map_or(path, |(path, _query)| path))?;
    let mut file = File { name: paths::file_name(&path).to_owned(), ..File::default() };
    // Files beside the export, and the export itself, are not attachments.
    let direct = path.contains('/').then(|| path.clone());
    collector.locate_file(&mut file, [format!("data/{path}")].into_iter().chain(direct))?;
    Ok(file)
}
