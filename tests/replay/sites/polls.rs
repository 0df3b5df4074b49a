//! Votes that are cast apart: at separated sites, in a diverged tail, and before a site can count them.

use holdfast::core::command::{Actor, ClosePoll, Command, RULES};
use holdfast::core::ids::ChannelId;
use holdfast::core::keys::Key;
use holdfast::core::view::ViewExt as _;
use holdfast::core::{merge, rows};

use super::traps::{converge, pass, three, three_under};
use super::world::{Site, by, message, settle, sixteen};
use crate::replay::polls::{create, vote};

fn counts(site: &Site, (channel, seq): (u64, u64)) -> Option<Vec<u32>> {
    site.node.view.row::<rows::Tally>(Key::Tally(ChannelId(channel), seq)).unwrap().map(|row| row.counts.clone())
}

#[test]
fn votes_at_separated_sites_all_count_once() {
    let (mut sites, mia, channel) = three(true);
    let (poll, owner, adam) = ((channel, 1), sites[0].node.crowd.founder(), sites[0].user_id("adam"));
    sites[0].ok(owner.clone(), create(channel, sixteen(1)));
    converge(&mut sites);
    sites[0].ok(by(mia), vote(poll, 0b001));
    sites[0].ok(owner.clone(), vote(poll, 0b011));
    sites[0].ok(owner, Command::ClosePoll(ClosePoll { channel, seq: 1 }));
    pass(&mut sites, 1_000);
    sites[1].ok(by(adam), vote(poll, 0b010));
    sites[2].ok(by(mia), vote(poll, 0b100));
    converge(&mut sites);
    for site in &mut sites {
        assert_eq!(counts(site, poll), Some(vec![1, 2, 1]));
        assert_eq!(site.run(by(mia), vote(poll, 0)).outcome.unwrap_err().code.as_str(), "poll_closed");
    }
}

#[test]
fn votes_of_a_diverged_tail_count_unless_the_voter_has_changed_them_since() {
    let ([mut active, ..], mia, channel) = three(false);
    let owner = active.node.crowd.founder();
    active.ok(owner.clone(), create(channel, sixteen(1)));
    let (mut tail, fork) = (active.copy(2), active.copy(2));
    tail.ok(by(mia), vote((channel, 1), 0b001));
    tail.ok(owner.clone(), vote((channel, 1), 0b010));
    tail.ok(owner.clone(), create(channel, sixteen(2)));
    tail.ok(by(mia), vote((channel, 2), 0b100));
    tail.ok(owner.clone(), Command::ClosePoll(ClosePoll { channel, seq: 2 }));
    active.node.now_ms += 60_000;
    active.ok(by(mia), message(channel, 3, "takes the second poll's place"));
    active.ok(by(mia), vote((channel, 1), 0b100));
    active.ok(by(mia), vote((channel, 1), 0));
    active.ok(owner, Command::ClosePoll(ClosePoll { channel, seq: 1 }));
    for item in merge::salvage(&fork.node.view, &tail.log[fork.log.len()..]).unwrap().items {
        active.ok(Actor::system(), Command::Salvage(item));
    }
    assert_eq!([1, 3].map(|seq| counts(&active, (channel, seq)).unwrap()), [[0, 1, 0], [0, 0, 1]]);
}

#[test]
fn a_site_counts_the_votes_that_arrived_before_its_update() {
    let (mut sites, mia, channel) = three_under(3, false);
    sites[1].set_rules(RULES);
    sites[1].ok(by(mia), create(channel, sixteen(1)));
    sites[1].ok(by(mia), vote((channel, 1), 0b101));
    sites[1].ok(by(mia), Command::SetKeywords(rows::Keywords { words: vec!["故障".into()] }));
    settle(&mut sites, &[(0, 1)]);
    assert_eq!(counts(&sites[0], (channel, 1)), None);
    sites[0].set_rules(RULES);
    sites[0].upgrade();
    converge(&mut sites);
    assert_eq!(counts(&sites[0], (channel, 1)), Some(vec![1, 0, 1]));
}
