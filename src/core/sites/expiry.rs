//! Expiry at a site. Which cells exist depends only on the floor and the facts, so sites that purge at different times converge.
//! A purge subtracts cells from the digest and journals nothing. Stubs are not cells.

use std::sync::Arc;

use super::ids::{by_site, unix_ms};
use super::index::{self, Place};
use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{Home, Kind, Name};
use super::row::{SiteCell, SiteScope};
use super::values::{MessageValue, decode};
use super::{Read, cells, eviction, messages, numbers, own, peer, preferences, safe, show, superseded};
use crate::chat::{Context, Ruled, channels, head};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::SITE_ANCHOR_MESSAGES;
use crate::retention::row::Floor;
use crate::retention::{floor, scan};
use crate::rows::{self, Reference};
use crate::view::{View, ViewExt};

/// Whether the control lane of every trusted site has arrived up to its head. Otherwise a floor may have overtaken a hold.
pub fn has_all_settings(view: &dyn View) -> Read<bool> {
    let Some(site) = own(view)? else { return Ok(true) };
    for number in numbers(site.peers() & !site.branches & !safe::gone(view, &site)?) {
        let reached = peer(view, number)?.reached.last().map(|last| last.position);
        if reached.is_some_and(|at| at.control.row <= at.head.index) && !Mutation::PurgeEarly.is_on() {
            return Ok(false);
        }
    }
    Ok(!site.indexing)
}

/// Whether a scope's digest still includes expired cells.
pub(super) fn is_purging(view: &dyn View, scope: u64) -> Read<bool> {
    Ok(view.get(&Key::PurgeDue(scope))?.is_some() && !Mutation::DigestWhilePurging.is_on())
}

/// Whether a missing message of a channel has expired.
pub(super) fn is_below_floor(view: &dyn View, scope: u64, id: u64) -> Read<bool> {
    Ok(floor::of(view, ChannelId(scope))?.reaches(id) && !Mutation::ExpiredIsMissing.is_on())
}

/// Whether a cell with this value has expired: a message below the floor, or what belongs to a purged message.
pub(super) fn has_expired(view: &dyn View, name: &Name, value: &[u8]) -> Read<bool> {
    if name.kind().home() != Home::Channel && !superseded::is_named(name) {
        return Ok(false);
    }
    let Some(floor) = view.row::<Floor>(Key::Floor(ChannelId(name.scope)))? else { return Ok(false) };
    let message = match name.kind() {
        Kind::Message => {
            let created_ms = |content: MessageValue| unix_ms(name.id).wrapping_add_signed(content.created_offset_ms);
            return Ok(floor.reaches(name.id)
                && decode(value).is_some_and(|content| floor.has_expired(name.id, created_ms(content))));
        }
        Kind::Copy | Kind::Duplicate | Kind::Reaction | Kind::Pin | Kind::Saved | Kind::Confirmation => name.message(),
        Kind::Report => Name { id: decode::<rows::Report>(value).unwrap_or_default().message, ..name.message() },
        Kind::Following | Kind::Read | Kind::Unread => Name { id: name.root, ..Name::new(Kind::Message, name.scope) },
        _ if superseded::is_named(name) => name.message(),
        _ => return Ok(false),
    };
    Ok(message.id != 0 && floor.reaches(message.id) && index::message_of(view, &message)?.is_none())
}

/// How a row refers to a message: by its `seq`, or by its ID if it has expired. `None` if it has not arrived.
pub(super) fn reference(view: &dyn View, scope: u64, stream: ChannelId, id: u64) -> Read<Option<u64>> {
    match index::find(view, stream, id)? {
        Some(seq) if !floor::is_purged(view, (stream, seq))? => Ok(Some(seq)),
        _ => Ok(is_below_floor(view, scope, id)?.then_some(id)),
    }
}

/// Whether a purge removes a stored cell. That of a message goes with the message.
pub(crate) fn is_removable(view: &dyn View, row: &SiteCell) -> Read<bool> {
    Ok(row.name.kind() != Kind::Message
        && (eviction::has_started(view, row.name.scope)? || has_expired(view, &row.name, &row.cell.latest())?))
}

/// Leaves `changed` alone, because no journal row will follow.
fn subtract(ctx: &mut Context<'_>, scope: u64, digest: u64) -> Read<()> {
    let old = Arc::unwrap_or_clone(index::scope(&ctx.changes, scope)?);
    ctx.changes.put(Key::SiteScope(scope), SiteScope { digest: old.digest.wrapping_sub(digest), ..old })
}

/// Removes the cell of a message that is about to become a stub.
pub(crate) fn forget_message(ctx: &mut Context<'_>, place: Place, row: &rows::Message) -> Read<()> {
    let name = Name { id: row.id, ..index::name_in(&ctx.changes, Kind::Message, place.0)? };
    let cell = messages::cell(&ctx.changes, &name, place, row, false)?;
    if row.edits > 0 {
        let (slot, _) = cells::locate(&ctx.changes, &name)?;
        ctx.changes.delete(Key::SiteCell(name.scope, slot))?;
    }
    subtract(ctx, name.scope, name.digest(&cell))
}

/// Removes a stored cell.
pub(crate) fn forget_cell(ctx: &mut Context<'_>, key: Key, SiteCell { name, cell, .. }: &SiteCell) -> Ruled<()> {
    ctx.changes.delete(key)?;
    subtract(ctx, name.scope, name.digest(cell))?;
    let site = own(&ctx.changes)?.unwrap_or_default();
    let mut ledger = Ledger::new(ctx, site);
    ledger.set(Key::SiteConflict(name.scope, key.rank() as u64), None::<Reference>)?;
    // Hiding a scope has removed the rows that give access. These are the others with content.
    let row = match name.kind() {
        Kind::KeywordReplies => Key::KeywordReplies(ChannelId(name.scope)),
        Kind::Sidebar => Key::Sidebar(crate::ids::UserId(name.user)),
        Kind::ChannelPicture => return show::cell(&mut ledger, name),
        _ if preferences::is_named(name) => return show::cell(&mut ledger, name),
        _ => return Ok(()),
    };
    Ok(ledger.set(row, None::<Reference>).map(drop)?)
}

/// Lets a stub be found without an anchor.
pub(crate) fn index_stub(ctx: &mut Context<'_>, (stream, seq): Place, id: u64) -> Read<()> {
    ctx.changes.put(Key::StrayMessage(stream, id), Reference { id: seq })
}

/// Stores a stub with the ID and times of `row`, for the expired root of a live reply.
pub(crate) fn put_stub(ctx: &mut Context<'_>, (channel, seq): Place, row: rows::Message) -> Read<()> {
    if own(&ctx.changes)?.is_some() {
        index_stub(ctx, (channel, seq), row.id)?;
    }
    ctx.changes.put(Key::Message(channel, seq), rows::Message { edits: 1, deleted_ms: ctx.now_ms, ..row })
}

/// Appends such a stub, and returns its `seq`.
pub(crate) fn append_stub(ctx: &mut Context<'_>, channel: ChannelId, id: u64) -> Ruled<u64> {
    let old = head(&ctx.changes, channel)?;
    let seq = old.last_seq + 1;
    ctx.changes.put(Key::ChannelHead(channel), rows::ChannelHead { last_seq: seq, ..*old })?;
    put_stub(
        ctx,
        (channel, seq),
        rows::Message { id, created_ms: unix_ms(id), received_ms: ctx.now_ms, ..Default::default() },
    )?;
    channels::announce(ctx, channel)?;
    Ok(seq)
}

/// Moves the thread of a stub to the message itself, which had not expired after all: it was late, or outside this site's zone.
pub(super) fn replace_stub(ledger: &mut Ledger<'_, '_>, (channel, seq): Place, stub_seq: u64) -> Read<()> {
    let Some(link) = ledger.view().row::<Reference>(Key::ThreadAt(channel, stub_seq))? else { return Ok(()) };
    let key = Key::Thread(ChannelId(link.id));
    let thread = Arc::unwrap_or_clone(ledger.view().row::<rows::Thread>(key)?.unwrap_or_default());
    ledger.ctx.changes.put(key, rows::Thread { seq, ..thread })?;
    ledger.ctx.changes.delete(Key::ThreadAt(channel, stub_seq))?;
    ledger.ctx.changes.put(Key::ThreadAt(channel, seq), Reference { id: link.id })
}

/// Removes the anchors and origins that serve only trimmed messages.
pub(crate) fn trim_index(ctx: &mut Context<'_>, stream: ChannelId) -> Read<()> {
    let Some(old) = ctx.changes.row::<SiteScope>(Key::SiteScope(stream.0))? else { return Ok(()) };
    let (first_seq, mut unused) = (floor::first_seq(&ctx.changes, stream)?, Vec::new());
    for origin in &old.origins {
        let [first, last] = [0, origin.id].map(|id| Key::MessageAnchor(stream, by_site(origin.site, id)));
        for found in scan::rows::<Reference>(&ctx.changes, first..=last) {
            let (key, anchor) = found?;
            if origin.seq.min(anchor.id + SITE_ANCHOR_MESSAGES - 1) >= first_seq {
                break;
            }
            unused.push(key);
        }
    }
    unused.into_iter().try_for_each(|key| ctx.changes.delete(key))?;
    let origins = old.origins.iter().filter(|origin| origin.seq >= first_seq).cloned().collect();
    ctx.changes.put(Key::SiteScope(stream.0), SiteScope { origins, ..(*old).clone() })
}
