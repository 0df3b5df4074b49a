//! Policies, holds, erasures and floors as cells. They use released kinds, which version 0.2 stores and relays without showing.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{Kind, Name, ORGANISATION, hash, hash_numbers};
use super::packet::Fact;
use super::row::Site;
use super::values::{decode, encode};
use super::{Read, audit_copies, cells, eviction, fields, show};
use crate::chat::{Context, Ruled};
use crate::erasure::row::Erased;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::DAY_MS;
use crate::retention::row::{Floor, Hold, HoldNote, Policy};
use crate::retention::{self, floor, holds};
use crate::rows::Value;
use crate::view::View;

const PREFIX: &str = "retention/";

/// The kind of a floor's cell: the one that rises, is in the control lane, and needs nothing else.
pub(super) const FLOOR: Kind = Kind::Participants;

/// The key of a floor's time among its marks.
const TIME: u64 = u64::BITS as u64;

/// The cell of a row, if it is one of these.
pub(super) fn field(key: Key, value: &Value) -> Option<(Name, Bytes)> {
    let (text, kind, scope, id, value) = match (key, value) {
        (Key::Policy(id), Value::Policy(row)) => ("policy", Kind::Setting, ORGANISATION, id, encode(&**row)),
        (Key::Hold(id), Value::Hold(row)) => ("hold", Kind::Setting, ORGANISATION, id, encode(&**row)),
        (Key::Erased(user), Value::Erased(row)) => ("erased", Kind::Setting, ORGANISATION, user.0, encode(&**row)),
        (Key::HoldNote(id), Value::HoldNote(row)) => ("note", Kind::Setting, audit_copies::SCOPE, id, encode(&**row)),
        (Key::Floor(channel), Value::Floor(row)) => {
            ("floor", FLOOR, channel.0, 0, fields::rising(row.marks.clone().into_iter().chain([(TIME, row.before_ms)])))
        }
        _ => return None,
    };
    Some((Name { text: format!("{PREFIX}{text}"), id, ..Name::new(kind, scope) }, value))
}

/// The row of a cell, if it is one of these.
pub(super) fn key_of(name: &Name) -> Option<Key> {
    Some(match (name.text.strip_prefix(PREFIX)?, name.kind()) {
        ("policy", Kind::Setting) => Key::Policy(name.id),
        ("hold", Kind::Setting) => Key::Hold(name.id),
        ("erased", Kind::Setting) => Key::Erased(UserId(name.id)),
        ("note", Kind::Setting) => Key::HoldNote(name.id),
        ("floor", FLOOR) => Key::Floor(ChannelId(name.scope)),
        _ => return None,
    })
}

/// Sets the row of a cell. Concurrent versions are joined so that the most is kept, and are no conflict.
pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(key) = key_of(name) else { return Ok(()) };
    let mut cell = cells::get(ledger.view(), name)?;
    let count = if Mutation::LatestRetentionWins.is_on() { 1 } else { usize::MAX };
    let values = cell.versions.iter().rev().take(count).map(|version| &version.value[..]);
    let row = match key {
        Key::Policy(_) => values.filter_map(decode).reduce(Policy::join).map(Value::from),
        Key::Hold(_) => values.filter_map(decode).reduce(Hold::join).map(Value::from),
        Key::Erased(_) => {
            values.filter_map(decode::<Erased>).max_by_key(|row| (row.messages, row.at_ms)).map(Value::from)
        }
        Key::Floor(channel) => {
            let before_ms = cell.marks.remove(&TIME).unwrap_or(0);
            Some(floor::of(ledger.view(), channel)?.join(&Floor { marks: cell.marks, before_ms }).into())
        }
        _ => decode::<HoldNote>(&cell.latest()).map(Value::from),
    };
    ledger.set(key, row)?;
    // The rest of the packet may have evidence. An erasure does not turn retention on.
    if matches!(key, Key::Erased(_)) { Ok(()) } else { Ok(retention::enable(ledger.ctx)?) }
}

/// The stored cells of a shared row.
pub(crate) fn cells_of(view: &dyn View, key: Key) -> Read<Vec<Fact>> {
    let mut found = Vec::new();
    for (name, _) in fields::of(view, key)? {
        found.extend(cells::locate(view, &name)?.1.map(|row| Fact::from(&*row)));
    }
    Ok(found)
}

/// Merges cells that this site had before it was restored.
pub(crate) fn merge(ctx: &mut Context<'_>, site: Site, facts: &[&Fact]) -> Ruled<()> {
    let mut ledger = Ledger::new(ctx, site);
    for Fact { name, cell, .. } in facts {
        // The zone of a channel that is newer than the backup is not known yet. Its floor returns with the channel.
        if name.kind() != FLOOR || super::index::scope(ledger.view(), name.scope)?.holders.is_some() {
            ledger.merge(name, cell, false)?;
            show::cell(&mut ledger, name)?;
        }
    }
    ledger.finish()
}

/// What a site tells the others about retention.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SiteReport {
    /// Its date, in days since 1970: the last verified one, if there is any.
    pub day: u64,
    /// It has verified that date. Version 0.3 reports its clock unchecked.
    pub is_verified: bool,
    /// A hash of its policies. Version 0.3 does not report it.
    pub policies: Option<u64>,
    /// For each active hold: its ID, the time of its last change, and since when the site has had that.
    pub holds: Vec<(u64, u64, u64)>,
    /// The number of channels and users that it stores outside their zone.
    pub outside_zone: u64,
}

/// This site's report; `None` while retention and holds are unused.
pub fn report(view: &dyn View, now_ms: u64) -> Read<Option<SiteReport>> {
    let Some(state) = retention::state(view)? else { return Ok(None) };
    let seen = |(id, hold): (u64, std::sync::Arc<Hold>)| Ok((id, hold.changed_ms, holds::seen_ms(view, id)?));
    let holds = holds::active(view)?.into_iter().map(seen).collect::<Read<_>>()?;
    // Older rules accept a peer's unchecked clock, so what they have verified is no witness.
    let is_verified = state.verified_ms > 0 && crate::machine::has_fifth_rules(view)?;
    let day = if state.verified_ms > 0 && !Mutation::AnyWitness.is_on() { state.verified_ms } else { now_ms } / DAY_MS;
    let (policies, outside_zone) = (Some(policies_hash(view)?), eviction::count(view)?);
    Ok(Some(SiteReport { day, is_verified, policies, holds, outside_zone }))
}

/// The names of the other sites that have not confirmed this site's policies, without lost ones.
pub fn sites_behind(view: &dyn View) -> Read<Vec<String>> {
    let Some(own) = super::own(view)?.filter(|_| !matches!(retention::state(view), Ok(None))) else {
        return Ok(Vec::new());
    };
    let (hash, peers, mut names) = (policies_hash(view)?, own.peers() & !super::safe::gone(view, &own)?, Vec::new());
    for site in super::all(view)?.into_iter().filter(|site| peers & super::bit(site.number) != 0) {
        let reported = super::profile::of(view, site.number)?.retention.and_then(|report| report.policies);
        names.extend((reported != Some(hash)).then_some(site.name));
    }
    Ok(names)
}

/// A number that is the same at two sites if they have the same policies.
fn policies_hash(view: &dyn View) -> Read<u64> {
    let all = retention::policy::all(view)?;
    Ok(all.iter().fold(0, |sum, (target, row)| hash_numbers([sum, *target, hash(&encode(&**row))])))
}
