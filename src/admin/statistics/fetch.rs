//! What the other data nodes have measured: asked for once a minute, in the words in which people ask. After a cut, all that is missing.

use std::time::Duration;

use holdfast_base::clock::now_ms;
use holdfast_core::failover::Member;
use holdfast_replication::{Group, Question};

use super::FigureKeeper;
use super::history::Span;
use super::record::Record;
use super::ring::{HOUR_MS, MINUTE_MS, Step};
use super::series::Figures;

impl FigureKeeper {
    pub(super) async fn fetch(&self, group: &Group) {
        let mut minute = tokio::time::interval(Duration::from_millis(MINUTE_MS));
        minute.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            minute.tick().await;
            for other in group.peers() {
                if let Err(why) = self.fetch_from(group, other).await {
                    // The status tells of a node that is away; what is missing is asked for when it is back.
                    tracing::debug!(other, why, "the figures of another node are not known");
                }
            }
        }
    }

    async fn fetch_from(&self, group: &Group, other: Member) -> Result<(), String> {
        for span in self.missing(other, now_ms()) {
            let path = format!("/api/v1/admin/figures?from_ms={}&to_ms={}", span.start, span.end);
            let answer = group.ask(other, Question::of_node(path)).await.map_err(|error| format!("{error:?}"))?;
            if answer.status != 200 {
                return Err(format!("it answers with status {}", answer.status));
            }
            let keeper = self.clone();
            let taken = tokio::task::spawn_blocking(move || {
                let figures = serde_json::from_slice::<Figures>(&answer.body).map_err(|error| error.to_string())?;
                keeper.take_over(other, (&figures, &span));
                Ok::<(), String>(())
            });
            taken.await.map_err(|error| error.to_string())??;
        }
        Ok(())
    }

    /// The times of which the other node is to be asked.
    pub(super) fn missing(&self, other: Member, now_ms: u64) -> Vec<Span> {
        let known = self.0.known.lock();
        let mut spans = match known.get(&other) {
            Some(history) => history.missing(now_ms),
            None => super::History::new(&[], &[]).missing(now_ms),
        };
        spans.retain(|span| span.start < span.end);
        spans
    }

    /// Takes in what the other node says of itself. What it says of this one is known better here. Blocks.
    pub(super) fn take_over(&self, other: Member, (figures, span): (&Figures, &Span)) {
        let step = if figures.step_seconds * 1_000 == Step::Minute.ms() { Step::Minute } else { Step::Hour };
        let minutes = (step.ms() / MINUTE_MS) as u32;
        // The hour in which the time ends goes on, and follows from its minutes.
        let is_whole = |record: &Record| step == Step::Minute || record.at_ms.saturating_add(HOUR_MS) <= span.end;
        let own = figures.series.iter().filter(|series| series.member == u64::from(other));
        let records = own.flat_map(|series| &series.points).filter_map(|point| point.to_record(minutes));
        let records: Vec<Record> = records.filter(is_whole).take(step.kept()).collect();
        if !records.is_empty() {
            self.take(other, (step, &records));
        }
    }
}
