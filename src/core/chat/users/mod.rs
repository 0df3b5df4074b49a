//! Users: made, changed, given a password.
//!
//! - Sign-in names are unique without regard to case.
//! - There is always at least one owner who may sign in, with a password of this server.
//! - Only owners (and the operator) touch admins and owners.

pub(crate) mod commands;

use std::sync::Arc;

use super::{Context, Reply, Ruled, links, pictures, sessions, welcome};
use crate::audit::{self, Act};
use crate::command::{NewUser, SetPassword, UpdateUser};
use crate::compliance::account_origin::{self, CreatedThrough};
use crate::event::{self, Event};
use crate::ids::{SessionId, UserId};
use crate::keys::{Key, name_hash};
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows::{self, Role};
use crate::view::{Direction, View, ViewError, ViewExt};

/// A user to be made, with the role that the rules decided on.
pub(crate) struct Creation<'a> {
    pub(crate) new: &'a NewUser,
    pub(crate) role: Role,
}

/// Makes a user under the entry's id.
pub(crate) fn create(ctx: &mut Context<'_>, creation: Creation<'_>) -> Ruled<rows::User> {
    let new = creation.new;
    let name_key = Key::Username(name_hash(&new.username));
    if ctx.changes.row::<rows::Reference>(name_key)?.is_some() {
        return Err(RefusalCode::UsernameTaken.into());
    }
    let row = rows::User {
        id: ctx.id,
        username: new.username.clone(),
        display_name: new.display_name.clone(),
        role: creation.role.into(),
        password_hash: new.password_hash.clone(),
        locale: new.locale.clone(),
        disabled: false,
        version: 1,
        created_ms: ctx.now_ms,
        must_change_password: new.must_change_password,
    };
    ctx.changes.put(name_key, rows::Reference { id: ctx.id })?;
    ctx.changes.put(Key::User(UserId(ctx.id)), row.clone())?;
    ctx.events.push(Event::UserCreated { user: pictures::user(&ctx.changes, &row)? });
    Ok(row)
}

/// An admin makes a user.
pub(crate) fn create_by_admin(ctx: &mut Context<'_>, new: &NewUser) -> Ruled<Reply> {
    let acting = ctx.require_admin()?;
    if ctx.changes.row::<rows::Settings>(Key::Settings)?.is_none() {
        return Err(RefusalCode::SetupRequired.into()); // else the operator could take the owner's name
    }
    let role = Role::try_from(new.role).map_err(|_| RefusalCode::InvalidCommand)?;
    require_owner_for(acting, &[role])?;
    let user = create(ctx, Creation { new, role })?;
    note_chosen_password(ctx, &user)?;
    welcome::join(ctx, &user)?;
    let after = Some(audit::user(&user));
    ctx.audit(Act { action: "user.create", kind: "user", target: ctx.id, before: None, after });
    Ok(Reply::User(event::User::of(&user, None)))
}

/// Only owners make, change and unmake admins and owners.
pub(crate) fn require_owner_for(acting: Role, touched: &[Role]) -> Ruled<()> {
    if acting < Role::Owner && touched.iter().any(|role| *role >= Role::Admin) {
        return Err(RefusalCode::Forbidden.into());
    }
    Ok(())
}

/// Changes a user: oneself (name and language), or by an admin.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateUser) -> Ruled<Reply> {
    let acting = ctx.acting_role()?;
    let own = ctx.actor.user == command.user;
    let administrative = command.role.is_some() || command.disabled.is_some() || !own;
    if administrative && acting < Role::Admin {
        return Err(RefusalCode::Forbidden.into());
    }
    let role = command.role.map(Role::try_from).transpose().map_err(|_| RefusalCode::InvalidCommand)?;
    let key = Key::User(UserId(command.user));
    let row = ctx.changes.row::<rows::User>(key)?.ok_or(RefusalCode::UserNotFound)?;
    let before = pictures::user(&ctx.changes, &row)?;
    if row.version != command.version {
        return Err(Refusal::stale(Current::User(before)).into());
    }
    let mut new = (*row).clone();
    new.version += 1;
    new.display_name = command.display_name.clone().unwrap_or(new.display_name);
    new.locale = command.locale.clone().unwrap_or(new.locale);
    new.role = role.map_or(new.role, i32::from);
    new.disabled = command.disabled.unwrap_or(new.disabled);
    let after = pictures::user(&ctx.changes, &new)?;
    if !own {
        require_owner_for(acting, &[before.role, after.role])?;
    }
    if own && after.role > before.role {
        return Err(RefusalCode::Forbidden.into());
    }
    if after.role != before.role {
        super::apps::check_role(ctx, command.user, after.role)?;
        crate::assistants::accounts::require_ordinary(ctx, command.user)?;
    }
    let loses_owner = !before.disabled && before.role == Role::Owner && (after.disabled || after.role != Role::Owner);
    if loses_owner && !another_owner(ctx, command.user)? {
        return Err(RefusalCode::LastOwner.into());
    }
    let (was, is) = (Some(audit::user(&row)), Some(audit::user(&new)));
    ctx.changes.put(key, new)?;
    if after.disabled && !before.disabled {
        sessions::end_all(ctx, UserId(command.user), SessionId(0))?;
    }
    if command.disabled.is_some() {
        links::overrule(ctx, UserId(command.user))?;
        super::apps::overrule(ctx, UserId(command.user))?;
    }
    if administrative {
        ctx.audit(Act { action: "user.update", kind: "user", target: command.user, before: was, after: is });
    }
    ctx.events.push(Event::UserUpdated { user: after.clone() });
    Ok(Reply::User(after))
}

/// Whether somebody else is an owner who may sign in whatever becomes of a directory.
pub(crate) fn another_owner(ctx: &Context<'_>, except: u64) -> Ruled<bool> {
    let mut first = Key::User(UserId(0));
    loop {
        let page =
            ctx.changes.rows::<rows::User>(first..=Key::User(UserId(u64::MAX)), Direction::Up, OWNER_SCAN_ROWS)?;
        for (_, user) in
            page.iter().filter(|(_, user)| user.role() == Role::Owner && !user.disabled && user.id != except)
        {
            if !user.password_hash.is_empty() && links::of(&ctx.changes, UserId(user.id))?.is_none() {
                return Ok(true);
            }
        }
        match page.last() {
            Some((Key::User(last), _)) if page.len() == OWNER_SCAN_ROWS => first = Key::User(UserId(last.0 + 1)),
            _ => return Ok(false),
        }
    }
}

/// Users read at a time while looking for another owner: bounds the memory, not the search.
const OWNER_SCAN_ROWS: usize = 1_000;

/// Sets a password: one's own, or by an admin.
pub(crate) fn set_password(ctx: &mut Context<'_>, command: &SetPassword) -> Ruled<Reply> {
    let acting = ctx.acting_role()?;
    let own = ctx.actor.user == command.user;
    if !own && acting < Role::Admin {
        return Err(RefusalCode::Forbidden.into());
    }
    let key = Key::User(UserId(command.user));
    let row = ctx.changes.row::<rows::User>(key)?.ok_or(RefusalCode::UserNotFound)?;
    if !own {
        require_owner_for(acting, &[row.role()])?;
    }
    super::apps::require_unmanaged(ctx, command.user)?;
    crate::assistants::accounts::require_ordinary(ctx, command.user)?;
    if links::of(&ctx.changes, UserId(command.user))?.is_some() {
        return Err(RefusalCode::PasswordInDirectory.into());
    }
    // With a password, its private conversations would be open to the admin who set it.
    if super::bots::is_confined(&ctx.changes, UserId(command.user))? && ctx.has_third_rules()? {
        return Err(RefusalCode::Forbidden.into());
    }
    let mut new = (*row).clone();
    new.version += 1;
    new.password_hash.clone_from(&command.password_hash);
    new.must_change_password = command.must_change;
    let (view, after) = (pictures::user(&ctx.changes, &new)?, Some(audit::user(&new)));
    note_chosen_password(ctx, &new)?;
    ctx.changes.put(key, new)?;
    sessions::end_all(ctx, UserId(command.user), SessionId(command.keep_session))?;
    if !own || ctx.has_third_rules()? {
        let action = if own { "user.change_password" } else { "user.set_password" };
        ctx.audit(Act { action, kind: "user", target: command.user, before: None, after });
    }
    ctx.events.push(Event::UserUpdated { user: view });
    Ok(Reply::Done)
}

/// Remembers that the acting admin knows an account's password. A later change does not end that, because the admin can make it.
pub(super) fn note_chosen_password(ctx: &mut Context<'_>, user: &rows::User) -> Result<(), ViewError> {
    let (key, admin) = (Key::ChosenPassword(UserId(user.id)), ctx.actor.user);
    let is_chosen = admin != 0 && admin != user.id && !user.password_hash.is_empty();
    if is_chosen && crate::machine::has_fifth_rules(&ctx.changes)? && ctx.changes.get(&key)?.is_none() {
        ctx.changes.put(key, rows::Reference { id: admin })?;
    }
    Ok(())
}

/// Whether an admin has chosen a password for an account that still signs in with one. Of the time before version 0.4, only
/// the creation of the account is known.
pub fn has_chosen_password(view: &dyn View, id: UserId) -> Result<bool, ViewError> {
    // An app's key, which an admin issues, signs its users in.
    if super::apps::owner_of(view, id.0)?.is_some() {
        return Ok(true);
    }
    if view.row::<rows::User>(Key::User(id))?.is_none_or(|row| row.password_hash.is_empty()) {
        return Ok(false);
    }
    Ok(view.get(&Key::ChosenPassword(id))?.is_some() || account_origin::of(view, id)?.through == CreatedThrough::Admin)
}

/// Every account, disabled ones and bots too, by id.
pub fn all(view: &dyn View) -> Result<Vec<Arc<rows::User>>, ViewError> {
    let rows =
        view.rows::<rows::User>(Key::User(UserId(0))..=Key::User(UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().map(|(_, user)| user).collect())
}
