//! Which evidence is covered: by the preservation period of its conversation, by a hold, or because it expired early.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::row::{Hold, Preserved};
use super::{clock, holds, lineage, policy};
use crate::ids::{ChannelId, UserId};
use crate::limits::{DAY_MS, RETENTION_NOTICE_DAYS};
use crate::machine::has_fifth_rules;
use crate::sites::Read;
use crate::sites::mutation::Mutation;
use crate::view::View;

/// The coverage of one conversation.
#[derive(Clone, Debug, PartialEq)]
pub struct Coverage {
    at_ms: u64,
    preserve_ms: u64,
    /// Each hold, and whether it covers the whole conversation.
    holds: Vec<(Arc<Hold>, bool)>,
    /// `None` under the fourth rules.
    own: Option<OwnPeriod>,
}

/// What this site knows by itself of a conversation's period of expiry.
#[derive(Clone, Copy, Debug, PartialEq)]
struct OwnPeriod {
    now_ms: u64,
    /// Messages from this time on are within the period.
    cutoff_ms: u64,
}

/// Whether a hold covers all of a conversation: it names the conversation, one whose history that holds, or anyone who was ever in them.
pub fn is_whole(view: &dyn View, channel: ChannelId, hold: &Hold) -> Read<bool> {
    for id in lineage::of(view, channel)?.continues.iter().copied().chain([channel.0]) {
        if hold.channels.binary_search(&id).is_ok() {
            return Ok(true);
        }
        for user in &hold.users {
            if lineage::has_been_member(view, ChannelId(id), UserId(*user))? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

impl Coverage {
    /// What is covered now.
    pub fn of(view: &dyn View, channel: ChannelId, now_ms: u64) -> Read<Self> {
        let times = [clock::trusted_ms(view, now_ms)?, clock::own_time_ms(view, now_ms)?];
        Self::read(view, channel, times, holds::active(view)?)
    }

    /// What the current holds and policies cover at a time, whatever the clock says.
    pub fn at(view: &dyn View, channel: ChannelId, at_ms: u64) -> Read<Self> {
        Self::read(view, channel, [at_ms; 2], holds::active(view)?)
    }

    /// What was covered at any time in the notice period, and so may not be discarded yet.
    pub fn recent(view: &dyn View, channel: ChannelId, now_ms: u64) -> Read<Self> {
        let since_ms = clock::trusted_ms(view, now_ms)?.saturating_sub(u64::from(RETENTION_NOTICE_DAYS) * DAY_MS);
        let mut recent = Vec::new();
        for (id, hold) in holds::all(view)? {
            // A hold that arrives in the current packet has no time yet.
            if !hold.released || !(1..=since_ms).contains(&holds::seen_ms(view, id)?) {
                recent.push((id, hold));
            }
        }
        Self::read(view, channel, [since_ms, clock::own_time_ms(view, now_ms)?], recent)
    }

    /// Preservation counts at `at_ms`, and the period of expiry at `now_ms`.
    fn read(view: &dyn View, channel: ChannelId, [at_ms, now_ms]: [u64; 2], all: Vec<(u64, Arc<Hold>)>) -> Read<Self> {
        let mut holds = Vec::new();
        for (_, hold) in all {
            let is_whole = is_whole(view, channel, &hold)?;
            holds.push((hold, is_whole));
        }
        let chain = policy::Chain::of(view, channel.0)?;
        let own = has_fifth_rules(view)?.then(|| OwnPeriod { now_ms, cutoff_ms: chain.at(now_ms).cutoff_ms(now_ms) });
        Ok(Self { at_ms, preserve_ms: u64::from(chain.at(at_ms).preserve_days) * DAY_MS, holds, own })
    }

    /// The times by which evidence is covered. The one in the ID is right even if the sender's clock was behind. One in the future comes
    /// from a clock that was ahead, so the time of the removal counts in its place.
    fn times(&self, row: &Preserved) -> [u64; 3] {
        let is_future = |ms: u64| self.own.is_some_and(|own| ms > own.now_ms.saturating_add(DAY_MS));
        [row.created_ms, row.written_ms, crate::sites::unix_ms(row.message)]
            .map(|ms| if row.removed_ms > 0 && is_future(ms) { ms.min(row.removed_ms) } else { ms })
    }

    /// Whether a message that was sent at this time is within its period of expiry.
    #[must_use]
    pub fn is_unexpired(&self, created_ms: u64) -> bool {
        self.own.is_some_and(|own| created_ms >= own.cutoff_ms) && !Mutation::ObeyFloor.is_on()
    }

    /// Whether a hold or a preservation period can cover anything in this conversation.
    #[must_use]
    pub fn may_cover(&self) -> bool {
        self.preserve_ms > 0 || self.holds.iter().any(|(hold, is_whole)| *is_whole || !hold.users.is_empty())
    }

    /// Whether a hold begins on a day, and so may cover an older message for what happened to it later.
    pub(super) fn has_dated_hold(&self) -> bool {
        self.holds.iter().any(|(hold, _)| hold.from_ms > 0)
    }

    /// Whether there is neither a hold nor a preservation period.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.preserve_ms == 0 && self.holds.is_empty()
    }

    /// Whether a hold covers it. The message must have been written or changed in the hold's span; names and memberships need not.
    #[must_use]
    pub fn is_held(&self, row: &Preserved) -> bool {
        let is_timeless = self.own.is_some() && row.kind().is_change();
        let times = [row.created_ms, row.written_ms, crate::sites::unix_ms(row.message)];
        let matches = |(hold, is_whole): &(Arc<Hold>, bool)| {
            (*is_whole || hold.names(row.author))
                && (is_timeless
                    || times.into_iter().any(|at_ms| hold.spans(at_ms))
                    || row.active_ms > 0
                        && hold.spans(hold.from_ms.clamp(row.created_ms.min(row.active_ms), row.active_ms)))
        };
        self.holds.iter().any(matches)
    }

    /// Whether a hold covers anything of a person here, at any time.
    #[must_use]
    pub fn may_hold(&self, user: UserId) -> bool {
        self.holds.iter().any(|(hold, is_whole)| *is_whole || hold.names(user.0))
    }

    /// The holds and the period that it has beyond an earlier coverage; `None` if they cover nothing here.
    pub(crate) fn added_to(mut self, old: &Self) -> Option<Self> {
        self.holds.retain(|hold| (hold.1 || !hold.0.users.is_empty()) && !old.holds.contains(hold));
        if self.preserve_ms <= old.preserve_ms {
            self.preserve_ms = 0;
        }
        (!self.is_empty()).then_some(self)
    }

    /// The held people through whom it covers the whole conversation.
    pub(crate) fn held_members(&self, view: &dyn View, channel: ChannelId) -> Read<Vec<u64>> {
        let mut found = BTreeSet::new();
        for user in self.holds.iter().filter(|(_, is_whole)| *is_whole).flat_map(|(hold, _)| &hold.users) {
            found.extend(lineage::has_been_member(view, channel, UserId(*user))?.then_some(*user));
        }
        Ok(Vec::from_iter(found))
    }

    /// When its preservation period ends; 0 without one.
    #[must_use]
    pub fn preserved_until_ms(&self, row: &Preserved) -> u64 {
        if self.preserve_ms == 0 {
            0
        } else {
            self.times(row).into_iter().fold(0, u64::max).saturating_add(self.preserve_ms)
        }
    }

    /// A row if it must be kept. `active_ms` is when anything of its message was last written, because a hold covers whole messages.
    pub(super) fn admit(&self, row: Preserved, active_ms: u64) -> Option<Preserved> {
        if self.own.is_none() || self.is_held(&row) {
            return self.covers(&row).then_some(row);
        }
        let active = Preserved { active_ms, ..row };
        if self.is_held(&active) {
            Some(active)
        } else {
            Some(Preserved { active_ms: 0, ..active }).filter(|row| self.covers(row))
        }
    }

    /// Whether it must be kept.
    #[must_use]
    pub fn covers(&self, row: &Preserved) -> bool {
        self.preserved_until_ms(row) > self.at_ms
            || self.is_held(row)
            || row.is_early && self.is_unexpired(row.created_ms)
    }
}
