//! Who is in a call at this node, and when the call is over.

use std::time::{Duration, Instant};

use holdfast_core::ids::UserId;
use holdfast_core::voice_calls::commands::Action;
use holdfast_core::voice_calls::row::Meeting;

use crate::choices::Choices;
use crate::limits::{EMPTY_MAX, PLACE_KEPT, PRESENCE_KEPT, RINGING, STARTER_AWAITED};

#[derive(Default)]
pub(crate) struct Attendance {
    /// Since when this node has hosted the call without a break.
    hosted: Option<Instant>,
    /// One entry for each connection.
    present: Vec<UserId>,
    /// Users who may return, and since when they are away.
    awaited: Vec<(UserId, Instant)>,
    last_departure: Option<Instant>,
    /// A user has hung up, and nobody has arrived since.
    has_hang_up: bool,
    pub(crate) choices: Choices,
    /// Those who had been in the call, and had left it, when this node began to host it.
    gone: Vec<UserId>,
}

impl Attendance {
    /// This node hosts the call. If that is new, everyone who has `joined` may be on the way here.
    /// `logged` lists nobody as present if the log does not say.
    pub(crate) fn host(&mut self, joined: impl FnOnce() -> Vec<UserId>, logged: &Meeting, now: Instant) {
        if self.hosted.is_none() {
            let listed = &logged.present;
            let away = Vec::from_iter(joined().into_iter().filter(|user| !self.present.contains(user)));
            let awaited = away.iter().map(|user| (*user, now)).collect();
            let gone = away.into_iter().filter(|user| !listed.is_empty() && !listed.contains(&user.0)).collect();
            *self = Self {
                hosted: Some(now),
                awaited,
                gone,
                choices: Choices::from_log(&logged.rejoins),
                present: std::mem::take(&mut self.present),
                ..Self::default()
            };
        }
    }

    pub(crate) const fn stop_hosting(&mut self) {
        self.hosted = None;
    }

    /// Whether the user may have been in the call until a connection or its host was lost, and can still be reconnecting.
    pub(crate) fn awaits(&self, user: UserId, now: Instant) -> bool {
        self.awaited.iter().any(|(other, since)| *other == user && now < *since + PLACE_KEPT)
    }

    /// Whether a user had left at an earlier node, perhaps by hanging up on another device. No page may bring them back by itself.
    pub(crate) fn has_left_earlier(&self, user: UserId) -> bool {
        self.gone.contains(&user) && !self.choices.has_joined_here(user)
    }

    /// Those who are in the call, or may return to it by themselves.
    pub(crate) fn users(&self) -> Vec<UserId> {
        self.present.iter().copied().chain(self.awaited.iter().map(|(user, _)| *user)).collect()
    }

    pub(crate) fn arrive(&mut self, user: UserId) {
        self.present.push(user);
        self.awaited.retain(|(other, _)| *other != user);
        self.has_hang_up = false;
    }

    pub(crate) fn depart(&mut self, user: UserId, has_hung_up: bool, now: Instant) {
        if let Some(index) = self.present.iter().position(|other| *other == user) {
            self.present.swap_remove(index);
        }
        if !self.present.contains(&user) {
            self.awaited.extend((!has_hung_up).then_some((user, now)));
            self.last_departure = Some(now);
            self.has_hang_up |= has_hung_up;
        }
    }

    pub(crate) fn is_over(&self, is_direct: bool, now: Instant) -> bool {
        let Some(hosted) = self.hosted else { return false };
        let waited = now.saturating_duration_since(self.last_departure.unwrap_or(hosted));
        let awaits_nobody = self.has_hang_up && self.awaited.iter().all(|(_, since)| now >= *since + EMPTY_MAX);
        self.present.is_empty() && (awaits_nobody || waited >= EMPTY_MAX)
            || is_direct && (self.has_hang_up || self.present.len() < 2 && waited >= RINGING)
    }

    /// The next change that brings the logged list of those present up to date. A short interruption changes nothing.
    pub(crate) fn correct(&self, listed: &[u64], now: Instant) -> Option<Action> {
        let is_expected = |user: UserId| {
            self.present.contains(&user)
                || self.awaited.iter().any(|(other, since)| *other == user && now < *since + PRESENCE_KEPT)
        };
        let arrival = self.present.iter().find(|user| !listed.contains(&user.0)).map(|user| Action::Arrive(user.0));
        arrival.or_else(|| listed.iter().copied().find(|user| !is_expected(UserId(*user))).map(Action::Depart))
    }

    /// Whether a starter who has never joined may still be connecting.
    pub(crate) fn awaits_starter(&self, now: Instant) -> bool {
        self.hosted.is_none_or(|since| now < since + STARTER_AWAITED)
    }

    pub(crate) fn since_last_departure(&self) -> Option<Duration> {
        self.last_departure.map(|at| at.elapsed())
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::voice_calls::row::{RejoinTerms, device_hash};

    use super::*;

    fn call(joined: &[u64], present: &[u64], now: Instant) -> Attendance {
        let mut attendance = Attendance::default();
        attendance.host(|| joined.iter().copied().map(UserId).collect(), &Meeting::default(), now);
        present.iter().for_each(|user| attendance.arrive(UserId(*user)));
        attendance
    }

    #[test]
    fn a_direct_call_ends_with_the_first_hang_up_and_any_other_with_the_last() {
        let now = Instant::now();
        let mut attendance = call(&[], &[1, 2, 2], now);
        attendance.depart(UserId(2), false, now);
        assert!(!attendance.is_over(true, now + RINGING), "the second has changed devices");
        attendance.depart(UserId(1), true, now);
        assert!(attendance.is_over(true, now) && !attendance.is_over(false, now + RINGING));
        attendance.depart(UserId(2), true, now);
        assert!(attendance.is_over(false, now));
    }

    #[test]
    fn the_list_follows_a_hang_up_at_once_and_an_interruption_later() {
        let now = Instant::now();
        let mut attendance = call(&[1, 2, 3], &[2, 3], now);
        assert!(attendance.correct(&[1, 2], now) == Some(Action::Arrive(3)));
        assert!(attendance.correct(&[1, 2, 3], now).is_none(), "the first may be on the way from the last node");
        assert!(attendance.correct(&[1, 2, 3], now + PRESENCE_KEPT) == Some(Action::Depart(1)));
        attendance.depart(UserId(2), true, now);
        assert!(attendance.correct(&[1, 2, 3], now) == Some(Action::Depart(2)));
    }

    #[test]
    fn a_new_node_knows_who_had_left() {
        let mut attendance = Attendance::default();
        attendance.host(
            || vec![UserId(1), UserId(2)],
            &Meeting { present: vec![1], ..Meeting::default() },
            Instant::now(),
        );
        assert_eq!([1, 2, 3].map(|user| attendance.has_left_earlier(UserId(user))), [false, true, false]);
        assert!(!call(&[1, 2], &[], Instant::now()).has_left_earlier(UserId(2)));
    }

    #[test]
    fn a_new_node_knows_the_last_device_when_nobody_is_listed() {
        let terms = RejoinTerms { user: 1, device: Some(device_hash("phone")), ..RejoinTerms::default() };
        let mut attendance = Attendance::default();
        attendance.host(|| vec![UserId(1)], &Meeting { rejoins: vec![terms], ..Meeting::default() }, Instant::now());
        assert_eq!(["laptop", "phone"].map(|device| attendance.choices.is_displaced(UserId(1), device)), [true, false]);
    }

    #[test]
    fn a_place_is_kept_for_a_while_and_not_after_a_hang_up() {
        let now = Instant::now();
        let mut attendance = call(&[1, 2, 3], &[2, 3], now);
        attendance.depart(UserId(2), true, now);
        attendance.depart(UserId(3), false, now + PLACE_KEPT / 2);
        let awaited = |at| [1, 2, 3, 4].map(|user| attendance.awaits(UserId(user), at));
        assert_eq!(awaited(now + PLACE_KEPT / 2), [true, false, true, false]);
        assert_eq!(awaited(now + PLACE_KEPT), [false, false, true, false]);
        assert_eq!(awaited(now + PLACE_KEPT * 2), [false; 4]);
    }

    #[test]
    fn a_call_waits_for_an_answer_and_for_those_who_have_not_hung_up() {
        let now = Instant::now();
        let ringing = call(&[], &[1], now);
        assert!(!ringing.is_over(true, now + EMPTY_MAX) && ringing.is_over(true, now + RINGING));
        let (mut moved, mut lost, restored) =
            (call(&[1, 2], &[1], now), call(&[], &[1, 2], now), call(&[1, 2], &[], now));
        moved.depart(UserId(1), true, now);
        lost.depart(UserId(2), false, now);
        lost.depart(UserId(1), true, now);
        for mut attendance in [moved, lost, restored] {
            assert!(!attendance.is_over(false, now + EMPTY_MAX / 2) && attendance.is_over(false, now + EMPTY_MAX));
            attendance.stop_hosting();
            assert!(!attendance.is_over(false, now + EMPTY_MAX), "only the host ends a call");
        }
    }
}
