//! What a restore removes again, because it was erased or has expired since the restored moment. Must never name an erased person:
//! the report is stored.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_core::command::Command;
use holdfast_core::erasure::row::Erased;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::manifest::Manifest;
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, Value};
use holdfast_core::view::{View, ViewError};

use super::Plan;
use super::renumber::id_ms;
use crate::limits::RESTORE_CLOCK_STEP_MS;

/// "1 message", "2 messages".
pub(super) fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// The erasures and floors of the retention lists.
#[derive(Default)]
pub(super) struct Listed {
    erased: BTreeMap<u64, Erased>,
    /// By channel: messages from before this time have expired.
    floors_ms: BTreeMap<u64, u64>,
    /// The times of the IDs that the lists have entries for.
    ids_ms: BTreeSet<u64>,
}

impl Listed {
    pub(super) fn of<'a>(lists: impl Iterator<Item = &'a Manifest>) -> Self {
        let mut listed = Self::default();
        for entry in lists.flat_map(|list| &list.entries) {
            let key = Key::decode(&entry.key);
            listed.ids_ms.extend(key.map(|key| id_ms(key.rank() as u64)));
            match key.map(|key| (key, Value::decode(&key, &entry.value))) {
                Some((Key::Erased(user), Ok(Value::Erased(order)))) => {
                    listed.erased.insert(user.0, Erased { at_ms: order.at_ms, messages: order.messages });
                }
                Some((Key::Floor(channel), Ok(Value::Floor(floor)))) => {
                    listed.floors_ms.insert(channel.0, floor.before_ms);
                }
                _ => {}
            }
        }
        listed
    }

    /// Where the clock of a restored log continues. One that is ahead stands still, and would repeat the IDs of the lost history: a new
    /// user with the ID of an erased one would be erased too.
    pub(super) fn first_unused_ms(&self, log_ms: u64) -> u64 {
        let now_ms = holdfast_base::clock::now_ms();
        let next_ms = if log_ms > now_ms { log_ms + RESTORE_CLOCK_STEP_MS } else { now_ms };
        // An earlier restore has taken the same step.
        self.ids_ms.range(next_ms..).fold(next_ms, |next_ms, listed_ms| {
            if *listed_ms < next_ms + RESTORE_CLOCK_STEP_MS { listed_ms + 1 } else { next_ms }
        })
    }

    /// The warnings of a preview. It does not open the state, so it cannot count messages.
    pub(super) fn warnings(&self, plan: &Plan) -> Vec<String> {
        let reached = plan.chain.iter().filter(|backup| plan.index.is_none_or(|index| backup.until.index <= index));
        let end_ms = reached.map(|backup| backup.last_ms()).max().unwrap_or(0);
        let moment_ms = plan.time_ms.map_or(end_ms, |time_ms| time_ms.min(end_ms));
        let later = Vec::from_iter(self.erased.values().filter(|order| order.at_ms > moment_ms));
        let mut warnings = Vec::new();
        if !later.is_empty() {
            warnings.push(format!(
                "the restore repeats {} from after this moment ({} with all messages): the counts include what is erased again, and \
                 the report says how much that is",
                counted(later.len() as u64, "erasure"),
                later.iter().filter(|order| order.messages).count()
            ));
        }
        let latest =
            self.floors_ms.values().max().and_then(|ms| jiff::Timestamp::from_millisecond(ms.cast_signed()).ok());
        warnings.extend(latest.map(|latest| {
            format!(
                "messages in {} have expired, the latest from before {}: those that the backup has are counted, and removed again",
                counted(self.floors_ms.len() as u64, "conversation"),
                latest.strftime("%Y-%m-%d %H:%M UTC")
            )
        }));
        warnings
    }

    /// Counts the restored state before `commands` are applied. `None` if they can remove nothing, which saves reading every message.
    pub(super) fn tally(&self, view: &dyn View, commands: &[Command]) -> Result<Option<Tally>, ViewError> {
        let may_remove = !(commands.is_empty() || self.erased.is_empty() && self.floors_ms.is_empty());
        may_remove.then(|| Tally::of(view)).transpose()
    }
}

/// What a state has of the things that erasure and expiry remove.
pub(super) struct Tally {
    /// The erased users, each with whether the messages are deleted too.
    erased: BTreeMap<u64, bool>,
    /// Messages that are not deleted.
    readable: u64,
    /// Messages that have not expired.
    stored: u64,
}

impl Tally {
    fn of(view: &dyn View) -> Result<Self, ViewError> {
        let erased = scan::by_id::<Erased>(view, |id| Key::Erased(UserId(id)));
        let erased = erased.map(|found| found.map(|(user, order)| (user, order.messages))).collect::<Result<_, _>>()?;
        let mut tally = Self { erased, readable: 0, stored: 0 };
        for found in scan::rows::<rows::Message>(view, scan::kind_of(Key::Message(ChannelId(0), 0))) {
            let (_, message) = found?;
            tally.readable += u64::from(message.deleted_ms == 0);
            tally.stored += u64::from(!message.is_stub());
        }
        Ok(tally)
    }

    /// What has been removed from `view` since this tally.
    pub(super) fn removed(&self, view: &dyn View) -> Result<Removed, ViewError> {
        let now = Self::of(view)?;
        let users = now.erased.iter().filter(|(user, messages)| self.erased.get(user) != Some(messages));
        let expired = self.stored.saturating_sub(now.stored);
        Ok(Removed {
            users: users.map(|(user, _)| *user).collect(),
            messages: self.readable.saturating_sub(now.readable).max(expired),
            expired,
        })
    }
}

/// What a restore has removed again.
#[derive(Default)]
pub(super) struct Removed {
    users: Vec<u64>,
    /// Erased or expired.
    pub(super) messages: u64,
    expired: u64,
}

impl Removed {
    /// The sentences for the report. A site removes messages only once it has caught up.
    pub(super) fn notes(&self, is_site: bool) -> Vec<String> {
        let mut notes = Vec::new();
        if !self.users.is_empty() {
            let ids = Vec::from_iter(self.users.iter().map(u64::to_string)).join(", ");
            let when = if is_site { " Their messages are erased once this site has caught up." } else { "" };
            let users = counted(self.users.len() as u64, "user");
            notes.push(format!("Erased again, as ordered after the restored moment: {users} (ID {ids}).{when}"));
        }
        if self.messages > 0 {
            notes.push(format!(
                "Removed again, and not counted: {} ({} erased, {} expired).",
                counted(self.messages, "message"),
                self.messages - self.expired,
                self.expired
            ));
        }
        notes
    }
}
