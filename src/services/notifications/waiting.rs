//! Which messages wait for somebody: direct ones, those of channels set to all and of followed threads, those that call the person, and
//! those that ask for a receipt. A muted conversation has none. Reads the state only.

use std::sync::Arc;

use holdfast_core::chat::{extras, links, marks, notices, sessions};
use holdfast_core::ids::{ChannelId, UserId, first_id_at};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, ChannelKind, Everybody, NotifyLevel};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use jiff::tz::TimeZone;

use crate::limits::{NOTICE_AGE_MS_MAX, NOTICE_PROVIDER_MS_MAX, PAGE_CHUNK_ROWS, PHONE_NOTICES_MAX};

/// A channel or a thread that may notify somebody.
#[derive(Clone)]
pub(super) struct Talk {
    pub(super) id: ChannelId,
    pub(super) channel: Arc<rows::Channel>,
    /// Of a thread: the place of the message that it answers.
    pub(super) root: Option<u64>,
    /// Every message notifies.
    pub(super) is_loud: bool,
    user: UserId,
    read_seq: u64,
}

/// A message that notifies.
pub(super) struct Note {
    pub(super) talk: Talk,
    pub(super) seq: u64,
    pub(super) row: Arc<rows::Message>,
    /// It asks for a receipt that the person has not given.
    pub(super) asks: bool,
    /// It is for this person more than for others.
    pub(super) is_personal: bool,
}

/// What orders messages by their arrival: the id, but for one that came late.
fn mark(row: &rows::Message, seq: u64) -> u64 {
    if row.late_ms == 0 { row.id } else { row.id.max(first_id_at(row.late_ms) + seq % 4_096) }
}

impl Note {
    pub(super) fn mark(&self) -> u64 {
        mark(&self.row, self.seq)
    }

    pub(super) fn arrived_ms(&self) -> u64 {
        self.row.created_ms.max(self.row.late_ms)
    }

    /// Whether the person has yet to read or to confirm it.
    pub(super) fn waits(&self) -> bool {
        self.row.deleted_ms == 0 && (self.asks || self.seq > self.talk.read_seq)
    }
}

impl Talk {
    /// None: the person is not in it, or has muted it.
    pub(super) fn of(view: &dyn View, user: UserId, id: ChannelId) -> Result<Option<Self>, ViewError> {
        let (own, mut following, mut thread) = (view.row::<rows::Membership>(Key::Membership(user, id))?, None, None);
        if own.is_none() {
            following = view.row::<rows::Following>(Key::Following(user, id))?.filter(|row| !row.quiet);
            thread = following.as_ref().map_or(Ok(None), |_| view.row::<rows::Thread>(Key::Thread(id)))?;
        }
        let home = thread.as_ref().map_or(id, |thread| ChannelId(thread.channel));
        let own = if home == id { own } else { view.row(Key::Membership(user, home))? };
        let Some(own) = own.filter(|own| own.notify() != NotifyLevel::Muted) else { return Ok(None) };
        Ok(view.row::<rows::Channel>(Key::Channel(home))?.map(|channel| Self {
            is_loud: thread.is_some() || own.notify() == NotifyLevel::All || channel.kind() == ChannelKind::Direct,
            read_seq: following.map_or(own.read_seq, |row| row.read_seq),
            root: thread.map(|thread| thread.seq),
            id,
            channel,
            user,
        }))
    }

    /// All of somebody's: channels, and the latest threads.
    pub(super) fn all(view: &dyn View, user: UserId) -> Result<Vec<Self>, ViewError> {
        let (first, last, mut all) = (ChannelId(0), ChannelId(u64::MAX), Vec::new());
        let channels =
            view.scan(Key::Membership(user, first)..=Key::Membership(user, last), Direction::Up, usize::MAX)?;
        let channels =
            channels.into_iter().filter_map(|(key, _)| if let Key::Membership(_, id) = key { Some(id) } else { None });
        for id in channels.chain(followed(view, user)?) {
            all.extend(Self::of(view, user, id)?);
        }
        Ok(all)
    }

    fn calls(&self, extras: &rows::Extras) -> bool {
        extras.calls.as_ref().is_some_and(|calls| {
            calls.everybody() == Everybody::All || calls.people.iter().any(|one| one.user == self.user.0)
        })
    }

    /// A message, if it notifies; whether it was read or not.
    pub(super) fn note(&self, view: &dyn View, seq: u64) -> Result<Option<Note>, ViewError> {
        let row = view.row::<rows::Message>(Key::Message(self.id, seq))?;
        let Some(row) = row.filter(|row| row.sender != self.user.0) else { return Ok(None) };
        let extras = extras::of_message(view, (self.id, seq))?.unwrap_or_default();
        let asks = extras.receipt && view.get(&Key::Confirmed(row.id, self.user))?.is_none();
        let is_personal = extras.receipt || self.calls(&extras) || self.channel.kind() == ChannelKind::Direct;
        Ok((self.is_loud || is_personal).then(|| Note { talk: self.clone(), seq, row, asks, is_personal }))
    }

    /// The messages behind the mark `since` that wait. Where all is read, which is usual, only receipts are looked for.
    pub(super) fn waiting(mut self, view: &dyn View, since: u64, now_ms: u64) -> Result<Vec<Note>, ViewError> {
        self.is_loud &=
            view.row::<rows::ChannelHead>(Key::ChannelHead(self.id))?.is_some_and(|head| head.last_seq > self.read_seq);
        Ok(self.notes(view, since, now_ms)?.into_iter().filter(|note| note.waits() && note.mark() > since).collect())
    }

    /// The messages that notify, the newest first: those behind the mark `since`, at most one more than a phone is told, and the one before.
    pub(super) fn notes(&self, view: &dyn View, since: u64, now_ms: u64) -> Result<Vec<Note>, ViewError> {
        let head = view.row::<rows::ChannelHead>(Key::ChannelHead(self.id))?.unwrap_or_default();
        let places: Vec<u64> = if head.last_ms + NOTICE_AGE_MS_MAX < now_ms {
            Vec::new()
        } else if self.is_loud {
            (1..=head.last_seq).rev().take(PAGE_CHUNK_ROWS).collect()
        } else if marks::of_channel(view, self.id)?.extras > 0 {
            // A little of what was read: its notification may still be there, or its receipt missing.
            let first = self.read_seq.saturating_sub(PHONE_NOTICES_MAX as u64);
            let beside = view.rows::<rows::Extras>(
                Key::Extras(self.id, first)..=Key::Extras(self.id, u64::MAX),
                Direction::Down,
                PAGE_CHUNK_ROWS,
            )?;
            let personal = beside.iter().filter(|(_, extras)| extras.receipt || self.calls(extras));
            personal.filter_map(|(key, _)| if let Key::Extras(_, seq) = key { Some(*seq) } else { None }).collect()
        } else {
            Vec::new()
        };
        let mut notes: Vec<Note> = Vec::new();
        for seq in places {
            notes.extend(self.note(view, seq)?);
            if notes.len() > PHONE_NOTICES_MAX || notes.last().is_some_and(|note| note.mark() <= since) {
                break;
            }
        }
        // Whoever has left meanwhile gets nothing that was said after that.
        Ok(if notes.is_empty() || Self::of(view, self.user, self.id)?.is_some() { notes } else { Vec::new() })
    }
}

/// The latest threads that somebody follows.
pub(super) fn followed(view: &dyn View, user: UserId) -> Result<impl Iterator<Item = ChannelId>, ViewError> {
    let all = view.scan(
        Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX)),
        Direction::Down,
        PAGE_CHUNK_ROWS,
    )?;
    Ok(all.into_iter().filter_map(|(key, _)| if let Key::Following(_, id) = key { Some(id) } else { None }))
}

/// Whether somebody is to be left in peace now.
pub(super) fn is_resting(view: &dyn View, user: UserId, now_ms: u64) -> Result<bool, ViewError> {
    let is_fresh = |session: &Arc<rows::Session>| session.created_ms + NOTICE_PROVIDER_MS_MAX > now_ms;
    if links::is_of_provider(view, user)? && !sessions::of_user(view, user)?.iter().any(is_fresh) {
        return Ok(true);
    }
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
