//! Alerts that exceed a webhook's rate limit, and groups of alerts that need several messages. Each webhook's texts are joined into
//! as few messages as possible, which are sent at the rate of its limit.
//!
//! - A post is answered only when its text is in a message. The queue is in memory, and nothing in it has been acknowledged.
//! - A queue holds at most [`limits::ALERT_QUEUE_BYTES_MAX`] bytes. It exists while its task runs, and that ends when it is empty.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use holdfast_base::clock::now_ms;
use holdfast_core::ids::UserId;
use holdfast_services::incoming_webhooks::Outcome;
use holdfast_services::limits::WEBHOOK_POSTS_PER_SECOND;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout_at};

use super::hooks::{Arrival, Refused, UNAVAILABLE, Webhook};
use crate::limits;

const FULL: Refused = (Outcome::TooMany, Some(limits::WEBHOOK_RETRY_SECONDS));
const SEPARATOR: &str = "\n\n";

static QUEUES: Mutex<BTreeMap<UserId, VecDeque<Entry>>> = Mutex::new(BTreeMap::new());

/// The texts of one post.
pub(super) struct Post {
    pub(super) texts: Vec<String>,
    /// Its sender repeats it after a refusal, so waiting is worth it only if other posts share its message.
    pub(super) is_repeated: bool,
}

struct Entry {
    arrival: Arrival,
    text: String,
    sent: oneshot::Sender<Result<(), Refused>>,
}

fn bytes_of(queue: &VecDeque<Entry>) -> usize {
    queue.iter().map(|entry| entry.text.len()).sum()
}

/// Whether a webhook's queue has room for another message.
pub(super) fn has_room(webhook: UserId) -> bool {
    QUEUES.lock().get(&webhook).map_or(0, bytes_of) + limits::MESSAGE_BYTES_MAX <= limits::ALERT_QUEUE_BYTES_MAX
}

/// Queues all texts of a post or none, and waits until they are sent.
pub(super) async fn send(arrival: &Arrival, webhook: Webhook, post: Post) -> Result<(), Refused> {
    let mut answers = Vec::new();
    {
        let mut queues = QUEUES.lock();
        let waiting = queues.get(&webhook.id).map(bytes_of);
        if waiting.unwrap_or(0) + post.texts.iter().map(String::len).sum::<usize>() > limits::ALERT_QUEUE_BYTES_MAX {
            return Err(FULL);
        }
        let queue = queues.entry(webhook.id).or_default();
        for text in post.texts {
            let (sent, answer) = oneshot::channel();
            queue.push_back(Entry { arrival: arrival.clone(), text, sent });
            answers.push(answer);
        }
        if waiting.is_none() {
            tokio::spawn(drain(webhook, post.is_repeated));
        }
    }
    let deadline = Instant::now() + Duration::from_secs(limits::ALERT_WAIT_SECONDS_MAX);
    for answer in answers {
        timeout_at(deadline, answer).await.map_err(|_| UNAVAILABLE)?.unwrap_or(Err(FULL))?;
    }
    Ok(())
}

/// Sends a webhook's queue until it is empty.
async fn drain(webhook: Webhook, is_first_repeated: bool) {
    if is_first_repeated {
        sleep(Duration::from_millis(limits::ALERT_GATHER_MS)).await;
        let mut queues = QUEUES.lock();
        if queues.get(&webhook.id).is_some_and(|queue| queue.len() == 1) {
            // Dropping the entry refuses it.
            queues.remove(&webhook.id);
            return;
        }
    }
    loop {
        sleep(Duration::from_secs(1) / WEBHOOK_POSTS_PER_SECOND).await;
        let Some(message) = next_message(webhook.id) else { return };
        message.arrival.app.sends.charge_post(webhook.id, now_ms());
        let said = message.arrival.say_at_active_node(webhook, message.text).await;
        // Another limit or a failover: the texts wait for the next turn, as long as their senders do.
        if said.is_err_and(|(outcome, _)| outcome == FULL.0 || outcome == UNAVAILABLE.0) {
            continue;
        }
        let mut queues = QUEUES.lock();
        let Some(queue) = queues.get_mut(&webhook.id) else { return };
        for entry in queue.drain(..message.entries) {
            // Fails only if the sender has hung up.
            let _ = entry.sent.send(said);
        }
        if queue.is_empty() {
            queues.remove(&webhook.id);
            return;
        }
    }
}

/// The first entries of a queue as one message.
struct Message {
    arrival: Arrival,
    text: String,
    entries: usize,
}

/// The next message of a queue, without the texts of senders that have hung up. `None`: the queue was empty and is removed.
fn next_message(webhook: UserId) -> Option<Message> {
    let mut queues = QUEUES.lock();
    let queue = queues.get_mut(&webhook)?;
    queue.retain(|entry| !entry.sent.is_closed());
    let Some(first) = queue.front() else {
        queues.remove(&webhook);
        return None;
    };
    let mut message = Message { arrival: first.arrival.clone(), text: first.text.clone(), entries: 1 };
    for entry in queue.iter().skip(1) {
        if message.text.len() + SEPARATOR.len() + entry.text.len() > limits::MESSAGE_BYTES_MAX {
            break;
        }
        message.text.extend([SEPARATOR, &entry.text]);
        message.entries += 1;
    }
    Some(message)
}
