//! Stores and discards evidence. A row is found by its content, so storing it again changes nothing.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use prost::Message as _;

use super::commands::Evidence;
use super::coverage::Coverage;
use super::evidence::last_preserved_ms;
use super::row::{EarlyExpiry, Preserved, PreservedKind};
use super::{clock, note_removal, removals, update_state};
use crate::chat::{Context, Ruled, files};
use crate::command::FilePlace;
use crate::ids::{ChannelId, ID_EPOCH_MS, UserId, first_id_at};
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::rows::{File, Reference, Value};
use crate::sites::{self, Read};
use crate::view::{View, ViewExt};

/// The lower bits of a slot come from a hash of the content, and the rest from the time in the message's ID.
const SLOTS_PER_MS: u64 = first_id_at(ID_EPOCH_MS + 1);

/// The coverage of each conversation, read once.
pub(crate) struct Coverages {
    read: fn(&dyn View, ChannelId, u64) -> Read<Coverage>,
    now_ms: u64,
    known: BTreeMap<ChannelId, Coverage>,
}

impl Coverages {
    pub(crate) fn new(read: fn(&dyn View, ChannelId, u64) -> Read<Coverage>, now_ms: u64) -> Self {
        Self { read, now_ms, known: BTreeMap::new() }
    }

    pub(crate) fn of(&mut self, view: &dyn View, channel: ChannelId) -> Read<&Coverage> {
        Ok(match self.known.entry(channel) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert((self.read)(view, channel, self.now_ms)?),
        })
    }
}

impl Preserved {
    /// Where the rows of a message are, among those of others. A collision can move one beyond the end.
    #[must_use]
    pub const fn usual_keys(channel: ChannelId, message: u64) -> std::ops::RangeInclusive<Key> {
        let first = message - message % SLOTS_PER_MS;
        Key::Preserved(channel, first)..=Key::Preserved(channel, first + (SLOTS_PER_MS - 1))
    }

    /// What identifies its text, whatever else the version had and however it was removed.
    pub(crate) fn text(&self) -> Self {
        let Self { kind, message, author, written_ms, choices, .. } = *self;
        Self { kind, message, author, written_ms, choices, body: self.body.clone(), ..Self::default() }
    }

    pub(super) fn without_content(&self) -> Self {
        let Self { message, root, author, created_ms, removal, removed_by, is_early, .. } = *self;
        Self { message, root, author, created_ms, removal, removed_by, is_early, ..Self::default() }
    }

    /// Whether only the fifth rules write it.
    pub(crate) const fn needs_fifth_rules(&self) -> bool {
        self.is_early || self.active_ms > 0 || self.kind > PreservedKind::Reaction as i32
    }

    /// Whether it would include another if it had the content of its absent files.
    fn may_include(&self, other: &Self) -> bool {
        self.includes(other) || {
            let files = [&self.files[..], &self.absent_files].concat();
            !self.absent_files.is_empty() && Self { files, ..self.clone() }.includes(other)
        }
    }

    /// Whether it has all the content of another.
    #[must_use]
    pub fn includes(&self, other: &Self) -> bool {
        self.text() == other.text()
            && other.files.iter().all(|file| self.files.contains(file))
            && other.absent_files.iter().all(|file| self.files.contains(file) || self.absent_files.contains(file))
            && (other.extras.is_none() || self.extras == other.extras)
            && (other.transcript.is_none() || self.transcript == other.transcript)
            && self.press == other.press
    }
}

/// The slot of the first row that `matches`, or else a free one.
fn find(
    view: &dyn View,
    channel: ChannelId,
    row: &Preserved,
    matches: fn(&Preserved, &Preserved) -> bool,
) -> Read<(u64, Option<Arc<Preserved>>)> {
    let hash = sites::name::hash(&row.text().encode_to_vec());
    let mut slot = row.message - row.message % SLOTS_PER_MS + hash % SLOTS_PER_MS;
    loop {
        match view.row::<Preserved>(Key::Preserved(channel, slot))? {
            Some(other) if !matches(&other, row) => slot = slot.wrapping_add(1),
            found => return Ok((slot, found)),
        }
    }
}

/// Whether this evidence is stored.
pub fn is_preserved(view: &dyn View, channel: ChannelId, row: &Preserved) -> Read<bool> {
    Ok(find(view, channel, row, Preserved::includes)?.1.is_some())
}

/// Stores evidence unless it is stored already. `has_content` says whether a file that this command has released was at this site.
pub(crate) fn store(
    ctx: &mut Context<'_>,
    channel: ChannelId,
    mut row: Preserved,
    has_content: &dyn Fn(&Key) -> Read<bool>,
) -> Ruled<()> {
    for file in std::mem::take(&mut row.files) {
        let key = files::content_key(&file.hash);
        let is_here = ctx.changes.get(&key)?.is_some() || has_content(&key)?;
        if is_here { &mut row.files } else { &mut row.absent_files }.push(file);
    }
    insert(ctx, channel, row, &mut files::refer).map(drop)
}

/// Stores evidence, or adds to a stored row what it lacks. `refer` counts each new reference to a file. Returns the slot if it changed.
pub(crate) fn insert(
    ctx: &mut Context<'_>,
    channel: ChannelId,
    row: Preserved,
    refer: &mut dyn FnMut(&mut Context<'_>, &File) -> Ruled<()>,
) -> Ruled<Option<u64>> {
    let matches = if has_fifth_rules(&ctx.changes)? { Preserved::may_include } else { Preserved::includes };
    let (slot, old) = find(&ctx.changes, channel, &row, matches)?;
    if row.is_early && old.as_ref().is_none_or(|old| !old.is_early) {
        let EarlyExpiry { records, newest_ms } = *ctx.changes.row(Key::EarlyExpiry(channel))?.unwrap_or_default();
        let early = EarlyExpiry { records: records + 1, newest_ms: newest_ms.max(row.created_ms) };
        ctx.changes.put(Key::EarlyExpiry(channel), early)?;
    }
    let Some(old) = old else {
        row.files.iter().try_for_each(|file| refer(ctx, file))?;
        let removed_ms = if row.removed_ms > 0 { row.removed_ms } else { ctx.now_ms };
        ctx.changes.replace(Key::Preserved(channel, slot), None, Preserved { removed_ms, ..row });
        update_state(ctx, |state| state.preserved += 1)?;
        return Ok(Some(slot));
    };
    let mut new = Preserved {
        is_early: old.is_early || row.is_early,
        active_ms: old.active_ms.max(row.active_ms),
        ..(*old).clone()
    };
    for file in new.absent_files.extract_if(.., |file| row.files.contains(file) && !old.files.contains(file)) {
        refer(ctx, &file)?;
        new.files.push(file);
    }
    if new == *old {
        return Ok(None);
    }
    ctx.changes.put(Key::Preserved(channel, slot), new)?;
    Ok(Some(slot))
}

/// Stores evidence from a diverged tail. Its files come with the tail's other files.
pub(super) fn store_late(ctx: &mut Context<'_>, Evidence { channel, rows, held_members }: &Evidence) -> Ruled<()> {
    let channel = ChannelId(crate::merge::alias(&ctx.changes, *channel)?);
    for user in held_members {
        ctx.changes.put(Key::HeldMember(channel, UserId(*user)), Reference { id: ctx.now_ms })?;
    }
    rows.iter().try_for_each(|row| store(ctx, channel, row.clone(), &|_| Ok(true)))
}

/// Keeps the name and hash of a lost file, and gives up the reference to its content.
pub(super) fn write_off(ctx: &mut Context<'_>, place: &FilePlace) -> Ruled<()> {
    let key = Key::Preserved(ChannelId(place.of), place.seq);
    let Some(mut row) = ctx.changes.row::<Preserved>(key)?.map(Arc::unwrap_or_clone) else { return Ok(()) };
    for file in row.files.extract_if(.., |file| file.hash == place.hash) {
        files::let_go(ctx, &file)?;
        row.absent_files.push(file);
    }
    Ok(ctx.changes.put(key, row)?)
}

/// Removes the rows that have not been covered during the notice period.
pub(super) fn discard(ctx: &mut Context<'_>, keys: &[Key]) -> Ruled<()> {
    clock::require_running(ctx)?;
    let (mut coverages, mut counts) = (Coverages::new(Coverage::recent, ctx.now_ms), BTreeMap::new());
    for key in keys {
        if let (Key::Preserved(channel, _), Some(Value::Preserved(row))) = (*key, ctx.changes.get(key)?)
            && !coverages.of(&ctx.changes, channel)?.covers(&row)
        {
            // A hold that was placed later may cover another part of its message.
            let coverage = coverages.of(&ctx.changes, channel)?;
            if coverage.has_dated_hold()
                && let Some(held) =
                    coverage.admit((*row).clone(), last_preserved_ms(&ctx.changes, channel, row.message)?)
            {
                ctx.changes.put(*key, held)?;
                continue;
            }
            row.files.iter().try_for_each(|file| files::let_go(ctx, file))?;
            ctx.changes.delete(*key)?;
            *counts.entry(channel).or_default() += 1;
            update_state(ctx, |state| state.preserved = state.preserved.saturating_sub(1))?;
            note_removal(ctx)?;
            sites::extension::fills::note_gap(ctx)?;
        }
    }
    counts.into_iter().try_for_each(|(channel, count)| Ok(removals::count_discarded(ctx, channel, count)?))
}
