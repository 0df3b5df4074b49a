//! Two-person approvals, and the audited exports that use them. Both stay at their site.

pub mod account_origin;
pub mod approvals;
pub mod commands;
pub mod discovery;
pub mod exports;
pub mod independence;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;
pub mod terms;

use crate::chat::{Context, Reply, Ruled};
use crate::refusal::RefusalCode;
use commands::{Action, ComplianceCommand};
use row::ApprovalState;

pub(crate) fn run(ctx: &mut Context<'_>, command: &ComplianceCommand) -> Ruled<Reply> {
    ctx.require_fourth_rules()?;
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Request(request) => return approvals::request(ctx, request),
        Action::Approve(id) => approvals::decide(ctx, *id, ApprovalState::Approved)?,
        Action::Reject(id) => approvals::decide(ctx, *id, ApprovalState::Rejected)?,
        Action::Withdraw(id) => approvals::withdraw(ctx, *id)?,
        Action::StartExport(note) => exports::start(ctx, note)?,
        Action::FinishExport(note) => exports::finish(ctx, note)?,
        Action::DownloadExport(note) => exports::download(ctx, note)?,
    }
    Ok(Reply::Done)
}

/// Refuses to enable a feature until this site and all others run a version that has it.
pub fn require_sites_ready(view: &dyn crate::view::View) -> Ruled<()> {
    if !crate::machine::has_fourth_rules(view)? {
        return Err(RefusalCode::UpgradePending.into());
    }
    if crate::sites::profile::outdated_sites(view)?.is_empty() { Ok(()) } else { Err(RefusalCode::SiteTooOld.into()) }
}
