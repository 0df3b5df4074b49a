//! The rules of two-person approvals. A feature adds an [`ApprovalSubject`], calls [`require_open`] before its work and [`consume`] with
//! its result.
//!
//! - Only the requester can use an approval, once, and only while both are admins.
//! - Most [`Terms`] are carried out by the approval itself.
//! - The operator has no account, and takes part only where [`ApprovalSubject::allows_sole_admin`], and as the requester of e-discovery.

use std::sync::Arc;

use bytes::Bytes;
use serde_json::json;

use super::commands::ApprovalRequest;
use super::row::{Approval, ApprovalState, ApprovalSubject};
use super::terms::Terms;
use crate::audit::Act;
use crate::chat::{Context, Reply, Ruled};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::{APPROVAL_MS, APPROVAL_REASON_CHARS_MAX, APPROVALS_LISTED_MAX, APPROVALS_PER_ADMIN_MAX};
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{Role, User};
use crate::security::admin_requests::{self, Part};
use crate::view::{Direction, View, ViewError, ViewExt};

/// An approval that exists.
pub fn find(view: &dyn View, id: u64) -> Ruled<Arc<Approval>> {
    Ok(view.row(Key::Approval(id))?.ok_or(RefusalCode::ApprovalNotFound)?)
}

/// The latest approvals, newest first.
pub fn latest(view: &dyn View) -> Result<Vec<Arc<Approval>>, ViewError> {
    let rows = view.rows(Key::Approval(0)..=Key::Approval(u64::MAX), Direction::Down, APPROVALS_LISTED_MAX)?;
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}

fn is_admin(user: &User) -> bool {
    !user.disabled && user.role() >= Role::Admin
}

/// Whether the organisation has no second admin.
pub fn has_sole_admin(view: &dyn View) -> Result<bool, ViewError> {
    let mut admins = 0;
    for found in crate::retention::scan::by_id::<User>(view, |id| Key::User(UserId(id))) {
        admins += usize::from(is_admin(&found?.1));
    }
    Ok(admins < 2)
}

fn acting_admin(ctx: &Context<'_>, subject: ApprovalSubject) -> Ruled<u64> {
    ctx.require_admin()?;
    if ctx.actor.is_operator() && !subject.allows_sole_admin() && subject != ApprovalSubject::Discovery {
        Err(RefusalCode::Forbidden.into())
    } else {
        Ok(ctx.actor.user)
    }
}

pub(crate) fn store(ctx: &mut Context<'_>, action: &str, row: Approval) -> Ruled<()> {
    let after = json!({ "subject": row.subject(), "reason": row.reason, "requester_id": UserId(row.requester) });
    let after = crate::audit::grown(after, "terms", row.terms.as_ref().map(Terms::audited));
    ctx.audit(Act { action, kind: "approval", target: row.id, before: None, after: Some(after) });
    Ok(ctx.changes.put(Key::Approval(row.id), row)?)
}

pub(super) fn request(ctx: &mut Context<'_>, request: &ApprovalRequest) -> Ruled<Reply> {
    let requester = acting_admin(ctx, request.subject())?;
    admin_requests::require(&ctx.changes, requester, Part::Request, request.subject())?;
    at_most(request.reason.chars().count(), APPROVAL_REASON_CHARS_MAX, "characters")?;
    let subject = request.terms.as_ref().map_or(ApprovalSubject::Export, Terms::subject);
    if request.reason.is_empty() || request.subject != i32::from(subject) {
        return Err(RefusalCode::InvalidCommand.into());
    }
    request.terms.iter().try_for_each(|terms| terms.check(ctx, requester, u64::MAX))?;
    let is_recent = |row: &&Arc<Approval>| {
        row.requester == requester
            && row.expires_ms > ctx.now_ms
            && (row.terms.is_none() || row.state() != ApprovalState::Used)
    };
    if latest(&ctx.changes)?.iter().filter(is_recent).count() >= APPROVALS_PER_ADMIN_MAX {
        return Err(RefusalCode::TooManyApprovals.into());
    }
    let row = Approval {
        id: ctx.id,
        subject: request.subject,
        reason: request.reason.clone(),
        terms: request.terms.clone(),
        requester,
        created_ms: ctx.now_ms,
        expires_ms: ctx.now_ms + APPROVAL_MS,
        ..Approval::default()
    };
    store(ctx, "approval.request", row)?;
    Ok(Reply::Approval(ctx.id))
}

pub(super) fn decide(ctx: &mut Context<'_>, id: u64, mut state: ApprovalState) -> Ruled<()> {
    ctx.require_admin()?;
    let old = Arc::unwrap_or_clone(find(&ctx.changes, id)?);
    let decider = acting_admin(ctx, old.subject())?;
    admin_requests::require(&ctx.changes, decider, Part::Decide, old.subject())?;
    if old.state_at(ctx.now_ms) != ApprovalState::Pending {
        return Err(RefusalCode::ApprovalClosed.into());
    }
    let is_alone = decider == old.requester || decider == 0;
    if is_alone && !(old.subject().allows_sole_admin() && has_sole_admin(&ctx.changes)?) {
        return Err(RefusalCode::ApproverNotIndependent.into());
    }
    let action = match state {
        ApprovalState::Approved if is_alone => "approval.approve_alone",
        ApprovalState::Approved => "approval.approve",
        _ => "approval.reject",
    };
    if let Some(terms) = old.terms.as_ref().filter(|_| state == ApprovalState::Approved) {
        if old.requester != 0
            && !ctx.changes.row::<User>(Key::User(UserId(old.requester)))?.is_some_and(|user| is_admin(&user))
        {
            return Err(RefusalCode::ApprovalClosed.into());
        }
        admin_requests::require(&ctx.changes, old.requester, Part::Request, old.subject())?;
        terms.check(ctx, old.requester, old.created_ms)?;
        state = if terms.execute(ctx)? { ApprovalState::Used } else { state };
    }
    let (decided_ms, expires_ms) = (ctx.now_ms, ctx.now_ms + APPROVAL_MS);
    store(ctx, action, Approval { state: state.into(), decider, decided_ms, expires_ms, ..old })
}

pub(super) fn withdraw(ctx: &mut Context<'_>, id: u64) -> Ruled<()> {
    ctx.require_admin()?;
    let old = Arc::unwrap_or_clone(find(&ctx.changes, id)?);
    let actor = acting_admin(ctx, old.subject())?;
    if actor != old.requester && actor != old.decider {
        return Err(RefusalCode::Forbidden.into());
    }
    if !matches!(old.state_at(ctx.now_ms), ApprovalState::Pending | ApprovalState::Approved) {
        return Err(RefusalCode::ApprovalClosed.into());
    }
    store(ctx, "approval.withdraw", Approval { state: ApprovalState::Withdrawn.into(), ..old })
}

/// Withdraws the pending requests about a policy or hold that has changed, because their terms were based on the old one.
pub(crate) fn withdraw_outdated(ctx: &mut Context<'_>, changed: Key) -> Result<(), ViewError> {
    for row in latest(&ctx.changes)?.into_iter().filter(|row| row.state() == ApprovalState::Pending) {
        let subject = match &row.terms {
            Some(Terms::Retention(change)) => Key::Policy(change.target),
            Some(Terms::HoldRelease(id)) => Key::Hold(*id),
            _ => continue,
        };
        if subject == changed {
            ctx.changes
                .put(Key::Approval(row.id), Approval { state: ApprovalState::Withdrawn.into(), ..(*row).clone() })?;
        }
    }
    Ok(())
}

/// The actor's request for a subject, decided by a user who is still an admin.
fn decided(ctx: &Context<'_>, id: u64, subject: ApprovalSubject) -> Ruled<Arc<Approval>> {
    let requester = acting_admin(ctx, subject)?;
    let row = ctx.changes.row::<Approval>(Key::Approval(id))?.ok_or(RefusalCode::ApprovalRequired)?;
    let decider = ctx.changes.row::<User>(Key::User(UserId(row.decider)))?;
    let is_valid = (row.requester, row.subject) == (requester, i32::from(subject))
        && decider.is_some_and(|user| is_admin(&user))
        && admin_requests::allows(&ctx.changes, row.decider, Part::Decide, subject)?;
    if is_valid { Ok(row) } else { Err(RefusalCode::ApprovalRequired.into()) }
}

/// Refuses unless the actor can use this approval now.
pub(crate) fn require_open(ctx: &Context<'_>, id: u64, subject: ApprovalSubject) -> Ruled<()> {
    match decided(ctx, id, subject)?.state_at(ctx.now_ms) {
        ApprovalState::Approved => Ok(()),
        _ => Err(RefusalCode::ApprovalClosed.into()),
    }
}

/// Uses up an approval. Succeeds again for the same use. Ignores the deadline, because work that began in time may end after it.
pub(crate) fn consume(ctx: &mut Context<'_>, id: u64, subject: ApprovalSubject, used_for: &Bytes) -> Ruled<()> {
    let old = Arc::unwrap_or_clone(decided(ctx, id, subject)?);
    match old.state() {
        ApprovalState::Used if old.used_for == *used_for => Ok(()),
        ApprovalState::Approved => {
            let row = Approval { state: ApprovalState::Used.into(), used_for: used_for.clone(), ..old };
            Ok(ctx.changes.put(Key::Approval(id), row)?)
        }
        _ => Err(RefusalCode::ApprovalClosed.into()),
    }
}
