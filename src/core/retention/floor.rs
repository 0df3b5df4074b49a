//! Floors, and what remains of expired messages.
//!
//! A stream's rows are contiguous from [`first_seq`] on. An expired message above it is a *stub*, which looks like a deleted message without a
//! sender. Below it, only the stubs that are roots of threads remain.

use std::sync::Arc;

use super::commands::RaiseFloor;
use super::row::{Floor, Trimmed};
use super::{clock, policy};
use crate::chat::{Context, Ruled, history};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{ChannelHead, Message, Reference, Thread};
use crate::sites::mutation::Mutation;
use crate::sites::{Read, site_bits};
use crate::view::{View, ViewExt};

/// No `seq` reaches this, and every ID does.
const SEQ_END: u64 = 1 << 40;

/// Whether a quote or reminder has the ID of an expired message in place of its `seq`.
#[must_use]
pub const fn is_expired_reference(seq: u64) -> bool {
    seq >= SEQ_END
}

impl Message {
    /// Whether it is what remains of an expired message.
    #[must_use]
    pub fn is_stub(&self) -> bool {
        self.deleted_ms > 0 && self.client_id.is_empty()
    }
}

impl Floor {
    /// Whether a message with this ID may have expired. If it is missing, it has.
    #[must_use]
    pub fn reaches(&self, id: u64) -> bool {
        self.marks.get(&site_bits(id).into()).is_some_and(|mark| id <= *mark)
    }

    /// Whether a message has expired.
    #[must_use]
    pub fn has_expired(&self, id: u64, created_ms: u64) -> bool {
        self.reaches(id) && (created_ms < self.before_ms || Mutation::FloorById.is_on())
    }

    pub(super) fn include(&mut self, id: u64) {
        let mark = self.marks.entry(site_bits(id).into()).or_default();
        *mark = id.max(*mark);
    }

    pub(crate) fn join(&self, other: &Self) -> Self {
        let mut joined = Self { marks: self.marks.clone(), before_ms: self.before_ms.max(other.before_ms) };
        other.marks.values().for_each(|id| joined.include(*id));
        joined
    }
}

/// The floor of a channel.
pub fn of(view: &dyn View, channel: ChannelId) -> Read<Arc<Floor>> {
    Ok(view.row(Key::Floor(channel))?.unwrap_or_default())
}

/// The channel of a thread, or the channel itself.
pub fn channel_of(view: &dyn View, stream: ChannelId) -> Read<ChannelId> {
    Ok(view.row::<Thread>(Key::Thread(stream))?.map_or(stream, |thread| ChannelId(thread.channel)))
}

pub(super) fn trimmed(view: &(impl View + ?Sized), stream: ChannelId) -> Read<Trimmed> {
    Ok(view.row::<Trimmed>(Key::Trimmed(stream))?.map_or_else(Trimmed::default, |row| *row))
}

/// The lowest `seq` of a channel or thread. It is above the last one if all messages have expired.
pub fn first_seq(view: &(impl View + ?Sized), stream: ChannelId) -> Read<u64> {
    Ok(trimmed(view, stream)?.seq + 1)
}

/// The same as clients get it: `None` for 1.
pub fn shown_first_seq(view: &(impl View + ?Sized), stream: ChannelId) -> Read<Option<u64>> {
    Ok(Some(first_seq(view, stream)?).filter(|seq| *seq > 1))
}

/// Whether the message in a place has been purged.
pub fn is_purged(view: &(impl View + ?Sized), (stream, seq): (ChannelId, u64)) -> Read<bool> {
    match view.row::<Message>(Key::Message(stream, seq))? {
        Some(row) => Ok(row.is_stub()),
        None => Ok((1..first_seq(view, stream)?).contains(&seq)),
    }
}

/// Starts a new thread above every `seq` that a removed thread with its ID may have had.
pub(crate) fn start_thread(ctx: &mut Context<'_>, channel: ChannelId, root: u64, thread: ChannelId) -> Read<()> {
    let removed = trimmed(&ctx.changes, channel)?;
    if root <= removed.root && removed.reply_seq > 0 {
        ctx.changes.put(Key::Trimmed(thread), Trimmed { seq: removed.reply_seq, ..Trimmed::default() })?;
        ctx.changes
            .put(Key::ChannelHead(thread), ChannelHead { last_seq: removed.reply_seq, ..ChannelHead::default() })?;
    }
    Ok(())
}

pub(crate) fn request_purge(ctx: &mut Context<'_>, scope: u64) -> Read<()> {
    ctx.changes.put(Key::PurgeDue(scope), Reference { id: ctx.index })
}

/// Messages of a channel from before the returned time may expire. An unfinished import is left alone.
pub(super) fn cutoff_ms(view: &dyn View, channel: ChannelId, at_ms: u64) -> Read<u64> {
    let is_ready = view.get(&Key::Channel(channel))?.is_some() && !history::is_importing(view, channel)?;
    Ok(if is_ready { policy::of_channel(view, channel, at_ms)?.cutoff_ms(at_ms) } else { 0 })
}

pub(super) fn raise(ctx: &mut Context<'_>, command: &RaiseFloor) -> Ruled<()> {
    let (channel, at_ms) = (ChannelId(command.channel), clock::require_running(ctx)?);
    if command.floor.before_ms > cutoff_ms(&ctx.changes, channel, at_ms)? {
        return Err(RefusalCode::StaleVersion.into());
    }
    let old = of(&ctx.changes, channel)?;
    Ok(ctx.changes.put(Key::Floor(channel), old.join(&command.floor))?)
}
