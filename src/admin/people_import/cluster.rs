//! Import jobs in a cluster. A job and its result stay in the memory of the node that started it; the other nodes find that node and
//! forward requests to it.

use axum::extract::State;
use futures_util::future::join_all;
use holdfast_api::extract::Json;
use holdfast_api::peer_forwarding::{Forward, IMPORT_PEER_PATH};
use holdfast_api::{ApiError, App};
use holdfast_core::failover::Member;
use holdfast_core::ids::UserId;
use holdfast_core::rows::Role;
use holdfast_replication::Question;
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};

use super::job::JobSummary;
use super::role_of;
use crate::AdminState;

/// The admin whose jobs are asked for.
#[derive(Serialize, Deserialize)]
pub(crate) struct Importer {
    user: UserId,
    role: Role,
}

/// Tells another node about this node's jobs.
pub(crate) async fn summary_for_peer(
    State(app): State<AdminState>,
    Json(importer): Json<Importer>,
) -> axum::Json<JobSummary> {
    axum::Json(app.insight.imports.summary(importer.user, importer.role))
}

/// The jobs of the other nodes that respond. Empty outside a cluster.
pub(crate) async fn jobs_elsewhere(app: &App, caller: Caller) -> Result<Vec<(Member, JobSummary)>, ApiError> {
    if !app.node.is_clustered() {
        return Ok(Vec::new());
    }
    let importer = Importer { user: caller.user(), role: role_of(app, caller)? };
    let post = ("application/json".to_owned(), serde_json::to_vec(&importer).map_err(ApiError::internal)?.into());
    let question = &Question { post, ..Question::of_node(IMPORT_PEER_PATH.to_owned()) };
    let ask = |member| async move {
        let answer = app.group.ask(member, question.clone()).await.ok()?;
        Some((member, serde_json::from_slice::<JobSummary>(&answer.body).ok()?))
    };
    Ok(join_all(app.group.peers().into_iter().map(ask)).await.into_iter().flatten().collect())
}

/// The node that has the caller's latest job, if the request has to go there.
pub(crate) async fn latest_elsewhere(
    app: &AdminState,
    caller: Caller,
    request: &Forward,
) -> Result<Option<Member>, ApiError> {
    if request.is_passed_on() {
        return Ok(None);
    }
    let latest = jobs_elsewhere(app, caller).await?.into_iter().max_by_key(|(_, jobs)| jobs.started_ms);
    let here = app.insight.imports.summary(caller.user(), role_of(app, caller)?).started_ms;
    Ok(latest.filter(|(_, jobs)| jobs.started_ms > here).map(|(member, _)| member))
}
