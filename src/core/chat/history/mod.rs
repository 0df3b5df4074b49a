//! Importing history from another chat system. `src/transfer/DESIGN.md` has the design.
//!
//! - A conversation that an import creates is archived and marked as importing, until the import is finished.
//! - Only while it is importing can an import change its members or existing messages.
//! - An imported message has a client ID that ends in [`CLIENT_ID_SUFFIX`], and never produces a `message.created` event.

mod archives;
pub mod commands;
mod conversations;
mod corrections;
pub mod merge;
mod messages;
mod people;
mod preferences;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;

use std::collections::BTreeSet;

pub(crate) use archives::close_former_copies;
pub use archives::is_open_archive;
use bytes::Bytes;
use commands::{Action, Begin, ImportHistory};
pub use conversations::find_conversation;

use super::{Context, Reply, Ruled, channels};
use crate::audit::{Act, with_field};
use crate::event::Event;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Reference};
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt as _};

/// The last 8 bytes of an imported message's client ID. No standard UUID has them.
pub const CLIENT_ID_SUFFIX: &[u8] = b"imported";

/// The client ID of the source record with this key.
#[must_use]
pub fn client_id(key: u64) -> Bytes {
    [&key.to_be_bytes()[..], CLIENT_ID_SUFFIX].concat().into()
}

impl rows::Message {
    /// Whether it was imported.
    #[must_use]
    pub fn is_imported(&self) -> bool {
        self.client_id.ends_with(CLIENT_ID_SUFFIX)
    }

    /// The key of the source record of an imported message.
    #[must_use]
    pub fn import_key(&self) -> Option<u64> {
        self.client_id.strip_suffix(CLIENT_ID_SUFFIX)?.try_into().ok().map(u64::from_be_bytes)
    }

    /// Whether it stands in for a thread's first message, which an archive lacked.
    #[must_use]
    pub const fn is_placeholder(&self) -> bool {
        self.deleted_ms > 0 && self.edits == 0
    }
}

/// Whether a conversation waits for the import to be finished.
pub fn is_importing(view: &(impl View + ?Sized), id: ChannelId) -> Read<bool> {
    Ok(view.get(&Key::Importing(id))?.is_some())
}

/// A conversation that an import may still change.
fn require_importing(ctx: &Context<'_>, id: ChannelId) -> Ruled<std::sync::Arc<rows::Channel>> {
    if !is_importing(&ctx.changes, id)? {
        return Err(RefusalCode::ImportNotOpen.into());
    }
    crate::access::channel(&ctx.changes, id)
}

/// All conversations that wait for the import to be finished.
pub fn importing(view: &dyn View) -> Read<Vec<ChannelId>> {
    let all =
        view.scan(Key::Importing(ChannelId(0))..=Key::Importing(ChannelId(u64::MAX)), Direction::Up, usize::MAX)?;
    Ok(all.iter().map(|(key, _)| ChannelId(key.rank() as u64)).collect())
}

/// The value of [`Key::ImportSite`] for this site. An installation becomes site 0 when it is linked.
fn own_mark(view: &dyn View) -> Read<Reference> {
    Ok(Reference { id: sites::own(view)?.map_or(0, |site| u64::from(site.number)) + 1 })
}

/// Checks that this installation can import now.
pub fn check_ready(view: &dyn View) -> Ruled<()> {
    if view.get(&Key::Settings)?.is_none() {
        return Err(RefusalCode::SetupRequired.into());
    }
    if !crate::machine::has_fourth_rules(view)? || !crate::indexes::is_complete(view)? {
        return Err(RefusalCode::UpgradePending.into());
    }
    let Some(site) = sites::own(view)? else { return Ok(()) };
    if site.is_branch(site.number) {
        return Err(RefusalCode::NotAtBranch.into());
    }
    if site.indexing || site.catching_up {
        return Err(RefusalCode::SiteCatchingUp.into());
    }
    if !sites::profile::outdated_sites(view)?.is_empty() {
        return Err(RefusalCode::ImportSiteTooOld.into());
    }
    if importing_site(view)?.is_some_and(|number| number != site.number) {
        return Err(RefusalCode::ImportAtOtherSite.into());
    }
    Ok(())
}

/// The site at which an import was begun and not finished.
pub fn begun_at(view: &dyn View) -> Read<Option<u32>> {
    Ok(view.row::<Reference>(Key::ImportSite)?.map(|mark| mark.id.saturating_sub(1) as u32))
}

/// The site that owns the open import: where it was begun or, if that site is lost, its heir.
pub fn importing_site(view: &dyn View) -> Read<Option<u32>> {
    let begun = begun_at(view)?;
    let Some((site, number)) = sites::own(view)?.zip(begun) else { return Ok(begun) };
    if sites::safe::gone(view, &site)? & sites::bit(number) == 0 || !crate::machine::has_fifth_rules(view)? {
        return Ok(begun);
    }
    Ok(sites::takeover::heir(view, &site, number)?.or(begun))
}

pub(crate) fn run(ctx: &mut Context<'_>, command: &ImportHistory) -> Ruled<Reply> {
    ctx.require_admin()?;
    ctx.require_fourth_rules()?;
    let is_open = ctx.changes.row::<Reference>(Key::ImportSite)?.as_deref() == Some(&own_mark(&ctx.changes)?);
    match command.action.as_ref().ok_or(RefusalCode::InvalidCommand)? {
        Action::Begin(begin) => self::begin(ctx, begin),
        // Any trusted site can finish an import, in case the importing one is lost.
        Action::MarkRead(marks) => conversations::mark_read(ctx, marks),
        Action::Finish(finish) => conversations::finish(ctx, finish),
        Action::Merge(step) => merge::run(ctx, step),
        _ if !is_open => Err(RefusalCode::ImportNotOpen.into()),
        Action::People(batch) => people::import(ctx, batch),
        Action::Channel(channel) => conversations::import(ctx, channel),
        Action::Members(members) => conversations::set_members(ctx, members),
        Action::Corrections(batch) => corrections::apply(ctx, batch),
        Action::Preferences(batch) => preferences::set_members(ctx, batch),
        Action::Settings(settings) => preferences::set_settings(ctx, settings),
        Action::Complete(source) => complete(ctx, *source..=*source),
        // A check before the log would double the cost of an import.
        Action::Messages(_) if ctx.index == Context::UNLOGGED => Ok(()),
        Action::Messages(batch) => messages::import(ctx, batch),
    }?;
    Ok(Reply::Done)
}

fn begin(ctx: &mut Context<'_>, begin: &Begin) -> Ruled<()> {
    check_ready(&ctx.changes)?;
    let Begin { key, source, file, format, messages, matched_accounts, removed_messages } = begin;
    ctx.changes.put(Key::ImportSite, own_mark(&ctx.changes)?)?;
    ctx.changes.put(Key::ImportSource(*key), source.clone())?;
    let after = serde_json::json!({
        "file": file, "format": format, "zone": source.zone, "messages": messages, "matched_accounts": matched_accounts,
    });
    let after = with_field(after, "removed_messages", (*removed_messages > 0).then(|| (*removed_messages).into()));
    let teams = &source.public_teams;
    let after = with_field(after, "public_teams", (!teams.is_empty()).then(|| teams.clone().into()));
    ctx.audit(Act { action: "history.import", kind: "settings", target: 0, before: None, after: Some(after) });
    Ok(())
}

/// Notes that nothing more is expected from the last runs of some sources.
fn complete(ctx: &mut Context<'_>, sources: std::ops::RangeInclusive<u64>) -> Ruled<()> {
    let range = Key::ImportSource(*sources.start())..=Key::ImportSource(*sources.end());
    for (key, old) in ctx.changes.rows::<row::ImportSource>(range, Direction::Up, usize::MAX)? {
        ctx.changes.put(key, row::ImportSource { is_complete: true, ..(*old).clone() })?;
    }
    Ok(())
}

/// Replaces the events of imported messages in a packet from another site by one update of each conversation.
pub(crate) fn silence_received(ctx: &mut Context<'_>) -> Ruled<()> {
    if !crate::machine::has_fourth_rules(&ctx.changes)? {
        return Ok(());
    }
    let mut changed = BTreeSet::new();
    for event in std::mem::take(&mut ctx.events) {
        match event {
            Event::MessageCreated { message } if message.client_id.ends_with(CLIENT_ID_SUFFIX) => {
                let (channel, stream, seq) = (message.heard_in(), message.channel_id, message.seq);
                changed.insert(channel);
                ctx.events.push(Event::MessageImported { channel, stream, seq, has_files: !message.files.is_empty() });
            }
            Event::MessageReacted { heard_in, .. } if is_importing(&ctx.changes, heard_in)? => {}
            event => ctx.events.push(event),
        }
    }
    changed.into_iter().try_for_each(|id| channels::announce(ctx, id))
}
