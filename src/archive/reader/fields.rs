//! Accounts for the fields that a reader has not used: each is redundant, dropped by name, or counted as unknown.

use std::collections::BTreeMap;

use super::json::Object;
use crate::Ledger;
use crate::ledger::clip_label;
use crate::limits::ARCHIVE_UNKNOWN_FIELDS_MAX;

/// The known fields of one kind of record that a reader may leave unused. A name that ends in `*` is a prefix.
pub(super) struct Fields {
    /// The record's name in the report.
    pub(super) record: &'static str,
    /// They repeat what is imported, or mean something only inside the source.
    pub(super) redundant: &'static [&'static str],
    /// They have no equivalent here.
    pub(super) dropped: &'static [&'static str],
}

impl Fields {
    /// Call it when the record has been converted.
    pub(super) fn report(&self, ledger: &mut Ledger, object: &Object<'_>) {
        object.unread().for_each(|field| self.report_field(ledger, field));
    }

    pub(super) fn report_field(&self, ledger: &mut Ledger, field: &str) {
        let is_match = |known: &&str| known.strip_suffix('*').map_or(*known == field, |start| field.starts_with(start));
        if self.redundant.iter().any(is_match) {
            return;
        }
        match self.dropped.iter().find(|known| is_match(known)) {
            Some(known) => count(&mut ledger.dropped_fields, format!("{}.{known}", self.record)),
            None => count(&mut ledger.unknown_fields, format!("{}.{}", self.record, clip_label(field))),
        }
    }
}

fn count(counts: &mut BTreeMap<String, u64>, name: String) {
    let has_room = counts.len() < ARCHIVE_UNKNOWN_FIELDS_MAX || counts.contains_key(&name);
    *counts.entry(if has_room { name } else { "…".to_owned() }).or_default() += 1;
}
