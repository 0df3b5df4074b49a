//! Approvals with duties separated: who takes part in which, and the use of an approved admin request.

use std::sync::Arc;

use super::duties;
use super::row::{AdminRequest, Duty};
use crate::chat::{Context, Ruled};
use crate::compliance::row::{Approval, ApprovalState, ApprovalSubject};
use crate::compliance::terms::Terms;
use crate::compliance::{approvals, independence};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::ADMIN_REQUEST_BYTES_MAX;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{Role, User};
use crate::sites::Read;
use crate::view::{View, ViewExt};

/// A way to take part in an approval.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Part {
    /// See it.
    See,
    /// Request and use it.
    Request,
    /// Approve or reject it.
    Decide,
}

/// Whether the separation of duties lets a user take part in approvals of a subject. The operator is user 0.
pub fn allows(view: &dyn View, user: u64, part: Part, subject: ApprovalSubject) -> Read<bool> {
    if user == 0 || !duties::is_separated(view)? {
        return Ok(true);
    }
    let is_admin_request = subject == ApprovalSubject::AdminRequest;
    Ok(match duties::of(view, UserId(user))? {
        Some(Duty::Compliance) => true,
        // The second person of a sole compliance officer.
        Some(Duty::Security) => is_admin_request || part != Part::Request,
        Some(Duty::System) => is_admin_request,
        Some(Duty::Audit) => part == Part::See,
        None => {
            let is_owner = view.row::<User>(Key::User(UserId(user)))?.is_some_and(|row| row.role() == Role::Owner);
            is_owner && is_admin_request && part != Part::Decide
        }
    })
}

/// Refuses a user whom [`allows`] excludes.
pub(crate) fn require(view: &dyn View, user: u64, part: Part, subject: ApprovalSubject) -> Ruled<()> {
    if allows(view, user, part, subject)? { Ok(()) } else { Err(RefusalCode::DutyRequired.into()) }
}

/// Whether each holder could get a request approved now. It reads a week of the audit log per pair.
pub fn have_approvers(view: &dyn View, now_ms: u64) -> Ruled<bool> {
    let mut holders = duties::holders(view)?;
    holders.retain(|holder| holder.is_active && holder.duty != Duty::Audit);
    'requesters: for requester in &holders {
        let subject =
            if requester.duty == Duty::Compliance { ApprovalSubject::Export } else { ApprovalSubject::AdminRequest };
        let request = Approval {
            requester: requester.user.id,
            subject: subject.into(),
            created_ms: now_ms,
            ..Approval::default()
        };
        for approver in holders.iter().map(|holder| holder.user.id).filter(|id| *id != request.requester) {
            match independence::require(view, &request, UserId(approver)) {
                Ok(()) if allows(view, approver, Part::Decide, subject)? => continue 'requesters,
                Err(error) if !error.is(RefusalCode::ApproverNotIndependent) => return Err(error),
                _ => {}
            }
        }
        return Ok(false);
    }
    Ok(true)
}

pub(crate) fn check(AdminRequest { method, path, body }: &AdminRequest) -> Ruled<()> {
    at_most(method.len() + path.len() + body.len(), ADMIN_REQUEST_BYTES_MAX, "bytes")
}

/// A user's approved admin requests that are neither used nor expired, with the IDs of their approvals.
pub fn usable(view: &dyn View, user: UserId, now_ms: u64) -> Read<Vec<(u64, AdminRequest)>> {
    let mut found = Vec::new();
    for row in approvals::latest(view)? {
        if let Some(Terms::AdminRequest(request)) = &row.terms
            && (row.requester, row.state_at(now_ms)) == (user.0, ApprovalState::Approved)
            && allows(view, row.decider, Part::Decide, ApprovalSubject::AdminRequest)?
        {
            found.push((row.id, request.clone()));
        }
    }
    Ok(found)
}

pub(super) fn consume(ctx: &mut Context<'_>, id: u64) -> Ruled<()> {
    approvals::require_open(ctx, id, ApprovalSubject::AdminRequest)?;
    let old = Arc::unwrap_or_clone(approvals::find(&ctx.changes, id)?);
    approvals::store(ctx, "approval.use", Approval { state: ApprovalState::Used.into(), ..old })
}

pub(super) fn reopen(ctx: &mut Context<'_>, id: u64) -> Ruled<()> {
    let old = Arc::unwrap_or_clone(approvals::find(&ctx.changes, id)?);
    if (old.requester, old.subject(), old.state())
        != (ctx.actor.user, ApprovalSubject::AdminRequest, ApprovalState::Used)
    {
        return Err(RefusalCode::ApprovalClosed.into());
    }
    approvals::store(ctx, "approval.reopen", Approval { state: ApprovalState::Approved.into(), ..old })
}
