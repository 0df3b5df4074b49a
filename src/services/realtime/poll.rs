//! Events by long poll. Each poll is a short session of the hub, so it gets exactly what a WebSocket would.

use std::collections::VecDeque;
use std::net::IpAddr;
use std::sync::Arc;
use std::task::{Poll, Waker};
use std::time::Duration;

use bytes::Bytes;
use holdfast_store::node::ProposeError;

use super::events::texts;
use super::history::{Cursor, Verdict};
use super::session::{Session, open};
use super::{Arrival, CloseReason, Hub, SessionContext};
use crate::actions::ApiError;
use crate::auth::Identity;

/// The result of a poll.
pub struct Polled {
    /// The JSON of each event.
    pub events: Vec<Bytes>,
    /// Where the next poll begins.
    pub pos: u64,
    /// No event since the position of the request is missing.
    pub resumed: bool,
    /// The position of the request may be from a history that was replaced.
    pub replaced: bool,
}

/// Leaves the hub also if the client hangs up.
struct Joined<'a>(&'a Hub, Option<&'a Arc<Session>>);

impl Joined<'_> {
    fn leave(&mut self) -> u64 {
        self.1.take().map_or(0, |session| self.0.leave(session))
    }
}

impl Drop for Joined<'_> {
    fn drop(&mut self) {
        self.leave();
    }
}

/// Empties the session's queue into `found`. Returns why it was closed, if it was.
fn drain(session: &Session, found: &mut Vec<Bytes>, waker: &Waker) -> Option<CloseReason> {
    loop {
        let mut frames = VecDeque::new();
        let closed = session.outbox.take(&mut frames, waker);
        if frames.is_empty() {
            return closed;
        }
        // Changes of presence between two polls are lost, which makes the others useless.
        found.extend(frames.into_iter().flat_map(texts).filter(|text| !text.starts_with(br#"{"event":"presence""#)));
    }
}

/// Waits for the events after `since`.
pub async fn poll(
    context: &SessionContext,
    (identity, address): (&Identity, IpAddr),
    since: Option<Cursor>,
    wait: Duration,
) -> Result<Polled, ApiError> {
    let not_active = || ApiError::from(&ProposeError::NotActive);
    // In a cluster the position may come from a node that is ahead.
    let verdict =
        since.map(|cursor| context.hub.histories(&context.node).check(cursor, context.hub.pos())).transpose()?;
    if matches!(verdict, None | Some(Verdict::Replaced)) {
        context.node.barrier().await.map_err(|_| not_active())?;
    }
    let arrival = Arrival::plain(address);
    let session = open(context, identity, &arrival, ("", since)).await?;
    let (mut joined, mut events) = (Joined(&context.hub, Some(&session)), Vec::new());
    if !context.node.serves() {
        return Err(not_active());
    }
    drain(&session, &mut events, Waker::noop());
    let hello = events.drain(..events.len().min(1)).next().unwrap_or_default();
    let hello: serde_json::Value = serde_json::from_slice(&hello).unwrap_or_default();
    let (resumed, replaced) = (hello["ok"]["resumed"] == true, hello["ok"]["replaced"] == true);
    let arrived = std::future::poll_fn(|cx| {
        let is_closed = drain(&session, &mut events, cx.waker()).is_some();
        if is_closed || !resumed || !events.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    });
    // A timeout is an answer without events.
    let _ = tokio::time::timeout(wait, arrived).await;
    let pos = joined.leave();
    match (drain(&session, &mut events, Waker::noop()), since.filter(|_| resumed)) {
        (None, Some(_)) => Ok(Polled { events, pos, resumed, replaced }),
        // A closed queue may have dropped events. The next poll begins where this one did.
        (None | Some(CloseReason::Resync), since) => {
            Ok(Polled { events: Vec::new(), pos: since.map_or(pos, |cursor| cursor.pos), resumed, replaced })
        }
        (Some(CloseReason::Unauthenticated), _) => Err(ApiError::unauthenticated()),
        (Some(_), _) => Err(not_active()),
    }
}
