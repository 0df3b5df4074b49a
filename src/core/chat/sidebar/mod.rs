//! How people arrange their conversations: sections, favourites, and what they want to read again. Nobody else learns of it.
//!
//! - What is in a section is a list of ids and nothing more: who may read what is asked where it is read.
//! - The read mark never goes back. That somebody wants to read again lies beside it, and is over as soon as the mark moves.

pub(crate) mod closed;
pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Context, Reply, Ruled, head, threads};
use crate::access::stream;
use crate::command::{ArrangeSidebar, MarkUnread};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode, at_most};
use crate::rows::{self, Section, SectionKind, Sidebar};
use crate::view::{View, ViewError, ViewExt};

/// How somebody arranges the list.
///
/// # Errors
/// A failing state.
pub fn of(view: &(impl View + ?Sized), user: UserId) -> Result<Arc<Sidebar>, ViewError> {
    let as_it_comes = || Arc::new(Sidebar { version: 1, sections: Vec::new() });
    Ok(view.row::<Sidebar>(Key::Sidebar(user))?.unwrap_or_else(as_it_comes))
}

/// Arranges the actor's list: the whole of it, as it is to be.
pub(crate) fn arrange(ctx: &mut Context<'_>, command: &ArrangeSidebar) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    let wanted = command.sidebar.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let held = of(&ctx.changes, user)?;
    if held.version != wanted.version {
        return Err(Refusal::stale(Current::Sidebar((&*held).into())).into());
    }
    at_most(wanted.sections.len(), limits::SECTIONS_MAX, "sections")?;
    let placed = wanted.sections.iter().map(|section| section.channels.len()).sum();
    at_most(placed, limits::SECTIONS_CHANNELS_MAX, "conversations in sections")?;
    if !is_sound(&wanted.sections) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let new = Sidebar { version: held.version + 1, sections: wanted.sections.clone() };
    let sidebar = event::Sidebar::from(&new);
    ctx.changes.put(Key::Sidebar(user), new)?;
    ctx.events.push(Event::SidebarUpdated { user, sidebar: sidebar.clone() });
    Ok(Reply::Sidebar(sidebar))
}

/// Whether a conversation is among somebody's favourites.
pub fn is_favourite(view: &(impl View + ?Sized), user: UserId, id: ChannelId) -> Result<bool, ViewError> {
    Ok(of(view, user)?.sections.iter().any(|one| one.kind() == SectionKind::Favourites && one.channels.contains(&id.0)))
}

/// Adds a favourite or removes it. One that is in another section, or beyond the limits, is not added.
pub(crate) fn set_favourite(ctx: &mut Context<'_>, user: UserId, id: ChannelId, is_favourite: bool) -> Ruled<()> {
    let held = of(&ctx.changes, user)?;
    let mut sections = held.sections.clone();
    if sections.iter().all(|one| one.kind() != SectionKind::Favourites) {
        sections.insert(0, Section { kind: SectionKind::Favourites.into(), ..Section::default() });
    }
    for section in sections.iter_mut().filter(|one| one.kind() == SectionKind::Favourites) {
        section.channels.retain(|other| *other != id.0);
        section.channels.extend(is_favourite.then_some(id.0));
    }
    let placed: usize = sections.iter().map(|section| section.channels.len()).sum();
    if placed <= limits::SECTIONS_CHANNELS_MAX && sections.len() <= limits::SECTIONS_MAX && is_sound(&sections) {
        let new = Sidebar { version: held.version + 1, sections };
        ctx.events.push(Event::SidebarUpdated { user, sidebar: (&new).into() });
        ctx.changes.put(Key::Sidebar(user), new)?;
    }
    Ok(())
}

/// Whether each conversation has one place, each section of one's own a name that no other has, and each other kind is there once.
fn is_sound(sections: &[Section]) -> bool {
    let (mut kinds, mut channels) = (BTreeSet::new(), BTreeSet::new());
    let alone = |section: &Section| {
        let named = section.kind() == SectionKind::Own && SectionKind::try_from(section.kind).is_ok();
        named != section.name.is_empty() && kinds.insert((section.kind, section.name.clone()))
    };
    sections.iter().all(alone) && sections.iter().flat_map(|section| &section.channels).all(|id| channels.insert(*id))
}

/// Marks a conversation or a thread as unread from a message on, or forgets that. Only followers have a read mark in a thread,
/// so the actor follows it from now on.
pub(crate) fn mark_unread(ctx: &mut Context<'_>, command: MarkUnread) -> Ruled<Reply> {
    let (user, id) = (UserId(ctx.acting_user()?.id), ChannelId(command.channel));
    let stream = stream(&ctx.changes, id)?;
    if stream.thread.is_some() && !ctx.can_mark_replies()? {
        return Err(RefusalCode::ChannelNotFound.into());
    }
    ctx.acting_seat(&stream.channel)?.read()?;
    if command.seq > head(&ctx.changes, id)?.last_seq {
        return Err(RefusalCode::MessageNotFound.into());
    }
    let key = Key::UnreadFrom(user, id);
    let read_seq = match stream.thread {
        None => ctx.changes.row::<rows::Membership>(Key::Membership(user, id))?.map_or(0, |row| row.read_seq),
        Some(_) if command.seq == 0 => 0,
        Some(_) => threads::ensure_following(ctx, id, user)?,
    };
    // What was not read yet needs no mark.
    let new = (1..=read_seq).contains(&command.seq).then_some(rows::UnreadFrom { seq: command.seq, read_seq });
    let held = ctx.changes.row::<rows::UnreadFrom>(key)?;
    if held.as_deref() == new.as_ref() {
        return Ok(Reply::Done);
    }
    match new {
        Some(new) => ctx.changes.put(key, new)?,
        None => ctx.changes.delete(key)?,
    }
    ctx.events.push(Event::UnreadMarked { user, channel_id: id, from: new.as_ref().map(Into::into) });
    Ok(Reply::Done)
}
