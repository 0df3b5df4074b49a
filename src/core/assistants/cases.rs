//! Help desk cases. A desk has one private channel per visitor, with an ID derived from both, so two sites open the same one.

use serde_json::json;

use super::commands::{AssignCase, CaseAction, UpdateCase};
use super::post::{self, Post};
use super::questions::{self, Lane};
use super::row::{Automatic, AutomaticKind, Case, CaseState, Desk};
use super::{accounts, require};
use crate::access;
use crate::audit::Act;
use crate::chat::channels::{self, Joining};
use crate::chat::messages::SentRings;
use crate::chat::{Context, Ruled, active_user, senders};
use crate::event::{Audience, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{CHANNEL_NAME_CHARS_MAX, QUESTIONS_AT_ONCE, UNHELPFUL_REPLIES_MAX};
use crate::machine::has_fourth_rules;
use crate::refusal::RefusalCode;
use crate::rows::{self, Called, Calls, ChannelKind, Everybody, Extras, MemberRole, NotifyLevel, Reference};
use crate::sites::name::hash_numbers;
use crate::sites::{DERIVED, Read};
use crate::view::{Direction, View, ViewExt};

/// The `code` of the automatic message that offers a hand-over.
pub const OFFER_CODE: &str = "hand_over_offer";

/// The channel of a visitor's case.
#[must_use]
pub fn channel_id(desk: u64, visitor: UserId) -> ChannelId {
    ChannelId(DERIVED | hash_numbers([u64::from_le_bytes(*b"helpdesk"), desk, visitor.0]))
}

pub(crate) fn channel_name(view: &dyn View, desk: u64, visitor: UserId) -> Read<String> {
    let name = format!("{} · {}", senders::name(view, UserId(desk))?, senders::name(view, visitor)?);
    Ok(name.chars().take(CHANNEL_NAME_CHARS_MAX).collect())
}

/// The case that a channel is.
pub fn get(view: &(impl View + ?Sized), channel: ChannelId) -> Read<Option<Case>> {
    Ok(if channel.0 & DERIVED == 0 { None } else { view.row::<Case>(Key::Case(channel))?.map(|row| *row) })
}

/// Whether the user is on the staff of a desk.
pub fn is_staff(view: &dyn View, desk: u64, user: u64) -> Read<bool> {
    let Some(channel) = staff_channel(view, desk)? else { return Ok(false) };
    Ok(view.get(&Key::Member(channel, UserId(user)))?.is_some() && accounts::person(view, user)?.is_some())
}

fn staff_channel(view: &dyn View, desk: u64) -> Read<Option<ChannelId>> {
    Ok(accounts::get(view, desk)?.and_then(|row| Some(ChannelId(row.desk.as_ref()?.staff_channel))))
}

/// Like [`get`], but a case whose assignee has left it or the staff is waiting again, and one that waits without its visitor is closed.
pub fn current(view: &dyn View, channel: ChannelId) -> Read<Option<Case>> {
    let Some(case) = get(view, channel)? else { return Ok(None) };
    let is_orphaned = case.state() == CaseState::Assigned
        && !(is_staff(view, case.desk, case.assignee)?
            && view.get(&Key::Member(channel, UserId(case.assignee)))?.is_some());
    if !is_orphaned && case.state() != CaseState::Waiting {
        return Ok(Some(case));
    }
    let has_visitor = accounts::person(view, case.visitor)?.is_some()
        && view.get(&Key::Member(channel, UserId(case.visitor)))?.is_some();
    Ok(Some(Case {
        state: if has_visitor { CaseState::Waiting } else { CaseState::Closed }.into(),
        assignee: 0,
        ..case
    }))
}

/// A case that the user may know of, as a member or as staff.
pub fn visible(view: &dyn View, channel: ChannelId, user: UserId) -> Ruled<Case> {
    let case = current(view, channel)?.ok_or(RefusalCode::CaseNotFound)?;
    require(
        view.get(&Key::Member(channel, user))?.is_some() || is_staff(view, case.desk, user.0)?,
        RefusalCode::CaseNotFound,
    )?;
    Ok(case)
}

/// The waiting and assigned cases of a desk, oldest first.
pub fn queue(view: &dyn View, desk: u64) -> Read<Vec<(ChannelId, Case)>> {
    let range = Key::QueuedCase(desk, ChannelId(0))..=Key::QueuedCase(desk, ChannelId(u64::MAX));
    let mut cases = Vec::new();
    for (_, row) in view.rows::<Reference>(range, Direction::Up, usize::MAX)? {
        cases.extend(current(view, ChannelId(row.id))?.map(|case| (ChannelId(row.id), case)));
    }
    cases.retain(|(_, case)| case.state() != CaseState::Closed);
    cases.sort_by_key(|(_, case)| case.since_ms);
    Ok(cases)
}

/// Like [`Case::since_ms`], but for an assigned case the time when the assignee joined it.
pub fn changed_ms(view: &dyn View, channel: ChannelId, case: &Case) -> Read<u64> {
    let assignee = view.row::<rows::Member>(Key::Member(channel, UserId(case.assignee)))?;
    Ok(assignee.map_or(case.since_ms, |member| member.joined_ms.max(case.since_ms)))
}

const fn is_queued(state: CaseState) -> bool {
    matches!(state, CaseState::Waiting | CaseState::Assigned)
}

/// Writes a case with its index, and tells its members and the staff.
pub(crate) fn store(ctx: &mut Context<'_>, channel_id: ChannelId, case: Case) -> Read<()> {
    if get(&ctx.changes, channel_id)? == Some(case) {
        return Ok(());
    }
    ctx.changes.put(Key::Case(channel_id), case)?;
    let index = Key::QueuedCase(case.desk, channel_id);
    match case.state() {
        CaseState::Waiting | CaseState::Assigned => ctx.changes.put(index, Reference { id: channel_id.0 })?,
        CaseState::Automatic | CaseState::Closed => ctx.changes.delete(index)?,
    }
    for told in [channel_id].into_iter().chain(staff_channel(&ctx.changes, case.desk)?) {
        ctx.events.push(Event::CaseUpdated {
            channel_id,
            desk_id: UserId(case.desk),
            audience: Audience::Channel(told),
        });
    }
    Ok(())
}

/// Adds a member who is notified of every message.
fn join(ctx: &mut Context<'_>, id: ChannelId, user: UserId) -> Ruled<()> {
    if channels::is_member(ctx, id, user)? {
        return Ok(());
    }
    let channel = access::channel(&ctx.changes, id)?;
    channels::join_with(ctx, Joining { channel: &channel, user, role: MemberRole::Member }, NotifyLevel::All).map(drop)
}

fn marked(kind: AutomaticKind) -> Extras {
    Extras { automatic: Some(Box::new(Automatic { kind: kind.into(), ..Automatic::default() })), ..Extras::default() }
}

pub(super) fn open(ctx: &mut Context<'_>, rings: &mut SentRings, desk: u64) -> Ruled<()> {
    let (visitor, greeting) = (UserId(ctx.actor.user), accounts::desk(&ctx.changes, desk)?.greeting);
    // A case from a diverged tail is always kept: its messages need it.
    if ctx.late_ms == 0 {
        let row = accounts::get(&ctx.changes, desk)?.unwrap_or_default();
        let is_enabled = super::permitted(active_user(&ctx.changes, UserId(desk)))?.is_some();
        require(is_enabled && accounts::may_use(&ctx.changes, &row, visitor.0)?, RefusalCode::DeskNotFound)?;
    }
    let id = channel_id(desk, visitor);
    if get(&ctx.changes, id)?.is_some() {
        return join(ctx, id, visitor);
    }
    if ctx.changes.get(&Key::Channel(id))?.is_none() {
        let (name, kind) = (channel_name(&ctx.changes, desk, visitor)?, ChannelKind::Private.into());
        let row = rows::Channel {
            id: id.0,
            kind,
            name,
            creator: desk,
            created_ms: ctx.now_ms,
            version: 1,
            ..rows::Channel::default()
        };
        ctx.changes.put(Key::Channel(id), row)?;
    }
    store(ctx, id, Case { desk, visitor: visitor.0, since_ms: ctx.now_ms, ..Case::default() })?;
    join(ctx, id, UserId(desk))?;
    join(ctx, id, visitor)?;
    if greeting.is_empty() {
        return Ok(());
    }
    let extras = marked(AutomaticKind::Greeting);
    post::append(ctx, rings, Post { id: ctx.id, stream: id, sender: UserId(desk), cause: id.0, body: greeting, extras })
}

pub(super) fn update(ctx: &mut Context<'_>, rings: &mut SentRings, command: UpdateCase) -> Ruled<()> {
    let (id, user) = (ChannelId(command.channel), ctx.acting_user()?.id);
    let case = visible(&ctx.changes, id, UserId(user))?;
    let (is_visitor, is_assignee) = (user == case.visitor, user == case.assignee);
    let is_with_staff = is_queued(case.state());
    let has_new_rules = has_fourth_rules(&ctx.changes)?;
    let state = match command.action() {
        _ if is_outdated(ctx, id, &case)? => return Ok(()),
        CaseAction::Take if is_assignee => return Ok(()),
        CaseAction::Take if is_staff(&ctx.changes, case.desk, user)? => {
            require(case.state() == CaseState::Waiting, RefusalCode::CaseTaken)?;
            if !has_new_rules {
                ctx.audit(Act {
                    action: "case.take",
                    kind: "user",
                    target: case.desk,
                    before: None,
                    after: Some(json!({})),
                });
            }
            CaseState::Assigned
        }
        CaseAction::HandOver if is_assignee => CaseState::Waiting,
        CaseAction::HandOver | CaseAction::Unhelpful if is_visitor && is_with_staff => return Ok(()),
        CaseAction::Unhelpful if is_visitor && case.unhelpful + 1 < UNHELPFUL_REPLIES_MAX => {
            return Ok(store(ctx, id, Case { unhelpful: case.unhelpful + 1, ..case })?);
        }
        CaseAction::HandOver | CaseAction::Unhelpful if is_visitor => CaseState::Waiting,
        CaseAction::Close if is_visitor || is_assignee => CaseState::Closed,
        CaseAction::Close if has_new_rules && is_staff(&ctx.changes, case.desk, user)? => {
            require(is_with_staff, RefusalCode::CaseNotQueued)?;
            CaseState::Closed
        }
        _ => return Err(RefusalCode::Forbidden.into()),
    };
    let assignee = if state == CaseState::Assigned { user } else { 0 };
    enter(ctx, rings, id, state, assignee)?;
    match state {
        CaseState::Assigned if has_new_rules => audit(ctx, "case.take", &case, assignee),
        CaseState::Waiting if has_new_rules && !is_visitor => audit(ctx, "case.give_back", &case, assignee),
        CaseState::Closed if has_new_rules && !is_visitor => audit(ctx, "case.close", &case, assignee),
        _ => {}
    }
    Ok(())
}

/// Whether the command is from a diverged tail, and the case has changed since.
fn is_outdated(ctx: &Context<'_>, id: ChannelId, case: &Case) -> Read<bool> {
    let changed = if has_fourth_rules(&ctx.changes)? { changed_ms(&ctx.changes, id, case)? } else { case.since_ms };
    Ok(ctx.late_ms > 0 && changed > ctx.now_ms)
}

fn audit(ctx: &mut Context<'_>, action: &str, old: &Case, assignee: u64) {
    let record =
        |user: u64| Some(json!({"visitor_id": UserId(old.visitor), "assignee_id": (user > 0).then_some(UserId(user))}));
    ctx.audit(Act { action, kind: "user", target: old.desk, before: record(old.assignee), after: record(assignee) });
}

pub(super) fn assign(ctx: &mut Context<'_>, rings: &mut SentRings, command: AssignCase) -> Ruled<()> {
    let (id, assignee, user) = (ChannelId(command.channel), command.assignee, ctx.acting_user()?.id);
    let case = visible(&ctx.changes, id, UserId(user))?;
    ctx.require_fourth_rules()?;
    require(is_staff(&ctx.changes, case.desk, user)?, RefusalCode::Forbidden)?;
    require(is_queued(case.state()), RefusalCode::CaseNotQueued)?;
    require(assignee != case.visitor && is_staff(&ctx.changes, case.desk, assignee)?, RefusalCode::InvalidAssignee)?;
    if assignee == case.assignee || is_outdated(ctx, id, &case)? {
        return Ok(());
    }
    enter(ctx, rings, id, CaseState::Assigned, assignee)?;
    let action = match (assignee == user, case.assignee) {
        (true, 0) => "case.take",
        (true, _) => "case.take_over",
        (false, _) => "case.assign",
    };
    audit(ctx, action, &case, assignee);
    if assignee == user { Ok(()) } else { tell_staff(ctx, rings, &case, Some(UserId(assignee))) }
}

/// The desk has replied to the visitor, which reopens a closed case.
pub(super) fn answered(ctx: &mut Context<'_>, rings: &mut SentRings, id: ChannelId, hand_over: bool) -> Ruled<()> {
    match get(&ctx.changes, id)? {
        Some(_) if hand_over => enter(ctx, rings, id, CaseState::Waiting, 0),
        Some(case) if case.state() == CaseState::Closed => enter(ctx, rings, id, CaseState::Automatic, 0),
        _ => Ok(()),
    }
}

/// Moves a case to a state. `assignee` is 0 unless that is [`CaseState::Assigned`].
fn enter(ctx: &mut Context<'_>, rings: &mut SentRings, id: ChannelId, state: CaseState, assignee: u64) -> Ruled<()> {
    let old = get(&ctx.changes, id)?.ok_or(RefusalCode::CaseNotFound)?;
    let channel = access::channel(&ctx.changes, id)?;
    // Staff who took the case at one site while it was closed at another are still members.
    let reopens = old.state() == CaseState::Closed && has_fourth_rules(&ctx.changes)?;
    let members = Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX));
    for (key, member) in ctx.changes.rows::<rows::Member>(members, Direction::Up, usize::MAX)? {
        // Whoever was called in must not read the visitor's next visit.
        let user = key.rank() as u64;
        if ![old.visitor, old.desk].contains(&user)
            && (user == old.assignee
                || state == CaseState::Closed
                || reopens && is_staff(&ctx.changes, old.desk, user)?)
            && channels::is_member(ctx, id, UserId(user))?
        {
            channels::take_out(ctx, &channel, (UserId(user), &member))?;
        }
    }
    for question in questions::open(&ctx.changes, Lane::Model, QUESTIONS_AT_ONCE)? {
        if question.channel == id.0 && state != CaseState::Automatic {
            questions::remove(ctx, question.id)?;
        }
    }
    match state {
        CaseState::Assigned => join(ctx, id, UserId(assignee))?,
        CaseState::Waiting => tell_staff(ctx, rings, &old, None)?,
        CaseState::Automatic | CaseState::Closed => {}
    }
    let keeps_time = state == CaseState::Automatic || is_queued(state) && is_queued(old.state());
    let since_ms = if keeps_time && has_fourth_rules(&ctx.changes)? { old.since_ms } else { ctx.now_ms };
    Ok(store(ctx, id, Case { state: state.into(), assignee, since_ms, unhelpful: 0, ..old })?)
}

/// Removes users whom a command has taken off the staff from their cases, which then wait again.
pub(crate) fn release_former_staff(ctx: &mut Context<'_>) -> Ruled<()> {
    let removed = Vec::from_iter(ctx.events.iter().filter_map(|event| match event {
        Event::MemberRemoved { channel_id, user_id } => Some((Some(*channel_id), user_id.0)),
        _ => None,
    }));
    if removed.is_empty() || !has_fourth_rules(&ctx.changes)? {
        return Ok(());
    }
    let was_staff = |desk: &Desk| removed.iter().any(|(channel, _)| *channel == Some(ChannelId(desk.staff_channel)));
    if !accounts::all(&ctx.changes)?.iter().filter_map(|(row, _)| row.desk.as_ref()).any(was_staff) {
        return Ok(());
    }
    let queued = Key::QueuedCase(0, ChannelId(0))..=Key::QueuedCase(u64::MAX, ChannelId(u64::MAX));
    for (_, row) in ctx.changes.rows::<Reference>(queued, Direction::Up, usize::MAX)? {
        let id = ChannelId(row.id);
        let Some((old, case)) = get(&ctx.changes, id)?.zip(current(&ctx.changes, id)?) else { continue };
        if case.assignee == old.assignee || !removed.contains(&(staff_channel(&ctx.changes, old.desk)?, old.assignee)) {
            continue;
        }
        let member = ctx.changes.row::<rows::Member>(Key::Member(id, UserId(old.assignee)))?;
        if let Some(member) = member.filter(|_| old.assignee != old.visitor) {
            let channel = access::channel(&ctx.changes, id)?;
            channels::take_out(ctx, &channel, (UserId(old.assignee), &member))?;
        }
        store(ctx, id, case)?;
    }
    Ok(())
}

/// A mention of the assignee, or else of everybody, reaches staff on pages, phones and by email. It has no text of the visitor's, not even the name.
fn tell_staff(ctx: &mut Context<'_>, rings: &mut SentRings, case: &Case, assignee: Option<UserId>) -> Ruled<()> {
    let Some(stream) = staff_channel(&ctx.changes, case.desk)? else { return Ok(()) };
    if ctx.changes.get(&Key::Channel(stream))?.is_none() {
        return Ok(());
    }
    let is_chinese = ctx.changes.row::<rows::Settings>(Key::Settings)?.is_some_and(|row| row.default_locale == "zh-CN");
    let (body, calls) = if let Some(user) = assignee {
        let name = active_user(&ctx.changes, user)?.username.clone();
        let text = if is_chinese { "有一个咨询已转交给您。" } else { "A case was assigned to you." };
        (format!("@{name} {text}"), Calls { people: vec![Called { user: user.0, name }], ..Calls::default() })
    } else {
        let text =
            if is_chinese { "有咨询人正在等待人工服务。" } else { "A visitor is waiting for a person." };
        (text.to_owned(), Calls { everybody: Everybody::All.into(), ..Calls::default() })
    };
    let extras = Extras { calls: Some(calls), ..marked(AutomaticKind::Queue) };
    post::append(ctx, rings, Post { id: ctx.id, stream, sender: UserId(case.desk), cause: ctx.id, body, extras })
}
