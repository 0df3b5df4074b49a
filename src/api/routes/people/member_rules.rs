//! The departments and user groups that a channel follows. Setting a rule removes only the people whom the request names.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access::{self, Seat};
use holdfast_core::chat::user_groups::commands::{Action, MemberChanges, SetRule};
use holdfast_core::chat::user_groups::{self, member_rules, row};
use holdfast_core::event::User;
use holdfast_core::ids::{ChannelId, UserGroupId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::limits::{MEMBER_CHANGES_MAX, RULE_SOURCES_MAX};
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_services::user_groups::plan::{Plan, plan};
use holdfast_services::user_groups::sources::Sources;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::user_groups::{command, users};
use crate::extract::{Authed, Json, Place};
use crate::routes::conversations::channels::refused;
use crate::{ApiError, App, Problem};

/// What a channel follows. Both lists are empty if it has no rule.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct MemberRule {
    /// The departments.
    departments: Vec<FollowedDepartment>,
    /// The user groups.
    groups: Vec<FollowedGroup>,
    /// How many members no longer match, and stay until a manager decides.
    held: usize,
    /// How many people wait for a manager's approval.
    unverified: usize,
}

/// A department in a rule.
#[derive(Serialize, ToSchema)]
pub(crate) struct FollowedDepartment {
    /// Its path.
    path: String,
    /// Nobody is in it, as after a rename.
    missing: bool,
}

/// A user group in a rule.
#[derive(Serialize, ToSchema)]
pub(crate) struct FollowedGroup {
    /// Its ID.
    #[schema(value_type = String)]
    id: UserGroupId,
    /// Its name; null if it was deleted.
    name: Option<String>,
}

/// A rule, with the manager's decisions. Without departments and groups, the channel has no rule.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MemberRuleRequest {
    /// Paths of departments. Each includes its sub-departments.
    #[serde(default)]
    departments: Vec<String>,
    /// User groups.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    group_ids: BTreeSet<UserGroupId>,
    /// Those of the preview's `unverified` who join.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    approve: BTreeSet<UserId>,
    /// Those of the preview's `held` and `others` who leave. The rest stay, as if added by hand.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    remove: BTreeSet<UserId>,
    /// The preview's `held`. Anybody who has been held since then stays held. Absent: all are decided.
    #[schema(value_type = Option<Vec<String>>)]
    reviewed: Option<BTreeSet<UserId>>,
}

/// Some people in a preview.
#[derive(Serialize, ToSchema)]
pub(crate) struct PreviewPeople {
    /// How many they are.
    count: usize,
    /// The first 1,000.
    users: Vec<User>,
}

/// What a rule would change.
#[derive(Serialize, ToSchema)]
pub(crate) struct MemberRulePreview {
    /// People who would join.
    joining: PreviewPeople,
    /// People who join a private channel only if approved: they put themselves into the department or group, or an admin chose their
    /// password and they entered it after the rule was saved.
    unverified: PreviewPeople,
    /// Members who matched before and do not now, without the caller.
    held: PreviewPeople,
    /// Members who were added by hand and do not match, without the caller.
    others: PreviewPeople,
}

fn managed(app: &App, asking: &Authed, id: ChannelId) -> Result<Arc<rows::Channel>, ApiError> {
    let view = app.node.projection();
    let channel = access::channel(view, id)?;
    member_rules::may_manage(&Seat::find(view, &channel, (asking.id(), asking.role()))?).map_err(refused)?;
    Ok(channel)
}

fn compare(app: &App, channel: &rows::Channel, rule: &row::MemberRule) -> Result<Plan, ApiError> {
    let view = app.node.projection();
    Ok(plan(view, app.names.departments(), channel, &Sources::new(view, app.names.departments()).of(rule)?)?)
}

/// The rule of a request. A department without people can stay in a rule, but cannot be added to one.
fn requested(app: &App, id: ChannelId, body: &MemberRuleRequest) -> Result<row::MemberRule, ApiError> {
    if body.departments.len() + body.group_ids.len() > RULE_SOURCES_MAX {
        return Err(ApiError::invalid_body(format!("at most {RULE_SOURCES_MAX} departments and groups")));
    }
    let view = app.node.projection();
    let current = view.row::<row::MemberRule>(Key::MemberRule(id))?.unwrap_or_default();
    let mut paths = BTreeSet::new();
    for path in &body.departments {
        let found = app.names.departments().get(path).map(|department| department.path.to_string());
        let missing = || ApiError::new(StatusCode::NOT_FOUND, "department_not_found", "There is no such department.");
        paths.insert(found.or_else(|| current.departments.contains(path).then(|| path.clone())).ok_or_else(missing)?);
    }
    let groups =
        body.group_ids.iter().map(|id| user_groups::one(view, id.0).map(|_| id.0)).collect::<Result<_, _>>()?;
    Ok(row::MemberRule { id: 0, departments: paths.into_iter().collect(), groups })
}

/// The membership rule of a channel that one manages.
#[utoipa::path(get, path = "/channels/{channel_id}/member-rule", tag = "members", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = MemberRule), (status = "4XX", body = Problem)))]
pub(crate) async fn get(
    State(app): State<App>,
    asking: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<MemberRule>, ApiError> {
    let channel = managed(&app, &asking, id)?;
    let Some(rule) = app.node.projection().row::<row::MemberRule>(Key::MemberRule(id))? else {
        return Ok(axum::Json(MemberRule::default()));
    };
    let work = move |app: &App| {
        let plan = compare(app, &channel, &rule)?;
        let mut shown =
            MemberRule { held: plan.held.len(), unverified: plan.unverified.len(), ..MemberRule::default() };
        for path in &rule.departments {
            let missing = app.names.departments().get(path).is_none();
            shown.departments.push(FollowedDepartment { path: path.clone(), missing });
        }
        for id in &rule.groups {
            let group = app.node.projection().row::<row::UserGroup>(Key::UserGroup(*id))?;
            shown.groups.push(FollowedGroup { id: UserGroupId(*id), name: group.map(|group| group.name.clone()) });
        }
        Ok(shown)
    };
    app.look(work).await.map(axum::Json)
}

/// Shows who would join under a rule, and which members do not match it. Changes nothing, and ignores `approve` and `remove`.
#[utoipa::path(post, path = "/channels/{channel_id}/member-rule/preview", tag = "members", request_body = MemberRuleRequest,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = MemberRulePreview), (status = "4XX", body = Problem)))]
pub(crate) async fn preview(
    State(app): State<App>,
    asking: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<MemberRuleRequest>,
) -> Result<axum::Json<MemberRulePreview>, ApiError> {
    let (channel, own) = (managed(&app, &asking, id)?, asking.id());
    let work = move |app: &App| {
        let mut plan = compare(app, &channel, &requested(app, id, &body)?)?;
        plan.held.retain(|user| *user != own);
        plan.others.retain(|user| *user != own);
        let people = |ids: Vec<UserId>| {
            let first = users(app.node.projection(), ids.iter().copied().take(MEMBER_CHANGES_MAX));
            first.map(|users| PreviewPeople { count: ids.len(), users })
        };
        Ok(MemberRulePreview {
            joining: people(plan.joining)?,
            unverified: people(plan.unverified.iter().map(|one| UserId(one.user)).collect())?,
            held: people(plan.held)?,
            others: people(plan.others)?,
        })
    };
    app.look(work).await.map(axum::Json)
}

/// Sets or ends a channel's membership rule. `approve` and `remove` apply at once; other people join in the background.
#[utoipa::path(put, path = "/channels/{channel_id}/member-rule", tag = "members", request_body = MemberRuleRequest,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set(
    State(app): State<App>,
    asking: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<MemberRuleRequest>,
) -> Result<StatusCode, ApiError> {
    let (channel, own) = (managed(&app, &asking, id)?, asking.id());
    let work = move |app: &App| {
        let rule = requested(app, id, &body)?;
        let plan = compare(app, &channel, &rule)?;
        let leaves = |user: &&UserId| body.remove.contains(*user) && **user != own;
        // Those whom the preview could not list stay held.
        let listed = plan.held.iter().filter(|user| **user != own).take(MEMBER_CHANGES_MAX);
        let listed = listed.filter(|user| body.reviewed.as_ref().is_none_or(|reviewed| reviewed.contains(*user)));
        let decided = listed.chain(plan.held.iter().filter(|user| **user == own));
        let approved = plan.unverified.iter().filter(|one| body.approve.contains(&UserId(one.user)));
        let room = MEMBER_CHANGES_MAX.saturating_sub(approved.clone().count());
        let changes = MemberChanges {
            admit: approved.chain(plan.previewed.iter().take(room)).copied().collect(),
            remove: plan.held.iter().chain(&plan.others).filter(leaves).map(|user| user.0).collect(),
            release: decided.filter(|user| !leaves(user)).map(|user| user.0).collect(),
        };
        Ok(SetRule { departments: rule.departments, groups: rule.groups, changes })
    };
    let rule = app.look(work).await?;
    app.act(asking.caller(), command(id.0, Action::SetRule(rule))).await?;
    Ok(StatusCode::NO_CONTENT)
}
