//! What an app does with its key. Every action can be repeated.

use std::sync::Arc;

use bytes::Bytes;
use serde_json::{Value, json};

use super::commands::{CreateAppSession, PutAppChannel, PutAppUser, RedeemTicket, SetAppMember};
use crate::audit::Act;
use crate::chat::channels::{self, Joining};
use crate::chat::sessions::{self, Opening};
use crate::chat::users::{self, Creation};
use crate::chat::{Context, Reply, Ruled, active_user, head, pictures};
use crate::command::NewUser;
use crate::event::{self, Event};
use crate::ids::{ChannelId, SessionId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, App, AppRecord, ChannelKind, MemberRole, Role};
use crate::sites::DERIVED;
use crate::view::{View, ViewExt};

/// The ID that an app's own ID stands for, and the record that marks it as the app's.
fn derive(view: &dyn View, app: &App, kind: &str, external: &str) -> Ruled<(u64, AppRecord)> {
    let hash = blake3::hash(&[&app.id.to_le_bytes(), &app.salt[..], kind.as_bytes(), external.as_bytes()].concat());
    let bits = hash.as_bytes().first_chunk().copied().map_or(0, u128::from_le_bytes);
    let (id, check) = (DERIVED | bits as u64, (bits >> u64::BITS) as u64);
    let record = view.row::<AppRecord>(Key::AppRecord(id))?;
    let is_taken = match &record {
        Some(record) => (record.app, record.check) != (app.id, check),
        None => view.get(&Key::User(UserId(id)))?.or(view.get(&Key::Channel(ChannelId(id)))?).is_some(),
    };
    if is_taken {
        return Err(RefusalCode::Forbidden.into());
    }
    Ok((id, record.map_or(AppRecord { app: app.id, check, disabled: false }, |record| *record)))
}

/// The account that an app's own ID for a user stands for. It may not exist.
pub fn user_id(view: &dyn View, app: &App, external: &str) -> Ruled<UserId> {
    Ok(UserId(derive(view, app, "user", external)?.0))
}

fn find_user(ctx: &Context<'_>, app: &App, external: &str) -> Ruled<(Arc<rows::User>, AppRecord)> {
    let (id, record) = derive(&ctx.changes, app, "user", external)?;
    Ok((ctx.changes.row(Key::User(UserId(id)))?.ok_or(RefusalCode::UserNotFound)?, record))
}

fn audit(ctx: &mut Context<'_>, app: &App, action: &str, (kind, target): (&str, u64), details: Value) {
    let after = Some(crate::audit::grown(details, "app", Some(json!(app.settings.name))));
    ctx.audit(Act { action, kind, target, before: None, after });
}

fn store_user(ctx: &mut Context<'_>, row: rows::User, record: AppRecord) -> Ruled<rows::User> {
    let row = rows::User { version: row.version + 1, ..row };
    ctx.events.push(Event::UserUpdated { user: pictures::user(&ctx.changes, &row)? });
    ctx.changes.put(Key::User(UserId(row.id)), row.clone())?;
    ctx.changes.put(Key::AppRecord(row.id), record)?;
    Ok(row)
}

pub(super) fn put_user(ctx: &mut Context<'_>, app: &App, command: &PutAppUser) -> Ruled<Reply> {
    let is_late = ctx.late_ms > 0;
    if !is_late && command.role.is_some_and(|role| role != i32::from(Role::Guest) && role != app.settings.role) {
        return Err(RefusalCode::Forbidden.into());
    }
    let (id, record) = derive(&ctx.changes, app, "user", &command.user)?;
    let display_name = command.display_name.clone();
    let row = if let Some(old) = ctx.changes.row::<rows::User>(Key::User(UserId(id)))? {
        let new = rows::User {
            display_name,
            // A diverged tail must not undo a demotion or a disabling.
            role: command.role.filter(|role| !is_late || *role < old.role).unwrap_or(old.role),
            locale: command.locale.as_ref().unwrap_or(&old.locale).clone(),
            disabled: old.disabled && (is_late || !record.disabled),
            ..(*old).clone()
        };
        if new == *old {
            return Ok(Reply::User(pictures::user(&ctx.changes, &old)?));
        }
        store_user(ctx, new, AppRecord { disabled: is_late && record.disabled, ..record })?
    } else {
        // The app does not choose the username, so it can neither probe nor take those of others.
        let (username, locale) = (format!("app-{:016x}", record.check), command.locale().to_owned());
        let new = NewUser { username, display_name, locale, ..NewUser::default() };
        ctx.changes.put(Key::AppRecord(id), record)?;
        let entry_id = std::mem::replace(&mut ctx.id, id);
        let created = users::create(ctx, Creation { new: &new, role: command.role() });
        ctx.id = entry_id;
        created?
    };
    let details = json!({"external_id": command.user, "display_name": row.display_name, "role": row.role()});
    audit(ctx, app, "app.put_user", ("user", id), details);
    Ok(Reply::User(pictures::user(&ctx.changes, &row)?))
}

pub(super) fn disable_user(ctx: &mut Context<'_>, app: &App, external: &str) -> Ruled<Reply> {
    let (user, record) = find_user(ctx, app, external)?;
    if !user.disabled {
        store_user(ctx, rows::User { disabled: true, ..(*user).clone() }, AppRecord { disabled: true, ..record })?;
        sessions::end_all(ctx, UserId(user.id), SessionId(0))?;
        audit(ctx, app, "app.disable_user", ("user", user.id), json!({}));
    }
    Ok(Reply::Done)
}

pub(super) fn put_channel(ctx: &mut Context<'_>, app: &App, command: &PutAppChannel) -> Ruled<Reply> {
    let (id, record) = derive(&ctx.changes, app, "channel", &command.channel)?;
    let old = ctx.changes.row::<rows::Channel>(Key::Channel(ChannelId(id)))?;
    let first =
        || rows::Channel { id, kind: ChannelKind::Private.into(), created_ms: ctx.now_ms, ..rows::Channel::default() };
    let mut row = old.as_deref().cloned().unwrap_or_else(first);
    row.name.clone_from(&command.name);
    row.topic = command.topic.clone().unwrap_or(row.topic);
    row.archived = command.archived.unwrap_or(row.archived);
    let is_changed = old.as_deref() != Some(&row);
    row.version += u64::from(is_changed);
    let channel = pictures::shown(&ctx.changes, &row, &*head(&ctx.changes, ChannelId(id))?)?;
    if old.is_none() {
        ctx.changes.put(Key::ChannelHead(ChannelId(id)), rows::ChannelHead::default())?;
    }
    if is_changed {
        audit(
            ctx,
            app,
            "app.put_channel",
            ("channel", id),
            json!({"external_id": command.channel, "archived": row.archived}),
        );
        ctx.changes.put(Key::Channel(ChannelId(id)), row)?;
        ctx.changes.put(Key::AppRecord(id), record)?;
        ctx.events.push(Event::ChannelUpdated { channel: channel.clone() });
    }
    Ok(Reply::Channel(channel))
}

pub(super) fn set_member(ctx: &mut Context<'_>, app: &App, command: &SetAppMember) -> Ruled<Reply> {
    let id = ChannelId(derive(&ctx.changes, app, "channel", &command.channel)?.0);
    let channel = crate::access::channel(&ctx.changes, id)?;
    let user = UserId(find_user(ctx, app, &command.user)?.0.id);
    let action = match (ctx.changes.row::<rows::Member>(Key::Member(id, user))?, command.is_member) {
        (None, true) => {
            active_user(&ctx.changes, user)?;
            if ctx
                .changes
                .row::<rows::Suspension>(Key::Suspension(id, user))?
                .is_some_and(|row| row.until_ms > ctx.now_ms)
            {
                return Err(RefusalCode::Suspended.into());
            }
            channels::join(ctx, Joining { channel: &channel, user, role: MemberRole::Member })?;
            "app.add_member"
        }
        (Some(member), false) => {
            channels::take_out(ctx, &channel, (user, &member))?;
            "app.remove_member"
        }
        // A suspended user could otherwise come back afterwards.
        (None, false) if ctx.changes.get(&Key::Suspension(id, user))?.is_some() => {
            crate::chat::suspensions::forget(ctx, (id, user))?;
            "app.remove_member"
        }
        _ => return Ok(Reply::Done),
    };
    audit(ctx, app, action, ("channel", id.0), json!({"user_id": user}));
    Ok(Reply::Done)
}

fn open_session(
    ctx: &mut Context<'_>,
    app: &App,
    user: UserId,
    (token_hash, seconds): (&Bytes, u32),
    action: &str,
) -> Ruled<Reply> {
    if active_user(&ctx.changes, user)?.role() > app.settings.role() {
        return Err(RefusalCode::Forbidden.into());
    }
    let expires_ms = ctx.now_ms + u64::from(seconds) * 1_000;
    // Short sessions pile up, and would push a longer one out.
    for old in sessions::of_user(&ctx.changes, user)? {
        if old.expires_ms <= ctx.now_ms {
            sessions::end(ctx, user, SessionId(old.id))?;
        }
    }
    let mut row = sessions::open(ctx, Opening { user, token_hash, device: &app.settings.name, expires_ms })?;
    // The key may come from a site whose clock is ahead.
    row.created_ms = row.created_ms.max(super::key_changed_ms(&ctx.changes, app.id)?);
    ctx.changes.put(Key::Session(SessionId(row.id)), row.clone())?;
    audit(ctx, app, action, ("user", user.0), json!({"expires_ms": expires_ms}));
    Ok(Reply::Session(event::Session::of(&row, SessionId(row.id))))
}

pub(super) fn create_session(ctx: &mut Context<'_>, app: &App, command: &CreateAppSession) -> Ruled<Reply> {
    if !(1..=limits::APP_SESSION_SECONDS_MAX).contains(&command.seconds) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let user = UserId(find_user(ctx, app, &command.user)?.0.id);
    let action = if command.is_ticket { "app.create_ticket" } else { "app.create_session" };
    open_session(ctx, app, user, (&command.token_hash, command.seconds), action)
}

pub(super) fn end_sessions(ctx: &mut Context<'_>, app: &App, external: &str) -> Ruled<Reply> {
    let user = find_user(ctx, app, external)?.0.id;
    sessions::end_all(ctx, UserId(user), SessionId(0))?;
    audit(ctx, app, "app.end_sessions", ("user", user), json!({}));
    Ok(Reply::Done)
}

pub(super) fn redeem_ticket(ctx: &mut Context<'_>, command: &RedeemTicket) -> Ruled<Reply> {
    let invalid = RefusalCode::TicketInvalid;
    let hash = command.ticket_hash.as_ref().try_into().map_err(|_| invalid)?;
    let id = SessionId(ctx.changes.row::<rows::Reference>(Key::SessionToken(hash))?.ok_or(invalid)?.id);
    let ticket = ctx.changes.row::<rows::Session>(Key::Session(id))?.ok_or(invalid)?;
    let app = super::owner_of(&ctx.changes, ticket.user)?.ok_or(invalid)?;
    let user = UserId(ticket.user);
    if ticket.expires_ms <= ctx.now_ms || super::voids(&ctx.changes, &*active_user(&ctx.changes, user)?, &ticket)? {
        return Err(invalid.into());
    }
    super::check_origin(&ctx.changes, user.0, command.origin.as_deref())?;
    sessions::end(ctx, user, id)?;
    open_session(ctx, &app, user, (&command.token_hash, limits::EMBED_SESSION_SECONDS), "app.redeem_ticket")
}
