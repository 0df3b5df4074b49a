//! The leader's work for the change feed: it pushes events to the broker, and removes old ones. The position is logged once a second, so a
//! failover pushes some events twice and loses none.

pub(crate) mod cloud_events;

use std::time::{Duration, Instant};

use bytes::Bytes;
use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_brokers::{Client, Purpose};
use holdfast_core::broker::Broker;
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::feed::row::{Action, Feed, Push};
use holdfast_core::feed::{self, read};
use holdfast_core::view::{View, ViewError};
use tokio::time::sleep;

use crate::AdminState;
use crate::limits::{FEED_BURST_PAUSE, FEED_BURST_PER_SECOND, FEED_PAGE_EVENTS_MAX, FEED_POLL, FEED_TRIM_EVERY};

const SECOND: Duration = Duration::from_secs(1);

/// Runs until it is dropped.
pub async fn keep(app: &AdminState) {
    // What the log does not take now is tried again.
    let pushing = async {
        loop {
            sleep(SECOND).await;
            drop(push(app).await);
        }
    };
    let trimming = async {
        loop {
            sleep(FEED_TRIM_EVERY).await;
            drop(trim(app).await);
        }
    };
    tokio::join!(pushing, trimming);
}

/// The age of the oldest event that the broker has not acknowledged; 0 without a broker.
pub(crate) fn lag_seconds(view: &dyn View) -> Result<u64, ViewError> {
    let feed = feed::state(view)?;
    let oldest_ms = if broker(&feed).is_some() { read::oldest_ms(view, feed.push.cursor)? } else { None };
    Ok(oldest_ms.map_or(0, |ms| now_ms().saturating_sub(ms) / 1_000))
}

fn broker(feed: &Feed) -> Option<&Broker> {
    feed.settings.broker.as_ref().filter(|_| feed.settings.on)
}

async fn propose(app: &AdminState, action: Action) -> Result<(), ApiError> {
    let envelope = Envelope { actor: Some(Actor::system()), command: Some(action.into()) };
    Ok(app.node.propose(&envelope).await?.outcome.map(drop)?)
}

async fn trim(app: &AdminState) -> Result<(), ApiError> {
    let (mut first, now_ms) = (0, now_ms());
    while app.node.leads()
        && let Some(range) = app.look(move |app| Ok(feed::expired(app.node.projection(), first, now_ms)?)).await?
    {
        propose(app, Action::Trim(range)).await?;
        first = range.last + 1;
    }
    Ok(())
}

async fn note(app: &AdminState, progress: &Push) -> Result<(), ApiError> {
    let logged = &feed::state(app.node.projection())?.push;
    if logged.version != progress.version || logged == progress {
        return Ok(());
    }
    if logged.error != progress.error && !progress.error.is_empty() {
        tracing::warn!(cause = progress.error, "the change feed cannot be pushed to its broker");
    }
    propose(app, Action::NotePush(progress.clone())).await
}

async fn push(app: &AdminState) -> Result<(), ApiError> {
    let feed = feed::state(app.node.projection())?;
    let Some(broker) = broker(&feed).filter(|_| app.node.leads()) else { return Ok(()) };
    let mut progress = feed.push.clone();
    if let Err(error) = Box::pin(push_to(app, broker, &feed.settings.stream, &mut progress)).await {
        progress.error = error.detail;
    }
    note(app, &progress).await
}

/// Pushes until the settings or the leader change.
async fn push_to(
    app: &AdminState,
    broker: &Broker,
    stream: &str,
    progress: &mut Push,
) -> Result<(), holdfast_brokers::Problem> {
    let client = Client::connect(broker).await?;
    let (stream, version, mut noted) = (client.open(stream, Purpose::Feed).await?, progress.version, Instant::now());
    let mut measured = (noted, app.node.applied_index());
    loop {
        let cursor = progress.cursor;
        let Ok(batch) = app.look(move |app| cloud_events::after(app, cursor)).await else {
            return Ok(());
        };
        // After the read, so that the former broker gets nothing that only the new settings allow.
        if !app.node.leads() || !feed::state(app.node.projection()).is_ok_and(|feed| feed.settings.version == version) {
            return Ok(());
        }
        let (events, mut acknowledged) = (Vec::from_iter(batch.events.into_iter().map(Bytes::from)), 0);
        let count = events.len();
        // After a refusal the broker may still be full, by a limit that its client cannot see.
        for part in events.chunks(if progress.error.is_empty() { count.max(1) } else { 1 }) {
            let appended = stream.append_counting(part, &mut acknowledged).await;
            progress.cursor = batch.cursors[..acknowledged].last().copied().unwrap_or(cursor);
            appended?;
        }
        *progress = Push { version, cursor: batch.cursor, error: String::new() };
        if noted.elapsed() > SECOND {
            drop(note(app, progress).await);
            noted = Instant::now();
        }
        let (since, applied) = std::mem::replace(&mut measured, (Instant::now(), app.node.applied_index()));
        if measured.1.saturating_sub(applied) as f64 > FEED_BURST_PER_SECOND * since.elapsed().as_secs_f64() {
            sleep(FEED_BURST_PAUSE).await;
        } else if count < FEED_PAGE_EVENTS_MAX {
            sleep(FEED_POLL).await;
        }
    }
}
