//! What staff may read of closed cases. A reader does not become a member, so search, prompts and events are not affected.

use serde_json::json;

use super::commands::ReadCases;
use super::row::{Case, CaseState};
use super::{cases, require};
use crate::access;
use crate::audit::{Act, grown};
use crate::chat::{Context, Ruled};
use crate::ids::{ChannelId, MessageId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::sites::{self, Read, zones};
use crate::view::{View, ViewExt};

/// A case that is closed, or that the visitor has reopened without asking for a person.
#[derive(Clone, Copy, Debug)]
pub struct ClosedCase(pub Case);

impl ClosedCase {
    /// Whether staff may read a message. Those of a visit in progress stay private.
    #[must_use]
    pub fn shows(&self, message: &rows::Message) -> bool {
        message.deleted_ms == 0 && (self.0.state() == CaseState::Closed || message.created_ms <= self.0.since_ms)
    }
}

/// The closed case that a channel is, if this site may hold it.
pub fn get(view: &dyn View, id: ChannelId) -> Read<Option<ClosedCase>> {
    let found = cases::current(view, id)?.zip(view.row::<rows::Channel>(Key::Channel(id))?);
    let Some((case, channel)) = found else { return Ok(None) };
    let is_reopened = case.state() == CaseState::Automatic && case.since_ms > channel.created_ms;
    let is_held = || sites::own(view)?.map_or(Ok(true), |site| zones::may_hold(view, &site, site.number, id.0));
    Ok(((case.state() == CaseState::Closed || is_reopened) && is_held()?).then_some(ClosedCase(case)))
}

/// The closed case of a channel or thread. Refuses unless the user is on its desk's staff.
pub fn readable(view: &dyn View, stream: ChannelId, user: UserId) -> Ruled<ClosedCase> {
    let id = ChannelId(access::find_stream(view, stream)?.ok_or(RefusalCode::CaseNotFound)?.channel.id);
    require(cases::is_staff(view, cases::visible(view, id, user)?.desk, user.0)?, RefusalCode::Forbidden)?;
    Ok(get(view, id)?.ok_or(RefusalCode::CaseNotClosed)?)
}

pub(super) fn audit_read(ctx: &mut Context<'_>, ReadCases { desk, visitor, message }: ReadCases) -> Ruled<()> {
    // A read in a diverged tail has happened, whatever the reader's rights are now.
    if ctx.late_ms == 0 {
        require(cases::is_staff(&ctx.changes, desk, ctx.actor.user)?, RefusalCode::DeskNotFound)?;
        ctx.require_fourth_rules()?;
    }
    let action = match (visitor, message) {
        (0, _) => "case.list",
        (_, 0) => "case.read",
        _ => "case.download",
    };
    let record = grown(json!({}), "visitor_id", (visitor > 0).then(|| json!(UserId(visitor))));
    let record = grown(record, "message_id", (message > 0).then(|| json!(MessageId(message))));
    ctx.audit(Act { action, kind: "user", target: desk, before: None, after: Some(record) });
    Ok(())
}
