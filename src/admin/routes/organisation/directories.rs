//! The company's directories, for admins.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use futures_util::FutureExt as _;
use holdfast_api::App;
use holdfast_api::extract::{Admin, Auditor, IfMatchUnlessOperator, Json, Params, Place};
use holdfast_api::page::List;
use holdfast_api::peer_forwarding::Forward;
use holdfast_api::{ApiError, Problem, expect_reply};
use holdfast_core::chat::{Reply, directories, links};
use holdfast_core::command::{Command, SetDirectory};
use holdfast_core::event::User;
use holdfast_core::ids::DirectoryId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, DirectoryKind as Kind, DirectorySettings, Secret};
use holdfast_core::view::ViewExt as _;
use holdfast_services::directory::preview::DirectoryTest;
use holdfast_services::directory::{DirectoryState, settings};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// A directory. Its secret is never told.
#[derive(Serialize, ToSchema)]
pub(crate) struct Directory {
    /// Its id.
    #[schema(value_type = String)]
    id: DirectoryId,
    /// For `If-Match`.
    version: u64,
    settings: DirectorySettings,
    state: DirectoryState,
}

fn shown(app: &App, row: &rows::Directory) -> Directory {
    Directory {
        id: DirectoryId(row.id),
        version: row.version,
        settings: row.settings.clone(),
        state: app.directories.state(row.id),
    }
}

/// All directories.
#[derive(Serialize, ToSchema)]
pub(crate) struct Directories {
    /// The oldest first.
    items: Vec<Directory>,
    /// What is usual for each kind.
    presets: Vec<DirectorySettings>,
}

/// The directories, and how each was when it was last asked.
#[utoipa::path(get, path = "/admin/directories", tag = "directories", security(("bearer" = [])),
    responses((status = 200, body = Directories), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<Directories>, ApiError> {
    Ok(axum::Json(Directories {
        items: directories::all(app.node.projection())?.iter().map(|row| shown(&app, row)).collect(),
        presets: [Kind::ActiveDirectory, Kind::Openldap, Kind::Freeipa, Kind::Oidc].map(settings::preset).into(),
    }))
}

/// A directory as it is to be.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectoryBody {
    #[serde(deserialize_with = "holdfast_api::extract::object")]
    settings: DirectorySettings,
    /// The password of the service account, or the client's secret. Left out, it stays while kind, addresses and authority do.
    secret: Option<String>,
    /// For a test: the directory that would be changed so.
    #[schema(value_type = Option<String>)]
    directory_id: Option<DirectoryId>,
}

impl DirectoryBody {
    fn command(self, directory: u64, version: u64) -> Result<Command, ApiError> {
        let (settings, secret) = (Some(settings::complete(self.settings)?), self.secret.as_deref().map(Secret::text));
        Ok(Command::SetDirectory(Box::new(SetDirectory { directory, version, settings, secret, by_sync: false })))
    }
}

fn one(app: &App, id: DirectoryId) -> Result<axum::Json<Directory>, ApiError> {
    Ok(axum::Json(shown(app, &*directories::one(app.node.projection(), id.0)?)))
}

/// Adds a directory. Its people can sign in at once.
#[utoipa::path(post, path = "/admin/directories", tag = "directories", request_body = DirectoryBody, security(("bearer" = [])),
    responses((status = 201, body = Directory), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<DirectoryBody>,
) -> Result<(StatusCode, axum::Json<Directory>), ApiError> {
    let id = expect_reply!(app.act(caller, body.command(0, 0)?).await?, Reply::Directory(id) => id)?;
    Ok((StatusCode::CREATED, one(&app, id)?))
}

/// Changes a directory.
#[utoipa::path(put, path = "/admin/directories/{directory_id}", tag = "directories", request_body = DirectoryBody, security(("bearer" = [])),
    params(("directory_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = Directory), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    which: (Place<DirectoryId>, IfMatchUnlessOperator),
    Json(body): Json<DirectoryBody>,
) -> Result<axum::Json<Directory>, ApiError> {
    let (Place(id), IfMatchUnlessOperator(version)) = which;
    let old = directories::one(app.node.projection(), id.0)?;
    app.change((caller, body.command(old.id, version.unwrap_or(old.version))?), move |app| one(app, id)).await
}

/// How a directory is removed.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Removal {
    /// Although that leaves accounts without a way in.
    force: Option<bool>,
}

/// Removes a directory. Its accounts stay, without a password.
#[utoipa::path(delete, path = "/admin/directories/{directory_id}", tag = "directories", security(("bearer" = [])),
    params(("directory_id" = String, Path), Removal), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<DirectoryId>,
    Params(how): Params<Removal>,
) -> Result<StatusCode, ApiError> {
    let version = directories::one(app.node.projection(), id.0)?.version;
    let is_source = !directories::providers_of(app.node.projection(), id.0)?.is_empty();
    if is_source || how.force != Some(true) && !accounts_of(&app, id).await?.is_empty() {
        return Err(ApiError::new(
            StatusCode::CONFLICT,
            "directory_in_use",
            if is_source {
                "An OpenID provider takes its accounts from it."
            } else {
                "Some accounts would be unable to sign in."
            },
        ));
    }
    app.act(
        caller,
        Command::SetDirectory(Box::new(SetDirectory { directory: id.0, version, ..SetDirectory::default() })),
    )
    .await?;
    Ok(StatusCode::NO_CONTENT)
}

async fn accounts_of(app: &App, id: DirectoryId) -> Result<Vec<User>, ApiError> {
    app.look(move |app| {
        let (view, mut all) = (app.node.projection(), Vec::new());
        for (user, _) in links::of_directory(view, directories::one(view, id.0)?.id)? {
            all.extend(view.row::<rows::User>(Key::User(user))?.map(|row| User::of(&row, None)));
        }
        Ok(all)
    })
    .await
}

/// The accounts of a directory's people.
#[utoipa::path(get, path = "/admin/directories/{directory_id}/accounts", tag = "directories", security(("bearer" = [])),
    params(("directory_id" = String, Path)), responses((status = 200, body = List<User>), (status = "4XX", body = Problem)))]
pub(crate) async fn accounts(
    State(app): State<App>,
    _auditor: Auditor,
    Place(id): Place<DirectoryId>,
) -> Result<axum::Json<List<User>>, ApiError> {
    Ok(axum::Json(List { items: accounts_of(&app, id).await? }))
}

/// Says what would happen with these settings. Nothing is changed.
#[utoipa::path(post, path = "/admin/directories/test", tag = "directories", request_body = DirectoryBody, security(("bearer" = [])),
    responses((status = 200, body = DirectoryTest), (status = "4XX", body = Problem)))]
pub(crate) async fn test(
    State(app): State<App>,
    _admin: Admin,
    Json(body): Json<DirectoryBody>,
) -> Result<axum::Json<DirectoryTest>, ApiError> {
    let settings = settings::complete(body.settings)?;
    let old = body.directory_id.map(|id| directories::one(app.node.projection(), id.0)).transpose()?;
    let secret =
        Some(directories::secret_for(&settings, body.secret.as_deref().map(Secret::text).as_ref(), old.as_deref())?);
    let directory = rows::Directory { id: old.map_or(0, |old| old.id), version: 0, settings, secret };
    app.directories.test(directory).boxed().await.map(axum::Json)
}

/// How a directory is read.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectorySync {
    /// The number of held accounts: they are disabled, if they still are exactly so many.
    confirm: Option<usize>,
}

/// Reads a directory now, and makes accounts follow it.
#[utoipa::path(post, path = "/admin/directories/{directory_id}/sync", tag = "directories", request_body = DirectorySync, security(("bearer" = [])),
    params(("directory_id" = String, Path)), responses((status = 200, body = Directory), (status = "4XX", body = Problem)))]
pub(crate) async fn sync(
    State(app): State<App>,
    _admin: Admin,
    Place(id): Place<DirectoryId>,
    forward: Forward,
    Json(body): Json<DirectorySync>,
) -> Result<Response, ApiError> {
    // Only the leader knows which accounts it has held back.
    if app.node.is_clustered() && !app.node.leads() {
        return forward.post_to_leader(&app, &serde_json::json!({ "confirm": body.confirm })).await;
    }
    let row = directories::one(app.node.projection(), id.0)?;
    app.directories.sync(&row, body.confirm).await?;
    Ok(axum::Json(shown(&app, &row)).into_response())
}
