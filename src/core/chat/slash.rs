//! Slash commands: programs that answer what people type behind a `/`.
//!
//! - A command is no person. What it says to all in a channel has it as its sender, so its row stays when it ends, and its name is free.
//! - Who may use it where is decided when somebody does: whoever may write there.

use std::sync::Arc;

use super::outgoing::is_secret;
use super::{Context, Reply, Ruled};
use crate::access::{self, Stream};
use crate::audit::{self, Act};
use crate::command::{SendMessage, SetSlash};
use crate::ids::{ChannelId, UserId, WebhookId};
use crate::keys::{Key, name_hash};
use crate::limits;
use crate::refusal::{Refusal, RefusalCode};
use crate::rows::{self, Secret};
use crate::view::{Direction, View, ViewError, ViewExt};

/// All commands that people can type, the oldest first.
///
/// # Errors
/// A failing state.
pub fn all(view: &(impl View + ?Sized)) -> Result<Vec<Arc<rows::Slash>>, ViewError> {
    let names =
        view.rows::<rows::Reference>(Key::SlashName([0; 16])..=Key::SlashName([0xff; 16]), Direction::Up, usize::MAX)?;
    let mut found = Vec::new();
    for (_, reference) in names {
        found.extend(view.row::<rows::Slash>(Key::Slash(WebhookId(reference.id)))?);
    }
    found.sort_by_key(|row| row.id);
    Ok(found)
}

/// The command of this name.
///
/// # Errors
/// A failing state.
pub fn by_name(view: &(impl View + ?Sized), name: &str) -> Result<Option<Arc<rows::Slash>>, ViewError> {
    let Some(found) = view.row::<rows::Reference>(Key::SlashName(name_hash(name)))? else { return Ok(None) };
    view.row::<rows::Slash>(Key::Slash(WebhookId(found.id)))
}

/// Makes a command, changes it, or ends it.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetSlash) -> Ruled<Reply> {
    ctx.require_admin()?;
    let (id, before) = if command.command == 0 {
        if all(&ctx.changes)?.len() >= limits::SLASH_MAX {
            let limit = Some((limits::SLASH_MAX as u64, "slash commands"));
            return Err(Refusal { limit, ..RefusalCode::TooManyPrograms.into() }.into());
        }
        (WebhookId(ctx.id), None)
    } else {
        let id = WebhookId(command.command);
        let row = ctx.changes.row::<rows::Slash>(Key::Slash(id))?;
        let row = row.filter(|row| Secret::is_set(row.secret.as_ref())).ok_or(RefusalCode::CommandNotFound)?;
        (id, Some(row))
    };
    if let Some(row) = before.as_ref().filter(|row| ctx.late_ms > 0 && row.changed_ms > ctx.now_ms) {
        return Ok(Reply::Program(WebhookId(row.id)));
    }
    let was = before.as_deref().cloned().unwrap_or_else(|| rows::Slash {
        id: id.0,
        creator: ctx.actor.user,
        created_ms: ctx.now_ms,
        ..rows::Slash::default()
    });
    let mut new = rows::Slash { changed_ms: ctx.now_ms, ..was.clone() };
    new.spec = command.spec.clone().or(new.spec);
    new.secret = if command.end { None } else { command.secret.clone().or(new.secret) };
    let name = name_of(&new)?;
    if !command.end {
        is_secret(&new.secret.clone().unwrap_or_default())?;
    }
    if let Some(old) = was.spec.as_ref().filter(|old| command.end || old.name != name) {
        ctx.changes.delete(Key::SlashName(name_hash(&old.name)))?;
    }
    if !command.end {
        let key = Key::SlashName(name_hash(&name));
        if ctx.changes.row::<rows::Reference>(key)?.is_some_and(|other| other.id != id.0) {
            return Err(RefusalCode::CommandNameTaken.into());
        }
        ctx.changes.put(key, rows::Reference { id: id.0 })?;
    }
    let action = match (&before, command) {
        (None, _) => "slash.create",
        (_, SetSlash { end: true, .. }) => "slash.end",
        (_, SetSlash { secret: Some(_), .. }) => "slash.new_secret",
        _ => "slash.update",
    };
    let (before, after) = (before.map(|row| audit::slash(&row)), Some(audit::slash(&new)));
    ctx.changes.put(Key::Slash(id), new)?;
    ctx.audit(Act { action, kind: "slash", target: id.0, before, after });
    Ok(Reply::Program(id))
}

fn name_of(row: &rows::Slash) -> Ruled<String> {
    let spec = row.spec.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let plain = !spec.name.is_empty() && !spec.name.contains(|c: char| c.is_whitespace() || c == '/');
    if !plain || super::outgoing::origin(&spec.url).is_empty() {
        return Err(RefusalCode::InvalidCommand.into());
    }
    Ok(spec.name.clone())
}

/// Whether what has no account may send this: a command that is not ended speaks where somebody has asked it, which the server knows.
pub(super) fn check_send(view: &(impl View + ?Sized), sender: UserId, command: &SendMessage) -> Ruled<Stream> {
    let row = view.row::<rows::Slash>(Key::Slash(WebhookId(sender.0)))?.ok_or(RefusalCode::UserNotFound)?;
    if !Secret::is_set(row.secret.as_ref()) || !command.files.is_empty() {
        return Err(RefusalCode::Forbidden.into());
    }
    let stream = access::stream(view, ChannelId(command.channel))?;
    if stream.channel.archived { Err(RefusalCode::ChannelArchived.into()) } else { Ok(stream) }
}
