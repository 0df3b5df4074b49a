//! One scenario for each rule of retention between sites.

use holdfast::core::chat::Reply;
use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::ids::ChannelId;
use holdfast::core::keys::Key;
use holdfast::core::limits::DAY_MS;
use holdfast::core::refusal::RefusalCode;
use holdfast::core::retention::clock::{self, ExpiryPause};
use holdfast::core::retention::commands::{Action, RaiseFloor};
use holdfast::core::retention::policy::{self, CHANNELS, ZONES};
use holdfast::core::retention::row::Floor;
use holdfast::core::retention::{floor, holds, jobs};
use holdfast::core::rows;
use holdfast::core::sites::mutation::{BROKEN, Mutation};
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};
use holdfast::core::view::View;

use super::super::agreement;
use super::super::world::{EVERYTHING, Site, by, message, settle, sixteen};
use super::{change, hold};

/// Two trusted sites whose channels keep messages for three days.
struct Two {
    sites: [Site; 2],
    channel: u64,
    user: u64,
}

impl Two {
    fn new() -> Self {
        let mut first = Site::founded();
        first.become_site();
        let (second, channel, user) = (first.invite(false), first.channel_id("general"), first.user_id("mia"));
        assert!(first.approve(Terms::Retention(change(CHANNELS, 3, 0))));
        let mut two = Self { sites: [first, second], channel, user };
        two.sync();
        two.pass(8);
        // The second site verifies its first date when it has heard of the first site's.
        two.sync();
        two.sites[1].tick();
        two.sync();
        two
    }

    fn sync(&mut self) {
        settle(&mut self.sites, &[(0, 1)]);
    }

    fn pass(&mut self, days: u32) {
        for site in &mut self.sites {
            for _ in 0..days {
                site.node.now_ms += DAY_MS;
                site.tick();
            }
        }
    }

    fn send(&mut self, at: usize, stream: u64, text: &str) {
        let client = self.sites[at].node.index << 1 | at as u64;
        self.sites[at].ok(by(self.user), message(stream, client, text));
    }

    fn edit(&mut self, at: usize, text: &str) {
        let edit = c::EditMessage { channel: self.channel, seq: 1, version: 1, body: text.into(), calls: None };
        self.sites[at].ok(by(self.user), Command::EditMessage(edit));
    }

    /// Both sites have a message that is old enough to expire.
    fn with_old_message() -> Self {
        let mut two = Self::new();
        two.send(0, two.channel, "old");
        two.sync();
        two.pass(4);
        two
    }

    fn place_hold(&mut self, at: usize) -> u64 {
        let Ok(Reply::Hold(id)) = self.sites[at].admin(hold(0, &[self.channel], &[])).outcome else { panic!() };
        id
    }

    fn deliver(&mut self, from: usize, bytes: usize) {
        let packet = self.sites[from].pack_with_files(1 - from as u32, bytes);
        self.sites[1 - from].receive(from as u32, &packet);
    }

    fn converge(&mut self) {
        self.sync();
        self.sites.iter_mut().for_each(|site| assert!(site.job(jobs::purge)));
        self.sync();
        self.sites.iter().for_each(agreement::is_consistent);
        agreement::agree(&self.sites[0], &self.sites[1], false);
    }

    fn has_evidence(&self, at: usize, text: &str) -> bool {
        self.sites[at].evidence().iter().any(|(_, body)| body == text)
    }
}

/// An imported message has a high ID and an old time, so its floor passes over the IDs of live messages.
fn a_floor_spares_newer_messages_with_lower_ids() {
    let mut two = Two::new();
    two.send(0, two.channel, "new");
    let (site, channel) = (&mut two.sites[0], two.channel);
    let floor =
        Floor { marks: [(0, site.messages(channel)[0].id + 1)].into(), before_ms: site.node.now_ms - 4 * DAY_MS };
    site.ok(Actor::system(), Action::RaiseFloor(RaiseFloor { channel, floor }));
    two.converge();
    assert_eq!(two.sites[1].texts(channel), ["new"]);
}

fn replies_and_quotes_outlive_what_they_refer_to() {
    let mut two = Two::with_old_message();
    let (channel, user) = (two.channel, by(two.user));
    assert!(two.sites[0].job(jobs::run));
    let opened = two.sites[1].ok(user.clone(), Command::OpenThread(c::OpenThread { channel, seq: 1 }));
    let Ok(Reply::Thread { id: thread, .. }) = opened.outcome else { panic!() };
    two.send(1, thread.0, "reply");
    let extras = Some(rows::Extras { quote: 1, ..Default::default() });
    let quote = c::SendMessage { channel, client_id: sixteen(1), body: "quote".into(), extras, ..Default::default() };
    two.sites[1].ok(user, Command::SendMessage(quote));
    two.converge();
    for site in &two.sites {
        assert_eq!(
            (site.texts(channel), site.texts(thread.0)),
            (vec![String::new(), "quote".into()], vec!["reply".into()])
        );
    }
    two.pass(4);
    assert!(two.sites[1].job(jobs::run));
    two.converge();
    for site in &two.sites {
        assert!(site.messages(channel).is_empty() && site.node.view.get(&Key::Thread(thread)).unwrap().is_none());
    }
}

fn a_late_edit_is_preserved_and_brings_nothing_back() {
    let mut two = Two::with_old_message();
    two.place_hold(0);
    assert!(two.sites[0].job(jobs::run));
    two.edit(1, "late");
    two.deliver(1, EVERYTHING);
    assert_eq!(two.sites[0].texts(two.channel), [""; 0]);
    assert!(two.has_evidence(0, "late"), "the second site may be lost before it hears of the hold");
    two.converge();
    assert!([0, 1].iter().all(|at| two.has_evidence(*at, "old") && two.has_evidence(*at, "late")));
}

fn expiry_starts_no_repair() {
    let mut two = Two::with_old_message();
    assert!(two.sites[0].job(jobs::run));
    for from in [0, 1, 0, 1, 0, 1] {
        two.deliver(from, EVERYTHING);
        assert_eq!(two.sites[1 - from].peer(from as u32).differing, [0; 0]);
    }
}

/// A cell travels with its current value, so an older journal row can carry a floor that is newer than a hold.
fn a_floor_that_overtakes_a_hold_waits_for_it() {
    let mut two = Two::with_old_message();
    two.send(0, two.channel, "held");
    two.sync();
    assert!(two.sites[0].job(jobs::run));
    two.place_hold(0);
    two.pass(4);
    assert!(two.sites[0].job(jobs::run));
    while floor::of(&two.sites[1].node.view, ChannelId(two.channel)).unwrap().marks.is_empty() {
        two.deliver(0, 1);
    }
    assert_eq!(holds::all(&two.sites[1].node.view).unwrap(), []);
    two.sites[1].job(jobs::purge);
    assert!(two.has_evidence(1, "held"), "the first site may be lost before it sends its evidence");
    two.converge();
    assert!(two.sites[1].messages(two.channel).is_empty() && two.has_evidence(1, "held"));
}

fn of_concurrent_changes_the_one_that_keeps_more_wins() {
    let mut two = Two::new();
    let id = two.place_hold(0);
    two.sync();
    two.sites[1].admin(hold(id, &[], &[two.user]));
    two.sites[1].admin(Action::SetPolicy(change(CHANNELS, 90, 0)));
    two.pass(1);
    assert!(two.sites[0].approve(Terms::HoldRelease(id)));
    two.sites[0].admin(Action::SetPolicy(change(CHANNELS, 30, 5)));
    two.converge();
    for site in &two.sites {
        assert_eq!(holds::active(&site.node.view).unwrap()[0].1.users, [two.user]);
        assert_eq!(
            policy::of_channel(&site.node.view, ChannelId(two.channel), u64::MAX).ok(),
            change(0, 90, 5).periods
        );
    }
}

fn a_clock_ten_years_ahead_removes_nothing() {
    let mut two = Two::new();
    two.send(0, two.channel, "new");
    two.sync();
    two.sites[1].node.now_ms += 3_650 * DAY_MS;
    for _ in 0..2 {
        two.pass(1);
        two.sites[1].job(jobs::run);
        two.converge();
    }
    assert!(two.sites.iter().all(|site| site.texts(two.channel) == ["new"]));
    assert_eq!(clock::pause(&two.sites[1].node.view, two.sites[1].node.now_ms).unwrap(), Some(ExpiryPause::Clock));
}

fn a_site_erases_a_lost_zone_only_after_handing_it_over() {
    let mut two = Two::new();
    let channel = two.channel;
    two.sites[0].admin(Action::SetPolicy(change(CHANNELS, 0, 0)));
    assert!(two.sites[0].approve(Terms::Retention(change(ZONES, 7, 0))));
    two.send(0, channel, "shared");
    two.sync();
    two.send(1, channel, "only here");
    two.sites[0].zone("home", 0b01, &[channel, two.user]);
    two.deliver(0, EVERYTHING);
    for days in [0, 8] {
        two.pass(days);
        assert!(two.sites[1].job(jobs::run));
    }
    assert_eq!(two.sites[1].texts(channel), ["shared", "only here"]);
    two.sync();
    two.deliver(0, EVERYTHING);
    assert!(two.sites[1].job(jobs::run));
    let is_left = |key: &Key| matches!(key, Key::SiteCell(scope, _) | Key::Message(ChannelId(scope), _) if [channel, two.user].contains(scope));
    assert_eq!(two.sites[1].node.view.iter().find(|(key, _)| is_left(key)), None);
    two.sites[0].zone("home", 0b11, &[channel]);
    two.converge();
    assert_eq!(two.sites[1].texts(channel), ["shared", "only here"]);
    assert_eq!(floor::first_seq(&two.sites[1].node.view, ChannelId(channel)).unwrap(), 3, "no seq is used twice");
}

#[test]
fn each_scenario_holds_and_fails_when_its_rule_is_broken() {
    let all: [(Mutation, fn()); 9] = [
        (Mutation::FloorById, a_floor_spares_newer_messages_with_lower_ids),
        (Mutation::ExpiredIsMissing, replies_and_quotes_outlive_what_they_refer_to),
        (Mutation::ExpiredReturns, a_late_edit_is_preserved_and_brings_nothing_back),
        (Mutation::DropEvidence, a_late_edit_is_preserved_and_brings_nothing_back),
        (Mutation::DigestWhilePurging, expiry_starts_no_repair),
        (Mutation::PurgeEarly, a_floor_that_overtakes_a_hold_waits_for_it),
        (Mutation::LatestRetentionWins, of_concurrent_changes_the_one_that_keeps_more_wins),
        (Mutation::TrustClock, a_clock_ten_years_ahead_removes_nothing),
        (Mutation::EvictUnconfirmed, a_site_erases_a_lost_zone_only_after_handing_it_over),
    ];
    let passes = |scenario, broken| {
        BROKEN.set(broken);
        std::panic::catch_unwind(scenario).is_ok()
    };
    let outcomes = all.map(|(mutation, scenario)| (mutation, passes(scenario, None), passes(scenario, Some(mutation))));
    assert_eq!(outcomes, all.map(|(mutation, _)| (mutation, true, false)));
}

#[test]
fn a_site_that_is_too_old_refuses_policies_and_holds_and_pauses_expiry() {
    let mut two = Two::with_old_message();
    let old = Profile { addresses: vec!["https://b.example".into()], ..Profile::default() };
    two.sites[1].ok(Actor::system(), profile::action(Kind::SiteProfile, 0, &old));
    two.sync();
    for action in [hold(0, &[two.channel], &[]), Action::SetPolicy(change(CHANNELS, 3, 30))] {
        assert_eq!(two.sites[0].run(Actor::operator(), action).outcome.unwrap_err().code, RefusalCode::SiteTooOld);
    }
    assert!(!two.sites[0].job(jobs::run));
    assert_eq!(two.sites[0].texts(two.channel), ["old"]);
}

#[test]
fn a_server_with_expired_messages_becomes_a_site() {
    let mut first = Site::founded();
    let (channel, user) = (first.channel_id("general"), first.user_id("mia"));
    assert!(first.approve(Terms::Retention(change(CHANNELS, 3, 0))));
    (1..100).for_each(|client| drop(first.ok(by(user), message(channel, client, "old"))));
    first.node.now_ms += 8 * DAY_MS;
    let opened = first.ok(by(user), Command::OpenThread(c::OpenThread { channel, seq: 2 }));
    let Ok(Reply::Thread { id: thread, .. }) = opened.outcome else { panic!() };
    first.ok(by(user), message(thread.0, 100, "reply"));
    first.ok(by(user), message(channel, 101, "new"));
    first.admin(Action::Run(true));
    assert!(first.job(jobs::run));
    first.become_site();
    let second = first.invite(false);
    let mut two = Two { sites: [first, second], channel, user };
    two.converge();
    assert_eq!(two.sites[1].texts(thread.0), ["reply"]);
    let reader = two.sites[1].user_id("adam");
    two.sites[1].ok(by(reader), Command::MarkRead(c::MarkRead { marks: vec![c::ReadMark { channel, seq: 2 }] }));
    two.sync();
    let key = Key::Membership(holdfast::core::ids::UserId(reader), ChannelId(channel));
    assert!(matches!(two.sites[0].node.view.get(&key), Ok(Some(rows::Value::Membership(row))) if row.read_seq == 100));
}

#[test]
fn a_restore_preserves_a_conversation_that_a_held_person_joined_after_the_backup() {
    let mut two = Two::with_old_message();
    let (channel, site) = (two.channel, &mut two.sites[0]);
    let (backup, user) = (site.copy(2), site.user_id("olga"));
    site.admin(hold(0, &[], &[user]));
    site.ok(by(user), Command::PutMember(c::PutMember { channel, user, role: None }));
    assert!(site.job(jobs::run));
    site.restore(backup);
    assert!(site.messages(channel).is_empty() && two.has_evidence(0, "old"));
}

#[test]
fn a_forced_promotion_pauses_expiry_until_it_is_confirmed() {
    let Two { sites: [mut site, _], channel, .. } = Two::with_old_message();
    site.ok(
        Actor::system(),
        Command::NotePair(c::NotePair { what: c::PairEvent::PromotedByForce.into(), ..Default::default() }),
    );
    assert!(!site.job(jobs::run));
    assert_eq!(site.texts(channel), ["old"]);
    site.admin(Action::Run(true));
    assert!(site.job(jobs::run) && site.messages(channel).is_empty());
}

#[test]
fn a_tails_reply_in_a_purged_thread_reaches_both_sites() {
    let mut two = Two::with_old_message();
    let (channel, fork, winner) = (two.channel, two.sites[0].copy(1), two.sites[0].copy(2));
    let Ok(Reply::Thread { id, .. }) =
        two.sites[0].ok(by(two.user), Command::OpenThread(c::OpenThread { channel, seq: 1 })).outcome
    else {
        panic!()
    };
    two.send(0, id.0, "late");
    let loser = std::mem::replace(&mut two.sites[0], winner);
    assert!(two.sites.iter_mut().all(|site| site.job(jobs::run) && site.messages(channel).is_empty()));
    for item in holdfast::core::merge::salvage(&fork.node.view, &loser.log[fork.log.len()..]).unwrap().items {
        two.sites[0].ok(Actor::system(), Command::Salvage(item));
    }
    two.sync();
    for site in &mut two.sites {
        assert!(site.job(jobs::run));
        assert_eq!(site.texts(id.0), ["late"]);
        agreement::is_consistent(site);
    }
}
