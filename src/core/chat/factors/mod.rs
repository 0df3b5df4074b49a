//! The second factor. Whether a code is right is checked before the log; that it counts once, on both nodes, is a rule.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Reply, Ruled, links, sessions, users};
use crate::audit::{self, Act};
use crate::command::{SetFactor, UpdateFactorRules, UseFactor};
use crate::ids::{SessionId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Factor, FactorRules, Role};
use crate::view::{View, ViewError, ViewExt as _};

/// Somebody's second factor.
pub fn of(view: &(impl View + ?Sized), user: UserId) -> Result<Option<Arc<Factor>>, ViewError> {
    view.row(Key::Factor(user))
}

/// Who has to have one.
pub fn rules(view: &(impl View + ?Sized)) -> Result<Arc<FactorRules>, ViewError> {
    Ok(view.row(Key::FactorRules)?.unwrap_or_else(|| Arc::new(FactorRules { version: 1, roles: Vec::new() })))
}

/// Whether somebody has to have one. An OpenID provider or an app asks for its own.
pub fn is_demanded(view: &(impl View + ?Sized), user: &rows::User) -> Result<bool, ViewError> {
    Ok(rules(view)?.roles.contains(&user.role)
        && !links::is_of_provider(view, UserId(user.id))?
        && !links::has_factor_at_provider(view, UserId(user.id))?
        && super::apps::owner_of(view, user.id)?.is_none())
}

/// Whether somebody has to set one up before anything else.
pub fn is_needed(view: &(impl View + ?Sized), user: &rows::User) -> Result<bool, ViewError> {
    Ok(is_demanded(view, user)? && of(view, UserId(user.id))?.is_none())
}

/// Sets one up, renews its recovery codes or ends it: one's own. Admins only end those of others.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetFactor) -> Ruled<Reply> {
    let (acting, id, own) = (ctx.acting_role()?, UserId(command.user), ctx.actor.user == command.user);
    if !own && (acting < Role::Admin || command.factor.is_some()) {
        return Err(RefusalCode::Forbidden.into());
    }
    let user = ctx.changes.row::<rows::User>(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?;
    if !own {
        users::require_owner_for(acting, &[user.role()])?;
    }
    let (action, new) = match (of(&ctx.changes, id)?, command.factor.clone()) {
        (None, None) => return Err(RefusalCode::FactorNotFound.into()),
        (None, Some(new)) => {
            sessions::end_all(ctx, id, SessionId(ctx.actor.session))?;
            (
                "second_factor.enrol",
                Some(Factor { created_ms: ctx.now_ms, index: if ctx.late_ms == 0 { ctx.index } else { 0 }, ..new }),
            )
        }
        (Some(old), Some(new)) if old.secret == new.secret => {
            ("second_factor.new_codes", Some(Factor { recovery: new.recovery, ..(*old).clone() }))
        }
        (Some(_), Some(_)) => return Err(RefusalCode::FactorExists.into()),
        // Out of a diverged tail: the one that was meant is gone.
        (Some(old), None) if ctx.late_ms > 0 && old.created_ms > ctx.now_ms => return Ok(Reply::Done),
        (Some(_), None) if own => ("second_factor.remove", None),
        (Some(_), None) => {
            sessions::end_all(ctx, id, SessionId(0))?;
            ("second_factor.reset", None)
        }
    };
    match new {
        Some(new) => ctx.changes.put(Key::Factor(id), new)?,
        None => ctx.changes.delete(Key::Factor(id))?,
    }
    ctx.audit(Act { action, kind: "user", target: id.0, before: None, after: Some(audit::user(&user)) });
    Ok(Reply::Done)
}

/// Uses a code up, and with one of the app all earlier ones.
pub(crate) fn use_up(ctx: &mut Context<'_>, command: &UseFactor) -> Ruled<Reply> {
    let user = ctx.acting_user()?;
    let mut factor = Arc::unwrap_or_clone(of(&ctx.changes, UserId(user.id))?.ok_or(RefusalCode::FactorNotFound)?);
    match &command.recovery {
        Some(used) if factor.recovery.contains(used) => {
            factor.recovery.retain(|code| code != used);
            let after = Some(audit::user(&user));
            ctx.audit(Act { action: "second_factor.recover", kind: "user", target: user.id, before: None, after });
        }
        None if command.step > factor.step => (factor.step, factor.offset_steps) = (command.step, command.offset_steps),
        _ => return Err(RefusalCode::FactorWrong.into()),
    }
    ctx.changes.put(Key::Factor(UserId(user.id)), factor)?;
    Ok(Reply::Done)
}

/// Says who has to have one. Of admins and owners only owners say it.
pub(crate) fn update_rules(
    ctx: &mut Context<'_>,
    UpdateFactorRules { rules: new }: &UpdateFactorRules,
) -> Ruled<Reply> {
    let (acting, old) = (ctx.require_admin()?, rules(&ctx.changes)?);
    if old.version != new.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    let (was, is): (Vec<Role>, Vec<Role>) = (old.roles().collect(), new.roles().collect());
    if is.contains(&Role::Bot) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let changed = was.iter().chain(&is).filter(|role| was.contains(role) != is.contains(role));
    users::require_owner_for(acting, &changed.copied().collect::<Vec<_>>())?;
    ctx.changes.put(Key::FactorRules, FactorRules { version: old.version + 1, roles: new.roles.clone() })?;
    let [before, after] = [was, is].map(|roles| Some(serde_json::json!({ "roles": roles })));
    ctx.audit(Act { action: "second_factor.rules", kind: "settings", target: 0, before, after });
    Ok(Reply::Done)
}
