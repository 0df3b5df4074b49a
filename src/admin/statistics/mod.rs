//! A small history of figures: how much is written, who is there, how full and how quick the disk is. Each data node measures itself once a
//! minute, and keeps what the other one has measured beside it: when a machine is lost, the other one still shows both.
//!
//! | module | |
//! |---|---|
//! | `record`, `ring`, `history` | one measurement; a day by the minute, a year by the hour; pure |
//! | `files` | the same on disk, in `figures/` |
//! | `measure`, `fetch` | what this node measures; what it asks of the other one |
//! | `series`, `forecast` | what people get; when the disk is full |
//!
//! Times are those of the clock of the node that has measured. Whatever a clock does, a record takes the place of its own minute and no
//! other: one that is set back measures some minutes again, and the later measurement counts; one that was ahead has written minutes of a
//! time to come, which nobody is shown before it.
//!
//! Nothing depends on these figures: no backup has them, and what cannot be read or written is told and left out.

mod fetch;
mod files;
mod forecast;
mod history;
mod measure;
mod record;
mod ring;
mod series;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_base::clock::now_ms;
use holdfast_core::event::Event;
use holdfast_core::failover::Member;
use holdfast_replication::is_cluster_node;
use holdfast_store::node::Published;
use parking_lot::Mutex;

pub use measure::Sources;
pub use series::{FigurePoint, FigureSeries, Figures};

use crate::limits::{FIGURE_CLUSTER_MEMBERS_MAX, FIGURE_MEMBERS_MAX, FIGURE_MESSAGE_LATE_MS_MAX, FORECAST_DAYS};
use files::Files;
use history::{History, Span};
use record::Record;
use ring::{DAY_MS, MINUTE_MS, Step};

/// The history of the data nodes. Clones share it.
#[derive(Clone)]
pub struct FigureKeeper(Arc<Kept>);

struct Kept {
    /// This node.
    member: Member,
    /// Of how many members the figures are kept.
    members_max: usize,
    known: Mutex<BTreeMap<Member, History>>,
    /// Held for as long as the disk takes: never by whoever only looks.
    files: Mutex<Files>,
    /// Messages since the last measurement.
    written: AtomicU64,
}

impl FigureKeeper {
    /// The history in the data directory `data`, which is not read yet.
    #[must_use]
    pub fn new(data: &Path, member: Member) -> Self {
        let members_max = if is_cluster_node(data) { FIGURE_CLUSTER_MEMBERS_MAX } else { FIGURE_MEMBERS_MAX };
        Self(Arc::new(Kept {
            member,
            members_max,
            known: Mutex::new(BTreeMap::from([(member, History::new(&[], &[]))])),
            files: Mutex::new(Files::new(data.join("figures"))),
            written: AtomicU64::new(0),
        }))
    }

    /// Reads it. Blocks.
    pub fn load(&self) {
        let read = self.0.files.lock().read();
        self.0.known.lock().extend(read);
    }

    /// Counts the messages that were written just now. Called by the apply thread, on a standby too.
    pub fn follow(&self, events: &[Published]) {
        let mut messages = events.iter().filter(|one| matches!(one.event, Event::MessageCreated { .. })).peekable();
        if messages.peek().is_some() {
            let since_ms = now_ms().saturating_sub(FIGURE_MESSAGE_LATE_MS_MAX);
            let fresh = messages.filter(|one| one.at_ms >= since_ms).count();
            self.0.written.fetch_add(fresh as u64, Ordering::Relaxed);
        }
    }

    /// The figures of all data nodes over a time, which ends now at the latest.
    #[must_use]
    pub(crate) fn figures(&self, span: &Span, now_ms: u64) -> Figures {
        let step = series::step_for(span, now_ms);
        let past = step.begin(span.start)..span.end.min(now_ms);
        let known = self.0.known.lock();
        let of = |(member, history): (&Member, &History)| {
            let points = series::points(&history.between(step, &past), step);
            FigureSeries { member: u64::from(*member), points }
        };
        Figures { step_seconds: step.ms() / 1_000, series: known.iter().map(of).collect() }
    }

    /// What a member has measured in the last minutes; `None` when it is silent.
    #[must_use]
    pub(crate) fn latest(&self, member: Member, now_ms: u64) -> Option<FigurePoint> {
        let newest = self.0.known.lock().get(&member)?.newest(now_ms)?;
        (newest.at_ms + 5 * MINUTE_MS > now_ms).then(|| (&newest).into())
    }

    /// When this node's disk has no room left at the pace of the last weeks, in Unix milliseconds; `room_bytes` may still be written.
    #[must_use]
    pub(crate) fn full_ms(&self, room_bytes: u64, now_ms: u64) -> Option<u64> {
        let span = now_ms.saturating_sub(FORECAST_DAYS * DAY_MS)..now_ms;
        let hours = self.0.known.lock().get(&self.0.member)?.between(Step::Hour, &span);
        forecast::full_ms(&hours, room_bytes, now_ms)
    }

    /// Takes in what a member has measured. Blocks.
    fn take(&self, member: Member, (step, records): (Step, &[Record])) {
        let (changed, forgotten) = {
            let mut known = self.0.known.lock();
            let forgotten = self.one_too_many(&known, member);
            if let Some(forgotten) = forgotten {
                known.remove(&forgotten);
            }
            let history = known.entry(member).or_insert_with(|| History::new(&[], &[]));
            let changed = match step {
                Step::Minute => history.add_minutes(records),
                Step::Hour => history.add_hours(records),
            };
            (changed, forgotten)
        };
        let mut files = self.0.files.lock();
        if let Some(forgotten) = forgotten {
            files.remove(forgotten);
        }
        files.write(member, &changed);
    }

    /// Who makes room for a new member: whoever was heard of longest ago.
    fn one_too_many(&self, known: &BTreeMap<Member, History>, new: Member) -> Option<Member> {
        if known.contains_key(&new) || known.len() < self.0.members_max {
            return None;
        }
        let others = known.iter().filter(|(member, _)| **member != self.0.member);
        let heard = |history: &History| history.newest(u64::MAX).map_or(0, |newest| newest.at_ms);
        others.min_by_key(|(_, history)| heard(history)).map(|(member, _)| *member)
    }
}

#[cfg(test)]
mod tests;
