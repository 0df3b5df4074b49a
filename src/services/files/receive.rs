//! From the network to the disk. What comes in records of some KiB is written and hashed in large pieces, beside the coming of the next ones. A
//! thread is taken only to write: whoever sends slowly, or not at all, holds none.

use std::time::Duration;

use axum::body::Body;
use http_body_util::BodyExt as _;
use tokio::sync::mpsc;

use super::uploads::{Upload, Writer};
use super::{FileError, blocking};
use crate::limits::{FILE_PIECE_BYTES, UPLOAD_GATHER_MS, UPLOAD_PIECES_MAX};

/// Writes a body as far as it comes, and makes that durable.
pub(super) async fn receive(mut body: Body, writer: Writer) -> Result<Upload, FileError> {
    let (pieces, waiting) = mpsc::channel(UPLOAD_PIECES_MAX);
    // On a task of its own, which outlives a client that hangs up.
    let written = tokio::spawn(write(waiting, writer));
    while let Some(piece) = gather(&mut body).await {
        if pieces.send(piece).await.is_err() {
            break;
        }
    }
    drop(pieces);
    written.await.map_err(FileError::internal)?
}

/// The next piece: a whole one, or what has come of it in a short time. `None` at the end, and after a break.
async fn gather(body: &mut Body) -> Option<Vec<u8>> {
    let first = body.frame().await?.ok()?.into_data().ok()?;
    // The last record may reach beyond it.
    let mut piece = Vec::with_capacity(FILE_PIECE_BYTES + FILE_PIECE_BYTES / 4);
    piece.extend_from_slice(&first);
    let more = async {
        while piece.len() < FILE_PIECE_BYTES {
            match body.frame().await {
                Some(Ok(frame)) => piece.extend_from_slice(&frame.into_data().unwrap_or_default()),
                _ => return *body = Body::empty(),
            }
        }
    };
    // Either way the piece is what it is now.
    let _ = tokio::time::timeout(Duration::from_millis(UPLOAD_GATHER_MS), more).await;
    Some(piece)
}

async fn write(mut waiting: mpsc::Receiver<Vec<u8>>, mut writer: Writer) -> Result<Upload, FileError> {
    while let Some(first) = waiting.recv().await {
        let all_that_wait = move || {
            writer.write(&first)?;
            while let Ok(piece) = waiting.try_recv() {
                writer.write(&piece)?;
            }
            Ok((waiting, writer))
        };
        (waiting, writer) = blocking(all_that_wait).await?;
    }
    blocking(move || writer.finish()).await
}
