//! The audit log beyond what other rules write into it: records of what changes no state, what a reader may see of a record, and its export.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::borrow::Cow;
use std::sync::Arc;

use serde_json::{Value, json};

use super::{Context, Reply, Ruled};
use crate::access::{self, Viewer};
use crate::audit::Act;
use crate::command::{AuditEvent, FailedSignIns, NoteAudit, NoteSyslog, UpdateSyslog};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, Syslog};
use crate::view::{View, ViewError, ViewExt};

/// Writes an audit record. The actor's role is not asked again: what was done stays on record even if the actor was demoted since.
pub(crate) fn note(ctx: &mut Context<'_>, command: &NoteAudit) -> Ruled<Reply> {
    let event = AuditEvent::try_from(command.event).map_err(|_| RefusalCode::InvalidCommand)?;
    if command.attempts.len() > limits::SIGN_IN_FAILURES_LISTED_MAX
        || command.detail.len() > limits::AUDIT_DETAIL_BYTES_MAX
    {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let NoteAudit { node, at_ms, count, .. } = *command;
    let sum = || {
        let one = |one: &FailedSignIns| json!({ "user_id": (one.user > 0).then_some(UserId(one.user)), "address": one.address, "count": one.count });
        json!({ "node": node, "since_ms": at_ms, "count": count, "attempts": command.attempts.iter().map(one).collect::<Vec<_>>() })
    };
    let (action, kind, after) = match event {
        AuditEvent::SignInsFailed => ("session.failed", "session", sum()),
        AuditEvent::LockedOut => ("session.locked_out", "session", sum()),
        AuditEvent::AuditExported => {
            ("audit.export", "settings", json!({ "node": node, "at_ms": at_ms, "query": command.detail }))
        }
        AuditEvent::SupportBundle => ("support.bundle", "settings", json!({ "node": node, "at_ms": at_ms })),
    };
    ctx.audit(Act { action, kind, target: 0, before: None, after: Some(after) });
    Ok(Reply::Done)
}

/// A record as `reader` may see it: without the name, topic and picture of a private channel that the reader is not in.
///
/// # Errors
/// A failing state.
pub fn visible<'a>(
    view: &(impl View + ?Sized),
    row: &'a rows::Audit,
    reader: UserId,
) -> Result<Cow<'a, rows::Audit>, ViewError> {
    // Quotes in names are escaped, so nothing typed looks like this.
    let has_private = |text: &str| text.contains(r#""kind":"private""#);
    if !has_private(&row.before) && !has_private(&row.after) {
        return Ok(Cow::Borrowed(row));
    }
    let redacted = |text: &str| {
        let Ok(mut value) = serde_json::from_str::<Value>(text) else { return Ok(String::new()) };
        hide_private(view, &mut value, reader).map(|()| value.to_string())
    };
    Ok(Cow::Owned(rows::Audit { before: redacted(&row.before)?, after: redacted(&row.after)?, ..row.clone() }))
}

fn hide_private(view: &(impl View + ?Sized), value: &mut Value, reader: UserId) -> Result<(), ViewError> {
    let Value::Object(fields) = value else { return Ok(()) };
    if fields.get("kind").is_some_and(|kind| kind == "private") {
        let id = fields.get("id").and_then(Value::as_str).and_then(|id| id.parse().ok()).unwrap_or(0);
        if !access::may_know(view, ChannelId(id), Viewer::User(reader))? {
            let hidden = fields
                .iter_mut()
                .filter(|(name, text)| matches!(name.as_str(), "name" | "topic" | "picture") && text.is_string());
            hidden.for_each(|(_, text)| *text = Value::from(""));
        }
    }
    fields.values_mut().try_for_each(|inner| hide_private(view, inner, reader))
}

/// Where the audit log is sent: nowhere, as long as no admin has said.
///
/// # Errors
/// A failing state.
pub fn syslog(view: &(impl View + ?Sized)) -> Result<Arc<Syslog>, ViewError> {
    Ok(view
        .row::<Syslog>(Key::Syslog)?
        .unwrap_or_else(|| Arc::new(Syslog { version: 1, port: 6514, ..Syslog::default() })))
}

/// The log index up to which audit records were delivered.
///
/// # Errors
/// A failing state.
pub fn delivered(view: &(impl View + ?Sized)) -> Result<u64, ViewError> {
    Ok(view.row::<rows::Reference>(Key::SyslogDelivered)?.map_or(0, |row| row.id))
}

/// Changes where the audit log is sent. Another server gets all of it, from the first record.
pub(crate) fn update_syslog(ctx: &mut Context<'_>, UpdateSyslog { settings: new }: &UpdateSyslog) -> Ruled<Reply> {
    ctx.require_admin()?;
    let old = syslog(&ctx.changes)?;
    if old.version != new.version {
        return Err(RefusalCode::StaleVersion.into());
    }
    if new.host.len() > limits::ADDRESS_BYTES_MAX || new.ca_pem.len() > limits::ADDRESS_CA_BYTES_MAX {
        return Err(RefusalCode::InvalidCommand.into());
    }
    if (&old.host, old.port) != (&new.host, new.port) {
        ctx.changes.delete(Key::SyslogDelivered)?;
    }
    ctx.changes.put(Key::Syslog, Syslog { version: old.version + 1, ..new.clone() })?;
    let [before, after] = [&*old, new]
        .map(|row| Some(json!({ "on": row.on, "host": row.host, "port": row.port, "own_ca": !row.ca_pem.is_empty() })));
    ctx.audit(Act { action: "syslog.update", kind: "settings", target: 0, before, after });
    Ok(Reply::Done)
}

/// Notes how far the audit log was delivered, unless the settings have changed meanwhile.
pub(crate) fn note_syslog(ctx: &mut Context<'_>, command: NoteSyslog) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    if syslog(&ctx.changes)?.version == command.version
        && (delivered(&ctx.changes)?..ctx.index).contains(&command.index)
    {
        ctx.changes.put(Key::SyslogDelivered, rows::Reference { id: command.index })?;
    }
    Ok(Reply::Done)
}
