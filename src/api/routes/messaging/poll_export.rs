//! The results of a poll as a CSV file.

use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse as _, Response};
use holdfast_core::chat::cards;
use holdfast_core::chat::polls::PollKind;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{Direction, View, ViewExt as _};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Deserialize;
use utoipa::IntoParams;

use super::polls::StoredPoll;
use crate::csv::{BYTE_ORDER_MARK, Separator};
use crate::extract::{Authed, Params, Place};
use crate::routes::conversations::channels::refused;
use crate::{ApiError, App, Problem, serve_file};

/// The form of the file.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ExportOptions {
    /// `comma` (the default) or `semicolon`.
    #[param(value_type = Option<String>)]
    separator: Option<Separator>,
    /// The language of the headings: `en` (the default) or `zh-CN`.
    locale: Option<String>,
}

impl ExportOptions {
    fn headings<const N: usize>(&self, english: [&str; N], chinese: [&str; N]) -> Vec<String> {
        let is_chinese = self.locale.as_ref().is_some_and(|locale| locale.starts_with("zh"));
        if is_chinese { chinese } else { english }.map(str::to_owned).into()
    }
}

type Table = Vec<Vec<String>>;

fn totals(stored: &StoredPoll, options: &ExportOptions) -> Result<Table, ApiError> {
    let counts = stored.results.counts.as_ref().ok_or_else(|| refused(RefusalCode::PollAnonymous))?;
    let mut table = vec![options.headings(["Option", "Votes"], ["选项", "票数"])];
    table.extend(stored.poll.options.iter().zip(counts).map(|(option, count)| vec![option.clone(), count.to_string()]));
    Ok(table)
}

fn voters(view: &impl View, stored: &StoredPoll, options: &ExportOptions) -> Result<Table, ApiError> {
    let StoredPoll { poll, message, .. } = stored;
    let is_list = poll.kind == PollKind::SignUp;
    let mut headings = options.headings(
        ["No.", "Name", "Username", "Department", "Time", "Note"],
        ["序号", "姓名", "用户名", "部门", "时间", "备注"],
    );
    headings.pop_if(|_| !is_list);
    headings.extend(poll.options.iter().cloned());
    let zone = TimeZone::get(&view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default().time_zone)
        .unwrap_or(TimeZone::UTC);
    let range = Key::Vote(*message, UserId(0))..=Key::Vote(*message, UserId(u64::MAX));
    let mut votes = view.rows::<rows::Vote>(range, Direction::Up, usize::MAX)?;
    votes.retain(|(_, vote)| vote.choices != 0);
    votes.sort_by_key(|(_, vote)| vote.order);
    let mut table = vec![headings];
    for (key, vote) in votes {
        let id = UserId(key.rank() as u64);
        let user = view.row::<rows::User>(Key::User(id))?.unwrap_or_default();
        let time = zone.to_datetime(Timestamp::from_millisecond(vote.at_ms as i64).unwrap_or_default());
        let (department, time) = (cards::card(view, id)?.department, time.strftime("%F %T").to_string());
        let mut row = vec![table.len().to_string(), user.display_name.clone(), user.username.clone(), department, time];
        row.extend(is_list.then(|| vote.note.clone()));
        row.extend((0..poll.options.len()).map(|option| u8::from(vote.has(option)).to_string()));
        table.push(row);
    }
    Ok(table)
}

/// Exports a poll: a row per voter, or for a closed anonymous poll a row per option. Guests get only the latter.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/poll/export", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExportOptions), security(("bearer" = [])),
    responses((status = 200, body = String, content_type = "text/csv"), (status = "4XX", body = Problem)))]
pub(crate) async fn export(
    State(app): State<App>,
    user: Authed,
    Place(place): Place<(ChannelId, u64)>,
    Params(options): Params<ExportOptions>,
) -> Result<Response, ApiError> {
    let stored = StoredPoll::read(&app, &user, place)?;
    // Voters may have left the channel, and a guest knows only current members.
    if user.role() == Role::Guest && !stored.poll.anonymous {
        return Err(refused(RefusalCode::Forbidden));
    }
    let work = move |app: &App| {
        let table = if stored.poll.anonymous {
            totals(&stored, &options)
        } else {
            voters(app.node.projection(), &stored, &options)
        };
        let mut file = String::from(BYTE_ORDER_MARK);
        file.extend(table?.iter().map(|row| options.separator.unwrap_or_default().line(row)));
        Ok(file)
    };
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8".to_owned()),
        (header::CONTENT_DISPOSITION, serve_file::disposition("attachment", "poll.csv", "poll.csv")),
    ];
    Ok((headers, app.look(work).await?).into_response())
}
