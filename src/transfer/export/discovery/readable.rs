//! Writes the timeline of a conversation: its pages, its CSV file and its preserved records.

use std::collections::BTreeSet;
use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_archive::model::{File, Mark, Message};
use holdfast_core::chat::parts::MessageContent;
use holdfast_core::chat::polls::Poll;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind, Removal};
use holdfast_core::retention::scan;
use holdfast_core::view::ViewExt as _;
use holdfast_core::{rows, sites};

use super::html::{self, Article, Link};
use super::timeline::Entry;
use super::{Discovery, attachments, csv};
use crate::export::exporter::Exporter;
use crate::export::output::Lane;
use crate::limits::{DISCOVERY_PAGE_BYTES, DISCOVERY_QUOTE_CHARS};

/// Whether an earlier row in the order of reading, or a later one with more, shows all of a row. Sites may store one version twice, and
/// a reply's copy has the same ones.
fn is_repeated(rows: &[Arc<Preserved>], at: usize) -> bool {
    let row = &rows[at];
    let includes =
        |one: &Preserved, other: &Preserved| one.includes(&Preserved { message: one.message, ..other.clone() });
    let is_near = |(_, other): &(usize, &Arc<Preserved>)| {
        (other.kind, other.written_ms, other.author) == (row.kind, row.written_ms, row.author)
    };
    rows.iter().enumerate().take(at).rev().take_while(is_near).any(|(_, other)| includes(other, row))
        || rows
            .iter()
            .enumerate()
            .skip(at + 1)
            .take_while(is_near)
            .any(|(_, other)| includes(other, row) && !includes(row, other))
}

impl Exporter<'_> {
    pub(super) fn write_timeline(&mut self, channel: ChannelId) -> Result<(), ApiError> {
        for id in self.discovery()?.timeline.order() {
            self.job.check_cancelled()?;
            let Some(entry) = self.discovery()?.timeline.get(id).map(|(_, entry)| entry.clone()) else { continue };
            let Discovery { wording, pages, timeline, .. } = self.discovery()?;
            let full_page = (pages.body.len() >= DISCOVERY_PAGE_BYTES).then(|| pages.turn(wording, true));
            timeline.set_page(id, pages.written + 1);
            full_page.map_or(Ok(()), |(name, page)| self.output.add_part(&name, page.as_bytes()))?;
            self.write_entry(channel, id, &entry)?;
        }
        Ok(())
    }

    fn live_row(&self, entry: &Entry) -> Result<Option<Arc<rows::Message>>, ApiError> {
        let row = entry.live.map(|live| self.view.row::<rows::Message>(Key::Message(live.place.0, live.place.1)));
        Ok(row.transpose()?.flatten().filter(|row| !row.is_stub()))
    }

    /// The preserved rows of a message, the versions first. Those of a change during the export are found too.
    fn preserved_rows(
        &self,
        (channel, id): (ChannelId, u64),
        entry: &Entry,
        has_changed: bool,
    ) -> Result<Vec<Arc<Preserved>>, ApiError> {
        let mut slots = BTreeSet::from_iter(entry.slots.iter().copied());
        for found in scan::rows::<Preserved>(self.view, Preserved::usual_keys(channel, id)).take(if has_changed {
            usize::MAX
        } else {
            0
        }) {
            let (key, row) = found?;
            slots.extend((row.message == id && !row.kind().is_change()).then_some(key.rank() as u64));
        }
        let mut rows = Vec::new();
        for slot in slots {
            rows.extend(self.view.row::<Preserved>(Key::Preserved(channel, slot))?);
        }
        rows.sort_by_key(|row| (row.kind, row.written_ms, row.author, row.message != id));
        Ok(rows)
    }

    fn write_entry(&mut self, channel: ChannelId, id: u64, entry: &Entry) -> Result<(), ApiError> {
        let live = self.live_row(entry)?;
        let has_changed = entry.live.map(|live| live.edits) != live.as_ref().map(|row| row.edits);
        let rows = self.preserved_rows((channel, id), entry, has_changed)?;
        let (mut shown, mut current) = (Vec::new(), None);
        if let Some((row, at)) = live.zip(entry.live) {
            let mut record = self.message_record(at.place, &row, at.reply)?;
            let is_preserved = |text: &str, at_ms| {
                rows.iter()
                    .any(|row| (row.kind(), row.written_ms, row.body.as_str()) == (PreservedKind::Version, at_ms, text))
            };
            record.versions.retain(|old| !is_preserved(&old.text, old.at_ms));
            current = (row.deleted_ms == 0 && !rows.is_empty())
                .then(|| sites::evidence::version(self.view, at.place, &row))
                .transpose()?;
            shown.push((record, row.edited_ms.max(row.created_ms)));
        }
        let confirmed = rows.iter().filter(|row| row.kind() == PreservedKind::Confirmation);
        let confirmed = BTreeSet::from_iter(confirmed.map(|row| (row.written_ms, row.author)));
        for (at, row) in rows.iter().enumerate() {
            let mut record = self.preserved_record(row)?;
            // Another site may have sent its copy of a message that has not expired here yet.
            if !is_repeated(&rows, at) && current.as_ref().is_none_or(|current| !current.includes(row)) {
                let also_to_channel = entry.has_copy && row.kind() == PreservedKind::Version;
                let thread = (entry.root != 0).then(|| entry.root.to_string());
                shown.push((Message { id: id.to_string(), thread, also_to_channel, ..record.clone() }, row.written_ms));
            }
            if let Some(all) =
                record.confirmations.as_mut().filter(|all| all.is_empty() && row.removal() != Removal::Edited)
            {
                all.extend(confirmed.iter().map(|(at_ms, user)| Mark { person: user.to_string(), at_ms: *at_ms }));
            }
            self.counts.preserved += 1;
            self.output.add_line(Lane::Preserved, &record)?;
        }
        shown.sort_by_key(|(record, written_ms)| (html::is_part(record), record.deleted_ms > 0, *written_ms));
        self.write_readable(id, entry, &shown)
    }

    /// Writes the records of one message, each with the time when it was written.
    fn write_readable(&mut self, id: u64, entry: &Entry, records: &[(Message, u64)]) -> Result<(), ApiError> {
        let poll = records.iter().rev().find_map(|(record, _)| Poll::from_data(&record.data));
        let (mut articles, mut lines) = (String::new(), String::new());
        let root = (entry.root != 0).then(|| self.link(entry.root, entry.sent_ms)).transpose()?;
        // The time and author of a deletion are those of the last preserved version.
        let has_versions =
            records.iter().any(|(record, _)| record.removed.as_ref().is_some_and(|removed| removed.kind == "version"));
        for (record, written_ms) in records {
            let quote = record
                .quote
                .as_ref()
                .and_then(|id| id.parse().ok())
                .map(|id| self.link(id, entry.sent_ms))
                .transpose()?;
            let paths = record.files.iter().map(|file| self.add_attachment(file)).collect::<Result<Vec<_>, _>>()?;
            let wording = &self.discovery()?.wording;
            let (sender, details) = (wording.person(&record.sender)?, wording.details(record, poll.as_ref())?);
            let article =
                Article { record, written_ms: *written_ms, sender: &sender, details: &details, paths: &paths, quote };
            lines += &csv::message(wording, &article);
            if record.deleted_ms == 0 || !has_versions || !record.reports.is_empty() {
                articles += &html::article(wording, &article);
            }
        }
        let Discovery { wording, pages, .. } = self.discovery()?;
        let header = if pages.messages == 0 { csv::header(&csv::MESSAGE_COLUMNS) } else { String::new() };
        pages.body += &html::section(wording, id, root.as_ref(), &articles);
        pages.messages += 1;
        self.output.append(Lane::Table, (header + &lines).as_bytes())
    }

    /// The known texts of a message, oldest first: when each was written, its author, the time sent, and the text.
    fn texts(&self, (channel, id): (ChannelId, u64), entry: &Entry) -> Result<Vec<(u64, u64, u64, String)>, ApiError> {
        let rows = self.preserved_rows((channel, id), entry, false)?;
        let versions = rows.iter().filter(|row| row.kind() == PreservedKind::Version);
        let mut texts =
            Vec::from_iter(versions.map(|row| (row.written_ms, row.author, row.created_ms, row.body.clone())));
        if let Some((row, at)) = self.live_row(entry)?.filter(|row| row.deleted_ms == 0).zip(entry.live) {
            let earlier = MessageContent::read(self.view, at.place, &row)?.versions;
            texts.extend(earlier.iter().map(|old| (old.at_ms, row.sender, row.created_ms, old.body.clone())));
            texts.push((row.edited_ms.max(row.created_ms), row.sender, row.created_ms, row.body.clone()));
        }
        texts.sort_by_key(|(written_ms, ..)| *written_ms);
        Ok(texts)
    }

    /// A link to a message, with its author and the start of the text that it had at a time.
    fn link(&mut self, id: u64, at_ms: u64) -> Result<Link, ApiError> {
        let discovery = self.discovery()?;
        let (channel, found) =
            (discovery.pages.channel, discovery.timeline.get(id).map(|(id, entry)| (id, entry.clone())));
        let Some((id, entry)) = found else { return Ok(Link { id, ..Link::default() }) };
        let texts = self.texts((ChannelId(channel), id), &entry)?;
        let wording = &self.discovery()?.wording;
        let text = match texts.iter().rfind(|(written_ms, ..)| *written_ms <= at_ms).or(texts.first()) {
            Some((_, author, sent_ms, body)) => {
                let start = String::from_iter(body.chars().take(DISCOVERY_QUOTE_CHARS));
                let more = if start.len() < body.len() { "…" } else { "" };
                let is_edited = texts.last().is_some_and(|(written_ms, ..)| *written_ms > at_ms.max(*sent_ms));
                let note = if is_edited { wording.label(" (edited later)", "（此后被编辑）") } else { "" };
                format!("{}, {}: {start}{more}{note}", wording.person(&author.to_string())?, wording.time(*sent_ms))
            }
            None => wording.label("a deleted message", "已删除的消息").to_owned(),
        };
        Ok(Link { id, page: (entry.page > 0).then(|| html::page_name(channel, entry.page)), text })
    }

    /// Adds a file again under its own name, because a browser ignores the name that a local page suggests. Returns that path.
    fn add_attachment(&mut self, file: &File) -> Result<Option<String>, ApiError> {
        let Some(hash) = file.path.as_ref().and_then(|path| path.strip_prefix("files/")) else { return Ok(None) };
        let path = attachments::path(hash, &file.name);
        if !self.output.writer.has_part(&path) {
            self.output.require_space(file.bytes)?;
            // It may have been removed since it was added.
            let Ok(content) = self.open_content(hash.parse().map_err(ApiError::internal)?, file.bytes) else {
                return Ok(file.path.clone());
            };
            self.output.add_part(&path, content)?;
        }
        Ok(Some(path))
    }
}
