//! Seals the cells of an erased account. They begin a new life, so no concurrent or later write of any site changes them.

use bytes::Bytes;

use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::{Cell, cells, fields, show, split};
use crate::chat::{Ruled, cards};
use crate::erasure;
use crate::ids::UserId;
use crate::keys::Key;
use crate::rows::{CARD_FIELDS_OWN_AFTER, CardField, Value};
use crate::view::Write;

/// Ordinary writes of these cells are in life 0, and an odd life means a deletion.
const SEALED_LIFE: u64 = 2;

/// Seals the account of a write if it is erased, and sets its rows from the cells.
pub(super) fn seal(ledger: &mut Ledger<'_, '_>, write: &Write) -> Ruled<()> {
    let Some(Value::User(row)) = &write.after else { return Ok(()) };
    if !erasure::has_erased_name(row) || ledger.site.is_branch(ledger.site.number) {
        return Ok(());
    }
    let mut values = fields::of(ledger.view(), Key::User(UserId(row.id)))?;
    values.retain(|(name, _)| name.kind() != Kind::Account);
    values.extend(emptied(ledger, row.id)?.into_iter().map(|name| (name, Bytes::new())));
    let holds_secrets = ledger.holds(row.id)?;
    values.retain(|(name, _)| holds_secrets || name.scope != row.id);
    for (name, value) in &values {
        let old = cells::get(ledger.view(), name)?;
        if old.life < SEALED_LIFE {
            let versions = ledger.successor(name, &old, value.clone()).versions;
            ledger.merge(name, &Cell { life: SEALED_LIFE, versions, ..Cell::default() }, false)?;
        }
    }
    values.iter().try_for_each(|(name, _)| show::cell(ledger, name))
}

fn emptied(ledger: &Ledger<'_, '_>, user: u64) -> Ruled<Vec<Name>> {
    let kinds = [
        Kind::DirectoryLink,
        Kind::Factor,
        Kind::Status,
        Kind::Avatar,
        Kind::Sidebar,
        Kind::Notifications,
        Kind::AwayReply,
    ];
    let whole = kinds.map(|kind| Name::of_user(kind, user));
    let profile = (1..=CardField::TimeZone as u32).chain(CARD_FIELDS_OWN_AFTER + 1..=cards::rules(ledger.view())?.last);
    let mut names: Vec<Name> = whole.iter().flat_map(split::field_names).collect();
    names.extend(whole);
    names.extend(profile.map(|field| Name { id: field.into(), ..Name::of_user(Kind::Profile, user) }));
    Ok(names)
}
