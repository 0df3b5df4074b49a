//! Concurrent administrative changes at different sites.

use std::collections::BTreeMap;

use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor, Json};
use holdfast_api::{ApiError, Problem};
use holdfast_core::chat::directories;
use holdfast_core::chat::forms;
use holdfast_core::ids::{UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::sites::commands::{Action, Rename, Resolve};
use holdfast_core::sites::conflicts::{self, Conflict};
use holdfast_core::sites::name::Kind;
use holdfast_core::view::{View as _, ViewExt as _};
use holdfast_store::projection::Projection;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{invalid, name_of, refused};
use crate::AdminState;
use crate::limits::SITE_ITEMS_MAX;

/// A version of a field.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteConflictChoice {
    /// Where it was written.
    site: String,
    /// By whom; null for the operator or the server.
    user: Option<String>,
    /// When, in Unix milliseconds.
    at_ms: u64,
    /// The value, without secrets and without the texts of private channels.
    value: serde_json::Value,
    /// The names for the IDs in `value`.
    names: BTreeMap<String, String>,
    /// It applies until the conflict is resolved.
    in_effect: bool,
}

/// An open conflict.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteConflict {
    /// The same at every site. It changes when another version arrives.
    id: String,
    /// The field, such as `role`, `member`, `topic` or `setting`.
    #[schema(value_type = String)]
    field: Kind,
    /// The channel, user, setting or zone.
    about: Vec<String>,
    /// The versions. A single one was written by an admin who had lost that role elsewhere. None: another record has this name.
    choices: Vec<SiteConflictChoice>,
}

/// The open conflicts.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteConflicts {
    /// The first 10,000.
    items: Vec<SiteConflict>,
}

fn id_of(conflict: &Conflict) -> String {
    format!("{:016x}", conflict.digest)
}

/// The name of a user, public channel, app, webhook or directory.
fn record_name(view: &Projection, id: u64) -> Result<Option<String>, ApiError> {
    Ok(name_of(view, id)?
        .or(view.row::<rows::App>(Key::App(id))?.map(|row| row.settings.name.clone()))
        .or(view.row::<rows::Webhook>(Key::Webhook(WebhookId(id)))?.map(|row| row.name.clone()))
        .or(directories::all(view)?.iter().find(|row| row.id == id).map(|row| row.settings.name.clone())))
}

fn all(app: &AdminState) -> Result<axum::Json<SiteConflicts>, ApiError> {
    let (own, view, mut items) = (app.sites.own()?, app.node.projection(), Vec::new());
    let sites = holdfast_core::sites::all(view)?;
    for conflict in conflicts::list(view, &own, SITE_ITEMS_MAX)? {
        let (id, name, mut about, mut choices) = (id_of(&conflict), conflict.name, Vec::new(), Vec::new());
        for id in [name.scope, name.user, name.id].into_iter().filter(|id| *id != 0) {
            about.push(record_name(view, id)?.unwrap_or_else(|| id.to_string()));
        }
        about.extend(Some(name.text.clone()).filter(|text| !text.is_empty()));
        about.dedup();
        for conflicts::Choice { site, user, at_ms, value, in_effect } in conflict.choices {
            let site = sites
                .iter()
                .find(|info| info.number == site)
                .map_or_else(|| site.to_string(), |info| info.name.clone());
            let mut names = BTreeMap::new();
            for id in value.to_string().split('"').filter_map(|part| part.parse::<u64>().ok()) {
                names.extend(name_of(view, id)?.map(|name| (id.to_string(), name)));
            }
            choices.push(SiteConflictChoice { site, user: name_of(view, user)?, at_ms, value, names, in_effect });
        }
        items.push(SiteConflict { id, field: name.kind(), about, choices });
    }
    for id in conflicts::name_clashes(view, SITE_ITEMS_MAX)? {
        let field = view.get(&Key::User(UserId(id)))?.map_or(Kind::ChannelName, |_| Kind::Username);
        items.push(SiteConflict {
            id: id.to_string(),
            field,
            about: Vec::from_iter(name_of(view, id)?),
            choices: Vec::new(),
        });
    }
    Ok(axum::Json(SiteConflicts { items }))
}

/// What sites have changed at the same time.
#[utoipa::path(get, path = "/admin/sites/conflicts", tag = "sites", security(("bearer" = [])),
    responses((status = 200, body = SiteConflicts), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<SiteConflicts>, ApiError> {
    app.look(all).await
}

/// A decision: either `keep` or `rename`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteConflictDecision {
    /// The conflict.
    id: String,
    /// The choice to keep, counted from 1.
    keep: Option<u32>,
    /// For a conflict without choices: the new name.
    rename: Option<String>,
}

impl SiteConflictDecision {
    fn action(self, app: &AdminState) -> Result<Action, ApiError> {
        let (own, view, typed) = (app.sites.own()?, app.node.projection(), self.id.trim().to_lowercase());
        if let Some(open) = conflicts::list(view, &own, SITE_ITEMS_MAX)?.iter().find(|open| id_of(open) == typed) {
            let keep =
                self.keep.filter(|keep| self.rename.is_none() && (1..=open.choices.len()).contains(&(*keep as usize)));
            let keep =
                keep.ok_or_else(|| invalid("keep", format!("keep one of the versions 1 to {}", open.choices.len())))?;
            return Ok(Action::Resolve(Resolve {
                scope: open.name.scope,
                slot: open.slot,
                digest: open.digest,
                choice: keep - 1,
            }));
        }
        let id = conflicts::name_clashes(view, SITE_ITEMS_MAX)?.into_iter().find(|id| id.to_string() == typed);
        let id = id.ok_or_else(|| refused(RefusalCode::ConflictNotFound))?;
        let name = self
            .rename
            .filter(|_| self.keep.is_none())
            .ok_or_else(|| invalid("rename", "this conflict is resolved by a new name"))?;
        let is_user = view.get(&Key::User(UserId(id)))?.is_some();
        if is_user && app.names.find(view, &name)?.is_some() {
            return Err(refused(RefusalCode::UsernameTaken));
        }
        Ok(Action::Rename(Rename {
            id,
            name: if is_user { forms::username(&name)? } else { forms::channel_name(&name)? },
        }))
    }
}

/// Resolves a conflict at all sites, and returns the remaining ones.
#[utoipa::path(post, path = "/admin/sites/conflicts", tag = "sites", request_body = SiteConflictDecision, security(("bearer" = [])),
    responses((status = 200, body = SiteConflicts), (status = "4XX", body = Problem)))]
pub(crate) async fn resolve(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(decision): Json<SiteConflictDecision>,
) -> Result<axum::Json<SiteConflicts>, ApiError> {
    app.act(caller, app.look(|app| decision.action(app)).await?.into()).await?;
    app.look(all).await
}
