//! What is stored of phones and mail. What they are told is not: that follows from messages and read marks.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use serde_json::json;

use super::{Context, Reply, Ruled, files};
use crate::audit::Act;
use crate::command::{NoteMail, UpdateMailRules, UpdatePhoneRules};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{MailRules, MailSettings, NoticeWishes, PhoneRules, Secret};
use crate::view::{View, ViewError, ViewExt as _};

/// What the organisation says of phones.
pub fn phone_rules(view: &(impl View + ?Sized)) -> Result<Arc<PhoneRules>, ViewError> {
    Ok(view.row(Key::PhoneRules)?.unwrap_or_else(|| Arc::new(PhoneRules { version: 1, ..PhoneRules::default() })))
}

/// What it says of mail.
pub fn mail_rules(view: &(impl View + ?Sized)) -> Result<Arc<MailRules>, ViewError> {
    Ok(view.row(Key::MailRules)?.unwrap_or_else(|| Arc::new(MailRules { version: 1, ..MailRules::default() })))
}

/// How somebody wants to be notified.
pub fn wishes(view: &(impl View + ?Sized), user: UserId) -> Result<Arc<NoticeWishes>, ViewError> {
    Ok(view.row(Key::NoticeWishes(user))?.unwrap_or_default())
}

/// Says whether and how phones are notified.
pub(crate) fn update_phones(ctx: &mut Context<'_>, UpdatePhoneRules { rules: new }: &UpdatePhoneRules) -> Ruled<Reply> {
    ctx.require_admin()?;
    let old = phone_rules(&ctx.changes)?;
    if old.version != new.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    if new.app != old.app {
        files::check(&ctx.changes, UserId(ctx.actor.user), new.app.as_slice())?;
        new.app.iter().try_for_each(|app| files::refer(ctx, app))?;
        old.app.iter().try_for_each(|app| files::let_go(ctx, app))?;
    }
    ctx.changes.put(Key::PhoneRules, PhoneRules { version: old.version + 1, ..new.clone() })?;
    let [before, after] = [&*old, new]
        .map(|row| Some(json!({"on": row.on, "shows": row.shows(), "app": row.app.as_ref().map(|app| &app.name)})));
    ctx.audit(Act { action: "phones.update", kind: "settings", target: 0, before, after });
    Ok(Reply::Done)
}

/// The password that goes with these settings: the given one, or the old one if they lead to the same server.
pub fn secret_for(new: &MailSettings, given: Option<&Secret>, old: &MailRules) -> Ruled<Option<Secret>> {
    let is_same = (&old.settings.host, old.settings.port, &old.settings.ca_pem) == (&new.host, new.port, &new.ca_pem);
    let secret = given.filter(|_| Secret::is_set(given)).or(old.secret.as_ref().filter(|_| is_same));
    Ok((!new.account.is_empty()).then(|| secret.cloned().ok_or(RefusalCode::DirectorySecretNeeded)).transpose()?)
}

/// Says whether and how mail is sent.
pub(crate) fn update_mail(ctx: &mut Context<'_>, command: &UpdateMailRules) -> Ruled<Reply> {
    ctx.require_admin()?;
    let old = mail_rules(&ctx.changes)?;
    if old.version != command.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    let secret = secret_for(&command.settings, command.secret.as_ref(), &old)?;
    let since = if old.settings.on { old.since } else { ctx.id };
    ctx.changes.put(
        Key::MailRules,
        MailRules { version: old.version + 1, settings: command.settings.clone(), secret, since },
    )?;
    let [before, after] = [&old.settings, &command.settings].map(|row| {
        let fields = json!({
            "on": row.on, "host": row.host, "port": row.port, "account": row.account, "from": row.from, "domains": row.domains,
            "shows": row.shows(),
        });
        Some(crate::audit::grown(fields, "unencrypted", row.unencrypted.then_some(true.into())))
    });
    ctx.audit(Act { action: "mail.update", kind: "settings", target: 0, before, after });
    Ok(Reply::Done)
}

/// Says how one wants to be notified.
pub(crate) fn set_wishes(ctx: &mut Context<'_>, wishes: &NoticeWishes) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    ctx.changes.put(Key::NoticeWishes(user), wishes.clone())?;
    Ok(Reply::Done)
}

/// Notes a mail, so that no node sends it again.
pub(crate) fn note_mail(ctx: &mut Context<'_>, command: &NoteMail) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    ctx.changes.put(Key::Mailed(UserId(command.user)), command.mailed.clone())?;
    Ok(Reply::Done)
}
