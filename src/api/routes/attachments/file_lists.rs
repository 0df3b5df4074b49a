//! Which files there are: those of a channel, one's own, and what uses the room.

use std::cmp::Reverse;

use axum::extract::State;
use holdfast_core::access::{self, Readable};
use holdfast_core::chat::copies;
use holdfast_core::chat::{files, pictures};
use holdfast_core::event::{Channel, Message, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::channel_files::{ChannelFiles, Cursor};
use crate::extract::{Auditor, Authed, Params, Place};
use crate::limits;
use crate::page::{self, Page};
use crate::routes::conversations::channels::readable;
use crate::{ApiError, App, Problem};

/// What a file is to people.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FileKind {
    /// Pictures.
    Picture,
    /// Films.
    Video,
    /// Music and speech.
    Sound,
    /// PDF, text, tables, presentations.
    Document,
    /// Everything else.
    Other,
}

impl FileKind {
    fn of(media_type: &str) -> Self {
        let (kind, rest) = media_type.split_once('/').unwrap_or((media_type, ""));
        let office = ["pdf", "rtf", "json", "xml", "msword", "vnd.ms-", "vnd.openxml", "vnd.oasis.opendocument"];
        match kind {
            "image" => Self::Picture,
            "video" => Self::Video,
            "audio" => Self::Sound,
            "text" => Self::Document,
            "application" if office.iter().any(|begin| rest.starts_with(begin)) => Self::Document,
            _ => Self::Other,
        }
    }
}

/// Which files are wanted.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FilesParams {
    /// Only these.
    #[param(inline)]
    kind: Option<FileKind>,
    /// How many messages, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended: its `next_cursor`.
    cursor: Option<String>,
}

/// Where a message with files is, and the number by which its list is ordered.
type Found = (u64, ChannelId, u64);

impl FilesParams {
    /// A page of messages with the files that are wanted, the newest first. `before` gives a chunk of those below a number.
    fn page<V: View>(
        &self,
        (view, reader): (&V, (UserId, rows::Role)),
        before: impl Fn(u64) -> Result<Vec<Found>, ViewError>,
    ) -> Result<Page<Message>, ApiError> {
        let limit = page::limit(self.limit)?;
        let mut at = page::cursor_down(self.cursor.as_deref())?;
        let (mut found, mut readable) = (page::Collector::new(limit), Readable::new(view, reader));
        loop {
            let chunk = before(at)?;
            let more = chunk.len() == limits::FILE_LIST_CHUNK_ROWS;
            for (number, channel, seq) in chunk {
                at = number;
                let message =
                    if readable.channel(channel)?.is_some() { self.wanted(view, (channel, seq))? } else { None };
                if !found.offer(message) {
                    return Ok(found.page(Some(at)));
                }
            }
            if !more {
                return Ok(found.page(None));
            }
        }
    }

    /// A message with those of its files that are wanted, if there are any.
    fn wanted<V: View>(&self, view: &V, (channel, seq): (ChannelId, u64)) -> Result<Option<Message>, ViewError> {
        let Some(row) = view.row::<rows::Message>(Key::Message(channel, seq))? else { return Ok(None) };
        let mut message = files::message(view, (channel, seq), &row)?;
        message.files.retain(|file| self.kind.is_none_or(|kind| FileKind::of(&file.media_type) == kind));
        Ok((!message.files.is_empty()).then_some(message))
    }
}

/// The messages of a channel and the replies in its threads that have files, the newest first; `files` has only those that were asked for.
#[utoipa::path(get, path = "/channels/{channel_id}/files", tag = "files",
    params(("channel_id" = String, Path), FilesParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Message>), (status = "4XX", body = Problem)))]
pub(crate) async fn of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(params): Params<FilesParams>,
) -> Result<axum::Json<Page<Message>>, ApiError> {
    readable(&app, &user, id)?;
    let work = move |app: &App| {
        let view = app.node.projection();
        let mut found = page::Collector::new(page::limit(params.limit)?);
        let mut all = ChannelFiles::new(view, &app.thread_files, id, Cursor::parse(params.cursor.as_deref())?);
        while let Some(place) = all.next_place()? {
            // A reply that was also sent to the channel is listed once.
            let message = if copies::original(view, place)?.is_some() { None } else { params.wanted(view, place)? };
            if !found.offer(message) {
                return Ok(Page { next_cursor: Some(all.cursor.to_string()), ..found.page(None) });
            }
        }
        Ok(found.page(None))
    };
    app.look(work).await.map(axum::Json)
}

/// One's own messages that have files, in conversations that one can still read, the newest first; `files` has only those that were asked for.
#[utoipa::path(get, path = "/files", tag = "files", params(FilesParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Message>), (status = "4XX", body = Problem)))]
pub(crate) async fn own(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<FilesParams>,
) -> Result<axum::Json<Page<Message>>, ApiError> {
    let id = user.id();
    let work = move |app: &App| {
        let view = app.node.projection();
        params.page((view, (user.id(), user.role())), |before| {
            let range = Key::OwnFiles(id, 0)..=Key::OwnFiles(id, before.saturating_sub(1));
            let rows = view.rows::<rows::Place>(range, Direction::Down, limits::FILE_LIST_CHUNK_ROWS)?;
            let place = |(key, row): &(Key, _)| {
                let row: &rows::Place = row;
                if let Key::OwnFiles(_, message) = key {
                    Some((*message, ChannelId(row.channel), row.seq))
                } else {
                    None
                }
            };
            Ok(rows.iter().filter_map(|(key, row)| place(&(*key, **row))).collect())
        })
    };
    app.look(work).await.map(axum::Json)
}

/// How much there is of some files.
#[derive(Default, Serialize, ToSchema)]
pub struct Used {
    /// How many.
    files: u64,
    /// Their bytes.
    bytes: u64,
}

impl From<rows::FileUsage> for Used {
    fn from(row: rows::FileUsage) -> Self {
        Self { files: row.files, bytes: row.bytes }
    }
}

/// How much room one's own files take, as it counts against the limit for a person: each as often as it was sent.
#[utoipa::path(get, path = "/files/usage", tag = "files", security(("bearer" = [])),
    responses((status = 200, body = Used), (status = "4XX", body = Problem)))]
pub(crate) async fn own_usage(State(node): State<Node>, user: Authed) -> Result<axum::Json<Used>, ApiError> {
    Ok(axum::Json(files::usage(node.projection(), user.id().0)?.into()))
}

/// What the files of one person take.
#[derive(Serialize, ToSchema)]
pub(crate) struct UsedByPerson {
    /// Who.
    user: User,
    /// How much.
    used: Used,
}

/// What the files of one channel take.
#[derive(Serialize, ToSchema)]
pub(crate) struct UsedByChannel {
    /// Which.
    channel: Channel,
    /// How much.
    used: Used,
}

/// What uses the room.
#[derive(Serialize, ToSchema)]
pub(crate) struct FileRoom {
    /// All contents, each counted once however often it was sent.
    all: Used,
    /// The people with the most, the most first: up to 50.
    people: Vec<UsedByPerson>,
    /// The public and announcement channels with the most.
    channels: Vec<UsedByChannel>,
    /// All private channels, groups and direct messages together.
    private: Used,
}

/// Who and which channels use the room of the files.
#[utoipa::path(get, path = "/settings/files/usage", tag = "files", security(("bearer" = [])),
    responses((status = 200, body = FileRoom), (status = "4XX", body = Problem)))]
pub(crate) async fn usage(State(app): State<App>, _caller: Auditor) -> Result<axum::Json<FileRoom>, ApiError> {
    app.look(|app| room(app.node.projection())).await.map(axum::Json)
}

fn room<V: View>(view: &V) -> Result<FileRoom, ApiError> {
    let mut all: Vec<_> = holdfast_core::indexes::files::usage_by_owner(view)?.into_iter().collect();
    all.sort_by_key(|(_, used)| Reverse(used.bytes));
    let mut found = FileRoom {
        all: files::usage(view, files::ALL)?.into(),
        people: Vec::new(),
        channels: Vec::new(),
        private: Used::default(),
    };
    let most = limits::FILE_USAGE_SHOWN_MAX;
    for (of, row) in all {
        if let Some(user) = view.row::<rows::User>(Key::User(UserId(of)))? {
            if found.people.len() < most {
                found.people.push(UsedByPerson { user: pictures::user(view, &user)?, used: row.into() });
            }
            continue;
        }
        match access::known_channel(view, ChannelId(of), access::Viewer::Staff)? {
            Some(channel) if found.channels.len() < most => {
                let head = view.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(of)))?.unwrap_or_default();
                found
                    .channels
                    .push(UsedByChannel { channel: pictures::shown(view, &channel, &head)?, used: row.into() });
            }
            Some(_) => {}
            None => {
                found.private = Used { files: found.private.files + row.files, bytes: found.private.bytes + row.bytes }
            }
        }
    }
    Ok(found)
}
