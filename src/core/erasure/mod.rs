//! Erasing a person. An order writes the shared row [`Erased`], and everything else follows from that row.
//!
//! - The row is never removed. A second order can only add the messages.
//! - Each trusted site clears what it holds, with ordinary deletions, so preservation applies. A branch clears only its local rows.
//! - One scan reads all history. Whatever arrives after it is found in the writes of its entry.

mod account;
pub mod commands;
pub mod evidence;
mod job;
mod messages;
pub mod progress;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;
mod watch;

pub use evidence::identified;
pub use job::{is_busy, next_step};
pub(crate) use watch::{guard, watch};

use std::sync::Arc;

use serde_json::json;

use crate::audit::Act;
use crate::chat::{Context, Reply, Ruled, apps, settings, users};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{Role, User};
use crate::sites::{self, Read};
use crate::view::{View, ViewExt as _};
use commands::{Action, AppOrder, ErasureCommand, ErasureTerms};
use progress::{ErasureProgress, ErasureScan};
use row::Erased;

/// The display name of an erased account, in English and in Chinese.
const FORMER_USER: [&str; 2] = ["Former user", "已注销用户"];

/// The order to erase a user, if there is one.
pub fn of(view: &dyn View, user: UserId) -> Read<Option<Erased>> {
    Ok(view.row::<Erased>(Key::Erased(user))?.map(|row| *row))
}

/// Whether there is such an order.
pub fn is_erased(view: &dyn View, user: UserId) -> Read<bool> {
    Ok(of(view, user)?.is_some())
}

pub(crate) fn deletes_messages(view: &dyn View, user: UserId) -> Read<bool> {
    Ok(of(view, user)?.is_some_and(|order| order.messages))
}

/// How far this site has carried it out.
pub fn progress_of(view: &dyn View, user: UserId) -> Read<ErasureProgress> {
    Ok(Arc::unwrap_or_clone(view.row(Key::ErasureProgress(user))?.unwrap_or_default()))
}

/// The time of the earliest order that this site has not yet carried out.
pub fn unfinished_since(view: &dyn View) -> Read<Option<u64>> {
    let mut times = Vec::new();
    if is_busy(view)? {
        for found in crate::retention::scan::by_id::<Erased>(view, |id| Key::Erased(UserId(id))) {
            let (user, order) = found?;
            let progress = progress_of(view, UserId(user))?;
            times.extend((progress.finished_ms == 0 || !progress.has_started(&order)).then_some(order.at_ms));
        }
    }
    Ok(times.into_iter().min())
}

/// The username of an erased account. No chosen username can contain a tilde.
#[must_use]
pub fn username(user: UserId) -> String {
    format!("erased~{:016x}", user.0)
}

pub(crate) fn has_erased_name(row: &User) -> bool {
    row.username == username(UserId(row.id))
}

pub(crate) fn former_user(view: &dyn View) -> Read<&'static str> {
    let [english, chinese] = FORMER_USER;
    Ok(if settings::is_chinese(view)? { chinese } else { english })
}

fn scan_position(view: &dyn View) -> Read<ErasureScan> {
    Ok(Arc::unwrap_or_clone(view.row(Key::ErasureScan)?.unwrap_or_default()))
}

fn may_change_shared(view: &dyn View) -> Read<bool> {
    Ok(sites::own(view)?.is_none_or(|site| !site.is_branch(site.number)))
}

fn remove_row(ctx: &mut Context<'_>, key: Key) -> Read<()> {
    ctx.changes.get(&key)?.map_or(Ok(()), |_| ctx.changes.delete(key))
}

/// Refuses an order that cannot be carried out.
fn check(ctx: &Context<'_>, terms: ErasureTerms) -> Ruled<Arc<User>> {
    let row = ctx.changes.row::<User>(Key::User(UserId(terms.user)))?.ok_or(RefusalCode::UserNotFound)?;
    if row.role() == Role::Owner && !users::another_owner(ctx, row.id)? {
        return Err(RefusalCode::LastOwner.into());
    }
    if !may_change_shared(&ctx.changes)? {
        return Err(RefusalCode::NotAtBranch.into());
    }
    crate::compliance::require_sites_ready(&ctx.changes)?;
    if row.role() == Role::Bot { Err(RefusalCode::Forbidden.into()) } else { Ok(row) }
}

/// Refuses a request, when it is made and again when it is approved. The requester 0 is the operator.
pub(crate) fn check_request(ctx: &Context<'_>, terms: ErasureTerms, requester: u64) -> Ruled<()> {
    let row = check(ctx, terms)?;
    if is_in_force(&ctx.changes, terms)? {
        return Err(RefusalCode::UserErased.into());
    }
    if requester == row.id {
        return Err(RefusalCode::Forbidden.into());
    }
    if crate::security::duties::is_separated(&ctx.changes)? && ctx.changes.get(&Key::Duty(UserId(row.id)))?.is_some() {
        return Err(RefusalCode::DutyHolderProtected.into());
    }
    let asking = ctx.changes.row::<User>(Key::User(UserId(requester)))?.map_or(Role::Owner, |user| user.role());
    users::require_owner_for(asking, &[row.role()])
}

fn is_in_force(view: &dyn View, terms: ErasureTerms) -> Read<bool> {
    Ok(of(view, UserId(terms.user))?.is_some_and(|order| order.messages || !terms.delete_messages))
}

/// Carries out a checked order that is not yet in force.
pub(crate) fn order(ctx: &mut Context<'_>, terms: ErasureTerms) -> Ruled<()> {
    ctx.changes.put(Key::Erased(UserId(terms.user)), Erased { at_ms: ctx.now_ms, messages: terms.delete_messages })?;
    account::clear(ctx, UserId(terms.user))
}

/// Carries out an order that has no approval here, unless it is in force.
fn order_directly(ctx: &mut Context<'_>, terms: ErasureTerms, app: Option<&str>) -> Ruled<()> {
    if is_in_force(&ctx.changes, terms)? {
        return Ok(());
    }
    check(ctx, terms)?;
    let after = Some(json!({ "delete_messages": terms.delete_messages, "app": app }));
    ctx.audit(Act { action: "user.erase", kind: "user", target: terms.user, before: None, after });
    order(ctx, terms)
}

fn order_by_app(ctx: &mut Context<'_>, AppOrder { key_hash, terms }: &AppOrder) -> Ruled<()> {
    let app = apps::owner_of(&ctx.changes, terms.user)?.ok_or(RefusalCode::UserNotFound)?;
    // An order from a diverged tail was acknowledged, whatever has become of the key.
    if ctx.late_ms == 0 && apps::by_key(&ctx.changes, key_hash)? != Some(app.id) {
        return Err(RefusalCode::Forbidden.into());
    }
    order_directly(ctx, *terms, Some(&app.settings.name))
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &ErasureCommand) -> Ruled<Reply> {
    ctx.require_fourth_rules()?;
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Order(order) => order_by_app(ctx, order)?,
        _ if !ctx.actor.is_system() => return Err(RefusalCode::Forbidden.into()),
        Action::ClearAccount(terms) if ctx.late_ms > 0 => order_directly(ctx, *terms, None)?,
        Action::ClearAccount(terms) => account::clear(ctx, UserId(terms.user))?,
        Action::ClearMessages(batch) => job::clear_messages(ctx, batch)?,
        Action::Conclude(users) => job::conclude(ctx, users)?,
    }
    Ok(Reply::Done)
}
