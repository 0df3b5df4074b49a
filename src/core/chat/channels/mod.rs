//! Channels and their members.
//!
//! - A direct channel has two people (or one, for notes to self) and exists once per pair.
//! - Names of public and announcement channels are unique without regard to case.
//! - Guests write to, and add, only people they share a channel with: of others they do not learn that they exist.
//! - Nobody learns of a private channel they are not in: its refusals are those of a channel that does not exist.

pub(crate) mod commands;

use std::sync::Arc;

use super::{Context, Reply, Ruled, active_user, bots, groups, head, pictures, readers, suspensions};
use crate::access::{self, channel, is_open, knows};
use crate::assistants::accounts;
use crate::audit::{self, Act};
use crate::command::{CreateChannel, OpenDirect, PutMember, RemoveMember, SetManager, UpdateChannel, UpdateMembership};
use crate::event::{self, ChannelEntry, Event, OwnMember};
use crate::ids::{ChannelId, UserId};
use crate::keys::{Key, name_hash};
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows::{self, ChannelKind, MemberRole, NotifyLevel, Role};
use crate::view::{Direction, View, ViewExt};

/// Somebody about to become a member.
pub(crate) struct Joining<'a> {
    pub(crate) channel: &'a rows::Channel,
    pub(crate) user: UserId,
    pub(crate) role: MemberRole,
}

/// Whether a user is a member.
pub(crate) fn is_member(ctx: &Context<'_>, channel: ChannelId, user: UserId) -> Ruled<bool> {
    Ok(ctx.changes.get(&Key::Member(channel, user))?.is_some())
}

/// Adds a member who is not one yet: both sides, the head's count, the events. What was said before counts as read.
pub(crate) fn join(ctx: &mut Context<'_>, joining: Joining<'_>) -> Ruled<ChannelEntry> {
    let notify = default_notify(joining.channel);
    join_with(ctx, joining, notify)
}

/// Like [`join`], with another notification level than the channel's default.
pub(crate) fn join_with(ctx: &mut Context<'_>, joining: Joining<'_>, notify: NotifyLevel) -> Ruled<ChannelEntry> {
    let Joining { channel: row, user, role } = joining;
    let id = ChannelId(row.id);
    // Only before the log: counting would hold up the apply thread.
    if ctx.index == Context::UNLOGGED && ctx.actor.user == user.0 {
        let all = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
        let most = crate::limits::CONVERSATIONS_PER_PERSON_MAX;
        if ctx.changes.scan(all, Direction::Up, most)?.len() >= most {
            return Err(RefusalCode::TooManyConversations.into());
        }
    }
    let mut head = (*head(&ctx.changes, id)?).clone();
    head.members += 1;
    let member = rows::Member { role: role.into(), joined_ms: ctx.now_ms };
    let membership = rows::Membership { read_seq: head.last_seq, notify: notify.into() };
    let view = event::Member::of(user, &member);
    suspensions::forget(ctx, (id, user))?;
    ctx.changes.put(Key::Member(id, user), member)?;
    ctx.changes.put(Key::Membership(user, id), membership)?;
    ctx.changes.put(Key::ChannelHead(id), head)?;
    let entry = entry_for(&ctx.changes, row, user)?;
    ctx.events.push(Event::MemberAdded { channel_id: id, member: view });
    ctx.events.push(Event::ChannelCreated { user, entry: entry.clone() });
    Ok(entry)
}

/// Makes a private, public or announcement channel with the actor as its manager.
pub(crate) fn create(ctx: &mut Context<'_>, command: &CreateChannel) -> Ruled<Reply> {
    let actor = ctx.acting_user()?;
    let kind = ChannelKind::try_from(command.kind).map_err(|_| RefusalCode::InvalidCommand)?;
    let least = if kind == ChannelKind::Announcement { Role::Admin } else { Role::Bot };
    if actor.role() < least {
        return Err(RefusalCode::Forbidden.into());
    }
    if kind == ChannelKind::Direct {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let row = rows::Channel {
        id: ctx.id,
        kind: kind.into(),
        name: command.name.clone(),
        topic: command.topic.clone(),
        creator: actor.id,
        created_ms: ctx.now_ms,
        archived: false,
        version: 1,
        direct: Vec::new(),
    };
    claim_name(ctx, &row)?;
    ctx.changes.put(Key::Channel(ChannelId(ctx.id)), row.clone())?;
    let manager = Joining { channel: &row, user: UserId(actor.id), role: MemberRole::Manager };
    let mut entry = join(ctx, manager)?;
    for id in &command.members {
        let user = UserId(*id);
        active_user(&ctx.changes, user)?;
        bots::may_be_added(ctx, user)?;
        if !is_member(ctx, ChannelId(row.id), user)? {
            let joined = join(ctx, Joining { channel: &row, user, role: MemberRole::Member })?;
            entry.channel.member_count = joined.channel.member_count;
        }
    }
    let after = Some(audit::channel(&row, &*head(&ctx.changes, ChannelId(row.id))?));
    ctx.audit(Act { action: "channel.create", kind: "channel", target: row.id, before: None, after });
    Ok(Reply::Entry { entry, created: true })
}

/// Takes the name of a public or announcement channel, or refuses.
pub(crate) fn claim_name(ctx: &mut Context<'_>, row: &rows::Channel) -> Ruled<()> {
    if !is_open(row.kind()) {
        return Ok(());
    }
    let key = Key::ChannelName(name_hash(&row.name));
    match ctx.changes.row::<rows::Reference>(key)? {
        Some(taken) if taken.id != row.id => Err(RefusalCode::ChannelNameTaken.into()),
        _ => Ok(ctx.changes.put(key, rows::Reference { id: row.id })?),
    }
}

/// Opens the direct channel with somebody, or finds it.
pub(crate) fn open_direct(ctx: &mut Context<'_>, command: &OpenDirect) -> Ruled<Reply> {
    let actor = ctx.acting_user()?;
    let (own, other) = (UserId(actor.id), UserId(command.user));
    let (low, high) = if own <= other { (own, other) } else { (other, own) };
    let pair = Key::DirectPair(low, high);
    if let Some(found) = ctx.changes.row::<rows::Reference>(pair)? {
        let row = channel(&ctx.changes, ChannelId(found.id))?;
        let entry = entry_for(&ctx.changes, &row, own)?;
        return Ok(Reply::Entry { entry, created: false });
    }
    let reaches_anyone = bots::writes_to_anyone(&ctx.changes, own)?;
    if !reaches_anyone && !knows(&ctx.changes, &actor, other)? && !accounts::is_offered(ctx, other)? {
        return Err(RefusalCode::UserNotFound.into());
    }
    active_user(&ctx.changes, other)?;
    bots::may_be_added(ctx, other)?;
    if !reaches_anyone {
        bots::may_be_added(ctx, own)?;
    }
    let mut direct = vec![low.0, high.0];
    direct.dedup();
    let row = rows::Channel {
        id: ctx.id,
        kind: ChannelKind::Direct.into(),
        creator: own.0,
        created_ms: ctx.now_ms,
        version: 1,
        direct: direct.clone(),
        ..rows::Channel::default()
    };
    ctx.changes.put(pair, rows::Reference { id: ctx.id })?;
    ctx.changes.put(Key::Channel(ChannelId(ctx.id)), row.clone())?;
    for user in direct {
        join(ctx, Joining { channel: &row, user: UserId(user), role: MemberRole::Member })?;
    }
    let entry = entry_for(&ctx.changes, &row, own)?;
    Ok(Reply::Entry { entry, created: true })
}

/// Tells the members that a channel has changed.
pub(crate) fn announce(ctx: &mut Context<'_>, id: ChannelId) -> Ruled<()> {
    let head = head(&ctx.changes, id)?;
    if let Some(row) = ctx.changes.row::<rows::Channel>(Key::Channel(id))?.filter(|_| head.members > 0) {
        let channel = pictures::shown(&ctx.changes, &row, &head)?;
        ctx.events.push(Event::ChannelUpdated { channel });
    }
    Ok(())
}

/// A channel as one user sees it.
pub(crate) fn entry_for(view: &(impl View + ?Sized), row: &rows::Channel, user: UserId) -> Ruled<ChannelEntry> {
    let role = view.row::<rows::User>(Key::User(user))?.map_or(Role::Guest, |row| row.role());
    Ok(access::entry(view, row, (user, role))?.1)
}

/// The channel, when the actor may manage it.
fn managed(ctx: &Context<'_>, id: ChannelId) -> Ruled<Arc<rows::Channel>> {
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    Ok(row)
}

/// Changes a channel's name, topic or whether it is archived.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateChannel) -> Ruled<Reply> {
    if !ctx.actor.is_operator() {
        ctx.acting_user()?;
    }
    let row = channel(&ctx.changes, ChannelId(command.channel))?;
    ctx.acting_seat(&row)?.rename()?;
    change(ctx, &row, command)
}

/// Changes a channel, whoever asked.
pub(crate) fn change(ctx: &mut Context<'_>, row: &rows::Channel, command: &UpdateChannel) -> Ruled<Reply> {
    let id = ChannelId(row.id);
    let head = head(&ctx.changes, id)?;
    let before = pictures::shown(&ctx.changes, row, &head)?;
    if row.version != command.version {
        return Err(Refusal::stale(Current::Channel(before)).into());
    }
    if before.importing && command.archived.is_some() {
        return Err(RefusalCode::ChannelImporting.into());
    }
    // People leave a group; nobody closes it for the others.
    if row.kind() == ChannelKind::Direct || row.is_group() && command.archived.is_some() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let mut new = row.clone();
    new.version += 1;
    new.topic = command.topic.clone().unwrap_or(new.topic);
    new.archived = command.archived.unwrap_or(new.archived);
    if let Some(name) = &command.name {
        new.name.clone_from(name);
        claim_name(ctx, &new)?;
        if name_hash(&row.name) != name_hash(name) && row.kind() != ChannelKind::Private {
            ctx.changes.delete(Key::ChannelName(name_hash(&row.name)))?;
        }
    }
    let after = pictures::shown(&ctx.changes, &new, &head)?;
    let (was, is) = (Some(audit::channel(row, &head)), Some(audit::channel(&new, &head)));
    ctx.changes.put(Key::Channel(id), new)?;
    // What people call their own conversation is no administrative act.
    if !row.is_group() {
        ctx.audit(Act { action: "channel.update", kind: "channel", target: id.0, before: was, after: is });
    }
    ctx.events.push(Event::ChannelUpdated { channel: after.clone() });
    Ok(Reply::Channel(after))
}

/// Adds a member (by members of the channel, and by admins where it is no secret), joins, or changes a member's role.
pub(crate) fn put_member(ctx: &mut Context<'_>, command: &PutMember) -> Ruled<Reply> {
    let acting = ctx.acting_user()?;
    let (id, user) = (ChannelId(command.channel), UserId(command.user));
    let row = channel(&ctx.changes, id)?;
    let seat = ctx.acting_seat(&row)?;
    suspensions::may_come(ctx, &seat, ((id, user), &acting))?;
    let role = command.role.map(MemberRole::try_from).transpose().map_err(|_| RefusalCode::InvalidCommand)?;
    if role == Some(MemberRole::Manager) {
        seat.manage()?;
        accounts::require_ordinary(ctx, user.0)?;
    }
    let Some(member) = ctx.changes.row::<rows::Member>(Key::Member(id, user))? else {
        if acting.id != user.0 {
            readers::check_add(&ctx.changes, id, &seat)?;
        }
        if !knows(&ctx.changes, &acting, user)? {
            return Err(RefusalCode::UserNotFound.into());
        }
        return add(ctx, Joining { channel: &row, user, role: role.unwrap_or(MemberRole::Member) });
    };
    let Some(role) = role.filter(|role| *role != member.role()) else {
        return Ok(Reply::Member(event::Member::of(user, &member)));
    };
    seat.manage()?;
    let new = rows::Member { role: role.into(), ..(*member).clone() };
    let view = event::Member::of(user, &new);
    let (before, after) = (Some(audit::member(user, &member)), Some(audit::member(user, &new)));
    ctx.changes.put(Key::Member(id, user), new)?;
    ctx.audit(Act { action: "member.update", kind: "channel", target: id.0, before, after });
    ctx.events.push(Event::MemberUpdated { channel_id: id, member: view.clone() });
    Ok(Reply::Member(view))
}

/// Adds somebody who exists and may act; adding somebody else leaves a trace.
fn add(ctx: &mut Context<'_>, joining: Joining<'_>) -> Ruled<Reply> {
    let (id, user) = (ChannelId(joining.channel.id), joining.user);
    active_user(&ctx.changes, user)?;
    bots::may_be_added(ctx, user)?;
    if accounts::get(&ctx.changes, user.0)?.is_some() {
        ctx.acting_seat(joining.channel)?.manage()?;
    }
    join(ctx, joining)?;
    let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?.ok_or(RefusalCode::InvalidCommand)?;
    let view = event::Member::of(user, &member);
    let own = ctx.actor.user == user.0;
    if !own || ctx.has_third_rules()? {
        let (action, after) = (if own { "member.join" } else { "member.add" }, Some(audit::member(user, &member)));
        ctx.audit(Act { action, kind: "channel", target: id.0, before: None, after });
    }
    Ok(Reply::Member(view))
}

/// Gives a channel a manager that nobody manages any more. Others decide for themselves: a private one is refused like one that does
/// not exist, also to those who are in it.
pub(crate) fn set_manager(ctx: &mut Context<'_>, command: &SetManager) -> Ruled<Reply> {
    ctx.require_admin()?;
    let (id, user) = (ChannelId(command.channel), UserId(command.user));
    let row = channel(&ctx.changes, id)?;
    if !access::is_known_to_admins(&ctx.changes, &row)? {
        return Err(RefusalCode::ChannelNotFound.into());
    }
    let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?.ok_or(RefusalCode::NotInChannel)?;
    accounts::require_ordinary(ctx, user.0)?;
    active_user(&ctx.changes, user)?;
    if member.role() == MemberRole::Manager {
        return Ok(Reply::Member(event::Member::of(user, &member)));
    }
    let new = rows::Member { role: MemberRole::Manager.into(), ..(*member).clone() };
    let view = event::Member::of(user, &new);
    let (before, after) = (Some(audit::member(user, &member)), Some(audit::member(user, &new)));
    ctx.changes.put(Key::Member(id, user), new)?;
    ctx.audit(Act { action: "channel.set_manager", kind: "channel", target: id.0, before, after });
    ctx.events.push(Event::MemberUpdated { channel_id: id, member: view.clone() });
    Ok(Reply::Member(view))
}

/// Leaves, or removes somebody.
pub(crate) fn remove_member(ctx: &mut Context<'_>, command: &RemoveMember) -> Ruled<Reply> {
    let acting = ctx.acting_user()?;
    let (id, user) = (ChannelId(command.channel), UserId(command.user));
    let row = channel(&ctx.changes, id)?;
    let own = acting.id == user.0;
    if !own && !super::apps::may_remove(ctx, id, user)? {
        managed(ctx, id)?;
    }
    let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?;
    let Some(member) = member else {
        ctx.acting_seat(&row)?.see()?;
        if !own && ctx.has_third_rules()? {
            return suspensions::remove_for_good(ctx, (id, user));
        }
        return Err(RefusalCode::UserNotFound.into());
    };
    if row.kind() == ChannelKind::Direct {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    // Admins do not learn of groups.
    if !own || !row.is_group() && ctx.has_third_rules()? {
        let (action, before) = (if own { "member.leave" } else { "member.remove" }, Some(audit::member(user, &member)));
        ctx.audit(Act { action, kind: "channel", target: id.0, before, after: None });
    }
    take_out(ctx, &row, (user, &member))?;
    Ok(Reply::Done)
}

/// Takes a member out of a channel, whoever may.
pub(crate) fn take_out(
    ctx: &mut Context<'_>,
    row: &rows::Channel,
    (user, member): (UserId, &rows::Member),
) -> Ruled<()> {
    let id = ChannelId(row.id);
    let mut head = (*head(&ctx.changes, id)?).clone();
    head.members = head.members.saturating_sub(1);
    ctx.changes.delete(Key::Member(id, user))?;
    ctx.changes.delete(Key::Membership(user, id))?;
    ctx.changes.put(Key::ChannelHead(id), head)?;
    ctx.events.push(Event::MemberRemoved { channel_id: id, user_id: user });
    if row.is_group() {
        groups::left(ctx, row, user)?;
    }
    if row.kind() == ChannelKind::Private && ctx.has_third_rules()? {
        super::sponsors::remove_bots(ctx, row, user)?;
    }
    if row.kind() == ChannelKind::Private && member.role() == MemberRole::Manager {
        hand_over(ctx, id, user)?;
    }
    Ok(())
}

/// A private channel has always a manager, as nobody outside could name one: when the last one goes, the member who has
/// been there longest takes over. Guests, bots and disabled accounts come last.
fn hand_over(ctx: &mut Context<'_>, id: ChannelId, gone: UserId) -> Ruled<()> {
    let range = Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX));
    let mut members = Vec::new();
    let corrected = ctx.has_third_rules()?;
    for (key, row) in ctx.changes.rows::<rows::Member>(range, Direction::Up, usize::MAX)? {
        // A scan still finds those whom this entry removed, such as the bots of whoever left.
        if (!corrected || ctx.changes.get(&key)?.is_some()) && accounts::get(&ctx.changes, key.rank() as u64)?.is_none()
        {
            members.push((key, row));
        }
    }
    let others = members.iter().filter_map(|(key, row)| match key {
        Key::Member(_, user) if *user != gone => Some((*user, row)),
        _ => None,
    });
    if others.clone().any(|(_, row)| row.role() == MemberRole::Manager) {
        return Ok(());
    }
    let (prefers_staff, mut ranked) = (crate::machine::has_fourth_rules(&ctx.changes)?, Vec::new());
    for (user, row) in others {
        let account = ctx.changes.row::<rows::User>(Key::User(user))?.unwrap_or_default();
        let is_last_resort = prefers_staff && (account.disabled || matches!(account.role(), Role::Guest | Role::Bot));
        ranked.push(((is_last_resort, row.joined_ms, user), row));
    }
    let Some(((.., heir), row)) = ranked.into_iter().min_by_key(|(rank, _)| *rank) else { return Ok(()) };
    let new = rows::Member { role: MemberRole::Manager.into(), ..(**row).clone() };
    let view = event::Member::of(heir, &new);
    ctx.changes.put(Key::Member(id, heir), new)?;
    ctx.events.push(Event::MemberUpdated { channel_id: id, member: view });
    Ok(())
}

/// Changes one's own side of a membership.
pub(crate) fn update_membership(ctx: &mut Context<'_>, command: &UpdateMembership) -> Ruled<Reply> {
    let acting = ctx.acting_user()?;
    let (id, user) = (ChannelId(command.channel), UserId(acting.id));
    let notify = NotifyLevel::try_from(command.notify).map_err(|_| RefusalCode::InvalidCommand)?;
    let row = ctx.changes.row::<rows::Membership>(Key::Membership(user, id))?;
    let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?;
    let (row, member) = row.zip(member).ok_or(RefusalCode::ChannelNotFound)?;
    let new = rows::Membership { notify: notify.into(), ..(*row).clone() };
    let view = OwnMember::of(&member, &new);
    ctx.changes.put(Key::Membership(user, id), new)?;
    ctx.events.push(Event::MembershipUpdated { user, channel_id: id, member: view.clone() });
    Ok(Reply::OwnMember(view))
}

/// The notification level of a new member.
pub fn default_notify(row: &rows::Channel) -> NotifyLevel {
    let is_loud = matches!(row.kind(), ChannelKind::Announcement | ChannelKind::Direct) || row.is_group();
    if is_loud { NotifyLevel::All } else { NotifyLevel::Mentions }
}
