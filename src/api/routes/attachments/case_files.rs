//! Staff download the files of closed help desk cases.

use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use holdfast_base::blobs::BlobHash;
use holdfast_core::assistants::closed_cases;
use holdfast_core::assistants::commands::{Action, ReadCases};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;

use super::files::Reader;
use crate::consistency::check_current;
use crate::extract::{Params, Place};
use crate::routes::conversations::channels::refused;
use crate::routes::messaging::scheduled_changes::TicketParams;
use crate::serve_file::{Served, serve};
use crate::{ApiError, App, Problem};

/// Downloads a file of a closed case or of one of its threads, for the desk's staff. Each request is audited.
#[utoipa::path(get, path = "/cases/{channel_id}/messages/{seq}/files/{file_id}", tag = "assistants",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ("file_id" = String, Path), TicketParams),
    security(("bearer" = [])),
    responses((status = 200, content_type = "application/octet-stream"),
        (status = 206, content_type = "application/octet-stream"), (status = "4XX", body = Problem)))]
pub(crate) async fn download(
    State(app): State<App>,
    Reader(user): Reader,
    Place((id, seq, file)): Place<(ChannelId, u64, String)>,
    _params: Params<TicketParams>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let view = app.node.projection();
    let case = check_current(&app.node, || closed_cases::readable(view, id, user.id())).await?;
    let message = view.row::<rows::Message>(Key::Message(id, seq))?.filter(|row| case.shows(row));
    let message = message.ok_or_else(|| refused(RefusalCode::MessageNotFound))?.id;
    let missing = || refused(RefusalCode::FileNotFound);
    let hash: BlobHash = file.parse().map_err(|_| missing())?;
    let row = view.row::<rows::Files>(Key::Files(id, seq))?.ok_or_else(missing)?;
    let file = row.files.iter().find(|file| file.hash.as_ref() == hash.0).ok_or_else(missing)?;
    let read = ReadCases { desk: case.0.desk, visitor: case.0.visitor, message };
    app.act(user.caller(), Action::ReadCases(read).into()).await?;
    app.files.fetch_for_reader(hash, file.bytes).await?;
    let served = Served { hash, name: &file.name, media_type: &file.media_type, download: true };
    let mut response =
        app.files.read_with_repair((hash, file.bytes), || serve(app.files.blobs(), &served, &headers)).await?;
    // A download from the browser's cache would have no audit record.
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}
