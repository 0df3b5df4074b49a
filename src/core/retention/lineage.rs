//! The lasting facts that coverage rests on: what a conversation was created as, whose history it holds, and who was ever in it.
//!
//! They are recorded whether or not retention is in use, because a policy or hold may come later.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::row::{Lineage, Origin};
use super::scan;
use crate::chat::Context;
use crate::chat::history::{self, row::ImportedChannel};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::{Key, name_hash};
use crate::machine::has_fifth_rules;
use crate::rows::{Channel, ChannelHead, ChannelKind, Reference};
use crate::sites::mutation::Mutation;
use crate::sites::{self, Read};
use crate::view::{View, ViewExt, Write};

impl Lineage {
    pub(crate) fn join(&self, other: &Self) -> Self {
        let continues: BTreeSet<u64> = self.continues.iter().chain(&other.continues).copied().collect();
        Self { origin: self.origin().max(other.origin()).into(), continues: continues.into_iter().collect() }
    }
}

/// What is recorded of a conversation.
pub fn of(view: &dyn View, channel: ChannelId) -> Read<Arc<Lineage>> {
    Ok(view.row(Key::Lineage(channel))?.unwrap_or_default())
}

pub(crate) fn add(ctx: &mut Context<'_>, channel: ChannelId, added: &Lineage) -> Read<()> {
    let old = of(&ctx.changes, channel)?;
    let new = old.join(added);
    if new == *old { Ok(()) } else { ctx.changes.put(Key::Lineage(channel), new) }
}

fn member_count(view: &dyn View, channel: ChannelId) -> Read<u32> {
    Ok(view.row::<ChannelHead>(Key::ChannelHead(channel))?.map_or(0, |head| head.members))
}

/// What a conversation was created as. A direct message counts as a group, and the result is never [`Origin::Unrecorded`].
pub fn origin(view: &dyn View, row: &Channel) -> Read<Origin> {
    let id = ChannelId(row.id);
    if !row.direct.is_empty() {
        return Ok(Origin::Group);
    }
    if row.kind() != ChannelKind::Private || !has_fifth_rules(view)? || Mutation::PresentShape.is_on() {
        return Ok(Origin::Channel);
    }
    Ok(match of(view, id)?.origin() {
        _ if row.name.is_empty() || sites::evidence::has_participants(view, id)? => Origin::Group,
        Origin::Unrecorded if member_count(view, id)? == 0 => Origin::Unknown,
        Origin::Unrecorded => Origin::Channel,
        recorded => recorded,
    })
}

/// Whether a person is in a conversation, or ever was.
pub fn has_been_member(view: &dyn View, channel: ChannelId, user: UserId) -> Read<bool> {
    Ok(view.get(&Key::Member(channel, user))?.is_some()
        || view.get(&Key::HeldMember(channel, user))?.is_some()
        || has_fifth_rules(view)? && sites::evidence::has_member_cell(view, channel, user)?)
}

/// Records that the author of an imported message was in its conversation. They may have left it in the source.
pub(crate) fn note_author(ctx: &mut Context<'_>, channel: ChannelId, user: UserId) -> Read<()> {
    if has_been_member(&ctx.changes, channel, user)? || !has_fifth_rules(&ctx.changes)? {
        return Ok(());
    }
    ctx.changes.put(Key::HeldMember(channel, user), Reference { id: ctx.now_ms })
}

/// Whether a person has been in one of the direct or group messages among some conversations.
pub fn is_party(view: &dyn View, channels: &[u64], user: UserId) -> Read<bool> {
    for id in channels.iter().copied().map(ChannelId) {
        if let Some(row) = view.row::<Channel>(Key::Channel(id))?
            && origin(view, &row)? == Origin::Group
            && (row.direct.contains(&user.0) || has_been_member(view, id, user)?)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Everyone who is in a conversation, or ever was.
pub fn people(view: &dyn View, channel: ChannelId) -> Read<BTreeSet<u64>> {
    let mut found = sites::evidence::member_cells(view, channel)?;
    for key in [Key::Member, Key::HeldMember] {
        for row in scan::values(view, key(channel, UserId(0))..=key(channel, UserId(u64::MAX))) {
            found.insert(row?.0.rank() as u64);
        }
    }
    Ok(found)
}

/// Records who has left, and the origin of a private channel whose row and members no longer show it.
pub(super) fn observe(ctx: &mut Context<'_>, before: &dyn View, command: &Command) -> Read<()> {
    let changed = |write: &Write| match write.key {
        Key::Member(channel, user) if write.before.is_some() != write.after.is_some() => {
            Some((channel, write.after.is_none().then_some(user)))
        }
        Key::Channel(channel) => Some((channel, None)),
        _ => None,
    };
    let changes: BTreeSet<_> = ctx.changes.writes().iter().filter_map(changed).collect();
    if changes.is_empty() || !has_fifth_rules(&ctx.changes)? {
        return Ok(());
    }
    for (id, leaver) in changes {
        // Nobody leaves when a site hides a channel.
        let Some(new) = ctx.changes.row::<Channel>(Key::Channel(id))? else { continue };
        if let Some(user) = leaver.filter(|_| !Mutation::PresentShape.is_on()) {
            ctx.changes.put(Key::HeldMember(id, user), Reference { id: ctx.now_ms })?;
        }
        let old = before.row::<Channel>(Key::Channel(id))?;
        let was = old.map_or(Ok(Origin::Channel), |old| origin(before, &old))?;
        // A packet brings a channel ahead of its members.
        let is_known = was == Origin::Group || !matches!(command, Command::Site(_));
        if is_known && new.kind() == ChannelKind::Private && origin(&ctx.changes, &new)? != was && new.direct.is_empty()
        {
            add(ctx, id, &Lineage { origin: was.into(), continues: Vec::new() })?;
        }
    }
    Ok(())
}

/// The archives that version 0.3 imported beside a conversation, each with that conversation, unless it is recorded.
pub(super) fn unlinked_archives(view: &dyn View) -> Read<Vec<(u64, u64)>> {
    let mut found = Vec::new();
    for link in scan::by_id::<ImportedChannel>(view, Key::ImportedChannel) {
        let ImportedChannel { channel, is_separate, .. } = *link?.1;
        if is_separate
            && of(view, ChannelId(channel))?.continues.is_empty()
            && let Some(row) = view.row::<Channel>(Key::Channel(ChannelId(channel)))?
        {
            found.extend(beside(view, &row)?.filter(|id| *id != channel).map(|id| (channel, id)));
        }
    }
    Ok(found)
}

/// An archive has the people of its conversation, or its name followed by the source in brackets.
fn beside(view: &dyn View, archive: &Channel) -> Read<Option<u64>> {
    if archive.direct.is_empty() {
        let Some((name, _)) = archive.name.rsplit_once(" (") else { return Ok(None) };
        return Ok(view.row::<Reference>(Key::ChannelName(name_hash(name)))?.map(|row| row.id));
    }
    let kind = if archive.direct.len() > 2 { ChannelKind::Private } else { ChannelKind::Direct };
    Ok(history::find_conversation(view, &Channel { kind: kind.into(), ..archive.clone() })?.map(|id| id.0))
}
