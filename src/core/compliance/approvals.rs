//! The rules of two-person approvals. A feature adds an [`ApprovalSubject`], calls [`require_open`] before its work and [`consume`] with
//! its result.
//!
//! - Only the requester can use an approval, once, and only while both are admins.
//! - Most [`Terms`] are carried out by the approval itself.
//! - The operator has no account, and takes part only where [`ApprovalSubject::allows_sole_admin`], and as the requester of e-discovery.

use std::sync::Arc;

use bytes::Bytes;
use serde_json::json;

use super::account_origin;
use super::commands::ApprovalRequest;
use super::row::{Approval, ApprovalState, ApprovalSubject};
use super::terms::Terms;
use crate::audit::Act;
use crate::chat::{Context, Reply, Ruled};
use crate::event::{Audience, Event};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::{APPROVAL_MS, APPROVAL_REASON_CHARS_MAX, APPROVALS_LISTED_MAX, APPROVALS_PER_ADMIN_MAX};
use crate::machine::has_fifth_rules;
use crate::refusal::{RefusalCode, at_most};
use crate::retention::{holds, row::Hold};
use crate::rows::{Audit, Role, User};
use crate::security::admin_requests::{self, Part};
use crate::view::{Direction, View, ViewError, ViewExt};

/// An approval that exists.
pub fn find(view: &dyn View, id: u64) -> Ruled<Arc<Approval>> {
    Ok(view.row(Key::Approval(id))?.ok_or(RefusalCode::ApprovalNotFound)?)
}

/// The latest approvals, newest first, followed by older ones that may still be open.
pub fn latest(view: &dyn View) -> Result<Vec<Arc<Approval>>, ViewError> {
    let page = |last: u64| {
        let rows = view.rows(Key::Approval(0)..=Key::Approval(last), Direction::Down, APPROVALS_LISTED_MAX)?;
        Ok(Vec::<Arc<Approval>>::from_iter(rows.into_iter().map(|(_, row)| row)))
    };
    let mut found = page(u64::MAX)?;
    let newest_ms = found.first().map_or(0, |row| row.created_ms);
    let mut oldest = found.get(APPROVALS_LISTED_MAX - 1).cloned();
    if oldest.is_some() && !has_fifth_rules(view)? {
        return Ok(found);
    }
    // One period for the decision, and one for the use.
    while let Some(last) = oldest.filter(|row| row.created_ms + 2 * APPROVAL_MS > newest_ms) {
        let older = page(last.id.saturating_sub(1))?;
        oldest = older.last().cloned();
        found.extend(older.into_iter().filter(|row| row.is_open(newest_ms)));
    }
    Ok(found)
}

/// Whether a request is about a user other than its requester. That user neither sees nor decides it.
pub fn is_about(view: &dyn View, row: &Approval, user: u64) -> Result<bool, ViewError> {
    Ok(user != row.requester && row.terms.as_ref().map_or(Ok(false), |terms| terms.names(view, user))?)
}

/// Whether an audit record is of a request about a user, or of a hold that names them. A copy from another site has only its terms.
pub fn is_audit_about(view: &dyn View, record: &Audit, user: u64) -> Result<bool, ViewError> {
    let is_held = |id| view.row::<Hold>(Key::Hold(id))?.map_or(Ok(false), |hold| holds::is_about(view, &hold, user));
    match record.target_kind.as_str() {
        _ if record.actor == user => Ok(false),
        "hold" => is_held(record.target),
        "approval" | "export" => {
            if let Some(row) = view.row::<Approval>(Key::Approval(record.target))? {
                return is_about(view, &row, user);
            }
            let after: serde_json::Value = serde_json::from_str(&record.after).unwrap_or_default();
            let id = |pointer| after.pointer(pointer)?.as_str()?.parse().ok();
            id("/terms/hold_id").map_or(Ok(id("/terms/user_id") == Some(user)), is_held)
        }
        _ => Ok(false),
    }
}

/// Whether a user may see a request.
pub fn is_visible(view: &dyn View, row: &Approval, user: u64) -> Result<bool, ViewError> {
    Ok(admin_requests::allows(view, user, Part::See, row.subject())? && !is_about(view, row, user)?)
}

/// Whether a user is asked to decide a pending request. Their independence is checked only when they approve.
fn is_asked(view: &dyn View, row: &Approval, user: &User) -> Result<bool, ViewError> {
    Ok(is_admin(user)
        && user.id != row.requester
        && admin_requests::allows(view, user.id, Part::Decide, row.subject())?
        && !is_about(view, row, user.id)?)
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
    let is_approval = action.starts_with("approval.approve") && row.decider != 0 && has_fifth_rules(&ctx.changes)?;
    let origin = is_approval.then(|| account_origin::of(&ctx.changes, UserId(row.decider))).transpose()?;
    let after = crate::audit::grown(after, "approver_account", origin.map(|origin| json!(origin)));
    ctx.audit(Act { action, kind: "approval", target: row.id, before: None, after: Some(after) });
    notify(ctx, &row)?;
    Ok(ctx.changes.put(Key::Approval(row.id), row)?)
}

/// The users who are asked to decide a request.
pub fn approvers(view: &dyn View, row: &Approval) -> Result<Vec<UserId>, ViewError> {
    let mut found = Vec::new();
    for user in crate::retention::scan::by_id::<User>(view, |id| Key::User(UserId(id))) {
        let (id, user) = user?;
        found.extend(is_asked(view, row, &user)?.then_some(UserId(id)));
    }
    Ok(found)
}

/// Tells their pages that what waits for them has changed.
fn notify(ctx: &mut Context<'_>, row: &Approval) -> Result<(), ViewError> {
    let approvers = approvers(&ctx.changes, row)?;
    ctx.events.extend(approvers.into_iter().map(|user| Event::ModerationChanged { audience: Audience::User(user) }));
    Ok(())
}

/// The pending requests that a user is asked to decide, newest first.
pub fn waiting_for(view: &dyn View, user: &User, now_ms: u64) -> Result<Vec<Arc<Approval>>, ViewError> {
    let mut found = Vec::new();
    for row in if is_admin(user) { latest(view)? } else { Vec::new() } {
        if row.state_at(now_ms) == ApprovalState::Pending && is_asked(view, &row, user)? {
            found.push(row);
        }
    }
    Ok(found)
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
    let is_corrected = has_fifth_rules(&ctx.changes)?;
    if let Some(Terms::HoldRelease(id)) = request.terms.as_ref().filter(|_| is_corrected) {
        holds::find_for(&ctx.changes, *id, requester)?;
    }
    let is_recent = |row: &&Arc<Approval>| {
        row.requester == requester
            && row.expires_ms > ctx.now_ms
            && (!is_corrected || row.is_open(ctx.now_ms))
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
    if has_fifth_rules(&ctx.changes)? && is_about(&ctx.changes, &old, decider)? {
        return Err(RefusalCode::ApprovalNotFound.into());
    }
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
    if !old.is_open(ctx.now_ms) {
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
            notify(ctx, &row)?;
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
