//! Staff list and read closed cases. No page is sent before its audit record is in the log.

use axum::extract::State;
use holdfast_api::extract::{Authed, Params, Place};
use holdfast_api::page::{self, Page, PageParams};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::assistants::commands::{Action, ReadCases};
use holdfast_core::assistants::{closed_cases, row};
use holdfast_core::chat::{files, senders};
use holdfast_core::event::Message;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::view::{Direction, View, ViewExt as _};
use holdfast_core::{indexes, rows};
use serde::Serialize;
use utoipa::ToSchema;

use super::JsonResult;
use super::cases::require_staff;
use crate::Assistants;

/// A case that staff can read without taking it.
#[derive(Serialize, ToSchema)]
pub(super) struct ClosedCase {
    #[schema(value_type = String)]
    channel_id: ChannelId,
    #[schema(value_type = String)]
    visitor_id: UserId,
    visitor_name: String,
    /// When it was closed; if the visitor left the queue by leaving the conversation, when it was queued.
    closed_ms: u64,
}

/// A message of a closed case.
#[derive(Serialize, ToSchema)]
pub(super) struct CaseMessage {
    message: Message,
    sender_name: String,
}

/// The order of closed cases: the time, then the channel.
type Position = (u64, u64);

fn parse_position(cursor: Option<&str>) -> Result<Position, ApiError> {
    let Some(cursor) = cursor else { return Ok((u64::MAX, u64::MAX)) };
    let (time, channel) = cursor.split_once('-').unwrap_or_default();
    Ok((page::cursor(Some(time))?, page::cursor(Some(channel))?))
}

fn closed_before(view: &dyn View, desk: u64, before: Position, limit: usize) -> Result<Page<ClosedCase>, ApiError> {
    let mut items: Vec<ClosedCase> = Vec::new();
    for found in indexes::cases::before(view, desk, before)? {
        let (channel_id, case) = found?;
        if closed_cases::get(view, channel_id)?.is_none() {
            continue;
        }
        if let Some(last) = items.last().filter(|_| items.len() == limit) {
            return Ok(Page { next_cursor: Some(format!("{}-{}", last.closed_ms, last.channel_id.0)), items });
        }
        let visitor_id = UserId(case.visitor);
        let visitor_name = senders::name(view, visitor_id)?;
        items.push(ClosedCase { channel_id, visitor_id, visitor_name, closed_ms: case.since_ms });
    }
    Ok(Page { items, next_cursor: None })
}

/// The closed cases of a help desk, most recently closed first, for its staff. Each request is audited.
#[utoipa::path(get, path = "/desks/{desk_id}/closed-cases", tag = "assistants", security(("bearer" = [])),
    params(("desk_id" = String, Path), PageParams),
    responses((status = 200, body = Page<ClosedCase>), (status = "4XX", body = Problem)))]
pub(super) async fn list(
    State(service): State<Assistants>,
    user: Authed,
    Place(desk): Place<u64>,
    Params(params): Params<PageParams>,
) -> JsonResult<Page<ClosedCase>> {
    let (limit, before) = (page::limit(params.limit)?, parse_position(params.cursor.as_deref())?);
    require_staff(service.view(), desk, user.id())?;
    service.app.act(user.caller(), Action::ReadCases(ReadCases { desk, ..ReadCases::default() }).into()).await?;
    service.app.look(move |app| closed_before(app.node.projection(), desk, before, limit).map(axum::Json)).await
}

/// The messages of a closed case or of one of its threads, newest first, for the desk's staff. Each request is audited.
#[utoipa::path(get, path = "/cases/{channel_id}/messages", tag = "assistants", security(("bearer" = [])),
    params(("channel_id" = String, Path), PageParams),
    responses((status = 200, body = Page<CaseMessage>), (status = "4XX", body = Problem)))]
pub(super) async fn messages(
    State(service): State<Assistants>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(params): Params<PageParams>,
) -> JsonResult<Page<CaseMessage>> {
    let (limit, reader) = (page::limit(params.limit)?, user.id());
    let mut before = params.cursor.as_deref().map_or(Ok(u64::MAX), |cursor| page::cursor(Some(cursor)))?;
    let work = move |app: &App| {
        let view = app.node.projection();
        let (case, mut found) = (closed_cases::readable(view, id, reader)?, page::Collector::new(limit));
        'scan: while before > 1 {
            let range = Key::Message(id, 1)..=Key::Message(id, before - 1);
            before = 0;
            for (key, row) in view.rows::<rows::Message>(range, Direction::Down, limit)? {
                before = key.rank() as u64;
                let sender_name = senders::name(view, UserId(row.sender))?;
                let message = case.shows(&row).then(|| files::message(view, (id, before), &row)).transpose()?;
                if !found.offer(message.map(|message| CaseMessage { message, sender_name })) {
                    break 'scan;
                }
            }
        }
        Ok((case.0, found.page((before > 1).then_some(before))))
    };
    let (row::Case { desk, visitor, .. }, page) = service.app.look(work).await?;
    service.app.act(user.caller(), Action::ReadCases(ReadCases { desk, visitor, message: 0 }).into()).await?;
    Ok(axum::Json(page))
}
