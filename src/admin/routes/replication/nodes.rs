//! The routes for what the nodes of a pair or cluster keep outside the log: open invitations, and the policies of removed nodes.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor, Place};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::command::PairEvent::ClusterChanged;
use holdfast_replication::{DeskError, Group, NodeInvitationList};

use super::cluster::audit;
use super::pair::status_of;

fn refused(error: DeskError) -> ApiError {
    ApiError::new(status_of(&error), error.code, "The operation was not carried out.").with_detail(error.text)
}

/// The open invitations of all nodes of the cluster or pair, without their secrets.
#[utoipa::path(get, path = "/admin/cluster/invitations", tag = "cluster", security(("bearer" = [])),
    responses((status = 200, body = NodeInvitationList), (status = "4XX", body = Problem)))]
pub(crate) async fn invitations(State(group): State<Group>, _auditor: Auditor) -> axum::Json<NodeInvitationList> {
    axum::Json(group.invitations().await)
}

/// Revokes an invitation to the cluster or pair, whichever node created it.
#[utoipa::path(delete, path = "/admin/cluster/invitations/{invitation_id}", tag = "cluster",
    params(("invitation_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn revoke_invitation(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<String>,
) -> Result<StatusCode, ApiError> {
    let revoked = Box::pin(app.group.revoke_invitation(&id, caller.in_full())).await.map_err(refused)?;
    let text = format!("invitation {} of node {} is revoked", revoked.id, revoked.node);
    audit(&app, caller, ClusterChanged, (revoked.node, text)).await;
    Ok(StatusCode::NO_CONTENT)
}

/// Discards the policy settings and the certificate that are kept of a removed node, which ends the alarm `policy_left_behind`.
#[utoipa::path(delete, path = "/admin/policies/{number}", tag = "cluster", params(("number" = u64, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn discard_policy(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(number): Place<u64>,
) -> Result<StatusCode, ApiError> {
    let number = u16::try_from(number).unwrap_or(u16::MAX);
    app.group.discard_policy(number).await.map_err(refused)?;
    audit(&app, caller, ClusterChanged, (number, format!("the policy of node {number} is discarded"))).await;
    Ok(StatusCode::NO_CONTENT)
}
