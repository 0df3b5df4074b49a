//! Deletes imported messages and rewrites their links. Holds preserve what this removes, as they do for any command.

use super::commands::{Correction, Corrections};
use crate::chat::{Context, Ruled, copies, files, messages};
use crate::event::Event;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::MESSAGE_BYTES_MAX;
use crate::refusal::RefusalCode;
use crate::rows::{Message, Reference};
use crate::view::ViewExt as _;

pub(super) fn apply(ctx: &mut Context<'_>, batch: &Corrections) -> Ruled<()> {
    let channel = ChannelId(batch.channel);
    super::require_importing(ctx, channel)?;
    ctx.changes.scan_own_writes();
    for Correction { key, root, seq, body } in &batch.messages {
        if body.as_ref().is_some_and(|body| body.trim().is_empty() || body.len() > MESSAGE_BYTES_MAX) {
            return Err(RefusalCode::InvalidCommand.into());
        }
        let thread = ctx.changes.row::<Reference>(Key::ThreadAt(channel, *root))?;
        let place = (thread.map_or(channel, |thread| ChannelId(thread.id)), *seq);
        for (stream, seq) in [place].into_iter().chain(copies::copy(&ctx.changes, place)?) {
            let found = ctx.changes.row::<Message>(Key::Message(stream, seq))?;
            let Some(old) = found.filter(|row| row.import_key() == Some(*key) && row.deleted_ms == 0) else { continue };
            let Some(body) = body else {
                messages::take_away(ctx, (stream, seq), &old)?;
                continue;
            };
            let row = Message { body: body.clone(), edits: old.edits + 1, ..(*old).clone() };
            ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, (stream, seq), &row)? });
            ctx.changes.put(Key::Message(stream, seq), row)?;
        }
    }
    Ok(())
}
