//! Keeps one companion's picture of its user current. A connection begins with all that waits, and then gets the changes.
//! The companion knows which IDs it has shown, so nothing here depends on an order that nodes or sites share.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::Arc;

use holdfast_base::clock::now_ms;
use holdfast_core::chat::{buttons, desktops, factors};
use holdfast_core::ids::{ChannelId, SessionId, UserId};
use holdfast_core::indexes::threads::Selection;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Shows};
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_core::voice_calls::OngoingCall;

use super::counts::Counts;
use super::credentials::{answer_key, is_disabled};
use super::events::{Access, Event, Notification, Ring, Status};
use crate::auth::{AuthError, signed_in};
use crate::limits::NOTIFICATIONS_LISTED_MAX;
use crate::notifications::call_state::CallState;
use crate::notifications::phones::{Bell, Ear};
use crate::notifications::waiting::{Note, Source, Sources, is_in_quiet_hours, is_suspended};
use crate::notifications::words::{Words, link};
use crate::notifications::{Notifier, pages};
use crate::realtime::Reason;

/// Where a notification comes from.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Origin {
    source: Source,
    /// That of its note; [`ADDITION`] for the user's addition to a channel.
    number: u64,
}

/// A notification that the companion has.
struct Sent {
    id: Box<str>,
    /// The [`digest`] of its message.
    digest: u64,
}

/// A notification to send.
struct Described {
    origin: Origin,
    digest: u64,
    notification: Notification,
}

fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
}

/// Changes when a message is edited, deleted or no longer readable.
fn digest(message: &rows::Message) -> u64 {
    hash((message.id, message.deleted_ms, message.edited_ms, &message.body))
}

/// Tells the steps of an approval apart, alike at every node and site. A change of the text alone is no new step.
fn step(view: &dyn View, note: &Note) -> Result<u64, ViewError> {
    let Some(actions) = buttons::of_message(view, (note.stream.id, note.seq), &note.row)? else { return Ok(0) };
    let ids = Vec::from_iter(actions.buttons.iter().map(|button| &button.id));
    // Where each person presses for themself, a bot may shorten the list after every press.
    Ok(hash((ids, actions.user_ids.as_ref().filter(|_| !actions.concurrent))))
}

/// No message has this `seq`.
const ADDITION: u64 = 0;

/// The notes to list, the newest first. Conversations take turns, so that a busy one hides no other.
fn newest_of_each(mut notes: Vec<Note>) -> Vec<Note> {
    notes.sort_by_key(|note| Reverse(note.mark()));
    let mut counts: BTreeMap<Source, usize> = BTreeMap::new();
    let turn = |note: Note| (*counts.entry(note.source).and_modify(|count| *count += 1).or_default(), note);
    let mut turns = Vec::from_iter(notes.into_iter().map(turn));
    turns.sort_by_key(|(turn, _)| *turn);
    turns.truncate(NOTIFICATIONS_LISTED_MAX);
    turns.sort_by_key(|(_, note)| Reverse(note.mark()));
    turns.into_iter().map(|(_, note)| note).collect()
}

/// Why a stream ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    Revoked,
    /// The companion learns why when it reconnects.
    Unavailable,
}

pub(super) struct Feed {
    by: Notifier,
    session: Arc<rows::Session>,
    ear: Arc<Ear>,
    /// `None` before the first update.
    status: Option<Status>,
    sent: BTreeMap<Origin, Sent>,
    /// The ID of each ring with its conversation, and when it ends.
    rings: BTreeMap<String, (ChannelId, u64)>,
    counts: Counts,
    sent_count: Option<usize>,
    /// The log position at which the counts were polled.
    polled_at: u64,
}

impl Drop for Feed {
    fn drop(&mut self) {
        self.by.phones.leave(&self.ear);
    }
}

impl Feed {
    pub(super) fn new(by: Notifier, session: Arc<rows::Session>, bell: Arc<Bell>) -> Self {
        let (user, id) = (UserId(session.user), SessionId(session.id));
        let ear = Arc::new(Ear { user, session: id, is_desktop: true, news: Default::default(), bell });
        by.phones.join(&ear);
        Self {
            by,
            session,
            ear,
            status: None,
            sent: BTreeMap::new(),
            rings: BTreeMap::new(),
            counts: Counts::default(),
            sent_count: None,
            polled_at: 0,
        }
    }

    /// When the next ring ends, in Unix milliseconds.
    pub(super) fn next_ring_end_ms(&self) -> Option<u64> {
        self.rings.values().map(|(_, until_ms)| *until_ms).min()
    }

    pub(super) fn end(&self) -> Result<Option<End>, ViewError> {
        let view: &dyn View = self.by.node.projection();
        Ok(if view.get(&Key::Session(self.ear.session))?.is_none() {
            Some(End::Revoked)
        } else {
            let is_over = !self.by.node.serves() || !desktops::are_allowed(view)? || is_disabled(view, &self.session)?;
            is_over.then_some(End::Unavailable)
        })
    }

    /// Reports a change of status. Returns whether [`Self::reload`] is needed instead of [`Self::update`].
    pub(super) fn check(&mut self, out: &mut Vec<Event>) -> Result<bool, ViewError> {
        let new = self.read_status()?;
        let old = self.status.replace(new.clone());
        let is_new = old.as_ref() != Some(&new);
        out.extend(is_new.then_some(Event::Status(new)));
        Ok(is_new || self.ear.news.lock().is_flood)
    }

    fn read_status(&self) -> Result<Status, ViewError> {
        let (view, now_ms) = (self.by.node.projection(), now_ms());
        let settings = view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
        let user = view.row::<rows::User>(Key::User(self.ear.user))?.unwrap_or_default();
        let access = match signed_in(view, desktops::browser_of(view, self.ear.session)?, now_ms) {
            Err(AuthError::State(error)) => return Err(error),
            _ if factors::is_needed(view, &user)? || is_suspended(view, self.ear.user, now_ms)? => Access::Paused,
            Ok(browser) if browser.user.id == user.id => Access::Full,
            _ => Access::NoText,
        };
        Ok(Status {
            organisation: settings.organisation.clone(),
            locale: if user.locale.is_empty() { &settings.default_locale } else { &user.locale }.clone(),
            quiet: is_in_quiet_hours(view, self.ear.user, now_ms)?,
            access,
        })
    }

    fn access(&self) -> Access {
        self.status.as_ref().map_or(Access::Paused, |status| status.access)
    }

    fn words<'a>(&self, by: &'a Notifier) -> Result<Words<'a>, ViewError> {
        Words::new(by, self.ear.user, if self.access() == Access::Full { Shows::Text } else { Shows::Nothing })
    }

    /// Goes through all conversations, and sends all that waits.
    pub(super) fn reload(&mut self, out: &mut Vec<Event>) -> Result<(), ViewError> {
        let (by, user) = (self.by.clone(), self.ear.user);
        let (view, words): (&dyn View, _) = (by.node.projection(), self.words(&by)?);
        *self.ear.news.lock() = Default::default();
        let mut gone: BTreeSet<Box<str>> = std::mem::take(&mut self.sent).into_values().map(|sent| sent.id).collect();
        let mut calls = Vec::new();
        self.counts = Counts::default();
        if self.access() != Access::Paused {
            let sources = Sources::of(view, &by.hub, (user, Selection::Unread), now_ms())?;
            by.phones.subscribe(view, user, &sources)?;
            for note in newest_of_each(sources.waiting(view, 0)?).iter().rev() {
                self.send(self.describe(&words, note)?, out);
            }
            for channel in pages::newcomer_channels(view, user)? {
                if let Some(found) = self.describe_addition(&words, channel)? {
                    self.send(found, out);
                }
            }
            self.counts = Counts::of(view, user)?;
            calls = OngoingCall::list(view, None)?;
        }
        for sent in self.sent.values() {
            gone.remove(&sent.id);
        }
        out.extend(gone.into_iter().map(|id| Event::Clear { id: id.into() }));
        let old = std::mem::take(&mut self.rings);
        self.start_rings(&words, &calls, out)?;
        out.extend(old.into_keys().filter(|id| !self.rings.contains_key(id)).map(|id| Event::RingEnd { id }));
        self.report_counts(out);
        Ok(())
    }

    /// Sends what has changed since the last time.
    pub(super) fn update(&mut self, polls: bool, out: &mut Vec<Event>) -> Result<(), ViewError> {
        let (node, user, now_ms) = (self.by.node.clone(), self.ear.user, now_ms());
        let view: &dyn View = node.projection();
        let news = {
            let mut news = self.ear.news.lock();
            // A flood stays noted for the next check.
            if news.is_flood { Default::default() } else { std::mem::take(&mut *news) }
        };
        if self.access() == Access::Paused {
            return Ok(());
        }
        let (mut changed, mut with_calls, mut was_counted) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        changed.extend(news.messages.iter().map(|&(source, number)| Origin { source, number }));
        for source in news.touched.iter().chain(news.messages.iter().map(|(source, _)| source)).collect::<BTreeSet<_>>()
        {
            if let Source::Stream(id) = *source {
                was_counted.extend(self.counts.has(id).then_some(id));
                self.counts.refresh(view, user, id)?;
            }
        }
        for &source in &news.touched {
            if matches!(source, Source::Stream(id) if view.get(&Key::Newcomer(user, id))?.is_some()) {
                changed.insert(Origin { source, number: ADDITION });
            }
        }
        // Reading a channel also ends the notifications of replies that were sent there too, so all are checked.
        let is_own = |source: &Source| match *source {
            Source::Stream(id) if self.counts.has(id) || was_counted.contains(&id) => true,
            _ => self.sent.keys().any(|origin| origin.source == *source),
        };
        if news.touched.iter().any(is_own) {
            self.clear_settled(view, out)?;
        }
        let is_stirred = !news.touched.is_empty() || !news.messages.is_empty();
        with_calls
            .extend(self.rings.values().filter(|(_, until_ms)| is_stirred || *until_ms <= now_ms).map(|ring| ring.0));
        let is_polled = polls && std::mem::replace(&mut self.polled_at, node.position()) != self.polled_at;
        for (origin, sent) in &self.sent {
            // No news tells of a reminder's message, of an edit that removes a mention, or of expiry.
            let is_checked = is_polled || is_stirred && matches!(origin.source, Source::Plan(_));
            if is_checked && origin.number != ADDITION && self.current_digest(view, *origin)? != Some(sent.digest) {
                changed.insert(*origin);
            }
        }
        let mut notes = Vec::new();
        for origin in changed {
            let note = Note::find(view, &self.by.hub, user, (origin.source, origin.number))?;
            if note.is_some() || origin.number == ADDITION || self.sent.contains_key(&origin) {
                notes.push((origin, note));
            }
        }
        if !notes.is_empty() || !with_calls.is_empty() {
            let by = self.by.clone();
            let words = self.words(&by)?;
            for (origin, note) in notes {
                if let Some(note) = &note {
                    with_calls.extend(CallState::of(view, user, note)?.map(|_| note.stream.id));
                }
                self.renew(&words, origin, note, out)?;
            }
            with_calls.into_iter().try_for_each(|channel| self.renew_rings(&words, channel, out))?;
        }
        if is_polled {
            self.counts.poll(view, user)?;
        }
        self.report_counts(out);
        Ok(())
    }

    fn current_digest(&self, view: &dyn View, Origin { source, number }: Origin) -> Result<Option<u64>, ViewError> {
        let row = match source {
            Source::Stream(id) => view.row::<rows::Message>(Key::Message(id, number))?,
            Source::Plan(_) => Note::find(view, &self.by.hub, self.ear.user, (source, number))?.map(|note| note.row),
        };
        Ok(row.as_deref().map(digest))
    }

    fn clear_settled(&mut self, view: &dyn View, out: &mut Vec<Event>) -> Result<(), ViewError> {
        for origin in Vec::from_iter(self.sent.keys().copied()) {
            let waits = match origin {
                Origin { source: Source::Stream(id), number: ADDITION } => {
                    pages::addition(view, self.ear.user, id)?.is_some()
                }
                Origin { source, number } => {
                    Note::find(view, &self.by.hub, self.ear.user, (source, number))?.is_some_and(|note| note.waits)
                }
            };
            if !waits {
                self.clear(origin, out);
            }
        }
        Ok(())
    }

    fn clear(&mut self, origin: Origin, out: &mut Vec<Event>) {
        out.extend(self.sent.remove(&origin).map(|sent| Event::Clear { id: sent.id.into() }));
    }

    fn renew(
        &mut self,
        words: &Words<'_>,
        origin: Origin,
        note: Option<Note>,
        out: &mut Vec<Event>,
    ) -> Result<(), ViewError> {
        let found = match origin {
            Origin { source: Source::Stream(id), number: ADDITION } => self.describe_addition(words, id)?,
            _ => note.filter(|note| note.waits).map(|note| self.describe(words, &note)).transpose()?,
        };
        match found {
            Some(found) => self.send(found, out),
            None => self.clear(origin, out),
        }
        Ok(())
    }

    fn send(&mut self, Described { origin, digest, notification }: Described, out: &mut Vec<Event>) {
        let old = self.sent.insert(origin, Sent { id: notification.id.as_str().into(), digest }).map(|sent| sent.id);
        out.extend(old.filter(|old| **old != notification.id).map(|id| Event::Clear { id: id.into() }));
        out.push(Event::Notification(notification));
        if self.sent.len() > NOTIFICATIONS_LISTED_MAX {
            // The oldest of the conversation with the most goes, so that no conversation leaves the menu.
            let all = Vec::from_iter(self.sent.keys().copied());
            let longest = all.chunk_by(|one, next| one.source == next.source).max_by_key(|same| same.len());
            longest.into_iter().for_each(|same| self.clear(same[0], out));
        }
    }

    fn is_silent(&self, viewed: Option<ChannelId>, on_page: Option<(u64, u64)>) -> bool {
        let page = self.by.phones.page_report(self.ear.session);
        let is_viewed = viewed.is_some_and(|id| page.viewing.contains(&id)) && now_ms() < page.viewing_until_ms;
        self.status.as_ref().is_some_and(|status| status.quiet)
            || on_page.is_some_and(|shown| page.notified.contains(&shown))
            || is_viewed && self.by.hub.is_online(self.ear.user)
    }

    fn describe(&self, words: &Words<'_>, note: &Note) -> Result<Described, ViewError> {
        let view: &dyn View = self.by.node.projection();
        let call = CallState::of(view, self.ear.user, note)?;
        let is_missed = call == Some(CallState::Missed);
        let suffix = match note.reason {
            Reason::Press => format!("-{:x}", step(view, note)?),
            _ if is_missed => "-missed".to_owned(),
            _ => String::new(),
        };
        let (id, viewed) = match note.source {
            Source::Plan(id) => (format!("p{id}-{}", note.number), None),
            Source::Stream(id) => (format!("{}{suffix}", note.row.id), Some(id)),
        };
        // Each site numbers messages itself, and the page may be at another.
        let has_sites = holdfast_core::sites::own(view)?.is_some() && note.row.id > 0;
        let by_id = || format!("/c/{}?id={}-{}", note.stream.channel.id, note.stream.id, note.row.id);
        let is_traffic =
            note.reason == Reason::Channel || note.reason == Reason::Direct && note.stream.channel.is_group();
        let recurs = note.reason == Reason::Press;
        // A page reports the message, so what it has shown may be an earlier step.
        let on_page = (!recurs || note.row.edits == 0).then(|| (pages::id(note), note.arrived_ms()));
        let notification = Notification {
            id,
            conversation: note.source.to_string(),
            title: words.title(note)?,
            text: words.line(note)?,
            link: if has_sites { by_id() } else { link("", note) },
            at_ms: note.arrived_ms(),
            personal: !is_traffic,
            recurs,
            silent: call.is_some() && !is_missed || self.is_silent(viewed, on_page),
        };
        Ok(Described {
            origin: Origin { source: note.source, number: note.number },
            digest: digest(&note.row),
            notification,
        })
    }

    fn describe_addition(&self, words: &Words<'_>, id: ChannelId) -> Result<Option<Described>, ViewError> {
        let (view, source): (&dyn View, _) = (self.by.node.projection(), Source::Stream(id));
        let Some(added) = pages::addition(view, self.ear.user, id)? else { return Ok(None) };
        let channel = view.row::<rows::Channel>(Key::Channel(id))?.filter(|_| words.shows != Shows::Nothing);
        let notification = Notification {
            id: format!("a{id}-{}", added.at_ms),
            conversation: source.to_string(),
            title: channel.map_or_else(|| words.organisation.clone(), |channel| channel.name.clone()),
            text: words.say("You were added to a channel", "你已被加入频道").to_owned(),
            link: format!("/c/{id}"),
            at_ms: added.at_ms,
            personal: true,
            recurs: false,
            silent: self.is_silent(Some(id), Some((id.0, added.at_ms))),
        };
        Ok(Some(Described { origin: Origin { source, number: ADDITION }, digest: 0, notification }))
    }

    fn renew_rings(&mut self, words: &Words<'_>, channel: ChannelId, out: &mut Vec<Event>) -> Result<(), ViewError> {
        let old = Vec::from_iter(self.rings.extract_if(.., |_, ring| ring.0 == channel).map(|(id, _)| id));
        let mut started = Vec::new();
        self.start_rings(words, &OngoingCall::list(self.by.node.projection(), Some(channel))?, &mut started)?;
        out.extend(old.iter().filter(|id| !self.rings.contains_key(*id)).map(|id| Event::RingEnd { id: id.clone() }));
        out.extend(started.into_iter().filter(|event| !matches!(event, Event::Ring(ring) if old.contains(&ring.id))));
        Ok(())
    }

    fn start_rings(&mut self, words: &Words<'_>, calls: &[OngoingCall], out: &mut Vec<Event>) -> Result<(), ViewError> {
        let (view, user): (&dyn View, _) = (self.by.node.projection(), self.ear.user);
        for call in calls {
            if view.get(&Key::Member(call.channel, user))?.is_none() {
                continue;
            }
            let Some(ring) = pages::ring(view, &self.by.hub, user, call)? else { continue };
            let Some(note) = Note::find(view, &self.by.hub, user, (Source::Stream(call.channel), ring.seq))? else {
                continue;
            };
            let id = format!("{}-{}", call.id, ring.again.map_or(0, |(_, at_ms)| at_ms));
            // Every change of the call now wakes this companion, also in a channel that notifies only of mentions.
            self.by.phones.hear(user, std::iter::once(call.channel));
            self.rings.insert(id.clone(), (call.channel, now_ms() + ring.left_ms));
            out.push(Event::Ring(Ring {
                id,
                channel_id: call.channel.to_string(),
                call_id: call.id.to_string(),
                site: call.site,
                title: words.title(&note)?,
                text: words.line(&note)?,
                link: format!("/c/{}?call=join&answer={}-{}", call.channel, answer_key(&self.session), call.id),
                ring_ms: ring.left_ms,
            }));
        }
        Ok(())
    }

    fn report_counts(&mut self, out: &mut Vec<Event>) {
        let unread_conversations = self.counts.unread();
        if self.sent_count.replace(unread_conversations) != Some(unread_conversations) {
            out.push(Event::Counts { unread_conversations });
        }
    }
}
