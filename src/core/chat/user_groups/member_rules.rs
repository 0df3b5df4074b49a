//! Channels that follow departments and user groups. The node works out who matches; the rules here apply the result.
//!
//! - A person who matches gets a `RuleMember` row and joins once. One who then leaves or is removed is not added again.
//! - The node removes only people with that row.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::json;

use super::commands::{MemberChanges, Reconcile, SetRule};
use super::row::MemberRule;
use super::{by_user, is_staff};
use crate::access::{self, Seat, is_open};
use crate::audit::Act;
use crate::chat::channels::{self, Joining};
use crate::chat::{Context, Reply, Ruled, links, suspensions};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::machine::has_fourth_rules;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{self, CardField, MemberRole, Reference, Role};
use crate::view::{Direction, View, ViewError, ViewExt as _};
use crate::{limits, sites};

/// All rules with their channels.
pub fn all(view: &dyn View) -> Result<Vec<(ChannelId, Arc<MemberRule>)>, ViewError> {
    let range = Key::MemberRule(ChannelId(0))..=Key::MemberRule(ChannelId(u64::MAX));
    let rows = view.rows(range, Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().map(|(key, row)| (ChannelId(key.rank() as u64), row)).collect())
}

/// The people who have matched a channel's rule, each with the source.
pub fn matched(view: &dyn View, channel: ChannelId) -> Result<BTreeMap<UserId, u64>, ViewError> {
    by_user(view, |user| Key::RuleMember(channel, user))
}

/// Whether a user may see and set a channel's rule. A guest may not: it would reveal colleagues.
pub fn may_manage(seat: &Seat) -> Result<(), RefusalCode> {
    seat.manage()?;
    if seat.role == Role::Guest { Err(RefusalCode::Forbidden) } else { Ok(()) }
}

/// Records that the actor has edited their own department. At a site, the field's cell names its author.
pub(crate) fn note_own_department(ctx: &mut Context<'_>) -> Result<(), ViewError> {
    if has_fourth_rules(&ctx.changes)? && sites::own(&ctx.changes)?.is_none_or(|site| site.indexing) {
        ctx.changes.put(Key::OwnDepartment(UserId(ctx.actor.user)), Reference { id: ctx.now_ms })?;
    }
    Ok(())
}

/// A user's department field, unless the user entered it.
pub fn verified_department(view: &dyn View, user: UserId) -> Result<Option<String>, ViewError> {
    let card = view.row::<rows::Card>(Key::Card(user))?.unwrap_or_default();
    let Some(field) = card.texts.iter().find(|text| text.field == CardField::Department as u32) else {
        return Ok(None);
    };
    let is_own = view.row::<Reference>(Key::OwnDepartment(user))?.is_some_and(|row| row.id == field.changed_ms)
        || sites::groups::is_own_field(view, user, field)?;
    let is_verified = !is_own || links::of(view, user)?.is_some_and(|link| link.told.department == field.text);
    Ok(is_verified.then(|| field.text.clone()))
}

pub(super) fn set(ctx: &mut Context<'_>, target: u64, command: &SetRule) -> Ruled<()> {
    let (id, SetRule { departments, groups, changes }) = (ChannelId(target), command);
    let channel = access::channel(&ctx.changes, id)?;
    let seat = ctx.acting_seat(&channel)?;
    may_manage(&seat)?;
    seat.add()?;
    at_most(departments.len() + groups.len(), limits::RULE_SOURCES_MAX, "departments and groups")?;
    groups.iter().try_for_each(|group| super::one(&ctx.changes, *group).map(drop))?;
    let old = ctx.changes.row::<MemberRule>(Key::MemberRule(id))?;
    if ctx.late_ms > 0 && old.as_ref().is_some_and(|old| old.id > ctx.id) {
        return Err(RefusalCode::StaleVersion.into());
    }
    let (added, removed) = apply(ctx, &channel, changes)?;
    if departments.is_empty() && groups.is_empty() {
        for user in matched(&ctx.changes, id)?.into_keys() {
            ctx.changes.delete(Key::RuleMember(id, user))?;
        }
        ctx.changes.delete(Key::MemberRule(id))?;
    } else {
        let rule = MemberRule { id: ctx.id, departments: departments.clone(), groups: groups.clone() };
        ctx.changes.put(Key::MemberRule(id), rule)?;
    }
    let ids = |groups: &[u64]| Vec::from_iter(groups.iter().map(u64::to_string));
    let before = old.map(|old| json!({ "departments": old.departments, "group_ids": ids(&old.groups) }));
    let after = json!({ "departments": departments, "group_ids": ids(groups), "added_user_ids": added, "removed_user_ids": removed });
    ctx.audit(Act { action: "channel.member_rule", kind: "channel", target, before, after: Some(after) });
    Ok(())
}

pub(super) fn reconcile(ctx: &mut Context<'_>, target: u64, command: &Reconcile) -> Ruled<Reply> {
    let channel = access::channel(&ctx.changes, ChannelId(target))?;
    if ctx.changes.row::<MemberRule>(Key::MemberRule(ChannelId(target)))?.is_none_or(|rule| rule.id != command.rule) {
        return Err(RefusalCode::StaleVersion.into());
    }
    let (added, removed) = apply(ctx, &channel, &command.changes)?;
    if !added.is_empty() || !removed.is_empty() {
        let after = Some(json!({ "added_user_ids": added, "removed_user_ids": removed }));
        ctx.audit(Act { action: "channel.sync_members", kind: "channel", target, before: None, after });
    }
    Ok(Reply::Done)
}

/// Returns who joined and who left.
fn apply(ctx: &mut Context<'_>, channel: &rows::Channel, changes: &MemberChanges) -> Ruled<(Vec<UserId>, Vec<UserId>)> {
    at_most(changes.admit.len().max(changes.remove.len()), limits::MEMBER_CHANGES_MAX, "people")?;
    // The successor of a last manager may have joined in this entry.
    ctx.changes.scan_own_writes();
    let (id, mut added, mut removed) = (ChannelId(channel.id), Vec::new(), Vec::new());
    for one in &changes.admit {
        let user = UserId(one.user);
        if ctx.changes.row::<rows::User>(Key::User(user))?.is_none_or(|row| !is_staff(&row)) {
            continue;
        }
        let suspension = ctx.changes.row::<rows::Suspension>(Key::Suspension(id, user))?;
        if ctx.changes.get(&Key::RuleMember(id, user))?.is_none()
            && !channels::is_member(ctx, id, user)?
            && suspension.is_none_or(|row| row.until_ms <= ctx.now_ms)
        {
            channels::join(ctx, Joining { channel, user, role: MemberRole::Member })?;
            added.push(user);
        }
        ctx.changes.put(Key::RuleMember(id, user), Reference { id: one.source })?;
    }
    for user in changes.remove.iter().chain(&changes.release) {
        ctx.changes.delete(Key::RuleMember(id, UserId(*user)))?;
    }
    for user in changes.remove.iter().copied().map(UserId) {
        if let Some(member) = ctx.changes.row::<rows::Member>(Key::Member(id, user))? {
            channels::take_out(ctx, channel, (user, &member))?;
            removed.push(user);
        } else if !is_open(channel.kind()) && ctx.changes.get(&Key::Suspension(id, user))?.is_some() {
            // The end of a suspension would let the person back in.
            suspensions::forget(ctx, (id, user))?;
            removed.push(user);
        }
    }
    Ok((added, removed))
}
