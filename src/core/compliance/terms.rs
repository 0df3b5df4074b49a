//! What exactly an approval allows.

use serde_json::{Value, json};

use super::discovery::DiscoveryTerms;
use super::row::ApprovalSubject;
use crate::chat::{Context, Ruled};
use crate::erasure::{self, commands::ErasureTerms};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::retention::commands::PolicyChange;
use crate::retention::row::Hold;
use crate::retention::{holds, policy};
use crate::security::admin_requests;
use crate::security::row::AdminRequest;
use crate::sites::Read;
use crate::view::{View, ViewExt};

/// The details of a request. An export of everything has none.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
pub enum Terms {
    /// Shorter periods.
    #[prost(message, tag = "20")]
    Retention(PolicyChange),
    /// The release of the hold with this ID.
    #[prost(fixed64, tag = "21")]
    HoldRelease(u64),
    /// An e-discovery export.
    #[prost(message, tag = "22")]
    Discovery(DiscoveryTerms),
    /// The erasure of a person.
    #[prost(message, tag = "23")]
    Erasure(ErasureTerms),
    /// One request to the admin API.
    #[prost(message, tag = "24")]
    AdminRequest(AdminRequest),
}

impl ApprovalSubject {
    /// Whether it lets nobody read anything. The operator can then request it, and an organisation's only admin can approve it alone.
    #[must_use]
    pub const fn allows_sole_admin(self) -> bool {
        matches!(self, Self::Retention | Self::HoldRelease | Self::Erasure)
    }
}

impl Terms {
    /// The subject of a request with these terms.
    #[must_use]
    pub const fn subject(&self) -> ApprovalSubject {
        match self {
            Self::AdminRequest(_) => ApprovalSubject::AdminRequest,
            Self::Retention(_) => ApprovalSubject::Retention,
            Self::HoldRelease(_) => ApprovalSubject::HoldRelease,
            Self::Discovery(_) => ApprovalSubject::Discovery,
            Self::Erasure(_) => ApprovalSubject::Erasure,
        }
    }

    /// Whether a user is their subject.
    pub(super) fn names(&self, view: &dyn View, user: u64) -> Read<bool> {
        Ok(match self {
            Self::AdminRequest(_) | Self::Retention(_) => false,
            Self::HoldRelease(id) => {
                view.row::<Hold>(Key::Hold(*id))?.map_or(Ok(false), |hold| holds::is_about(view, &hold, user))?
            }
            Self::Discovery(terms) => {
                terms.users.contains(&user)
                    || crate::retention::lineage::is_party(view, &terms.channels, crate::ids::UserId(user))?
            }
            Self::Erasure(terms) => terms.user == user,
        })
    }

    /// Refuses what cannot be done. It runs at the request, and again at the approval.
    pub(super) fn check(&self, ctx: &Context<'_>, requester: u64, requested_ms: u64) -> Ruled<()> {
        let view: &dyn View = &ctx.changes;
        match self {
            Self::AdminRequest(request) => admin_requests::check(request),
            Self::Retention(change) => super::require_sites_ready(view).and_then(|()| policy::check(view, change)),
            Self::HoldRelease(id) => holds::check_release(view, *id, requested_ms),
            Self::Discovery(terms) => terms.fault().map_or(Ok(()), |_| Err(RefusalCode::InvalidCommand.into())),
            Self::Erasure(terms) => erasure::check_request(ctx, *terms, requester),
        }
    }

    /// Carries out approved terms. Returns false if the requester uses the approval later instead.
    pub(super) fn execute(&self, ctx: &mut Context<'_>) -> Ruled<bool> {
        match self {
            Self::AdminRequest(_) => return Ok(false),
            Self::Retention(change) => policy::shorten(ctx, change)?,
            Self::HoldRelease(id) => holds::release(ctx, *id)?,
            Self::Discovery(_) => return Ok(false),
            Self::Erasure(terms) => erasure::order(ctx, *terms)?,
        }
        Ok(true)
    }

    /// The terms in the audit log.
    pub(super) fn audited(&self) -> Value {
        match self {
            Self::AdminRequest(request) => json!(request),
            Self::Retention(change) => json!({ "target": change.target.to_string(), "periods": change.periods }),
            Self::HoldRelease(id) => json!({ "hold_id": id.to_string() }),
            // The audit log has more readers than the request, so it does not say who is investigated.
            Self::Discovery(DiscoveryTerms { users, channels, from_ms, until_ms, words, recipient }) => json!({
                "users": users.len(), "channels": channels.len(), "words": words.len(),
                "from_ms": from_ms, "until_ms": until_ms, "recipient": recipient,
            }),
            Self::Erasure(terms) => {
                json!({ "user_id": terms.user.to_string(), "delete_messages": terms.delete_messages })
            }
        }
    }
}
