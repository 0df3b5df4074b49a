//! The `notifications` request. It saves a page that has reconnected a second connection for `GET /notifications`, and
//! mostly the reading of all its conversations too.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use holdfast_core::ids::UserId;
use holdfast_core::view::{View, ViewError};
use holdfast_store::node::ProposeError;

use super::hub::Hub;
use super::protocol;
use super::session::{Session, SessionContext};
use crate::actions::ApiError;
use crate::auth::shares::{Pool, long_read};

/// Lists what waits for a user. The notifications provide it, since they depend on the hub.
pub(crate) type List = fn(&dyn View, &Hub, UserId) -> Result<serde_json::Value, ViewError>;

/// Lists what waits for the session's user, and answers through its queue. Its other requests go on meanwhile.
pub(super) fn request(
    context: &SessionContext,
    session: &Arc<Session>,
    (id, pos): (&str, Option<u64>),
) -> Result<(), ApiError> {
    if !session.notified {
        let detail = "`notifications` needs a connection that was opened with ?notifications=true";
        return Err(ApiError::invalid_body(detail.to_owned()));
    }
    if pos.is_some_and(|pos| !context.hub.may_have_notified(session, pos)) {
        // The connection's own task asks, so nobody needs to be woken.
        drop(session.outbox.push(protocol::ok(id, serde_json::json!({"unchanged": true}))));
        return Ok(());
    }
    let list = context.hub.list_notifications.get().copied();
    let Some(list) = list.filter(|_| !session.is_listing.swap(true, Ordering::Relaxed)) else {
        return Err(ApiError::from(&ProposeError::Busy));
    };
    let (node, hub, session, id) = (context.node.clone(), context.hub.clone(), Arc::clone(session), id.to_owned());
    tokio::spawn(async move {
        let reading = Arc::clone(&session.share).enter(Pool::Reads).await;
        let turn = Arc::clone(&session.share).enter_long_read().await;
        let (user, answer_id) = (session.user, id.clone());
        let list = move || list(node.projection(), &hub, user).map(|list| protocol::ok(&answer_id, list));
        let listed = long_read(Some(turn), list).await.map_err(ApiError::internal).and_then(|listed| Ok(listed?));
        let frame: Bytes = listed.unwrap_or_else(|error| protocol::error(Some(&id), &error));
        session.is_listing.store(false, Ordering::Relaxed);
        if let Some(waker) = session.outbox.push(reading.until_written(frame)) {
            waker.wake();
        }
    });
    Ok(())
}
