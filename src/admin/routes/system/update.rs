//! Updates of the program, for admins: what waits, what was looked at, how a run stands, the way back. Each node of a pair answers for
//! itself; a cluster is updated as a whole.

use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor, Json};
use holdfast_api::{ApiError, App, Problem};
use http_body_util::BodyExt as _;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::update::Updates;
use crate::update::{Refused, Trouble, UpdateView, Wish};

impl From<Trouble> for ApiError {
    fn from(trouble: Trouble) -> Self {
        let status = match trouble.known_code() {
            "update_not_offered" => StatusCode::NOT_FOUND,
            "update_bundle_too_large" => StatusCode::PAYLOAD_TOO_LARGE,
            "update_failed" => StatusCode::INTERNAL_SERVER_ERROR,
            "update_no_room" => StatusCode::INSUFFICIENT_STORAGE,
            "update_signature" | "update_bundle_damaged" | "update_other_machine" => StatusCode::UNPROCESSABLE_ENTITY,
            _ => StatusCode::CONFLICT,
        };
        let title = match trouble.known_code() {
            "update_mirror" => "The update mirror could not be read.",
            "update_not_managed" => "Updates require an installation made with install.sh.",
            "update_no_way_back" => "There is no version to roll back to.",
            "update_not_offered" => "There is no such pending update.",
            "update_running" => "An update is already running.",
            "update_keys_missing" => "No update key is installed.",
            "update_signature" => "The signature of the release file is invalid.",
            "update_bundle_damaged" | "update_bundle_too_large" => "The release file is invalid.",
            "update_failed" | "update_helper_silent" | "update_not_ready" => "The update failed.",
            _ => "This version cannot be installed now.",
        };
        Self::new(status, trouble.known_code(), title).with_detail(trouble.text)
    }
}

impl From<Refused> for ApiError {
    fn from(refused: Refused) -> Self {
        match refused {
            Refused::Trouble(trouble) => trouble.into(),
            Refused::Node(error) => error.into(),
        }
    }
}

/// Which version is to be installed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = UpdateWanted)]
pub(crate) struct Wanted {
    /// The version that waits, as it was shown.
    version: String,
    /// Also when it is older than the one that runs.
    #[serde(default)]
    allow_downgrade: bool,
    /// Without a backup before: needed where there is no place for backups.
    #[serde(default)]
    without_backup: bool,
}

/// How updates stand on this node.
#[utoipa::path(get, path = "/admin/update", tag = "update", security(("bearer" = [])),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn one(State(updates): State<Updates>, _auditor: Auditor) -> axum::Json<UpdateView> {
    axum::Json(updates.view().await)
}

/// Installs the version that waits: backup, switch, and back by itself when it does not get ready. Answers before all that; the run
/// tells. In a cluster it begins a rolling update of all nodes, and `rollout` tells.
#[utoipa::path(post, path = "/admin/update", tag = "update", request_body = Wanted, security(("bearer" = [])),
    responses((status = 202, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(updates): State<Updates>,
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<Wanted>,
) -> Result<(StatusCode, axum::Json<UpdateView>), ApiError> {
    let Wanted { version, allow_downgrade, without_backup } = body;
    updates.begin(caller.in_full(), Wish { version, allow_downgrade, without_backup }, app.files.blobs()).await?;
    Ok((StatusCode::ACCEPTED, axum::Json(updates.view().await)))
}

/// Takes a bundle in and checks it. Nothing is installed yet; a bundle that waited before is replaced by one that is in order.
#[utoipa::path(put, path = "/admin/update/bundle", tag = "update", security(("bearer" = [])),
    request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn upload(
    State(updates): State<Updates>,
    _admin: Admin,
    mut body: Body,
) -> Result<axum::Json<UpdateView>, ApiError> {
    let mut upload = updates.upload()?;
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|_| ApiError::invalid_body("the body ended early".to_owned()))?;
        if let Ok(piece) = frame.into_data() {
            upload.add(&piece)?;
        }
    }
    // All of it is read and unpacked for a look.
    tokio::task::spawn_blocking(move || upload.finish()).await.map_err(ApiError::internal)??;
    Ok(axum::Json(updates.view().await))
}

/// Forgets the bundle that waits.
#[utoipa::path(delete, path = "/admin/update/bundle", tag = "update", security(("bearer" = [])),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn forget(State(updates): State<Updates>, _admin: Admin) -> Result<axum::Json<UpdateView>, ApiError> {
    updates.forget()?;
    Ok(axum::Json(updates.view().await))
}

/// Looks for a newer version where `update.mirror` says, and takes it in.
#[utoipa::path(post, path = "/admin/update/look", tag = "update", security(("bearer" = [])),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn look(State(updates): State<Updates>, _admin: Admin) -> Result<axum::Json<UpdateView>, ApiError> {
    updates.look().await?;
    Ok(axum::Json(updates.view().await))
}

/// The version that runs stays: the way back closes, and what was held back for it may be used.
#[utoipa::path(post, path = "/admin/update/accept", tag = "update", security(("bearer" = [])),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn accept(
    State(updates): State<Updates>,
    Admin(caller): Admin,
) -> Result<axum::Json<UpdateView>, ApiError> {
    updates.accept(caller.in_full()).await?;
    Ok(axum::Json(updates.view().await))
}

/// Goes back to the version before. In a cluster all nodes do, and a rolling update that is in progress is cancelled.
#[utoipa::path(post, path = "/admin/update/back", tag = "update", security(("bearer" = [])),
    responses((status = 202, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn back(
    State(updates): State<Updates>,
    Admin(caller): Admin,
) -> Result<(StatusCode, axum::Json<UpdateView>), ApiError> {
    updates.back(caller.in_full()).await?;
    Ok((StatusCode::ACCEPTED, axum::Json(updates.view().await)))
}

/// Checks this node's configuration with the previous version, if there is one: 409 `update_config` if that would not start.
#[utoipa::path(get, path = "/admin/update/back", tag = "update", security(("bearer" = [])),
    responses((status = 200, body = UpdateView), (status = "4XX", body = Problem)))]
pub(crate) async fn check_back(
    State(updates): State<Updates>,
    _auditor: Auditor,
) -> Result<axum::Json<UpdateView>, ApiError> {
    updates.check_rollback().await?;
    Ok(axum::Json(updates.view().await))
}
