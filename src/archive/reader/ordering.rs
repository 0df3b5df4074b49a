//! Puts messages into their final order with three sorts on disk, so that memory does not depend on their number.
//!
//! 1. By identity: drops duplicates, or numbers them for Mattermost, which has no IDs.
//! 2. By thread: gives each reply the ID and position of its root, and adds missing roots.
//! 3. By position.

use std::io;
use std::ops::Range;
use std::path::Path;

use super::collector::Collector;
use super::sorter::{RowFile, RowReader, Sorter, fields};
use super::{Format, Item};
use crate::ArchiveError;
use crate::limits::{ARCHIVE_BUFFER_BYTES, ARCHIVE_SORT_BYTES};
use crate::model::Message;

// The rows of a thread in the second sort, in order.
const ROOT: &[u8] = &[0];
/// A reply, in case another reply names it as its root.
const NOT_A_ROOT: &[u8] = &[1];
const REPLY_WITH_ROOT_AUTHOR: &[u8] = &[2];
const REPLY: &[u8] = &[3];

const NO: &[u8] = &[];
const YES: &[u8] = &[1];

/// Where a message belongs. Its `thread` is the `handle` of its root.
#[derive(Default)]
pub(super) struct Placement<'a> {
    pub(super) channel: usize,
    /// The time in microseconds, or the line in Holdfast's format.
    pub(super) position: u64,
    /// Orders messages with the same ID. The first one is kept, or gets the number 0.
    pub(super) rank: &'a [u8],
    /// How replies refer to the message. Empty if none can.
    pub(super) handle: &'a str,
    /// The time of the root in microseconds, in case it is missing. 0 if unknown.
    pub(super) root_us: u64,
    /// Its author, likewise.
    pub(super) root_author: &'a str,
    pub(super) placeholder: bool,
}

/// The messages that have been read.
pub(super) struct Queue {
    format: Format,
    by_identity: Sorter,
    pub(super) newest_ms: u64,
}

impl Queue {
    pub(super) fn new(scratch: &Path, format: Format) -> io::Result<Self> {
        Ok(Self { format, by_identity: Sorter::new(scratch, ARCHIVE_SORT_BYTES)?, newest_ms: 0 })
    }

    pub(super) fn push(&mut self, mut message: Message, placement: &Placement<'_>) -> Result<(), ArchiveError> {
        if message.created_ms > self.newest_ms && message.created_ms <= holdfast_base::clock::now_ms() {
            self.newest_ms = message.created_ms;
        }
        let (id, thread) = (std::mem::take(&mut message.id), message.thread.take().unwrap_or_default());
        // In Holdfast's format the ID of a reply is unique only in its thread.
        let scope = if self.format == Format::Holdfast { thread.as_bytes() } else { NO };
        self.by_identity.push(&[
            &(placement.channel as u64).to_be_bytes(),
            scope,
            id.as_bytes(),
            placement.rank,
            placement.handle.as_bytes(),
            thread.as_bytes(),
            &placement.position.to_be_bytes(),
            &placement.root_us.to_be_bytes(),
            placement.root_author.as_bytes(),
            if placement.placeholder { YES } else { NO },
            &encode(&message)?,
        ])
    }

    pub(super) fn finish(self, scratch: &Path, collector: &mut Collector<'_>) -> Result<MessageFile, ArchiveError> {
        let mut by_thread = Sorter::new(scratch, ARCHIVE_SORT_BYTES)?;
        let mut by_position = Sorter::new(scratch, ARCHIVE_SORT_BYTES)?;
        self.assign_ids(&mut by_thread, &mut by_position, collector)?;
        attach_replies(by_thread, &mut by_position, collector)?;
        let mut file = RowFile::create(scratch)?;
        let mut channels = vec![ChannelRows::default(); collector.channels.len()];
        by_position.drain(|row| {
            let [channel] = fields(row);
            let rows = &mut channels[number(channel) as usize];
            if rows.count == 0 {
                rows.bytes.start = file.bytes;
            }
            file.append(row)?;
            rows.count += 1;
            rows.bytes.end = file.bytes;
            collector.report_work(row.len())
        })?;
        file.flush()?;
        Ok(MessageFile { file, channels })
    }

    fn assign_ids(
        self,
        by_thread: &mut Sorter,
        by_position: &mut Sorter,
        collector: &mut Collector<'_>,
    ) -> Result<(), ArchiveError> {
        let (mut group, mut counter) = (Group::default(), 0_u64);
        self.by_identity.drain(|row| {
            collector.report_work(row.len())?;
            let [channel, scope, id, _rank, handle, thread, position, root_us, root_author, placeholder, json] =
                fields(row);
            counter = if group.enter(&[channel, scope, id]) { 0 } else { counter + 1 };
            let mut id = text(id);
            if self.format == Format::Mattermost {
                id = id.replacen('/', &format!("/{counter}/"), 1);
            } else if counter > 0 {
                let channel = &collector.channels[number(channel) as usize].id;
                collector.ledger.messages.skip("duplicate", format_args!("{channel}/{id}"));
                return Ok(());
            }
            let id = id.as_bytes();
            if !handle.is_empty() {
                by_thread.push(&[channel, handle, if thread.is_empty() { ROOT } else { NOT_A_ROOT }, position, id])?;
            }
            if thread.is_empty() {
                return by_position.push(&[channel, position, NO, id, NO, placeholder, json]);
            }
            let kind = if root_author.is_empty() { REPLY } else { REPLY_WITH_ROOT_AUTHOR };
            by_thread.push(&[channel, thread, kind, position, id, root_us, root_author, json])
        })
    }
}

fn attach_replies(
    by_thread: Sorter,
    by_position: &mut Sorter,
    collector: &mut Collector<'_>,
) -> Result<(), ArchiveError> {
    let (mut group, mut root) = (Group::default(), None);
    by_thread.drain(|row| {
        collector.report_work(row.len())?;
        let [channel, handle, kind, position, id, root_us, root_author, json] = fields(row);
        let is_first = group.enter(&[channel, handle]);
        if kind == ROOT || kind == NOT_A_ROOT {
            root = (kind == ROOT).then(|| (id.to_vec(), number(position)));
            return Ok(());
        }
        if is_first {
            let (root_position, created_ms) = match number(root_us) {
                0 => (position, decode(json)?.created_ms),
                time_us => (root_us, time_us / 1_000),
            };
            let json = encode(&deleted_root(collector.refer_to(&text(root_author)), created_ms))?;
            by_position.push(&[channel, root_position, NO, handle, NO, YES, &json])?;
            root = Some((handle.to_vec(), number(root_position)));
        }
        let Some((root_id, root_position)) = &root else {
            let channel = &collector.channels[number(channel) as usize].id;
            collector.ledger.messages.fail("nested_reply", format_args!("{channel}/{}", text(id)));
            return Ok(());
        };
        by_position.push(&[
            channel,
            &number(position).max(*root_position).to_be_bytes(),
            position,
            id,
            root_id,
            NO,
            json,
        ])
    })
}

/// The placeholder for the root of a thread.
pub(super) fn deleted_root(sender: String, created_ms: u64) -> Message {
    Message { sender, created_ms, deleted_ms: created_ms, ..Message::default() }
}

/// The key of consecutive rows.
#[derive(Default)]
struct Group(Vec<Vec<u8>>);

impl Group {
    /// Whether this key starts a new group.
    fn enter(&mut self, key: &[&[u8]]) -> bool {
        let is_new = self.0 != key;
        self.0.resize_with(key.len(), Vec::new);
        for (field, kept) in key.iter().zip(&mut self.0) {
            (*field).clone_into(kept);
        }
        is_new
    }
}

fn number(field: &[u8]) -> u64 {
    u64::from_be_bytes(field.try_into().unwrap_or_default())
}

fn text(field: &[u8]) -> String {
    String::from_utf8_lossy(field).into_owned()
}

fn encode(message: &Message) -> io::Result<Vec<u8>> {
    Ok(serde_json::to_vec(message)?)
}

fn decode(json: &[u8]) -> io::Result<Message> {
    Ok(serde_json::from_slice(json)?)
}

/// The ordered messages of all channels.
#[derive(Debug)]
pub(super) struct MessageFile {
    file: RowFile,
    channels: Vec<ChannelRows>,
}

#[derive(Clone, Debug, Default)]
struct ChannelRows {
    bytes: Range<u64>,
    count: u64,
}

impl MessageFile {
    pub(super) fn count(&self, channel: usize) -> u64 {
        self.channels.get(channel).map_or(0, |rows| rows.count)
    }

    pub(super) fn open(&self, channel: usize) -> Option<Messages> {
        Some(Messages(self.file.open(self.channels.get(channel)?.bytes.clone(), ARCHIVE_BUFFER_BYTES)))
    }
}

/// The messages of one channel.
#[derive(Debug)]
pub struct Messages(RowReader);

impl Iterator for Messages {
    type Item = Result<Item, ArchiveError>;

    fn next(&mut self) -> Option<Self::Item> {
        let item = self.0.next_row().transpose()?.and_then(|row| {
            let [_channel, _position, _reply_position, id, thread, placeholder, json] = fields(&row);
            let message = Message { id: text(id), thread: (!thread.is_empty()).then(|| text(thread)), ..decode(json)? };
            Ok(Item { message, placeholder: placeholder == YES })
        });
        Some(item.map_err(ArchiveError::Io))
    }
}
