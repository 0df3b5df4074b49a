//! Turns the rows that a rule wrote into cells, and at `site init` the rows that already exist.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::expiry;
use super::fields::{self, Fields, Sharing};
use super::index::{self, Place};
use super::ledger::Ledger;
use super::name::{Home, Kind, Name};
use super::row::SiteIndexing;
use super::{Read, cells, messages, own, restored, show, split, zones};
use crate::chat::{Context, Ruled};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Value};
use crate::view::{Direction, View, ViewExt, Write};

/// Exports the writes of a local command. `before` is the state without them.
pub(crate) fn export(ctx: &mut Context<'_>, before: &dyn View) -> Ruled<()> {
    export_to_zone(ctx, before, "")
}

/// Like [`export`], and places new users and channels in a zone before any of their cells exist.
pub(crate) fn export_to_zone(ctx: &mut Context<'_>, before: &dyn View, zone: &str) -> Ruled<()> {
    let is_shared = |write: &&Write| match write.key {
        Key::Reactions(..) | Key::Tally(..) => true,
        key => !matches!(fields::sharing(&key), Sharing::Local(_) | Sharing::Derived | Sharing::Extension),
    };
    let mut writes: Vec<Write> = ctx.changes.writes().iter().filter(is_shared).cloned().collect();
    let is_audited = || ctx.changes.writes().iter().any(|write| matches!(write.key, Key::Audit(_)));
    let Some(site) = own(&ctx.changes)?.filter(|_| !writes.is_empty() || is_audited()) else { return Ok(()) };
    if writes.iter().any(|write| !matches!(&write.before, Some(Value::Session(row)) if row.is_phone())) {
        restored::require_current(ctx, &site)?;
    }
    if site.indexing
        && let Some(progress) = ctx.changes.row::<SiteIndexing>(Key::SiteIndexing)?.filter(|row| !row.messages_done)
    {
        // Indexing will reach the rest.
        writes.retain(|write| matches!(write.key, Key::Message(..)) && Some(write.key) <= Key::decode(&progress.after));
    }
    let mut ledger = Ledger::new(ctx, site);
    if !zone.is_empty() {
        zones::place_new(&mut ledger, &writes, zone)?;
    } else {
        zones::place_archives(&mut ledger, &writes)?;
    }
    let mut to_show = Vec::new();
    for write in &writes {
        match (write.key, &write.before, &write.after) {
            (Key::Message(id, seq), None, Some(Value::Message(row))) => {
                let has_more = |other: &Write| {
                    !matches!(other.key, Key::Message(..)) && fields::sharing(&other.key) == Sharing::Message
                };
                messages::export_new(&mut ledger, (id, seq), row, !writes.iter().any(has_more))?;
            }
            (Key::Message(id, seq), Some(Value::Message(old)), Some(Value::Message(new))) => {
                to_show.push(messages::export_change(&mut ledger, before, (id, seq), old, new)?);
            }
            _ => {}
        }
    }
    // First, because a new session names the sign-outs that it has seen.
    let sign_outs: Vec<Write> = writes.extract_if(.., |write| matches!(write.key, Key::SignOut(_))).collect();
    for part in [&sign_outs, &writes].into_iter().filter(|part| !part.is_empty()) {
        for ((_, name), value) in changes(&ledger, before, part)? {
            if !expiry::has_expired(ledger.view(), &name, &value)? {
                write(&mut ledger, &name, value)?;
                to_show.push(name);
            }
        }
    }
    writes.iter().try_for_each(|write| super::erased::seal(&mut ledger, write))?;
    zones::settle(&mut ledger)?;
    // Some rows depend on more than the rule knows: zones, name conflicts, other sites' versions.
    for name in to_show.iter().filter(|name| !site.indexing && show::is_exact(name.kind())) {
        show::cell(&mut ledger, name)?;
    }
    ledger.finish()
}

/// The cells whose values the writes have changed, in the order of their kinds.
fn changes(ledger: &Ledger<'_, '_>, before: &dyn View, writes: &[Write]) -> Read<BTreeMap<(Kind, Name), Bytes>> {
    let (after, mut changed, mut places) = (ledger.view(), BTreeMap::new(), BTreeMap::new());
    for write in writes {
        if let Key::Reactions(id, seq) | Key::Extras(id, seq) | Key::Tally(id, seq) = write.key {
            places.insert(index::id_at(after, (id, seq))?, (id, seq));
        }
    }
    for write in writes.iter().filter(|write| write.before != write.after) {
        let of = |view: &dyn View| match (write.key, &write.before, &write.after) {
            (_, Some(Value::Membership(old)), Some(Value::Membership(new))) if old.notify == new.notify => {
                Ok(Vec::new())
            }
            (Key::Reactor(message, user) | Key::Confirmed(message, user) | Key::Vote(message, user), ..) => {
                places.get(&message).map_or(Ok(Vec::new()), |place| fields::of_user_on_message(view, *place, user))
            }
            (key, ..) if matches!(fields::sharing(&key), Sharing::Shared(_)) => fields::of(view, key),
            _ => Ok(Vec::new()),
        };
        let (old, mut new) = (of(before)?, of(after)?);
        new.extend(moved_read_mark(ledger, write, writes)?);
        let gone = old.iter().filter(|(name, _)| new.iter().all(|(other, _)| other != name));
        changed.extend(gone.map(|(name, _)| ((name.kind(), name.clone()), Bytes::new())));
        for (name, value) in new.into_iter().filter(|field| !old.contains(field)) {
            // Also beats a concurrent join of somebody who is no member here.
            if name.kind() == Kind::Suspension {
                changed.insert((Kind::Member, name.with_kind(Kind::Member)), Bytes::new());
            }
            changed.insert((name.kind(), name), value);
        }
    }
    Ok(changed)
}

fn read_seq(value: Option<&Value>) -> u64 {
    match value {
        Some(Value::Membership(row)) => row.read_seq,
        Some(Value::Following(row)) => row.read_seq,
        _ => 0,
    }
}

fn read_mark(view: &dyn View, place: Place, user: UserId) -> Read<(Name, Bytes)> {
    let name = Name { user: user.0, ..index::name_in(view, Kind::Read, place.0)? };
    let mut marks = index::marks_at(view, place)?;
    if place.1 > 0 && crate::machine::has_fourth_rules(view)? {
        index::add_count(&mut marks, place.1);
    }
    Ok((name, fields::rising(marks)))
}

fn moved_read_mark(ledger: &Ledger<'_, '_>, write: &Write, all: &[Write]) -> Read<Option<(Name, Bytes)>> {
    let (Key::Membership(user, id) | Key::Following(user, id)) = write.key else { return Ok(None) };
    let (old, new) = (read_seq(write.before.as_ref()), read_seq(write.after.as_ref()));
    let is_sent = |other: &Write| {
        other.key == Key::Message(id, new) && !matches!(&other.after, Some(Value::Message(row)) if row.is_imported())
    };
    let is_by_sending = || write.before.is_some() && all.iter().any(is_sent);
    if new <= old
        || is_by_sending() && index::is_of_one_site(&*index::scope(ledger.view(), id.0)?, old, ledger.site.number)
    {
        return Ok(None);
    }
    read_mark(ledger.view(), (id, new), user).map(Some)
}

/// Writes a changed cell, unless it is a side effect that does not travel.
fn write(ledger: &mut Ledger<'_, '_>, name: &Name, value: Bytes) -> Ruled<()> {
    let kind = name.kind();
    if (kind.home() == Home::User || super::preferences::is_named(name) || kind == Kind::Channel)
        && !value.is_empty()
        && !ledger.holds(name.scope)?
    {
        let is_of_branch = kind == Kind::Channel && ledger.site.is_branch(ledger.site.number);
        return Err(if is_of_branch { RefusalCode::NotAtBranch } else { RefusalCode::OutsideZone }.into());
    }
    if super::preferences::is_named(name) && !super::profile::accepts_annexes(ledger.view(), &ledger.site)? {
        return Err(RefusalCode::UpgradePending.into());
    }
    let stays = match kind {
        // They went with their message.
        Kind::Reaction | Kind::Pin | Kind::Confirmation => {
            cells::get(ledger.view(), &name.message())?.life != name.life
        }
        // A branch cannot speak for users of other sites.
        Kind::Read | Kind::Notify => ledger.site.is_branch(ledger.site.number) && !ledger.holds(name.user)?,
        Kind::Participants | Kind::FactorStep => value.is_empty(),
        _ => false,
    };
    if stays { Ok(()) } else { split::write(ledger, name, value) }
}

/// Indexes the next rows from before `site init`.
pub(super) fn index_existing(ledger: &mut Ledger<'_, '_>, count: usize) -> Ruled<()> {
    let Some(progress) = ledger.view().row::<SiteIndexing>(Key::SiteIndexing)? else { return Ok(()) };
    let is_wanted = |key: &Key| match key {
        Key::Message(..) => !progress.messages_done,
        Key::Reactions(..) | Key::Extras(..) | Key::Tally(..) => progress.messages_done,
        Key::Reactor(..) | Key::Confirmed(..) | Key::Vote(..) => false,
        _ => progress.messages_done && matches!(fields::sharing(key), Sharing::Shared(_)),
    };
    let (after, mut found) = (Key::decode(&progress.after), Vec::new());
    for range in Key::ranges().filter(|range| is_wanted(range.start()) && Some(*range.end()) > after) {
        if found.len() < count {
            let first = after.unwrap_or(Key::FIRST).max(*range.start());
            let rows = ledger.view().scan(first..=*range.end(), Direction::Up, count + 1)?;
            found.extend(rows.into_iter().filter(|(key, _)| Some(*key) != after));
        }
    }
    for (key, value) in &found {
        index_row(ledger, *key, value)?;
    }
    let rows = progress.rows + found.len() as u64;
    let next = match found.last().filter(|_| found.len() >= count) {
        Some((last, _)) => Some(SiteIndexing { after: last.encode().to_vec().into(), rows, ..*progress }),
        None => (!progress.messages_done).then(|| SiteIndexing { messages_done: true, after: Bytes::new(), rows }),
    };
    (ledger.site.indexing, ledger.site.trimmed) = (next.is_some(), ledger.ctx.index);
    ledger.set(Key::SiteIndexing, next)?;
    Ok(())
}

fn index_row(ledger: &mut Ledger<'_, '_>, key: Key, value: &Value) -> Ruled<()> {
    let view = ledger.view();
    let mut fields = match (key, value) {
        (Key::Message(id, seq), Value::Message(row)) if row.is_stub() => {
            return Ok(expiry::index_stub(ledger.ctx, (id, seq), row.id)?);
        }
        (Key::Message(id, seq), Value::Message(row)) => {
            let plain = messages::with_more(view, id, seq, seq)?.is_empty();
            return messages::export_new(ledger, (id, seq), row, plain);
        }
        (Key::Reactions(id, seq), _) => of_users(view, id, seq, Key::Reactor)?,
        (Key::Extras(id, seq), Value::Extras(row)) if row.confirmed > 0 => of_users(view, id, seq, Key::Confirmed)?,
        (Key::Tally(id, seq), _) => of_users(view, id, seq, Key::Vote)?,
        (Key::Extras(..), _) => Vec::new(),
        _ => fields::of(view, key)?,
    };
    if let Key::Membership(user, id) | Key::Following(user, id) = key {
        fields.push(read_mark(view, (id, read_seq(Some(value))), user)?);
    }
    for (name, value) in fields {
        if !cells::exists(ledger.view(), &name)? && !expiry::has_expired(ledger.view(), &name, &value)? {
            ledger.write(&name, value)?;
        }
    }
    Ok(())
}

/// The cells of all users who have a row of one kind for a message.
fn of_users(view: &dyn View, id: ChannelId, seq: u64, key: fn(u64, UserId) -> Key) -> Read<Fields> {
    let (message, mut fields) = (view.row::<rows::Message>(Key::Message(id, seq))?.unwrap_or_default().id, Vec::new());
    for (found, _) in view.scan(key(message, UserId(0))..=key(message, UserId(u64::MAX)), Direction::Up, usize::MAX)? {
        fields.extend(fields::of_user_on_message(view, (id, seq), UserId(found.rank() as u64))?);
    }
    Ok(fields)
}
