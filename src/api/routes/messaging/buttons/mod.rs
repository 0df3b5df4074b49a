//! Buttons and forms on the messages of bots.

pub(super) mod handling;
pub(super) mod pressing;
pub(super) mod validation;

use std::sync::Arc;

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;

use crate::extract::Authed;
use crate::routes::conversations::channels::{readable, refused};
use crate::{ApiError, App};

/// A message that the caller may read, and that is not deleted.
fn live_message(app: &App, user: &Authed, (id, seq): (ChannelId, u64)) -> Result<Arc<rows::Message>, ApiError> {
    readable(app, user, id)?;
    let row = app.node.projection().row::<rows::Message>(Key::Message(id, seq))?;
    row.filter(|row| row.deleted_ms == 0).ok_or_else(|| refused(RefusalCode::MessageNotFound))
}

/// The ID of a press in the API.
fn format_id(message: u64, press: u64) -> String {
    format!("{message}-{press}")
}

fn parse_id(text: &str) -> Option<(u64, u64)> {
    let (message, press) = text.split_once('-')?;
    message.parse().ok().zip(press.parse().ok())
}
