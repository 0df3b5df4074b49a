//! Ways in which Raft systems are known to have failed, and defects that the checker must notice.

use holdfast::oplog::{LogOptions, LogWriter, cut_after, read_last_position};
use holdfast_cluster::VoteFile;

use super::faults;
use super::node::{Mutant, file_of};
use super::rig::Rig;
use crate::sim::clock;
use crate::sim::founding::CLUSTER;
use crate::sim::invariants::files::stored_at;

/// These nodes acknowledge writes within `ms`.
fn write_within(rig: &mut Rig, nodes: &[usize], ms: u64) -> bool {
    let before = rig.acknowledged_by(nodes);
    rig.within(ms, |rig| (rig.acknowledged_by(nodes) >= before + 3).then_some(())).is_some()
}

fn assert_noticed(mut rig: Rig, expected: &[&str]) {
    assert_found(&rig.conclude(), expected);
}

fn assert_found(found: &[String], expected: &[&str]) {
    assert!(found.iter().any(|one| expected.iter().any(|start| one.starts_with(start))), "{expected:?} in {found:?}");
}

#[test]
fn a_restarted_leader_does_not_resume_its_term_with_a_shorter_log() {
    let mut rig = Rig::start(1, 3, None);
    let leader = rig.leader();
    let (followers, term) = (rig.others(&[leader]), rig.status(leader).unwrap().term);
    clock::disk_hangs(leader, true);
    assert!(write_within(&mut rig, &followers, 1_900), "two followers are a majority");
    rig.crash(leader);
    rig.restart(leader);
    assert!(write_within(&mut rig, &[leader], 10_000));
    assert!(rig.status(leader).unwrap().term > term);
    rig.assert_sound();
}

#[test]
fn a_leader_without_a_majority_does_not_block_elections_through_one_node() {
    let mut rig = Rig::start(2, 5, None);
    let leader = rig.leader();
    let others = rig.others(&[leader]);
    rig.crash(others[0]);
    rig.separate(&[leader], &others[2..]);
    rig.run_for(500);
    assert!(write_within(&mut rig, &others[2..], 10_000));
    rig.assert_sound();
}

#[test]
fn a_returning_node_does_not_depose_the_leader() {
    let mut rig = Rig::start(3, 3, None);
    let leader = rig.leader();
    let term = rig.status(leader).unwrap().term;
    rig.isolate(&rig.others(&[leader])[..1]);
    rig.run_for(6_000);
    rig.heal();
    rig.until_protected();
    assert_eq!((rig.leader(), rig.status(leader).unwrap().term), (leader, term));
    rig.assert_sound();
}

#[test]
fn five_nodes_go_on_without_two_and_the_minority_acknowledges_nothing() {
    let mut rig = Rig::start(4, 5, None);
    let leader = rig.leader();
    let minority = [leader, rig.others(&[leader])[0]];
    rig.isolate(&minority);
    rig.run_for(200);
    let (before, majority) = (rig.acknowledged_by(&minority), rig.others(&minority));
    assert!(write_within(&mut rig, &majority, 6_000));
    rig.run_for(3_000);
    assert_eq!(rig.acknowledged_by(&minority), before);
    assert_eq!(rig.status(leader).unwrap().summary, "Read only: 2 of 5 nodes are reachable, 3 are needed.");
    assert!(minority.iter().all(|me| !rig.status(*me).unwrap().serves));
    rig.assert_sound();
}

#[test]
fn a_leader_with_a_hung_disk_sends_its_clients_away() {
    let mut rig = Rig::start(5, 3, None);
    let leader = rig.leader();
    clock::disk_hangs(leader, true);
    assert!(rig.within(3_000, |rig| (!rig.status(leader)?.serves).then_some(())).is_some());
    rig.until("another leader", |rig| rig.leader_now().filter(|now| *now != leader));
    rig.assert_sound();
}

#[test]
fn a_write_is_forwarded_once_although_its_link_breaks() {
    let mut rig = Rig::start(6, 3, None);
    let leader = rig.leader();
    let (followers, before) = (rig.others(&[leader]), rig.acknowledged_by(&rig.others(&[leader])));
    for round in 0..60 {
        rig.reset_link(leader, followers[round % 2]);
        rig.run_for(150);
    }
    assert!(rig.acknowledged_by(&followers) > before + 20);
    rig.assert_sound();
}

#[test]
fn a_change_of_members_survives_a_partition_and_a_kill_at_each_step() {
    let mut rig = Rig::start(7, 3, None);
    let victim = rig.leader();
    faults::replace(&mut rig, victim, false);
    let mut interrupted = 0;
    let is_changing =
        |rig: &mut Rig| rig.leader_now().filter(|leader| rig.status(*leader).is_some_and(|status| status.changing));
    while let Some(leader) = rig.within(6_000, is_changing).filter(|_| interrupted < 6) {
        interrupted += 1;
        rig.isolate(&[leader]);
        rig.run_for(300);
        rig.crash(leader);
        rig.run_for(300);
        rig.heal();
        rig.restart(leader);
    }
    assert!(interrupted >= 2, "{interrupted}");
    rig.assert_sound();
}

#[test]
fn a_file_is_on_a_learner_that_may_vote_next_before_its_message_is_acknowledged() {
    let mut rig = Rig::start_alone(12, None);
    rig.add_node();
    rig.until("the learner is in sync", |rig| rig.status(0)?.nodes.get(1)?.trouble.is_none().then_some(()));
    rig.run_for(1_000);
    for _ in 0..10 {
        let before = rig.world.history.lock().files.clone();
        let send =
            rig.until("a file is sent", |rig| rig.world.history.lock().files.difference(&before).next().copied());
        assert!(rig.world.dirs[..2].iter().all(|dir| stored_at(dir, &file_of(send).0.hash).exists()), "send {send}");
    }
}

#[test]
fn a_follower_behind_the_trimmed_log_and_a_damaged_leader_are_filled_again() {
    let mut rig = Rig::start(8, 3, None);
    let leader = rig.leader();
    let away = rig.others(&[leader])[0];
    let had = rig.running(away).unwrap().node.applied_index();
    rig.crash(away);
    rig.until("the leader's log begins later", |rig| {
        rig.run_for(2_000);
        faults::trim(rig);
        (rig.running(leader)?.node.log().first_index() > had + 20).then_some(())
    });
    faults::damage_log(&mut rig, leader);
    assert!(rig.running(away).unwrap().node.log().first_index() > had);
    rig.until("a whole log", |rig| rig.running(leader)?.node.log().damage().known().is_none().then_some(()));
    rig.assert_sound();
}

/// Cuts the last records off a stopped node's log.
fn lose_records(rig: &Rig, me: usize, count: u64) {
    let dir = rig.world.dirs[me].join("log");
    cut_after(&LogOptions::new(dir.clone(), CLUSTER), read_last_position(&dir).unwrap().index - count).unwrap();
}

#[test]
fn a_voter_that_returns_with_less_than_it_acknowledged_is_refused() {
    let mut rig = Rig::start(9, 3, None);
    rig.run_for(3_000);
    let leader = rig.leader();
    let victim = rig.others(&[leader])[0];
    rig.crash(victim);
    lose_records(&rig, victim, 30);
    rig.restart(victim);
    rig.until("a node that knows its loss has caught up", |rig| rig.running(victim)?.node.serves().then_some(()));
    rig.run_for(1_000);
    rig.crash(victim);
    lose_records(&rig, victim, 30);
    // As after a rollback, it does not know.
    std::fs::remove_file(rig.world.dirs[victim].join("pair/watermark")).unwrap();
    rig.restart(victim);
    let refused =
        rig.until("its refusal", |rig| rig.status(victim).filter(|status| status.summary.starts_with("Refused")));
    assert!(refused.summary.contains("wiped or rolled back"), "{}", refused.summary);
    rig.until("its reason", |rig| {
        (0..3).filter_map(|me| rig.status(me)).find(|status| status.summary.contains("must join again"))
    });
    assert!(write_within(&mut rig, &[leader], 5_000));
}

#[test]
fn a_node_whose_log_differs_from_the_majoritys_stops_serving_and_is_filled_again() {
    let mut rig = Rig::start(14, 3, None);
    let leader = rig.leader();
    let victim = rig.others(&[leader])[0];
    rig.crash(victim);
    let (mut log, _) = LogWriter::open(LogOptions::new(rig.world.dirs[victim].join("log"), CLUSTER)).unwrap();
    let mut last = log.reader().read_from(log.last_index()).unwrap().next().unwrap().unwrap();
    last.origin.site = 9;
    log.truncate_after(last.index - 1).unwrap();
    log.append(std::slice::from_ref(&last)).unwrap();
    drop(log);
    rig.restart(victim);
    rig.until("a new log", |rig| (rig.running(victim)?.node.log().first_index() > last.index).then_some(()));
    let found = std::mem::take(&mut rig.world.history.lock().violations);
    assert!(found.iter().all(|one| one.starts_with("the logs fork")), "{found:?}");
    rig.until_protected();
    let end = rig.running(victim).unwrap().node.log().last_position();
    assert_eq!(rig.running(leader).unwrap().node.log().chain_hash_at(end.index).unwrap(), end.chain);
}

#[test]
fn the_checker_notices_an_acknowledgement_before_the_fsync() {
    let mut rig = Rig::start(10, 3, Some(Mutant::AckBeforeFsync));
    rig.run_for(2_000);
    (0..3).for_each(|me| rig.crash(me));
    (0..3).for_each(|me| lose_records(&rig, me, 10));
    assert_noticed(rig, &["lost: send"]);
}

#[test]
fn the_checker_notices_a_skipped_barrier() {
    let mut rig = Rig::start(11, 3, Some(Mutant::SkippedBarrier));
    rig.isolate(&[2]);
    rig.run_for(5_000);
    assert_noticed(rig, &["stale strong read"]);
}

#[test]
fn the_checker_notices_a_ticket_that_is_taken_twice() {
    assert_noticed(Rig::start(12, 3, Some(Mutant::TicketTakenTwice)), &["doubled"]);
}

/// A follower votes for a new leader and restarts at once; then it meets the old leader, and then the new one.
fn vote_and_restart(mutant: Option<Mutant>) -> Rig {
    let mut rig = Rig::start(13, 3, mutant);
    let old = rig.leader();
    let vote = |rig: &Rig, me: usize| VoteFile::open(&rig.world.dirs[me].join("pair")).unwrap().unwrap();
    let before = vote(&rig, old).ballot().epoch;
    rig.isolate(&[old]);
    let (voter, new) = rig.until("a vote", |rig| {
        let votes = rig.others(&[old]).into_iter().map(|me| (me, vote(rig, me).ballot().epoch));
        votes
            .filter(|(_, epoch)| *epoch > before)
            .map(|(me, epoch)| (me, usize::from(epoch as u16) - 1))
            .find(|(me, new)| me != new)
    });
    // The vote arrives, but no record of the new leader does.
    clock::disk_hangs(voter, true);
    rig.run_for(200);
    rig.crash(voter);
    if mutant == Some(Mutant::ForgottenVote) {
        vote(&rig, voter).update(|ballot| ballot.epoch = 0).unwrap();
    }
    rig.repair_network();
    rig.isolate(&[new]);
    rig.restart(voter);
    write_within(&mut rig, &[old], 8_000);
    rig.repair_network();
    rig.isolate(&[old]);
    rig.run_for(6_000);
    rig
}

#[test]
fn a_vote_is_remembered_over_a_restart() {
    vote_and_restart(None).assert_sound();
}

#[test]
fn the_checker_notices_a_forgotten_vote() {
    // Election timeouts are random: in about one run of eight the forgotten vote does no harm, so there is nothing to find.
    let mut runs = (0..10).map(|_| vote_and_restart(Some(Mutant::ForgottenVote)).conclude());
    assert_found(&runs.find(|found| !found.is_empty()).unwrap_or_default(), &["lost", "the logs fork", "node"]);
}
