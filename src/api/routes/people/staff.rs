//! The staff directory, and the labels that tell people with the same name apart. Guests see only those who share a channel with them.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::State;
use holdfast_core::access::Circle;
use holdfast_core::chat::pictures;
use holdfast_core::event::User;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, CardField};
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_search::StaffQuery;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::departments::newcomers;
use crate::extract::{Authed, Params};
use crate::page::{self, List};
use crate::routes::conversations::channels::visible;
use crate::{ApiError, App, Problem, limits};

/// Which people.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct StaffParams {
    /// Words from a name, title or department, also in pinyin, or at least 3 digits of a phone number. Up to 80 characters.
    query: Option<String>,
    /// Only the people of the department with this path and of its sub-departments.
    department: Option<String>,
    /// With `department`: only those whom adding it to this channel would add.
    #[param(value_type = Option<String>)]
    not_in: Option<ChannelId>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
}

/// A person in the staff directory. A missing field is empty.
#[derive(Serialize, ToSchema)]
pub(crate) struct StaffEntry {
    /// Who.
    user: User,
    /// The job title.
    title: String,
    /// The department, as the profile has it.
    department: String,
    /// The phone number.
    phone: String,
}

impl StaffEntry {
    fn read(view: &impl View, id: UserId) -> Result<Option<Self>, ViewError> {
        let Some(user) = view.row::<rows::User>(Key::User(id))? else { return Ok(None) };
        let card = view.row::<rows::Card>(Key::Card(id))?.unwrap_or_default();
        let [title, department, phone] =
            [CardField::Title, CardField::Department, CardField::Phone].map(|field| card.text(field as u32).to_owned());
        Ok(Some(Self { user: pictures::user(view, &user)?, title, department, phone }))
    }
}

/// One page of the staff directory.
#[derive(Serialize, ToSchema)]
pub(crate) struct StaffPage {
    /// The people.
    items: Vec<StaffEntry>,
    /// Where the next page begins; null at the end.
    next_cursor: Option<String>,
    /// How many people all pages have.
    total: usize,
}

/// The text of a query, if it is within the limit.
pub(super) fn query_text(query: Option<&str>) -> Result<&str, ApiError> {
    let text = query.unwrap_or_default().trim();
    if text.chars().count() > limits::STAFF_QUERY_CHARS_MAX {
        return Err(ApiError::invalid_query(format!("query has at most {} characters", limits::STAFF_QUERY_CHARS_MAX)));
    }
    Ok(text)
}

/// The people to search among; `None`: everybody.
fn scope(app: &App, asking: &Authed, params: &StaffParams) -> Result<Option<Arc<BTreeSet<UserId>>>, ApiError> {
    let view = app.node.projection();
    let circle = Circle::of(view, &asking.identity.user)?;
    let Some(path) = &params.department else {
        if params.not_in.is_some() {
            return Err(ApiError::invalid_query("not_in needs department".to_owned()));
        }
        return Ok(if let Circle::These(people) = circle { Some(Arc::new(people)) } else { None });
    };
    let people = app.names.departments().get(path).map(|department| department.people).unwrap_or_default();
    Ok(Some(match (params.not_in, &circle) {
        (Some(channel), _) => {
            visible(app, asking, channel)?;
            Arc::new(newcomers(view, &people, &circle, channel)?)
        }
        (None, Circle::These(known)) => Arc::new(known.intersection(&people).copied().collect()),
        (None, Circle::All) => people,
    }))
}

/// The staff directory by name, without bots and disabled accounts. In a search, matches by name come first.
#[utoipa::path(get, path = "/staff", tag = "users", params(StaffParams), security(("bearer" = [])),
    responses((status = 200, body = StaffPage), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    asking: Authed,
    Params(params): Params<StaffParams>,
) -> Result<axum::Json<StaffPage>, ApiError> {
    let (offset, limit) = (page::cursor(params.cursor.as_deref())? as usize, page::limit(params.limit)?);
    let work = move |app: &App| {
        let (text, among) = (query_text(params.query.as_deref())?, scope(app, &asking, &params)?);
        let (ids, total) = app.search.staff().find(StaffQuery { text, among: among.as_deref(), offset, limit });
        let items = ids.iter().filter_map(|id| StaffEntry::read(app.node.projection(), *id).transpose());
        let next_cursor = Some(offset + ids.len()).filter(|next| *next < total).map(|next| next.to_string());
        Ok(StaffPage { items: items.collect::<Result<_, _>>()?, next_cursor, total })
    };
    app.look(work).await.map(axum::Json)
}

/// Whose labels.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct NamesakeParams {
    /// Up to 80 user IDs, separated by commas.
    ids: Option<String>,
}

/// A user who has the same display name as another.
#[derive(Serialize, ToSchema)]
pub(crate) struct Namesake {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// What to show beside the name: the department if that tells them apart, otherwise the username.
    label: String,
}

fn namesake(app: &App, circle: &Circle, user_id: UserId) -> Result<Option<Namesake>, ViewError> {
    Ok(app.names.label(app.node.projection(), circle, user_id)?.map(|label| Namesake { user_id, label }))
}

/// Those of some users who share their display name with another enabled account, and what tells them apart.
#[utoipa::path(get, path = "/staff/namesakes", tag = "users", params(NamesakeParams), security(("bearer" = [])),
    responses((status = 200, body = List<Namesake>), (status = "4XX", body = Problem)))]
pub(crate) async fn namesakes(
    State(app): State<App>,
    asking: Authed,
    Params(params): Params<NamesakeParams>,
) -> Result<axum::Json<List<Namesake>>, ApiError> {
    let ids: Result<Vec<UserId>, _> = params.ids.unwrap_or_default().split_terminator(',').map(str::parse).collect();
    let invalid = || ApiError::invalid_query(format!("ids must be up to {} user IDs", limits::NAMESAKE_IDS_MAX));
    let ids = ids.ok().filter(|ids| ids.len() <= limits::NAMESAKE_IDS_MAX).ok_or_else(invalid)?;
    let work = move |app: &App| {
        let circle = Circle::of(app.node.projection(), &asking.identity.user)?;
        let known = ids.into_iter().filter(|id| circle.has(*id));
        Ok(List { items: known.filter_map(|id| namesake(app, &circle, id).transpose()).collect::<Result<_, _>>()? })
    };
    app.look(work).await.map(axum::Json)
}
