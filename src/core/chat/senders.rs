//! The names of message senders: users, webhooks and slash commands.

use crate::ids::{UserId, WebhookId};
use crate::keys::Key;
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

/// The name above a sender's messages; empty for an unknown id.
///
/// # Errors
/// A failing state.
pub fn name(view: &(impl View + ?Sized), id: UserId) -> Result<String, ViewError> {
    if let Some(row) = view.row::<rows::User>(Key::User(id))? {
        return Ok(row.display_name.clone());
    }
    if let Some(row) = view.row::<rows::Webhook>(Key::Webhook(WebhookId(id.0)))? {
        return Ok(row.name.clone());
    }
    let row = view.row::<rows::Slash>(Key::Slash(WebhookId(id.0)))?;
    Ok(row.and_then(|row| Some(format!("/{}", row.spec.as_ref()?.name))).unwrap_or_default())
}
