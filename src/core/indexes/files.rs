//! Stored files by size, the messages that use each, and the files in a channel's threads.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::{Entries, IndexEntry, List, is_complete, order};
use crate::chat::contents::{self, Content, each};
use crate::chat::{files, threads};
use crate::ids::ChannelId;
use crate::keys::{Key, LookupHash};
use crate::limits::PAGE_CHUNK_ROWS;
use crate::rows::{self, FileUsage, Place};
use crate::sites::Read;
use crate::view::{Changes, View, ViewExt as _};

const BY_SIZE: List = List(Key::FilesBySize, 0);
const USES: List = List(Key::FileUses, 0);

fn hash_prefix(hash: &[u8]) -> u64 {
    order::value(hash.first_chunk().map_or(0, |bytes| u64::from_be_bytes(*bytes)))
}

pub(super) fn content_entries(view: &dyn View, hash: LookupHash) -> Read<Entries> {
    let Some(row) = view.row::<rows::Blob>(Key::Blob(hash))? else { return Ok(Vec::new()) };
    let hash = u128::from_be_bytes(hash);
    let (id, detail) = ((hash >> u64::BITS) as u64, hash as u64);
    Ok(vec![(BY_SIZE, IndexEntry { rank: order::rank(row.bytes, !id), id, detail })])
}

pub(super) fn message_entries(view: &dyn View, stream: ChannelId, seq: u64) -> Read<Entries> {
    let Some(row) = view.row::<rows::Files>(Key::Files(stream, seq))? else { return Ok(Vec::new()) };
    let mut entries: Entries =
        row.files.iter().map(|file| (USES, order::entry(hash_prefix(&file.hash), stream.0, seq))).collect();
    if let Some(root) = threads::root(view, stream)?
        && let Some(reply) = view.row::<rows::Message>(Key::Message(stream, seq))?
    {
        entries
            .push((List(Key::ReplyFiles, root.channel_id.0), IndexEntry { rank: reply.id, id: stream.0, detail: seq }));
    }
    Ok(entries)
}

/// The files of a thread count for its channel.
fn usage_owner(view: &dyn View, id: u64) -> Read<u64> {
    Ok(threads::root(view, ChannelId(id))?.map_or(id, |root| root.channel_id.0))
}

/// Replaces the `counted` usage of `id` in its owner's total with the current one.
pub(super) fn update_usage(changes: &mut Changes<'_>, id: u64, counted: FileUsage) -> Read<()> {
    if id == files::ALL {
        return Ok(());
    }
    let (key, current) = (Key::TotalFileUsage(usage_owner(changes, id)?), files::usage(changes, id)?);
    let sum = changes.row::<FileUsage>(key)?.unwrap_or_default();
    let sum = FileUsage {
        files: (sum.files + current.files).saturating_sub(counted.files),
        bytes: (sum.bytes + current.bytes).saturating_sub(counted.bytes),
    };
    if sum == FileUsage::default() { changes.delete(key) } else { changes.put(key, sum) }
}

/// The largest stored contents, the largest first.
///
/// # Errors
/// A failing state.
pub fn largest(view: &dyn View, limit: usize) -> Read<Vec<Content>> {
    let mut found = Vec::new();
    if is_complete(view)? {
        for entry in BY_SIZE.descending(view, 0..=u64::MAX, limit).take(limit) {
            let IndexEntry { id, detail, .. } = entry?;
            let row =
                view.row::<rows::Blob>(Key::Blob((u128::from(id) << u64::BITS | u128::from(detail)).to_be_bytes()))?;
            found.extend(row.and_then(|row| Content::new(&row.hash, row.bytes)));
        }
    } else {
        found = contents::filter(view, |_| true)?;
    }
    found.sort_unstable_by_key(|content| (Reverse(content.bytes), content.hash));
    found.truncate(limit);
    Ok(found)
}

/// Visits, in key order, at least the `Files` rows that have one of these contents.
pub(crate) fn visit_uses(
    view: &(impl View + ?Sized),
    contents: &[Content],
    mut visit: impl FnMut(Key, &rows::Files),
) -> Read<()> {
    if !is_complete(view)? {
        return each(view, (Key::Files(ChannelId(0), 0), Key::Files(ChannelId(u64::MAX), u64::MAX)), visit);
    }
    let mut keys = BTreeSet::new();
    for prefix in contents.iter().map(|content| hash_prefix(&content.hash)) {
        for entry in USES.descending(view, order::ranks(prefix..=prefix), PAGE_CHUNK_ROWS) {
            keys.insert(entry.map(|entry| Key::Files(ChannelId(entry.id), entry.detail))?);
        }
    }
    for key in keys {
        if let Some(row) = view.row::<rows::Files>(key)? {
            visit(key, &row);
        }
    }
    Ok(())
}

/// The replies with files in a channel whose IDs are below `before`, the latest first. Needs complete indexes.
///
/// # Errors
/// A failing state.
pub fn replies(view: &dyn View, channel: ChannelId, before: u64, limit: usize) -> Read<Vec<(u64, Place)>> {
    let entries = List(Key::ReplyFiles, channel.0).descending(view, 0..=before.saturating_sub(1), limit).take(limit);
    entries.map(|entry| entry.map(|entry| (entry.rank, Place { channel: entry.id, seq: entry.detail }))).collect()
}

/// The usage of each user and each channel that has files, by ID. The files of a thread count for its channel.
///
/// # Errors
/// A failing state.
pub fn usage_by_owner(view: &dyn View) -> Read<BTreeMap<u64, FileUsage>> {
    let (key, mut parts) = (if is_complete(view)? { Key::TotalFileUsage } else { Key::FileUsage }, Vec::new());
    each::<FileUsage>(view, (key(1), key(u64::MAX)), |key, row| parts.push((key.rank() as u64, *row)))?;
    let mut sums = BTreeMap::<u64, FileUsage>::new();
    for (id, part) in parts {
        let sum = sums.entry(usage_owner(view, id)?).or_default();
        *sum = FileUsage { files: sum.files + part.files, bytes: sum.bytes + part.bytes };
    }
    Ok(sums)
}
