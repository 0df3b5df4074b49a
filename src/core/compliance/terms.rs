//! What exactly an approval allows.

use serde_json::{Value, json};

use super::row::ApprovalSubject;
use crate::chat::{Context, Ruled};
use crate::retention::commands::PolicyChange;
use crate::retention::{holds, policy};
use crate::view::View;

/// The details of a request. An export of everything has none.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
pub enum Terms {
    /// Shorter periods.
    #[prost(message, tag = "20")]
    Retention(PolicyChange),
    /// The release of the hold with this ID.
    #[prost(fixed64, tag = "21")]
    HoldRelease(u64),
}

impl ApprovalSubject {
    /// Whether it lets nobody read anything. The operator can then request it, and an organisation's only admin can approve it alone.
    #[must_use]
    pub const fn allows_sole_admin(self) -> bool {
        matches!(self, Self::Retention | Self::HoldRelease)
    }
}

impl Terms {
    /// The subject of a request with these terms.
    #[must_use]
    pub const fn subject(&self) -> ApprovalSubject {
        match self {
            Self::Retention(_) => ApprovalSubject::Retention,
            Self::HoldRelease(_) => ApprovalSubject::HoldRelease,
        }
    }

    /// Refuses what cannot be done. It runs at the request, and again at the approval.
    pub(super) fn check(&self, view: &dyn View, requested_ms: u64) -> Ruled<()> {
        match self {
            Self::Retention(change) => super::require_sites_ready(view).and_then(|()| policy::check(view, change)),
            Self::HoldRelease(id) => holds::check_release(view, *id, requested_ms),
        }
    }

    /// Carries out approved terms. Returns false if the requester uses the approval later instead.
    pub(super) fn execute(&self, ctx: &mut Context<'_>) -> Ruled<bool> {
        match self {
            Self::Retention(change) => policy::shorten(ctx, change)?,
            Self::HoldRelease(id) => holds::release(ctx, *id)?,
        }
        Ok(true)
    }

    /// The terms in the audit log.
    pub(super) fn audited(&self) -> Value {
        match self {
            Self::Retention(change) => json!({ "target": change.target.to_string(), "periods": change.periods }),
            Self::HoldRelease(id) => json!({ "hold_id": id.to_string() }),
        }
    }
}
