//! Retention in a diverged tail.

use std::cell::RefCell;

use holdfast::core::command::{
    CreateChannel, Decision, OpenDirect, OpenThread, PutMember, RULES, RaiseRules, React, RemoveMember, ResolveConflict,
};
use holdfast::core::compliance::commands::{Action as Approval, ApprovalRequest};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::limits::DAY_MS;
use holdfast::core::retention::commands::{Action, HoldOrder, PolicyChange};
use holdfast::core::retention::row::{Hold, HoldNote, RetentionPeriods};
use holdfast::core::retention::{holds, jobs, policy, scan};
use holdfast::core::scrub;
use holdfast::core::view::ViewError;

use super::*;
use crate::replay::live::live;

impl Side {
    /// With a channel whose messages expire after five days.
    fn with_policy() -> (Self, u64) {
        let mut side = Self::founded();
        side.run_as(Actor::system(), Command::RaiseRules(RaiseRules { rules: RULES }));
        let target = side.by_founder(Command::CreateChannel(CreateChannel {
            kind: 2,
            name: "hall".into(),
            ..Default::default()
        }));
        let periods = Some(RetentionPeriods { delete_after_days: 5, preserve_days: 0 });
        side.approve(Terms::Retention(PolicyChange { target, periods }));
        (side, target)
    }

    fn approve(&mut self, terms: Terms) {
        let request = ApprovalRequest { subject: terms.subject().into(), reason: "x".into(), terms: Some(terms) };
        let id = self.run_as(Actor::operator(), Approval::Request(request));
        self.by_founder(Approval::Approve(id).into());
    }

    fn run_as(&mut self, actor: Actor, command: impl Into<Command>) -> u64 {
        self.order(&Envelope { actor: Some(actor), command: Some(command.into()) }).outcome.unwrap();
        self.log.last().unwrap().id()
    }

    fn split(&self) -> Self {
        let mut tail = self.fork(2);
        tail.run_as(Actor::system(), Command::RaiseRules(RaiseRules { rules: RULES }));
        tail
    }

    fn place_hold(&mut self, channel: u64) {
        self.order_hold(0, Hold { channels: vec![channel], ..Hold::default() });
    }

    fn order_hold(&mut self, id: u64, scope: Hold) {
        let note = HoldNote { name: "12".into(), ..HoldNote::default() };
        self.by_founder(Action::Hold(HoldOrder { id, scope, note }).into());
    }

    /// An empty text deletes the message.
    fn change(&mut self, (channel, seq): (u64, u64), body: &str) {
        let version = State::of(&self.node).messages[&channel][&seq].edits + 1;
        self.by_founder(match body {
            "" => Command::DeleteMessage(DeleteMessage { channel, seq, version }),
            _ => Command::EditMessage(EditMessage { channel, seq, version, body: body.into(), calls: None }),
        });
    }

    fn expire_after(&mut self, days: u64) {
        self.node.now_ms += days * DAY_MS;
        self.by_founder(Action::Run(true).into());
        let cell = RefCell::new(self);
        jobs::run(&live(&cell, |side| &side.node), &mut |action| {
            cell.borrow_mut().run_as(Actor::system(), action);
            Ok(())
        })
        .unwrap();
    }

    /// The texts of a channel and its threads, sorted.
    fn shown(&self, channel: u64) -> Vec<String> {
        let mut texts = Vec::new();
        scan::messages::<ViewError>(&self.node.view, ChannelId(channel), |_, row| {
            texts.extend((row.deleted_ms == 0).then(|| row.body.clone()));
            Ok(())
        })
        .unwrap();
        texts.sort();
        texts
    }

    fn preserved(&self) -> Vec<String> {
        let texts = scan::preserved(&self.node.view).map(|found| found.unwrap().1.body.clone());
        Vec::from_iter(BTreeSet::from_iter(texts))
    }
}

#[test]
fn the_hold_and_the_evidence_of_a_tail_are_kept_and_its_purge_is_dropped() {
    let (mut active, channel) = Side::with_policy();
    active.say(channel, "shared");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.place_hold(channel);
    tail.change((channel, 1), "second");
    tail.change((channel, 1), "third");
    tail.say(channel, "taken back");
    tail.change((channel, 2), "");
    tail.say(channel, "only there");
    tail.expire_after(8);
    assert!(tail.shown(channel).is_empty());

    active.node.now_ms = tail.node.now_ms + 1;
    propose(&mut active, &tail.plan(&fork, base));
    assert_eq!(active.shown(channel), ["only there", "third"]);
    assert_eq!(holds::active(&active.node.view).unwrap().len(), 1);
    assert_eq!(active.preserved(), ["second", "shared", "taken back"]);
}

#[test]
fn the_hold_of_a_tail_recovers_what_the_other_side_has_removed() {
    let (mut active, channel) = Side::with_policy();
    // More than one item can carry.
    let mut lost = Vec::from_iter((10..40).map(|number| format!("{number} {}", "expired".repeat(500))));
    lost.iter().for_each(|text| active.say(channel, text));
    active.node.now_ms += 6 * DAY_MS;
    ["first", "stays", "in its edit history"].iter().for_each(|text| active.say(channel, text));
    active.change((channel, 31), "deleted");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.place_hold(channel);
    active.change((channel, 31), "");
    active.change((channel, 33), "edited");
    active.expire_after(2);
    assert!(active.preserved().is_empty());

    propose(&mut active, &tail.plan(&fork, base));
    lost.extend(["deleted", "first"].map(String::from));
    assert_eq!(active.preserved(), lost);
    assert_eq!(active.shown(channel), ["edited", "stays"]);
}

#[test]
fn a_tails_hold_on_a_person_covers_a_channel_that_they_left_on_the_other_side() {
    let (mut active, channel) = Side::with_policy();
    let user = *State::of(&active.node).users.iter().find(|(_, row)| row.username == "mia").unwrap().0;
    active.by_founder(Command::PutMember(PutMember { channel, user, role: None }));
    active.say(channel, "by another");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.order_hold(0, Hold { users: vec![user], ..Hold::default() });
    active.by_founder(Command::RemoveMember(RemoveMember { channel, user }));
    active.expire_after(8);
    propose(&mut active, &tail.plan(&fork, base));
    active.expire_after(9);
    assert_eq!(active.preserved(), ["by another"]);
}

#[test]
fn a_tails_hold_on_a_former_member_recovers_the_whole_conversation() {
    let (mut active, channel) = Side::with_policy();
    let user = *State::of(&active.node).users.iter().find(|(_, row)| row.username == "mia").unwrap().0;
    active.by_founder(Command::PutMember(PutMember { channel, user, role: None }));
    active.say(channel, "by another");
    active.run_as(
        Actor { user, ..Actor::default() },
        Command::React(React { channel, seq: 1, emoji: "👍".into(), back: false }),
    );
    active.by_founder(Command::RemoveMember(RemoveMember { channel, user }));
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.order_hold(0, Hold { users: vec![user], ..Hold::default() });
    active.expire_after(8);
    propose(&mut active, &tail.plan(&fork, base));
    assert_eq!(active.preserved(), ["by another", "👍"]);
}

#[test]
fn a_tails_extension_recovers_the_evidence_of_a_hold_that_the_other_side_released() {
    let (mut active, channel) = Side::with_policy();
    active.place_hold(channel);
    let hold = active.log.last().unwrap().id();
    ["deleted", "expired"].iter().for_each(|text| active.say(channel, text));
    active.change((channel, 1), "");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.node.now_ms += DAY_MS;
    tail.order_hold(hold, Hold::default());
    active.approve(Terms::HoldRelease(hold));
    active.expire_after(8);
    assert!(active.preserved().is_empty());
    propose(&mut active, &tail.plan(&fork, base));
    active.expire_after(9);
    assert_eq!(active.preserved(), ["deleted", "expired"]);
}

#[test]
fn a_hold_and_a_policy_follow_a_conversation_that_both_sides_opened() {
    let (mut active, _) = Side::with_policy();
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    let user = *State::of(&active.node).users.keys().last().unwrap();
    let [kept, target] = [&mut active, &mut tail].map(|side| side.by_founder(Command::OpenDirect(OpenDirect { user })));
    let periods = RetentionPeriods { delete_after_days: 0, preserve_days: 9 };
    tail.place_hold(target);
    tail.by_founder(Action::SetPolicy(PolicyChange { target, periods: Some(periods) }).into());
    propose(&mut active, &tail.plan(&fork, base));
    assert_eq!(holds::active(&active.node.view).unwrap()[0].1.channels, [kept]);
    assert_eq!(policy::of_channel(&active.node.view, ChannelId(kept), active.node.now_ms).unwrap(), periods);
}

#[test]
fn replies_survive_the_expiry_of_their_root_at_any_point_of_the_merge() {
    let (mut active, channel) = Side::with_policy();
    let open = |side: &mut Side, seq| side.by_founder(Command::OpenThread(OpenThread { channel, seq }));
    ["with a thread", "without one"].iter().for_each(|text| active.say(channel, text));
    let shared = open(&mut active, 1);
    active.say(shared, "old reply");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    tail.say(channel, "root in the tail");
    tail.change((shared, 1), "");
    tail.node.now_ms += 6 * DAY_MS;
    for (thread, text) in [(shared, "a"), (open(&mut tail, 2), "b"), (open(&mut tail, 3), "c")] {
        (1..=2).for_each(|number| tail.say(thread, &format!("{text}{number}")));
    }
    let items = tail.plan(&fork, base).items;
    active.node.now_ms += 8 * DAY_MS;
    for done in 0..=items.len() {
        let mut side = active.fork(3);
        side.run_as(Actor::system(), Command::RaiseRules(RaiseRules { rules: RULES }));
        for part in [&items[..done], &items[done..]] {
            propose(&mut side, &Merge { items: part.to_vec(), ..Merge::default() });
            side.expire_after(0);
        }
        assert_eq!(side.shown(channel), ["a1", "a2", "b1", "b2", "c1", "c2"], "{done}");
        assert_eq!(Vec::from_iter(State::of(&side.node).messages[&shared].keys().copied()), [2, 3]);
        assert!(!merge::has_open_conflicts(&side.node.view).unwrap(), "{done}");
        side.expire_after(5);
        assert!(side.node.view.iter().all(|(key, _)| !matches!(key, Key::Message(..) | Key::Thread(_))));
    }
}

#[test]
fn a_conflicting_edit_is_preserved_if_held_and_leaves_its_conflict_with_the_message() {
    for held_from in ["fork", "merge", "never"] {
        let (mut active, channel) = Side::with_policy();
        let reach = |side: &mut Side, moment| {
            if moment == held_from {
                side.place_hold(channel)
            }
        };
        active.say(channel, "shared");
        reach(&mut active, "fork");
        let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
        tail.change((channel, 1), "the losing text");
        active.change((channel, 1), "");
        propose(&mut active, &tail.plan(&fork, base));
        let is_preserved = |side: &Side| side.preserved().iter().any(|text| text == "the losing text");
        assert_eq!(is_preserved(&active), held_from == "fork");
        reach(&mut active, "merge");

        active.by_founder(scrub::Action::Start(u64::MAX).into());
        assert!(kept_in_conflicts(&active.node).contains("the losing text"), "it can still be taken");
        let (conflict, decision) = (tail.log.last().unwrap().id(), Decision::Keep.into());
        active.by_founder(Command::ResolveConflict(ResolveConflict {
            conflict,
            version: 1,
            decision,
            ..Default::default()
        }));
        active.by_founder(scrub::Action::Start(u64::MAX).into());
        assert_eq!((kept_in_conflicts(&active.node).as_str(), is_preserved(&active)), ("", held_from != "never"));
    }
}

#[test]
fn a_tails_longer_period_recovers_what_the_other_side_has_expired() {
    let (mut active, channel) = Side::with_policy();
    active.expire_after(8);
    active.say(channel, "expired");
    let (base, fork, mut tail) = (active.log.len(), active.node.view.clone(), active.split());
    let periods = Some(RetentionPeriods { delete_after_days: 90, preserve_days: 0 });
    tail.by_founder(Action::SetPolicy(PolicyChange { target: channel, periods }).into());
    active.expire_after(8);
    propose(&mut active, &tail.plan(&fork, base));
    active.expire_after(9);
    assert_eq!(active.preserved(), ["expired"]);
    assert!(active.node.view.get(&Key::EarlyExpiry(ChannelId(channel))).unwrap().is_some(), "no alarm");
    active.expire_after(90);
    assert_eq!(active.preserved(), [""; 0]);
}
