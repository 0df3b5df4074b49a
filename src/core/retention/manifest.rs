//! The duties, holds, policies, erasures and floors in force. A backup repository has the newest list, so that an older backup brings nothing back and
//! forgets no hold.

use std::collections::BTreeSet;

use bytes::Bytes;
use prost::Message as _;

use super::commands::Action;
use super::{holds, note_restored, scan};
use crate::chat::history::row::ImportedAccount;
use crate::chat::{Context, Ruled};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::MANIFEST_COMMAND_BYTES;
use crate::refusal::RefusalCode;
use crate::rows::{Membership, Reference, Value};
use crate::sites::packet::Fact;
use crate::sites::{self, Read};
use crate::view::View;

/// One key of each listed kind. What preserves comes before what removes.
const KINDS: [Key; 8] = [
    Key::Duty(UserId(0)),
    Key::Separation,
    Key::Hold(0),
    Key::HoldNote(0),
    Key::HeldMember(ChannelId(0), UserId(0)),
    Key::Policy(0),
    Key::Erased(UserId(0)),
    Key::Floor(ChannelId(0)),
];

/// The list, or a part of it.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Manifest {
    /// Its rows.
    #[prost(message, repeated, tag = "1")]
    pub entries: Vec<ManifestEntry>,
    /// The rows by which an import recognises erased people. Version 0.3 ignores them.
    #[prost(message, repeated, tag = "3")]
    pub import_links: Vec<ManifestEntry>,
}

/// One row.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ManifestEntry {
    /// Its encoded key.
    #[prost(bytes = "bytes", tag = "1")]
    pub key: Bytes,
    /// Its encoded value.
    #[prost(bytes = "bytes", tag = "2")]
    pub value: Bytes,
    /// At a site: its cells, which merge like those from another site.
    #[prost(message, repeated, tag = "3")]
    pub cells: Vec<Fact>,
}

impl ManifestEntry {
    fn of(key: Key, value: &Value, cells: Vec<Fact>) -> Self {
        Self { key: key.encode().to_vec().into(), value: value.encode().into(), cells }
    }

    /// Its row, if it is of a listed kind.
    #[must_use]
    pub fn row(&self) -> Option<(Key, Value)> {
        let key = Key::decode(&self.key).filter(|key| KINDS.iter().any(|kind| kind.kind() == key.kind()))?;
        Some((key, Value::decode(&key, &self.value).ok()?))
    }
}

impl Manifest {
    /// Whether nothing is in force.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The number of holds that have not been released.
    #[must_use]
    pub fn active_holds(&self) -> usize {
        self.entries
            .iter()
            .filter(|entry| matches!(entry.row(), Some((_, Value::Hold(hold))) if !hold.released))
            .count()
    }

    /// The idempotent commands of the system that merge it and pause expiry. [`super::jobs::purge`] must follow them.
    #[must_use]
    pub fn into_commands(self) -> Vec<Command> {
        let (mut parts, mut bytes) = (Vec::<Self>::new(), 0);
        let links = self.import_links.into_iter().map(|entry| (entry, true));
        for (entry, is_link) in self.entries.into_iter().map(|entry| (entry, false)).chain(links) {
            bytes += entry.encoded_len();
            if parts.is_empty() || bytes > MANIFEST_COMMAND_BYTES {
                bytes = entry.encoded_len();
                parts.push(Self::default());
            }
            if let Some(part) = parts.last_mut() {
                if is_link { &mut part.import_links } else { &mut part.entries }.push(entry);
            }
        }
        parts.into_iter().map(|part| Action::Reinstate(part).into()).collect()
    }
}

/// The conversations that held people are in. An older backup may lack those memberships, and would purge without preserving.
fn held_memberships(view: &dyn View) -> Read<BTreeSet<Key>> {
    let mut keys = BTreeSet::new();
    for user in holds::active(view)?.iter().flat_map(|(_, hold)| &hold.users).copied().map(UserId) {
        for found in scan::by_id::<Membership>(view, |channel| Key::Membership(user, ChannelId(channel))) {
            keys.insert(Key::HeldMember(ChannelId(found?.0), user));
        }
    }
    Ok(keys)
}

/// Reads the list.
pub fn read(view: &dyn View) -> Read<Manifest> {
    let mut entries = Vec::new();
    // In reverse, so that the list has every hold that is older than one of its floors.
    for kind in KINDS.into_iter().rev() {
        let is_membership = matches!(kind, Key::HeldMember(..));
        let mut held = BTreeSet::new();
        if is_membership {
            held.extend(holds::all(view)?.iter().flat_map(|(_, hold)| hold.users.iter().copied()));
            if held.is_empty() {
                continue;
            }
        }
        let current = if is_membership { held_memberships(view)? } else { BTreeSet::new() };
        let current = current.into_iter().map(|key| Ok((key, Value::from(Reference::default()))));
        for found in current.chain(scan::values(view, scan::kind_of(kind))) {
            let (key, value) = found?;
            if !matches!(key, Key::HeldMember(_, user) if !held.contains(&user.0)) {
                entries.push(ManifestEntry::of(key, &value, sites::retention::cells_of(view, key)?));
            }
        }
    }
    entries.reverse();
    let import_links = import_links(view, &entries)?;
    Ok(Manifest { entries, import_links })
}

fn import_links(view: &dyn View, entries: &[ManifestEntry]) -> Read<Vec<ManifestEntry>> {
    let erased =
        |entry: &ManifestEntry| if let Key::Erased(user) = Key::decode(&entry.key)? { Some(user.0) } else { None };
    let (erased, mut links): (BTreeSet<u64>, _) = (entries.iter().filter_map(erased).collect(), Vec::new());
    for found in scan::values(view, scan::kind_of(Key::ImportedAccount(0))).take_while(|_| !erased.is_empty()) {
        let (key, value) = found?;
        if matches!(&value, Value::ImportedAccount(row) if erased.contains(&row.user)) {
            links.push(ManifestEntry::of(key, &value, Vec::new()));
        }
    }
    Ok(links)
}

pub(super) fn reinstate(ctx: &mut Context<'_>, manifest: &Manifest) -> Ruled<()> {
    let (site, mut cells) = (sites::own(&ctx.changes)?, Vec::new());
    for entry in &manifest.entries {
        let (key, listed) = entry.row().ok_or(RefusalCode::InvalidCommand)?;
        if site.is_some() && !entry.cells.is_empty() {
            cells.extend(&entry.cells);
            continue;
        }
        let merged = match (ctx.changes.get(&key)?, &listed) {
            (Some(Value::Floor(old)), Value::Floor(new)) => old.join(new).into(),
            (Some(Value::Hold(old)), Value::Hold(new)) if !old.released && !new.released => {
                (*old).clone().join((**new).clone()).into()
            }
            (Some(Value::Hold(old)), Value::Hold(new)) if old.changed_ms > new.changed_ms => continue,
            (Some(Value::Policy(old)), Value::Policy(new)) if old.changed_ms > new.changed_ms => continue,
            _ => listed,
        };
        ctx.changes.put(key, merged)?;
    }
    for link in &manifest.import_links {
        let key = Key::decode(&link.key).filter(|key| matches!(key, Key::ImportedAccount(_)));
        let key = key.ok_or(RefusalCode::InvalidCommand)?;
        if let (None, Ok(Value::ImportedAccount(row))) = (ctx.changes.get(&key)?, Value::decode(&key, &link.value)) {
            ctx.changes.put(key, ImportedAccount::clone(&row))?;
        }
    }
    note_restored(ctx)?;
    site.map_or(Ok(()), |site| sites::retention::merge(ctx, site, &cells))
}
