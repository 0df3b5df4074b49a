//! Conversations of several people, who are all alike in them: groups.
//!
//! - A group is a private channel that names its people, without a manager. A client that does not know groups shows it as one.
//! - The same people have one group. When somebody leaves, it is that of those who stay, if they have no other.
//! - People are added with the history by `additions`. To add them without it, a client opens the group of all of them.

pub(crate) mod additions;
pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use super::channels::{self, Joining, entry_for};
use super::{Context, Reply, Ruled, active_user, bots, head, pictures};
use crate::access::{channel, channels_of, knows};
use crate::command::OpenGroup;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::{Key, LookupHash};
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, ChannelKind, MemberRole};
use crate::view::{View, ViewError, ViewExt};

/// Fewer have a direct channel.
const PEOPLE_LEAST: usize = 3;

/// By what the group of these people is found. They are in order.
pub(super) fn key(people: &[u64]) -> Key {
    let mut hasher = blake3::Hasher::new();
    for id in people {
        hasher.update(&id.to_be_bytes());
    }
    let mut hash = LookupHash::default();
    hasher.finalize_xof().fill(&mut hash);
    Key::GroupOf(hash)
}

/// The group of these people. An archive of their imported history does not count, because nobody can write there.
pub(super) fn find(view: &dyn View, people: &[u64]) -> Result<Option<ChannelId>, ViewError> {
    let Some(id) = view.row::<rows::Reference>(key(people))?.map(|found| ChannelId(found.id)) else { return Ok(None) };
    let is_archive = view.row::<rows::Channel>(Key::Channel(id))?.is_some_and(|row| row.archived)
        && view.row::<super::history::row::Importing>(Key::Importing(id))?.is_none_or(|mark| mark.stays_archived);
    Ok((!is_archive).then_some(id))
}

/// Opens the group of the actor and these people, or finds it.
pub fn open(ctx: &mut Context<'_>, command: &OpenGroup) -> Ruled<Reply> {
    let actor = ctx.acting_user()?;
    let own = UserId(actor.id);
    let people = together(own, command);
    if people.len() < PEOPLE_LEAST {
        return Err(RefusalCode::InvalidCommand.into());
    }
    if people.len() > limits::GROUP_PEOPLE_MAX {
        return Err(RefusalCode::TooManyInGroup.into());
    }
    if let Some(found) = find(&ctx.changes, &people)? {
        let row = channel(&ctx.changes, found)?;
        return Ok(Reply::Entry { entry: entry_for(&ctx.changes, &row, own)?, created: false });
    }
    // First whether one may know of them: nothing else may be told of those whom one does not.
    for id in &people {
        if !knows(&ctx.changes, &actor, UserId(*id))? || ctx.changes.get(&Key::User(UserId(*id)))?.is_none() {
            return Err(RefusalCode::UserNotFound.into());
        }
    }
    for id in &people {
        active_user(&ctx.changes, UserId(*id))?;
        bots::may_be_added(ctx, UserId(*id))?;
    }
    let row = make(ctx, own, people)?;
    Ok(Reply::Entry { entry: entry_for(&ctx.changes, &row, own)?, created: true })
}

/// The actor and the others, each once, in order.
fn together(own: UserId, command: &OpenGroup) -> Vec<u64> {
    let mut people = command.people.clone();
    people.push(own.0);
    people.sort_unstable();
    people.dedup();
    people
}

fn make(ctx: &mut Context<'_>, own: UserId, people: Vec<u64>) -> Ruled<rows::Channel> {
    let row = rows::Channel {
        id: ctx.id,
        kind: ChannelKind::Private.into(),
        creator: own.0,
        created_ms: ctx.now_ms,
        version: 1,
        direct: people,
        ..rows::Channel::default()
    };
    ctx.changes.put(key(&row.direct), rows::Reference { id: ctx.id })?;
    ctx.changes.put(Key::Channel(ChannelId(ctx.id)), row.clone())?;
    for user in &row.direct {
        channels::join(ctx, Joining { channel: &row, user: UserId(*user), role: MemberRole::Member })?;
    }
    Ok(row)
}

/// Opens a group of a diverged tail under its original id; where the active's side has opened one too, that one stands for it.
pub(crate) fn open_late(ctx: &mut Context<'_>, command: &OpenGroup) -> Ruled<Reply> {
    let own = UserId(ctx.actor.user);
    let mut people = Vec::new();
    for id in together(own, command) {
        people.extend(ctx.changes.get(&Key::User(UserId(id)))?.map(|_| id));
    }
    if people.is_empty() {
        return Err(RefusalCode::UserNotFound.into());
    }
    if let Some(found) = find(&ctx.changes, &people)? {
        ctx.changes.put(Key::ChannelAlias(ChannelId(ctx.id)), rows::Reference { id: found.0 })?;
        return Ok(Reply::Done);
    }
    make(ctx, own, people)?;
    Ok(Reply::Done)
}

/// Somebody has left: the group is that of those who stay, unless they have one already.
pub(super) fn left(ctx: &mut Context<'_>, row: &rows::Channel, user: UserId) -> Ruled<()> {
    let mut new = row.clone();
    new.version += 1;
    new.direct.retain(|id| *id != user.0);
    set_people(ctx, row, user, new)
}

/// Replaces a group's row by one with other people, and updates which group is found for each set. `user` is one of the old set.
pub(crate) fn set_people(ctx: &mut Context<'_>, row: &rows::Channel, user: UserId, new: rows::Channel) -> Ruled<()> {
    let id = ChannelId(row.id);
    let before = key(&row.direct);
    if ctx.changes.row::<rows::Reference>(before)?.is_some_and(|found| found.id == row.id) {
        ctx.changes.delete(before)?;
        if let Some(other) = another_of(&ctx.changes, row, user)? {
            ctx.changes.put(before, rows::Reference { id: other })?;
        }
    }
    let after = key(&new.direct);
    if !new.direct.is_empty() && find(&ctx.changes, &new.direct)?.is_none() {
        ctx.changes.put(after, rows::Reference { id: row.id })?;
    }
    let shown = pictures::shown(&ctx.changes, &new, &*head(&ctx.changes, id)?)?;
    ctx.changes.put(Key::Channel(id), new)?;
    ctx.events.push(Event::ChannelUpdated { channel: shown });
    Ok(())
}

/// Another group of the same people: people who left others may have become those of this one.
fn another_of(view: &(impl View + ?Sized), row: &rows::Channel, user: UserId) -> Result<Option<u64>, ViewError> {
    for id in channels_of(view, user)? {
        let other = view.row::<rows::Channel>(Key::Channel(id))?;
        if other.is_some_and(|other| other.id != row.id && other.is_group() && other.direct == row.direct) {
            return Ok(Some(id.0));
        }
    }
    Ok(None)
}

/// What a group is called: its name, or its people.
///
/// # Errors
/// A failing state.
pub fn title(view: &(impl View + ?Sized), row: &rows::Channel) -> Result<String, ViewError> {
    if !row.name.is_empty() {
        return Ok(row.name.clone());
    }
    let mut names = Vec::with_capacity(row.direct.len());
    for id in &row.direct {
        names.extend(view.row::<rows::User>(Key::User(UserId(*id)))?.map(|user| user.display_name.clone()));
    }
    Ok(names.join(", "))
}
