//! What outlasts a participant's connection: their device, their mute, and what the host has turned off. The log passes the device and
//! the host's orders on to the next hosting node.

use std::collections::HashMap;

use holdfast_core::ids::UserId;
use holdfast_core::voice_calls::row::{RejoinTerms, device_hash};
use holdfast_sfu::Sending;

/// What was turned off for a participant whose page has not confirmed it yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Orders {
    pub(crate) mute: bool,
    pub(crate) stop_screen: bool,
    /// The reason for that is another's screen.
    pub(crate) is_replaced: bool,
}

#[derive(Default)]
struct Participant {
    /// The hash of the last join's. `None`: the user has been in the call only at an earlier node, and the log does not say.
    device: Option<u64>,
    /// When the user chose that device, in Unix milliseconds.
    chosen_ms: u64,
    /// What that page has said last at this node.
    said: Option<Sending>,
    orders: Orders,
}

#[derive(Default)]
pub(crate) struct Choices(HashMap<UserId, Participant>);

impl Choices {
    pub(crate) fn from_log(logged: &[RejoinTerms]) -> Self {
        let participant = |&RejoinTerms { user, device, mute, stop_screen, is_replaced, chosen_ms }| {
            (
                UserId(user),
                Participant { device, chosen_ms, said: None, orders: Orders { mute, stop_screen, is_replaced } },
            )
        };
        Self(logged.iter().map(participant).collect())
    }

    /// Terms that the log lacks. Orders to devices that are known to be on come first.
    pub(crate) fn unlogged(&self, logged: &[RejoinTerms]) -> Option<RejoinTerms> {
        let current = self.0.iter().map(|(user, &Participant { device, chosen_ms, said, orders })| {
            let Orders { mute, stop_screen, is_replaced } = orders;
            let is_urgent = said.is_some_and(|said| orders.apply(said) != said);
            (RejoinTerms { user: user.0, device, mute, stop_screen, is_replaced, chosen_ms }, is_urgent)
        });
        current
            .filter(|(terms, _)| !logged.contains(terms))
            .max_by_key(|(_, is_urgent)| *is_urgent)
            .map(|found| found.0)
    }

    /// Whether the user has joined on another device since, also if they have hung up there.
    pub(crate) fn is_displaced(&self, user: UserId, device: &str) -> bool {
        self.0.get(&user).and_then(|one| one.device).is_some_and(|last| last != device_hash(device))
    }

    /// Whether the user has chosen another device while this one was still connecting. A time after `now_ms` is of a wrong clock.
    pub(crate) fn is_overtaken(&self, user: UserId, device: &str, waited_ms: u64, now_ms: u64) -> bool {
        let since_the_click = now_ms.saturating_sub(waited_ms) + 1..=now_ms;
        self.is_displaced(user, device) && self.0.get(&user).is_some_and(|one| since_the_click.contains(&one.chosen_ms))
    }

    /// Notes when the user chose the device of their last join.
    pub(crate) fn set_chosen(&mut self, user: UserId, chosen_ms: u64) {
        self.0.entry(user).or_default().chosen_ms = chosen_ms;
    }

    pub(crate) fn has_joined_here(&self, user: UserId) -> bool {
        self.0.get(&user).is_some_and(|one| one.said.is_some())
    }

    pub(crate) fn was_muted(&self, user: UserId) -> bool {
        self.0.get(&user).is_some_and(|one| one.orders.mute || one.said.is_some_and(|said| said.muted))
    }

    pub(crate) fn order(&mut self, user: UserId, new: Orders) {
        let orders = &mut self.0.entry(user).or_default().orders;
        *orders = Orders {
            mute: orders.mute || new.mute,
            stop_screen: orders.stop_screen || new.stop_screen,
            is_replaced: orders.is_replaced && !new.stop_screen,
        };
    }

    /// What a join has to turn off. A join by hand is a new choice, so only an automatic one obeys earlier orders.
    pub(crate) fn due(&self, user: UserId, rejoin: bool, sending: Sending) -> Orders {
        let orders = self.0.get(&user).filter(|_| rejoin).map(|one| one.orders).unwrap_or_default();
        Orders { mute: orders.mute && !sending.muted, stop_screen: orders.stop_screen && sending.screen, ..orders }
    }

    pub(crate) fn join(&mut self, user: UserId, device: &str, said: Sending, orders: Orders) {
        let one = self.0.entry(user).or_default();
        *one = Participant { device: Some(device_hash(device)), said: Some(said), orders, ..*one };
    }

    /// Notes what a page says, and returns what it may send. An order holds until the page has said that the device is off.
    pub(crate) fn follow(&mut self, user: UserId, sending: Sending) -> Sending {
        let Participant { said, orders, .. } = self.0.entry(user).or_default();
        let before = said.replace(sending).unwrap_or(sending);
        orders.mute &= !before.muted && !sending.muted;
        orders.stop_screen &= before.screen && sending.screen;
        let allowed = orders.apply(sending);
        if allowed.screen && !before.screen {
            let presenters =
                self.0.iter_mut().filter(|(other, one)| **other != user && one.said.is_some_and(|said| said.screen));
            presenters.for_each(|(_, one)| (one.orders.stop_screen, one.orders.is_replaced) = (true, true));
        }
        allowed
    }
}

impl Orders {
    pub(crate) const fn apply(self, sending: Sending) -> Sending {
        Sending { muted: sending.muted || self.mute, screen: sending.screen && !self.stop_screen, ..sending }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const USER: UserId = UserId(1);
    const LIVE: Sending = Sending { muted: false, camera: false, screen: true, hand: false };
    const OFF: Sending = Sending { muted: true, screen: false, ..LIVE };
    const BOTH: Orders = Orders { mute: true, stop_screen: true, is_replaced: false };

    #[test]
    fn an_order_outlasts_a_lost_connection_until_the_page_confirms_it() {
        let mut choices = Choices::default();
        choices.join(USER, "laptop", LIVE, Orders::default());
        choices.order(USER, BOTH);
        assert_eq!(choices.follow(USER, LIVE), OFF, "that message has crossed the order");
        assert_eq!([true, false].map(|rejoin| choices.due(USER, rejoin, LIVE)), [BOTH, Orders::default()]);
        assert_eq!([OFF, LIVE].map(|sending| choices.follow(USER, sending)), [OFF, LIVE]);
        choices.follow(USER, OFF);
        choices.order(USER, BOTH);
        assert_eq!(choices.follow(USER, LIVE), LIVE, "the order had found nothing to turn off");
    }

    #[test]
    fn the_next_node_has_the_device_and_the_unconfirmed_orders() {
        let mut choices = Choices::default();
        choices.join(USER, "phone", LIVE, Orders::default());
        choices.order(USER, BOTH);
        let terms = choices.unlogged(&[]).unwrap();
        let next = Choices::from_log(&[terms]);
        assert!(next.is_displaced(USER, "laptop") && !next.is_displaced(USER, "phone") && !next.has_joined_here(USER));
        assert_eq!((next.due(USER, true, LIVE), next.unlogged(&[terms])), (BOTH, None));
        choices.follow(USER, OFF);
        assert_eq!(choices.unlogged(&[terms]), Some(RejoinTerms { mute: false, stop_screen: false, ..terms }));
        choices.order(USER, BOTH);
        assert_eq!(choices.unlogged(&[]), Some(terms), "a page that is cut off may have unmuted since");
    }

    #[test]
    fn a_join_that_arrives_after_a_later_one_is_overtaken() {
        let mut choices = Choices::default();
        choices.join(USER, "phone", OFF, Orders::default());
        choices.set_chosen(USER, 5_000);
        let next = Choices::from_log(choices.unlogged(&[]).as_slice());
        let joins =
            [("laptop", 7_000, 9_000), ("laptop", 1_000, 9_000), ("phone", 7_000, 9_000), ("laptop", 1_000, 2_000)];
        let overtaken = joins.map(|(device, waited_ms, now_ms)| next.is_overtaken(USER, device, waited_ms, now_ms));
        assert_eq!(overtaken, [true, false, false, false]);
    }

    #[test]
    fn a_replaced_screen_does_not_return() {
        let (mut choices, other) = (Choices::default(), UserId(2));
        choices.join(USER, "laptop", LIVE, Orders::default());
        choices.join(other, "desk", OFF, Orders::default());
        assert_eq!([LIVE, OFF].map(|sending| choices.follow(other, sending)), [LIVE, OFF]);
        assert_eq!(choices.due(USER, true, LIVE), Orders { mute: false, stop_screen: true, is_replaced: true });
    }

    #[test]
    fn the_last_device_and_its_mute_are_kept() {
        let mut choices = Choices::default();
        assert!(!choices.is_displaced(USER, "laptop") && !choices.was_muted(USER));
        choices.join(USER, "phone", OFF, Orders::default());
        assert!(
            choices.is_displaced(USER, "laptop") && !choices.is_displaced(USER, "phone") && choices.was_muted(USER)
        );
    }
}
