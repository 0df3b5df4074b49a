//! Where evidence and other extensions go, and where they do not.

use holdfast::core::chat::Reply;
use holdfast::core::command::{self as c, Command, RULES};
use holdfast::core::compliance::terms::Terms;
use holdfast::core::limits::DAY_MS;
use holdfast::core::retention::commands::Action as Retention;
use holdfast::core::retention::policy::CHANNELS;
use holdfast::core::retention::{clock, jobs};
use holdfast::core::sites::commands::Action;
use holdfast::core::sites::extension::fills;
use holdfast::core::sites::packet::Packet;

use super::super::traps::{pass, three, three_under};
use super::super::world::{EVERYTHING, Site, by, message, settle};
use super::{change, hold};

/// The second site is between the others.
const CHAIN: [(usize, usize); 2] = [(0, 1), (1, 2)];

fn sync(sites: &mut [Site; 3]) {
    for _ in 0..3 {
        pass(sites, 1);
        sites.iter_mut().for_each(|site| {
            site.upgrade();
            site.tick();
        });
        settle(sites, &CHAIN);
    }
}

/// Sends and deletes a message, so that no other site sees its text.
fn send_and_delete(site: &mut Site, (user, channel): (u64, u64), text: &str) {
    site.ok(by(user), message(channel, site.node.now_ms, text));
    let seq = site.messages(channel).len() as u64;
    site.ok(by(user), Command::DeleteMessage(c::DeleteMessage { channel, seq, version: 1 }));
}

fn has(site: &Site, text: &str) -> bool {
    site.evidence().iter().any(|(_, body)| body == text)
}

fn held((mut sites, mia, general): ([Site; 3], u64, u64)) -> ([Site; 3], (u64, u64)) {
    sync(&mut sites);
    sites[0].admin(hold(0, &[], &[mia]));
    sync(&mut sites);
    (sites, (mia, general))
}

#[test]
fn evidence_is_relayed_within_its_zone() {
    let (mut sites, (mia, general)) = held(three(false));
    let secret = sites[0].channel_id("secret");
    sites[0].zone("near", 0b011, &[secret]);
    sync(&mut sites);
    for (channel, text) in [(general, "everywhere"), (secret, "near")] {
        send_and_delete(&mut sites[0], (mia, channel), text);
        sync(&mut sites);
    }
    assert_eq!(sites.each_ref().map(|site| has(site, "everywhere")), [true; 3]);
    assert_eq!(sites.each_ref().map(|site| has(site, "near")), [true, true, false]);
}

#[test]
fn a_branch_hands_over_its_evidence_and_gets_none() {
    let (mut sites, place) = held(three(true));
    for (at, text) in [(0, "of the head office"), (2, "of the branch")] {
        send_and_delete(&mut sites[at], place, text);
        sync(&mut sites);
    }
    assert_eq!(sites.each_ref().map(|site| has(site, "of the head office")), [true, true, false]);
    assert_eq!(sites.each_ref().map(|site| has(site, "of the branch")), [true; 3]);
    for name in ["In between", "Last"] {
        let rename = sites[2].update_user(place.0, |update| update.display_name = Some(name.into()));
        sites[2].ok(by(place.0), rename);
        pass(&mut sites, 1);
    }
    sync(&mut sites);
    assert!(has(&sites[0], "In between\nmia"));
}

#[test]
fn evidence_from_before_an_update_is_sent_after_it() {
    let (mut sites, place) = held(three_under(4, false));
    send_and_delete(&mut sites[0], place, "old");
    sync(&mut sites);
    assert!(!has(&sites[2], "old"));
    assert!(!fills::is_confirmed(&sites[0].node.view, &sites[0].own(), 1).unwrap());
    sites[0].set_rules(RULES);
    sync(&mut sites);
    assert!(sites.iter().all(|site| has(site, "old")));
    assert!(fills::is_confirmed(&sites[0].node.view, &sites[0].own(), 1).unwrap());
}

#[test]
fn an_unknown_sort_is_stored_and_relayed() {
    let (mut sites, (mia, _)) = held(three(false));
    let secret = sites[1].channel_id("secret");
    send_and_delete(&mut sites[1], (mia, secret), "text");
    let mut packet = sites[1].pack(0, EVERYTHING);
    let mut newer = packet.extensions[0].clone();
    newer.name.text = "of a later version".into();
    packet.extensions.push(newer.clone());
    sites[0].receive(1, &packet).unwrap().outcome.unwrap();
    let is_relayed = |packet: Packet| packet.extensions.iter().any(|fact| fact.name == newer.name);
    assert!(is_relayed(sites[0].pack(2, EVERYTHING)));
    sync(&mut sites);
    let mut new = sites[0].invite(false);
    let number = new.own().number;
    let is_filled = (0..5).any(|_| {
        sites[0].receive(number, &new.pack(0, EVERYTHING));
        let packet = sites[0].pack(number, EVERYTHING);
        new.receive(0, &packet);
        is_relayed(packet)
    });
    assert!(is_filled, "a first fill leaves it out");
}

#[test]
fn evidence_that_arrives_with_the_release_of_its_hold_is_taken() {
    let (mut sites, mia, general) = three(false);
    sync(&mut sites);
    let Ok(Reply::Hold(id)) = sites[0].admin(hold(0, &[], &[mia])).outcome else { panic!() };
    send_and_delete(&mut sites[0], (mia, general), "text");
    pass(&mut sites, 1);
    assert!(sites[0].approve(Terms::HoldRelease(id)));
    sync(&mut sites);
    assert!(sites.iter().all(|site| has(site, "text")));
}

#[test]
fn evidence_that_a_wrong_date_has_ended_returns_when_the_clock_is_corrected() {
    let (mut sites, mia, general) = three(false);
    sites[0].admin(Retention::SetPolicy(change(CHANNELS, 0, 30)));
    sync(&mut sites);
    send_and_delete(&mut sites[0], (mia, general), "text");
    sync(&mut sites);
    sites[1].node.now_ms += 365 * DAY_MS;
    sites[1].admin(Retention::Run(true));
    assert!(sites[1].job(jobs::run));
    sync(&mut sites);
    let is_safe = |sites: &[Site; 3]| fills::is_confirmed(&sites[0].node.view, &sites[0].own(), 1).unwrap();
    assert!(!has(&sites[1], "text") && !is_safe(&sites));
    sites[1].node.now_ms -= 365 * DAY_MS;
    sync(&mut sites);
    assert!(has(&sites[1], "text") && is_safe(&sites));
}

#[test]
fn joined_sites_do_not_verify_each_other_after_the_first_is_lost() {
    let (mut sites, ..) = three(false);
    sites[0].admin(Retention::SetPolicy(change(CHANNELS, 0, 30)));
    sites[1..].iter_mut().for_each(|site| site.node.now_ms += 365 * DAY_MS);
    sync(&mut sites);
    sites[1].admin(Action::Remove(0));
    for _ in 0..2 {
        settle(&mut sites, &[(1, 2)]);
        sites[1..].iter_mut().for_each(Site::tick);
    }
    assert!(sites[1..].iter().all(|site| !clock::is_plausible(&site.node.view, site.node.now_ms).unwrap()));
}
