//! What waits for the user, and what has been shown. IDs are the same at every node and site, so a reconnection repeats nothing.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use crate::events::{Notification, Ring};

/// Far more than a server lists at once.
const SEEN_MAX: usize = 2_000;
/// A server lists at most so many notifications.
const LISTED_MAX: usize = 500;
/// How long a site may take to receive a message that another has announced.
const HANDOVER_GRACE: Duration = Duration::from_secs(30);
const RING_MAX: Duration = Duration::from_secs(300);

#[derive(Default)]
pub(crate) struct Inbox {
    /// In the order of their arrival.
    waiting: Vec<Notification>,
    /// Each ring, with when it ends.
    pub(crate) rings: BTreeMap<String, (Ring, Instant)>,
    pub(crate) unread_conversations: usize,
    /// The notifications that have arrived, and the rings that the user has dealt with.
    seen: VecDeque<String>,
    /// While a new connection lists what waits: the IDs so far.
    listed: Option<BTreeSet<String>>,
    /// The IDs that may need a pop-up.
    fresh: Vec<String>,
    /// The list comes from another site, while the last connection still worked.
    is_handover: bool,
    /// What such a list has lacked, with when it is dropped unless that site names it.
    unconfirmed: BTreeMap<String, Instant>,
    /// The server may have left out older notifications, which a later list then has.
    was_full: bool,
}

impl Inbox {
    pub(crate) fn begin_list(&mut self) {
        (self.listed, self.is_handover) = (Some(BTreeSet::new()), false);
    }

    pub(crate) fn begin_handover(&mut self) {
        self.begin_list();
        self.is_handover = true;
    }

    /// Drops what was dealt with during the outage.
    pub(crate) fn end_list(&mut self) {
        if let Some(listed) = self.listed.take() {
            let end = Instant::now() + if self.is_handover { HANDOVER_GRACE } else { Duration::ZERO };
            let lacking = self.waiting.iter().filter(|item| !listed.contains(&item.id));
            self.unconfirmed = lacking.map(|item| (item.id.clone(), end)).collect();
            self.drop_unconfirmed();
            self.rings.retain(|id, _| listed.contains(id));
            self.was_full = listed.len() >= LISTED_MAX;
        }
    }

    /// Returns when it has to be called again.
    pub(crate) fn drop_unconfirmed(&mut self) -> Option<Instant> {
        let now = Instant::now();
        self.waiting.retain(|item| self.unconfirmed.get(&item.id).is_none_or(|end| now < *end));
        self.unconfirmed.retain(|_, end| now < *end);
        self.unconfirmed.values().copied().min()
    }

    pub(crate) fn is_listing(&self) -> bool {
        self.listed.is_some()
    }

    fn note_listed(&mut self, id: &str) {
        if let Some(listed) = &mut self.listed {
            listed.insert(id.to_owned());
        }
    }

    /// Returns whether the ID is new.
    fn see(&mut self, id: &str) -> bool {
        let known = self.seen.iter().position(|seen| seen == id).and_then(|at| self.seen.remove(at));
        self.seen.push_front(id.to_owned());
        self.seen.truncate(SEEN_MAX);
        known.is_none()
    }

    /// `is_quiet`: it is silent only because of quiet hours, and is announced when they end.
    pub(crate) fn add(&mut self, item: Notification, is_quiet: bool) {
        self.note_listed(&item.id);
        let known = self.waiting.iter().position(|known| known.id == item.id);
        let is_later = |other: &Notification| other.conversation == item.conversation && other.at_ms >= item.at_ms;
        let was_left_out = self.was_full && self.is_listing() && self.waiting.iter().any(is_later);
        if (self.see(&item.id) || item.recurs) && known.is_none() && (is_quiet || !item.silent) && !was_left_out {
            self.fresh.push(item.id.clone());
        }
        self.unconfirmed.remove(&item.id);
        self.was_full |= !self.is_listing() && self.waiting.len() >= LISTED_MAX;
        match known {
            Some(at) => self.waiting[at] = item,
            None => self.waiting.push(item),
        }
    }

    pub(crate) fn clear(&mut self, id: &str) {
        self.waiting.retain(|item| item.id != id);
        self.fresh.retain(|fresh| fresh != id);
    }

    pub(crate) fn get(&self, id: &str) -> Option<&Notification> {
        self.waiting.iter().find(|item| item.id == id)
    }

    pub(crate) fn newest_announced(&self, conversation: &str) -> Option<&Notification> {
        let announced = self.waiting.iter().filter(|item| !item.silent && !self.fresh.contains(&item.id));
        announced.filter(|item| item.conversation == conversation).max_by_key(|item| item.at_ms)
    }

    pub(crate) fn ring(&mut self, ring: Ring) {
        self.note_listed(&ring.id);
        if !self.seen.contains(&ring.id) {
            let end = Instant::now() + Duration::from_millis(ring.ring_ms).min(RING_MAX);
            self.rings.insert(ring.id.clone(), (ring, end));
        }
    }

    /// Ends a ring for good.
    pub(crate) fn take_ring(&mut self, id: &str) -> Option<Ring> {
        self.see(id);
        self.rings.remove(id).map(|(ring, _)| ring)
    }

    /// What has arrived since the last call and still waits, the oldest first.
    pub(crate) fn take_fresh(&mut self) -> Vec<Notification> {
        let ids = std::mem::take(&mut self.fresh);
        let mut fresh = Vec::from_iter(ids.iter().filter_map(|id| self.get(id)).cloned());
        fresh.sort_by_key(|item| item.at_ms);
        fresh
    }

    pub(crate) fn has_personal(&self) -> bool {
        self.waiting.iter().any(|item| item.personal)
    }

    /// The newest notification of each conversation with how many wait there, the newest first.
    pub(crate) fn conversations(&self) -> Vec<(&Notification, usize)> {
        let mut all: BTreeMap<&str, (&Notification, usize)> = BTreeMap::new();
        for item in &self.waiting {
            let (newest, count) = all.entry(&item.conversation).or_insert((item, 0));
            *count += 1;
            if item.at_ms >= newest.at_ms {
                *newest = item;
            }
        }
        let mut all = Vec::from_iter(all.into_values());
        all.sort_by_key(|(newest, _)| std::cmp::Reverse(newest.at_ms));
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_next_site_has_not_received_yet_is_shown_once() {
        let mut inbox = Inbox::default();
        inbox.add(waiting("new", 1), false);
        inbox.begin_handover();
        inbox.end_list();
        assert_eq!(inbox.take_fresh().len(), 1);
        assert!(inbox.drop_unconfirmed().is_some());
        inbox.add(waiting("new", 1), false);
        assert_eq!((inbox.take_fresh().len(), inbox.drop_unconfirmed()), (0, None));
    }

    #[test]
    fn what_a_full_list_has_left_out_is_no_news_later() {
        let mut inbox = Inbox::default();
        for (first, last) in [(100, 600), (50, 601)] {
            inbox.take_fresh();
            inbox.begin_list();
            (first..last).for_each(|at_ms| inbox.add(waiting(&at_ms.to_string(), at_ms), false));
            inbox.end_list();
        }
        assert_eq!(Vec::from_iter(inbox.take_fresh().into_iter().map(|item| item.at_ms)), [600]);
    }

    #[test]
    fn an_approval_is_news_again_after_it_was_cleared() {
        let (mut inbox, approval) = (Inbox::default(), Notification { recurs: true, ..waiting("1-press", 1) });
        for (is_cleared, expected) in [(false, 2), (false, 0), (true, 1)] {
            if is_cleared {
                ["1-press", "2"].into_iter().for_each(|id| inbox.clear(id));
            }
            [approval.clone(), waiting("2", 2)].into_iter().for_each(|item| inbox.add(item, false));
            assert_eq!(inbox.take_fresh().len(), expected);
        }
    }

    fn waiting(id: &str, at_ms: u64) -> Notification {
        Notification { id: id.to_owned(), at_ms, ..Notification::default() }
    }
}
