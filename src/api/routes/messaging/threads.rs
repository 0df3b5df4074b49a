//! Threads: opened at a message, followed, listed. Their messages are read and sent by the routes of channels, with the thread's id.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::ops::{ControlFlow, RangeInclusive};

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access::Readable;
use holdfast_core::chat::{Reply, threads};
use holdfast_core::command::{Command, FollowThread, OpenThread};
use holdfast_core::event::{Message, Root, UnreadFrom};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::indexes::threads::{self as index, FollowedThread, Selection};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{View, ViewError, ViewExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::messages::stored;
use crate::extract::{Authed, Json, Params, Place};
use crate::limits;
use crate::message_id::ExpectedMessage;
use crate::page::{self, Page};
use crate::routes::conversations::channels::{readable, refused};
use crate::routes::conversations::unread::UnreadScan;
use crate::{ApiError, App, Problem, expect_reply};

/// A thread as one person sees it.
#[derive(Serialize, ToSchema)]
pub(crate) struct ThreadEntry {
    /// The message that it answers; its `thread` tells of the answers.
    root: Message,
    /// How far one has read in it; null: one does not follow it.
    read_seq: Option<u64>,
    /// One follows it without being notified of answers.
    quiet: bool,
    /// The reply from which one marked it as unread. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    unread_from: Option<UnreadFrom>,
}

fn entry(app: &App, user: UserId, thread: ChannelId) -> Result<ThreadEntry, ApiError> {
    let view = app.node.projection();
    let root = threads::root(view, thread)?.ok_or_else(|| refused(RefusalCode::ChannelNotFound))?;
    let following = view.row::<rows::Following>(Key::Following(user, thread))?;
    let (read_seq, quiet) = (following.as_ref().map(|row| row.read_seq), following.is_some_and(|row| row.quiet));
    let unread_from = threads::unread_from(view, thread, user)?;
    Ok(ThreadEntry { root: stored(app, root.channel_id, root.seq)?, read_seq, quiet, unread_from })
}

/// Opens the thread of a message, or finds it. Its id is that of `root.thread`.
#[utoipa::path(post, path = "/channels/{channel_id}/messages/{seq}/thread", tag = "threads",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = ThreadEntry, description = "It was there already."), (status = 201, body = ThreadEntry),
    (status = "4XX", body = Problem)))]
pub(crate) async fn open(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<(StatusCode, axum::Json<ThreadEntry>), ApiError> {
    expected.check(&app, &user, (id, seq))?;
    let reply = app.act(user.caller(), Command::OpenThread(OpenThread { channel: id.0, seq })).await?;
    let (thread, created) = expect_reply!(reply, Reply::Thread { id, created } => (id, created))?;
    let status = if created { StatusCode::CREATED } else { StatusCode::OK };
    Ok((status, axum::Json(entry(&app, user.id(), thread)?)))
}

/// One thread.
#[utoipa::path(get, path = "/threads/{thread_id}", tag = "threads", params(("thread_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ThreadEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<ThreadEntry>, ApiError> {
    readable(&app, &user, id)?;
    entry(&app, user.id(), id).map(axum::Json)
}

async fn follow_or_not(app: &App, user: &Authed, command: FollowThread) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::FollowThread(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// How one follows a thread.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FollowBody {
    /// Without being notified of answers: they are only unread.
    quiet: bool,
}

/// Follows a thread, or changes how one does. What was said before one followed it counts as read.
#[utoipa::path(put, path = "/threads/{thread_id}/following", tag = "threads", request_body = FollowBody,
    params(("thread_id" = String, Path)), security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn follow(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<FollowBody>,
) -> Result<StatusCode, ApiError> {
    follow_or_not(&app, &user, FollowThread { thread: id.0, follow: true, quiet: body.quiet }).await
}

/// Does not follow a thread any more, until one writes in it again.
#[utoipa::path(delete, path = "/threads/{thread_id}/following", tag = "threads", params(("thread_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn unfollow(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<StatusCode, ApiError> {
    follow_or_not(&app, &user, FollowThread { thread: id.0, follow: false, quiet: false }).await
}

/// A thread that one follows.
#[derive(Serialize, ToSchema)]
pub(crate) struct Followed {
    /// Which.
    #[schema(value_type = String)]
    thread_id: ChannelId,
    /// The message that it answers.
    root: Root,
    /// How far one has read.
    read_seq: u64,
    /// One is not notified of answers.
    quiet: bool,
    /// The newest answer; 0: none yet.
    last_seq: u64,
    /// When that was, in Unix milliseconds.
    last_ms: u64,
    /// The reply from which one marked it as unread. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    unread_from: Option<UnreadFrom>,
    /// The numbers of deleted replies among the unread ones, where these are few.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    deleted_seqs: Vec<u64>,
    /// The same for the caller's own replies.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    own_seqs: Vec<u64>,
}

/// The threads that one follows.
#[derive(Serialize, ToSchema)]
pub(crate) struct FollowedThreads {
    /// Those with the latest answers first: up to 2,000, or as `recent` says.
    items: Vec<Followed>,
    /// The log position that this answer is at least at.
    pos: String,
}

/// The threads that somebody follows and may read, those with the latest answers first.
fn followed(
    view: &dyn View,
    (person, selection): ((UserId, Role), Selection),
    times: RangeInclusive<u64>,
    expected: usize,
) -> Result<impl Iterator<Item = Result<Followed, ViewError>>, ViewError> {
    let mut readable = Readable::new(view, person);
    let mut show = move |FollowedThread { id, following, head, unread_from }| -> Result<_, ViewError> {
        let Some(root) = threads::root(view, id)? else { return Ok(None) };
        Ok(readable.channel(root.channel_id)?.map(|_| Followed {
            thread_id: id,
            root,
            read_seq: following.read_seq,
            quiet: following.quiet,
            last_seq: head.last_seq,
            last_ms: head.last_ms,
            unread_from,
            deleted_seqs: Vec::new(),
            own_seqs: Vec::new(),
        }))
    };
    let all = index::followed(view, (person.0, selection), times, expected)?;
    Ok(all.filter_map(move |one| one.and_then(&mut show).transpose()))
}

/// Which followed threads.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct FollowedParams {
    /// Lists only this many of the latest threads, at most 2,000, followed by every older thread that is unread.
    recent: Option<usize>,
}

/// The threads that one follows, in short: how far one has read in each.
#[utoipa::path(get, path = "/threads/followed", tag = "threads", params(FollowedParams), security(("bearer" = [])),
    responses((status = 200, body = FollowedThreads), (status = "4XX", body = Problem)))]
pub(crate) async fn own(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<FollowedParams>,
) -> Result<axum::Json<FollowedThreads>, ApiError> {
    let who = (user.id(), user.role());
    let work = move |app: &App| {
        let pos = app.hub.pos().to_string();
        let (view, most) = (app.node.projection(), limits::THREADS_FOLLOWED_SHOWN);
        let count = params.recent.map_or(most, |recent| recent.min(most));
        let latest = followed(view, (who, Selection::All), 0..=u64::MAX, count)?.take(count);
        let mut items = latest.collect::<Result<Vec<_>, _>>()?;
        if params.recent.is_some() && items.len() == count {
            let listed: HashSet<_> = items.iter().map(|one| one.thread_id).collect();
            for one in followed(view, (who, Selection::Unread), 0..=u64::MAX, most)? {
                items.extend(Some(one?).filter(|one| !listed.contains(&one.thread_id)));
            }
        }
        // A reply may have arrived meanwhile.
        items.sort_by_key(|one| Reverse((one.last_ms, one.thread_id)));
        let mut scan = UnreadScan::new(who.0);
        for one in &mut items {
            (one.deleted_seqs, one.own_seqs) = scan.find(view, one.thread_id, one.read_seq, one.last_seq)?;
        }
        Ok(FollowedThreads { items, pos })
    };
    app.look(work).await.map(axum::Json)
}

/// Which of them.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ThreadParams {
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended: its `next_cursor`.
    cursor: Option<String>,
}

/// The threads that one follows with the messages that they answer, those with the latest answers first.
#[utoipa::path(get, path = "/threads", tag = "threads", params(ThreadParams), security(("bearer" = [])),
    responses((status = 200, body = Page<ThreadEntry>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<ThreadParams>,
) -> Result<axum::Json<Page<ThreadEntry>>, ApiError> {
    let who = (user.id(), user.role());
    let limit = page::limit(params.limit)?;
    // The time of the last answer on the page before.
    let before = page::cursor_down(params.cursor.as_deref())?;
    let work = move |app: &App| {
        let (mut page, mut last_ms) = (Page { items: Vec::new(), next_cursor: None }, 0);
        // A thread without replies has the time 0.
        for one in followed(app.node.projection(), (who, Selection::All), 1..=before.saturating_sub(1), limit)? {
            let one = one?;
            // Answers of the same millisecond stay on one page.
            if page.items.len() >= limit && one.last_ms < last_ms {
                page.next_cursor = Some(last_ms.to_string());
                break;
            }
            page.items.push(entry(app, who.0, one.thread_id)?);
            last_ms = one.last_ms;
        }
        Ok(page)
    };
    app.look(work).await.map(axum::Json)
}

/// Which threads of a channel.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ActivityParams {
    /// Only threads in which a reply arrived after this time, in Unix milliseconds.
    after_ms: Option<u64>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

/// A thread with replies.
#[derive(Serialize, ToSchema)]
pub(crate) struct ThreadActivity {
    /// Its ID.
    #[schema(value_type = String)]
    thread_id: ChannelId,
    /// The message that it answers.
    root: Root,
    /// The newest reply.
    last_seq: u64,
    /// When that arrived, in Unix milliseconds.
    last_ms: u64,
}

/// The threads of a channel, followed or not, in the order of their roots. Finds the replies that a client has missed.
#[utoipa::path(get, path = "/channels/{channel_id}/threads", tag = "threads", params(("channel_id" = String, Path), ActivityParams),
    security(("bearer" = [])), responses((status = 200, body = Page<ThreadActivity>), (status = "4XX", body = Problem)))]
pub(crate) async fn of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(params): Params<ActivityParams>,
) -> Result<axum::Json<Page<ThreadActivity>>, ApiError> {
    readable(&app, &user, id)?;
    let (cursor, mut found) =
        (page::cursor(params.cursor.as_deref())?, page::Collector::new(page::limit(params.limit)?));
    let work = move |app: &App| {
        let (view, after_ms) = (app.node.projection(), params.after_ms.unwrap_or(0));
        let activity = |seq, thread_id| -> Result<_, ViewError> {
            let (last_seq, last_ms) = index::last_arrival(view, thread_id)?;
            let root = Root { channel_id: id, seq };
            Ok((last_ms > after_ms).then_some(ThreadActivity { thread_id, root, last_seq, last_ms }))
        };
        let active = if after_ms > 0 { index::active_after(view, id, after_ms)? } else { None };
        let Some(active) = active else {
            let keys = |first| Key::ThreadAt(id, first)..=Key::ThreadAt(id, u64::MAX);
            let look = |seq, thread: &rows::Reference| activity(seq, ChannelId(thread.id)).map(ControlFlow::Continue);
            return Ok(page::walk(view, keys, (cursor, found), look)?);
        };
        for (seq, thread) in active.into_iter().filter(|(seq, _)| *seq > cursor) {
            if !found.offer(activity(seq, thread)?) {
                return Ok(found.page(Some(seq)));
            }
        }
        Ok(found.page(None))
    };
    app.look(work).await.map(axum::Json)
}
