//! Retention policies. The most specific one applies: the channel's, its help desk's, its app's, then the default for its kind.

use std::sync::Arc;

use serde_json::json;

use super::commands::PolicyChange;
use super::row::{Origin, Policy, RetentionPeriods, Schedule};
use super::{clock, lineage, scan};
use crate::audit::Act;
use crate::chat::{Context, Ruled};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{DAY_MS, RETENTION_DAYS_MAX, RETENTION_NOTICE_DAYS};
use crate::refusal::RefusalCode;
use crate::rows::{AppRecord, Channel};
use crate::sites::Read;
use crate::view::{View, ViewExt};

/// The target for all channels.
pub const CHANNELS: u64 = 1;
/// The target for all direct and group messages.
pub const DIRECT: u64 = 2;
/// The target for what a site stores outside its zone. The period counts from when it left.
pub const ZONES: u64 = 3;

impl RetentionPeriods {
    /// The longer of each period.
    #[must_use]
    pub fn longest(self, other: Self) -> Self {
        let days = [self.delete_after_days, other.delete_after_days];
        Self {
            delete_after_days: if days.contains(&0) { 0 } else { days[0].max(days[1]) },
            preserve_days: self.preserve_days.max(other.preserve_days),
        }
    }

    /// Messages from before the returned time have expired at `at_ms`.
    #[must_use]
    pub fn cutoff_ms(self, at_ms: u64) -> u64 {
        if self.delete_after_days == 0 { 0 } else { at_ms.saturating_sub(u64::from(self.delete_after_days) * DAY_MS) }
    }
}

impl Schedule {
    /// The periods at a time.
    #[must_use]
    pub const fn at(&self, at_ms: u64) -> Option<RetentionPeriods> {
        if at_ms < self.from_ms { self.earlier } else { self.periods }
    }
}

impl Policy {
    /// Combines concurrent changes.
    pub(crate) fn join(mut self, other: Self) -> Self {
        self.schedules.extend(other.schedules);
        Self { changed_ms: self.changed_ms.max(other.changed_ms), ..self }
    }
}

/// All policies by target.
pub fn all(view: &dyn View) -> Read<Vec<(u64, Arc<Policy>)>> {
    scan::by_id(view, Key::Policy).collect()
}

/// The policies that apply to a target, the most general first, each with its own target.
pub struct Chain {
    defaults: Vec<(u64, Arc<Policy>)>,
    overrides: Vec<(u64, Arc<Policy>)>,
    /// The chains of the conversations whose history it holds. It inherits the longest periods.
    continued: Vec<Self>,
}

fn apply(inherited: RetentionPeriods, policy: &Policy, at_ms: u64) -> RetentionPeriods {
    let all = policy.schedules.iter().map(|schedule| schedule.at(at_ms).unwrap_or(inherited));
    all.reduce(RetentionPeriods::longest).unwrap_or(inherited)
}

impl Chain {
    /// Reads the chain of a channel or another target.
    pub fn of(view: &dyn View, target: u64) -> Read<Self> {
        let continues = &lineage::of(view, ChannelId(target))?.continues;
        let continued = continues.iter().map(|id| Self::own(view, *id)).collect::<Read<_>>()?;
        Ok(Self { continued, ..Self::own(view, target)? })
    }

    fn own(view: &dyn View, target: u64) -> Read<Self> {
        let channel = ChannelId(target);
        let row = view.row::<Channel>(Key::Channel(channel))?;
        let defaults = match row.map(|row| lineage::origin(view, &row)).transpose()? {
            Some(Origin::Channel) => vec![CHANNELS],
            Some(Origin::Group) => vec![DIRECT],
            None if target <= ZONES => Vec::new(),
            // An app, a help desk or a hidden channel may be of either kind.
            None | Some(Origin::Unknown | Origin::Unrecorded) => vec![CHANNELS, DIRECT],
        };
        let app = view.row::<AppRecord>(Key::AppRecord(target))?.map(|row| row.app);
        let desk = crate::assistants::cases::get(view, channel)?.map(|case| case.desk);
        let read = |target| Ok((target, view.row(Key::Policy(target))?.unwrap_or_default()));
        Ok(Self {
            defaults: defaults.into_iter().map(read).collect::<Read<_>>()?,
            overrides: app.into_iter().chain(desk).chain([target]).map(read).collect::<Read<_>>()?,
            continued: Vec::new(),
        })
    }

    /// The periods at a time.
    #[must_use]
    pub fn at(&self, at_ms: u64) -> RetentionPeriods {
        let defaults = self.defaults.iter().map(|(_, policy)| apply(RetentionPeriods::default(), policy, at_ms));
        let inherited = defaults.chain(self.continued.iter().map(|chain| chain.at(at_ms)));
        let inherited = inherited.reduce(RetentionPeriods::longest).unwrap_or_default();
        self.overrides.iter().fold(inherited, |inherited, (_, policy)| apply(inherited, policy, at_ms))
    }

    fn policies(&self) -> impl Iterator<Item = &(u64, Arc<Policy>)> {
        self.continued.iter().chain([self]).flat_map(|chain| chain.defaults.iter().chain(&chain.overrides))
    }

    /// The target of the most specific policy that sets the period of expiry at a time.
    #[must_use]
    pub fn rule(&self, at_ms: u64) -> u64 {
        let days = self.at(at_ms).delete_after_days;
        let sets = |policy: &Policy| {
            policy.schedules.iter().filter_map(|one| one.at(at_ms)).any(|periods| periods.delete_after_days == days)
        };
        let found = self.policies().filter(|(_, policy)| sets(policy)).last().or(self.defaults.first());
        found.map_or(CHANNELS, |(target, _)| *target)
    }

    /// When one of its policies was last changed.
    #[must_use]
    pub fn changed_ms(&self) -> u64 {
        self.policies().map(|(_, policy)| policy.changed_ms).max().unwrap_or(0)
    }

    /// When the periods next change.
    #[must_use]
    pub fn next_change_ms(&self, now_ms: u64) -> Option<u64> {
        let times = self.policies().flat_map(|(_, policy)| &policy.schedules);
        times.map(|schedule| schedule.from_ms).filter(|ms| *ms > now_ms && self.at(*ms) != self.at(now_ms)).min()
    }
}

/// The periods of a channel at a time.
pub fn of_channel(view: &dyn View, channel: ChannelId, at_ms: u64) -> Read<RetentionPeriods> {
    Ok(Chain::of(view, channel.0)?.at(at_ms))
}

/// The row of a change that takes effect immediately.
#[must_use]
pub fn immediate(change: &PolicyChange, changed_ms: u64) -> Policy {
    Policy { schedules: vec![Schedule { earlier: None, periods: change.periods, from_ms: 0 }], changed_ms }
}

/// Whether a change could shorten a period of any conversation.
pub fn is_shorter(view: &dyn View, change: &PolicyChange, now_ms: u64) -> Read<bool> {
    let mut chain = Chain::of(view, change.target)?;
    let at_ms = clock::trusted_ms(view, now_ms)?;
    let (old, own) = (chain.at(at_ms), chain.overrides.pop().unwrap_or_default().1);
    let shortens = |new: RetentionPeriods| new.longest(old) != new;
    // The cases of a help desk inherit from the apps of their visitors, which the chain does not have.
    let is_inherited = own.schedules.is_empty() || own.schedules.iter().any(|one| one.at(at_ms).is_none());
    let is_desk = view.get(&Key::Assistant(UserId(change.target)))?.is_some();
    Ok(match change.periods {
        Some(new) => shortens(new) || is_desk && is_inherited,
        None if own.schedules.iter().all(|one| one.at(at_ms).is_none()) => false,
        None => chain.defaults.len() > 1 || shortens(chain.at(u64::MAX)),
    })
}

/// Refuses an impossible period or an unknown target.
pub fn check(view: &dyn View, change: &PolicyChange) -> Ruled<()> {
    let (target, periods) = (change.target, change.periods.unwrap_or_default());
    let is_odd_for_zones = periods.preserve_days > 0 || (1..RETENTION_NOTICE_DAYS).contains(&periods.delete_after_days);
    if periods.delete_after_days.max(periods.preserve_days) > RETENTION_DAYS_MAX || target == ZONES && is_odd_for_zones
    {
        return Err(RefusalCode::RetentionPeriodInvalid.into());
    }
    for key in [Key::Channel(ChannelId(target)), Key::App(target), Key::Assistant(UserId(target)), Key::Policy(target)]
    {
        if (CHANNELS..=ZONES).contains(&target) || view.get(&key)?.is_some() {
            return Ok(());
        }
    }
    Err(RefusalCode::ChannelNotFound.into())
}

/// Applies a change that needs no approval. It also cancels a pending one.
pub(super) fn lengthen(ctx: &mut Context<'_>, change: &PolicyChange) -> Ruled<()> {
    ctx.require_admin()?;
    crate::compliance::require_sites_ready(&ctx.changes)?;
    check(&ctx.changes, change)?;
    if is_shorter(&ctx.changes, change, ctx.now_ms)? {
        return Err(RefusalCode::ApprovalRequired.into());
    }
    let before = Some(json!(Chain::of(&ctx.changes, change.target)?.at(ctx.now_ms)));
    let after = Some(json!(change.periods));
    ctx.audit(Act { action: "retention.update", kind: "retention", target: change.target, before, after });
    Ok(ctx.changes.put(Key::Policy(change.target), immediate(change, ctx.now_ms))?)
}

/// Applies an approved change. What it lengthens takes effect now, and the rest after the notice period.
pub(crate) fn shorten(ctx: &mut Context<'_>, change: &PolicyChange) -> Ruled<()> {
    let at_ms = clock::trusted_ms(&ctx.changes, ctx.now_ms)?;
    let from_ms = ctx.now_ms + u64::from(RETENTION_NOTICE_DAYS) * DAY_MS;
    let old = ctx.changes.row::<Policy>(Key::Policy(change.target))?.unwrap_or_default();
    let mut earlier: Vec<_> = old.schedules.iter().map(|schedule| schedule.at(at_ms)).collect();
    earlier.extend(earlier.is_empty().then_some(None));
    earlier.push(change.periods);
    let longest = earlier.iter().flatten().copied().reduce(RetentionPeriods::longest);
    let earlier = longest.map(Some).into_iter().chain(earlier.contains(&None).then_some(None));
    let schedules = earlier.map(|earlier| Schedule { earlier, periods: change.periods, from_ms }).collect();
    Ok(ctx.changes.put(Key::Policy(change.target), Policy { schedules, changed_ms: ctx.now_ms })?)
}
