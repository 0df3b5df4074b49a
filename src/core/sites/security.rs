//! Concurrent changes of the sign-in rules, of a duty and of the separation of duties. The stricter value applies, and the conflict is listed.

use bytes::Bytes;
use serde_json::{Value as Json, json};

use super::name::Name;
use super::values::{decode, encode};
use super::{Cell, Read, groups};
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::security::row::{AssignedDuty, SignInRules};
use crate::view::View;

/// The row of a cell, if these rules apply to it.
pub(super) fn key_of(view: &dyn View, name: &Name) -> Read<Option<Key>> {
    let key = groups::key_of(name).filter(|key| matches!(key, Key::SignInRules | Key::Separation | Key::Duty(_)));
    Ok(if key.is_some() && has_fifth_rules(view)? { key } else { None })
}

/// The value in effect.
pub(super) fn shown(key: Key, cell: &Cell) -> Bytes {
    match key {
        Key::SignInRules => {
            let all = cell.versions.iter().filter_map(|version| decode(&version.value));
            all.reduce(SignInRules::stricter).as_ref().map(encode).unwrap_or_default()
        }
        Key::Separation => cell.ranked(|version| !version.value.is_empty()),
        _ => cell.ranked(|version| version.value.is_empty()),
    }
}

/// A value as admins see it.
pub(super) fn describe(key: Key, value: &[u8]) -> Json {
    match key {
        Key::SignInRules => json!(decode::<SignInRules>(value).unwrap_or_default()),
        Key::Separation => json!(!value.is_empty()),
        _ => json!(decode::<AssignedDuty>(value).map(|row| row.duty())),
    }
}

/// Whether the versions of a cell differ in anything that an admin can see.
pub(super) fn is_in_conflict(key: Key, cell: &Cell) -> bool {
    let latest = describe(key, &cell.latest());
    cell.versions.iter().any(|version| describe(key, &version.value) != latest)
}
