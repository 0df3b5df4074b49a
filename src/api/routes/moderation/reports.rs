//! Messages that somebody has reported, and what of all this waits for whoever asks.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access::channel;
use holdfast_core::chat::{extras, forms, reports, suspensions, threads};
use holdfast_core::command::{CloseReport, Command, DecideReport, ReportMessage};
use holdfast_core::compliance::approvals;
use holdfast_core::event::{Message, Root};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RuleError;
use holdfast_core::rows::{self, ChannelKind, ReportReason};
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::disclosures::{self, Disclosure};
use crate::extract::{Authed, Json, Params, Place};
use crate::limits;
use crate::message_id::ExpectedMessage;
use crate::page::{self, Page};
use crate::{ApiError, App, Problem};

/// Why a message is reported.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReportBody {
    /// `abuse`, `spam`, `confidential` or `other`.
    reason: ReportReason,
    /// What else there is to say, up to 1,000 characters.
    text: Option<String>,
}

/// Reports a message to the administrators and to the managers of its channel. Its author does not learn who did.
#[utoipa::path(post, path = "/channels/{channel_id}/messages/{seq}/report", tag = "moderation", request_body = ReportBody,
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn report(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<ReportBody>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    let text = forms::report_text(&body.text.unwrap_or_default())?;
    let command = ReportMessage { channel: id.0, seq, reason: body.reason.into(), text };
    app.act(user.caller(), Command::ReportMessage(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// What was decided about a report.
#[derive(Serialize, ToSchema)]
struct ReportDecision {
    /// When, in Unix milliseconds.
    at_ms: u64,
    /// By whom.
    #[schema(value_type = String)]
    user_id: UserId,
    /// The message was deleted for it.
    deleted: bool,
    /// Until when its author was kept out of the channel for it, in Unix milliseconds; null: not at all.
    suspended_until_ms: Option<u64>,
}

/// A message that somebody has reported.
#[derive(Serialize, ToSchema)]
pub(crate) struct Report {
    /// The report's id.
    id: String,
    /// The channel that it is about.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// What kind that is.
    kind: ChannelKind,
    /// What it is called; empty where it is for certain people.
    channel_name: String,
    /// Where the message stands: in the channel, or in the thread that has this id.
    #[schema(value_type = String)]
    place_id: ChannelId,
    /// Its number there.
    seq: u64,
    /// The message that it replies to. Absent: it is not in a thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    root: Option<Root>,
    /// Who wrote it.
    #[schema(value_type = String)]
    sender_id: UserId,
    /// Who reported it.
    #[schema(value_type = String)]
    reporter_id: UserId,
    /// Why.
    reason: ReportReason,
    /// What else there was to say.
    text: String,
    /// What the message said then; empty once it is decided.
    body: String,
    /// The message as it is now; null: it is deleted, or the report is decided.
    message: Option<Message>,
    /// When it was reported, in Unix milliseconds.
    created_ms: u64,
    /// Its author can be kept out of the channel for a time.
    may_suspend: bool,
    /// What was decided; null: nothing yet.
    decision: Option<ReportDecision>,
}

fn shown(view: &impl View, row: &rows::Report) -> Result<Option<Report>, ViewError> {
    let place = (ChannelId(row.stream), row.seq);
    let channel = match channel(view, ChannelId(row.channel)) {
        Ok(channel) => channel,
        Err(RuleError::Refused(_)) => return Ok(None),
        Err(RuleError::View(failure)) => return Err(failure),
    };
    let among = channel.kind() == ChannelKind::Direct || channel.is_group();
    let open = row.decided_ms == 0;
    let message = if open { extras::whole(view, place)? } else { None };
    let is_user = view.get(&Key::User(UserId(row.author)))?.is_some();
    let decision = (!open).then(|| ReportDecision {
        at_ms: row.decided_ms,
        user_id: UserId(row.decider),
        deleted: row.deleted,
        suspended_until_ms: (row.suspended_until_ms > 0).then_some(row.suspended_until_ms),
    });
    Ok(Some(Report {
        id: row.id.to_string(),
        channel_id: ChannelId(row.channel),
        kind: channel.kind(),
        channel_name: if among { String::new() } else { channel.name.clone() },
        place_id: place.0,
        seq: row.seq,
        root: threads::root(view, place.0)?,
        sender_id: UserId(row.author),
        reporter_id: UserId(row.reporter),
        reason: row.reason(),
        text: row.text.clone(),
        body: row.body.clone(),
        // What it quotes was not reported.
        message: message.map(|message| Message { quote: None, ..message }),
        created_ms: row.created_ms,
        may_suspend: !among && is_user && suspensions::applies_to(view, &channel, UserId(row.author))?,
        decision,
    }))
}

/// Which reports.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ReportParams {
    /// Those that are decided, instead of those that wait.
    decided: Option<bool>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
}

/// The reports that one decides about, the latest first: as an administrator all, as a manager those of one's channels. Never those of
/// one's own messages.
#[utoipa::path(get, path = "/reports", tag = "moderation", params(ReportParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Report>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<ReportParams>,
) -> Result<axum::Json<Page<Report>>, ApiError> {
    let limit = page::limit(params.limit)?;
    let before = page::cursor_down(params.cursor.as_deref())?;
    let (who, decided) = ((user.id(), user.role()), params.decided.unwrap_or_default());
    let caller = user.caller();
    let work = move |app: &App| {
        let view = app.node.projection();
        let (mut page, mut last) = (page::Collector::new(limit), None);
        let mut next = before;
        'look: while let Some(end) = next.checked_sub(1) {
            let key = if decided { Key::Report } else { Key::OpenReport };
            let rows = view.scan(key(0)..=key(end), Direction::Down, limits::PAGE_CHUNK_ROWS)?;
            for (key, _) in &rows {
                next = key.rank() as u64;
                let Some(row) = &view.row::<rows::Report>(Key::Report(next))? else { continue };
                let wanted = (row.decided_ms > 0) == decided && reports::may_decide(view, who, row)?;
                let item = if wanted { shown(view, row)? } else { None };
                if let Some(report) = &item {
                    disclosures::record_channel(app, caller, Disclosure::Report, report.channel_id)?;
                }
                if !page.offer(item) {
                    last = Some(row.id);
                    break 'look;
                }
            }
            if rows.len() < limits::PAGE_CHUNK_ROWS {
                break;
            }
        }
        Ok(page.page(last))
    };
    app.look(work).await.map(axum::Json)
}

/// What follows from a report.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DecisionBody {
    /// Delete the message.
    delete: Option<bool>,
    /// Keep its author out of the channel for so many seconds.
    suspend_seconds: Option<u64>,
}

/// Decides about a report, and about all others of the same message. An empty body: nothing has to be done.
#[utoipa::path(post, path = "/reports/{report_id}/decision", tag = "moderation", request_body = DecisionBody,
    params(("report_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn decide(
    State(app): State<App>,
    user: Authed,
    Place(report): Place<u64>,
    Json(body): Json<DecisionBody>,
) -> Result<StatusCode, ApiError> {
    let (delete, suspend_seconds) = (body.delete.unwrap_or_default(), body.suspend_seconds.unwrap_or_default());
    let command = DecideReport { report, delete, suspend_seconds };
    app.act(user.caller(), Command::DecideReport(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// One has seen what became of one's report.
#[utoipa::path(delete, path = "/reports/{report_id}", tag = "moderation", params(("report_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn close(
    State(app): State<App>,
    user: Authed,
    Place(report): Place<u64>,
) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::CloseReport(CloseReport { report })).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// What one has reported.
#[derive(Serialize, ToSchema)]
struct OwnReport {
    /// The report's id.
    id: String,
    /// Where the message stands.
    #[schema(value_type = String)]
    place_id: ChannelId,
    /// Its number there.
    seq: u64,
    /// The message that it replies to. Absent: it is not in a thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    root: Option<Root>,
    /// When one reported it, in Unix milliseconds.
    created_ms: u64,
    /// Somebody has looked at it.
    looked_at: bool,
    /// The message was deleted for it.
    deleted: bool,
}

/// A channel that one is kept out of for a time.
#[derive(Serialize, ToSchema)]
struct OwnSuspension {
    /// Which.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// What it is called.
    channel_name: String,
    /// Until when, in Unix milliseconds. From then on one may join again.
    until_ms: u64,
}

/// What keeps conversations decent, as far as it waits for whoever asks.
#[derive(Serialize, ToSchema)]
pub(crate) struct Moderation {
    /// How many messages are reported that one decides about.
    waiting: usize,
    /// What one has reported, until one has seen the answer.
    reports: Vec<OwnReport>,
    /// From where one is kept out, until one is back.
    suspensions: Vec<OwnSuspension>,
    /// The IDs of the pending approval requests that one is asked to decide, newest first.
    approvals: Vec<String>,
}

/// Reports and approval requests that one decides about, answers to one's own, and channels that one is kept out of.
#[utoipa::path(get, path = "/moderation", tag = "moderation", security(("bearer" = [])),
    responses((status = 200, body = Moderation), (status = "4XX", body = Problem)))]
pub(crate) async fn news(State(app): State<App>, user: Authed) -> Result<axum::Json<Moderation>, ApiError> {
    let who = (user.id(), user.role());
    let work = move |app: &App| {
        let view = app.node.projection();
        let mut waiting = std::collections::BTreeSet::new();
        for row in reports::open(view)? {
            if reports::may_decide(view, who, &row)? {
                waiting.insert(row.message);
            }
        }
        let own = |row: &Arc<rows::Report>| {
            Ok(OwnReport {
                id: row.id.to_string(),
                place_id: ChannelId(row.stream),
                seq: row.seq,
                root: threads::root(view, ChannelId(row.stream))?,
                created_ms: row.created_ms,
                looked_at: row.decided_ms > 0,
                deleted: row.deleted,
            })
        };
        let mut kept_out = Vec::new();
        for (channel_id, row) in suspensions::of_user(view, who.0)? {
            let Some(channel) = view.row::<rows::Channel>(Key::Channel(channel_id))? else { continue };
            let channel_name = suspensions::channel_name(view, &channel, who.0)?;
            kept_out.push(OwnSuspension { channel_id, channel_name, until_ms: row.until_ms });
        }
        let reports = reports::of_reporter(view, who.0)?.iter().map(own).collect::<Result<_, ViewError>>()?;
        let asked = approvals::waiting_for(view, &user.identity.user, holdfast_base::clock::now_ms())?;
        let approvals = asked.iter().map(|row| row.id.to_string()).collect();
        Ok(Moderation { waiting: waiting.len(), reports, suspensions: kept_out, approvals })
    };
    app.look(work).await.map(axum::Json)
}
