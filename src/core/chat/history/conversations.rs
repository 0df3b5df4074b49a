//! The conversations of an import, their members and their read marks.

use super::commands::{Finish, ImportChannel, ImportMembers, MarkHistoryRead};
use super::is_importing;
use super::row::{ImportedChannel, Importing};
use crate::access::{channel, is_open};
use crate::audit::Act;
use crate::chat::channels::{self, Joining, announce};
use crate::chat::{Context, Ruled, groups, head, messages, pictures};
use crate::ids::{ChannelId, UserId};
use crate::keys::{Key, name_hash};
use crate::limits::GROUP_PEOPLE_MAX;
use crate::refusal::RefusalCode;
use crate::retention::{lineage, row::Lineage};
use crate::rows::{self, ChannelKind, MemberRole, Reference};
use crate::sites::{self, Read};
use crate::view::{View, ViewExt as _};

/// The key under which a conversation is unique. A private channel has none.
pub(super) fn unique_key(row: &rows::Channel) -> Option<Key> {
    match row.kind() {
        ChannelKind::Direct => Some(Key::DirectPair(UserId(*row.direct.first()?), UserId(*row.direct.last()?))),
        ChannelKind::Private => row.is_group().then(|| groups::key(&row.direct)),
        ChannelKind::Public | ChannelKind::Announcement => Some(Key::ChannelName(name_hash(&row.name))),
    }
}

/// The existing conversation with the same people, or the public channel with the same name.
pub fn find_conversation(view: &dyn View, row: &rows::Channel) -> Read<Option<ChannelId>> {
    if row.is_group() {
        return groups::find(view, &row.direct);
    }
    let Some(key) = unique_key(row) else { return Ok(None) };
    Ok(view.row::<Reference>(key)?.map(|found| ChannelId(found.id)))
}

/// Links a source channel to a conversation. One that is new, empty or importing takes the source's name and topic, and becomes read-only.
pub(super) fn import(ctx: &mut Context<'_>, command: &ImportChannel) -> Ruled<()> {
    let ImportChannel { key, link, channel: wanted, picture, continues } = command;
    let id = if link.channel == 0 { create(ctx, wanted)? } else { ChannelId(link.channel) };
    let old = channel(&ctx.changes, id)?;
    if is_open(old.kind()) != is_open(wanted.kind()) {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let is_linked = ctx.changes.get(&Key::ImportedChannel(*key))?.is_some();
    if link.channel == 0 || is_importing(&ctx.changes, id)? || !is_linked && head(&ctx.changes, id)?.last_seq == 0 {
        ctx.changes.put(Key::Importing(id), Importing { stays_archived: wanted.archived, since_ms: ctx.now_ms })?;
        let topic = if wanted.topic.is_empty() { &old.topic } else { &wanted.topic }.clone();
        let name = if wanted.name.is_empty() { &old.name } else { &wanted.name }.clone();
        let row = rows::Channel { archived: true, name, topic, version: old.version + 1, ..(*old).clone() };
        if is_open(row.kind()) && name_hash(&row.name) != name_hash(&old.name) {
            channels::claim_name(ctx, &row)?;
            ctx.changes.delete(Key::ChannelName(name_hash(&old.name)))?;
        }
        ctx.changes.put(Key::Channel(id), row.clone())?;
        if picture.is_some() {
            pictures::put(ctx, id.0, picture.as_ref())?;
        }
        announce(ctx, id)?;
        row.direct.iter().try_for_each(|user| join(ctx, &row, UserId(*user), MemberRole::Member))?;
    } else if !ctx.changes.row::<rows::Message>(Key::Message(id, 1))?.is_some_and(|first| first.is_imported()) {
        return Err(RefusalCode::StaleVersion.into());
    }
    lineage::add(ctx, id, &Lineage { continues: continues.clone(), ..Lineage::default() })?;
    Ok(ctx.changes.put(Key::ImportedChannel(*key), ImportedChannel { channel: id.0, ..*link })?)
}

fn create(ctx: &mut Context<'_>, wanted: &rows::Channel) -> Ruled<ChannelId> {
    let people = match wanted.kind() {
        ChannelKind::Direct => 1..=2,
        ChannelKind::Private => 0..=GROUP_PEOPLE_MAX,
        ChannelKind::Public | ChannelKind::Announcement => 0..=0,
    };
    if !people.contains(&wanted.direct.len()) || !wanted.direct.is_sorted_by(|one, other| one < other) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let key = unique_key(wanted);
    let id = match key {
        Some(Key::DirectPair(low, high)) if sites::own(&ctx.changes)?.is_some() => sites::direct_id(low.0, high.0),
        _ => ctx.id,
    };
    match key {
        Some(key) if ctx.changes.get(&key)?.is_none() => ctx.changes.put(key, Reference { id })?,
        // A second group of the same people holds their history, and only a group that stays open is found.
        Some(key) if wanted.is_group() && !wanted.archived => ctx.changes.put(key, Reference { id })?,
        Some(_) if !wanted.is_group() => return Err(RefusalCode::ChannelNameTaken.into()),
        _ => {}
    }
    let created_ms = if (1..ctx.now_ms).contains(&wanted.created_ms) { wanted.created_ms } else { ctx.now_ms };
    ctx.changes.put(Key::Channel(ChannelId(id)), rows::Channel { id, created_ms, version: 0, ..wanted.clone() })?;
    Ok(ChannelId(id))
}

pub(super) fn join(ctx: &mut Context<'_>, channel: &rows::Channel, user: UserId, role: MemberRole) -> Ruled<()> {
    ctx.changes.get(&Key::User(user))?.ok_or(RefusalCode::UserNotFound)?;
    let id = ChannelId(channel.id);
    if !channels::is_member(ctx, id, user)? && ctx.changes.get(&Key::Suspension(id, user))?.is_none() {
        channels::join(ctx, Joining { channel, user, role })?;
    }
    Ok(())
}

pub(super) fn set_members(ctx: &mut Context<'_>, command: &ImportMembers) -> Ruled<()> {
    let id = ChannelId(command.channel);
    let row = super::require_importing(ctx, id)?;
    let adds = !command.managers.is_empty() || !command.members.is_empty();
    if row.kind() == ChannelKind::Direct || row.is_group() && adds {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    ctx.changes.scan_own_writes();
    for (users, role) in [(&command.managers, MemberRole::Manager), (&command.members, MemberRole::Member)] {
        users.iter().try_for_each(|user| join(ctx, &row, UserId(*user), role))?;
    }
    for user in command.removed.iter().copied().map(UserId) {
        if let Some(member) = ctx.changes.row::<rows::Member>(Key::Member(id, user))? {
            // A group's row changes with each removal.
            let row = channel(&ctx.changes, id)?;
            channels::take_out(ctx, &row, (user, &member))?;
        }
    }
    Ok(())
}

pub(super) fn mark_read(ctx: &mut Context<'_>, command: &MarkHistoryRead) -> Ruled<()> {
    let id = ChannelId(command.channel);
    command.users.iter().try_for_each(|user| messages::move_read_mark(ctx, id, UserId(*user), command.seq))?;
    if command.is_last { announce(ctx, id) } else { Ok(()) }
}

/// Opens conversations for writing, and with the last of them ends the import.
pub(super) fn finish(ctx: &mut Context<'_>, command: &Finish) -> Ruled<()> {
    for id in command.channels.iter().copied().map(ChannelId) {
        let mark = ctx.changes.row::<Importing>(Key::Importing(id))?;
        let Some((mark, old)) = mark.zip(ctx.changes.row::<rows::Channel>(Key::Channel(id))?) else { continue };
        ctx.changes.delete(Key::Importing(id))?;
        let row = rows::Channel { archived: mark.stays_archived, version: old.version + 1, ..(*old).clone() };
        let channel = pictures::shown(&ctx.changes, &row, &*head(&ctx.changes, id)?)?;
        ctx.changes.put(Key::Channel(id), row)?;
        ctx.events.push(crate::event::Event::ChannelUpdated { channel });
    }
    if command.is_last {
        super::complete(ctx, 0..=u64::MAX)?;
        ctx.changes.delete(Key::ImportSite)?;
        ctx.audit(Act { action: "history.import_finish", kind: "settings", target: 0, before: None, after: None });
    }
    Ok(())
}
