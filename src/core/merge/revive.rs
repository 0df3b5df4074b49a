//! Restores the thread of a late reply, if the active node has purged it with its expired root.

use super::admit::alias;
use super::described::{Described, Root};
use crate::chat::{Context, Ruled, threads};
use crate::command::{Command, Salvage, SendTranscript};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::retention::floor;
use crate::rows::{Message, Reference};
use crate::sites::{self, expiry};
use crate::view::{View as _, ViewExt};

/// Runs before the item's own rule, because neither a stub nor a thread travels to other sites.
pub(super) fn thread_for(ctx: &mut Context<'_>, item: &Salvage, command: &Command) -> Ruled<()> {
    let (Command::SendMessage(message)
    | Command::SendAndCopy(message)
    | Command::SendTranscript(SendTranscript { message, .. })) = command
    else {
        return Ok(());
    };
    let wanted = ChannelId(alias(&ctx.changes, message.channel)?);
    if ctx.changes.get(&Key::Thread(wanted))?.or(ctx.changes.get(&Key::Channel(wanted))?).is_some() {
        return Ok(());
    }
    let Ok(Described { thread_root: Some(root), .. }) = serde_json::from_str(&item.other) else { return Ok(()) };
    let channel = ChannelId(alias(&ctx.changes, root.channel_id.0)?);
    if ctx.changes.get(&Key::Channel(channel))?.is_none() || !floor::of(&ctx.changes, channel)?.reaches(root.id.0) {
        return Ok(());
    }
    let seq = root_seq(ctx, channel, root)?;
    let thread = match ctx.changes.row::<Reference>(Key::ThreadAt(channel, seq))? {
        Some(existing) => ChannelId(existing.id),
        None => threads::create(ctx, (channel, seq), root.id.0, wanted.0)?,
    };
    if thread != wanted {
        ctx.changes.put(Key::ChannelAlias(ChannelId(message.channel)), Reference { id: thread.0 })?;
    }
    Ok(())
}

/// The place of the root's stub, which is created if it has been trimmed.
fn root_seq(ctx: &mut Context<'_>, channel: ChannelId, Root { id, seq, created_ms, .. }: Root) -> Ruled<u64> {
    if let Some(seq) = sites::index::find(&ctx.changes, channel, id.0)?
        && ctx.changes.get(&Key::Message(channel, seq))?.is_some()
    {
        return Ok(seq);
    }
    let Some(seq) = seq else { return expiry::append_stub(ctx, channel, id.0) };
    if ctx.changes.get(&Key::Message(channel, seq))?.is_none() {
        expiry::put_stub(ctx, (channel, seq), Message { id: id.0, created_ms, ..Message::default() })?;
    }
    Ok(seq)
}
