//! User groups such as `@on-call`. Admins manage them, or they have the members of an LDAP group. Guests and bots are in none.

pub mod commands;
pub mod member_rules;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::{Value as Json, json};

use super::{Context, Reply, Ruled, directories};
use crate::audit::Act;
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{self, Reference, Role};
use crate::view::{Direction, View, ViewError, ViewExt as _};
use commands::{Action, GroupChange, GroupCommand};
use row::{GroupLink, UserGroup};

/// All groups with their IDs, the oldest first.
pub fn all(view: &dyn View) -> Result<Vec<(u64, Arc<UserGroup>)>, ViewError> {
    let rows = view.rows(Key::UserGroup(0)..=Key::UserGroup(u64::MAX), Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// A group, or `user_group_not_found`.
pub fn one(view: &dyn View, id: u64) -> Ruled<Arc<UserGroup>> {
    Ok(view.row(Key::UserGroup(id))?.ok_or(RefusalCode::UserGroupNotFound)?)
}

/// The members of a group, including disabled accounts. One who added themselves has their own ID as the value.
pub fn members(view: &dyn View, id: u64) -> Result<BTreeMap<UserId, u64>, ViewError> {
    by_user(view, |user| Key::GroupMember(id, user))
}

fn by_user(view: &dyn View, key: impl Fn(UserId) -> Key) -> Result<BTreeMap<UserId, u64>, ViewError> {
    let rows = view.rows::<Reference>(key(UserId(0))..=key(UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    Ok(rows.iter().map(|(key, row)| (UserId(key.rank() as u64), row.id)).collect())
}

/// A number that changes with every group and membership rule, for caches.
pub fn revision(view: &dyn View) -> Result<u64, ViewError> {
    Ok(view.row::<Reference>(Key::GroupsRevision)?.map_or(0, |row| row.id))
}

pub(crate) fn raise_revision(ctx: &mut Context<'_>) -> Result<(), ViewError> {
    let id = revision(&ctx.changes)? + 1;
    ctx.changes.put(Key::GroupsRevision, Reference { id })
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &GroupCommand) -> Ruled<Reply> {
    let id = command.target;
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Sync(_) | Action::Reconcile(_) if !ctx.actor.is_system() => return Err(RefusalCode::Forbidden.into()),
        Action::Create(change) => create(ctx, change)?,
        Action::Update(change) => {
            ctx.require_admin()?;
            if change.link.is_some() || !change.add.is_empty() && ctx.changes.get(&Key::GroupLink(id))?.is_some() {
                return Err(RefusalCode::UserGroupSynced.into());
            }
            store(ctx, "user_group.update", (id, Some(one(&ctx.changes, id)?)), change)?;
        }
        Action::Sync(change) => store(ctx, "user_group.sync", (id, Some(one(&ctx.changes, id)?)), change)?,
        Action::Delete(()) => delete(ctx, id)?,
        Action::SetRule(rule) => member_rules::set(ctx, id, rule)?,
        Action::Reconcile(changes) => return member_rules::reconcile(ctx, id, changes),
    }
    raise_revision(ctx)?;
    Ok(Reply::Done)
}

fn create(ctx: &mut Context<'_>, change: &GroupChange) -> Ruled<()> {
    ctx.require_admin()?;
    ctx.changes.get(&Key::Settings)?.ok_or(RefusalCode::SetupRequired)?;
    at_most(all(&ctx.changes)?.len() + 1, limits::USER_GROUPS_MAX, "user groups")?;
    if let Some(link) = &change.link {
        if directories::one(&ctx.changes, link.directory)?.is_provider() {
            return Err(RefusalCode::DirectoryNotFound.into());
        }
        if !change.add.is_empty() {
            return Err(RefusalCode::UserGroupSynced.into());
        }
    }
    store(ctx, "user_group.create", (ctx.id, None), change)
}

fn store(
    ctx: &mut Context<'_>,
    action: &str,
    (id, old): (u64, Option<Arc<UserGroup>>),
    change: &GroupChange,
) -> Ruled<()> {
    at_most(change.add.len().max(change.remove.len()), limits::MEMBER_CHANGES_MAX, "people")?;
    let new = change.applied_to(&old.clone().unwrap_or_default());
    if new.name.is_empty() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let is_renamed = old.as_ref().is_none_or(|old| old.name != new.name);
    if is_renamed && all(&ctx.changes)?.iter().any(|(_, other)| other.name == new.name) {
        return Err(RefusalCode::UserGroupNameTaken.into());
    }
    for user in change.remove.iter().copied().map(UserId) {
        ctx.changes.delete(Key::GroupMember(id, user))?;
    }
    for user in change.add.iter().copied().map(UserId) {
        let row = ctx.changes.row::<rows::User>(Key::User(user))?.ok_or(RefusalCode::UserNotFound)?;
        if !is_staff(&row) && !ctx.actor.is_system() {
            return Err(RefusalCode::NotStaff.into());
        }
        if ctx.changes.get(&Key::GroupMember(id, user))?.is_none() {
            let by = if ctx.actor.user == user.0 { user.0 } else { id };
            ctx.changes.put(Key::GroupMember(id, user), Reference { id: by })?;
        }
    }
    let link = change.link.as_deref();
    let after = Some(json!({
        "name": new.name, "description": new.description,
        "added_user_ids": user_ids(&change.add), "removed_user_ids": user_ids(&change.remove),
        "directory_group": link.map(|link| &link.dn), "synced": link.map(|link| link.synced),
    }));
    if let Some(link) = link {
        ctx.changes.put(Key::GroupLink(id), GroupLink::clone(link))?;
    }
    ctx.changes.put(Key::UserGroup(id), new)?;
    ctx.audit(Act { action, kind: "user_group", target: id, before: old.as_deref().map(audited), after });
    Ok(())
}

fn delete(ctx: &mut Context<'_>, id: u64) -> Ruled<()> {
    ctx.require_admin()?;
    let before = Some(audited(&*one(&ctx.changes, id)?));
    for user in members(&ctx.changes, id)?.into_keys() {
        ctx.changes.delete(Key::GroupMember(id, user))?;
    }
    ctx.changes.delete(Key::GroupLink(id))?;
    ctx.changes.delete(Key::UserGroup(id))?;
    ctx.audit(Act { action: "user_group.delete", kind: "user_group", target: id, before, after: None });
    Ok(())
}

fn is_staff(user: &rows::User) -> bool {
    !user.disabled && !matches!(user.role(), Role::Guest | Role::Bot)
}

fn audited(group: &UserGroup) -> Json {
    json!({ "name": group.name, "description": group.description })
}

fn user_ids(ids: &[u64]) -> Vec<UserId> {
    ids.iter().copied().map(UserId).collect()
}
