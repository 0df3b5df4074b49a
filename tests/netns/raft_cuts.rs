//! Clusters that lose several nodes, and partitions that are known to break Raft implementations.

use crate::netns::rig::{Rig, on_machines};

#[test]
fn five_nodes_go_on_without_any_two() {
    on_machines(5, async |lan| {
        let mut rig = Rig::start(&lan, 5).await;
        for lost in (0..5).flat_map(|one| (0..one).map(move |other| [one, other])) {
            lost.iter().for_each(|index| rig.node(*index).kill9());
            rig.goes_on(&rig.without(&lost)).await;
            for index in lost {
                rig.node(index).start_again().await;
            }
            rig.recovered().await;
        }
        rig.finish().await;
    });
}

#[test]
fn two_of_five_acknowledge_nothing_when_cut_off_or_left_alone() {
    on_machines(5, async |lan| {
        let mut rig = Rig::start(&lan, 5).await;
        let leader = rig.leader_among(&rig.members).await;
        let minority = [leader, (leader + 1) % 5];
        let (majority, sockets) = (rig.without(&minority), rig.sockets(&minority).await);
        rig.part(&minority, &majority);
        rig.is_minority(&minority, sockets).await;
        rig.goes_on(&majority).await;
        lan.heal();
        rig.recovered().await;

        let sockets = rig.sockets(&minority).await;
        majority.iter().for_each(|index| rig.node(*index).kill9());
        rig.is_minority(&minority, sockets).await;
        rig.node(majority[0]).start_again().await;
        rig.goes_on(&[minority[0], minority[1], majority[0]]).await;
        for &index in &majority[1..] {
            rig.node(index).start_again().await;
        }
        rig.finish().await;
    });
}

/// The node that still hears the leader must not refuse its vote to the other two for ever.
#[test]
fn a_leader_that_reaches_one_of_a_connected_three_does_not_block_their_election() {
    on_machines(5, async |lan| {
        let mut rig = Rig::start(&lan, 5).await;
        let leader = rig.leader_among(&rig.members).await;
        let followers = rig.without(&[leader]);
        let (isolated, three) = followers.split_at(1);
        rig.part(isolated, &rig.without(isolated));
        rig.part(&[leader], &three[1..]);
        rig.leader_among(three).await;
        rig.goes_on(three).await;
        lan.heal();
        rig.finish().await;
    });
}

#[test]
fn a_node_that_reaches_all_is_not_protected_while_the_others_do_not_reach_each_other() {
    on_machines(3, async |lan| {
        let rig = Rig::start(&lan, 3).await;
        rig.part(&[1], &[2]);
        let is_known = |status: &serde_json::Value| status["broken_links"] == serde_json::json!([[2, 3]]);
        let status = rig.cluster.until_status(0, "node 1 knows of the cut", is_known).await;
        assert!(status["condition"] != "protected" && status["tolerated_failures"] == 0, "{status}");
        assert_eq!(status["nodes"][0]["may_stop"], false);
        lan.heal();
        rig.finish().await;
    });
}

#[test]
fn a_returning_node_does_not_change_the_term() {
    /// A busy machine can cause an election at any time. Without pre-vote, every return causes one.
    const ATTEMPTS: usize = 4;
    on_machines(3, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let mut terms = Vec::new();
        for _ in 0..ATTEMPTS {
            let leader = rig.leader_among(&rig.members).await;
            let (away, before) = ((leader + 1) % 3, rig.status(leader).await["term"].clone());
            rig.part(&[away], &rig.without(&[away]));
            // That takes several election timeouts.
            rig.cluster.until_status(away, "it stops serving", |status| status["serves"] == false).await;
            rig.goes_on(&rig.without(&[away])).await;
            lan.heal();
            rig.recovered().await;
            let after = rig.status(away).await["term"].clone();
            if after == before {
                return rig.finish().await;
            }
            terms.push((before, after));
        }
        panic!("the term changed at every return: {terms:?}");
    });
}
