//! The rows of channels, members and webhooks.

use super::{names, reindex, visible};
use crate::access::is_open;
use crate::chat::{Ruled, channels, groups, head, marks, suspensions};
use crate::event::{self, Audience, Event, OwnMember};
use crate::ids::{ChannelId, UserId, WebhookId};
use crate::keys::Key;
use crate::rows::{self, ChannelKind, NotifyLevel, Reference};
use crate::sites::ledger::Ledger;
use crate::sites::name::{Kind, Name};
use crate::sites::{cells, index};
use crate::view::ViewExt;

pub(super) fn channel(ledger: &mut Ledger<'_, '_>, id: u64) -> Ruled<()> {
    let (name, key) = (|kind| Name::new(kind, id), Key::Channel(ChannelId(id)));
    let Some(mut row) = cells::proto::<rows::Channel>(ledger.view(), &name(Kind::Channel))? else { return Ok(()) };
    let (old, holds) = (ledger.view().row::<rows::Channel>(key)?, ledger.holds(id)?);
    row.id = id;
    row.name = cells::json(ledger.view(), &name(Kind::ChannelName))?;
    row.topic = cells::json(ledger.view(), &name(Kind::Topic))?;
    row.archived = cells::json(ledger.view(), &name(Kind::Archived))?;
    row.version = old.as_ref().map_or(0, |old| old.version);
    if is_open(row.kind()) {
        let current = old.as_ref().map(|old| old.name.as_str());
        row.name = names::claim(ledger, Key::ChannelName, id, current, holds.then_some(row.name))?;
    }
    match row.direct.first().zip(row.direct.last()) {
        Some((low, high)) if row.kind() == ChannelKind::Direct => {
            let pair = Key::DirectPair(UserId(*low), UserId(*high));
            reindex(ledger, id, Some(pair), holds.then_some(pair))?;
        }
        // A group whose members are still on their way must not look like a private channel, which admins can join.
        _ => row.direct = old.as_ref().map_or(row.direct, |old| old.direct.clone()),
    }
    if !holds || old.as_deref() != Some(&row) {
        ledger.set(key, holds.then_some(rows::Channel { version: row.version + 1, ..row }))?;
        announce(ledger, id)?;
    }
    Ok(())
}

/// Tells the members that a channel has changed.
pub(super) fn announce(ledger: &mut Ledger<'_, '_>, id: u64) -> Ruled<()> {
    channels::announce(ledger.ctx, ChannelId(id))
}

pub(super) fn slow_mode(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (id, slow_seconds) = (ChannelId(name.scope), cells::json(ledger.view(), name)?);
    let old = marks::of_channel(ledger.view(), id)?;
    if old.slow_seconds == slow_seconds {
        return Ok(());
    }
    marks::put_of_channel(ledger.ctx, id, rows::ChannelMarks { slow_seconds, ..old })?;
    announce(ledger, id.0)
}

pub(super) fn replies(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (channel_id, allowed) = (ChannelId(name.scope), cells::json::<bool>(ledger.view(), name)?);
    if ledger.set(Key::RepliesAllowed(channel_id), allowed.then_some(Reference { id: name.scope }))? {
        ledger.ctx.events.push(Event::RepliesUpdated { channel_id, allowed });
    }
    Ok(())
}

pub(super) fn member(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (channel_id, user) = (ChannelId(name.scope), UserId(name.user));
    let (key, own_key) = (Key::Member(channel_id, user), Key::Membership(user, channel_id));
    let Some(channel) = ledger.view().row::<rows::Channel>(Key::Channel(channel_id))? else { return Ok(()) };
    let old = ledger.view().row::<rows::Membership>(own_key)?;
    let Some(member) = visible::<rows::Member>(ledger, &name.with_kind(Kind::Member))? else {
        if ledger.set(key, None::<rows::Member>)? {
            ledger.ctx.changes.delete(own_key)?;
            ledger.ctx.events.push(Event::MemberRemoved { channel_id, user_id: user });
            count_members(ledger, channel_id, -1)?;
        }
        return update_group(ledger, &channel, user, None).map(drop);
    };
    count_members(ledger, channel_id, old.is_none().into())?;
    let channel = update_group(ledger, &channel, user, Some(old.is_none()))?;
    let view = ledger.view();
    let notify: Option<NotifyLevel> = cells::json(view, &name.with_kind(Kind::Notify))?;
    let read_seq = match &old {
        Some(old) => old.read_seq,
        None => index::read_seq(view, channel_id, user.0, &cells::get(view, &name.with_kind(Kind::Read))?.marks)?,
    };
    let membership =
        rows::Membership { read_seq, notify: notify.unwrap_or_else(|| channels::default_notify(&channel)).into() };
    let (shown, own) = (event::Member::of(user, &member), OwnMember::of(&member, &membership));
    let (has_changed, has_own_changed) = (ledger.set(key, Some(member))?, ledger.set(own_key, Some(membership))?);
    if old.is_none() {
        let entry = channels::entry_for(ledger.view(), &channel, user)?;
        ledger
            .ctx
            .events
            .extend([Event::MemberAdded { channel_id, member: shown }, Event::ChannelCreated { user, entry }]);
        return Ok(());
    }
    ledger.ctx.events.extend(has_changed.then_some(Event::MemberUpdated { channel_id, member: shown }));
    ledger.ctx.events.extend(has_own_changed.then_some(Event::MembershipUpdated { user, channel_id, member: own }));
    Ok(())
}

fn count_members(ledger: &mut Ledger<'_, '_>, id: ChannelId, change: i32) -> Ruled<()> {
    let old = head(ledger.view(), id)?;
    ledger.set(
        Key::ChannelHead(id),
        Some(rows::ChannelHead { members: old.members.saturating_add_signed(change), ..*old }),
    )?;
    Ok(())
}

/// Keeps the people of a group equal to its members, and returns the channel. `is_new` is `None` for a user who is no member.
fn update_group(
    ledger: &mut Ledger<'_, '_>,
    old: &rows::Channel,
    user: UserId,
    is_new: Option<bool>,
) -> Ruled<rows::Channel> {
    let (mut new, joins) = (old.clone(), is_new.is_some());
    if (is_new == Some(true) || old.direct.contains(&user.0) != joins)
        && cells::proto::<rows::Channel>(ledger.view(), &Name::new(Kind::Channel, old.id))?
            .is_some_and(|row| row.is_group())
    {
        new.version += 1;
        new.direct.retain(|other| *other != user.0);
        new.direct.extend(joins.then_some(user.0));
        new.direct.sort_unstable();
        groups::set_people(ledger.ctx, old, old.direct.first().map_or(user, |first| UserId(*first)), new.clone())?;
    }
    Ok(new)
}

pub(super) fn suspension(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (id, user) = (ChannelId(name.scope), UserId(name.user));
    let Some(row) = visible::<rows::Suspension>(ledger, name)? else {
        return suspensions::forget(ledger.ctx, (id, user));
    };
    if ledger.set(Key::Suspension(id, user), Some(row))? {
        ledger.ctx.events.push(Event::ModerationChanged { audience: Audience::User(user) });
    }
    if ledger.set(Key::SuspendedFrom(user, id), Some(Reference { id: id.0 }))? {
        let private = ledger.view().row::<rows::Channel>(Key::Channel(id))?.filter(|channel| !is_open(channel.kind()));
        let then = private.map(|channel| rows::Earlier { body: channel.name.clone(), at_ms: row.since_ms });
        ledger.set(Key::NameAtSuspension(user, id), then)?;
    }
    Ok(())
}

pub(super) fn webhook(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let (channel_id, id) = (ChannelId(name.scope), WebhookId(name.id));
    let Some(row) = cells::proto::<rows::Webhook>(ledger.view(), name)? else { return Ok(()) };
    let old = ledger.view().row::<rows::Webhook>(Key::Webhook(id))?;
    if ledger.set(Key::Webhook(id), Some(row.clone()))? {
        let token = |row: &rows::Webhook| row.token_hash.as_ref().try_into().ok().map(Key::WebhookToken);
        reindex(ledger, id.0, old.as_deref().and_then(token), token(&row))?;
        ledger.ctx.changes.put(Key::ChannelWebhook(channel_id, id), Reference { id: id.0 })?;
        if old.is_some_and(|old| old.name != row.name) {
            ledger.ctx.events.push(Event::WebhookUpdated { channel_id, user: event::User::of_webhook(&row, None) });
        }
    }
    Ok(())
}
