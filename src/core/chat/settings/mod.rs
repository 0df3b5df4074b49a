//! The organisation: its set-up, once, and its settings.

pub(crate) mod commands;
pub(crate) mod events;

use super::users::{self, Creation};
use super::{Context, Reply, Ruled};
use crate::audit::{self, Act};
use crate::command::{NoteCertificate, SetUp, UpdateSettings};
use crate::event::{self, Event};
use crate::keys::Key;
use crate::refusal::{Current, Refusal, RefusalCode};
use crate::rows::{self, Role};
use crate::view::{View, ViewExt};

/// How long a session lives unless an admin decides otherwise, in days.
const SESSION_DAYS_DEFAULT: u32 = 30;

/// Names the organisation and makes its owner.
pub(crate) fn set_up(ctx: &mut Context<'_>, command: &SetUp) -> Ruled<Reply> {
    if ctx.changes.row::<rows::Settings>(Key::Settings)?.is_some() || crate::sites::own(&ctx.changes)?.is_some() {
        return Err(RefusalCode::AlreadySetUp.into());
    }
    let owner = command.owner.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let settings = rows::Settings {
        version: 1,
        organisation: command.organisation.clone(),
        default_locale: command.default_locale.clone(),
        time_zone: command.time_zone.clone(),
        session_days: SESSION_DAYS_DEFAULT,
        edit_window_seconds: 0,
        created_ms: ctx.now_ms,
    };
    let (view, after) = (event::Settings::from(&settings), Some(audit::settings(&settings)));
    ctx.changes.put(Key::Settings, settings)?;
    crate::indexes::build::start_empty(ctx)?;
    let user = users::create(ctx, Creation { new: owner, role: Role::Owner })?;
    ctx.audit(Act { action: "server.set_up", kind: "settings", target: 0, before: None, after });
    ctx.events.push(Event::SettingsUpdated { settings: view });
    Ok(Reply::User(event::User::of(&user, None)))
}

/// Changes the settings.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateSettings) -> Ruled<Reply> {
    ctx.require_admin()?;
    let row = ctx.changes.row::<rows::Settings>(Key::Settings)?.ok_or(RefusalCode::SetupRequired)?;
    if row.version != command.version {
        return Err(Refusal::stale(Current::Settings((&*row).into())).into());
    }
    let mut new = (*row).clone();
    new.version += 1;
    new.organisation = command.organisation.clone().unwrap_or(new.organisation);
    new.default_locale = command.default_locale.clone().unwrap_or(new.default_locale);
    new.time_zone = command.time_zone.clone().unwrap_or(new.time_zone);
    new.session_days = command.session_days.unwrap_or(new.session_days);
    new.edit_window_seconds = command.edit_window_seconds.unwrap_or(new.edit_window_seconds);
    let view = event::Settings::from(&new);
    let (before, after) = (Some(audit::settings(&row)), Some(audit::settings(&new)));
    ctx.changes.put(Key::Settings, new)?;
    ctx.audit(Act { action: "settings.update", kind: "settings", target: 0, before, after });
    ctx.events.push(Event::SettingsUpdated { settings: view.clone() });
    Ok(Reply::Settings(view))
}

/// Notes in the audit trail that an admin installed a certificate.
pub(crate) fn note_certificate(ctx: &mut Context<'_>, command: &NoteCertificate) -> Ruled<Reply> {
    ctx.require_admin()?;
    let (before, after) = (serde_json::from_str(&command.before).ok(), serde_json::from_str(&command.after).ok());
    ctx.audit(Act { action: "certificate.install", kind: "certificate", target: 0, before, after });
    Ok(Reply::Done)
}

/// Whether the organisation's language is Chinese: the language of the few message texts that the rules write.
pub(crate) fn is_chinese(view: &(impl View + ?Sized)) -> crate::sites::Read<bool> {
    Ok(view.row::<rows::Settings>(Key::Settings)?.is_some_and(|row| row.default_locale.starts_with("zh")))
}

/// Has pages fetch what they know of the server again.
pub(crate) fn announce(ctx: &mut Context<'_>) -> Result<(), crate::view::ViewError> {
    let is_new = !ctx.events.iter().any(|event| matches!(event, Event::SettingsUpdated { .. }));
    let row = ctx.changes.row::<rows::Settings>(Key::Settings)?.filter(|_| is_new);
    ctx.events.extend(row.map(|row| Event::SettingsUpdated { settings: (&*row).into() }));
    Ok(())
}
