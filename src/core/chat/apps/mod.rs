//! Apps: other applications that have users and channels of their own here.
//!
//! - An app names its records by its own IDs. Ours are derived from those, so it cannot name any other record, and two sites that create
//!   one create the same.
//! - Its users sign in only through it, and only while its key is valid.

mod backend;
pub mod commands;
pub(crate) mod row;

use std::sync::Arc;

use bytes::Bytes;
use serde_json::{Value, json};

use super::{Context, Reply, Ruled, sponsors};
use crate::audit::Act;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, App, AppKey, AppRecord, AppSettings, Role};
use crate::sites::{self, DERIVED, Read};
use crate::view::{Direction, View, ViewExt};
pub use backend::user_id;
use commands::{Action, AppCommand, CreateApp};

/// All apps, oldest first.
pub fn all(view: &dyn View) -> Read<Vec<Arc<App>>> {
    let rows = view.rows::<App>(Key::App(0)..=Key::App(u64::MAX), Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}

/// An app that exists.
pub fn find(view: &dyn View, app: u64) -> Ruled<Arc<App>> {
    Ok(view.row(Key::App(app))?.ok_or(RefusalCode::AppNotFound)?)
}

/// The key of an app, unless it is revoked or its sponsor is no admin any more.
fn valid_key(view: &dyn View, app: u64) -> Read<Option<Arc<AppKey>>> {
    let Some(key) = view.row::<AppKey>(Key::AppKey(app))? else { return Ok(None) };
    Ok((!key.hash.is_empty() && sponsors::is_admin(view, key.sponsor)?).then_some(key))
}

/// The ID of the app whose valid key has this hash.
pub fn by_key(view: &dyn View, hash: &[u8]) -> Read<Option<u64>> {
    let keys = view.rows::<AppKey>(Key::AppKey(0)..=Key::AppKey(u64::MAX), Direction::Up, usize::MAX)?;
    let Some((Key::AppKey(app), _)) = keys.into_iter().find(|(_, key)| key.hash == hash) else { return Ok(None) };
    Ok(valid_key(view, app)?.map(|_| app))
}

/// The origins of all apps with a valid key.
pub fn origins(view: &dyn View) -> Read<Vec<String>> {
    let mut origins = Vec::new();
    for app in all(view)? {
        if valid_key(view, app.id)?.is_some() {
            origins.extend_from_slice(&app.settings.origins);
        }
    }
    origins.sort_unstable();
    origins.dedup();
    Ok(origins)
}

/// The app that made a user or a channel.
pub fn owner_of(view: &(impl View + ?Sized), id: u64) -> Read<Option<Arc<App>>> {
    let record = if id & DERIVED == 0 { None } else { view.row::<AppRecord>(Key::AppRecord(id))? };
    record.map(|record| Ok(view.row(Key::App(record.app))?.unwrap_or_default())).transpose()
}

/// Whether a session has lost its validity through a change to its user's app.
pub fn voids(view: &dyn View, user: &rows::User, session: &rows::Session) -> Read<bool> {
    let Some(app) = owner_of(view, user.id)? else { return Ok(false) };
    Ok(user.role() > app.settings.role()
        || valid_key(view, app.id)?.is_none_or(|key| session.created_ms < key.changed_ms))
}

/// Whether a user belongs to an app without a valid key. What the user has set up then stops too.
pub fn is_shut_out(view: &dyn View, user: u64) -> Read<bool> {
    owner_of(view, user)?.map_or(Ok(false), |app| Ok(valid_key(view, app.id)?.is_none()))
}

/// Whether the actor may remove a member from a channel of the actor's app. It has no manager, and the key reaches only the app's users.
pub(super) fn may_remove(ctx: &Context<'_>, channel: ChannelId, member: UserId) -> Ruled<bool> {
    let app = owner_of(&ctx.changes, channel.0)?;
    Ok(app.is_some()
        && owner_of(&ctx.changes, ctx.actor.user)? == app
        && owner_of(&ctx.changes, member.0)? != app
        && super::channels::is_member(ctx, channel, UserId(ctx.actor.user))?)
}

/// Refuses an app's user on a page whose origin that app does not list.
pub fn check_origin(view: &dyn View, user: u64, origin: Option<&str>) -> Ruled<()> {
    match (owner_of(view, user)?, origin) {
        (Some(app), Some(origin)) if app.settings.origins.iter().all(|listed| listed != origin) => {
            Err(RefusalCode::OriginNotAllowed.into())
        }
        _ => Ok(()),
    }
}

/// Refuses to give an app's user another way to sign in, or rights that the app's key would then have.
pub(super) fn require_unmanaged(ctx: &Context<'_>, user: u64) -> Ruled<()> {
    owner_of(&ctx.changes, user)?.map_or(Ok(()), |_| Err(RefusalCode::ManagedByApp.into()))
}

/// Refuses a role that the user's app may not give.
pub(super) fn check_role(ctx: &Context<'_>, user: u64, role: Role) -> Ruled<()> {
    match owner_of(&ctx.changes, user)? {
        Some(app) if role != Role::Guest && role != app.settings.role() => Err(RefusalCode::ManagedByApp.into()),
        _ => Ok(()),
    }
}

/// An admin has enabled or disabled a user, which the app cannot undo.
pub(super) fn overrule(ctx: &mut Context<'_>, user: UserId) -> Read<()> {
    let record = ctx.changes.row::<AppRecord>(Key::AppRecord(user.0))?.filter(|record| record.disabled);
    record.map_or(Ok(()), |record| ctx.changes.put(Key::AppRecord(user.0), AppRecord { disabled: false, ..*record }))
}

/// Revokes all keys after a restore, which may have undone a revocation. Other sites bring revocations back.
/// Returns the apps that had a key.
pub(super) fn revoke_restored(ctx: &mut Context<'_>) -> Read<Vec<u64>> {
    let has_peers = sites::own(&ctx.changes)?.is_some_and(|site| site.peers() != 0);
    let mut revoked = Vec::new();
    for app in all(&ctx.changes)? {
        if !has_peers && ctx.changes.row::<AppKey>(Key::AppKey(app.id))?.is_some_and(|key| !key.hash.is_empty()) {
            store_key(ctx, app.id, &Bytes::new())?;
            revoked.push(app.id);
        }
    }
    Ok(revoked)
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &AppCommand) -> Ruled<Reply> {
    let caller = |ctx: &Context<'_>| {
        // What gives no access is kept from a diverged tail, whatever has become of the key: its messages need their records.
        let is_harmless =
            command.revokes() || matches!(command.action, Some(Action::PutUser(_) | Action::PutChannel(_)));
        if ctx.late_ms == 0 || !is_harmless {
            valid_key(&ctx.changes, command.app)?
                .filter(|key| key.hash == command.key_hash)
                .ok_or(RefusalCode::Forbidden)?;
        }
        find(&ctx.changes, command.app)
    };
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Create(new) => create(ctx, new),
        Action::Update(settings) => update(ctx, command.app, settings),
        Action::SetKey(key) => set_key(ctx, command.app, &key.hash),
        Action::PutUser(user) => backend::put_user(ctx, &*caller(ctx)?, user),
        Action::DisableUser(id) => backend::disable_user(ctx, &*caller(ctx)?, &id.user),
        Action::PutChannel(channel) => backend::put_channel(ctx, &*caller(ctx)?, channel),
        Action::SetMember(member) => backend::set_member(ctx, &*caller(ctx)?, member),
        Action::CreateSession(session) => backend::create_session(ctx, &*caller(ctx)?, session),
        Action::EndSessions(id) => backend::end_sessions(ctx, &*caller(ctx)?, &id.user),
        Action::RedeemTicket(ticket) => backend::redeem_ticket(ctx, ticket),
    }
}

fn audited(settings: &AppSettings) -> Value {
    json!({"name": settings.name, "origins": settings.origins, "role": settings.role()})
}

fn check(settings: &AppSettings) -> Ruled<()> {
    let is_valid = matches!(Role::try_from(settings.role), Ok(Role::Guest | Role::Member))
        && settings.origins.len() <= limits::APP_ORIGINS_MAX;
    if is_valid { Ok(()) } else { Err(RefusalCode::InvalidCommand.into()) }
}

fn create(ctx: &mut Context<'_>, new: &CreateApp) -> Ruled<Reply> {
    // One from a diverged tail is always kept. Its key does not work if its sponsor is no admin here.
    if ctx.late_ms == 0 {
        ctx.require_admin()?;
        if all(&ctx.changes)?.len() >= limits::APPS_MAX {
            return Err(RefusalCode::TooManyApps.into());
        }
    }
    check(&new.settings)?;
    let id = ctx.id;
    ctx.changes.put(Key::App(id), App { id, settings: new.settings.clone(), salt: new.salt.clone() })?;
    store_key(ctx, id, &new.key_hash)?;
    ctx.audit(Act { action: "app.create", kind: "app", target: id, before: None, after: Some(audited(&new.settings)) });
    Ok(Reply::Done)
}

fn update(ctx: &mut Context<'_>, id: u64, settings: &AppSettings) -> Ruled<Reply> {
    ctx.require_admin()?;
    let app = find(&ctx.changes, id)?;
    check(settings)?;
    ctx.changes.put(Key::App(id), App { settings: settings.clone(), ..(*app).clone() })?;
    let (before, after) = (Some(audited(&app.settings)), Some(audited(settings)));
    ctx.audit(Act { action: "app.update", kind: "app", target: id, before, after });
    Ok(Reply::Done)
}

fn set_key(ctx: &mut Context<'_>, id: u64, hash: &Bytes) -> Ruled<Reply> {
    ctx.require_admin()?;
    let app = find(&ctx.changes, id)?;
    // A change from a diverged tail meets a newer one. Neither key is known to be the wanted one.
    let is_contested = ctx.late_ms > 0 && key_changed_ms(&ctx.changes, id)? > ctx.now_ms + 1;
    let hash = if is_contested { &Bytes::new() } else { hash };
    store_key(ctx, id, hash)?;
    let action = if hash.is_empty() { "app.revoke" } else { "app.set_key" };
    ctx.audit(Act { action, kind: "app", target: id, before: None, after: Some(audited(&app.settings)) });
    Ok(Reply::Done)
}

fn key_changed_ms(view: &dyn View, app: u64) -> Read<u64> {
    Ok(view.row::<AppKey>(Key::AppKey(app))?.map_or(0, |key| key.changed_ms))
}

fn store_key(ctx: &mut Context<'_>, app: u64, hash: &Bytes) -> Read<()> {
    let changed_ms = key_changed_ms(&ctx.changes, app)?.max(ctx.now_ms).max(ctx.late_ms) + 1;
    ctx.changes.put(Key::AppKey(app), AppKey { hash: hash.clone(), sponsor: ctx.actor.user, changed_ms })
}
