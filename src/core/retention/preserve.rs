//! Preservation: compares the rows before and after a command, and copies aside whatever covered evidence has disappeared.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use prost::Message as _;

use super::commands::Evidence;
use super::coverage::Coverage;
use super::row::{Preserved, PreservedKind, Removal};
use super::{clock, floor, holds, note_removal, scan, update_state};
use crate::chat::{Context, Ruled, files, polls, reactions};
use crate::command::FilePlace;
use crate::ids::{ChannelId, ID_EPOCH_MS, UserId, first_id_at};
use crate::keys::Key;
use crate::rows::{Message, PressResult, Reactions, Reactor, Reference, Value};
use crate::sites::{self, Read};
use crate::view::{View, ViewExt, Write};

type Place = (ChannelId, u64);

/// The lower bits of a slot come from a hash of the content, and the rest from the time in the message's ID.
const SLOTS_PER_MS: u64 = first_id_at(ID_EPOCH_MS + 1);

/// The coverage of each conversation, read once.
pub(super) struct Coverages {
    read: fn(&dyn View, ChannelId, u64) -> Read<Coverage>,
    now_ms: u64,
    known: BTreeMap<ChannelId, Coverage>,
}

impl Coverages {
    pub(super) fn new(read: fn(&dyn View, ChannelId, u64) -> Read<Coverage>, now_ms: u64) -> Self {
        Self { read, now_ms, known: BTreeMap::new() }
    }

    pub(super) fn of(&mut self, view: &dyn View, channel: ChannelId) -> Read<&Coverage> {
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
    fn text(&self) -> Self {
        let Self { kind, message, author, written_ms, choices, .. } = *self;
        Self { kind, message, author, written_ms, choices, body: self.body.clone(), ..Self::default() }
    }

    fn without_content(&self) -> Self {
        let Self { message, root, author, created_ms, removal, removed_by, .. } = *self;
        Self { message, root, author, created_ms, removal, removed_by, ..Self::default() }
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

/// Where to store evidence; `None` if it is stored already.
fn free_slot(view: &dyn View, channel: ChannelId, row: &Preserved) -> Read<Option<u64>> {
    let hash = sites::name::hash(&row.text().encode_to_vec());
    let mut slot = row.message - row.message % SLOTS_PER_MS + hash % SLOTS_PER_MS;
    while let Some(other) = view.row::<Preserved>(Key::Preserved(channel, slot))? {
        if other.includes(row) {
            return Ok(None);
        }
        slot = slot.wrapping_add(1);
    }
    Ok(Some(slot))
}

/// Whether this evidence is stored.
pub fn is_preserved(view: &dyn View, channel: ChannelId, row: &Preserved) -> Read<bool> {
    Ok(free_slot(view, channel, row)?.is_none())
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
    let Some(slot) = free_slot(&ctx.changes, channel, &row)? else { return Ok(()) };
    row.files.iter().try_for_each(|file| files::refer(ctx, file))?;
    let removed_ms = if row.removed_ms > 0 { row.removed_ms } else { ctx.now_ms };
    ctx.changes.replace(Key::Preserved(channel, slot), None, Preserved { removed_ms, ..row });
    Ok(update_state(ctx, |state| state.preserved += 1)?)
}

pub(super) fn follow(ctx: &mut Context<'_>, before: &dyn View, writes: &[Write], actor: u64) -> Ruled<()> {
    let mut found = memberships(ctx, writes, actor)?;
    let (view, mut coverages) = (&ctx.changes, Coverages::new(Coverage::of, ctx.now_ms));
    // The changed messages by ID: their channel, their place, and a row without content.
    let mut changed = BTreeMap::new();
    for write in writes {
        if let Some(Value::Conflict(row)) = write.before.as_ref().or(write.after.as_ref()) {
            found.extend(crate::merge::conflicting_version(before, row)?);
        }
        let (Key::Message(stream, seq) | Key::Tally(stream, seq) | Key::Reactions(stream, seq)) = write.key else {
            continue;
        };
        let channel = floor::channel_of(before, stream)?;
        if coverages.of(view, channel)?.is_empty() {
            continue;
        }
        let [old, new] = [before, view].map(|view| view.row::<Message>(Key::Message(stream, seq)));
        let (Some(old), Some(new)) = (old?.filter(|row| row.deleted_ms == 0), new?) else { continue };
        let removal = match new.deleted_ms {
            0 => Removal::Edited,
            _ if new.is_stub() => Removal::Expired,
            _ => Removal::Deleted,
        };
        let removed_by = if actor == 0 { sites::evidence::last_writer(view, stream, old.id)? } else { actor };
        let version = sites::evidence::version(before, (stream, seq), &old)?;
        let version = Preserved { removal: removal.into(), removed_by, ..version };
        changed.insert(old.id, (channel, (stream, seq), version.without_content()));
        if new.deleted_ms > 0 || old != new && !sites::evidence::version(view, (stream, seq), &new)?.includes(&version)
        {
            found.push((channel, version));
        }
    }
    for write in view.writes().iter().filter(|_| !changed.is_empty()) {
        if let Key::Earlier(id, _) | Key::Vote(id, _) | Key::Press(id, _) | Key::Reactor(id, _) = write.key
            && let Some((channel, place, about)) = changed.get(&id).filter(|_| write.before != write.after)
        {
            found.extend(lost_part(before, write, *place, about.clone())?.map(|row| (*channel, row)));
        }
    }
    for (channel, row) in found {
        if coverages.of(&ctx.changes, channel)?.covers(&row) {
            store(ctx, channel, row, &|key| Ok(before.get(key)?.is_some()))?;
        }
    }
    Ok(())
}

/// The joins and leaves among some writes. A conversation stays covered after a held person has left it.
fn memberships(ctx: &mut Context<'_>, writes: &[Write], actor: u64) -> Read<Vec<(ChannelId, Preserved)>> {
    let (mut found, at_ms) = (Vec::new(), ctx.now_ms);
    let has_left = writes.iter().any(|write| matches!(write.key, Key::Member(..)) && write.after.is_none());
    // A released hold counts too, because another site may have extended it.
    let holds = if has_left { holds::all(&ctx.changes)? } else { Vec::new() };
    for write in writes {
        let Key::Member(channel, user) = write.key else { continue };
        if write.after.is_none() && holds.iter().any(|(_, hold)| hold.names(user.0)) {
            ctx.changes.put(Key::HeldMember(channel, user), Reference { id: at_ms })?;
        }
        let (kind, written_ms) = match &write.after {
            Some(Value::Member(row)) => (PreservedKind::Joined, row.joined_ms),
            // Nobody leaves when a site hides a channel.
            _ if ctx.changes.get(&Key::Channel(channel))?.is_none() => continue,
            _ => (PreservedKind::Left, at_ms),
        };
        let row = Preserved { kind: kind.into(), message: ctx.id, author: user.0, ..Preserved::default() };
        found.push((channel, Preserved { created_ms: written_ms, written_ms, removed_by: actor, ..row }));
    }
    Ok(found)
}

/// All that the removal of a message would preserve.
pub fn evidence_in(view: &dyn View, place: Place, row: &Message) -> Read<Vec<Preserved>> {
    if row.deleted_ms > 0 {
        return Ok(Vec::new());
    }
    let (version, id) = (sites::evidence::version(view, place, row)?, row.id);
    let [first, last] = [0, u64::MAX]
        .map(|at| [Key::Earlier(id, at), Key::Vote(id, UserId(at)), Key::Press(id, at), Key::Reactor(id, UserId(at))]);
    let (about, mut found) = (version.without_content(), vec![version]);
    for part in first.into_iter().zip(last).flat_map(|(first, last)| scan::values(view, first..=last)) {
        let (key, value) = part?;
        found.extend(lost_part(view, &Write { key, before: Some(value), after: None }, place, about.clone())?);
    }
    Ok(found)
}

/// The evidence in a changed row that belongs to a message.
fn lost_part(before: &dyn View, write: &Write, place: Place, about: Preserved) -> Read<Option<Preserved>> {
    let part = |kind: PreservedKind, UserId(author), written_ms, body| Preserved {
        kind: kind.into(),
        author,
        written_ms,
        body,
        ..about.clone()
    };
    Ok(match (write.key, &write.before) {
        (_, Some(Value::Earlier(old))) => {
            let text = part(PreservedKind::Version, UserId(about.author), old.at_ms, old.body.clone());
            Some(Preserved { removal: Removal::Edited.into(), removed_by: about.author, ..text })
        }
        (Key::Vote(_, user), Some(Value::Vote(old))) if old.choices != 0 => {
            let vote =
                Preserved { choices: old.choices, ..part(PreservedKind::Vote, user, old.at_ms, old.note.clone()) };
            polls::of_message(before, place)?.filter(|poll| !poll.anonymous).map(|_| vote)
        }
        (Key::Press(message, id), Some(Value::Press(old))) => {
            let notice = before.row::<PressResult>(Key::PressResult(message, id))?.unwrap_or_default().notice.clone();
            let press = part(PreservedKind::Press, UserId(old.user), old.at_ms, notice);
            Some(Preserved { press: Some(old.input.clone()), ..press })
        }
        (Key::Reactor(_, user), Some(Value::Reactor(old))) => {
            let kept = if let Some(Value::Reactor(new)) = &write.after { new.slots } else { 0 };
            let all = before.row::<Reactions>(Key::Reactions(place.0, place.1))?.unwrap_or_default();
            let lost = reactions::chosen(&all, &Reactor { slots: old.slots & !kept }).join(" ");
            (!lost.is_empty()).then(|| part(PreservedKind::Reaction, user, about.created_ms, lost))
        }
        _ => None,
    })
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
    let Some(mut row) = ctx.changes.row::<Preserved>(key)?.map(std::sync::Arc::unwrap_or_clone) else { return Ok(()) };
    for file in row.files.extract_if(.., |file| file.hash == place.hash) {
        files::let_go(ctx, &file)?;
        row.absent_files.push(file);
    }
    Ok(ctx.changes.put(key, row)?)
}

/// Removes the rows that have not been covered during the notice period.
pub(super) fn discard(ctx: &mut Context<'_>, keys: &[Key]) -> Ruled<()> {
    clock::require_running(ctx)?;
    let mut coverages = Coverages::new(Coverage::recent, ctx.now_ms);
    for key in keys {
        if let (Key::Preserved(channel, _), Some(Value::Preserved(row))) = (*key, ctx.changes.get(key)?)
            && !coverages.of(&ctx.changes, channel)?.covers(&row)
        {
            row.files.iter().try_for_each(|file| files::let_go(ctx, file))?;
            ctx.changes.delete(*key)?;
            update_state(ctx, |state| state.preserved = state.preserved.saturating_sub(1))?;
            note_removal(ctx)?;
        }
    }
    Ok(())
}
