//! Requests that a second admin must approve.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::disclosures::{self, Disclosure};
use holdfast_api::extract::{Admin, Auditor, Json, Place};
use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_base::clock::now_ms;
use holdfast_core::access::Viewer;
use holdfast_core::chat::{Reply, senders};
use holdfast_core::compliance::account_origin::{self, AccountOrigin};
use holdfast_core::compliance::commands::{Action, ApprovalRequest};
use holdfast_core::compliance::row::{self, ApprovalState, ApprovalSubject};
use holdfast_core::compliance::terms::Terms;
use holdfast_core::compliance::{approvals, independence};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::limits::APPROVAL_REASON_CHARS_MAX;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{Role, User};
use holdfast_core::security::admin_requests::{self, Part};
use holdfast_core::security::row::AdminRequest;
use holdfast_core::view::{View, ViewExt as _};
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::routes::compliance::discovery::DiscoveryTerms;
use crate::routes::compliance::erasures::ErasureTerms;
use crate::routes::compliance::holds::HoldSubject;
use crate::routes::compliance::retention::RetentionTerms;

/// A request that takes two admins. Times are Unix milliseconds.
#[derive(Serialize, ToSchema)]
pub(crate) struct Approval {
    /// Its ID.
    id: String,
    /// What it allows.
    subject: ApprovalSubject,
    /// The requester's reason.
    reason: String,
    /// The only user who can use it.
    requester_id: String,
    /// That user's display name.
    requester_name: String,
    /// When it was requested.
    created_ms: u64,
    /// Its state.
    state: ApprovalState,
    /// Who approved or rejected it.
    #[schema(required = true)]
    decider_id: Option<String>,
    /// That user's display name.
    #[schema(required = true)]
    decider_name: Option<String>,
    /// How that user's account was created.
    #[schema(required = true)]
    decider_account: Option<AccountOrigin>,
    /// When it was decided.
    #[schema(required = true)]
    decided_ms: Option<u64>,
    /// The deadline for the decision, and then for the use.
    expires_ms: u64,
    /// What exactly it allows. Absent for an export of everything.
    #[serde(skip_serializing_if = "Option::is_none")]
    terms: Option<ApprovalTerms>,
    /// It is pending, and the organisation's only admin can approve it without a second person.
    may_approve_alone: bool,
}

/// The details of a request. Only the field of its subject is present.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct ApprovalTerms {
    /// The request to the admin API.
    #[serde(skip_serializing_if = "Option::is_none")]
    admin_request: Option<AdminRequest>,
    /// The shorter periods.
    #[serde(skip_serializing_if = "Option::is_none")]
    retention: Option<RetentionTerms>,
    /// The e-discovery export.
    #[serde(skip_serializing_if = "Option::is_none")]
    discovery: Option<DiscoveryTerms>,
    /// The person to erase.
    #[serde(skip_serializing_if = "Option::is_none")]
    erasure: Option<ErasureTerms>,
    /// The hold to release.
    #[serde(skip_serializing_if = "Option::is_none")]
    hold_release: Option<HoldSubject>,
}

impl ApprovalTerms {
    fn of(view: &dyn View, terms: &Terms, viewer: Viewer) -> Result<Self, ApiError> {
        let mut shown = Self::default();
        match terms {
            Terms::AdminRequest(request) => shown.admin_request = Some(request.clone()),
            Terms::Retention(change) => shown.retention = Some(RetentionTerms::of(view, *change, viewer)?),
            Terms::Discovery(terms) => shown.discovery = Some(DiscoveryTerms::of(view, terms, viewer)?),
            Terms::Erasure(terms) => shown.erasure = Some(ErasureTerms::of(view, *terms)?),
            Terms::HoldRelease(id) => shown.hold_release = Some(HoldSubject::of_hold(view, *id)?),
        }
        Ok(shown)
    }
}

/// As whom a caller sees a request. An admin who has to decide it sees the names of its conversations, which is audited.
fn viewer_of(app: &App, caller: Caller, row: &row::Approval) -> Result<Viewer, ApiError> {
    let (view, user) = (app.node.projection(), caller.user());
    let channels = match &row.terms {
        Some(Terms::Discovery(terms)) => terms.channels.clone(),
        Some(Terms::Retention(change)) if view.get(&Key::Channel(ChannelId(change.target)))?.is_some() => {
            vec![change.target]
        }
        _ => Vec::new(),
    };
    let decides = !channels.is_empty()
        && row.state_at(now_ms()) == ApprovalState::Pending
        && row.requester != user.0
        && view.row::<User>(Key::User(user))?.is_some_and(|user| user.role() >= Role::Admin)
        && admin_requests::allows(view, user.0, Part::Decide, row.subject())?;
    if !decides {
        return Ok(disclosures::viewer(caller));
    }
    disclosures::record(app, caller, (Disclosure::Approval, row.id), channels.into_iter().map(ChannelId))?;
    Ok(Viewer::Operator)
}

impl Approval {
    fn of(app: &App, caller: Caller, row: &row::Approval) -> Result<Self, ApiError> {
        let (view, viewer) = (app.node.projection(), viewer_of(app, caller, row)?);
        let decider = (row.decided_ms != 0).then_some(UserId(row.decider));
        Ok(Self {
            id: row.id.to_string(),
            subject: row.subject(),
            reason: row.reason.clone(),
            requester_id: row.requester.to_string(),
            requester_name: senders::name(view, UserId(row.requester))?,
            created_ms: row.created_ms,
            state: row.state_at(now_ms()),
            decider_id: decider.map(|id| id.to_string()),
            decider_name: decider.map(|id| senders::name(view, id)).transpose()?,
            decider_account: decider.filter(|id| id.0 != 0).map(|id| account_origin::of(view, id)).transpose()?,
            decided_ms: decider.map(|_| row.decided_ms),
            expires_ms: row.expires_ms,
            terms: row.terms.as_ref().map(|terms| ApprovalTerms::of(view, terms, viewer)).transpose()?,
            may_approve_alone: row.state_at(now_ms()) == ApprovalState::Pending
                && row.subject().allows_sole_admin()
                && approvals::has_sole_admin(view)?,
        })
    }

    fn find(app: &App, caller: Caller, id: u64) -> Result<axum::Json<Self>, ApiError> {
        Self::of(app, caller, &*approvals::find(app.node.projection(), id)?).map(axum::Json)
    }
}

/// The latest requests.
#[derive(Serialize, ToSchema)]
pub(crate) struct ApprovalList {
    /// Newest first: the latest 200, and any older open ones.
    items: Vec<Approval>,
}

/// The latest approval requests of this site, except those about the caller. With duties separated, only those that concern the caller's duty.
#[utoipa::path(get, path = "/admin/approvals", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = ApprovalList), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    Auditor(caller): Auditor,
) -> Result<axum::Json<ApprovalList>, ApiError> {
    let items = app.look(move |app| {
        let (view, mut items) = (app.node.projection(), Vec::new());
        let is_auditor = view.row::<User>(Key::User(caller.user()))?.is_some_and(|user| user.role() == Role::Auditor);
        for row in approvals::latest(view)? {
            if approvals::is_visible(view, &row, caller.user().0)? {
                let mut item = Approval::of(app, caller, &row)?;
                // As in the audit log, an auditor does not see who is investigated.
                if is_auditor && matches!(row.subject(), ApprovalSubject::Discovery | ApprovalSubject::HoldRelease) {
                    item.terms = None;
                }
                items.push(item);
            }
        }
        Ok(items)
    });
    Ok(axum::Json(ApprovalList { items: items.await? }))
}

/// A new request.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ApprovalCreate {
    /// What it is to allow.
    subject: ApprovalSubject,
    /// Shown to the approver and kept in the audit log.
    reason: String,
}

/// Asks for a second admin's approval, which must come within 72 hours.
#[utoipa::path(post, path = "/admin/approvals", tag = "admin", request_body = ApprovalCreate, security(("bearer" = [])),
    responses((status = 201, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<ApprovalCreate>,
) -> Result<(StatusCode, axum::Json<Approval>), ApiError> {
    if body.subject != ApprovalSubject::Export {
        return Err(
            ApiError::invalid_body("this subject is requested through its own route".to_owned()).with_field("subject")
        );
    }
    Ok((StatusCode::CREATED, axum::Json(request(&app, caller, &body.reason, None).await?)))
}

/// Creates a request. One without terms is for an export of everything.
pub(crate) async fn request(
    app: &App,
    caller: Caller,
    reason: &str,
    terms: Option<Terms>,
) -> Result<Approval, ApiError> {
    let reason = reason.trim().to_owned();
    if !(1..=APPROVAL_REASON_CHARS_MAX).contains(&reason.chars().count()) {
        let detail = format!("reason must have 1 to {APPROVAL_REASON_CHARS_MAX} characters");
        return Err(ApiError::invalid_body(detail).with_field("reason"));
    }
    let subject = terms.as_ref().map_or(ApprovalSubject::Export, Terms::subject).into();
    let reply = app.act(caller, Action::Request(ApprovalRequest { subject, reason, terms }).into()).await?;
    Ok(Approval::find(app, caller, expect_reply!(reply, Reply::Approval(id) => id)?)?.0)
}

/// The second admin's decision.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ApprovalDecision {
    /// False rejects the request.
    approve: bool,
}

/// Approves or rejects another admin's request. The approver must be independent of the requester.
#[utoipa::path(post, path = "/admin/approvals/{approval_id}/decision", tag = "admin", params(("approval_id" = String, Path)),
    request_body = ApprovalDecision, security(("bearer" = [])),
    responses((status = 200, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn decide(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    Json(body): Json<ApprovalDecision>,
) -> Result<axum::Json<Approval>, ApiError> {
    let request = approvals::find(app.node.projection(), id)?;
    if !approvals::is_visible(app.node.projection(), &request, caller.user().0)? {
        return Err(refused(RefusalCode::ApprovalNotFound));
    }
    if request.state_at(now_ms()) != ApprovalState::Pending {
        return Err(refused(RefusalCode::ApprovalClosed));
    }
    if body.approve {
        app.look(move |app| Ok(independence::require(app.node.projection(), &request, caller.user())?)).await?;
    }
    app.act(caller, if body.approve { Action::Approve(id) } else { Action::Reject(id) }.into()).await?;
    Approval::find(&app, caller, id)
}

/// Withdraws an unused request or approval. Its requester and its approver can.
#[utoipa::path(delete, path = "/admin/approvals/{approval_id}", tag = "admin", params(("approval_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn withdraw(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
) -> Result<StatusCode, ApiError> {
    let view = app.node.projection();
    if approvals::is_about(view, &*approvals::find(view, id)?, caller.user().0)? {
        return Err(refused(RefusalCode::ApprovalNotFound));
    }
    app.act(caller, Action::Withdraw(id).into()).await.map(|_| StatusCode::NO_CONTENT)
}
