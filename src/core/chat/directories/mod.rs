//! The company's directories: which there are, and who may say so.
//!
//! - Whoever changes a directory can sign in as its people, so only owners change one that has or makes admins.
//! - A secret that is not entered again goes only where it went before.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Reply, Ruled, links, users};
use crate::access::channel;
use crate::audit::{self, Act};
use crate::command::SetDirectory;
use crate::ids::{ChannelId, DirectoryId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, AccountSource, Directory, DirectorySettings, GroupRule, Role, Secret};
use crate::view::{Direction, View, ViewError, ViewExt as _};

/// All directories, the oldest first.
///
/// # Errors
/// A failing state.
pub fn all(view: &(impl View + ?Sized)) -> Result<Vec<Arc<Directory>>, ViewError> {
    let rows = view.rows(Key::Directory(0)..=Key::Directory(u64::MAX), Direction::Up, limits::DIRECTORIES_MAX)?;
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}

/// A directory that is there.
pub fn one(view: &(impl View + ?Sized), id: u64) -> Ruled<Arc<Directory>> {
    Ok(view.row(Key::Directory(id))?.ok_or(RefusalCode::DirectoryNotFound)?)
}

/// The settings of the providers that take their accounts from a directory.
pub fn providers_of(view: &(impl View + ?Sized), id: u64) -> Result<Vec<AccountSource>, ViewError> {
    Ok(all(view)?
        .iter()
        .filter_map(|one| one.settings.accounts.clone())
        .filter(|source| source.directory_id == id)
        .collect())
}

/// Whether a directory's people sign in only at a provider.
pub fn has_passwords_off(view: &(impl View + ?Sized), id: u64) -> Result<bool, ViewError> {
    Ok(providers_of(view, id)?.iter().any(|source| source.passwords_off))
}

/// The roles that whoever controls a provider could sign in with, through the directory that has its accounts.
fn roles_through(ctx: &Context<'_>, source: &AccountSource) -> Ruled<Vec<Role>> {
    let directory = one(&ctx.changes, source.directory_id)?;
    if directory.is_provider() {
        return Err(RefusalCode::DirectoryNotFound.into());
    }
    let mut roles = Vec::from_iter(directory.settings.groups.iter().map(GroupRule::role));
    for (user, _) in links::of_directory(&ctx.changes, directory.id)? {
        roles.extend(ctx.changes.row::<rows::User>(Key::User(user))?.map(|user| user.role()));
    }
    Ok(roles)
}

/// The secret that goes with these settings: the given one, or the old one if they lead to the same servers.
pub fn secret_for(new: &DirectorySettings, given: Option<&Secret>, old: Option<&Directory>) -> Ruled<Secret> {
    let is_same = |old: &DirectorySettings| (old.kind, &old.urls, &old.ca_pem) == (new.kind, &new.urls, &new.ca_pem);
    let kept = old.filter(|old| is_same(&old.settings)).and_then(|old| old.secret.as_ref());
    Ok(given.filter(|_| Secret::is_set(given)).or(kept).cloned().ok_or(RefusalCode::DirectorySecretNeeded)?)
}

/// Adds a directory, changes or removes it.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetDirectory) -> Ruled<Reply> {
    let is_update = command.directory != 0 && command.settings.is_some();
    let acting = match command.by_sync {
        false => ctx.require_admin()?,
        true if ctx.actor.is_system() && is_update => Role::Owner,
        true => return Err(RefusalCode::Forbidden.into()),
    };
    ctx.changes.get(&Key::Settings)?.ok_or(RefusalCode::SetupRequired)?;
    let old = (command.directory != 0).then(|| one(&ctx.changes, command.directory)).transpose()?;
    let (id, version) = old.as_ref().map_or((ctx.id, 0), |old| (old.id, old.version));
    let accounts = links::of_directory(&ctx.changes, id)?;
    let settings = old.iter().map(|old| &old.settings).chain(&command.settings);
    let mut roles: Vec<Role> = settings.flat_map(|settings| settings.groups.iter().map(GroupRule::role)).collect();
    for (user, _) in &accounts {
        roles.extend(ctx.changes.row::<rows::User>(Key::User(*user))?.map(|user| user.role()));
    }
    if let Some(source) = command.settings.as_ref().and_then(|settings| settings.accounts.as_ref()) {
        ctx.require_fifth_rules()?;
        // An older site could not read the settings.
        if !crate::sites::extension::fills::unsupported(&ctx.changes)?.is_empty() {
            return Err(RefusalCode::UpgradePending.into());
        }
        roles.extend(roles_through(ctx, source)?);
    }
    if let Some(source) = old.as_ref().and_then(|old| old.settings.accounts.as_ref())
        && ctx.changes.get(&Key::Directory(source.directory_id))?.is_some()
    {
        roles.extend(roles_through(ctx, source)?);
    }
    users::require_owner_for(acting, &roles)?;
    if version != command.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    let action = match (&old, &command.settings) {
        (None, None) => return Err(RefusalCode::DirectoryNotFound.into()),
        (None, Some(_)) if all(&ctx.changes)?.len() == limits::DIRECTORIES_MAX => {
            return Err(RefusalCode::TooManyDirectories.into());
        }
        (None, Some(_)) => "directory.create",
        (Some(_), Some(_)) => "directory.update",
        (Some(_), None) => "directory.remove",
    };
    if let Some(settings) = &command.settings {
        if !command.by_sync {
            may_give(ctx, &settings.groups, old.as_ref().map_or(&[], |old| &old.settings.groups))?;
        }
        let secret = Some(secret_for(settings, command.secret.as_ref(), old.as_deref())?);
        let new = Directory { id, version: version + 1, settings: settings.clone(), secret };
        ctx.changes.put(Key::Directory(id), new)?;
    } else {
        for (user, _) in accounts {
            links::forget(ctx, user)?;
        }
        ctx.changes.delete(Key::Directory(id))?;
    }
    let (before, after) =
        (old.map(|old| audit::directory(&old.settings)), command.settings.as_ref().map(audit::directory));
    ctx.audit(Act { action, kind: "directory", target: id, before, after });
    Ok(Reply::Directory(DirectoryId(id)))
}

/// A group is taken only into channels to which the actor could add its people.
fn may_give(ctx: &Context<'_>, new: &[GroupRule], old: &[GroupRule]) -> Ruled<()> {
    for rule in new {
        links::given(rule.role())?;
        let is_new = |id: &&u64| !old.iter().any(|old| old.group == rule.group && old.channel_ids.contains(id));
        for id in rule.channel_ids.iter().filter(is_new) {
            super::readers::require_add(ctx, &*channel(&ctx.changes, ChannelId(*id))?)?;
        }
    }
    Ok(())
}
