//! The edit history of a message stays at the site that saw the edit. Once a hold or period covers it, that site preserves it, and so it
//! reaches the other sites.

use prost::Message as _;

use super::commands::{Action, Evidence, Finish};
use super::coverage::Coverage;
use super::jobs::Submit;
use super::row::PreservedKind;
use super::{evidence_in, holds, is_preserved, lineage, scan};
use crate::chat::{Context, Ruled};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::SALVAGE_OFFER_BYTES;
use crate::machine::has_fifth_rules;
use crate::rows::{Channel, Reference};
use crate::sites::{self, Read};
use crate::view::{View, ViewExt, Write};

/// The scope that stands for all channels.
const ALL: u64 = 0;

/// Notes that the coverage of all channels may have grown.
pub(crate) fn request(ctx: &mut Context<'_>) -> Read<()> {
    if super::state(&ctx.changes)?.is_none() {
        return Ok(());
    }
    ctx.changes.put(Key::EvidenceDue(ALL), Reference { id: ctx.index })
}

/// Notes where some writes may have widened the coverage.
pub(super) fn follow(ctx: &mut Context<'_>, writes: &[Write]) -> Read<()> {
    let is_join = |write: &Write| matches!(write.key, Key::Member(..)) && write.before.is_none();
    let has_rule = writes.iter().any(|write| matches!(write.key, Key::Policy(_) | Key::Hold(_)));
    if !(has_rule || writes.iter().any(is_join))
        || sites::own(&ctx.changes)?.is_none()
        || !has_fifth_rules(&ctx.changes)?
    {
        return Ok(());
    }
    if has_rule {
        sites::extension::fills::ask_again(ctx)?;
        return request(ctx);
    }
    let holds = holds::active(&ctx.changes)?;
    for write in writes.iter().filter(|write| is_join(write)) {
        if let Key::Member(channel, user) = write.key
            && holds.iter().any(|(_, hold)| hold.names(user.0))
        {
            sites::extension::fills::ask_again(ctx)?;
            ctx.changes.put(Key::EvidenceDue(channel.0), Reference { id: ctx.index })?;
        }
    }
    Ok(())
}

/// The scopes whose edit history may not be preserved yet.
pub fn due(view: &dyn View) -> Read<Vec<Finish>> {
    scan::by_id::<Reference>(view, Key::EvidenceDue)
        .map(|found| found.map(|(scope, row)| Finish { scope, index: row.id }))
        .collect()
}

/// Preserves the covered edit history of those scopes.
pub fn collect(view: &dyn View, now_ms: u64, submit: &mut Submit<'_>) -> Ruled<()> {
    let due = due(view)?;
    for found in scan::by_id::<Channel>(view, |id| Key::Channel(ChannelId(id))).take_while(|_| !due.is_empty()) {
        let channel = ChannelId(found?.0);
        let continues = &lineage::of(view, channel)?.continues;
        if due.iter().any(|one| [ALL, channel.0].contains(&one.scope) || continues.contains(&one.scope)) {
            collect_channel(view, channel, &Coverage::of(view, channel, now_ms)?, submit)?;
        }
    }
    due.into_iter().try_for_each(|finish| submit(Action::Collected(finish)))
}

fn collect_channel(view: &dyn View, channel: ChannelId, coverage: &Coverage, submit: &mut Submit<'_>) -> Ruled<()> {
    if !coverage.may_cover() {
        return Ok(());
    }
    let (mut rows, mut bytes) = (Vec::new(), 0);
    let mut flush = |rows| submit(Action::Preserve(Evidence { channel: channel.0, rows, held_members: Vec::new() }));
    scan::messages(view, channel, |place, message| {
        let all = if message.edits > 0 { evidence_in(view, place, message)? } else { Vec::new() };
        // The first is the current version.
        let earlier = all.into_iter().skip(1).filter(|row| row.kind() == PreservedKind::Version);
        for row in earlier.filter_map(|row| coverage.admit(row, message.edited_ms)) {
            if !is_preserved(view, channel, &row)? {
                bytes += row.encoded_len();
                rows.push(super::row::Preserved { removed_ms: message.edited_ms, ..row });
            }
        }
        if bytes < SALVAGE_OFFER_BYTES {
            return Ok(());
        }
        bytes = 0;
        flush(std::mem::take(&mut rows))
    })?;
    if rows.is_empty() { Ok(()) } else { flush(rows) }
}

pub(super) fn finish(ctx: &mut Context<'_>, Finish { scope, index }: Finish) -> Read<()> {
    let is_done = ctx.changes.row::<Reference>(Key::EvidenceDue(scope))?.is_some_and(|due| due.id == index);
    if is_done { ctx.changes.delete(Key::EvidenceDue(scope)) } else { Ok(()) }
}
