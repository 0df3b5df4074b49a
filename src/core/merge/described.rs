//! The JSON description of a tail's message, which an item carries and a conflict keeps.

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::audit;
use crate::ids::{ChannelId, MessageId, UserId};
use crate::keys::Key;
use crate::retention::floor;
use crate::retention::row::Preserved;
use crate::rows::{ChannelHead, Conflict, ConflictKind, Message, Thread};
use crate::sites::Read;
use crate::view::{View, ViewExt};

/// The root of a reply. The active node may have purged it together with its thread.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Root {
    pub(super) channel_id: ChannelId,
    pub(super) id: MessageId,
    /// `None` if the tail sent it.
    pub(super) seq: Option<u64>,
    pub(super) created_ms: u64,
}

/// The fields of a description that rules read.
#[derive(Deserialize)]
pub(super) struct Described {
    id: MessageId,
    sender_id: UserId,
    body: String,
    created_ms: u64,
    edited_ms: Option<u64>,
    pub(super) thread_root: Option<Root>,
}

/// Describes a message at the `end` of a tail.
pub(super) fn describe([fork, end]: [&dyn View; 2], place: (ChannelId, u64), row: &Message) -> Read<String> {
    let mut root = None;
    if let Some(thread) = end.row::<Thread>(Key::Thread(place.0))? {
        let channel_id = ChannelId(thread.channel);
        let shared = fork.row::<ChannelHead>(Key::ChannelHead(channel_id))?.unwrap_or_default().last_seq;
        let seq = Some(thread.seq).filter(|seq| *seq <= shared);
        root = end
            .row::<Message>(Key::Message(channel_id, thread.seq))?
            .map(|row| json!(Root { channel_id, id: MessageId(row.id), seq, created_ms: row.created_ms }));
    }
    Ok(audit::grown(audit::message(place, row), "thread_root", root).to_string())
}

/// The version of a message that a conflict keeps, and its channel.
pub(crate) fn conflicting_version(view: &dyn View, row: &Conflict) -> Read<Option<(ChannelId, Preserved)>> {
    let described = serde_json::from_str::<Described>(&row.other).ok();
    let Some(Described { id, sender_id, body, created_ms, edited_ms, thread_root }) =
        described.filter(|text| row.kind() == ConflictKind::Message && !text.body.is_empty())
    else {
        return Ok(None);
    };
    let (channel, root) = match thread_root {
        Some(root) => (super::admit::alias(view, root.channel_id.0).map(ChannelId)?, root.id.0),
        None => (floor::channel_of(view, ChannelId(row.channel))?, 0),
    };
    let about = Preserved { message: id.0, root, author: sender_id.0, ..Preserved::default() };
    Ok(Some((channel, Preserved { created_ms, written_ms: edited_ms.unwrap_or(created_ms), body, ..about })))
}
