//! Delivers events to outgoing webhooks: the active node does, each webhook in a task of its own, so that none waits for another.
//!
//! - A webhook's events go out in their order: the next one waits until this one was taken.
//! - How far each has come is noted once a second, for all together. What a crash or a failover takes of that is delivered again, under the
//!   same `webhook-id`.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::App;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::tasks::reap;
use holdfast_core::chat::hearing::{self, At};
use holdfast_core::chat::outgoing;
use holdfast_core::chat::sponsors;
use holdfast_core::command::{Actor, Command, DeliveryNote, Envelope, NoteDeliveries};
use holdfast_core::ids::ChannelId;
use holdfast_core::ids::WebhookId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, AddressRules};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_services::outgoing_webhooks::{Line, Post, Signed, Trouble, event};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, sleep};

use crate::limits;

/// Looks for events in each of them, and once a second at the webhooks themselves.
const LOOKS_A_SECOND: u64 = 1_000 / limits::OUTGOING_LOOK_MS;
/// The status of a receiver that wants no more, for ever.
const GONE: u16 = 410;

/// How far a webhook has come, by whoever delivers it.
#[derive(Default)]
struct Progress {
    delivery: rows::Delivery,
    /// Something was posted since the last note.
    posted: bool,
    gives_up: bool,
    noted_ms: u64,
    noted: At,
}

/// A webhook that is delivered, as long as this is held.
struct Working {
    row: Arc<rows::Outgoing>,
    rules: Arc<AddressRules>,
    turn: u32,
    progress: Arc<Mutex<Progress>>,
    /// Dropping it ends the worker.
    task: JoinSet<()>,
}

/// Delivers what there is, as long as this node is the active one.
pub(super) async fn keep(app: App) {
    let mut look = interval(Duration::from_millis(limits::OUTGOING_LOOK_MS));
    look.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let (news, _) = watch::channel((0, 0));
    let mut working = HashMap::<u64, Working>::new();
    for count in 0_u64.. {
        look.tick().await;
        if !app.node.leads() {
            working.clear();
            continue;
        }
        // A state that cannot be read stops the node by itself.
        if count.is_multiple_of(LOOKS_A_SECOND) {
            note(&app, &working).await;
            working.values_mut().for_each(|one| reap(&mut one.task));
            if follow(&app, &news, &mut working).is_err() {
                return;
            }
        }
        if !working.is_empty() {
            let Ok(newest) = hearing::newest(app.node.projection()) else { return };
            news.send_if_modified(|at| newest.is_some_and(|newest| std::mem::replace(at, newest) != newest));
        }
    }
}

/// Begins with webhooks that are new or were changed, and ends those that are not wanted any more.
fn follow(app: &App, news: &watch::Sender<At>, working: &mut HashMap<u64, Working>) -> Result<(), ViewError> {
    let view = app.node.projection();
    let (all, rules) = (outgoing::all(view)?, outgoing::rules(view)?);
    working.retain(|id, _| all.iter().any(|row| row.id == *id && !row.off));
    for row in all.into_iter().filter(|row| !row.off) {
        let delivery = view.row::<rows::Delivery>(Key::Delivery(WebhookId(row.id)))?.unwrap_or_default();
        let same = |old: &Working| old.row == row && old.turn == delivery.turn && old.rules == rules;
        if working.get(&row.id).is_some_and(same) {
            continue;
        }
        let noted = (delivery.index, delivery.place);
        let turn = delivery.turn;
        let progress = Progress { delivery: (*delivery).clone(), noted, noted_ms: now_ms(), ..Progress::default() };
        let progress = Arc::new(Mutex::new(progress));
        let worker = Worker {
            app: app.clone(),
            row: Arc::clone(&row),
            rules: Arc::clone(&rules),
            progress: Arc::clone(&progress),
            news: news.subscribe(),
        };
        let task = JoinSet::from_iter([worker.run()]);
        working.insert(row.id, Working { row, rules: Arc::clone(&rules), turn, progress, task });
    }
    Ok(())
}

/// Notes how far the webhooks have come, and forgets what is old and delivered.
async fn note(app: &App, working: &HashMap<u64, Working>) {
    let now = now_ms();
    let notes: Vec<DeliveryNote> = working.iter().filter_map(|(id, one)| one.progress.lock().note(*id, now)).collect();
    let Ok(forget_below) = forgettable(app, now) else { return };
    if notes.is_empty() && forget_below == 0 {
        return;
    }
    let command = Command::NoteDeliveries(NoteDeliveries { notes: notes.clone(), forget_below });
    let noted = app.node.propose(&Envelope { actor: Some(Actor::system()), command: Some(command) }).await;
    if noted.is_err() {
        // Busy, or not active any more: it is noted again.
        for note in notes {
            working.get(&note.webhook).iter().for_each(|one| one.progress.lock().posted = true);
        }
    }
}

/// Before which record nobody needs events any more; 0: all are needed.
fn forgettable(app: &App, now: u64) -> Result<u64, ViewError> {
    let view = app.node.projection();
    let oldest = hearing::after(view, (0, 0), 1)?;
    let old_ms = now.saturating_sub(limits::HEARD_KEPT_MS);
    if oldest.first().is_none_or(|(_, heard)| heard.at_ms >= old_ms) {
        return Ok(0);
    }
    let mut below = hearing::before(view, old_ms)? + 1;
    for row in outgoing::all(view)?.into_iter().filter(|row| !row.off) {
        let delivery = view.row::<rows::Delivery>(Key::Delivery(WebhookId(row.id)))?;
        below = below.min(delivery.map_or(0, |delivery| delivery.index));
    }
    Ok(below)
}

impl Progress {
    /// What is to be noted now, if anything.
    fn note(&mut self, webhook: u64, now: u64) -> Option<DeliveryNote> {
        let at = (self.delivery.index, self.delivery.place);
        let passed = at != self.noted && now >= self.noted_ms + limits::OUTGOING_PASSED_MS;
        if !self.posted && !passed {
            return None;
        }
        (self.posted, self.noted, self.noted_ms) = (false, at, now);
        Some(DeliveryNote { webhook, delivery: Some(self.delivery.clone()), gives_up: self.gives_up })
    }

    fn at(&self) -> At {
        (self.delivery.index, self.delivery.place)
    }

    fn pass(&mut self, at: At) {
        (self.delivery.index, self.delivery.place) = at;
    }

    /// Notes what was answered, and says since when nothing was taken; `None`: it was.
    fn answered(&mut self, answer: String, (taken, now): (bool, u64)) -> Option<u64> {
        let since = match self.delivery.failing_since_ms {
            _ if taken => 0,
            0 => now,
            since => since,
        };
        self.posted = true;
        self.delivery = rows::Delivery { answer, answered_ms: now, failing_since_ms: since, ..self.delivery.clone() };
        (since > 0).then_some(since)
    }
}

/// Delivers one webhook.
struct Worker {
    app: App,
    row: Arc<rows::Outgoing>,
    rules: Arc<AddressRules>,
    progress: Arc<Mutex<Progress>>,
    news: watch::Receiver<At>,
}

impl Worker {
    async fn run(mut self) {
        let spec = self.row.spec.clone().unwrap_or_default();
        let line = Line::new(&spec.url, &self.rules);
        loop {
            self.news.mark_unchanged();
            let view = self.app.node.projection();
            let from = self.progress.lock().at();
            let Ok(found) = hearing::after(view, from, limits::HEARD_READ_AT_ONCE) else { return };
            if found.is_empty() && self.news.changed().await.is_err() {
                return;
            }
            for (at, heard) in found {
                if !self.deliver(&line, &spec, (at, &heard)).await {
                    return;
                }
                self.progress.lock().pass(at);
            }
        }
    }

    /// What is to be posted of an event now, if anything.
    fn post_of(&self, spec: &rows::OutgoingSpec, (at, heard): (At, &rows::Heard)) -> Result<Option<Post>, ViewError> {
        let view = self.app.node.projection();
        if !sponsors::may_deliver(view, &self.row, ChannelId(heard.channel))? {
            return Ok(None);
        }
        event(view, (WebhookId(self.row.id), spec), (at, heard))
    }

    /// Posts an event until it is taken. False: nobody takes anything there any more.
    async fn deliver(
        &self,
        line: &Result<Line, Trouble>,
        spec: &rows::OutgoingSpec,
        heard: (At, &rows::Heard),
    ) -> bool {
        let secret = self.row.secret.clone().unwrap_or_default();
        let mut pause_ms = limits::OUTGOING_PAUSE_MS;
        loop {
            // For each attempt: the message may be deleted by now, or the webhook's sponsor may have lost access.
            let post = match self.post_of(spec, heard) {
                Ok(Some(post)) => post,
                Ok(None) => return true,
                Err(_) => return false,
            };
            let answer = match line {
                Ok(line) => {
                    let signed = Signed::new(&secret, (&post.id, now_ms() / 1_000), &post.body);
                    line.post(&signed, &post.body, limits::OUTGOING_ANSWER_SECONDS).await
                }
                Err(trouble) => Err(*trouble),
            };
            let now = now_ms();
            let (text, wait, gone) = match &answer {
                Ok(answer) => (answer.status.to_string(), answer.retry_after, answer.status == GONE),
                Err(trouble) => (trouble.code().to_owned(), None, false),
            };
            let taken = answer.is_ok_and(|answer| (200..300).contains(&answer.status));
            let Some(since) = self.progress.lock().answered(text, (taken, now)) else { return true };
            if gone || now.saturating_sub(since) > limits::OUTGOING_GIVES_UP_MS {
                let name = self.row.spec.as_ref().map(|spec| spec.name.as_str()).unwrap_or_default();
                tracing::warn!(name, "outgoing webhook disabled after repeated delivery failures");
                self.progress.lock().gives_up = true;
                return false;
            }
            sleep(retry_delay(pause_ms, wait)).await;
            pause_ms = pause_ms.saturating_mul(2);
        }
    }
}

/// The pause before the next attempt: the back-off, or the receiver's `Retry-After` if that is longer.
fn retry_delay(backoff_ms: u64, retry_after_seconds: Option<u64>) -> Duration {
    let asked = Duration::from_secs(retry_after_seconds.unwrap_or(0).min(limits::OUTGOING_RETRY_AFTER_SECONDS_MAX));
    Duration::from_millis(backoff_ms.min(limits::OUTGOING_PAUSE_MS_MAX)).max(asked)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_extends_the_longest_backoff() {
        let delays = [(2_000, None), (8_000, Some(1)), (u64::MAX, None), (1_000, Some(3_600)), (1_000, Some(u64::MAX))];
        assert_eq!(
            delays.map(|(backoff_ms, asked)| retry_delay(backoff_ms, asked).as_secs()),
            [2, 8, 300, 3_600, 86_400]
        );
    }
}
