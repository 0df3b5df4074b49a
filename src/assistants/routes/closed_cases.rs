//! Staff list and read closed cases. No page is sent before its audit record is in the log.

use std::collections::BTreeMap;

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
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

use super::JsonResult;
use super::cases::require_staff;
use crate::Assistants;
use crate::limits::CASE_SCAN_ROWS;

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

/// Scans all cases, one small row per desk and visitor. An index would lack those that older versions closed.
fn closed_before(view: &dyn View, desk: u64, before: Position, limit: usize) -> Result<Page<ClosedCase>, ApiError> {
    let (mut newest, mut next) = (BTreeMap::new(), Some(0));
    while let Some(first) = next.take() {
        let range = Key::Case(ChannelId(first))..=Key::Case(ChannelId(u64::MAX));
        for (key, case) in view.rows::<row::Case>(range, Direction::Up, CASE_SCAN_ROWS)? {
            let Key::Case(id) = key else { continue };
            next = id.0.checked_add(1);
            let position = (case.since_ms, id.0);
            let fits = newest.len() <= limit || newest.keys().next() < Some(&position);
            if case.desk == desk && position < before && fits && closed_cases::get(view, id)?.is_some() {
                if newest.len() > limit {
                    newest.pop_first();
                }
                newest.insert(position, UserId(case.visitor));
            }
        }
    }
    let mut items = Vec::new();
    for (&(closed_ms, id), &visitor_id) in newest.iter().rev().take(limit) {
        let visitor_name = senders::name(view, visitor_id)?;
        items.push(ClosedCase { channel_id: ChannelId(id), visitor_id, visitor_name, closed_ms });
    }
    let last = items.last().filter(|_| newest.len() > limit);
    Ok(Page { next_cursor: last.map(|case| format!("{}-{}", case.closed_ms, case.channel_id.0)), items })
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
