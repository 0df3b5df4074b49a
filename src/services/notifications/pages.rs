//! Notifications for open pages: the list of what waits, and an event for each new one. Like phones, pages are sent what the state says
//! when it leaves; a page that missed events fetches the list again.

use std::cmp::Reverse;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::tasks::forward_panic;
use holdfast_core::chat::buttons::MessageActions;
use holdfast_core::chat::extras;
use holdfast_core::chat::readers::{changes, row::Newcomer};
use holdfast_core::event::Root;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::indexes::threads::Selection;
use holdfast_core::keys::Key;
use holdfast_core::limits::CALL_RING_MS;
use holdfast_core::retention::scan;
use holdfast_core::view::{View, ViewError};
use holdfast_core::voice_calls::{self, OngoingCall};
use holdfast_store::node::Node;
use serde::Serialize;
use utoipa::ToSchema;

use super::phones::Phones;
use super::rule::{Facts, Stream, Subscription};
use super::waiting::{Note, Source, Sources, is_in_quiet_hours};
use crate::limits::{NOTICE_AGE_MS_MAX, NOTIFICATION_CHARS_MAX, NOTIFICATIONS_LISTED_MAX};
use crate::realtime::{Change, Hub, Notification, Reason};

pub(super) fn id(note: &Note) -> u64 {
    if let Source::Plan(id) = note.source { id } else { note.row.id }
}

fn shown(view: &dyn View, note: &Note) -> Result<Notification, ViewError> {
    let files = if note.row.body.is_empty() { note.files(view)? } else { Default::default() };
    Ok(Notification {
        id: id(note).to_string(),
        reason: note.reason,
        channel_id: note.stream.id,
        seq: note.seq,
        root: note.stream.root.map(|seq| Root { channel_id: note.stream.channel_id(), seq }),
        copy_seq: note.copy_seq,
        sender_id: UserId(note.row.sender),
        body: note.row.body.chars().take(NOTIFICATION_CHARS_MAX).collect(),
        file: files.files.first().map(|file| file.name.clone()),
        at_ms: note.arrived_ms(),
    })
}

/// The notification of a user's addition to a private channel, while it waits.
pub(super) fn addition(view: &dyn View, user: UserId, id: ChannelId) -> Result<Option<Notification>, ViewError> {
    let row = changes::unseen_addition(view, user, id)?.filter(|row| row.at_ms + NOTICE_AGE_MS_MAX > now_ms());
    Ok(row.map(|row| Notification {
        id: id.to_string(),
        reason: Reason::Added,
        channel_id: id,
        seq: 0,
        root: None,
        copy_seq: None,
        sender_id: UserId(row.actor),
        body: String::new(),
        file: None,
        at_ms: row.at_ms,
    }))
}

/// What waits for a user.
#[derive(Serialize, ToSchema)]
pub struct Notifications {
    /// The newest first, up to 500. Beyond that, ordinary messages of channels and direct conversations are left out first.
    items: Vec<Notification>,
    /// The user's quiet hours are in effect: show no pop-up and play no sound.
    quiet: bool,
}

/// The notes that wait, the newest first.
pub(super) fn listed(view: &dyn View, sources: &Sources) -> Result<Vec<Note>, ViewError> {
    let mut notes = sources.waiting(view, 0)?;
    notes.sort_by_key(|note| (matches!(note.reason, Reason::Direct | Reason::Channel), Reverse(note.mark())));
    notes.truncate(NOTIFICATIONS_LISTED_MAX);
    notes.sort_by_key(|note| Reverse(note.mark()));
    Ok(notes)
}

/// The channels for which an [`addition`] may wait.
pub(super) fn newcomer_channels(view: &dyn View, user: UserId) -> Result<Vec<ChannelId>, ViewError> {
    scan::by_id::<Newcomer>(view, |id| Key::Newcomer(user, ChannelId(id)))
        .map(|found| Ok(ChannelId(found?.0)))
        .collect()
}

/// Lists what waits for a user.
///
/// # Errors
/// A failing state.
pub fn list(view: &dyn View, hub: &Hub, user: UserId) -> Result<Notifications, ViewError> {
    let now_ms = now_ms();
    let notes = listed(view, &Sources::of(view, hub, (user, Selection::Unread), now_ms)?)?;
    let mut items: Vec<_> = notes.iter().map(|note| shown(view, note)).collect::<Result<_, _>>()?;
    for channel in newcomer_channels(view, user)? {
        if let Some(item) = addition(view, user, channel)?.filter(|_| items.len() < NOTIFICATIONS_LISTED_MAX) {
            items.insert(items.partition_point(|other| other.at_ms > item.at_ms), item);
        }
    }
    Ok(Notifications { items, quiet: is_in_quiet_hours(view, user, now_ms)? })
}

/// Sends notification events until the task is dropped.
pub async fn dispatch(node: Node, hub: Hub) {
    hub.list_notifications.get_or_init(|| |view, hub, user| Ok(serde_json::json!(list(view, hub, user)?)));
    loop {
        let changes = hub.next_changes().await;
        let (node, hub) = (node.clone(), hub.clone());
        let work = move || {
            hub.narrow_online_mentions(node.projection())?;
            changes.into_iter().try_for_each(|change| announce(node.projection(), &hub, change))
        };
        // A state that cannot be read stops the node by itself.
        drop(forward_panic(tokio::task::spawn_blocking(work).await));
    }
}

fn announce(view: &dyn View, hub: &Hub, change: Change) -> Result<(), ViewError> {
    let send = |user: UserId, note: Option<Note>| -> Result<(), ViewError> {
        if let Some(note) = note.filter(|note| note.waits) {
            hub.notify(user, shown(view, &note)?, is_in_quiet_hours(view, user, now_ms())?);
        }
        Ok(())
    };
    match change {
        Change::Plan { user, id, at_ms } => send(user, Note::find(view, hub, user, (Source::Plan(id), at_ms))?),
        Change::Followed { user, id, seq } => send(
            user,
            Note::find(view, hub, user, (Source::Stream(id), seq))?.filter(|note| note.reason == Reason::Keyword),
        ),
        Change::Pressed { id, seq, only } => {
            let actions = extras::of_message(view, (id, seq))?.and_then(|row| MessageActions::from_data(&row.data));
            let named = actions.and_then(|actions| actions.user_ids).unwrap_or_default();
            named.into_iter().filter(|user| only.is_none_or(|only| only == *user)).try_for_each(|user| {
                send(
                    user,
                    Note::find(view, hub, user, (Source::Stream(id), seq))?.filter(|note| note.reason == Reason::Press),
                )
            })
        }
        Change::Added { user, id } => {
            if let Some(item) = addition(view, user, id)? {
                hub.notify(user, item, is_in_quiet_hours(view, user, now_ms())?);
            }
            Ok(())
        }
        Change::Message { id, seq } => {
            let Some((stream, message)) = Stream::find(view, id)?.zip(Facts::of(view, hub, id, seq)?) else {
                return Ok(());
            };
            for user in hub.notified_members(stream.channel_id()) {
                if let Some(own) = Subscription::of(view, user, &stream)? {
                    send(user, Note::of_message(view, &own, &message)?)?;
                }
            }
            Ok(())
        }
    }
}

/// A call that rings for a user.
pub struct Ringing {
    /// Of the call's message.
    pub(super) seq: u64,
    /// How much longer, in milliseconds.
    pub left_ms: u64,
    /// If a participant has rung the user: who, and when.
    pub again: Option<(UserId, u64)>,
}

/// Whether a call rings for a member of its conversation now. It does if its message would notify with a sound, even if that is read.
///
/// # Errors
/// A failing state.
pub fn ring(view: &dyn View, hub: &Hub, user: UserId, ongoing: &OngoingCall) -> Result<Option<Ringing>, ViewError> {
    let (call, now_ms) = (ongoing.describe(view)?, now_ms());
    // Another site's clock may be ahead.
    let arrived_ms = Some(ongoing.message(view)?.received_ms).filter(|ms| *ms > 0).unwrap_or(call.started_ms);
    let again = ongoing.meeting.ring_of(user, now_ms).map(|ring| (UserId(ring.by), ring.at_ms));
    let left_ms = CALL_RING_MS.saturating_sub(now_ms.saturating_sub(again.map_or(arrived_ms, |(_, at_ms)| at_ms)));
    let rings = left_ms > 0
        && (again.is_some() || !call.joined.contains(&user) && !call.declined.contains(&user))
        && (call.site.is_some() || voice_calls::admit(view, user, call.channel_id, call.id).is_ok())
        && Note::find(view, hub, user, (Source::Stream(call.channel_id), call.seq))?.is_some()
        && !is_in_quiet_hours(view, user, now_ms)?;
    Ok(rings.then_some(Ringing { seq: call.seq, left_ms, again }))
}

/// Whether no page, phone or companion of a user would ring now. Presence does not cross every site link, so with sites only quiet hours count.
///
/// # Errors
/// A failing state.
pub fn is_away(view: &dyn View, (hub, phones): (&Hub, &Phones), user: UserId) -> Result<bool, ViewError> {
    Ok(!hub.is_online(user) && phones.connected(user).is_empty() && holdfast_core::sites::own(view)?.is_none()
        || is_in_quiet_hours(view, user, now_ms())?)
}
