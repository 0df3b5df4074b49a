//! Buttons that are pressed apart: at separated sites, at a branch, and in a diverged tail.

use holdfast::core::chat::buttons::is_superseded;
use holdfast::core::command::{Actor, Command, PutMember, UpdateActions};
use holdfast::core::merge;

use super::traps::{converge, pass, three};
use super::world::{self, Site, by, sixteen};
use crate::replay::buttons::{complete, message, offer, press, queue};

fn offered() -> ([Site; 3], u64, u64) {
    let (mut sites, _, channel) = three(true);
    let (bot, owner) = (sites[0].user_id("bob"), sites[0].node.crowd.founder());
    sites[0].ok(owner, Command::PutMember(PutMember { channel, user: bot, role: None }));
    sites[0].ok(by(bot), offer(channel, sixteen(1)));
    converge(&mut sites);
    (sites, bot, channel)
}

fn presses(site: &mut Site, name: &str, place: (u64, u64), id: u64) {
    let command = press(&site.node.view, place, id);
    site.ok(by(site.user_id(name)), command);
}

/// Each pending press, and whether it is superseded.
fn pending(site: &Site, bot: u64) -> Vec<(u64, bool)> {
    let (view, all) = (&site.node.view, queue(&site.node.view, bot));
    all.iter()
        .map(|(id, row)| (*id, is_superseded(view, &message(view, (row.channel, row.seq)), *id, row).unwrap()))
        .collect()
}

#[test]
fn of_presses_at_separated_sites_one_decides() {
    let (mut sites, bot, channel) = offered();
    presses(&mut sites[1], "adam", (channel, 1), 1);
    pass(&mut sites, 1_000);
    presses(&mut sites[2], "mia", (channel, 1), 2);
    converge(&mut sites);
    assert_eq!(pending(&sites[0], bot), [(1, false), (2, false)]);
    sites[0].ok(by(bot), complete((channel, 1), 1, Some("approved")));
    converge(&mut sites);
    for site in &sites {
        assert_eq!(pending(site, bot), [(2, true)]);
    }
}

#[test]
fn a_press_that_is_resent_at_another_site_stays_completed() {
    let (mut sites, bot, channel) = offered();
    presses(&mut sites[0], "mia", (channel, 1), 1);
    sites[0].ok(by(bot), complete((channel, 1), 1, None));
    pass(&mut sites, 1_000);
    presses(&mut sites[1], "mia", (channel, 1), 1);
    converge(&mut sites);
    assert!(sites.iter().all(|site| pending(site, bot).is_empty()));
}

#[test]
fn the_presses_and_results_of_a_diverged_tail_are_kept() {
    let ([mut active, ..], bot, channel) = offered();
    let (mut tail, fork) = (active.copy(2), active.copy(2));
    for seq in 1..=3 {
        tail.ok(by(bot), offer(channel, sixteen(seq)));
        presses(&mut tail, "mia", (channel, seq), seq);
    }
    tail.ok(by(bot), complete((channel, 2), 2, Some("rejected")));
    active.node.now_ms += 60_000;
    active.ok(by(bot), world::message(channel, 9, "takes the second place"));
    presses(&mut active, "adam", (channel, 1), 4);
    active.ok(by(bot), complete((channel, 1), 4, Some("approved")));
    for item in merge::salvage(&fork.node.view, &tail.log[fork.log.len()..]).unwrap().items {
        active.ok(Actor::system(), Command::Salvage(item));
    }
    assert_eq!(pending(&active, bot), [(1, true), (3, false)]);
    assert_eq!(message(&active.node.view, (channel, 3)).body, "rejected");
    crate::replay::buttons::check(&active.node.view);
}

#[test]
fn a_withdrawal_supersedes_only_the_presses_that_had_not_arrived() {
    let (mut sites, bot, channel) = offered();
    presses(&mut sites[0], "mia", (channel, 1), 1);
    pass(&mut sites, 1_000);
    presses(&mut sites[1], "adam", (channel, 1), 2);
    pass(&mut sites, 1_000);
    let data = Some(r#"{"holdfast.actions":{"buttons":[]}}"#.to_owned());
    sites[0].ok(
        by(bot),
        Command::UpdateActions(Box::new(UpdateActions { channel, seq: 1, data, ..UpdateActions::default() })),
    );
    converge(&mut sites);
    assert_eq!(pending(&sites[0], bot), [(1, false), (2, true)]);
}
