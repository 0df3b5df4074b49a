//! Who may export what. Each step checks the actor's current rights and writes an audit record.

use std::sync::Arc;

use data_encoding::HEXLOWER;
use serde_json::json;

use super::approvals;
use super::commands::{ExportNote, ExportScope};
use super::row::{Approval, ApprovalSubject, ExportKey};
use crate::audit::Act;
use crate::chat::{Context, Ruled, bots};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::{RefusalCode, RuleError};
use crate::security::duties;
use crate::security::row::Duty;
use crate::view::{View, ViewError, ViewExt};

/// The signing key. The first export creates it.
pub fn key(view: &dyn View) -> Result<Option<Arc<ExportKey>>, ViewError> {
    view.row(Key::ExportKey)
}

pub(super) fn start(ctx: &mut Context<'_>, note: &ExportNote) -> Ruled<()> {
    record(ctx, "export.start", note, |ctx, note| approvals::require_open(ctx, note.approval, subject(note)))?;
    if let Some(new) = &note.key
        && key(&ctx.changes)?.is_none()
    {
        ctx.changes.put(Key::ExportKey, new.clone())?;
    }
    Ok(())
}

pub(super) fn finish(ctx: &mut Context<'_>, note: &ExportNote) -> Ruled<()> {
    record(ctx, "export.finish", note, consume)
}

pub(super) fn download(ctx: &mut Context<'_>, note: &ExportNote) -> Ruled<()> {
    record(ctx, "export.download", note, consume)
}

type ApprovalCheck = fn(&mut Context<'_>, &ExportNote) -> Ruled<()>;

fn subject(note: &ExportNote) -> ApprovalSubject {
    if note.scope() == ExportScope::Discovery { ApprovalSubject::Discovery } else { ApprovalSubject::Export }
}

fn consume(ctx: &mut Context<'_>, note: &ExportNote) -> Ruled<()> {
    approvals::consume(ctx, note.approval, subject(note), &note.manifest_hash)
}

fn authorise(ctx: &mut Context<'_>, note: &ExportNote, check_approval: ApprovalCheck) -> Ruled<()> {
    if note.scope() != ExportScope::Own {
        duties::require(ctx, Duty::Compliance)?;
    }
    let is_operator = ctx.actor.is_operator();
    match ExportScope::try_from(note.scope).map_err(|_| RefusalCode::InvalidCommand)? {
        ExportScope::Everything if !is_operator => check_approval(ctx, note),
        ExportScope::Discovery => check_approval(ctx, note),
        _ if note.approval != 0 => Err(RefusalCode::InvalidCommand.into()),
        ExportScope::Everything | ExportScope::Public => ctx.require_admin().map(drop),
        ExportScope::Own if is_operator || bots::is_bot(&ctx.changes, UserId(ctx.actor.user))? => {
            Err(RefusalCode::Forbidden.into())
        }
        ExportScope::Own => ctx.acting_user().map(drop),
    }
}

fn record(ctx: &mut Context<'_>, action: &str, note: &ExportNote, check_approval: ApprovalCheck) -> Ruled<()> {
    match authorise(ctx, note, check_approval) {
        // A step from a diverged tail has already happened, so it must be on record.
        Err(RuleError::Refused(_)) if ctx.late_ms > 0 => {}
        outcome => outcome?,
    }
    let approval = ctx.changes.row::<Approval>(Key::Approval(note.approval))?;
    let after = json!({
        "scope": note.scope(),
        "approval_id": (note.approval != 0).then(|| note.approval.to_string()),
        "approver_id": approval.map(|row| UserId(row.decider)),
        "manifest_hash": (!note.manifest_hash.is_empty()).then(|| HEXLOWER.encode(&note.manifest_hash)),
    });
    ctx.audit(Act { action, kind: "export", target: note.approval, before: None, after: Some(after) });
    Ok(())
}
