//! The hub and the WebSocket sessions, presence, typing. Must never slow the apply thread for a slow reader.
//!
//! An event is encoded once, as a complete WebSocket frame, and the same bytes go to every session: what a session's
//! queue holds are references. A session that does not read is closed with `resync` when its queue is full.

mod changes;
mod counts;
mod events;
mod fetch_turns;
mod flushes;
mod history;
mod hub;
mod inbox;
mod notification;
mod online;
mod outbox;
pub mod poll;
mod presence_batch;
mod protocol;
mod read_marks;
mod replay;
mod ring;
mod send_json;
mod session;
mod shards;
mod socket;
mod subscribers;
pub mod takeover;
mod watch;

pub use crate::gossip::{AnswerPart, AnswerState};
pub(crate) use changes::Change;
pub use events::LiveEvent;
pub use history::Cursor;
pub use hub::{Hub, HubStats};
pub use notification::{Notification, Reason};
pub use outbox::CloseReason;
pub use protocol::handshake_accept;
pub use read_marks::ReadMarks;
pub use session::{Arrival, SessionContext, serve};
