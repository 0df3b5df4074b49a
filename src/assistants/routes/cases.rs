//! Visitors and staff work on help desk cases.

use axum::extract::State;
use holdfast_api::extract::{Authed, Json, Place};
use holdfast_api::page::List;
use holdfast_api::{ApiError, App, Problem};
use holdfast_base::clock::now_ms;
use holdfast_core::access::{self, Seat};
use holdfast_core::assistants::commands::{Action, AssignCase, CaseAction, UpdateCase};
use holdfast_core::assistants::row::{self, CaseState};
use holdfast_core::assistants::{accounts, cases, settings};
use holdfast_core::chat::senders;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::machine::has_fourth_rules;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt as _};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::JsonResult;
use crate::desk::{is_offering, last_question};
use crate::limits::QUERY_CHARS_MAX;
use crate::{Assistants, rules};

/// The conversation between a help desk and one visitor.
#[derive(Serialize, ToSchema)]
pub(super) struct Case {
    #[schema(value_type = String)]
    channel_id: ChannelId,
    #[schema(value_type = String)]
    desk_id: UserId,
    desk_name: String,
    #[schema(value_type = String)]
    visitor_id: UserId,
    visitor_name: String,
    state: CaseState,
    #[schema(value_type = Option<String>)]
    assignee_id: Option<UserId>,
    assignee_name: Option<String>,
    /// When it entered this state. Giving a case back restores the time when it was queued, and reopening keeps the time when it was closed.
    since_ms: u64,
    /// While it waits: its place in the queue, from 1.
    position: Option<usize>,
    /// Outside the service hours: when they start again.
    back_ms: Option<u64>,
    /// How often a reply did not help.
    unhelpful: u32,
    /// The desk has offered a person. The visitor accepts with the action `hand_over`, or by sending "yes". Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    hand_over_offered: bool,
    /// For staff, while it waits: the start of the visitor's last question.
    preview: Option<String>,
    /// The user may ask for a suggested reply.
    can_suggest: bool,
    /// For staff: a knowledge channel in which the user can save a reply.
    #[schema(value_type = Option<String>)]
    knowledge_channel_id: Option<ChannelId>,
}

/// An action on a case.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CaseUpdate {
    action: CaseAction,
}

/// Who is to have a case.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CaseAssignment {
    /// A member of the staff. The caller's own ID takes the case over.
    #[schema(value_type = String)]
    user_id: UserId,
}

/// A member of a help desk's staff.
#[derive(Serialize, ToSchema)]
pub(super) struct DeskStaffMember {
    #[schema(value_type = String)]
    id: UserId,
    username: String,
    display_name: String,
}

pub(super) fn require_staff(view: &dyn View, desk: u64, user: UserId) -> Result<(), ApiError> {
    if cases::is_staff(view, desk, user.0)? { Ok(()) } else { Err(Refusal::from(RefusalCode::DeskNotFound).into()) }
}

fn writable_knowledge(view: &dyn View, desk: u64, user: &Authed) -> Result<Option<ChannelId>, ApiError> {
    for named in &accounts::get(view, desk)?.unwrap_or_default().knowledge {
        let id = ChannelId(named.channel);
        if settings::is_active(view, *named)?
            && Seat::find(view, &*access::channel(view, id)?, (user.id(), user.role()))?.write().is_ok()
        {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

fn describe(
    view: &dyn View,
    (id, case): (ChannelId, row::Case),
    queue: &[(ChannelId, row::Case)],
    user: &Authed,
) -> Result<Case, ApiError> {
    let (desk, is_staff) = (accounts::desk(view, case.desk)?, cases::is_staff(view, case.desk, user.id().0)?);
    let position =
        queue.iter().filter(|(_, other)| other.state() == CaseState::Waiting).position(|(other, _)| *other == id);
    let question = if is_staff && position.is_some() { last_question(view, id, &case)? } else { None };
    let assignee_id = (case.assignee > 0).then_some(UserId(case.assignee));
    Ok(Case {
        channel_id: id,
        desk_id: UserId(case.desk),
        desk_name: senders::name(view, UserId(case.desk))?,
        visitor_id: UserId(case.visitor),
        visitor_name: senders::name(view, UserId(case.visitor))?,
        state: case.state(),
        assignee_id,
        assignee_name: assignee_id.map(|id| senders::name(view, id)).transpose()?,
        since_ms: cases::changed_ms(view, id, &case)?,
        position: position.map(|index| index + 1),
        back_ms: rules::back_ms(&desk.hours, &rules::local_time(view, now_ms())?),
        unhelpful: case.unhelpful,
        hand_over_offered: is_offering(view, id, &case)?,
        preview: question.map(|(_, row)| format!("{:.QUERY_CHARS_MAX$}", row.body)),
        can_suggest: assignee_id == Some(user.id())
            && settings::get(view)?.active_chat().is_some()
            && accounts::of_desk(view, &desk)?.is_some(),
        knowledge_channel_id: if is_staff { writable_knowledge(view, case.desk, user)? } else { None },
    })
}

/// Open the user's case at a help desk, or find it.
#[utoipa::path(post, path = "/desks/{desk_id}/case", tag = "assistants", security(("bearer" = [])),
    params(("desk_id" = String, Path)),
    responses((status = 200, body = Case), (status = "4XX", body = Problem)))]
pub(super) async fn open(State(service): State<Assistants>, user: Authed, Place(desk): Place<u64>) -> JsonResult<Case> {
    service.app.act(user.caller(), Action::OpenCase(desk).into()).await?;
    let id = cases::channel_id(desk, user.id());
    get(State(service), user, Place(id)).await
}

/// The waiting and assigned cases of a help desk, oldest first, for its staff.
#[utoipa::path(get, path = "/desks/{desk_id}/cases", tag = "assistants", security(("bearer" = [])),
    params(("desk_id" = String, Path)),
    responses((status = 200, body = List<Case>), (status = "4XX", body = Problem)))]
pub(super) async fn list(
    State(service): State<Assistants>,
    user: Authed,
    Place(desk): Place<u64>,
) -> JsonResult<List<Case>> {
    let work = move |app: &App| {
        let view = app.node.projection();
        require_staff(view, desk, user.id())?;
        let queue = cases::queue(view, desk)?;
        Ok(axum::Json(List {
            items: queue.iter().map(|case| describe(view, *case, &queue, &user)).collect::<Result<_, _>>()?,
        }))
    };
    service.app.look(work).await
}

/// A case, for its members and the staff.
#[utoipa::path(get, path = "/cases/{channel_id}", tag = "assistants", security(("bearer" = [])),
    params(("channel_id" = String, Path)),
    responses((status = 200, body = Case), (status = "4XX", body = Problem)))]
pub(super) async fn get(
    State(service): State<Assistants>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> JsonResult<Case> {
    let work = move |app: &App| {
        let view = app.node.projection();
        let case = cases::visible(view, id, user.id())?;
        describe(view, (id, case), &cases::queue(view, case.desk)?, &user).map(axum::Json)
    };
    service.app.look(work).await
}

/// Hand a case over, take it, close it, or say that a reply did not help.
#[utoipa::path(post, path = "/cases/{channel_id}/actions", tag = "assistants", request_body = CaseUpdate, security(("bearer" = [])),
    params(("channel_id" = String, Path)),
    responses((status = 200, body = Case), (status = "4XX", body = Problem)))]
pub(super) async fn act(
    State(service): State<Assistants>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<CaseUpdate>,
) -> JsonResult<Case> {
    let update = UpdateCase { channel: id.0, action: body.action.into() };
    let view = service.view();
    if update.action() == CaseAction::Close && !has_fourth_rules(view)? {
        let (case, caller) = (cases::visible(view, id, user.id())?, user.id().0);
        if ![case.visitor, case.assignee].contains(&caller) && cases::is_staff(view, case.desk, caller)? {
            return Err(Refusal::from(RefusalCode::UpgradePending).into());
        }
    }
    service.app.act(user.caller(), Action::UpdateCase(update).into()).await?;
    get(State(service), user, Place(id)).await
}

/// Assign a waiting or assigned case to a member of the staff. Any of them may do so; the previous assignee leaves the conversation.
#[utoipa::path(put, path = "/cases/{channel_id}/assignee", tag = "assistants", request_body = CaseAssignment, security(("bearer" = [])),
    params(("channel_id" = String, Path)),
    responses((status = 200, body = Case), (status = "4XX", body = Problem)))]
pub(super) async fn assign(
    State(service): State<Assistants>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<CaseAssignment>,
) -> JsonResult<Case> {
    let action = Action::AssignCase(AssignCase { channel: id.0, assignee: body.user_id.0 });
    service.app.act(user.caller(), action.into()).await?;
    get(State(service), user, Place(id)).await
}

/// Those to whom a case of this help desk can be assigned, for its staff.
#[utoipa::path(get, path = "/desks/{desk_id}/staff", tag = "assistants", security(("bearer" = [])),
    params(("desk_id" = String, Path)),
    responses((status = 200, body = List<DeskStaffMember>), (status = "4XX", body = Problem)))]
pub(super) async fn staff(
    State(service): State<Assistants>,
    user: Authed,
    Place(desk): Place<u64>,
) -> JsonResult<List<DeskStaffMember>> {
    let work = move |app: &App| {
        let view = app.node.projection();
        require_staff(view, desk, user.id())?;
        let channel = ChannelId(accounts::desk(view, desk)?.staff_channel);
        let members = Key::Member(channel, UserId(0))..=Key::Member(channel, UserId(u64::MAX));
        let mut items = Vec::new();
        for (key, _) in view.rows::<rows::Member>(members, Direction::Up, usize::MAX)? {
            let id = UserId(key.rank() as u64);
            if let Some(row) = view.row::<rows::User>(Key::User(id))?
                && cases::is_staff(view, desk, id.0)?
            {
                items.push(DeskStaffMember {
                    id,
                    username: row.username.clone(),
                    display_name: row.display_name.clone(),
                });
            }
        }
        Ok(axum::Json(List { items }))
    };
    service.app.look(work).await
}
