//! The retention policies of a source. A lost conversation comes back with its own; any other that keeps messages longer is reported.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_base::clock::now_ms;
use holdfast_core::chat::history::merge::counterpart;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::policy::{CHANNELS, Chain, DIRECT};
use holdfast_core::retention::row::{Policy, RetentionPeriods};
use holdfast_core::rows::Channel;
use holdfast_core::view::{View, ViewExt as _};

use super::Result;

/// The newest policy of each target.
#[derive(Default)]
pub(super) struct Policies(HashMap<u64, Arc<Policy>>);

/// `None` if it inherits them.
fn periods_of(policy: &Policy) -> Option<RetentionPeriods> {
    policy.schedules.iter().filter_map(|schedule| schedule.at(now_ms())).reduce(RetentionPeriods::longest)
}

impl Policies {
    pub(super) fn add(&mut self, target: u64, policy: Arc<Policy>) {
        if self.0.get(&target).is_none_or(|known| known.changed_ms < policy.changed_ms) {
            self.0.insert(target, policy);
        }
    }

    /// The periods for a conversation that only the source has; `None` if the server's default keeps it as long.
    pub(super) fn of_lost(
        &self,
        (source, live): (&dyn View, &dyn View),
        lost: &Channel,
    ) -> Result<Option<RetentionPeriods>> {
        let kind = if lost.direct.is_empty() { CHANNELS } else { DIRECT };
        let periods = |view, target| Chain::of(view, target).map(|chain| chain.at(now_ms()));
        let (default_there, default_here) = (periods(source, kind)?, periods(live, kind)?);
        // It may have inherited the periods of an app or a help desk.
        let in_effect = Some(periods(source, lost.id)?).filter(|periods| *periods != default_there);
        let own = self.0.get(&lost.id).and_then(|policy| periods_of(policy)).or(in_effect);
        Ok(own.map(|own| own.longest(default_here)).filter(|own| *own != default_here))
    }

    /// Counts those that keep messages longer than the server does, unless the server's policy was set later.
    pub(super) fn count_missing(&self, source: &dyn View, live: &dyn View) -> Result<u64> {
        let mut missing = 0;
        for (id, policy) in &self.0 {
            let lost = source.row::<Channel>(Key::Channel(ChannelId(*id)))?;
            let target = lost.map(|lost| counterpart(live, &lost)).transpose()?.flatten().map_or(*id, |found| found.0);
            let is_default = matches!(target, CHANNELS | DIRECT);
            let mut exists = is_default;
            for key in [Key::Channel(ChannelId(target)), Key::App(target), Key::Assistant(UserId(target))] {
                exists |= live.get(&key)?.is_some();
            }
            let Some(wanted) = periods_of(policy).or(is_default.then(RetentionPeriods::default)) else { continue };
            let is_known =
                live.row::<Policy>(Key::Policy(target))?.is_some_and(|here| here.changed_ms >= policy.changed_ms);
            let here = Chain::of(live, target)?.at(now_ms());
            missing += u64::from(exists && !is_known && wanted.longest(here) != here);
        }
        Ok(missing)
    }
}
