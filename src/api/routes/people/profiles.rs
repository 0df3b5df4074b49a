//! Cards of people: read by all who know of the person, filled in by everybody for oneself and by admins for all.

use axum::extract::State;
use futures_util::future::join_all;
use holdfast_base::input::time::is_time_zone;
use holdfast_core::chat::{Reply, cards, forms};
use holdfast_core::command::{Command, FieldText, UpdateCard, UpdateCardRules};
use holdfast_core::event::{Card, CardRules};
use holdfast_core::ids::UserId;
use holdfast_core::limits::MEMBER_CHANGES_MAX;
use holdfast_core::rows::{self, CardField};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::users::known;
use crate::extract::{Admin, Authed, IfMatch, Json, Place};
use crate::limits;
use crate::{ApiError, App, Problem, expect_reply};

/// The card of somebody. Guests see those of people with whom they share a channel.
#[utoipa::path(get, path = "/users/{user_id}/card", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = Card), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    asking: Authed,
    Place(id): Place<UserId>,
) -> Result<axum::Json<Card>, ApiError> {
    known(&app, &asking, id)?;
    Ok(axum::Json(cards::card(app.node.projection(), id)?))
}

/// What a card is to say; what is absent stays, an empty text takes it away.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CardUpdate {
    /// What somebody does.
    title: Option<String>,
    /// Where in the organisation.
    department: Option<String>,
    /// A phone number, as people write it.
    phone: Option<String>,
    /// An IANA time zone; empty: the organisation's.
    time_zone: Option<String>,
    /// The fields that the organisation has named.
    #[serde(default)]
    more: Vec<MoreUpdate>,
}

/// What a card is to say in a field that the organisation has named.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MoreUpdate {
    /// The field's number.
    id: u32,
    /// What the card is to say.
    text: String,
}

impl CardUpdate {
    fn texts(self) -> Result<Vec<FieldText>, ApiError> {
        let zone = match self.time_zone {
            Some(zone) if !zone.trim().is_empty() => Some(known_time_zone(&zone)?),
            other => other.map(|_| String::new()),
        };
        let all = [
            (CardField::Title, self.title),
            (CardField::Department, self.department),
            (CardField::Phone, self.phone),
            (CardField::TimeZone, zone),
        ];
        let all = all.into_iter().filter_map(|(field, text)| Some((field as u32, text?)));
        let all = all.chain(self.more.into_iter().map(|more| (more.id, more.text)));
        all.map(|(field, text)| Ok(FieldText { field, text: forms::card(&text, limits::CARD_TEXT_CHARS_MAX)? }))
            .collect()
    }
}

/// Fills in one's own card, or as an admin somebody else's.
#[utoipa::path(patch, path = "/users/{user_id}/card", tag = "users", request_body = CardUpdate,
    params(("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Card), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<UserId>,
    Json(body): Json<CardUpdate>,
) -> Result<axum::Json<Card>, ApiError> {
    let command = Command::UpdateCard(UpdateCard { user: id.0, texts: body.texts()? });
    expect_reply!(app.act(user.caller(), command).await?, Reply::Card(card) => axum::Json(card))
}

/// A department for several people.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DepartmentAssignment {
    /// The new value of their profiles' field.
    department: String,
    /// Up to 1,000 people.
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
}

/// The result of setting a department.
#[derive(Serialize, ToSchema)]
pub(crate) struct DepartmentAssigned {
    /// Those whose change was refused or not confirmed.
    #[schema(value_type = Vec<String>)]
    failed_user_ids: Vec<UserId>,
}

/// Sets the department of several people without a pause, so that synced channels can tell a rename from a move.
#[utoipa::path(put, path = "/staff/departments", tag = "users", request_body = DepartmentAssignment,
    security(("bearer" = [])), responses((status = 200, body = DepartmentAssigned), (status = "4XX", body = Problem)))]
pub(crate) async fn assign_department(
    State(app): State<App>,
    Admin(admin): Admin,
    Json(body): Json<DepartmentAssignment>,
) -> Result<axum::Json<DepartmentAssigned>, ApiError> {
    if body.user_ids.len() > MEMBER_CHANGES_MAX {
        return Err(ApiError::invalid_body(format!("user_ids takes at most {MEMBER_CHANGES_MAX} people")));
    }
    let text = forms::card(&body.department, limits::CARD_TEXT_CHARS_MAX)?;
    let (texts, mut failed_user_ids) = (vec![FieldText { field: CardField::Department as u32, text }], Vec::new());
    for some in body.user_ids.chunks(limits::DEPARTMENT_ADDS_AT_ONCE) {
        let mut changes = Vec::new();
        for user in some {
            changes.push(app.act(admin, Command::UpdateCard(UpdateCard { user: user.0, texts: texts.clone() })));
        }
        failed_user_ids
            .extend(join_all(changes).await.iter().zip(some).filter(|(done, _)| done.is_err()).map(|(_, id)| id));
    }
    Ok(axum::Json(DepartmentAssigned { failed_user_ids }))
}

/// Which fields cards have, and who fills them in.
#[utoipa::path(get, path = "/settings/cards", tag = "settings", security(("bearer" = [])),
    responses((status = 200, body = CardRules), (status = "4XX", body = Problem)))]
pub(crate) async fn rules(State(node): State<Node>, _user: Authed) -> Result<axum::Json<CardRules>, ApiError> {
    Ok(axum::Json(CardRules::from(&*cards::rules(node.projection())?)))
}

/// What may be changed of the fields of cards.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CardRulesUpdate {
    /// Of the fields that every card has: what only admins fill in.
    kept: Option<Vec<CardField>>,
    /// The fields that the organisation names, at most 8, in their order. One that is missing goes with what cards say in it.
    more: Option<Vec<NamedFieldUpdate>>,
}

/// A field that the organisation names.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NamedFieldUpdate {
    /// Its number; absent: it is new.
    id: Option<u32>,
    /// Its name.
    name: String,
    /// Only admins fill it in.
    kept: bool,
}

impl NamedFieldUpdate {
    fn row(self) -> Result<rows::NamedField, ApiError> {
        let name = forms::card(&self.name, limits::CARD_NAME_CHARS_MAX)?;
        if name.is_empty() {
            return Err(ApiError::invalid_body("a field needs a name".to_owned()));
        }
        Ok(rows::NamedField { id: self.id.unwrap_or_default(), name, kept: self.kept })
    }
}

/// Changes which fields cards have.
#[utoipa::path(patch, path = "/settings/cards", tag = "settings", request_body = CardRulesUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = CardRules), (status = "4XX", body = Problem)))]
pub(crate) async fn update_rules(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<CardRulesUpdate>,
) -> Result<axum::Json<CardRules>, ApiError> {
    let mut rules = rows::CardRules { version, ..(*cards::rules(app.node.projection())?).clone() };
    if let Some(kept) = body.kept {
        rules.kept = kept.into_iter().map(Into::into).collect();
    }
    if let Some(more) = body.more {
        rules.more = more.into_iter().map(NamedFieldUpdate::row).collect::<Result<_, _>>()?;
    }
    let command = Command::UpdateCardRules(UpdateCardRules { rules: Some(rules) });
    expect_reply!(app.act(caller, command).await?, Reply::CardRules(rules) => axum::Json(rules))
}

/// A time zone that there is.
pub fn known_time_zone(text: &str) -> Result<String, ApiError> {
    let zone = forms::time_zone(text.trim())?;
    let unknown = forms::FormError { code: "invalid_time_zone", expected: "an IANA name such as UTC or Asia/Shanghai" };
    if is_time_zone(&zone) { Ok(zone) } else { Err(unknown.into()) }
}
