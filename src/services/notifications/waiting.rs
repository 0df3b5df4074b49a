//! Finds what waits for a user: the messages that [the rule](super::rule) picks, due reminders and scheduled messages that were refused.
//! Reads the state only.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_core::chat::{buttons, calls, links, marks, notices, planned, receipt_requests, sessions};
use holdfast_core::ids::{ChannelId, UserId, first_id_at};
use holdfast_core::indexes::{self, threads::Selection};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use jiff::tz::TimeZone;

use super::rule::{Facts, Stream, Subscription};
use crate::limits::{
    NOTICE_AGE_MS_MAX, NOTICE_PROVIDER_MS_MAX, NOTICE_THREADS_MAX, PAGE_CHUNK_ROWS, PHONE_NOTICES_MAX,
};
use crate::realtime::{Hub, Reason};

/// What a notification stands for. A phone shows one for each.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    /// A channel or a thread.
    Stream(ChannelId),
    /// A reminder or a scheduled message, by its id.
    Plan(u64),
}

impl std::fmt::Display for Source {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Stream(id) => write!(out, "c{id}"),
            Self::Plan(id) => write!(out, "p{id}"),
        }
    }
}

/// Something that notifies a user.
pub(super) struct Note {
    pub(super) source: Source,
    /// Orders the notes of a source: a message's `seq`, or the time of a plan, which grows when it is snoozed.
    pub(super) number: u64,
    pub(super) reason: Reason,
    pub(super) stream: Stream,
    /// 0 for a scheduled message.
    pub(super) seq: u64,
    /// Of a plan: the scheduled text, or the message of the reminder, without its text if the user cannot read it any more.
    pub(super) row: Arc<rows::Message>,
    /// Of a reply: the `seq` of its copy in the channel. Reading either is enough.
    pub(super) copy_seq: Option<u64>,
    /// The user has yet to read, confirm or dismiss it.
    pub(super) waits: bool,
}

impl Note {
    /// Finds one by its source and number, whether it waits or not.
    pub(super) fn find(
        view: &dyn View,
        hub: &Hub,
        user: UserId,
        (source, number): (Source, u64),
    ) -> Result<Option<Self>, ViewError> {
        match source {
            Source::Plan(id) => {
                let plan = view.row::<rows::Planned>(Key::Planned(user, id))?.filter(|plan| plan.at_ms == number);
                plan.map_or(Ok(None), |plan| Self::of_plan(view, user, id, &plan))
            }
            Source::Stream(id) => {
                let Some((own, message)) = subscription(view, user, id)?.zip(Facts::of(view, hub, id, number)?) else {
                    return Ok(None);
                };
                Self::of_message(view, &own, &message)
            }
        }
    }

    pub(super) fn of_message(view: &dyn View, own: &Subscription, message: &Facts) -> Result<Option<Self>, ViewError> {
        Ok(own.reason(view, message)?.map(|reason| Self {
            source: Source::Stream(own.stream.id),
            number: message.seq,
            reason,
            stream: own.stream.clone(),
            seq: message.seq,
            row: Arc::clone(&message.row),
            copy_seq: message.copy_seq,
            waits: message.row.deleted_ms == 0 && (reason.outlasts_reading() || own.has_not_read(message)),
        }))
    }

    /// The user asked for it, so muting a channel does not silence it.
    fn of_plan(view: &dyn View, user: UserId, id: u64, plan: &rows::Planned) -> Result<Option<Self>, ViewError> {
        let stream = if plan.due { Stream::find(view, ChannelId(plan.channel))? } else { None };
        let Some(stream) = stream else { return Ok(None) };
        let is_readable = plan.seq > 0 && view.get(&Key::Membership(user, stream.channel_id()))?.is_some();
        let message = if is_readable { view.row::<rows::Message>(Key::Message(stream.id, plan.seq))? } else { None };
        let own = || Arc::new(rows::Message { sender: user.0, body: plan.body.clone(), ..rows::Message::default() });
        Ok(Some(Self {
            source: Source::Plan(id),
            number: plan.at_ms,
            reason: if plan.seq > 0 { Reason::Reminder } else { Reason::Unsent },
            stream,
            seq: plan.seq,
            row: message.unwrap_or_else(own),
            copy_seq: None,
            waits: true,
        }))
    }

    /// What orders notes by their arrival: the message's id, except for one that came late or from another site.
    pub(super) fn mark(&self) -> u64 {
        match self.source {
            Source::Plan(id) => first_id_at(self.number) + id % 4_096,
            Source::Stream(_) if self.row.received_ms > 0 => first_id_at(self.row.received_ms) + self.seq % 4_096,
            Source::Stream(_) if self.row.late_ms == 0 => self.row.id,
            Source::Stream(_) => self.row.id.max(first_id_at(self.row.late_ms) + self.seq % 4_096),
        }
    }

    pub(super) fn arrived_ms(&self) -> u64 {
        match self.source {
            Source::Plan(_) => self.number,
            Source::Stream(_) if self.row.received_ms > 0 => self.row.received_ms,
            Source::Stream(_) => self.row.arrived_ms(),
        }
    }

    /// The files of its message, if the user may see them.
    pub(super) fn files(&self, view: &dyn View) -> Result<Arc<rows::Files>, ViewError> {
        let files = if self.row.id == 0 { None } else { view.row(Key::Files(self.stream.id, self.seq))? };
        Ok(files.unwrap_or_default())
    }
}

fn subscription(view: &dyn View, user: UserId, id: ChannelId) -> Result<Option<Subscription>, ViewError> {
    Stream::find(view, id)?.map_or(Ok(None), |stream| Subscription::of(view, user, &stream))
}

/// The streams that may notify a user, and the user's plans.
pub(super) struct Sources {
    hub: Hub,
    user: UserId,
    now_ms: u64,
    pub(super) subscriptions: Vec<Subscription>,
    /// The messages that request a confirmation or a press, by stream.
    requests: BTreeMap<ChannelId, Vec<u64>>,
}

impl Sources {
    /// [`Self::waiting`] needs only the unread threads, and [`Self::recent`] all.
    pub(super) fn of(
        view: &dyn View,
        hub: &Hub,
        (user, selection): (UserId, Selection),
        now_ms: u64,
    ) -> Result<Self, ViewError> {
        let (mut subscriptions, mut requests) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        let channels = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
        let mut threads = BTreeSet::new();
        for (key, membership) in view.rows::<rows::Membership>(channels, Direction::Up, usize::MAX)? {
            let Key::Membership(_, id) = key else { continue };
            let Some(stream) = Stream::find(view, id)? else { continue };
            subscriptions.push(Subscription::of_member(view, user, &membership, &stream)?);
            let beside = marks::of_channel(view, id)?;
            if beside.extras + beside.threads > 0 {
                for place in receipt_requests::since(view, id, now_ms.saturating_sub(NOTICE_AGE_MS_MAX))? {
                    requests.entry(ChannelId(place.channel)).or_default().push(place.seq);
                    threads.extend((place.channel != id.0).then_some(ChannelId(place.channel)));
                }
            }
        }
        threads.extend(active_threads(view, (user, selection), now_ms.saturating_sub(NOTICE_AGE_MS_MAX))?);
        for id in threads {
            if recent_head(view, id, now_ms)?.is_some() {
                subscriptions.extend(subscription(view, user, id)?);
            }
        }
        Ok(Self { hub: hub.clone(), user, now_ms, subscriptions, requests })
    }

    /// Only one stream, without confirmation requests that were read.
    pub(super) fn of_stream(
        view: &dyn View,
        hub: &Hub,
        (user, id): (UserId, ChannelId),
        now_ms: u64,
    ) -> Result<Self, ViewError> {
        let subscriptions = subscription(view, user, id)?.into_iter().collect();
        Ok(Self { hub: hub.clone(), user, now_ms, subscriptions, requests: BTreeMap::new() })
    }

    /// What waits behind the mark `since`.
    pub(super) fn waiting(&self, view: &dyn View, since: u64) -> Result<Vec<Note>, ViewError> {
        let mut notes = self.plans(view)?;
        for own in &self.subscriptions {
            notes.extend(self.messages(view, own, since, own.read_seq)?);
        }
        notes.retain(|note| note.waits && note.mark() > since);
        Ok(notes)
    }

    /// What notifies behind the mark `since`, read or not, and of each stream the note before it.
    pub(super) fn recent(&self, view: &dyn View, since: u64) -> Result<Vec<Note>, ViewError> {
        let mut notes = self.plans(view)?;
        for own in &self.subscriptions {
            // A little of what was read: a phone may still show its notification.
            notes.extend(self.messages(view, own, since, own.read_seq.saturating_sub(PHONE_NOTICES_MAX as u64))?);
        }
        Ok(notes)
    }

    fn plans(&self, view: &dyn View) -> Result<Vec<Note>, ViewError> {
        let mut notes = Vec::new();
        // A mark in the future would hide every message until then.
        for (id, plan) in planned::of_user(view, self.user)?.iter().filter(|(_, plan)| plan.at_ms <= self.now_ms) {
            notes.extend(Note::of_plan(view, self.user, *id, plan)?);
        }
        Ok(notes)
    }

    /// The notes of a stream after the message `after` and of its confirmation requests, the newest first, down to the first that is not
    /// behind the mark `since`. Of those that notify only because every message does, one more than a phone is told.
    fn messages(&self, view: &dyn View, own: &Subscription, since: u64, after: u64) -> Result<Vec<Note>, ViewError> {
        let id = own.stream.id;
        let Some(head) = recent_head(view, id, self.now_ms)? else { return Ok(Vec::new()) };
        let range = (after.saturating_add(1), head.last_seq);
        let mut personal = personal(view, own, range)?;
        personal.extend(self.requests.get(&id).into_iter().flatten());
        if let Some(keywords) = &own.keywords {
            personal.extend(keywords.find(view, id, range)?);
        }
        let mut places = personal.clone();
        if own.every.is_some() {
            places.extend((range.0..=range.1).rev().take(PAGE_CHUNK_ROWS));
        }
        let mut notes: Vec<Note> = Vec::new();
        for seq in places.into_iter().rev() {
            if notes.len() > PHONE_NOTICES_MAX && !personal.contains(&seq) {
                continue;
            }
            if let Some(message) = Facts::of(view, &self.hub, id, seq)? {
                notes.extend(Note::of_message(view, own, &message)?);
            }
            if notes.last().is_some_and(|note| note.mark() <= since) {
                break;
            }
        }
        // Whoever has left meanwhile gets nothing that was said after that.
        let is_member = notes.is_empty() || Subscription::of(view, self.user, &own.stream)?.is_some();
        Ok(if is_member { notes } else { Vec::new() })
    }
}

/// The latest messages in a range that may be for the user in person.
fn personal(view: &dyn View, own: &Subscription, (first, last): (u64, u64)) -> Result<BTreeSet<u64>, ViewError> {
    let id = own.stream.id;
    if first > last || marks::of_channel(view, id)?.extras == 0 {
        return Ok(BTreeSet::new());
    }
    let mentions = calls::between(view, (id, own.user), (first, last))?;
    let mut found: BTreeSet<u64> = mentions.into_iter().rev().take(PAGE_CHUNK_ROWS).collect();
    let range = Key::Extras(id, first)..=Key::Extras(id, last);
    for (key, extras) in view.rows::<rows::Extras>(range, Direction::Down, PAGE_CHUNK_ROWS)? {
        let Key::Extras(_, seq) = key else { continue };
        let is_for_online = extras.calls.as_ref().is_some_and(|calls| calls.everybody() == rows::Everybody::Online);
        // Buttons from before the fifth rules are in no index.
        let is_request = extras.receipt || extras.data.contains(buttons::DATA_KEY);
        found.extend((extras.quote > 0 || is_request || is_for_online).then_some(seq));
    }
    Ok(found)
}

/// `None`: nothing was said there for too long.
fn recent_head(view: &dyn View, id: ChannelId, now_ms: u64) -> Result<Option<Arc<rows::ChannelHead>>, ViewError> {
    Ok(view.row::<rows::ChannelHead>(Key::ChannelHead(id))?.filter(|head| head.last_ms + NOTICE_AGE_MS_MAX >= now_ms))
}

/// The followed threads with the latest replies since a time. While the indexes are incomplete: the newest followed threads.
fn active_threads(
    view: &dyn View,
    (user, selection): (UserId, Selection),
    since_ms: u64,
) -> Result<Vec<ChannelId>, ViewError> {
    if indexes::is_complete(view)? {
        let threads = indexes::threads::followed(view, (user, selection), since_ms..=u64::MAX, NOTICE_THREADS_MAX)?;
        return threads.take(NOTICE_THREADS_MAX).map(|thread| Ok(thread?.id)).collect();
    }
    Ok(followed(view, user)?.collect())
}

/// The newest threads that a user follows.
pub(super) fn followed(view: &dyn View, user: UserId) -> Result<impl Iterator<Item = ChannelId>, ViewError> {
    let range = Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX));
    let all = view.scan(range, Direction::Down, NOTICE_THREADS_MAX)?;
    Ok(all.into_iter().filter_map(|(key, _)| if let Key::Following(_, id) = key { Some(id) } else { None }))
}

/// Whether phones and email are paused for somebody.
pub(super) fn is_resting(view: &dyn View, user: UserId, now_ms: u64) -> Result<bool, ViewError> {
    Ok(is_suspended(view, user, now_ms)? || is_in_quiet_hours(view, user, now_ms)?)
}

/// Whether a user may have left the organisation, so that nothing is told outside a page.
pub(super) fn is_suspended(view: &dyn View, user: UserId, now_ms: u64) -> Result<bool, ViewError> {
    let is_fresh = |session: &Arc<rows::Session>| session.created_ms + NOTICE_PROVIDER_MS_MAX > now_ms;
    if links::is_of_provider(view, user)? && !sessions::of_user(view, user)?.iter().any(is_fresh) {
        return Ok(true);
    }
    holdfast_core::chat::apps::is_shut_out(view, user.0)
}

/// Whether the user's quiet hours are in effect.
pub(super) fn is_in_quiet_hours(view: &dyn View, user: UserId, now_ms: u64) -> Result<bool, ViewError> {
    let wishes = notices::wishes(view, user)?;
    if wishes.quiet_from == wishes.quiet_to {
        return Ok(false);
    }
    let usual = view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
    let zone = TimeZone::get(&wishes.time_zone).or_else(|_| TimeZone::get(&usual.time_zone)).unwrap_or(TimeZone::UTC);
    let time = zone.to_datetime(jiff::Timestamp::from_millisecond(now_ms as i64).unwrap_or_default());
    let since_the_beginning = |minute: i64| (minute - i64::from(wishes.quiet_from)).rem_euclid(1_440);
    Ok(since_the_beginning(i64::from(time.hour()) * 60 + i64::from(time.minute()))
        < since_the_beginning(wishes.quiet_to.into()))
}
