//! What became of each record of an archive. Never contains the text of a message.

use std::collections::BTreeMap;
use std::fmt::Display;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::limits::{ARCHIVE_EXAMPLES_MAX, ARCHIVE_LABEL_BYTES_MAX};

/// What became of each record of an archive.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = HistoryLedger)]
pub struct Ledger {
    /// People and bots.
    pub people: Tally,
    /// Channels and direct conversations.
    pub channels: Tally,
    /// Messages and replies.
    pub messages: Tally,
    /// All other records, such as teams and custom emoji.
    pub other: Tally,
    /// What imported records lose, by rule.
    pub losses: BTreeMap<String, Finding>,
    /// The fields that have no equivalent here, as `record.field`, each with the number of records in which it had a value.
    #[serde(default)]
    pub dropped_fields: BTreeMap<String, u64>,
    /// The same for the fields that this version does not know. Beyond 200 names, they are counted as `…`.
    #[serde(default)]
    pub unknown_fields: BTreeMap<String, u64>,
}

/// The records of one kind. Imported, skipped and failed records add up to the input.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = HistoryTally)]
pub struct Tally {
    /// Records in the archive.
    pub input: u64,
    /// Imported records.
    pub imported: u64,
    /// Records that are left out on purpose, by rule.
    pub skipped: BTreeMap<String, Finding>,
    /// Records that cannot be imported, by cause.
    pub failed: BTreeMap<String, Finding>,
}

/// The cases of one rule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = HistoryFinding)]
pub struct Finding {
    /// How many there are.
    pub count: u64,
    /// The locations of the first few: a file and line, or an ID.
    pub examples: Vec<String>,
}

impl Ledger {
    /// Counts something that an imported record loses.
    pub fn lose(&mut self, rule: &str, location: impl Display) {
        count(&mut self.losses, rule, &location);
    }
}

impl Tally {
    /// Counts a record that is left out on purpose.
    pub fn skip(&mut self, rule: &str, location: impl Display) {
        count(&mut self.skipped, rule, &location);
    }

    /// Counts a record that cannot be imported.
    pub fn fail(&mut self, rule: &str, location: impl Display) {
        count(&mut self.failed, rule, &location);
    }
}

fn count(findings: &mut BTreeMap<String, Finding>, rule: &str, location: &dyn Display) {
    let finding = findings.entry(rule.to_owned()).or_default();
    finding.count += 1;
    if finding.examples.len() < ARCHIVE_EXAMPLES_MAX {
        finding.examples.push(clip_label(&location.to_string()).to_owned());
    }
}

pub(crate) fn clip_label(label: &str) -> &str {
    &label[..label.floor_char_boundary(ARCHIVE_LABEL_BYTES_MAX)]
}
